package io.relais.telemetry.rule;

import io.relais.telemetry.rule.Unreadable.Reason;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;

/// Reads JSON. Nested values get names like `a.b.0`, as on the Topics page of the dashboard.
final class JsonPayload {
  private static final int DEPTH_MAX = 8;

  /// The factory caches names. That cache must stay small, and must not decide what is readable.
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .enable(StreamReadFeature.USE_FAST_DOUBLE_PARSER)
          .disable(TokenStreamFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNameLength(500)
                  .maxNestingDepth(100)
                  .maxNumberLength(400)
                  .build())
          .build();

  private JsonPayload() {}

  static void read(String text, Points points) throws Unreadable {
    try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), text)) {
      if (parser.nextToken() == JsonToken.START_ARRAY
          && points.hasTimeField()
          && startsWithContainer(text)) {
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          value(parser, "", 0, points);
          points.endPoint();
        }
      } else {
        value(parser, "", 0, points);
        points.endPoint();
      }
      if (parser.nextToken() != null) {
        throw new Unreadable(
            Reason.INVALID_JSON,
            "The payload has more than one JSON value. Put them into an array.");
      }
    } catch (StreamConstraintsException e) {
      throw new Unreadable(
          Reason.TOO_LARGE,
          "The JSON is nested too deeply, or has a name or value that is too long.");
    } catch (JacksonException e) {
      var at = e.getLocation();
      String where =
          at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr();
      // The rest of Jackson's message is about its own settings.
      String what =
          String.valueOf(e.getOriginalMessage())
              .split(": enable `| \\((start marker|for |not recognized)", 2)[0];
      throw new Unreadable(Reason.INVALID_JSON, "Invalid JSON" + where + ": " + what);
    }
  }

  private static boolean startsWithContainer(String array) {
    int at = 1;
    while (at < array.length() && array.charAt(at) <= ' ') {
      at++;
    }
    return array.startsWith("{", at) || array.startsWith("[", at);
  }

  private static void value(JsonParser parser, String path, int depth, Points points)
      throws Unreadable {
    points.count();
    JsonToken token = parser.currentToken();
    if (token.isStructStart()) {
      members(parser, path, depth, points);
    } else if (points.isTime(path)) {
      points.time(parser.getString());
    } else if (token.isNumeric()) {
      points.number(path, parser.getDoubleValue());
    } else if (token.isBoolean()) {
      points.number(path, token == JsonToken.VALUE_TRUE ? 1 : 0);
    } else if (token == JsonToken.VALUE_STRING) {
      String text = parser.getString();
      if (Texts.isQuantity(text)) {
        points.number(path, Texts.number(text));
      } else {
        points.text(path, text);
      }
    }
  }

  private static void members(JsonParser parser, String path, int depth, Points points)
      throws Unreadable {
    if (depth == DEPTH_MAX || path.length() > Rule.NAME_MAX) {
      parser.skipChildren();
      return;
    }
    for (int index = 0; !parser.nextToken().isStructEnd(); index++) {
      String key;
      if (parser.currentToken() == JsonToken.PROPERTY_NAME) {
        key = parser.currentName();
        parser.nextToken();
      } else {
        key = Integer.toString(index);
      }
      value(parser, path.isEmpty() ? key : path + "." + key, depth + 1, points);
    }
  }
}
