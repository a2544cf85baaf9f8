package io.relais.manager.deployment;

import static java.util.stream.Collectors.joining;

import io.relais.api.Json;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/// The output of a `relais` command that a function of `data.sh` has run on a host.
///
/// @param text what the command has printed, including its errors
/// @param json the result of `--json`, or a missing node if the command has ended early
record NodeOutput(boolean succeeded, String text, JsonNode json) {
  static NodeOutput parse(String output) {
    String text = output.replaceFirst("^.*\n?", "");
    // The JVM may have printed warnings, and a long line arrives in pieces.
    String json = text.lines().dropWhile(line -> !line.startsWith("{\"")).collect(joining());
    return new NodeOutput(output.startsWith("succeeded"), text, read(json));
  }

  private static JsonNode read(String json) {
    try {
      return Json.MAPPER
          .reader()
          .without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .readTree(json);
    } catch (JacksonException cutOff) {
      return MissingNode.getInstance();
    }
  }

  /// Returns the `result` field, or an empty string without JSON.
  String result() {
    return json.path("result").asString("");
  }

  /// Returns why the command has failed.
  String failure() {
    if (json.has("message")) {
      return json.path("message").asString();
    }
    String errors =
        text.lines().filter(line -> line.matches("(?i)(relais:|damaged).*")).collect(joining("\n"));
    return (errors.isEmpty() ? text : errors).replaceAll("(?m)^relais: ", "");
  }
}
