package io.relais.systemtests.api;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Connecting;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/// Checks that an entry of the audit log says what has changed.
class AuditApiTest {
  private static final String API = "/api/v1/";

  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  private final Api api = Api.ready(relais);

  private JsonNode newest() {
    return api.get(API + "audit").get("items").get(0);
  }

  @Test
  void a_change_to_one_of_many_access_rules_shows_that_rule() {
    String rules =
        IntStream.range(0, 300)
            .mapToObj(i -> json("{'effect': 'allow', 'filter': 'class/" + i + "/#'}"))
            .collect(Collectors.joining(",", "[", "]"));
    api.put(API + "authorization/rules", rules).is(204);

    api.put(API + "authorization/rules", rules.replace("class/59/", "staff/")).is(204);

    assertThat(newest().at("/before/60/filter").asString()).isEqualTo("class/59/#");
    assertThat(newest().at("/after/60/filter").asString()).isEqualTo("staff/#");
    assertThat(newest().get("after")).hasSize(1);
  }

  @Test
  void an_account_shows_its_sign_in_its_new_password_and_its_revoked_key() {
    api.post(
            API + "accounts",
            json("{'username': 'bob', 'password': 'a long password', 'role': 'administrator'}"))
        .is(201);
    String token =
        api.as(null).post(API + "session", Api.signIn("bob", "a long password")).text("token");
    String key =
        api.as(token).post(API + "keys", json("{'name': 'k', 'role': 'viewer'}")).text("id");

    api.put(API + "accounts/bob?revokeKeys=true", json("{'password': 'another password'}")).is(204);

    JsonNode entries = api.get(API + "audit?filter=BOB").get("items");
    assertThat(entries)
        .map(entry -> entry.get("action").asString().replace(API, ""))
        .containsExactly(
            "DELETE keys/" + key, "PUT accounts/bob", "POST keys", "POST session", "POST accounts");
    assertThat(entries.at("/1/after/password").asString()).isEqualTo("(changed)");
  }

  @Test
  void a_removed_session_differs_from_a_disconnect() {
    relais.clients().open(MQTT_5).connect("pump", Connecting::persistent);

    api.delete(API + "clients/pump?session=true").is(204);

    assertThat(newest().get("action").asString()).endsWith("/clients/pump?session=true");
  }

  @Test
  void a_channel_names_its_changed_settings_without_their_values() {
    api.put(API + "channels/phone", json("{'type': 'ntfy', 'to': 'first-topic'}")).is(204);

    api.put(API + "channels/phone", json("{'type': 'ntfy', 'to': 'second-topic'}")).is(204);

    assertThat(newest().get("after"))
        .hasToString(json("{'name':'phone','type':'ntfy','to':'(changed)'}"));
    assertThat(api.get(API + "audit").body()).doesNotContain("-topic");
  }
}
