package io.relais.features.telemetry.lines;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.rules.history.KeyedTags;
import io.relais.rules.history.Series;
import io.relais.rules.rule.Rule;
import io.relais.spi.Point;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Parses one line of InfluxDB line protocol into a point. The measurement name becomes the tag
/// [Rule#MEASUREMENT_TAG]. Unlike InfluxDB 1.6, the parser also accepts unsigned integers up to
/// 2^63 - 1.
///
/// The store keeps accepted lines as text ([WrittenLines]), which is parsed again later. So the
/// meaning of a line that this class has ever accepted must never change.
///
/// Owner: one thread.
public final class LineParser {
  /// The sentinel for the time of a line without a timestamp.
  public static final long NO_TIME = Long.MIN_VALUE;

  private static final int FIELDS_END_MAX = 1 << 20;
  private static final String TOO_LONG = "the line is longer than 1 MiB";
  private static final int KEY_BYTES_MAX = 65_535;
  private static final int NAME_BYTES_MAX = 1_024;

  // A database refuses half as many names. These limits keep the parsed form of a line small.
  private static final int TAGS_MAX = 500;
  private static final int FIELDS_MAX = 4_000;

  private static final long TIME_MAX = Long.MAX_VALUE - 1;
  private static final String ESCAPED_IN_TAGS = ", =";
  private static final String ESCAPED_IN_NAMES = ", =\"";

  /// With up to this many digits, both the digits of a decimal number and the power of ten that
  /// divides them are exact as doubles, so one division gives the correctly rounded value.
  private static final int EXACT_DIGITS_MAX = 15;

  private final SeriesKeyCache keys;
  private final FieldNameCache names = new FieldNameCache();
  private final long unitNanos;
  private final long timeMax; // the largest valid timestamp, in the unit of `unitNanos`
  private final long defaultNanos;
  private byte[] line = new byte[0];
  private int length;
  private int position;
  private int fieldsEnd;
  private int previousFields;
  private boolean hasTimestamp;

  /// @param unitNanos the precision of timestamps
  /// @param defaultNanos the time of a line without a timestamp
  public LineParser(SeriesKeyCache keys, long unitNanos, long defaultNanos) {
    this.keys = keys;
    this.unitNanos = unitNanos;
    timeMax = TIME_MAX / unitNanos;
    this.defaultNanos = defaultNanos;
  }

  /// Parses the current line of a scanner. As in InfluxDB, a field named `time` is ignored, so the
  /// point may end up with no fields.
  public Point parse(LineScanner scanner) throws InvalidLineException {
    line = scanner.bytes();
    length = scanner.length();
    position = 0;
    require(length <= LineScanner.LINE_BYTES_MAX, TOO_LONG);
    SortedMap<String, String> tags = cachedSeriesKey();
    skipSpaces();
    List<Point.Field> fields = fields();
    require(position <= FIELDS_END_MAX, TOO_LONG);
    fieldsEnd = position;
    skipSpaces();
    hasTimestamp = position < length;
    return new Point(hasTimestamp ? timestamp() : defaultNanos, tags, fields);
  }

  /// Whether the last parsed line has a timestamp in nanoseconds.
  boolean hasTimeInNanos() {
    return hasTimestamp && unitNanos == 1;
  }

  /// Returns the length of the last parsed line, excluding its timestamp.
  int fieldsEnd() {
    return fieldsEnd;
  }

  /// Returns the reason why InfluxDB, or a Relais database, would drop a point that was parsed
  /// successfully.
  ///
  /// @return null if the point is valid
  public static @Nullable String problem(Point point) {
    boolean hasTimeTag = Series.tag(Series.key(point.tags()), "time") != null;
    if (!hasTimeTag && !point.fields().isEmpty()) {
      return null;
    }
    return (hasTimeTag ? "invalid tag key: input tag" : "invalid field name: input field")
        + " \"time\" on measurement \"%s\" is invalid"
            .formatted(point.tags().get(Rule.MEASUREMENT_TAG));
  }

  // ---- the measurement and the tags

  private SortedMap<String, String> cachedSeriesKey() throws InvalidLineException {
    while (position < length && (line[position] != ' ' || line[position - 1] == '\\')) {
      position++;
    }
    SortedMap<String, String> tags = position < length ? keys.get(line, position) : null;
    if (tags == null) {
      position = 0;
      tags = new KeyedTags(seriesKey());
      keys.put(line, position, tags);
    }
    return tags;
  }

  private SortedMap<String, String> seriesKey() throws InvalidLineException {
    require(!isAt(','), "missing measurement");
    skipName(false);
    require(position < length, "missing fields");
    SortedMap<String, String> tags = new TreeMap<>();
    tags.put(Rule.MEASUREMENT_TAG, name(0, ESCAPED_IN_NAMES));
    while (isAt(',')) {
      int start = ++position;
      require(position < length && !isAt(' ') && !isAt(',') && !isAt('='), "missing tag key");
      skipName(true);
      require(isAt('='), "missing tag value");
      require(position - start <= NAME_BYTES_MAX, "a tag key is longer than 1,024 bytes");
      String key = name(start, ESCAPED_IN_TAGS);
      require(!key.equals(Rule.MEASUREMENT_TAG), "the tag key _measurement is reserved");
      start = ++position;
      require(position < length && !isAt(' ') && !isAt(','), "missing tag value");
      position++; // InfluxDB allows a tag value to begin with an equals sign
      skipName(true);
      require(position < length, "missing fields");
      require(!isAt('='), "invalid tag format");
      require(tags.put(key, name(start, ESCAPED_IN_TAGS)) == null, "duplicate tags");
      require(tags.size() <= TAGS_MAX, "a database can have at most 250 tag keys");
    }
    if (position > KEY_BYTES_MAX) {
      throw new InvalidLineException(
          "max key length exceeded: " + position + " > " + KEY_BYTES_MAX);
    }
    return tags;
  }

  /// Moves to the next comma, space or, optionally, equals sign that does not follow a backslash.
  private void skipName(boolean endsAtEquals) {
    for (; position < length; position++) {
      byte next = line[position];
      if ((next == ',' || next == ' ' || (next == '=' && endsAtEquals))
          && (position == 0 || line[position - 1] != '\\')) {
        return;
      }
    }
  }

  private String name(int start, String escaped) throws InvalidLineException {
    String name = unescape(start, position, escaped);
    require(name.indexOf(0) < 0, "a name or tag value contains the character U+0000");
    return name;
  }

  /// Removes the backslashes before the characters in `escaped`. A backslash before any other
  /// character is kept.
  private String unescape(int start, int end, String escaped) {
    var text = new String(line, start, end - start, UTF_8);
    if (text.indexOf('\\') < 0) {
      return text;
    }
    var plain = new StringBuilder(text.length());
    int index = 0;
    while (index < text.length()) {
      if (text.charAt(index) == '\\'
          && index + 1 < text.length()
          && escaped.indexOf(text.charAt(index + 1)) >= 0) {
        index++;
      }
      plain.append(text.charAt(index++));
    }
    return plain.toString();
  }

  // ---- fields

  private List<Point.Field> fields() throws InvalidLineException {
    List<Point.Field> fields = new ArrayList<>(previousFields);
    names.beginLine();
    do {
      String name = fieldName();
      position++;
      require(position < length && !isAt(' ') && !isAt(','), "missing field value");
      fields.add(isAt('"') ? Point.Field.of(name, string()) : unquoted(name));
      if (fields.size() == 2 * FIELDS_MAX) {
        fields = new ArrayList<>(byName(fields).values());
      }
    } while (skip(','));
    previousFields = fields.size();
    return names.hasUniqueNames() ? fields : new ArrayList<>(byName(fields).values());
  }

  /// Returns the last field of each name.
  private static Map<String, Point.Field> byName(List<Point.Field> fields)
      throws InvalidLineException {
    Map<String, Point.Field> byName = new LinkedHashMap<>();
    fields.forEach(field -> byName.put(field.name(), field));
    byName.remove("time");
    require(byName.size() <= FIELDS_MAX, "a database can have at most 2000 field keys");
    return byName;
  }

  private String fieldName() throws InvalidLineException {
    int start = position;
    require(!isAt('='), "missing field key");
    skipName(true);
    require(isAt('='), "invalid field format");
    require(position - start <= NAME_BYTES_MAX, "a field key is longer than 1,024 bytes");
    String name = names.get(line, start, position);
    if (name == null) {
      name = name(start, ESCAPED_IN_NAMES);
      if (!name.equals("time")) {
        names.put(line, start, position, name);
      }
    }
    return name;
  }

  private String string() throws InvalidLineException {
    int start = ++position;
    while (position < length && !isAt('"')) {
      position += isAt('\\') ? 2 : 1;
    }
    require(position < length, "unbalanced quotes");
    String text = unescape(start, position++, "\"\\");
    require(position == length || isAt(',') || isAt(' '), "invalid field format");
    return text;
  }

  private Point.Field unquoted(String name) throws InvalidLineException {
    int start = position;
    while (position < length && !isAt(',') && !isAt(' ')) {
      position++;
    }
    double quick = shortDecimal(start);
    if (!Double.isNaN(quick)) {
      return Point.Field.of(name, quick);
    }
    var word = new String(line, start, position - start, ISO_8859_1);
    char first = word.charAt(0);
    if (!isDigit(first) && "-.Nn".indexOf(first) < 0) {
      return switch (word) {
        case "t", "T", "true", "True", "TRUE" -> Point.Field.ofBoolean(name, true);
        case "f", "F", "false", "False", "FALSE" -> Point.Field.ofBoolean(name, false);
        default -> throw new InvalidLineException("invalid boolean");
      };
    }
    return word.endsWith("i") || (word.endsWith("u") && first != '-')
        ? Point.Field.ofInteger(name, integer(word.substring(0, word.length() - 1)))
        : Point.Field.of(name, decimal(word));
  }

  /// Reads a number like `-21.5` without creating a string.
  ///
  /// @return NaN for anything else
  private double shortDecimal(int start) {
    long digits = 0;
    int count = 0;
    long divisor = 0;
    for (int i = line[start] == '-' ? start + 1 : start; i < position; i++) {
      if (line[i] == '.' && divisor == 0) {
        divisor = 1;
      } else if (isDigit((char) line[i]) && ++count <= EXACT_DIGITS_MAX) {
        digits = 10 * digits + (line[i] - '0');
        divisor *= 10;
      } else {
        return Double.NaN;
      }
    }
    double number = count == 0 ? Double.NaN : (double) digits / (double) Math.max(1, divisor);
    return line[start] == '-' ? -number : number;
  }

  private static long integer(String digits) throws InvalidLineException {
    require(isInteger(digits) && !digits.equals("-"), "invalid number");
    try {
      return Long.parseLong(digits);
    } catch (NumberFormatException e) {
      throw new InvalidLineException(
          "unable to parse integer " + digits + ": " + outOfRange(digits));
    }
  }

  private static double decimal(String word) throws InvalidLineException {
    int digits = 0;
    int points = 0;
    for (int i = 0; i < word.length(); i++) {
      char next = word.charAt(i);
      if (isDigit(next)) {
        digits++;
      } else if (next == '.') {
        points++;
      } else if (next == '-' || next == '+') {
        require(i == 0 || isExponent(word.charAt(i - 1)), "invalid number");
      } else {
        require(isExponent(next), "invalid number");
      }
    }
    require(digits > 0 && points <= 1, "invalid number");
    try {
      double number = Double.parseDouble(word);
      require(Double.isFinite(number), "invalid float");
      return number;
    } catch (NumberFormatException e) {
      throw new InvalidLineException("invalid float");
    }
  }

  // ---- the timestamp

  private long timestamp() throws InvalidLineException {
    long time = shortTimestamp();
    if (time < 0) {
      time = anyTimestamp();
    }
    if (time < -timeMax || time > timeMax) {
      throw new InvalidLineException("time outside range " + -TIME_MAX + " - " + TIME_MAX);
    }
    skipSpaces();
    require(position == length, "point is invalid");
    return time * unitNanos;
  }

  /// Reads up to 19 digits at the end of the line without creating a string.
  ///
  /// @return a negative number for any other input, or on overflow
  private long shortTimestamp() {
    long time = length - position <= 19 ? 0 : -1;
    for (int i = position; i < length && time >= 0; i++) {
      time = isDigit((char) line[i]) ? 10 * time + (line[i] - '0') : -1;
    }
    position = time < 0 ? position : length;
    return time;
  }

  private long anyTimestamp() throws InvalidLineException {
    int start = position;
    while (position < length && !isAt(' ')) {
      position++;
    }
    var digits = new String(line, start, position - start, ISO_8859_1);
    require(isInteger(digits), "bad timestamp");
    require(!digits.equals("-"), "strconv.ParseInt: parsing \"-\": invalid syntax");
    try {
      return Long.parseLong(digits);
    } catch (NumberFormatException e) {
      throw new InvalidLineException(outOfRange(digits));
    }
  }

  private static String outOfRange(String digits) {
    return "strconv.ParseInt: parsing \"" + digits + "\": value out of range";
  }

  private static boolean isInteger(String word) {
    for (int i = word.startsWith("-") ? 1 : 0; i < word.length(); i++) {
      if (!isDigit(word.charAt(i))) {
        return false;
      }
    }
    return true;
  }

  private static boolean isDigit(char character) {
    return character >= '0' && character <= '9';
  }

  private static boolean isExponent(char character) {
    return character == 'e' || character == 'E';
  }

  private boolean isAt(char expected) {
    return position < length && line[position] == expected;
  }

  private boolean skip(char expected) {
    boolean isFound = isAt(expected);
    position += isFound ? 1 : 0;
    return isFound;
  }

  private void skipSpaces() {
    while (isAt(' ')) {
      position++;
    }
  }

  private static void require(boolean condition, String reason) throws InvalidLineException {
    if (!condition) {
      throw new InvalidLineException(reason);
    }
  }
}
