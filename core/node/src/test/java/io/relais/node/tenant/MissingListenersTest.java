package io.relais.node.tenant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.broker.access.Rule;
import io.relais.node.Isolation;
import io.relais.node.feature.MemoryDocuments;
import io.relais.server.config.ConfigurationLoader;
import io.relais.server.config.Loaded;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MissingListenersTest {
  private static final String DRILL = "tcp://127.0.0.1:11883";
  private static final String LISTENERS =
      """
      listeners:
        - { name: devices, bind: "127.0.0.1:1883", tenants-only: true }
        - { name: backend, bind: "127.0.0.1:1884" }
      """;
  private static final String BY_USER = "tenants: { acme: { users: [pump] } }\n";
  private static final String BY_LISTENER = "tenants: { acme: { listeners: [devices] } }\n";
  private static final String RULE =
      "authorization: { rules: [{ effect: deny, filter: a, listener: devices }] }\n";

  private final TenantMembers members =
      new TenantMembers(
          new MemoryDocuments(), new TenantMembers.KnownUsers(List::of, _ -> List.of()));

  @TempDir private Path data;

  @BeforeEach
  void isolate() throws IOException {
    Isolation.mark(data);
  }

  private Loaded load(String yaml, List<String> listen, String... settings) {
    List<String> set = Stream.concat(Stream.of("data=" + data), Stream.of(settings)).toList();
    return ConfigurationLoader.load(
        new ConfigurationLoader.Sources(null, Map.of(), listen, set, false, yaml, false));
  }

  private Loaded drill(String yaml, String... settings) {
    return load(yaml, List.of(DRILL), settings);
  }

  private static Rule rule(Rule.Effect effect, @Nullable String listener) {
    return new Rule(effect, Rule.Action.ALL, "a", null, null, null, null, null, 2, null, listener);
  }

  @Test
  void only_an_isolated_copy_starts_without_a_listener_that_its_file_names() throws IOException {
    assertThat(drill(LISTENERS + BY_LISTENER + RULE).warnings())
        .filteredOn(warning -> warning.contains("'devices'; the listeners are " + DRILL))
        .hasSize(2);

    Files.delete(data.resolve("isolated"));

    assertThatThrownBy(() -> drill(LISTENERS + BY_LISTENER + RULE))
        .hasMessageContainingAll(
            "tenants.acme.listeners has 'devices'", "authorization.rules.0.listener is 'devices'");
  }

  @Test
  void a_substitute_for_the_listener_of_a_tenant_is_for_tenants_only() {
    String other = "listeners: [{ name: other, bind: '127.0.0.1:11883' }]\n";

    assertThat(MissingListeners.tenantsOnly(drill(BY_LISTENER), members)).containsExactly(DRILL);
    assertThat(MissingListeners.tenantsOnly(load(other + BY_LISTENER, List.of()), members))
        .containsExactly("other");
  }

  @Test
  void a_substitute_for_a_listener_that_may_have_been_for_tenants_only_is_so_too() {
    assertThat(MissingListeners.tenantsOnly(drill(LISTENERS + BY_USER), members))
        .containsExactly(DRILL);
    assertThat(MissingListeners.tenantsOnly(drill(BY_USER), members)).containsExactly(DRILL);
  }

  @Test
  void the_clients_of_a_former_member_stay_locked_out() {
    members.record(load(LISTENERS + BY_LISTENER, List.of()).configuration());
    String other = "listeners: [{ name: other, bind: '127.0.0.1:11883' }]";

    assertThat(MissingListeners.tenantsOnly(load(other, List.of()), members))
        .containsExactly("other");
  }

  @Test
  void nobody_is_refused_without_tenants_with_the_real_listeners_or_against_an_explicit_setting() {
    assertThat(
            List.of(
                drill(LISTENERS),
                load(LISTENERS + BY_LISTENER, List.of()),
                drill(BY_LISTENER, "listeners.0.tenants-only=false")))
        .allSatisfy(copy -> assertThat(MissingListeners.tenantsOnly(copy, members)).isEmpty());
  }

  @Test
  void a_substitute_gets_the_deny_rules_of_missing_listeners_but_not_their_allow_rules() {
    Rule allow = rule(Rule.Effect.ALLOW, "backend");

    assertThat(
            MissingListeners.restrict(
                List.of(allow, rule(Rule.Effect.DENY, "devices")),
                drill(LISTENERS).configuration()))
        .containsExactly(allow, rule(Rule.Effect.DENY, null));
  }

  @Test
  void a_listener_with_rules_of_its_own_is_no_substitute() {
    List<Rule> rules =
        List.of(rule(Rule.Effect.DENY, "devices"), rule(Rule.Effect.ALLOW, "backend"));

    assertThat(
            MissingListeners.restrict(
                rules, drill(LISTENERS, "listeners.0.name=backend").configuration()))
        .isEqualTo(rules);
  }

  @Test
  void a_change_of_the_listeners_that_restrictions_depend_on_needs_a_restart() {
    String renamed = LISTENERS.replace("devices", "test");
    String opened = LISTENERS.replace(", tenants-only: true", "");
    List<Rule> stored = List.of(rule(Rule.Effect.DENY, "devices"));

    assertThat(needsRestart(LISTENERS + BY_LISTENER, renamed + BY_LISTENER, List.of())).isTrue();
    assertThat(needsRestart(LISTENERS + BY_USER, opened + BY_USER, List.of())).isTrue();
    assertThat(needsRestart(LISTENERS, renamed, stored)).isTrue();
    assertThat(needsRestart(LISTENERS, LISTENERS + RULE.replace("devices", "x"), stored)).isTrue();
  }

  @Test
  void other_changes_need_no_restart() {
    String missing = LISTENERS + BY_LISTENER.replace("devices", "gone");

    assertThat(needsRestart(LISTENERS, LISTENERS.replace("devices", "test"), List.of())).isFalse();
    assertThat(needsRestart(LISTENERS, LISTENERS + BY_LISTENER, List.of())).isFalse();
    assertThat(needsRestart(missing, missing.replace("1884", "1885"), List.of())).isFalse();
  }

  private boolean needsRestart(String start, String next, List<Rule> rules) {
    return MissingListeners.needsRestart(
        load(start, List.of()).configuration(),
        load(next, List.of()).configuration(),
        members,
        rules);
  }
}
