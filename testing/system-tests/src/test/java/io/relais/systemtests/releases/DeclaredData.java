package io.relais.systemtests.releases;

import static io.relais.systemtests.api.Api.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Json;
import io.relais.broker.access.HashAlgorithm;
import io.relais.systemtests.api.Api;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The declarative configuration (`/api/v1/declaration`) in the test data that each release records
/// ([Sample]). It uses every section, and has tenants and an encrypted secret.
final class DeclaredData {
  static final String PATH = "/api/v1/declaration";

  private static final String KEY = "rk_0123456789abcdef_" + "declared".repeat(8);

  /// The declarative configuration. Its access rules replace all existing ones, so it repeats the
  /// rules that [SampleWriter] sets.
  private static final String DECLARATION =
      """
      {'users': {'alice': {'password-hash': '%1$s', 'groups': ['acme']}, 'gus': {'password-hash': '%1$s'}},
       'access-rules': [
         {'effect': 'deny', 'action': 'publish', 'filter': 'secret/#', 'group': 'staff'},
         {'effect': 'deny', 'action': 'subscribe', 'filter': 'mail/private/#'},
         {'effect': 'allow', 'action': 'all', 'filter': '#'},
         {'effect': 'allow', 'action': 'all', 'filter': '$tenant/acme/$aws/#'}],
       'api-keys': [{'name': 'prometheus', 'role': 'viewer', 'scopes': ['metrics:read'], 'key': '%2$s'}],
       'channels': {'phone': {'type': 'ntfy', 'url': 'http://127.0.0.1:1', 'to': 'plant',
         'secret': 'token-of-the-phone', 'node-alarms': false, 'language': 'fr'}},
       'boards': {'Plant': {'tiles': [{'kind': 'value', 'title': 'Oven', 'measurement': 'oven',
         'field': 'celsius', 'size': 'wide', 'room': 'Bakery'}]}},
       'configuration': {
         'tenants': {
           'acme': {'groups': ['acme'], 'connections': 50, 'stored-bytes': '1MiB', 'rates': {'messages': 1000}},
           'globex': {'users': ['gus'], 'mount-point': 'customers/globex/', 'sessions': 1}},
         'telemetry': {'rules': {'oven': {
           'filter': 'acme/oven',
           'fields': [{'from': 'acme/oven', 'name': 'celsius', 'template': '{{ value_json.t / 10 }}'}],
           'alarms': [{'name': 'hot', 'field': 'celsius', 'above': 250, 'hysteresis': 5}]}}}}}
      """;

  private DeclaredData() {}

  /// @return the declarative configuration that was applied
  static ObjectNode write(Api api) {
    // Signing in with this hash costs far less than with Argon2id.
    String hash = HashAlgorithm.SHA512_PBKDF2.hash("a password of tenants");
    var declaration = (ObjectNode) Json.MAPPER.readTree(json(DECLARATION).formatted(hash, KEY));
    api.put(PATH, declaration.toString()).is(200);
    return declaration;
  }

  /// Adds the user `temp` to the declarative configuration, and applies that configuration again.
  static void extend(Api api, ObjectNode declaration) {
    declaration.withObject("/users").set("temp", declaration.at("/users/gus").deepCopy());
    api.put(PATH, declaration.toString()).is(200);
  }

  /// Asserts that the node still knows which users, rules and other objects came from the
  /// declarative configuration, so that applying it again would change nothing.
  ///
  /// @param declaration the declarative configuration that the earlier release applied last
  static void assertStillManaged(Api api, JsonNode declaration) {
    // The dry run also compares the secret of the declared notification channel, so it finds no
    // changes only if the node can decrypt that secret.
    Api.Answer same = api.put(PATH + "?dryRun=true", declaration.toString()).is(200);
    assertThat(changes(same)).isEmpty();
    assertThat(same.get("adopted").asInt()).as("entries that were not known as declared").isZero();
    try (Api prometheus = api.as(KEY)) {
      prometheus.get("/api/v1/metrics").is(200);
    }

    api.delete("/api/v1/boards/Plant").is(204);
    var next = (ObjectNode) declaration.deepCopy();
    next.withObject("/users").remove("temp");
    next.withObject("/channels/phone").put("secret", "another-token");

    assertThat(changes(api.put(PATH, next.toString()).is(200)))
        .containsExactlyInAnyOrder(
            "add boards Plant", "change channels phone", "remove users temp");
    api.get("/api/v1/boards/Plant").is(200);
    assertThat(api.get("/api/v1/users").is(200).get("items").findValuesAsString("username"))
        .as("ann was never declared, so she stays")
        .containsExactlyInAnyOrder("alice", "ann", "gus");
  }

  private static List<String> changes(Api.Answer difference) {
    return difference
        .get("changes")
        .valueStream()
        .map(
            change ->
                String.join(
                    " ",
                    change.path("action").asString(),
                    change.path("section").asString(),
                    change.path("name").asString()))
        .toList();
  }
}
