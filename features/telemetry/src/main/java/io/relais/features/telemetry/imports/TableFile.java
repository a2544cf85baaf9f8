package io.relais.features.telemetry.imports;

import static java.util.Objects.requireNonNullElse;

import io.relais.formats.CsvReader;
import io.relais.formats.SavedText;
import io.relais.telemetry.history.QueryFailure;
import io.relais.telemetry.rule.JsonPayload;
import io.relais.telemetry.rule.PlainValue;
import io.relais.telemetry.rule.Trees;
import io.relais.telemetry.rule.Unreadable;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The rows of a CSV file as spreadsheets save it, or of a file with a JSON object in each line.
/// What is wrong with the file causes a [QueryFailure].
///
/// Owner: the thread that reads. Limits: [#ROW_CHARS_MAX] and [#TITLE_LINES_MAX].
final class TableFile implements Closeable {
  private static final int ROW_CHARS_MAX = 1 << 20;
  private static final int TITLE_LINES_MAX = 20;

  /// How an export keeps a text from becoming a formula.
  private static final Pattern GUARDED = Pattern.compile("'+[=+\\-@\\t\\r\\n]");

  private static final Pattern THOUSANDS = Pattern.compile("-?[1-9]\\d{0,2},\\d{3}");

  private static final Pattern POINT_OR_THOUSANDS = Pattern.compile("-?[1-9]\\d{0,2}\\.\\d{3}");
  private static final Pattern DECIMAL_COMMA = Pattern.compile("-?[\\d.]+,\\d+");

  private final BufferedReader in;
  private final BitSet withPoints = new BitSet();
  private final BitSet withCommas = new BitSet();
  private final boolean isJson;
  private final Predicate<String> isTime;
  private final char[] buffer = new char[8_192];
  private int at;
  private int end;
  private List<String> columns = List.of();
  private char separator = ',';
  private long line;
  private long reached;
  private int last;

  /// @param isTime finds the header, which is the first line with such a column
  TableFile(Path file, boolean isJson, Predicate<String> isTime) throws IOException {
    this.isJson = isJson;
    this.isTime = isTime;
    in = SavedText.open(file);
  }

  /// A cell of CSV is a [PlainValue], unless it is certainly a text.
  ///
  /// @return null at the end
  @Nullable Map<?, ?> next() throws IOException, Unreadable {
    for (String text = nextText(); text != null; text = nextText()) {
      if (isJson) {
        return Trees.members(JsonPayload.read(text, false));
      }
      if (columns.isEmpty()) {
        readHeader(text);
        continue;
      }
      List<String> cells = cells(text);
      if (!cells.stream().allMatch(String::isEmpty)
          && !text.startsWith("#" + (columns.getFirst().isEmpty() ? "" : " "))
          && !cells.equals(columns)) {
        return row(cells);
      }
    }
    if (!isJson && columns.isEmpty()) {
      throw noHeader();
    }
    return null;
  }

  private void readHeader(String text) {
    for (char tried : new char[] {',', ';', '\t', '|'}) {
      separator = tried;
      List<String> names = cells(text).stream().map(TableFile::unguarded).toList();
      List<String> given = names.stream().filter(one -> !one.isEmpty()).toList();
      if (given.size() > 1 && given.stream().anyMatch(isTime)) {
        if (Set.copyOf(given).size() < given.size()) {
          throw wrong("Two columns have the same name.");
        }
        columns = names;
        return;
      }
    }
    if (line > TITLE_LINES_MAX) {
      throw noHeader();
    }
  }

  private static QueryFailure noHeader() {
    return new QueryFailure(
        "The file is neither Parquet, nor CSV with a header that has a time column. Call that column time, or give its name");
  }

  private List<String> cells(String text) {
    return requireNonNullElse(new CsvReader(text, separator).next(), List.<String>of()).stream()
        .map(String::strip)
        .toList();
  }

  private Map<String, @Nullable Object> row(List<String> cells) {
    if (cells.stream().skip(columns.size()).anyMatch(one -> !one.isEmpty())) {
      throw wrong(
          "It has %d values, but the header has %d columns."
              .formatted(cells.size(), columns.size()));
    }
    Map<String, @Nullable Object> row = new LinkedHashMap<>();
    for (int i = 0; i < columns.size(); i++) {
      String cell = i < cells.size() ? cells.get(i) : "";
      String text = unguarded(cell);
      checkMarks(i, cell);
      boolean isGrouped =
          separator == ',' && cell.indexOf(',') > 0 && THOUSANDS.matcher(cell).matches();
      row.put(
          columns.get(i),
          cell.isEmpty()
              ? null
              : text.length() < cell.length()
                  ? text
                  : new PlainValue(isGrouped ? cell.replace(",", "") : cell));
    }
    row.remove("");
    return row;
  }

  /// Beside `2,5`, the number `1.001` is probably more than a thousand.
  private void checkMarks(int column, String cell) {
    if (separator == ',') {
      return;
    }
    if (POINT_OR_THOUSANDS.matcher(cell).matches()) {
      withPoints.set(column);
    } else if (DECIMAL_COMMA.matcher(cell).matches()) {
      withCommas.set(column);
    }
    if (withPoints.get(column) && withCommas.get(column)) {
      throw wrong(
          "The column "
              + columns.get(column)
              + " has decimal commas, and numbers like 1.001. Save it without separators for thousands.");
    }
  }

  private static String unguarded(String cell) {
    return cell.startsWith("'") && GUARDED.matcher(cell).lookingAt() ? cell.substring(1) : cell;
  }

  /// Up to a line break outside of quotes.
  private @Nullable String nextText() throws IOException {
    var text = new StringBuilder();
    line = reached + 1;
    boolean isQuoted = false;
    for (int next = read(); next >= 0; next = read()) {
      int before = last;
      last = next;
      boolean isSecondHalf = next == '\n' && before == '\r';
      boolean isBreak = next == '\n' || next == '\r';
      reached += isBreak && !isSecondHalf ? 1 : 0;
      if (isBreak && !isQuoted) {
        if (isSecondHalf) {
          continue;
        }
        return text.toString();
      }
      if (next == '"' && !isJson) {
        isQuoted = !isQuoted && (text.isEmpty() || before == '"' || before == separator);
      }
      if (next == 0 || (next == 0xFFFD && !isJson)) {
        throw wrong("This is not UTF-8 text. Save the file as CSV in UTF-8.");
      }
      if (text.append((char) next).length() > ROW_CHARS_MAX) {
        throw wrong("It has more than a million characters, or a quote that is not closed.");
      }
    }
    if (isQuoted) {
      throw wrong("A quote is not closed.");
    }
    return text.isEmpty() ? null : text.toString();
  }

  private int read() throws IOException {
    if (at == end) {
      at = 0;
      end = Math.max(0, in.read(buffer));
    }
    return at < end ? buffer[at++] : -1;
  }

  /// About the last row.
  QueryFailure wrong(String sentence) {
    return new QueryFailure(
        (isJson ? "Row " : "Line ") + line + ": " + sentence + " Nothing was imported");
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
