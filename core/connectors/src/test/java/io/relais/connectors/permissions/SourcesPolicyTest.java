package io.relais.connectors.permissions;

import static java.util.Objects.requireNonNullElse;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.access.BackgroundCheck;
import io.relais.broker.access.Client;
import io.relais.broker.access.Policy.Verdict;
import io.relais.connectors.permissions.Permissions.Decision;
import io.relais.protocol.Mount;
import io.relais.runtime.ManualClock;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SourcesPolicyTest {
  private static final Client ANN =
      Client.unknown("a/+", new InetSocketAddress(0)).withUsername("ann");

  private final ManualClock clock = new ManualClock();
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final List<Verdict> lateVerdicts = new ArrayList<>();
  private final Map<String, Permissions> responses =
      new HashMap<>(Map.of("first", Decision.IGNORE, "second", Decision.ALLOW));
  private final CachedPermissions first = source("first", 1_000);
  private final SourcesPolicy policy =
      new SourcesPolicy(List.of(first, source("second", 1_000)), Verdict.DENY);

  private CachedPermissions source(String name, long cacheBytes) {
    var source =
        new PermissionSource() {
          @Override
          public List<String> dependsOn() {
            return List.of("topic");
          }

          @Override
          public Permissions fetch(TopicQuestion query) throws IOException {
            return Optional.ofNullable(responses.get(name))
                .orElseThrow(() -> new IOException("it is away"));
          }

          @Override
          public void close() {}
        };
    return new CachedPermissions(
        name,
        source,
        new CachedPermissions.Limits(Duration.ofMinutes(1), cacheBytes, Duration.ofSeconds(5)),
        (_, task) -> tasks.add(task),
        clock);
  }

  private Verdict checkPublish(String topic) {
    return policy.mayPublish(ANN, topic, 1, false, lateVerdicts::add);
  }

  private void runTasks() {
    while (!tasks.isEmpty()) {
      tasks.poll().run();
    }
  }

  private Verdict awaitVerdict(String topic) {
    assertThat(checkPublish(topic)).isEqualTo(Verdict.LATER);
    runTasks();
    return lateVerdicts.getLast();
  }

  @Test
  void one_request_serves_all_checks_until_its_response_expires() {
    checkPublish("t");
    awaitVerdict("$delayed/1/t");
    assertThat(lateVerdicts).containsExactly(Verdict.ALLOW, Verdict.ALLOW);
    responses.put("second", Decision.IGNORE);
    clock.advance(Duration.ofSeconds(59));
    assertThat(checkPublish("t")).isEqualTo(Verdict.ALLOW);
    assertThat(first.requests()).isOne();
    clock.advance(Duration.ofSeconds(1));
    assertThat(awaitVerdict("t")).isEqualTo(Verdict.DENY);
  }

  @Test
  void a_failure_is_not_a_decision_and_does_not_fall_through_to_the_next_source() {
    responses.remove("first");
    assertThat(awaitVerdict("t")).isEqualTo(Verdict.FAILED);
    assertThat(first.problem()).isEqualTo("it is away");
    responses.put("first", Decision.DENY);
    clock.advance(Duration.ofSeconds(1));
    assertThat(awaitVerdict("t")).isEqualTo(Verdict.DENY);
    clock.advance(Duration.ofMinutes(1));
    assertThat(first.problem()).isNull();
  }

  @Test
  void the_oldest_responses_are_evicted_and_none_survives_clearing_the_cache() {
    List.of("a", "b", "c").forEach(this::awaitVerdict);
    assertThat(checkPublish("b")).isEqualTo(Verdict.ALLOW);
    assertThat(checkPublish("a")).isEqualTo(Verdict.LATER);
    first.clear();
    runTasks();
    assertThat(checkPublish("a")).isEqualTo(Verdict.LATER);
  }

  @Test
  void checks_fail_if_too_many_are_pending_or_the_source_times_out() {
    String large = "x".repeat(60_000);
    assertThat(IntStream.range(0, 300).mapToObj(i -> checkPublish(large + i)))
        .startsWith(Verdict.LATER)
        .endsWith(Verdict.FAILED);

    clock.advance(Duration.ofSeconds(6));
    runTasks();

    assertThat(lateVerdicts).containsOnly(Verdict.FAILED);
    assertThat(first.requests()).isZero();
    assertThat(awaitVerdict(large)).isEqualTo(Verdict.ALLOW);
  }

  private void runTasksAt40PerSecond() {
    while (!tasks.isEmpty()) {
      clock.advance(Duration.ofMillis(25));
      tasks.poll().run();
    }
  }

  @Test
  void a_queued_request_waits_up_to_a_minute_while_the_source_keeps_responding() {
    responses.put("first", Decision.ALLOW);
    IntStream.range(0, 2_500).forEach(i -> checkPublish("t" + i));

    runTasksAt40PerSecond();

    assertThat(lateVerdicts.subList(0, 2_400)).containsOnly(Verdict.ALLOW);
    assertThat(lateVerdicts.subList(2_400, 2_500)).containsOnly(Verdict.FAILED);
  }

  @ParameterizedTest
  @CsvSource({"first, DENY", "first, IGNORE", "second, IGNORE"})
  void a_cached_denial_is_refreshed_before_it_applies(String granting, Decision before) {
    responses.putAll(Map.of("first", before, "second", Decision.IGNORE));
    assertThat(awaitVerdict("t")).isEqualTo(Verdict.DENY);
    assertThat(first.requests()).isOne();

    responses.put(granting, Decision.ALLOW);

    assertThat(awaitVerdict("t")).isEqualTo(Verdict.ALLOW);
    assertThat(checkPublish("t")).isEqualTo(Verdict.ALLOW);
  }

  @Test
  void a_client_that_keeps_being_denied_causes_one_request_per_second() {
    responses.put("first", Decision.DENY);
    awaitVerdict("t");

    for (int i = 0; i < 1_000; i++) {
      checkPublish("t");
      runTasks();
      clock.advance(Duration.ofMillis(10));
    }

    assertThat(first.requests()).isEqualTo(1 + 10);
  }

  @Test
  void denied_clients_share_a_rate_limit_that_exempts_the_first_refresh() {
    responses.put("first", Decision.DENY);
    var largeCachePolicy = new SourcesPolicy(List.of(source("first", 1 << 20)), Verdict.DENY);
    for (int round = 0; round < 4; round++) {
      IntStream.range(0, 100)
          .forEach(i -> largeCachePolicy.mayPublish(ANN, "t" + i, 1, false, lateVerdicts::add));
      runTasks();
      clock.advance(Duration.ofSeconds(1));
    }

    assertThat(largeCachePolicy.sources().getFirst().requests())
        .isEqualTo(100 + 100 + 2 * CachedPermissions.REPEATED_REFRESHES_PER_SECOND);
  }

  @Test
  void a_background_check_accepts_a_cached_denial_and_a_will_causes_no_request() {
    responses.put("first", Decision.DENY);
    awaitVerdict("t");

    assertThat(policy.mayPublish(ANN, "t", 1, false, new BackgroundCheck(lateVerdicts::add)))
        .isEqualTo(Verdict.DENY);
    assertThat(policy.mayPublish(ANN, "other", 1, false, BackgroundCheck.CACHE_ONLY))
        .isEqualTo(Verdict.FAILED);
    assertThat(tasks).isEmpty();
  }

  @Test
  void clearing_a_user_affects_shared_entries_and_running_requests_but_no_other_user() {
    awaitVerdict("t");
    checkPublish("running");

    first.clear("ann");
    runTasks();

    assertThat(policy.mayPublish(ANN.withUsername("bob"), "t", 1, false, lateVerdicts::add))
        .isEqualTo(Verdict.ALLOW);
    assertThat(Stream.of("t", "running").map(this::checkPublish)).containsOnly(Verdict.LATER);
  }

  @Test
  void a_cleared_user_stays_cleared_however_many_users_follow() {
    awaitVerdict("t");

    first.clear("ann");
    IntStream.range(0, CachedPermissions.CLEARED_USERS_MAX).forEach(i -> first.clear("u" + i));

    assertThat(checkPublish("t")).isEqualTo(Verdict.LATER);
  }

  @Test
  void a_denial_stands_if_its_refresh_fails() {
    responses.put("first", Decision.DENY);
    awaitVerdict("t");
    responses.remove("first");

    assertThat(awaitVerdict("t")).isEqualTo(Verdict.DENY);
    assertThat(checkPublish("t")).isEqualTo(Verdict.DENY);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "allow|publish|u/${username}/#|||true|u/ann/x|ALLOW",
        "allow|all|u/%u|||true|u/bob|IGNORE",
        "allow|all|${clientid}|||true|a/b|IGNORE",
        "allow|subscribe|#|||true|a|IGNORE",
        "allow|all|a/+|||false|a/#|IGNORE",
        "deny|all|a/secret|||false|a/#|DENY",
        "deny|all|eq #|||false|a/#|IGNORE",
        "deny|all|eq #|||false|#|DENY",
        "allow|all|a|0,2||true|a|IGNORE",
        "Allow|ALL|a|[1,2]|0|true|a|ALLOW",
        "deny|all|a||true|true|a|IGNORE",
        "allow|all|#|||false|$SYS/#|IGNORE",
        "allow|pub|a|||true|a|ALLOW",
        "allow|pub|a|||false|a|IGNORE",
        "allow|sub|a||unused|false|a|ALLOW",
        "allow|all|${zone}/${.username}|||true|default/ann|ALLOW",
        "allow|all|a/${$}{username}|||true|a/${username}|ALLOW",
        "allow|all|a/${other}|||true|a/${other}|ALLOW",
        "allow|all|a/${other}|||true|a/b|IGNORE",
        "allow|all|a/${cert_common_name}|||true|a/|IGNORE",
        "allow|all|a/${client_attrs.site}|||true|a/b|IGNORE",
        "allow|all|${clientid}|||false|a/+|IGNORE",
        "deny|all|a/${cert_common_name}/c|||true|a/b/c|DENY",
        "deny|all|a/x-${client_attrs.site}|||true|a/x-b|DENY",
        "deny|all|a/${client_attrs.site}|||true|b/b|IGNORE",
        "deny|all|${zone}/a|||true|other/a|DENY",
        "deny|all|x/${clientid}|||false|x/a/+|DENY",
        "deny|all|x/${clientid}|||true|x/a/b|IGNORE"
      })
  void a_row_applies_as_in_emqx(
      String permission,
      String action,
      String filter,
      String qos,
      String retain,
      boolean isPublish,
      String topic,
      Decision expected) {
    var rows = new Permissions.Rows(List.of(row(permission, action, filter, qos, retain)));
    assertThat(rows.decide(new TopicQuestion(ANN, isPublish, topic, 1, false))).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"no, all, a, permission", "deny, pubsub, a, action", "deny, all,, topic"})
  void an_invalid_row_names_its_problem(
      String permission, String action, String filter, String invalidColumn) {
    assertThat(row(permission, action, filter, null, null).problem())
        .startsWith("a rule has the " + invalidColumn);
  }

  private static PermissionRow row(
      String permission,
      String action,
      @Nullable String filter,
      @Nullable String qos,
      @Nullable String retain) {
    return new PermissionRow(
        Map.of(
            "permission",
            permission,
            "action",
            action,
            "qos",
            requireNonNullElse(qos, ""),
            "retain",
            requireNonNullElse(retain, "")),
        List.of(requireNonNullElse(filter, "")));
  }

  @ParameterizedTest
  @CsvSource({
    "deny, secret/#, DENY",
    "deny, eq secret/x, DENY",
    "allow, secret/#, IGNORE",
    "allow, ${mountpoint}secret/#, ALLOW",
    "allow, acme/#, ALLOW",
    "allow, ${mountpoint}acme/#, IGNORE"
  })
  void for_a_tenant_allow_rows_match_the_full_topic_and_deny_rows_also_the_relative_one(
      String permission, String filter, Decision expected) {
    var rows = new Permissions.Rows(List.of(row(permission, "all", filter, null, null)));
    assertThat(
            rows.decide(
                new TopicQuestion(
                    ANN.named("a", new Mount("acme/")), true, "acme/secret/x", 1, false)))
        .isEqualTo(expected);
  }
}
