package io.relais.rules.rule;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.formats.SavedText;
import io.relais.rules.rule.Unreadable.Reason;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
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

  private TextPayload() {}

  /// Decodes a payload as text, without surrounding whitespace and without the trailing NUL bytes
  /// of a C buffer.
  static String text(byte[] payload) throws Unreadable {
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
    return SavedText.withoutByteOrderMark(text).trim();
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
      List<?> values = row(parts[1], ":");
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
      hasMore = name.find();
      pairs.put(
          key,
          cell(
              hasMore
                  ? text.substring(from, name.start())
                  : text.substring(from).replaceFirst("[,;&|]$", "")));
    }
    return pairs;
  }

  /// Parses CSV into an array of values, or into an array of arrays if there are several lines.
  static Object csv(String text) throws Unreadable {
    String separator =
        text.contains(";") ? ";" : text.contains("\t") ? "\t" : text.contains(",") ? "," : " +";
    var budget = new Trees.Budget();
    List<List<?>> rows = new ArrayList<>();
    for (Iterator<String> lines = text.lines().iterator(); lines.hasNext(); ) {
      rows.add(row(lines.next(), separator));
      for (var unused : rows.getLast()) {
        budget.count(0);
      }
    }
    return rows.size() == 1 ? rows.getFirst() : rows;
  }

  private static List<?> row(String line, String separator) throws Unreadable {
    String[] cells = line.split(separator, 1_001);
    if (cells.length > 1_000) {
      throw new Unreadable(Reason.TOO_LARGE, "A line has more than 1,000 values.");
    }
    List<@Nullable Object> values = new ArrayList<>();
    for (String cellText : cells) {
      values.add(cell(cellText));
    }
    return values;
  }

  private static @Nullable Object cell(String written) {
    String text = written.strip();
    if (text.length() > 1 && text.startsWith("\"") && text.endsWith("\"")) {
      return text.substring(1, text.length() - 1);
    }
    return text.isEmpty() ? null : new PlainValue(text).inTree();
  }
}
