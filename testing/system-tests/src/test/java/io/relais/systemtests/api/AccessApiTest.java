package io.relais.systemtests.api;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.api.Api.signIn;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.ReasonCode;
import io.relais.storage.Command;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that users, accounts, API keys and access rules created through the API take effect
/// immediately.
class AccessApiTest {
  private static final String RULES = "/api/v1/authorization/rules";

  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  private final Clients clients = relais.clients();
  private Api api = Api.ready(relais);

  private ReasonCode connect(String username, String password) {
    MqttSocket client = clients.open(MQTT_5);
    client.sendConnect(clients.id(), options -> options.username(username).password(password));
    return client.expect(Packet.Connack.class).reason();
  }

  @Test
  void a_user_can_log_in_from_its_creation_until_its_removal() {
    // any login is accepted while no users exist
    assertThat(connect("ann", "whatever")).isEqualTo(ReasonCode.SUCCESS);

    Api.Answer created =
        api.post("/api/v1/users", json("{'username': 'ann', 'password': 'anns password'}")).is(201);

    assertThat(created.body()).doesNotContain("password");
    assertThat(connect("ann", "anns password")).isEqualTo(ReasonCode.SUCCESS);
    assertThat(connect("ann", "whatever")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    api.post("/api/v1/users", json("{'username': 'ann', 'password': 'another one'}")).is(409);
    api.put("/api/v1/users/ann", json("{'password': 'another one'}")).is(204);
    assertThat(connect("ann", "anns password")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    assertThat(connect("ann", "another one")).isEqualTo(ReasonCode.SUCCESS);
    assertThat(api.get("/api/v1/users").body()).contains("\"ann\"").doesNotContain("argon2");
    assertThat(api.get("/api/v1/authentication").get("items").get(0).toString())
        .isEqualTo("{\"name\":\"users\",\"configured\":true,\"accepted\":2,\"refused\":2}");
    api.delete("/api/v1/users/ann").is(204);
    api.delete("/api/v1/users/ann").is(404);
    assertThat(connect("ann", "whatever")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
  }

  @Test
  void a_node_starts_with_stored_rules_that_only_the_previous_version_accepts(@TempDir Path data) {
    relais.restart("store=disk", "data=" + data);
    String rules = json("[{'effect': 'deny', 'filter': '$queue/#'}]");
    var put = new Command.PutDocument("settings", "authorization.rules", false, rules);
    relais.administration().submit(put).join();

    relais.restart("store=disk", "data=" + data);

    api = Api.ready(relais);
    assertThat(api.get(RULES).is(200).body()).contains("$queue/#");
    api.put(RULES, rules).isWrongAt("[0].filter");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{'password': 'long enough'}|username",
        "{'username': '', 'password': 'long enough'}|username",
        "{'username': 'a\\u0007b', 'password': 'long enough'}|username",
        "{'username': 'ann'}|password",
        "{'username': 'ann', 'password': 'short'}|password",
        "{'username': 'ann', 'password': 'long enough', 'admin': true}|admin",
      })
  void an_invalid_user_is_rejected_and_the_error_names_the_field(String body, String field) {
    api.post("/api/v1/users", json(body)).isWrongAt(field);
  }

  @Test
  void each_role_is_limited_to_its_permissions() {
    for (String role : List.of("viewer", "operator", "administrator")) {
      String body =
          json("{'username': '%s', 'role': '%s', 'password': 'a password'}".formatted(role, role));
      Api.Answer created = api.post("/api/v1/accounts", body);
      assertThat(created.is(201).body()).doesNotContain("a password");
    }
    Api viewer = as("viewer");
    Api operator = as("operator");

    viewer.get("/api/v1/clients").is(200);
    viewer.post("/api/v1/publish", json("{'topic': 'a'}")).is(403);
    viewer.get("/api/v1/users").is(403);
    operator.post("/api/v1/publish", json("{'topic': 'a'}")).is(200);
    operator.post("/api/v1/users", json("{'username': 'x', 'password': 'long enough'}")).is(403);
    operator.get("/api/v1/accounts").is(403);
    operator.put(RULES, "[]").is(403);
    as("administrator").get("/api/v1/accounts").is(200);
  }

  private Api as(String account) {
    return api.as(api.post("/api/v1/session", signIn(account, "a password")).is(200).text("token"));
  }

  @Test
  void the_last_administrator_cannot_be_removed_and_role_changes_apply_at_once() {
    api.delete("/api/v1/accounts/admin").is(409);
    api.put("/api/v1/accounts/admin", json("{'role': 'viewer'}")).isWrongAt("role");
    assertThat(api.put("/api/v1/accounts/admin", json("{'role': 'king'}")).text("detail"))
        .isEqualTo("role: is 'king', but must be one of administrator, operator, viewer");
    api.post(
            "/api/v1/accounts",
            json("{'username': 'second', 'role': 'administrator', 'password': 'a password'}"))
        .is(201);
    Api second = as("second");

    api.put("/api/v1/accounts/second", json("{'role': 'viewer'}")).is(204);

    second.get("/api/v1/accounts").is(403);
    api.delete("/api/v1/accounts/second").is(204);
    second.get("/api/v1/nodes").is(401);
  }

  @Test
  void a_key_is_shown_once_and_works_until_it_is_removed() {
    Api.Answer created =
        api.post("/api/v1/keys", json("{'name': 'prometheus', 'role': 'viewer'}")).is(201);
    Api keyClient = api.as(created.text("key"));

    keyClient.get("/api/v1/clients").is(200);
    keyClient.post("/api/v1/publish", json("{'topic': 'a'}")).is(403);
    assertThat(api.get("/api/v1/keys").body()).doesNotContain(created.text("key").substring(25));
    api.as(created.text("key") + "x").get("/api/v1/clients").is(401);
    api.delete("/api/v1/keys/" + created.text("id")).is(204);
    keyClient.get("/api/v1/clients").is(401);
    api.post(
            "/api/v1/keys",
            json("{'name': 'old', 'role': 'viewer', 'expiresAt': '2020-01-01T00:00:00Z'}"))
        .isWrongAt("expiresAt");
  }

  @Test
  void rules_apply_at_once_to_connected_clients() {
    MqttSocket publisher = clients.connected(MQTT_5);
    MqttSocket subscriber = clients.connected(MQTT_5).subscribe("#", 1);
    publisher.publish("open/1", "before", 1);
    assertThat(text(subscriber.receive())).isEqualTo("before");

    api.put(
            RULES,
            json(
                "[{'effect': 'deny', 'action': 'publish', 'filter': 'locked/#'},"
                    + " {'effect': 'deny', 'action': 'subscribe', 'filter': 'secret/#'},"
                    + " {'effect': 'allow', 'filter': '#'}]"))
        .is(204);

    publisher.sendPublish("locked/1", "x", 1, 7);
    assertThat(publisher.expect(Packet.Puback.class).reason()).isEqualTo(ReasonCode.NOT_AUTHORIZED);
    publisher.publish("secret/1", "nobody", 1);
    publisher.publish("open/2", "after", 1);
    assertThat(text(subscriber.receive())).isEqualTo("after");
    assertThat(api.get(RULES).is(200).json()).hasSize(3);
    api.put(RULES, "[]").is(204);
    publisher.publish("secret/2", "all", 1);
    assertThat(text(subscriber.receive())).isEqualTo("all");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "[{'effect': 'perhaps', 'filter': '#'}]|[0].effect",
        "[{'filter': '#'}]|[0].effect",
        "[{'effect': 'allow'}]|[0].filter",
        "[{'effect': 'allow', 'filter': '#'}, {'effect': 'deny', 'filter': 'a/#/b'}]|[1].filter",
        "[{'effect': 'allow', 'filter': '#', 'listener': ''}]|[0].listener",
        "[{'effect': 'allow', 'action': 'read', 'filter': '#'}]|[0].action",
        "[{'effect': 'allow', 'filter': '#', 'address': '10.0.0.0/40'}]|[0].address",
        "[{'effect': 'allow', 'filter': '#', 'maxQos': 3}]|[0].maxQos",
        "[{'effect': 'allow', 'filter': '#', 'user': 'x'}]|[0].user",
        "[{'effect': 'allow', 'action': 'connect', 'filter': '#'}]|[0].filter",
        "[{'effect': 'allow', 'action': 'connect', 'clientId': '*-%u'}]|[0].clientId",
        "[{'effect': 'allow', 'action': 'connect', 'maxQos': 1}]|[0].maxQos",
        "[{'effect': 'allow', 'action': 'connect', 'retain': true}]|[0].retain",
        "[null]|[0]",
      })
  void an_invalid_rule_changes_nothing_and_the_error_names_the_field(String body, String field) {
    api.put(RULES, json(body)).isWrongAt(field);

    assertThat(api.get(RULES).json()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{}|body: must be a list, like [...]",
        "[{'effect': 'allow', 'filter': '#', 'foo': 1}]|[0].foo: is unknown; use"
            + " effect, action, filter",
        "[{'effect': 'allow', 'filter': '#', 'maxQos': 'x'}]|[0].maxQos: is 'x', but must be a"
            + " number",
        "['allow']|[0]: must be an object with fields like \"effect\"",
      })
  void the_error_for_a_malformed_body_describes_the_expected_structure(String body, String detail) {
    assertThat(api.put(RULES, json(body)).is(400).text("detail")).startsWith(detail);
  }

  @Test
  void configured_rules_take_precedence_and_the_error_names_their_source() {
    relais.restart("authorization.rules.0.effect=allow", "authorization.rules.0.filter=mine/#");
    api = Api.ready(relais);

    Api.Answer refused = api.put(RULES, "[]").is(409);

    assertThat(refused.text("detail")).contains("--set authorization.rules.0.effect");
    assertThat(api.get(RULES).json()).hasSize(1);
  }

  @Test
  void rules_and_users_survive_a_restart(@TempDir Path data) {
    String[] onDisk = {"store=disk", "data=" + data};
    relais.restart(onDisk);
    api = Api.ready(relais);
    String token = String.valueOf(api.token());
    String rules =
        json(
            "[{'effect': 'allow', 'action': 'connect', 'username': 'ann'},"
                + " {'effect': 'allow', 'action': 'publish', 'filter': 'a'}]");
    api.put(RULES, rules).is(204);
    api.put(RULES, api.get(RULES).body()).is(204); // a PUT accepts what GET returns
    api.post("/api/v1/users", json("{'username': 'ann', 'password': 'anns password'}")).is(201);

    relais.restart(onDisk);
    api = new Api(relais.api()).as(token);

    assertThat(api.get(RULES).json()).hasSize(2);
    assertThat(connect("ann", "wrong")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    MqttSocket ann = clients.open(MQTT_3_1_1);
    ann.connect(clients.id(), options -> options.username("ann").password("anns password"));
    assertThat(ann.suback(Properties.NONE, MqttSocket.subscription("a", 0)).reasons())
        .containsExactly(ReasonCode.UNSPECIFIED_ERROR);
  }

  @Test
  void the_audit_log_records_only_the_beginning_of_large_values() {
    String rule = "{\"effect\": \"allow\", \"filter\": \"" + "x".repeat(1_000) + "\"}";
    api.put(RULES, "[" + String.join(",", Collections.nCopies(100, rule)) + "]").is(204);

    Api.Answer log = api.get("/api/v1/audit").is(200);

    assertThat(log.get("items").get(0).get("after").get("leftOutCharacters").asInt())
        .isGreaterThan(90_000);
    assertThat(log.body()).hasSizeLessThan(10_000);
  }

  @Test
  void the_audit_log_records_changes_without_secrets() {
    api.post("/api/v1/users", json("{'username': 'ann', 'password': 'anns password'}")).is(201);
    api.put(RULES, json("[{'effect': 'allow', 'filter': '#'}]")).is(204);
    api.delete("/api/v1/users/ann").is(204);

    Api.Answer log = api.get("/api/v1/audit").is(200);

    List<String> actions = new ArrayList<>();
    log.get("items").forEach(entry -> actions.add(entry.get("action").stringValue()));
    assertThat(actions)
        .startsWith(
            "DELETE /api/v1/users/ann", "PUT /api/v1/authorization/rules", "POST /api/v1/users");
    assertThat(log.body()).doesNotContain("anns password").doesNotContain("argon2");
    assertThat(log.get("items").get(1).get("before")).isEmpty();
    assertThat(log.get("items").get(1).get("after")).hasSize(1);
    assertThat(log.get("items").get(0).get("who").stringValue()).isEqualTo("admin");
  }

  @Test
  void what_cannot_match_is_saved_with_a_warning() {
    String rules = "[{'effect': 'allow', 'filter': '#'}, {'effect': 'deny', 'filter': 'secret'}]";

    List<Api.Answer> responses =
        List.of(
            api.put("/api/v1/authorization/rules", json(rules)),
            api.get("/api/v1/authorization/rules"),
            api.post("/api/v1/bans", json("{'kind': 'client', 'value': 'pump '}")),
            api.put("/api/v1/rules/plant", json("{'filter': 'plant/a '}")));

    assertThat(responses)
        .map(response -> response.headers().firstValue("Relais-Warning").orElseThrow())
        .satisfiesExactly(
            text -> assertThat(text).startsWith("Access rule 2 of 2 never applies"),
            text -> assertThat(text).startsWith("Access rule 2 of 2 never applies"),
            text -> assertThat(text).contains("'pump ' begins or ends with a space"),
            text -> assertThat(text).contains("'plant/a ' begins or ends with a space"));
    assertThat(api.get("/api/v1/configuration/warnings").body()).contains("never applies");
  }
}
