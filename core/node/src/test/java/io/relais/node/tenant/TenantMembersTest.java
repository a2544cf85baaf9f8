package io.relais.node.tenant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.api.FormerMember;
import io.relais.broker.tenant.TenantMember;
import io.relais.node.config.Configuration;
import io.relais.node.feature.MemoryDocuments;
import io.relais.node.loader.ConfigurationLoader;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TenantMembersTest {
  private static final Configuration NONE = configuration();
  private static final Configuration ACME =
      configuration("tenants.acme.groups=acme", "tenants.acme.users=a/b");

  private final MemoryDocuments store = new MemoryDocuments();
  private final Map<String, List<String>> users = new HashMap<>(Map.of("ann", List.of("acme")));
  private final TenantMembers members =
      new TenantMembers(
          store,
          new TenantMembers.KnownUsers(users::keySet, name -> users.getOrDefault(name, List.of())));

  private static Configuration configuration(String... settings) {
    var sources =
        new ConfigurationLoader.Sources(null, Map.of(), List.of("127.0.0.1:0"), List.of(settings));
    return ConfigurationLoader.load(sources).configuration();
  }

  private void store(TenantMembers.Plan plan) {
    plan.records().forEach(command -> store.submit(command).join());
  }

  @Test
  void a_plan_records_nothing_until_it_is_stored() {
    TenantMembers.Plan plan = members.plan(NONE, ACME, Map.of(), false);
    assertThat(members.tenantOf(TenantMember.group("acme"))).isNull();

    store(plan);

    assertThat(members.tenantOf(TenantMember.group("acme"))).isEqualTo("acme");
    assertThat(members.tenantOf(TenantMember.user("acme"))).isNull();
    assertThat(plan.warnings()).isEmpty();
    assertThat(members.former(ACME)).isEmpty();
  }

  @Test
  void a_tenant_can_be_removed_only_together_with_its_known_users() {
    assertThatThrownBy(() -> members.plan(ACME, NONE, Map.of(), false))
        .hasMessageContaining("without a tenant: ann of acme");

    TenantMembers.Plan plan =
        members.plan(ACME, NONE, Collections.singletonMap("ann", null), false);
    store(plan);

    assertThat(plan.warnings()).singleElement().asString().contains("the group 'acme'", "release");
    assertThat(members.former(NONE).values())
        .containsExactly(
            new FormerMember("acme", "group", "acme"), new FormerMember("acme", "user", "a/b"));
  }

  @Test
  void a_user_can_move_to_another_tenant() {
    Configuration globex = configuration("tenants.globex.groups=globex");

    store(members.plan(ACME, globex, Map.of("ann", List.of("globex")), false));

    assertThat(members.tenantOf(TenantMember.user("ann"))).isNull();
  }

  @Test
  void the_default_of_tenants_only_does_not_confirm_that_users_are_locked_out() {
    Configuration misspelled = configuration("tenants.acme.groups=Acme");

    assertThatThrownBy(() -> members.plan(ACME, misspelled, Map.of(), false))
        .hasMessageContaining("without a tenant: ann of acme");
  }

  @Test
  void a_user_that_leaves_the_group_of_a_removed_tenant_stays_locked_out() {
    members.record(ACME);
    TenantMembers.GroupChanges changes = members.groupChanges(NONE, false);

    assertThat(changes.problem("ann", List.of())).isNull();
    changes.recordIfOrphaned("ann");

    assertThat(members.tenantOf(TenantMember.user("ann"))).isEqualTo("acme");
    assertThat(members.former(ACME)).as("she has the tenant through her group").isEmpty();
  }

  @Test
  void releasing_former_members_keeps_the_members_that_still_have_a_tenant() {
    members.record(ACME);

    assertThat(members.release(configuration("tenants.acme.groups=acme"), _ -> true))
        .containsExactly(new FormerMember("acme", "user", "a/b"));

    assertThat(members.tenantOf(TenantMember.user("a/b"))).isNull();
    assertThat(members.tenantOf(TenantMember.group("acme"))).isEqualTo("acme");
  }

  @Test
  void a_refused_record_is_reported_even_if_later_records_are_stored() {
    store.tooLarge.add("user/a/b");

    List<String> failures = members.tryRecord(ACME).join();

    assertThat(failures).containsExactly("the user 'a/b' (it is full)");
    assertThat(members.tenantOf(TenantMember.group("acme"))).isEqualTo("acme");
  }
}
