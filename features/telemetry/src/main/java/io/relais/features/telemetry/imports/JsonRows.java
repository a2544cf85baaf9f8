package io.relais.features.telemetry.imports;

import io.relais.rules.rule.JsonPayload;
import io.relais.rules.rule.Texts;
import io.relais.rules.rule.Trees;
import io.relais.rules.rule.Unreadable;
import java.io.FilterReader;
import java.io.IOException;
import java.io.Reader;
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
///
/// Owner: one pass over a file. Limits: a row has about [#ROW_CHARS_MAX] characters at most.
final class JsonRows {
  private static final int ROW_CHARS_MAX = 4_000_000;
  private static final Pattern START =
      Pattern.compile("\\s*+\\[?\\s*+\\{\\s*+\"(results\"\\s*:\\s*\\[)?");

  /// Ends the text after [#ROW_CHARS_MAX] characters of one row, before the parser has the row in
  /// memory.
  private static final class LimitedText extends FilterReader {
    long rowChars;

    LimitedText(Reader text) {
      super(text);
    }

    boolean isRowTooLong() {
      return rowChars > ROW_CHARS_MAX;
    }

    @Override
    public int read(char[] to, int offset, int length) throws IOException {
      if (isRowTooLong()) {
        throw new IOException("The row is too long");
      }
      int count = super.read(to, offset, length);
      rowChars += Math.max(0, count);
      return count;
    }
  }

  private final LimitedText text;
  private final JsonParser parser;

  private JsonRows(FileText file) {
    text = new LimitedText(file);
    parser = JsonPayload.parser(text);
  }

  static boolean isLikely(String start) {
    return START.matcher(start).lookingAt();
  }

  static void read(FileText file, FileRow.Taker taker)
      throws IOException, InterruptedException, Unreadable {
    Matcher start = START.matcher(file.start());
    var rows = new JsonRows(file);
    try (rows.parser) {
      if (start.lookingAt() && start.group(1) != null) {
        rows.readResults(taker);
      } else {
        rows.readObjects(taker);
      }
    } catch (JacksonException e) {
      if (e.getCause() instanceof IOException unread && !rows.text.isRowTooLong()) {
        throw unread;
      }
      throw rows.text.isRowTooLong()
          ? tooLarge()
          : FileText.invalid(
              "The JSON that follows is invalid or truncated: " + e.getOriginalMessage() + ".");
    }
  }

  private static Unreadable tooLarge() {
    return FileText.invalid(
        "The JSON value that follows has more than 4 million characters, 100,000 values or 100 levels, so it is not a row. If the rows are below a key, as in {\"items\": [...]}, extract them with: jq -c '.items[]' FILE.");
  }

  private @Nullable JsonToken nextToken() {
    text.rowChars = 0;
    return parser.nextToken();
  }

  /// Reads the value that begins at the current token.
  private @Nullable Object value() throws Unreadable {
    try {
      return JsonPayload.next(parser);
    } catch (Unreadable beyondLimits) {
      throw tooLarge();
    }
  }

  private void readObjects(FileRow.Taker taker)
      throws IOException, InterruptedException, Unreadable {
    for (JsonToken next = nextToken(); next != null; next = nextToken()) {
      if (next != JsonToken.START_ARRAY && next != JsonToken.END_ARRAY) {
        taker.take(FileRow.of(cells(value())));
      }
    }
  }

  private void readResults(FileRow.Taker taker)
      throws IOException, InterruptedException, Unreadable {
    Map<String, @Nullable Object> series = new HashMap<>();
    boolean hasValues = false;
    for (JsonToken next = nextToken(); next != null; next = nextToken()) {
      String key = next == JsonToken.PROPERTY_NAME ? parser.currentName() : "";
      if (next == JsonToken.START_OBJECT) {
        series.clear();
        hasValues = false;
      } else if (key.matches("name|tags|columns|error")) {
        nextToken();
        series.put(key, value());
        if (hasValues || key.equals("error")) {
          throw FileText.invalid(
              "The export is broken at " + key + ": " + series.get(key) + ". Export again.");
        }
      } else if (key.equals("values") && nextToken() == JsonToken.START_ARRAY) {
        hasValues = true;
        while (nextToken() != JsonToken.END_ARRAY) {
          taker.take(row(series, Trees.members(value())));
        }
      } else if (!key.matches("|results|statement_id|series|values|partial|messages|level|text")) {
        throw FileText.invalid(
            "The key '%s' is not part of an InfluxDB result. If the rows are below the key results, extract them with: jq -c '.results[]' FILE."
                .formatted(Texts.cut(key, 40)));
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
