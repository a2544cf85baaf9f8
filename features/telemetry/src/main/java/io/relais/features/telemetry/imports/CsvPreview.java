package io.relais.features.telemetry.imports;

import io.relais.formats.Csv;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Inspects the first lines of a CSV file to learn what the header alone does not reveal.
final class CsvPreview {
  private static final int LINES_MAX = CsvRows.TITLE_LINES_MAX + 10;

  /// One table per candidate separator, containing the lines split at that separator.
  private final List<List<List<String>>> tables = new ArrayList<>();

  /// @param start the beginning of the file
  CsvPreview(String start) {
    List<String> lines = start.lines().limit(LINES_MAX).toList();
    for (char separator : CsvRows.SEPARATORS) {
      tables.add(
          lines.stream()
              .filter(line -> line.chars().filter(c -> c == '"').count() % 2 == 0)
              .flatMap(line -> Stream.ofNullable(Csv.tryRow(line, separator, 0)))
              .map(row -> row.cells().stream().map(String::strip).toList())
              .filter(cells -> filled(cells) > 0)
              .toList());
    }
  }

  /// Finds the header row by looking for dates in the rows below it.
  ///
  /// @return the name of the column that contains the dates. Returns null if there are no dates, or
  ///   if the search is unnecessary because a row already has a column name that passes
  ///   `isNamedLikeTime`
  @Nullable String dateColumn(Predicate<String> isNamedLikeTime) {
    String column = null;
    long widest = 1;
    for (List<List<String>> table : tables) {
      if (table.stream().anyMatch(cells -> CsvRows.isHeader(cells, isNamedLikeTime))) {
        return null;
      }
      for (int row = 1; row < table.size(); row++) {
        int date = TimeCells.dateIn(table.get(row));
        // Skip a date unless the next line has one in the same column, because a title line above
        // the header can contain a date too.
        if (date < 0 || (row + 1 < table.size() && TimeCells.dateIn(table.get(row + 1)) != date)) {
          continue;
        }
        List<String> header = headerAbove(table, row, date);
        if (filled(header) > widest) {
          widest = filled(header);
          column = header.get(date);
        }
      }
    }
    return column;
  }

  /// Returns the header above a data row. The header may be followed by a row of units, which has
  /// no more cells than the header.
  ///
  /// @return an empty list if there is no header
  private static List<String> headerAbove(List<List<String>> table, int row, int date) {
    List<String> header = List.of();
    for (int above = row - 1; above >= Math.max(0, row - 2); above--) {
      List<String> cells = table.get(above);
      if (TimeCells.dateIn(cells) >= 0 || cells.stream().anyMatch(TimeCells::isClock)) {
        break;
      }
      if (date < cells.size() && !cells.get(date).isEmpty() && filled(cells) >= filled(header)) {
        header = cells;
      }
    }
    return header;
  }

  /// Whether a column contains real times of day, as opposed to dates to which a spreadsheet has
  /// added midnight.
  boolean hasTimesOfDay(String column) {
    for (List<List<String>> table : tables) {
      int position = -1;
      for (List<String> cells : table) {
        if (position < 0) {
          position = cells.indexOf(column);
        } else if (position < cells.size()
            && !TimeCells.isDate(cells.get(position))
            && TimeCells.dateIn(List.of(cells.get(position))) == 0) {
          return true;
        }
      }
    }
    return false;
  }

  private static long filled(List<String> cells) {
    return cells.stream().filter(cell -> !cell.isEmpty()).count();
  }
}
