package io.relais.systemtests.api;

import static io.relais.systemtests.api.Api.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Json;
import io.relais.broker.access.Passwords;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.ServerProcess;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/// Tests that the API reports which users, bridges and other objects are managed by `relais ctl
/// apply`, and warns a caller who changes one of these objects.
@TestInstance(Lifecycle.PER_CLASS)
class DeclaredEntriesTest {
  private static final String PATH = "/api/v1/";
  private static final String KEY_ID = "0123456789abcdef";
  private static final String HASH = Passwords.hash("a password");

  private final int closedPort = ServerProcess.freePort();
  private final EmbeddedRelais relais = EmbeddedRelais.start();
  private final Api api = Api.ready(relais);

  @BeforeEach
  void declare() {
    String declaration =
        """
        {'users': {'ann': {'password-hash': '%1$s'}, 'zoë, 2': {'password-hash': '%1$s'}},
         'access-rules': [{'effect': 'allow', 'filter': '#'}],
         'api-keys': [{'name': 'k', 'role': 'viewer', 'key': 'rk_%2$s_%3$s'}],
         'channels': {'staff': {'type': 'mqtt', 'to': 'alerts'}},
         'boards': {'plant': {'tiles': []}},
         'configuration': {
           'limits': {'queue-messages': 500},
           'tenants': {'acme': {'groups': ['acme']}},
           'queues': {'jobs': {'filter': 'jobs/#'}},
           'streams': {'log': {'filter': 'log/#'}},
           'webhooks': [%5$s],
           'bridges': {'far': {'url': 'mqtt://127.0.0.1:%4$d', 'topics': [{'filter': 'far/#'}]}},
           'telemetry': {
             'rules': {'heat': {'filter': 'heat/#'}},
             'sinks': {'cache': %6$s},
             'sources': {'orders': {'type': 'redis', 'url': 'redis://127.0.0.1:%4$d', 'stream': 's', 'to': 'orders'}}}}}
        """
            .formatted(HASH, KEY_ID, "k".repeat(40), closedPort, webhook("ours"), sink("first"));
    api.put(PATH + "declaration", json(declaration)).is(200);
  }

  @AfterAll
  void close() {
    api.close();
    relais.close();
  }

  @ParameterizedTest
  @CsvSource({
    "users, ann, bob",
    "api-keys, " + KEY_ID + ", k",
    "channels, staff, plant",
    "boards, plant, staff",
    "data-rules, heat, cache",
    "sinks, cache, heat",
    "sources, orders, cache",
    "bridges, far, farther",
    "queues, jobs, log",
    "streams, log, jobs",
    "webhooks, ours, theirs",
    "tenants, acme, globex",
    "settings, limits.queue-messages, limits.queue-bytes",
    "settings, tenants.acme.groups, tenants.acme2.groups",
    "settings, webhooks.0.url, webhooks.9.url",
    "settings, webhooks, listeners"
  })
  void a_lookup_returns_only_the_declared_names(String kind, String declared, String other) {
    assertThat(declaredAmong(kind, other, declared)).containsExactly(declared);
  }

  @Test
  void an_entry_removed_from_the_files_is_no_longer_declared() {
    api.put(PATH + "declaration", json("{'access-rules': []}")).is(200);

    assertThat(declaredAmong("users", "ann")).isEmpty();
    assertThat(declaredAmong("access-rules", "")).containsExactly("");
  }

  @Test
  void a_lookup_needs_the_role_and_scope_of_the_list() {
    try (Api viewer = key("'role': 'viewer'");
        Api scoped = key("'role': 'administrator', 'scopes': ['declared:read', 'users:read']")) {
      lookUp(viewer, "boards", "plant").is(200);
      lookUp(viewer, "users", "ann").is(403);
      lookUp(viewer, "settings", "webhooks").is(403);
      lookUp(scoped, "users", "ann").is(200);
      lookUp(scoped, "boards", "plant").is(403);
      lookUp(scoped, "channels", "staff").is(403);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "{'names': []} | kind",
        "{'kind': 'bans', 'names': []} | kind",
        "{'kind': 'users'} | names",
        "{'kind': 'users', 'names': [null]} | names"
      })
  void the_error_for_an_invalid_lookup_names_the_field(String body, String field) {
    JsonNode errors = api.post(PATH + "declared/lookup", json(body)).is(400).get("errors");

    assertThat(errors.get(0).get("field").asString()).isEqualTo(field);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          PUT | users/ann | {'groups': ['a']} | users/ann
          DELETE | users/zo%C3%AB%2C%202 | | users/zo%C3%AB%2C%202
          PUT | authorization/rules | [] | access-rules
          DELETE | keys/0123456789abcdef | | api-keys/0123456789abcdef
          PUT | channels/staff | {'type': 'mqtt', 'to': 'other'} | channels/staff
          DELETE | channels/staff | | channels/staff
          PUT | boards/plant | {'tiles': []} | boards/plant
          DELETE | boards/plant | | boards/plant
          PUT | rules/heat | {'filter': 'other'} | configuration/telemetry.rules.heat
          DELETE | rules/heat | | configuration/telemetry.rules.heat
          PATCH | configuration | {'changes': {'queues.jobs': null, 'limits.queue-messages': 9}} | configuration/limits.queue-messages, configuration/queues.jobs
          PATCH | configuration | {'changes': {'queues.own': {'filter': 'own'}}} |
          PUT | boards/own | {'tiles': []} |
          """)
  void a_response_names_the_declared_entries_that_the_request_has_changed(
      String method, String path, @Nullable String body, @Nullable String expected) {
    Api.Answer response = api.send(method, PATH + path, body == null ? null : json(body));

    assertThat(response.status()).as(response.body()).isIn(200, 204);
    assertThat(header(response)).isEqualTo(expected);
  }

  @Test
  void a_changed_secret_and_a_revert_count_as_changes() {
    assertThat(header(set("telemetry.sinks.cache", sink("********")))).isNull();
    assertThat(header(set("telemetry.sinks.cache", sink("second"))))
        .isEqualTo("configuration/telemetry.sinks.cache");
    assertThat(header(api.post(PATH + "configuration/revisions/0/revert", "").is(200)))
        .contains("configuration/tenants.acme", "configuration/bridges.far");
  }

  @Test
  void webhooks_are_compared_by_name_and_not_by_position() {
    assertThat(header(set("webhooks", "[" + webhook("theirs") + "," + webhook("ours") + "]")))
        .isNull();
    assertThat(declaredAmong("settings", "webhooks.0.url", "webhooks.1.url"))
        .containsExactly("webhooks.1.url");
    assertThat(header(set("webhooks", "[" + webhook("theirs") + "]")))
        .isEqualTo("configuration/webhooks%5Bours%5D");

    set("webhooks", "null");
  }

  @Test
  void an_import_names_the_declared_users_that_it_replaces_up_to_a_limit() {
    List<String> names = IntStream.range(100, 400).mapToObj(number -> "pump-" + number).toList();
    Map<String, Map<String, String>> users =
        names.stream().collect(Collectors.toMap(name -> name, _ -> Map.of("password-hash", HASH)));
    api.put(
            PATH + "declaration",
            Json.MAPPER.writeValueAsString(Map.of("users", users, "access-rules", List.of())))
        .is(200);
    String file = names.stream().map(name -> name + ":" + HASH).collect(Collectors.joining("\n"));
    String path = PATH + "users/import?format=mosquitto&dryRun=true";

    assertThat(header(api.post(path, file).is(200))).isNull();
    assertThat(header(api.post(path + "&replace=true", file).is(200)))
        .startsWith("users/pump-100, users/pump-101, ")
        .endsWith(", ...")
        .hasSizeLessThan(1_100);
  }

  @Test
  void a_generated_password_for_a_declared_user_is_reported() {
    String request = json("{'usernames': ['ann', 'not-declared'], 'replace': true}");

    assertThat(header(api.post(PATH + "users/generate", request).is(200))).isEqualTo("users/ann");
  }

  @Test
  void a_deleted_user_stays_declared() {
    api.delete(PATH + "users/ann").is(204);

    Api.Answer added =
        api.post(PATH + "users", json("{'username': 'ann', 'password': 'another password'}"));

    assertThat(header(added.is(201))).isEqualTo("users/ann");
  }

  private String webhook(String name) {
    return "{'name': '%s', 'url': 'http://127.0.0.1:%d', 'events': ['alarm.cleared']}"
        .formatted(name, closedPort);
  }

  private String sink(String password) {
    return "{'type': 'redis', 'url': 'redis://127.0.0.1:%d', 'stream': 's', 'password': '%s'}"
        .formatted(closedPort, password);
  }

  private Api key(String fields) {
    return api.as(api.post(PATH + "keys", json("{'name': 'k', " + fields + "}")).text("key"));
  }

  private Api.Answer set(String setting, String value) {
    String body = json("{'changes': {'%s': %s}}".formatted(setting, value));
    return api.send("PATCH", PATH + "configuration", body).is(200);
  }

  private List<String> declaredAmong(String kind, String... names) {
    JsonNode declared = lookUp(api, kind, names).is(200).content();
    return declared.valueStream().map(JsonNode::asString).toList();
  }

  private static Api.Answer lookUp(Api caller, String kind, String... names) {
    String body = Json.MAPPER.writeValueAsString(Map.of("kind", kind, "names", names));
    return caller.post(PATH + "declared/lookup", body);
  }

  private static @Nullable String header(Api.Answer response) {
    return response.headers().firstValue("Relais-Declared").orElse(null);
  }
}
