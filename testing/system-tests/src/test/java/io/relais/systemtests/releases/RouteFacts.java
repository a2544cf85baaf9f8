package io.relais.systemtests.releases;

import static io.relais.systemtests.releases.Interfaces.REQUIRES;

import io.relais.systemtests.api.Api;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/// Lists the REST routes from the OpenAPI document that a node serves, as text lines for the
/// compatibility check between releases ([Interfaces]). Fields are named by their path in the body,
/// like `$.items[].id`, because programs never see the name of a schema.
///
/// Owner: the call of [#of] that creates this object.
final class RouteFacts {
  private static final List<String> OUTSIDE_THE_DOCUMENT =
      List.of("/metrics", "/health/live", "/health/ready");
  private static final Pattern ROLE = Pattern.compile("Needs the role (\\w+)");
  private static final List<String> ROLES = List.of("viewer", "operator", "administrator");

  private enum Direction {
    IN,
    OUT
  }

  private final JsonNode document;
  private final List<String> facts = new ArrayList<>();

  /// The schemas that enclose the current one. Prevents endless recursion, because a schema can
  /// contain itself.
  private final Set<String> entered = new HashSet<>();

  private RouteFacts(JsonNode document) {
    this.document = document;
  }

  static List<String> of(Api api) {
    var routes = new RouteFacts(api.get("/api/v1/openapi.json").is(200).content());
    for (var path : routes.document.path("paths").properties()) {
      for (var method : path.getValue().properties()) {
        String name = method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey();
        routes.addRoute("route " + name, method.getValue());
      }
    }
    for (String path : OUTSIDE_THE_DOCUMENT) {
      routes.facts.add("route GET " + path + " status " + api.get(path).status());
    }
    return routes.facts;
  }

  private void addRoute(String route, JsonNode operation) {
    facts.add(route);
    addCallers(route, operation);
    for (JsonNode parameter : operation.path("parameters")) {
      String name = parameter.path("in").asString() + " " + parameter.path("name").asString();
      addValue(route + " " + name, parameter.path("schema"), Direction.IN);
      if (parameter.path("required").asBoolean(false)) {
        facts.add(route + REQUIRES + name);
      }
    }
    if (operation.path("requestBody").path("required").asBoolean(false)) {
      facts.add(route + REQUIRES + "a body");
    }
    addBodies(route + " request", operation.path("requestBody"), Direction.IN);
    for (var response : operation.path("responses").properties()) {
      if (response.getKey().equals("default")) {
        addBodies("route * error", response.getValue(), Direction.OUT);
      } else {
        facts.add(route + " status " + response.getKey());
        addBodies(route + " response", response.getValue(), Direction.OUT);
      }
    }
  }

  private void addCallers(String route, JsonNode operation) {
    Matcher minimumRole = ROLE.matcher(operation.path("description").asString(""));
    if (operation.path("security").isEmpty()) {
      facts.add(route + " allows anybody");
    }
    ROLES
        .subList(minimumRole.find() ? ROLES.indexOf(minimumRole.group(1)) : 0, ROLES.size())
        .forEach(role -> facts.add(route + " allows " + role));
    for (JsonNode scope : operation.path("security").path(0).path("bearer")) {
      facts.add(route + " allows scope " + scope.asString());
    }
  }

  private void addBodies(String subject, JsonNode message, Direction direction) {
    for (var content : message.path("content").properties()) {
      facts.add(subject + " as " + content.getKey());
      if (content.getKey().endsWith("json")) {
        addValue(subject + " $", content.getValue().path("schema"), direction);
      }
    }
  }

  private void addValue(String subject, JsonNode schema, Direction direction) {
    if (schema.has("anyOf")) {
      addValue(subject, schema.path("anyOf").path(0), direction);
      return;
    }
    if (schema.has("$ref")) {
      String pointer = schema.path("$ref").asString().substring(1);
      if (entered.add(pointer)) {
        addValue(subject, document.at(pointer), direction);
        entered.remove(pointer);
      }
      return;
    }
    JsonNode type =
        schema.path("type").isArray() ? schema.path("type").path(0) : schema.path("type");
    boolean isTime = schema.path("format").asString("").equals("date-time");
    facts.add(subject + " type " + (isTime ? "time" : type.asString("any")));
    for (JsonNode value : schema.path("enum")) {
      if (!value.isNull()) {
        facts.add(subject + " value " + value.asString());
      }
    }
    if (schema.has("items")) {
      addValue(subject + "[]", schema.path("items"), direction);
    }
    if (schema.has("additionalProperties")) {
      addValue(subject + ".*", schema.path("additionalProperties"), direction);
    }
    for (var field : schema.path("properties").properties()) {
      addValue(subject + "." + field.getKey(), field.getValue(), direction);
    }
    for (JsonNode field : schema.path("required")) {
      facts.add(
          switch (direction) {
            case IN -> subject + " type object" + REQUIRES + field.asString();
            case OUT -> subject + "." + field.asString() + " always";
          });
    }
  }
}
