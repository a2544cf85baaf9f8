package io.relais.systemtests.access;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.access.HostingNode.CONFIGURATION;
import static io.relais.systemtests.access.HostingNode.LISTENER;
import static io.relais.systemtests.access.HostingNode.user;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.node.loader.InvalidConfiguration;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Link;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that a client whose tenant is removed, or whose user leaves its tenant, never sees the
/// messages of other tenants.
class LostTenantTest {
  private static final String ACME = "'acme': {'groups': ['acme']}";
  private static final String ANN = user("ann", "acme");
  private static final String MIXED_LISTENER = LISTENER.replace(" }", ", tenants-only: false }");
  private static final String ALLOWED = "?allowOrphans=true";

  @TempDir private Path folder;
  @AutoClose private HostingNode node;

  @BeforeEach
  void start() throws IOException {
    node = new HostingNode(folder, LISTENER);
    node.retainMessages();
  }

  @Test
  void a_change_that_would_orphan_a_known_user_is_refused() throws IOException {
    node.apply("", ANN, ACME).is(200);
    Api api = node.api();

    assertThat(
            List.of(
                node.apply("", ANN, ""),
                node.apply("", user("ann"), ACME),
                node.apply("", ANN, "'acme': {'groups': ['Acme']}"),
                api.post(CONFIGURATION + "/revisions/0/revert", ""),
                api.send("PATCH", CONFIGURATION, Api.json("{'changes': {'tenants.acme': null}}")),
                api.put("/api/v1/users/ann", Api.json("{'groups': ['staff']}")),
                api.post(
                    "/api/v1/users/generate",
                    Api.json("{'usernames': ['ann'], 'groups': [], 'replace': true}"))))
        .allSatisfy(response -> assertThat(response.body()).contains("without a tenant", "ann"));
    assertThat(node.readBy("ann")).containsExactly("acme");
  }

  @Test
  void orphaning_a_user_needs_no_confirmation_if_all_listeners_set_tenants_only()
      throws IOException {
    node.write(LISTENER.replace(" }", ", tenants-only: true }"));
    node.api().post(CONFIGURATION + "/reload", "").is(200);
    node.apply("", ANN + "," + user("amy", "acme"), ACME).is(200);

    node.api().put("/api/v1/users/amy", Api.json("{'groups': ['staff']}")).is(204);
    node.apply("", ANN, "").is(200);

    assertThat(node.readBy("ann")).isEmpty();
  }

  @Test
  void the_members_of_a_removed_tenant_are_refused_until_they_are_released() throws IOException {
    node.apply("", ANN, ACME).is(200);
    assertThat(node.apply("", "", "").is(200).get("warnings").toString())
        .contains("relais ctl tenants release acme");
    node.api().post(CONFIGURATION + "/revisions/0/revert", "").is(200);
    node.restart(Map.of());

    assertThat(node.readBy("token-acme")).isEmpty();
    assertThat(node.readBy("token-staff")).containsExactly("acme", "globex");
    assertThat(node.api().get("/api/v1/tenants/former-members").get("items").toString())
        .isEqualTo(Api.json("[{'tenant':'acme','kind':'group','name':'acme'}]"));
    node.api().post("/api/v1/tenants/acme/release", "").is(200);
    assertThat(node.readBy("token-acme")).containsExactly("acme", "globex");
  }

  @Test
  void the_mount_point_of_a_tenant_with_data_cannot_go_to_another_customer() throws IOException {
    node.apply("", ANN, ACME + ", 'globex': {'groups': ['globex']}").is(200);
    String takesOver = "'acme': {'groups': ['acme'], 'mount-point': 'globex/'}";

    assertThat(node.apply("", ANN, takesOver).is(400).body())
        .contains("would get the sessions and messages of the tenant globex");
    node.apply("", ANN, "'renamed': {'groups': ['acme'], 'mount-point': 'acme/'}").is(200);

    assertThat(node.readBy("ann")).containsExactly("acme");
  }

  @Test
  void a_customer_does_not_become_anonymous_while_there_are_no_users() {
    try (var relais =
            EmbeddedRelais.start("tenants.acme.groups=acme", "listeners.0.tenants-only=false");
        Api api = Api.ready(relais)) {
      relais
          .clients()
          .open(MQTT_5)
          .sendConnect("pump", options -> options.username("ann").password("her old password"))
          .expectRefused(ReasonCode.NOT_AUTHORIZED);
      assertThat(
              api.post("/api/v1/explain/connect", Api.json("{'username': 'ann'}")).is(200).body())
          .contains("denied", "there are no users to check it against");
      relais.clients().connected(MQTT_5);
    }
  }

  @Test
  void an_environment_variable_overrides_only_its_own_setting() throws IOException {
    node.apply("", ANN, ACME).is(200);
    node.restart(Map.of("RELAIS_TENANTS_ACME_CONNECTIONS", "900"));

    assertThat(node.readBy("ann")).containsExactly("acme");
    node.apply("", ANN, "'acme': {'groups': ['acme'], 'sessions': 7}").is(200);
    assertThat(node.api().get("/api/v1/tenants").body())
        .contains(Api.json("'connectionsMax':900"), Api.json("'sessionsMax':7"));
  }

  @Test
  void a_user_without_a_tenant_is_refused_unless_the_listener_allows_it() throws IOException {
    assertThat(node.apply("", ANN + "," + user("bob", "Acme"), ACME).is(200).body())
        .contains("tenants-only: false", "devices");
    assertThat(node.readBy("ann")).containsExactly("acme");
    assertThat(node.readBy("bob")).isEmpty();
    assertThat(node.api().post("/api/v1/explain/connect", Api.json("{'username': 'bob'}")).body())
        .contains("denied", "tenants-only: false");

    node.write(MIXED_LISTENER);
    node.api().post(CONFIGURATION + "/reload", "").is(200);

    assertThat(node.readBy("ann")).containsExactly("acme");
    assertThat(node.readBy("bob")).containsExactly("acme", "globex");
  }

  @Test
  void the_first_tenant_with_members_disconnects_clients_without_a_tenant() throws IOException {
    try (var relais =
            EmbeddedRelais.start(
                "listeners.2.bind=127.0.0.1:0",
                "listeners.2.name=backend",
                "listeners.2.tenants-only=false");
        Api api = Api.ready(relais)) {
      MqttSocket stranger = relais.clients().connected(MQTT_5);
      MqttSocket backend = relais.clients().over(Link.tcp(relais.listener(2)), MQTT_5);
      backend.connect("backend");

      api.send("PATCH", CONFIGURATION, Api.json("{'changes': {'tenants.a': {'users': ['ann']}}}"))
          .is(200);

      stranger.expectRefused(ReasonCode.ADMINISTRATIVE_ACTION);
      backend.publish("a/command", "stop", 1);
    }
  }

  @Test
  void no_order_of_apply_revert_reload_and_restart_lets_a_customer_read_another()
      throws IOException {
    var random = new Random(Long.getLong("relais.seed", 1));
    List<String> steps = new ArrayList<>();
    Set<String> customers = new HashSet<>(); // users that have had a tenant
    Set<String> seenRefused = new HashSet<>();
    Map<String, String> tenantByUser =
        Map.of("ann", "acme", "amy", "acme", "token-acme", "acme", "token-globex", "globex");

    for (int i = 0; i < 150; i++) {
      steps.add(randomStep(random));
      for (Map.Entry<String, String> entry : tenantByUser.entrySet()) {
        String user = entry.getKey();
        Set<String> read = node.readBy(user);
        if (read.size() == 1) {
          customers.add(user);
        }
        if (customers.contains(user)) {
          assertThat(read).as("%s after %s", user, steps).isSubsetOf(entry.getValue());
          if (read.isEmpty()) {
            seenRefused.add(user);
          }
        }
      }
    }

    assertThat(seenRefused).as("users that lost their tenant").isEqualTo(tenantByUser.keySet());
  }

  private String randomStep(Random random) throws IOException {
    String query = random.nextBoolean() ? ALLOWED : "";
    int choice = random.nextInt(20);
    if (choice < 9) {
      String users = pick(random, ANN, ANN, user("ann"), user("ann", "Acme")) + "," + user("amy");
      String tenants = randomTenants(random);
      return "apply " + tenants + query + outcome(node.apply(query, users, tenants));
    }
    if (choice < 12) {
      String path = CONFIGURATION + "/revisions/" + random.nextInt(8) + "/revert" + query;
      return path + outcome(node.api().post(path, ""));
    }
    if (choice < 16) {
      String tenants = pick(random, "", randomTenants(random));
      String yaml = pick(random, "tenants: {%s}", "tenants: {%s}", "tenats: {%s}");
      node.write(pick(random, LISTENER, MIXED_LISTENER) + yaml.formatted(tenants));
      return "write " + yaml.formatted(tenants);
    }
    if (choice < 19) {
      return "reload" + query + outcome(node.api().post(CONFIGURATION + "/reload" + query, ""));
    }
    String tenants = pick(random, "", randomTenants(random));
    node.write(pick(random, LISTENER, MIXED_LISTENER) + "tenants: {" + tenants + "}");
    try {
      node.restart(random.nextBoolean() ? Map.of() : Map.of("RELAIS_TENANTS_ACME_SESSIONS", "9"));
      return "restart with " + tenants;
    } catch (InvalidConfiguration conflict) {
      node.write(LISTENER);
      node.restart(Map.of());
      return "restart without tenants, because " + conflict.getMessage();
    }
  }

  private static String randomTenants(Random random) {
    return pick(
            random,
            "",
            ACME + ",",
            "'acme': {'users': ['amy']},",
            "'acme': {'users': ['amy', 'ann'], 'groups': ['acme']},",
            "'renamed': {'mount-point': 'acme/', 'users': ['amy'], 'groups': ['acme']},")
        .concat(pick(random, "", "'globex': {'groups': ['globex']}"))
        .replaceFirst(",$", "");
  }

  private static String pick(Random random, String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private static String outcome(Api.Answer response) {
    assertThat(response.status()).as(response.body()).isLessThan(500);
    return ": " + response.status();
  }
}
