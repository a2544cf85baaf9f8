package io.relais.features.telemetry.imports;

import static java.util.Objects.requireNonNull;

import io.relais.formats.Csv;
import io.relais.rules.history.FormulaGuard;
import io.relais.rules.history.QueryException;
import io.relais.rules.rule.PlainValue;
import io.relais.rules.rule.Texts;
import io.relais.rules.rule.Unreadable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads the rows of a CSV file, in the variants that data loggers, spreadsheets and databases
/// write.
///
/// Owner: one pass over a file. Limits: [#TITLE_LINES_MAX].
final class CsvRows {
  static final int TITLE_LINES_MAX = 100;
  static final List<Character> SEPARATORS = List.of(',', ';', '\t', '|');

  private static final Pattern DATE =
      Pattern.compile("\\d{1,4}([-./])\\d\\d?\\1\\d{1,4}.*|\\d\\d?:\\d\\d.*");

  private final FileText text;
  private final Predicate<String> isTime;
  private final boolean isRaw;
  private final Findings findings;
  private final InfluxColumns influx;
  private BitSet exact = new BitSet();
  private List<String> columns = List.of();
  private char separator = ',';
  private boolean hasRows;

  /// @param isTime tests whether a column name denotes a time. The header is the first line with
  ///   such a column
  /// @param isRaw whether to keep the `'` in a cell like `'=1+1`. If false, it is removed, because
  ///   exports add it to stop spreadsheets from running the cell as a formula
  CsvRows(
      FileText text,
      Predicate<String> isTime,
      boolean isRaw,
      InfluxColumns influx,
      Findings findings) {
    this.text = text;
    this.isTime = isTime;
    this.isRaw = isRaw;
    this.influx = influx;
    this.findings = findings;
  }

  void read(FileRow.Taker taker) throws IOException, InterruptedException, Unreadable {
    int titleLines = findHeader();
    try {
      var csv = new Csv(text, separator, titleLines);
      var unusedHeader = csv.next();
      for (Csv.Row row = csv.next(); row != null; row = csv.next()) {
        text.setLine(row.line());
        take(row, taker);
      }
    } catch (Csv.InvalidCsvException e) {
      text.setLine(e.line());
      throw FileText.invalid("It " + e.getMessage() + ".");
    } catch (UncheckedIOException e) {
      throw requireNonNull(e.getCause());
    } catch (RuntimeException e) { // the CSV library wraps the refusal of a text that is too long
      throw e.getCause() instanceof QueryException refusal ? refusal : e;
    }
  }

  private void take(Csv.Row row, FileRow.Taker taker)
      throws IOException, InterruptedException, Unreadable {
    List<String> cells = new ArrayList<>(row.cells().size());
    boolean isBlank = true;
    for (String cell : row.cells()) {
      cells.add(cell.strip());
      isBlank &= cells.getLast().isEmpty();
    }
    if (influx.takesAnnotation(row.cells()) || isBlank || cells.equals(columns)) {
      return;
    }
    if (influx.isNextHeader(cells)) {
      columns = cells;
    } else if (!row.quoted().get(0)
        && row.cells().getFirst().startsWith(columns.getFirst().isEmpty() ? "#" : "# ")) {
      findings.note("Lines that begin with # are left out.");
    } else if (hasRows || !takesUnits(cells)) {
      hasRows = true;
      taker.take(influx.row(columns, values(row)));
    }
  }

  /// Finds the columns and the separator.
  ///
  /// @return the number of lines above the header
  private int findHeader() throws IOException, Unreadable {
    String start = text.start(Csv.ROW_CHARS_MAX);
    Iterator<String> lines = start.lines().iterator();
    for (int above = 0; above <= TITLE_LINES_MAX && lines.hasNext(); above++) {
      String line = lines.next();
      text.setLine(above + 1L);
      if (line.isBlank() || takesLine(start, above, line)) {
        if (!columns.isEmpty()) {
          requireDistinctColumns();
          findings.hasCommaSeparator = separator == ',';
          findings.hasSemicolonSeparator = separator == ';';
          return above;
        }
      } else {
        findings.note("This line above the header is left out: " + Texts.cut(line, 80));
        if (line.matches("(?i).*(zone|fuseau|zona).*(UTC|GMT)[-+:\\d ]*[\",;\\s]*")) {
          findings.titleZone = line;
        }
      }
    }
    throw noHeader();
  }

  /// Consumes a line if it is an annotation, or begins the header with any separator.
  private boolean takesLine(String start, int above, String line) {
    int maxColumns = 1;
    for (char tried : SEPARATORS) {
      Csv.Row row = Csv.tryRow(start, tried, above);
      if (row == null) {
        continue;
      }
      if (influx.takesAnnotation(row.cells())) {
        return true;
      }
      List<String> names = row.cells().stream().map(cell -> unguarded(cell.strip())).toList();
      List<String> given = names.stream().filter(candidate -> !candidate.isEmpty()).toList();
      if (given.size() > maxColumns && isHeader(given, isTime)) {
        maxColumns = given.size();
        separator = tried;
        columns = names;
        // In a Relais export, a quoted column name marks a column of strings that could be mistaken
        // for another type, such as numbers.
        exact = line.startsWith("time,") ? row.quoted() : new BitSet();
      }
    }
    return !columns.isEmpty();
  }

  private void requireDistinctColumns() throws Unreadable {
    Set<String> seen = new HashSet<>();
    for (String name : columns) {
      if (!name.isEmpty() && !seen.add(name)) {
        throw FileText.invalid("Two columns have the same name, " + name + ". Rename one.");
      }
    }
  }

  static boolean isHeader(List<String> cells, Predicate<String> isTime) {
    List<String> names = cells.stream().filter(cell -> !cell.isEmpty()).toList();
    return names.size() > 1
        && names.stream().anyMatch(isTime)
        && (names.size() > 3 || names.stream().noneMatch(DATE.asMatchPredicate()));
  }

  private static QueryException noHeader() {
    return new QueryException(
        "The file is neither Parquet, JSON or line protocol, nor CSV with a header that has a time column. Call that column time, or give its name with --time-column");
  }

  /// Consumes a row below the header if it contains no time and no number. Such a row contains
  /// units, or continues the column names.
  private boolean takesUnits(List<String> cells) {
    if (cells.stream().anyMatch(cell -> cell.matches("[-+]?\\d(?!/\\p{L}).*|.*\\d{4}.*"))) {
      return false;
    }
    boolean isFirst = findings.units.isEmpty();
    for (int i = 0; isFirst && i < Math.min(cells.size(), columns.size()); i++) {
      findings.units.put(columns.get(i), cells.get(i).replaceAll("^[(\\[]|[)\\]]$", ""));
    }
    findings.note("Line " + text.line() + " is read as a part of the header.");
    return true;
  }

  private List<@Nullable Object> values(Csv.Row row) throws Unreadable {
    List<String> cells = row.cells();
    if (cells.size() > columns.size()
        && cells.stream().skip(columns.size()).anyMatch(extraCell -> !extraCell.isBlank())) {
      throw FileText.invalid(
          "It has %d values, but the header has %d columns."
              .formatted(cells.size(), columns.size()));
    }
    List<@Nullable Object> values = new ArrayList<>(columns.size());
    for (int i = 0; i < columns.size(); i++) {
      boolean isExact = exact.get(i) && row.quoted().get(i) && cells.getFirst().endsWith("Z");
      String cell = i >= cells.size() ? "" : isExact ? cells.get(i) : cells.get(i).strip();
      String plain = unguarded(cell);
      values.add(
          isExact || plain.length() < cell.length()
              ? plain
              : cell.isEmpty() ? null : new PlainValue(cell));
      if (columns.get(i).isEmpty() && !cell.isEmpty()) {
        findings.note("Column " + (i + 1) + " has no name, and is left out.");
      }
    }
    return values;
  }

  private String unguarded(String cell) {
    return isRaw ? cell : FormulaGuard.remove(cell);
  }
}
