package io.relais.rules.rule;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.formats.Csv;
import io.relais.formats.SavedText;
import io.relais.rules.rule.Unreadable.Reason;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses the text payloads that simple programs print: a single value, name-value pairs, or a row
/// of values.
final class TextPayload {
  private static final Pattern COLLECTD = Pattern.compile("\\d{10}\\.\\d{3}(?::[^:]{1,40}){1,20}");
  private static final Pattern NAME =
      Pattern.compile("(?:^|(?<![\\s,;&|])[\\s,;&|]++)([\\p{L}_][\\p{L}\\d_.-]{0,199}+) ?[=:]");

  /// Matches a quoted cell, whose content must not decide the separator.
  private static final Pattern QUOTED = Pattern.compile("(?<![^\\s,;])(?:\"[^\"]*+\")++");

  private TextPayload() {}

  /// Decodes a payload as text, without surrounding whitespace and without the trailing NUL bytes
  /// of a C buffer.
  static String text(byte[] payload) throws Unreadable {
    return untrimmed(payload).trim();
  }

  static String untrimmed(byte[] payload) throws Unreadable {
    int end = payload.length;
    while (end > 1 && payload[end - 1] == 0) {
      end--;
    }
    // Keep the NULs after a single non-digit byte: 41 00 00 00 is more likely the binary number 65
    // than the letter A.
    if (end == 1 && !Character.isDigit(payload[0])) {
      end = payload.length;
    }
    for (int i = 0; i < end; i++) {
      byte b = payload[i];
      if (b >= 0 && b < ' ' && b != '\n' && b != '\r' && b != '\t') {
        throw binary(i, "a control character");
      }
    }
    String text = new String(payload, 0, end, UTF_8);
    if (text.indexOf(Texts.REPLACEMENT) >= 0) {
      int wrong = Arrays.mismatch(Arrays.copyOf(payload, end), text.getBytes(UTF_8));
      if (wrong >= 0) {
        throw binary(wrong, "not valid UTF-8");
      }
    }
    return SavedText.withoutByteOrderMark(text);
  }

  private static Unreadable binary(int at, String problem) {
    return new Unreadable(
        Reason.BINARY,
        "The payload is not text: byte "
            + (at + 1)
            + " is "
            + problem
            + ". For CBOR, MessagePack or Protobuf, set the format of the rule.");
  }

  /// Decodes a single value.
  ///
  /// @param endsInNul whether the payload ends with a NUL byte, like collectd's payloads of the
  ///   form `TIME:VALUE`
  static Decoded plain(String text, boolean endsInNul) throws Unreadable {
    if (endsInNul && COLLECTD.matcher(text).matches()) {
      String[] parts = text.split(":", 2);
      List<@Nullable Object> values = new ArrayList<>();
      for (String value : parts[1].split(":", -1)) {
        values.add(unquoted(value.strip()));
      }
      Object tree = values.size() == 1 ? values.getFirst() : values;
      return new Decoded(
          Format.AUTO, tree, List.of(new Reading(parts[0], Map.of(), "", tree)), null);
    }
    var plain = new PlainValue(text);
    return new Decoded(
        Format.AUTO, plain.value(), List.of(new Reading(null, Map.of(), "", plain)), null);
  }

  /// Parses pairs like `temp=21.5,hum=40` or `T: 21,5; H: 40`. A value ends where the next name
  /// begins.
  static Object pairs(String text) throws Unreadable {
    Matcher name = NAME.matcher(text);
    if (!name.lookingAt()) {
      throw new Unreadable(
          Reason.INVALID_PAYLOAD, "The payload does not begin with a pair like temp=21.5.");
    }
    var budget = new Trees.Budget();
    Map<String, @Nullable Object> pairs = new LinkedHashMap<>();
    for (boolean hasMore = true; hasMore; ) {
      budget.count(0);
      String key = name.group(1);
      int from = name.end();
      hasMore = name.find(afterQuotes(text, from));
      pairs.put(
          key,
          pairValue(
              hasMore
                  ? text.substring(from, name.start())
                  : text.substring(from).replaceFirst("[,;&|]$", "")));
    }
    return pairs;
  }

  /// Returns the position after the closing quote if a quoted value begins at `from`, and otherwise
  /// `from`.
  private static int afterQuotes(String text, int from) {
    int start = text.startsWith(" ", from) ? from + 1 : from;
    return text.startsWith("\"", start) ? Math.max(from, text.indexOf('"', start + 1) + 1) : from;
  }

  /// Parses CSV into an array of values, or into an array of arrays if there are several lines.
  static Object csv(String untrimmed) throws Unreadable {
    String text = untrimmed.trim();
    String bare = text.indexOf('"') < 0 ? text : QUOTED.matcher(text).replaceAll("");
    char separator =
        bare.contains(";") ? ';' : bare.contains("\t") ? '\t' : bare.contains(",") ? ',' : ' ';
    // A tab at the start follows an empty cell, unless the text has another separator.
    if (untrimmed.startsWith("\t") && (separator == '\t' || bare.indexOf(separator) < 0)) {
      text = untrimmed.stripTrailing();
      separator = '\t';
    }
    var budget = new Trees.Budget();
    List<List<?>> rows = new ArrayList<>();
    var csv = new Csv(text, separator);
    try {
      for (Csv.Row row = csv.next(); row != null; row = csv.next()) {
        rows.add(values(row, separator, budget));
      }
    } catch (Csv.InvalidCsvException e) {
      throw new Unreadable(Reason.INVALID_PAYLOAD, "Line " + e.line() + " " + e.getMessage() + ".");
    }
    return rows.size() == 1 ? rows.getFirst() : rows;
  }

  private static List<?> values(Csv.Row row, char separator, Trees.Budget budget)
      throws Unreadable {
    List<@Nullable Object> values = new ArrayList<>();
    for (int i = 0; i < row.cells().size(); i++) {
      String cell = row.cells().get(i);
      if (row.quoted().get(i)) {
        values.add(cell);
      } else if (separator == ' ' && cell.isEmpty()) {
        continue; // a run of spaces is one separator
      } else {
        values.add(unquoted(cell.strip()));
      }
      budget.count(0);
      if (values.size() > 1_000) {
        throw new Unreadable(Reason.TOO_LARGE, "A line has more than 1,000 values.");
      }
    }
    return values;
  }

  private static @Nullable Object pairValue(String written) {
    String text = written.strip();
    if (text.length() > 1 && text.startsWith("\"") && text.endsWith("\"")) {
      return text.substring(1, text.length() - 1);
    }
    return unquoted(text);
  }

  private static @Nullable Object unquoted(String text) {
    return text.isEmpty() ? null : new PlainValue(text).inTree();
  }
}
