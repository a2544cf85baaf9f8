package io.relais.systemtests.access;

import static io.relais.systemtests.access.HostingNode.CONFIGURATION;
import static io.relais.systemtests.access.HostingNode.LISTENER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.node.loader.InvalidConfiguration;
import io.relais.systemtests.api.Api;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that renaming a listener or a tenant never disables a deny rule or a ban.
class OrphanedDenialsTest {
  private static final String RULES = "/api/v1/authorization/rules";
  private static final String DECLARATION = "/api/v1/declaration";
  private static final String RENAMED = LISTENER.replace("devices", "field");

  @TempDir private Path folder;
  @AutoClose private HostingNode node;

  @BeforeEach
  void start() throws IOException {
    node = new HostingNode(folder, LISTENER);
    node.retainMessages();
  }

  private static String rules(String listener) {
    return Api.json(
        "[{'effect': 'deny', 'filter': 'globex/#', 'listener': '%s'}, {'effect': 'allow', 'filter': '#'}]"
            .formatted(listener));
  }

  @Test
  void a_reload_is_refused_and_a_restart_applies_the_rule_to_all_listeners() throws IOException {
    node.api().put(RULES, rules("devices")).is(204);
    node.write(RENAMED);

    assertThat(node.api().post(CONFIGURATION + "/reload", "").is(400).body())
        .contains("access rule 1", "'devices'");
    node.restart(Map.of());

    assertThat(node.readBy("token-staff")).containsExactly("acme");
    assertThat(node.api().get(CONFIGURATION + "/warnings").body())
        .contains("applies to all listeners");
    node.api().put(RULES, rules("field")).is(204);
    assertThat(node.api().get(CONFIGURATION + "/warnings").get("warnings")).isEmpty();
  }

  @Test
  void a_new_deny_rule_must_name_an_existing_listener() {
    assertThat(
            List.of(
                node.api().put(RULES, rules("Devices")),
                node.api().put(DECLARATION, "{\"access-rules\": " + rules("Devices") + "}")))
        .allSatisfy(response -> assertThat(response.is(400).body()).contains("'Devices'"));
  }

  @Test
  void a_tenant_gets_another_mount_point_only_with_its_deny_rules_and_bans() {
    String renamed = "'acme2': {'groups': ['acme']}";
    String deny = "{'effect': 'deny', 'filter': '%s/firmware/#'}";
    String ban = "{'kind': 'client', 'value': '$tenant/%s/pump'}";
    Api api = node.api();
    node.apply("", "", "'acme': {'groups': ['acme']}").is(200);
    api.put(RULES, Api.json("[" + deny.formatted("acme") + "]")).is(204);
    api.post("/api/v1/bans", Api.json(ban.formatted("acme"))).is(201);

    assertThat(node.apply("", "", renamed).is(400).body()).contains("acme2/firmware/#");
    api.put(RULES, Api.json("[" + deny.formatted("acme") + "," + deny.formatted("acme2") + "]"))
        .is(204);
    assertThat(node.apply("", "", renamed).is(400).body()).contains("$tenant/acme2/pump");
    api.post("/api/v1/bans", Api.json(ban.formatted("acme2"))).is(201);
    node.apply("", "", renamed).is(200);
  }

  @Test
  void a_mount_point_that_changes_before_a_restart_keeps_its_deny_rules() throws IOException {
    String original = LISTENER + "tenants: { acme: { groups: [acme], mount-point: old/ } }";
    node.write(original);
    node.restart(Map.of());
    node.api().put(RULES, Api.json("[{'effect': 'deny', 'filter': 'old/firmware/#'}]")).is(204);

    for (String tenant : List.of("acme: { groups: [acme] }", "b: { groups: [acme] }")) {
      node.write(LISTENER + "tenants: { " + tenant + " }");
      assertThatThrownBy(() -> node.restart(Map.of()))
          .isInstanceOf(InvalidConfiguration.class)
          .hasMessageContaining("mount-point: old/");
    }

    node.write(original);
    node.restart(Map.of());
    assertThat(node.api().get(RULES).is(200).body()).contains("old/firmware/#");
  }

  @Test
  void a_tenant_that_is_renamed_before_a_restart_keeps_its_deny_rules_and_bans()
      throws IOException {
    String original = LISTENER + "tenants: { acme: { groups: [acme] } }";
    String renamed = LISTENER + "tenants: { acme2: { groups: [acme] } }";
    node.write(original);
    node.restart(Map.of());
    node.api().put(RULES, Api.json("[{'effect': 'deny', 'filter': 'acme/firmware/#'}]")).is(204);
    node.api()
        .post("/api/v1/bans", Api.json("{'kind': 'client', 'value': '$tenant/acme/pump'}"))
        .is(201);

    node.write(renamed);
    assertThatThrownBy(() -> node.restart(Map.of()))
        .isInstanceOf(InvalidConfiguration.class)
        .hasMessageContainingAll("tenants.acme2", "acme2/firmware/#", "mount-point: acme/");
    node.write(original);
    node.restart(Map.of());
    node.api().put(RULES, "[]").is(204);
    node.write(renamed);
    assertThatThrownBy(() -> node.restart(Map.of())).hasMessageContaining("$tenant/acme2/pump");

    node.write(LISTENER + "tenants: { acme2: { groups: [acme], mount-point: acme/ } }");
    node.restart(Map.of());
    assertThat(node.readBy("token-acme")).containsExactly("acme");
  }
}
