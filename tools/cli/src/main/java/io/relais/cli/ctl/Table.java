package io.relais.cli.ctl;

import io.relais.cli.text.Printable;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// Prints API responses as human-readable tables, with each column as wide as its content.
public final class Table {
  private static final int WIDTH_MAX = 60;
  private static final String GAP = "  ";

  private Table() {}

  public static void print(PrintWriter out, JsonNode list, List<String> columns) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(columns.stream().map(Table::title).toList());
    for (JsonNode item : list) {
      List<String> row = new ArrayList<>();
      for (String column : columns) {
        row.add(cell(item.at("/" + column), row.size() == columns.size() - 1));
      }
      rows.add(row);
    }
    align(out, rows);
  }

  /// Prints rows that are JSON arrays, without truncating their values.
  static void printRows(PrintWriter out, JsonNode titles, JsonNode rows) {
    align(
        out,
        Stream.concat(Stream.of(titles), rows.valueStream())
            .map(row -> row.valueStream().map(Table::text).toList())
            .toList());
    out.flush();
  }

  private static void align(PrintWriter out, List<List<String>> rows) {
    int[] widths = new int[rows.getFirst().size()];
    for (List<String> row : rows) {
      for (int i = 0; i < widths.length; i++) {
        widths[i] = Math.max(widths[i], row.get(i).length());
      }
    }
    for (List<String> row : rows) {
      var line = new StringBuilder();
      for (int i = 0; i < widths.length; i++) {
        line.append(row.get(i)).repeat(" ", widths[i] - row.get(i).length()).append(GAP);
      }
      out.println(line.toString().stripTrailing());
    }
  }

  static void print(PrintWriter out, JsonNode item) {
    int width =
        item.propertyNames().stream().mapToInt(name -> title(name).length()).max().orElse(0);
    item.properties()
        .forEach(
            field -> {
              String name = title(field.getKey());
              out.println(name + " ".repeat(width - name.length()) + GAP + text(field.getValue()));
            });
  }

  /// Converts a field name to a column title: `queuedMessages` becomes `queued messages`.
  private static String title(String field) {
    return Printable.line(field)
        .replaceAll("([A-Z])", " $1")
        .replace('/', ' ')
        .toLowerCase(Locale.ROOT);
  }

  /// @param last whether this is the last cell of its row, which is never truncated
  private static String cell(JsonNode value, boolean last) {
    String text = value.isMissingNode() ? "" : text(value);
    return last || text.length() <= WIDTH_MAX ? text : text.substring(0, WIDTH_MAX - 1) + "…";
  }

  private static String text(JsonNode value) {
    String text = value.isString() ? value.stringValue() : value.isNull() ? "-" : value.toString();
    return Printable.line(text);
  }
}
