package io.relais.systemtests.api;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.api.Json;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Clients;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import tools.jackson.core.util.DefaultIndenter;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.core.util.Separators;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Checks that the OpenAPI document matches the API: the endpoints that external programs rely on
/// exist, and responses match their schemas.
class OpenApiTest {
  private static final Path COPY = Path.of("../../admin/dashboard", "openapi.json");
  private static final String WRITE = "./relais test OpenApiTest -Drelais.write=true";

  /// Prints one value per line, so that diffs are readable.
  private static final DefaultPrettyPrinter LINES =
      new DefaultPrettyPrinter(
              Separators.createDefaultInstance()
                  .withObjectNameValueSpacing(Separators.Spacing.AFTER)
                  .withObjectEmptySeparator("")
                  .withArrayEmptySeparator(""))
          .withObjectIndenter(new DefaultIndenter(" ", "\n"))
          .withArrayIndenter(new DefaultIndenter(" ", "\n"));

  /// The endpoints of the public contract, with the names of their path parameters.
  private static final List<String> PROMISED =
      List.of(
          "post /api/v1/session",
          "put /api/v1/session/password",
          "delete /api/v1/session",
          "get /api/v1/nodes",
          "get /api/v1/clients",
          "get /api/v1/devices",
          "get /api/v1/devices/{clientId}",
          "get /api/v1/clients/{clientId}",
          "delete /api/v1/clients/{clientId}",
          "get /api/v1/subscriptions",
          "get /api/v1/retained",
          "delete /api/v1/retained",
          "post /api/v1/publish",
          "get /api/v1/subscribe",
          "get /api/v1/users",
          "post /api/v1/users",
          "put /api/v1/users/{username}",
          "delete /api/v1/users/{username}",
          "get /api/v1/accounts",
          "post /api/v1/accounts",
          "get /api/v1/authorization/rules",
          "put /api/v1/authorization/rules",
          "post /api/v1/authorization/rules/try",
          "get /api/v1/bans",
          "post /api/v1/bans",
          "delete /api/v1/bans/{id}",
          "get /api/v1/configuration",
          "patch /api/v1/configuration",
          "post /api/v1/configuration/reload",
          "get /api/v1/configuration/revisions",
          "get /api/v1/configuration/revisions/{number}",
          "post /api/v1/configuration/revisions/{number}/revert",
          "post /api/v1/explain/publish",
          "post /api/v1/explain/subscribe",
          "post /api/v1/explain/connect",
          "get /api/v1/openapi.json");

  @Test
  void promised_endpoints_exist_and_responses_match_their_schemas() {
    try (EmbeddedRelais relais = EmbeddedRelais.start();
        Clients clients = new Clients(relais);
        Api api = Api.ready(relais)) {
      MqttSocket client = clients.open(MQTT_5);
      client.connect("c", Connecting::persistent);
      client.subscribe("a", 1).disconnect();
      api.post("/api/v1/publish", json("{'topic': 'a', 'payload': 'x', 'qos': 1, 'retain': true}"))
          .is(200);
      api.post("/api/v1/users", json("{'username': 'ann', 'password': 'anns password'}")).is(201);
      api.post("/api/v1/keys", json("{'name': 'k', 'role': 'viewer'}")).is(201);
      api.put("/api/v1/authorization/rules", json("[{'effect': 'allow', 'filter': '#'}]")).is(204);
      api.post("/api/v1/bans", json("{'kind': 'client', 'value': 'x'}")).is(201);
      api.post("/api/v1/topic-metrics", json("{'filter': 'a'}")).is(201);
      api.post("/api/v1/publish", json("{'topic': '$delayed/60/a', 'payload': 'x'}")).is(200);
      api.post("/api/v1/traces", json("{'name': 't', 'clientId': 'c'}")).is(201);
      JsonNode message = api.get("/api/v1/explain/messages?topic=a").get("items").get(0);
      String messageId = message.get("id").stringValue();
      api.send("PATCH", "/api/v1/configuration", json("{'changes': {'log.level': 'info'}}"))
          .is(200);
      JsonNode document = api.as(null).get("/api/v1/openapi.json").is(200).content();
      Set<String> endpoints = new TreeSet<>();
      document
          .get("paths")
          .properties()
          .forEach(
              path ->
                  path.getValue()
                      .propertyNames()
                      .forEach(method -> endpoints.add(method + " " + path.getKey())));

      assertThat(endpoints).containsAll(PROMISED);
      api.send(
              "PATCH",
              "/api/v1/configuration",
              json(
                  """
    {'changes': {
      'bridges.t': {'url': 'mqtt://127.0.0.1:1', 'topics': [{'filter': 'unused'}]},
      'queues.t': {'filter': 'jobs'},
      'telemetry.sinks.t': {'type': 'http', 'url': 'http://127.0.0.1:1'},
      'telemetry.sources.t': {'type': 'redis', 'url': 'redis://127.0.0.1:1', 'stream': 's', 'to': 'b'},
      'webhooks': [{'name': 't', 'url': 'http://127.0.0.1:1', 'events': ['alarm.cleared']}]}}
    """))
          .is(200);
      api.put("/api/v1/channels/t", json("{'type': 'mqtt', 'to': 'alarms'}")).is(204);
      api.put("/api/v1/rules/t", Api.json("{'filter': 'rule/+'}")).is(204);
      for (String payload : List.of("{", "1")) {
        api.post("/api/v1/publish", Api.json("{'topic': 'rule/a', 'payload': '" + payload + "'}"))
            .is(200);
      }
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> api.get("/api/v1/history/latest").get("items").size() == 1);
      api.put(
              "/api/v1/boards/t",
              json(
                  "{'tiles': [{'kind': 'chart', 'title': 'T', 'measurement': 't', 'field': 'value'}]}"))
          .is(204);
      Api wall =
          relais.closing(
              api.as(api.send("POST", "/api/v1/boards/t/link", null).is(201).text("token")));
      api.post("/api/v1/publish", json("{'topic': 'homie/t/$homie', 'payload': '4.0'}")).is(200);
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> api.get("/api/v1/discovery/devices").get("items").size() == 1);
      api.put(
              "/api/v1/discovery/custom/t",
              json(
                  "{'name': 'T', 'entities': [{'id': 'n', 'kind': 'number', 'name': 'N', 'commandTopic': 'n'}]}"))
          .is(200);
      List<String> mismatches = new ArrayList<>();
      int checked = 0;
      for (String endpoint : endpoints) {
        String path = endpoint.substring(endpoint.indexOf(' ') + 1);
        if (!endpoint.startsWith("get ")) {
          continue;
        }
        JsonNode schema =
            document
                .at("/paths/" + path.replace("~", "~0").replace("/", "~1"))
                .at("/get/responses/200/content/application~1json/schema");
        if (schema.isMissingNode()
            || !schema.has("$ref") && !schema.has("properties") && !schema.has("items")) {
          // no schema to check: the response is a stream, a file, or the OpenAPI document itself
          continue;
        }
        String requestPath =
            path.replace("{clientId}", "c")
                .replace("accounts/{username}", "accounts/admin")
                .replace("{username}", "ann")
                .replace("{name}", "t")
                .replace("{kind}", "bridge")
                .replace("{key}", "t")
                .replace("{id}", messageId)
                .replace("{section}", "bridges")
                .replace("{number}", "1")
                .replace("{device}", "homie:t")
                .replace("history/query", "history/query?measurement=t&field=value");
        Api.Answer answer = (path.endsWith("/wall") ? wall : api).get(requestPath).is(200);
        check(document, schema, answer.content(), path, mismatches);
        checked++;
      }
      assertThat(mismatches).isEmpty();
      assertThat(checked).isGreaterThanOrEqualTo(10);
    }
  }

  /// The dashboard's types are generated from a copy of the OpenAPI document, so that the dashboard
  /// cannot use anything that the API lacks.
  @Test
  void the_dashboard_copy_of_the_openapi_document_is_up_to_date() throws IOException {
    try (EmbeddedRelais relais = EmbeddedRelais.start();
        Api api = new Api(relais.api())) {
      JsonNode document = api.get("/api/v1/openapi.json").is(200).content();
      JsonNode copy = Json.MAPPER.readTree(Files.readString(COPY));
      JsonNode version = copy.at("/info/version");
      ((ObjectNode) document.get("info")).set("version", version);
      if (Boolean.getBoolean("relais.write")) {
        Files.writeString(
            COPY, Json.MAPPER.writer().with(LINES).writeValueAsString(document) + "\n");
        copy = document;
      }

      assertThat(copy.equals(document))
          .as(
              "admin/dashboard/openapi.json is what the API gives; if not, write it again: "
                  + WRITE)
          .isTrue();
    }
  }

  @Test
  void every_schema_and_property_is_described_with_its_unit_and_the_meaning_of_null()
      throws IOException {
    JsonNode schemas = Json.MAPPER.readTree(Files.readString(COPY)).at("/components/schemas");
    List<String> problems = new ArrayList<>();

    schemas.forEachEntry(
        (schemaName, schema) -> {
          if (!schema.has("description")) {
            problems.add(schemaName + " has no description");
          }
          Set<String> required = new TreeSet<>();
          schema.path("required").forEach(name -> required.add(name.stringValue()));
          schema
              .get("properties")
              .forEachEntry(
                  (name, property) -> {
                    String description = property.path("description").asString("");
                    for (String word : expectedWords(name, required.contains(name))) {
                      if (!description.toLowerCase(Locale.ROOT).contains(word)) {
                        problems.add("%s.%s lacks '%s'".formatted(schemaName, name, word));
                      }
                    }
                  });
        });

    assertThat(problems).as("add a @param to the record in core/api, then run " + WRITE).isEmpty();
    assertThat(schemas.at("/PasswordChange/properties/new/description").asString(""))
        .startsWith("The new password");
    assertThat(schemas.at("/Account/properties/role/description").asString(""))
        .contains("\n- `viewer`: Has read-only access");
    assertThat(schemas.at("/SqlResult/description").asString(""))
        .startsWith("The result of an `SqlQuery`.");
  }

  /// Returns the strings that the description of a property must contain: "null" if the property is
  /// optional, and the unit if its name implies one. The list always includes ".", so that an empty
  /// description fails.
  private static List<String> expectedWords(String property, boolean isRequired) {
    List<String> words = new ArrayList<>(List.of("."));
    if (!isRequired) {
      words.add("null");
    }
    Map.of("bytes", "byte", "millis", "millisecond", "second", "second")
        .forEach(
            (part, unit) -> {
              if (property.toLowerCase(Locale.ROOT).contains(part)) {
                words.add(unit);
              }
            });
    return words;
  }

  /// Validates `value` against `schema`, and adds any mismatches to `mismatches`. Supports only the
  /// schema features that the OpenAPI document uses.
  private static void check(
      JsonNode document, JsonNode schema, JsonNode value, String at, List<String> mismatches) {
    JsonNode resolved = schema;
    if (schema.has("$ref")) {
      resolved = document.at(schema.get("$ref").stringValue().substring(1));
    }
    if (!resolved.has("type")) {
      return; // the schema allows any value
    }
    Set<String> types = new TreeSet<>();
    JsonNode type = resolved.get("type");
    if (type.isString()) {
      types.add(type.stringValue());
    } else {
      type.forEach(typeName -> types.add(typeName.stringValue()));
    }
    String actualType =
        value.isNull()
            ? "null"
            : value.isString()
                ? "string"
                : value.isBoolean()
                    ? "boolean"
                    : value.isIntegralNumber()
                        ? "integer"
                        : value.isNumber() ? "number" : value.isArray() ? "array" : "object";
    if (!types.contains(actualType)) {
      mismatches.add(at + " is " + actualType + " and should be " + types);
      return;
    }
    if (actualType.equals("array")) {
      for (JsonNode element : value) {
        check(document, resolved.get("items"), element, at + "[]", mismatches);
      }
    }
    if (actualType.equals("object")) {
      JsonNode known = resolved.path("properties");
      JsonNode additionalSchema = resolved.path("additionalProperties");
      for (String name : value.propertyNames()) {
        if (additionalSchema.isObject()) {
          check(document, additionalSchema, value.get(name), at + "." + name, mismatches);
        } else if (!known.has(name)) {
          mismatches.add(at + "." + name + " is not in the document");
        } else {
          check(document, known.get(name), value.get(name), at + "." + name, mismatches);
        }
      }
      if (resolved.has("required")) {
        for (JsonNode name : resolved.get("required")) {
          if (!value.has(name.stringValue())) {
            mismatches.add(at + "." + name + " is missing");
          }
        }
      }
    }
  }
}
