package io.relais.rules.rule;

import io.relais.rules.rule.Unreadable.Reason;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads InfluxDB line protocol: `measurement,tag=a field=1,other="text" 1767225600`.
///
/// Owner: the thread that reads the message.
public final class LinePayload {
  private final String text;
  private final String ruleName;
  private final Trees.Budget budget = new Trees.Budget();
  private int at;

  /// @param ruleName the name of the data rule. If a line's measurement differs from this name, the
  ///   line's measurement is stored in the `measurement` tag
  public LinePayload(String text, String ruleName) {
    this.text = text;
    this.ruleName = ruleName;
  }

  /// Whether the text looks like line protocol, because its second word starts with `name=`.
  public boolean isLikely() {
    return text.indexOf('=') >= 0 && nextLine() && looksLikeLine();
  }

  /// Parses all lines. The resulting tree contains the tags and fields of the line, or an array of
  /// such objects if there are several lines.
  public Decoded read() throws Unreadable {
    List<Reading> lines = new ArrayList<>();
    List<Object> tree = new ArrayList<>();
    while (nextLine()) {
      Reading line = line();
      Map<Object, @Nullable Object> all = new LinkedHashMap<>(line.tags());
      all.putAll(Trees.members(line.values()));
      lines.add(line);
      tree.add(all);
    }
    return new Decoded(
        Format.LINE_PROTOCOL, tree.size() == 1 ? tree.getFirst() : tree, lines, null);
  }

  private boolean nextLine() {
    for (; at < text.length(); at++) {
      if (text.charAt(at) == '#') {
        while (!isLineEnd()) {
          at++;
        }
      } else if (text.charAt(at) > ' ') {
        return true;
      }
    }
    return false;
  }

  private boolean looksLikeLine() {
    int start = at;
    word(" ");
    skipSpaces();
    boolean hasField = !word(" ,=").isEmpty() && skip('=');
    at = start;
    return hasField;
  }

  private Reading line() throws Unreadable {
    String measurement = word(" ,");
    // Reject "=" in the measurement. Otherwise, `temp=21` in the payload `temp=21 hum=40` would be
    // read as the measurement, and each temperature would create a separate series.
    expect(
        !measurement.isEmpty() && measurement.indexOf('=') < 0,
        "a measurement before the fields, like air temp=21,hum=40, or the pairs format in the rule");
    SortedMap<String, String> tags = new TreeMap<>();
    while (skip(',')) {
      String name = name("a tag, like site=lyon");
      String value = word(" ,");
      if (!value.isEmpty()) {
        tags.put(Texts.name(name), Texts.name(value));
      }
    }
    if (!measurement.equals(ruleName)) {
      String existingTag = tags.put("measurement", Texts.name(measurement));
      if (existingTag != null) {
        tags.put("measurement_tag", existingTag);
      }
    }
    skipSpaces();
    Map<String, Object> fields = new LinkedHashMap<>();
    do {
      fields.put(name("a field, like temperature=21.5"), skip('"') ? quoted() : number(word(" ,")));
    } while (skip(','));
    expect(isLineEnd() || skip(' '), "a comma or a space");
    skipSpaces();
    String time = null;
    if (!isLineEnd()) {
      time = word(" ");
      expect(Texts.isNumber(time), "a timestamp");

      skipSpaces();
      expect(isLineEnd(), "the end of the line");
    }
    return new Reading(time, tags, "", fields);
  }

  private String name(String expected) throws Unreadable {
    budget.count(0);
    String name = word(" ,=");
    expect(!name.isEmpty() && skip('='), expected);
    return name;
  }

  private Object number(String word) throws Unreadable {
    if (Quantities.isNoValue(word)) {
      return Double.NaN;
    }
    String number =
        switch (word) {
          case "t", "T", "true", "True", "TRUE" -> "1";
          case "f", "F", "false", "False", "FALSE" -> "0";
          default ->
              word.endsWith("i") || word.endsWith("u")
                  ? word.substring(0, word.length() - 1)
                  : word;
        };
    expect(Texts.isNumber(number), "a number, true, false or a string in double quotes");
    return number.indexOf('e') < 0 && number.indexOf('E') < 0
        ? new BigDecimal(number)
        : Texts.number(number);
  }

  private String quoted() throws Unreadable {
    StringBuilder value = new StringBuilder();
    while (!skip('"')) {
      expect(at < text.length(), "a closing double quote");
      value.append(character("\"\\"));
    }
    return value.toString();
  }

  private String word(String ends) {
    StringBuilder word = new StringBuilder();
    while (!isLineEnd() && ends.indexOf(text.charAt(at)) < 0) {
      word.append(character(" ,=\\"));
    }
    return word.toString();
  }

  private char character(String escapable) {
    char c = text.charAt(at++);
    return c == '\\' && at < text.length() && escapable.indexOf(text.charAt(at)) >= 0
        ? text.charAt(at++)
        : c;
  }

  private boolean isLineEnd() {
    return at >= text.length() || text.charAt(at) == '\n' || text.charAt(at) == '\r';
  }

  private boolean skip(char expected) {
    boolean found = at < text.length() && text.charAt(at) == expected;
    if (found) {
      at++;
    }
    return found;
  }

  private void skipSpaces() {
    while (text.startsWith(" ", at)) {
      at++;
    }
  }

  private void expect(boolean found, String expected) throws Unreadable {
    if (!found) {
      long line = 1 + text.chars().limit(at).filter(c -> c == '\n').count();
      int column = at - text.lastIndexOf('\n', at - 1);
      throw new Unreadable(
          Reason.INVALID_LINE_PROTOCOL,
          "Invalid line protocol at line "
              + line
              + ", column "
              + column
              + ": expected "
              + expected
              + ".");
    }
  }
}
