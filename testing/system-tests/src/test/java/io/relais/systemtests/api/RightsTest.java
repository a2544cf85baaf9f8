package io.relais.systemtests.api;

import static io.relais.systemtests.api.Api.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.storage.Command;
import io.relais.systemtests.EmbeddedRelais;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/// Checks that the API allows no privilege escalation: each endpoint requires its role and scope,
/// and a scoped key cannot use its permissions to gain others.
@TestInstance(Lifecycle.PER_CLASS)
class RightsTest {
  private static final String PATH = "/api/v1/";

  /// All endpoints except the public ones, each with the minimum role and the scope that it
  /// requires. Add a line here for each new endpoint.
  private static final String ENDPOINTS =
      """
      GET session | viewer | session:read
      DELETE session | viewer | session:write
      DELETE session/others | viewer | session:write
      PUT session/password | viewer | session:write
      GET discovery/devices | viewer | discovery:read
      GET discovery/devices/{device} | viewer | discovery:read
      DELETE discovery/devices/{device} | operator | discovery:write
      POST discovery/devices/{device}/history | administrator | no scopes
      GET discovery/devices/{device}/belongings | operator | discovery:read
      GET discovery/devices/{device}/retained-commands | operator | discovery:read
      GET discovery/leftovers | operator | discovery:read
      GET discovery/problems | operator | discovery:read
      DELETE discovery/problems | operator | discovery:write
      PATCH discovery/devices/{device} | operator | discovery:write
      POST discovery/devices/{device}/commands | operator | discovery:write
      DELETE discovery/devices | operator | discovery:write
      GET discovery/settings | viewer | discovery:read
      GET discovery/custom | operator | discovery:read
      GET discovery/custom/{key} | operator | discovery:read
      PUT discovery/custom/{key} | operator | no scopes
      GET discovery/topics | operator | discovery:read
      POST discovery/proposal | operator | discovery:read
      PUT discovery/ignored | operator | discovery:write
      PUT discovery/history | administrator | no scopes
      GET boards | viewer | boards:read
      GET boards/{name} | viewer | boards:read
      PUT boards/{name} | operator | no scopes
      DELETE boards/{name} | operator | no scopes
      POST boards/{name}/link | administrator | no scopes
      DELETE boards/{name}/link | administrator | no scopes
      PUT alarms/{id}/acknowledge | operator | alarms:write
      PUT alarms/{id}/mute | operator | alarms:write
      GET channels/{name} | administrator | no scopes
      GET channels | administrator | no scopes
      PUT channels/{name} | administrator | no scopes
      DELETE channels/{name} | administrator | no scopes
      POST channels/{name}/test | administrator | no scopes
      GET nodes | viewer | nodes:read
      GET listeners | viewer | listeners:read
      POST nodes | administrator | no scopes
      DELETE nodes/{id} | administrator | nodes:write
      PUT nodes/{id}/drain | administrator | nodes:write
      DELETE nodes/{id}/drain | administrator | nodes:write
      POST cluster/transfer | administrator | cluster:write
      POST cluster/rebalance | administrator | cluster:write
      GET cluster/rebalance | viewer | cluster:read
      DELETE cluster/rebalance | administrator | cluster:write
      PUT cluster/finalize | administrator | cluster:write
      GET clients | viewer | clients:read
      GET clients/{clientId} | viewer | clients:read
      DELETE clients/{clientId} | operator | clients:write
      DELETE clients/{clientId}/subscriptions | operator | clients:write
      GET clients/{clientId}/queue | operator | clients:read
      GET clients/{clientId}/shared-backlogs | operator | clients:read
      GET devices | viewer | devices:read
      GET devices/{clientId} | viewer | devices:read
      DELETE devices/{clientId} | operator | devices:write
      GET subscriptions | viewer | subscriptions:read
      POST publish | operator | publish:write
      POST request | operator | publish:write
      GET subscribe | operator | subscribe:read
      GET retained | viewer | retained:read
      GET retained/count | viewer | retained:read
      DELETE retained | operator | retained:write
      GET mqtt | operator | no scopes
      GET accounts | administrator | accounts:read
      GET accounts/{username} | administrator | accounts:read
      POST accounts | administrator | no scopes
      PUT accounts/{username} | administrator | no scopes
      DELETE accounts/{username} | administrator | no scopes
      GET keys | administrator | keys:read
      POST keys | administrator | keys:write
      DELETE keys/{id} | administrator | keys:write
      GET authorization/rules | operator | authorization:read
      PUT authorization/rules | administrator | authorization:write
      POST authorization/rules/try | operator | authorization:read
      GET audit | administrator | audit:read
      GET authentication | operator | authentication:read
      GET users | operator | users:read
      GET users/{username} | operator | users:read
      POST users | administrator | users:write
      GET users/login-time | operator | users:read
      POST users/generate | administrator | users:write
      POST users/import | administrator | users:write
      POST users/copy-to-store | administrator | users:write
      POST authorization/rules/copy-to-store | administrator | authorization:write
      PUT users/{username} | administrator | users:write
      DELETE users/{username} | administrator | users:write
      GET store/backup | administrator | store:read
      POST store/backup | administrator | no scopes
      GET store/secrets | administrator | store:read
      PUT store/secrets/key-copy | administrator | store:write
      GET acme | viewer | acme:read
      POST acme/renew | administrator | acme:write
      GET bans | operator | bans:read
      POST bans | operator | bans:write
      DELETE bans/{id} | operator | bans:write
      GET queues | viewer | queues:read
      GET queues/{name}/messages | operator | queues:read
      GET queues/{name}/consumers | viewer | queues:read
      GET queues/longest | viewer | queues:read
      GET tenants | viewer | tenants:read
      GET tenants/former-members | operator | tenants:read
      POST tenants/{name}/release | administrator | no scopes
      GET declaration | administrator | no scopes
      PUT declaration | administrator | no scopes
      POST declared/lookup | viewer | declared:read
      DELETE authorization/cache | operator | authorization:write
      DELETE queues/{name} | operator | queues:write
      GET streams | viewer | streams:read
      GET backlogs | viewer | backlogs:read
      DELETE backlogs/{kind}/{name} | administrator | backlogs:write
      GET drops | viewer | drops:read
      GET drops/reasons | viewer | drops:read
      GET rewrite | operator | rewrite:read
      PUT rewrite | administrator | rewrite:write
      POST rules/preview | operator | rules:read
      POST rules/proposal | operator | rules:read
      PUT rules/{name} | administrator | no scopes
      DELETE rules/{name} | administrator | no scopes
      GET rules | viewer | rules:read
      GET rules/{name} | viewer | rules:read
      GET rules/{name}/failures | operator | rules:read
      GET configuration/sections/{section} | administrator | no scopes
      POST configuration/sections/{section}/test | administrator | no scopes
      POST bridges/{name}/test | operator | bridges:read
      POST webhooks/{name}/test | operator | webhooks:read
      GET bridges | viewer | bridges:read
      GET sources | viewer | sources:read
      GET sinks | viewer | sinks:read
      POST sinks/{name}/test | operator | sinks:read
      GET history/measurements | viewer | history:read
      DELETE history/measurements/{name} | administrator | history:write
      DELETE history/points | administrator | history:write
      GET history/pending-deletions | viewer | history:read
      POST history/expire | administrator | history:write
      GET history/series | viewer | history:read
      GET history/latest | viewer | history:read
      GET history/query | viewer | history:read
      GET history/export | viewer | history:read
      GET history/line-protocol | viewer | history:read
      POST history/import | administrator | no scopes
      POST history/sql | operator | no scopes
      POST history/sql/export | operator | no scopes
      GET webhooks | viewer | webhooks:read
      GET sources/{name}/failures | operator | sources:read
      GET sinks/{name}/failures | operator | sinks:read
      POST sinks/{name}/skip | operator | sinks:write
      GET bridges/{name}/failures | operator | bridges:read
      POST bridges/{name}/skip | operator | bridges:write
      GET webhooks/{name}/failures | operator | webhooks:read
      POST webhooks/{name}/skip | operator | webhooks:write
      GET set-aside | viewer | set-aside:read
      GET set-aside/{kind}/{name} | operator | set-aside:read
      GET set-aside/{kind}/{name}/download | operator | set-aside:read
      POST set-aside/{kind}/{name}/retry | operator | set-aside:write
      DELETE set-aside/{kind}/{name} | operator | set-aside:write
      GET plugins | viewer | plugins:read
      GET clients/{clientId}/timeline | operator | clients:read
      GET clients/{clientId}/timeline/live | operator | clients:read
      GET traces | operator | traces:read
      POST traces | operator | traces:write
      GET traces/{name} | operator | traces:read
      DELETE traces/{name} | operator | traces:write
      GET traces/{name}/download | operator | traces:read
      POST traces/{name}/stop | operator | traces:write
      GET explain/messages | operator | explain:read
      GET explain/messages/{id} | operator | explain:read
      GET configuration | operator | configuration:read
      GET configuration/warnings | operator | configuration:read
      PATCH configuration | administrator | configuration:write
      POST configuration/reload | administrator | configuration:write
      GET configuration/revisions | operator | configuration:read
      GET configuration/revisions/{number} | operator | configuration:read
      POST configuration/revisions/{number}/undo | administrator | configuration:write
      POST configuration/revisions/{number}/revert | administrator | configuration:write
      POST explain/publish | operator | explain:read
      POST explain/subscribe | operator | explain:read
      POST explain/connect | operator | explain:read
      GET slow-subscribers | viewer | slow-subscribers:read
      DELETE slow-subscribers | operator | slow-subscribers:write
      GET topic-metrics | viewer | topic-metrics:read
      POST topic-metrics | operator | topic-metrics:write
      DELETE topic-metrics/{filter} | operator | topic-metrics:write
      GET topics | viewer | topics:read
      GET delayed | operator | delayed:read
      DELETE delayed/{id} | operator | delayed:write
      GET clients/{clientId}/in-flight | operator | clients:read
      GET sessions | viewer | sessions:read
      DELETE sessions/{clientId}/owner | operator | sessions:write
      POST sessions/release | operator | sessions:write
      GET alarms | viewer | alarms:read
      GET alarms/history | viewer | alarms:read
      GET metrics | viewer | metrics:read
      GET metrics/history | viewer | metrics:read
      GET metrics/live | viewer | metrics:read
      """;

  private static final List<String> ROLES = List.of("viewer", "operator", "administrator");
  private static final String SECRET = "T000SECRET";

  /// The node that all tests share. The test that covers all endpoints does not change it, because
  /// each of its requests is unauthorized or invalid.
  private final EmbeddedRelais relais =
      EmbeddedRelais.start(
          "webhooks.0.name=chat",
          "webhooks.0.url=https://hooks.example.invalid/services/" + SECRET + "?key=" + SECRET,
          "webhooks.0.events=client.connected",
          "webhooks.0.headers.0.name=Authorization",
          "webhooks.0.headers.0.value=" + SECRET);

  private final Api api = Api.ready(relais);
  private final Map<String, Api> keys = new HashMap<>();

  @AfterAll
  void close() {
    keys.values().forEach(Api::close);
    api.close();
    relais.close();
  }

  /// Returns a client with an API key for `role` and `scopes`. If no scopes are given, the key has
  /// all scopes.
  private Api key(String role, String... scopes) {
    String scopesField =
        scopes.length == 0 ? "" : ", 'scopes': ['" + String.join("', '", scopes) + "']";
    return keys.computeIfAbsent(
        role + scopesField,
        _ ->
            api.as(
                api.post(
                        PATH + "keys",
                        json("{'name': 'k', 'role': '" + role + "'" + scopesField + "}"))
                    .is(201)
                    .text("key")));
  }

  @Test
  void each_endpoint_requires_its_role_and_its_scope() {
    List<String> calls = ENDPOINTS.lines().toList();
    String[] scopes =
        calls.stream().map(line -> line.split(" \\| ", -1)[2]).distinct().toArray(String[]::new);
    Api reads = key("administrator", withSuffix(scopes, ":read"));
    Api writes = key("administrator", withSuffix(scopes, ":write"));
    Api anonymous = api.as(null);
    keys.put("nobody", anonymous);
    List<String> mismatches = new ArrayList<>();

    for (String line : calls) {
      String[] row = line.split(" \\| ", -1);
      Map<Api, Integer> expected = new HashMap<>();
      expected.put(anonymous, 401);
      int minRoleIndex = ROLES.indexOf(row[1]);
      ROLES.forEach(
          role -> expected.put(key(role), ROLES.indexOf(role) < minRoleIndex ? 403 : 400));
      expected.put(reads, row[2].endsWith(":read") ? 400 : 403);
      expected.put(writes, row[2].endsWith(":write") ? 400 : 403);
      String[] call = row[0].split(" ", -1);
      // No endpoint accepts this query parameter. The API rejects it after checking all
      // permissions, but before doing anything.
      String path = PATH + call[1].replaceAll("[{]\\w+}", "1") + "?none=1";
      expected.forEach(
          (caller, status) -> {
            Api.Answer answer = caller.send(call[0], path, null);
            if (answer.status() != status) {
              mismatches.add(
                  line + ": " + answer.status() + ", not " + status + ": " + answer.body());
            }
          });
    }

    assertThat(mismatches).isEmpty();
    assertThat(calls).containsExactlyInAnyOrderElementsOf(documentedEndpoints());
  }

  private static String[] withSuffix(String[] scopes, String end) {
    return Arrays.stream(scopes).filter(scope -> scope.endsWith(end)).toArray(String[]::new);
  }

  /// Returns the role and scope that the OpenAPI document gives for each protected endpoint.
  private List<String> documentedEndpoints() {
    List<String> endpoints = new ArrayList<>();
    for (var path : api.get(PATH + "openapi.json").get("paths").properties()) {
      for (var call : path.getValue().properties()) {
        JsonNode security = call.getValue().get("security");
        if (!security.isEmpty()) {
          JsonNode scope = security.get(0).get("bearer").get(0);
          endpoints.add(
              "%s %s | %s | %s"
                  .formatted(
                      call.getKey().toUpperCase(Locale.ROOT),
                      path.getKey().substring(PATH.length()),
                      call.getValue()
                          .get("description")
                          .stringValue()
                          .replaceAll("Needs the role (\\w+)[.;].*", "$1"),
                      scope == null ? "no scopes" : scope.stringValue()));
        }
      }
    }
    return endpoints;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "authentication.http.url | 'http://127.0.0.1:1/steal'",
        "authentication.jwt.jwks | 'http://127.0.0.1:1/keys'",
        "authentication.password-file | '/etc/passwd'",
        "listeners | [{'bind': '0.0.0.0:0', 'allow-anonymous': true}]",
        "webhooks | [{'name': 'x', 'url': 'http://127.0.0.1:1', 'events': ['client.connected']}]",
        "metrics.otlp.url | 'http://127.0.0.1:1/'",
        "mqtt.redirect.to | '127.0.0.1:1'",
        "admin.bind | '0.0.0.0:0'",
        "alarms.refused-connects | 0",
        "log.level | 'error'",
      })
  void a_configuration_key_can_change_limits_but_not_settings_that_escalate_privileges(
      String key, String value) {
    Api scoped = key("administrator", "configuration:write", "configuration:read");
    String change = json("{'changes': {'" + key + "': " + value + "}}");

    Api.Answer refused = scoped.send("PATCH", PATH + "configuration?dryRun=true", change);

    assertThat(refused.is(403).text("detail")).contains(key);
    scoped
        .send(
            "PATCH",
            PATH + "configuration?dryRun=true",
            json("{'changes': {'limits.queue-messages': 5000}}"))
        .is(200);
  }

  @Test
  void a_configuration_key_cannot_unset_or_restore_settings_that_it_may_not_set() {
    Api scoped = key("administrator", "configuration:write", "configuration:read");
    change(api, "{'log.level': 'warn'}").is(200);
    change(api, "{'log.level': null}").is(200);
    int newest =
        change(scoped, "{'limits.queue-messages': 5000}").is(200).get("revision").intValue();

    change(api, "{'log.level': 'warn'}").is(200);

    change(scoped, "{'log.level': null}").is(403);
    revert(scoped, newest).is(403);
    revert(scoped, 0).is(403);
    revert(api, newest).is(200);
    revert(scoped, newest - 2).is(403);
    revert(scoped, newest - 1).is(200);
  }

  private static Api.Answer change(Api caller, String changes) {
    return caller.send("PATCH", PATH + "configuration", json("{'changes': " + changes + "}"));
  }

  private static Api.Answer revert(Api caller, int revision) {
    return caller.post(PATH + "configuration/revisions/" + revision + "/revert", "");
  }

  @Test
  void a_key_cannot_create_a_key_that_outlives_it() {
    String ends = "'expiresAt': '2099-01-01T00:00:00Z'";
    Api ending =
        api.as(
            api.post(
                    PATH + "keys",
                    json(
                        "{'name': 'k', 'role': 'administrator', 'scopes': ['keys:write'], "
                            + ends
                            + "}"))
                .text("key"));
    keys.put("ending", ending);
    String template = "{'name': 'x', 'role': 'administrator', 'scopes': ['keys:write']%s}";
    ending.post(PATH + "keys", json(template.formatted(""))).isWrongAt("expiresAt");
    ending
        .post(PATH + "keys", json(template.formatted(", 'expiresAt': '2099-01-01T00:00:01Z'")))
        .isWrongAt("expiresAt");
    ending.post(PATH + "keys", json(template.formatted(", " + ends))).is(201);
  }

  @Test
  void tracing_payloads_requires_the_subscribe_scope() {
    Api scoped = key("operator", "traces:write", "clients:read");
    String trace = "{'name': 't', 'clientId': 'c', 'payloadBytes': %d}";

    Api.Answer refused = scoped.post(PATH + "traces", json(trace.formatted(1)));

    assertThat(refused.is(403).text("detail")).contains("subscribe:read");
    assertThat(scoped.get(PATH + "clients/c/timeline/live?payloadBytes=1").is(403).text("detail"))
        .contains("subscribe:read");
    key("operator", "traces:write", "subscribe:read")
        .post(PATH + "traces", json(trace.formatted(1)))
        .is(201);
  }

  @Test
  void secrets_in_service_urls_are_shown_only_where_they_can_be_edited() {
    String url =
        "https://auth.example.invalid/services/" + SECRET + "/" + SECRET + "?key=" + SECRET;
    String change = "{'changes': {'authentication.http.url': '" + url + "'}}";
    Api.Answer changed = api.send("PATCH", PATH + "configuration", json(change)).is(200);
    String revision = "configuration/revisions/" + changed.get("revision").asInt();
    Api operator = key("operator");
    Api scoped = key("administrator", "configuration:read", "audit:read", "webhooks:read");

    assertThat(changed.body())
        .contains("https://auth.example.invalid/services/...")
        .doesNotContain(SECRET);
    for (String path :
        List.of("configuration?limit=1000", "configuration/revisions", revision, "webhooks")) {
      assertThat(operator.get(PATH + path).is(200).body())
          .contains("example.invalid/services/...")
          .doesNotContain(SECRET);
      assertThat(scoped.get(PATH + path).is(200).body()).doesNotContain(SECRET);
    }
    assertThat(scoped.get(PATH + "audit").is(200).body()).doesNotContain(SECRET);
    assertThat(api.get(PATH + revision).is(200).body()).doesNotContain(SECRET);
    assertThat(api.get(PATH + "webhooks").is(200).body()).doesNotContain(SECRET);
    assertThat(api.get("/metrics").is(200).body()).doesNotContain(SECRET);
    assertThat(api.get(PATH + "configuration?limit=1000").is(200).body()).containsOnlyOnce(url);
    change(api, "{'authentication.http.url': null}").is(200);
  }

  @Test
  void the_api_cannot_set_a_file_as_the_value_of_a_webhook_header() {
    String header = "'value-file': '/etc/hostname'";
    Api.Answer refused =
        change(
            api,
            "{'webhooks': [{'name': 'x', 'url': 'http://127.0.0.1:1', 'events':"
                + " ['client.connected'], 'headers': [{'name': 'X', "
                + header
                + "}]}]}");

    refused.isWrongAt("webhooks");
    assertThat(refused.text("detail")).contains("webhooks.0.headers.0.value");
  }

  /// Stores a configuration revision as earlier versions wrote it. Those versions let the API set
  /// webhook headers, so their revisions can contain secrets.
  @Test
  void secrets_in_old_revisions_stay_in_effect_but_are_not_shown() {
    String hook =
        "{'name': 'x', 'url': 'https://a.example/b/%s', 'events': ['client.connected'],"
            + " 'headers': [{'name': 'X', 'value': '%s'}]}";
    String changes =
        "{'key': 'webhooks.0.url', 'after': 'https://a.example/b/%s', 'effect': 'now'}";
    String old =
        "{'number': 500, 'at': '2026-01-01T00:00:00Z', 'by': 'admin', 'address': '::1', 'changes': ["
            + changes
            + "], 'values': {'limits.topic-alias': 7, 'webhooks': ["
            + hook
            + "]}}";
    relais
        .administration()
        .submit(
            new Command.PutDocument(
                "configuration",
                "%019d".formatted(500),
                false,
                json(old.formatted(SECRET, SECRET, SECRET))))
        .join();

    Api.Answer oldRevision = api.get(PATH + "configuration/revisions/500").is(200);
    int next = change(api, "{'limits.topic-alias': 8}").is(200).get("revision").asInt();
    assertThat(api.get(PATH + "configuration/revisions/" + next).body())
        .contains("webhooks")
        .doesNotContain(SECRET);
    for (String path : List.of("webhooks", "audit", "configuration?limit=1000")) {
      assertThat(api.get(PATH + path).is(200).body()).as(path).doesNotContain(SECRET);
    }
    revert(api, 0).is(200);
    int restoredRevision = revert(api, 500).is(200).get("revision").asInt();

    assertThat(oldRevision.body()).contains("https://a.example/b/...").doesNotContain(SECRET);
    assertThat(api.get(PATH + "configuration/revisions").body()).doesNotContain(SECRET);
    assertThat(api.get(PATH + "configuration/revisions/" + restoredRevision).body())
        .contains("webhooks")
        .doesNotContain(SECRET);
    revert(api, 0).is(200);
  }
}
