package io.relais.features.telemetry.imports;

import io.relais.telemetry.rule.JsonPayload;
import io.relais.telemetry.rule.Trees;
import io.relais.telemetry.rule.Unreadable;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/// Reads the rows of a JSON file: one object per line, an array of objects, or the `results` of
/// InfluxDB 1.
final class JsonRows {
  private static final Pattern START =
      Pattern.compile("\\s*+\\[?\\s*+\\{\\s*+\"(results\"\\s*:\\s*\\[)?");

  private JsonRows() {}

  static boolean isLikely(String start) {
    return START.matcher(start).lookingAt();
  }

  static void read(FileText text, FileRow.Taker taker)
      throws IOException, InterruptedException, Unreadable {
    Matcher start = START.matcher(text.start());
    try (JsonParser parser = JsonPayload.parser(text)) {
      if (start.lookingAt() && start.group(1) != null) {
        readResults(parser, taker);
        return;
      }
      for (JsonToken next = parser.nextToken(); next != null; next = parser.nextToken()) {
        if (next != JsonToken.START_ARRAY && next != JsonToken.END_ARRAY) {
          taker.take(FileRow.of(cells(JsonPayload.next(parser))));
        }
      }
    } catch (JacksonException e) {
      throw FileText.invalid(
          "The JSON that follows is invalid or truncated: " + e.getOriginalMessage() + ".");
    }
  }

  private static void readResults(JsonParser parser, FileRow.Taker taker)
      throws IOException, InterruptedException, Unreadable {
    Map<String, @Nullable Object> series = new HashMap<>();
    boolean hasValues = false;
    for (JsonToken next = parser.nextToken(); next != null; next = parser.nextToken()) {
      String key = next == JsonToken.PROPERTY_NAME ? parser.currentName() : "";
      if (next == JsonToken.START_OBJECT) {
        series.clear();
        hasValues = false;
      } else if (key.matches("name|tags|columns|error")) {
        parser.nextToken();
        series.put(key, JsonPayload.next(parser));
        if (hasValues || key.equals("error")) {
          throw FileText.invalid(
              "The export is broken at " + key + ": " + series.get(key) + ". Export again.");
        }
      } else if (key.equals("values") && parser.nextToken() == JsonToken.START_ARRAY) {
        hasValues = true;
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          taker.take(row(series, Trees.members(JsonPayload.next(parser))));
        }
      }
    }
  }

  private static FileRow row(Map<String, @Nullable Object> series, Map<?, ?> values) {
    Map<String, String> tags = new HashMap<>();
    cells(series.get("tags")).forEach((name, value) -> tags.put(name, Objects.toString(value, "")));
    Map<String, @Nullable Object> cells = new LinkedHashMap<>();
    Trees.members(series.get("columns"))
        .forEach((at, name) -> cells.put(String.valueOf(name), values.get(at)));
    return new FileRow(cells, tags, Trees.textAt(series, "name"), false);
  }

  static Map<String, @Nullable Object> cells(@Nullable Object tree) {
    Map<String, @Nullable Object> cells = new LinkedHashMap<>();
    Trees.members(tree)
        .forEach(
            (name, value) ->
                cells.put(name.toString(), Trees.isContainer(value) ? Trees.json(value) : value));
    return cells;
  }
}
