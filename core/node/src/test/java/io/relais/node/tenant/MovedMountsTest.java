package io.relais.node.tenant;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.api.Ban;
import io.relais.api.BanKind;
import io.relais.broker.access.Rule;
import io.relais.broker.tenant.TenantSettings;
import io.relais.node.config.Configuration;
import io.relais.node.feature.MemoryDocuments;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.node.loader.InvalidConfiguration;
import io.relais.protocol.Mount;
import io.relais.runtime.problem.ApiException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class MovedMountsTest {
  private static final Configuration ACME = configuration("tenants.acme.users=ann");
  private static final Configuration RENAMED = configuration("tenants.apex.users=ann");
  private static final Configuration MOVED =
      configuration("tenants.acme.users=ann", "tenants.acme.mount-point=eu/acme/");
  private static final Configuration RENAMED_IN_PLACE =
      configuration("tenants.apex.users=ann", "tenants.apex.mount-point=acme/");
  private static final List<Rule> DENY = List.of(deny("acme/firmware/#"));

  private final TenantMembers members =
      new TenantMembers(
          new MemoryDocuments(), new TenantMembers.KnownUsers(List::of, _ -> List.of()));

  private static Configuration configuration(String... settings) {
    var sources =
        new ConfigurationLoader.Sources(null, Map.of(), List.of("127.0.0.1:0"), List.of(settings));
    return ConfigurationLoader.load(sources).configuration();
  }

  private static List<TenantSettings> tenants(Configuration configuration) {
    return configuration.tenants().entrySet().stream()
        .map(entry -> entry.getValue().settings(entry.getKey()))
        .toList();
  }

  private static Rule deny(String filter) {
    return Rule.of(Rule.Effect.DENY, Rule.Action.ALL, filter);
  }

  private static Ban ban(BanKind kind, String mountPoint) {
    return new Ban(null, kind, new Mount(mountPoint).mountedId("pump"), null, null, null, null);
  }

  private static void changeTo(Configuration next, List<Rule> rules, Ban... bans) {
    MovedMounts.check(tenants(ACME), tenants(next), rules, List.of(bans));
  }

  private void startWith(Configuration next, List<Rule> rules, Ban... bans) {
    MovedMounts.checkAtStart(next, members, rules, List.of(bans));
  }

  @Test
  void a_tenant_cannot_leave_a_deny_rule_behind() {
    List<Rule> rules = List.of(deny("other/#"), deny("acme/firmware/#"));

    assertThatThrownBy(() -> changeTo(RENAMED, rules))
        .isInstanceOf(ApiException.class)
        .hasMessageContainingAll(
            "tenants.apex",
            "access rule 2 (deny acme/firmware/#)",
            "Set mount-point: acme/",
            "add the same rule for apex/firmware/#");
    assertThatThrownBy(() -> changeTo(MOVED, rules)).hasMessageContaining("eu/acme/firmware/#");
  }

  @Test
  void only_the_same_rule_for_the_new_mount_point_replaces_a_deny_rule() {
    Rule narrower = Rule.of(Rule.Effect.DENY, Rule.Action.PUBLISH, "apex/firmware/#");

    assertThatThrownBy(() -> changeTo(RENAMED, List.of(DENY.getFirst(), narrower)))
        .isInstanceOf(ApiException.class);
    assertThatCode(() -> changeTo(RENAMED, List.of(DENY.getFirst(), deny("apex/firmware/#"))))
        .doesNotThrowAnyException();
  }

  @Test
  void allow_rules_and_rules_for_all_tenants_do_not_prevent_a_move() {
    List<Rule> rules =
        List.of(deny("+/firmware/#"), Rule.of(Rule.Effect.ALLOW, Rule.Action.ALL, "acme/#"));

    assertThatCode(() -> changeTo(RENAMED, rules)).doesNotThrowAnyException();
  }

  @Test
  void a_tenant_can_keep_its_mount_point_or_be_replaced_by_another_customer() {
    assertThatCode(() -> changeTo(RENAMED_IN_PLACE, DENY)).doesNotThrowAnyException();
    assertThatCode(() -> changeTo(configuration("tenants.globex.users=gil"), DENY))
        .doesNotThrowAnyException();
  }

  @ParameterizedTest
  @EnumSource(names = {"CLIENT", "CLIENT_PATTERN"})
  void a_tenant_cannot_leave_a_ban_behind(BanKind kind) {
    Ban old = ban(kind, "acme/");
    Ban moved = ban(kind, "apex/");

    assertThatThrownBy(() -> changeTo(RENAMED, List.of(), old))
        .hasMessageContainingAll("the ban of " + old.value(), "ban " + moved.value() + " too");
    assertThatCode(() -> changeTo(RENAMED, List.of(), old, moved)).doesNotThrowAnyException();
  }

  @Test
  void a_start_compares_the_file_with_the_recorded_mount_points() {
    members.record(ACME);
    members.recordMounts(tenants(ACME));

    for (Configuration edited : List.of(RENAMED, MOVED)) {
      assertThatThrownBy(() -> startWith(edited, DENY))
          .isInstanceOf(InvalidConfiguration.class)
          .hasMessageContaining("deny acme/firmware/#");
      assertThatThrownBy(() -> startWith(edited, List.of(), ban(BanKind.CLIENT, "acme/")))
          .hasMessageContaining("the ban of");
    }
    assertThatCode(() -> startWith(ACME, DENY)).doesNotThrowAnyException();
    assertThatCode(() -> startWith(RENAMED_IN_PLACE, DENY)).doesNotThrowAnyException();
  }

  @Test
  void a_start_detects_a_rename_in_data_without_recorded_mount_points() {
    members.record(ACME);

    assertThatThrownBy(() -> startWith(RENAMED, DENY)).isInstanceOf(InvalidConfiguration.class);
    assertThatCode(() -> startWith(RENAMED_IN_PLACE, DENY)).doesNotThrowAnyException();
  }
}
