package io.relais.features.telemetry.imports;

import static java.util.Objects.requireNonNullElse;

import io.relais.rules.rule.PlainValue;
import io.relais.rules.rule.Unreadable;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Interprets the columns in which InfluxDB's CSV exports contain measurements, tags and field
/// names.
///
/// Owner: one pass over a file.
final class InfluxColumns {
  private static final List<String> ANNOTATIONS = List.of("#group", "#datatype", "#default");
  private static final Pattern TIME = Pattern.compile("\\d{10,19}|.*T.*Z");
  private static final Set<String> QUERY_COLUMNS = Set.of("result", "table", "_start", "_stop");

  private final Map<String, List<String>> annotations = new HashMap<>();
  private final Predicate<String> isKnown;
  private final Findings findings;
  private boolean isFlux;

  /// @param isKnown tests whether the rule already defines the meaning of a column
  InfluxColumns(Predicate<String> isKnown, Findings findings) {
    this.isKnown = isKnown;
    this.findings = findings;
  }

  boolean takesAnnotation(List<String> cells) {
    if (cells.size() < 2 || !ANNOTATIONS.contains(cells.getFirst())) {
      return false;
    }
    annotations.put(cells.getFirst().substring(1), cells);
    isFlux = true;
    return true;
  }

  /// Whether the row is the header of the next table. Each table in an export can have different
  /// columns.
  boolean isNextHeader(List<String> cells) throws Unreadable {
    if (isFlux && cells.containsAll(List.of("error", "reference")) && cells.size() <= 3) {
      throw FileText.invalid("InfluxDB has ended this export with an error. Export again.");
    }
    return isFlux ? cells.contains("_time") : isOfVersion1(cells);
  }

  private static boolean isOfVersion1(List<String> columns) {
    return columns.getFirst().equals("name")
        && columns.indexOf("time") == (columns.indexOf("tags") == 1 ? 2 : 1);
  }

  FileRow row(List<String> columns, List<@Nullable Object> values) throws Unreadable {
    if (columns.contains("_time")
        && (isFlux
            || columns.contains("_field")
            || columns.contains("_measurement")
            || columns.contains("table"))) {
      isFlux = true;
      return ofFlux(columns, values);
    }
    Map<String, @Nullable Object> cells = new LinkedHashMap<>();
    for (int i = 0; i < columns.size(); i++) {
      if (!columns.get(i).isEmpty()) {
        cells.put(columns.get(i), values.get(i));
      }
    }
    if (!isOfVersion1(columns) || !TIME.matcher(String.valueOf(cells.get("time"))).matches()) {
      return FileRow.of(cells);
    }
    findings.format = "CSV of InfluxDB 1";
    Object tags = columns.indexOf("tags") == 1 ? cells.remove("tags") : null;
    findings.note(
        tags == null
            ? "This CSV does not identify tags or types. If a field is a tag, use --tag, or export JSON"
                + " with GROUP BY *."
            : "This CSV does not identify types. If a field has strings like 1.10, use --text.");
    return new FileRow(
        cells,
        tags == null ? Map.of() : tags(tags.toString()),
        isKnown.test("name") ? null : String.valueOf(cells.remove("name")),
        false);
  }

  /// Parses tags like `room=living room,site=lyon`. InfluxDB's HTTP API escapes them as in line
  /// protocol, but its command-line client does not.
  private static Map<String, String> tags(String written) throws Unreadable {
    Map<String, String> tags = new HashMap<>();
    for (String pair : written.split("(?<!\\\\),(?=[^,=]+=)", -1)) {
      List<String> parts =
          Stream.of(pair.split("(?<!\\\\)=", 2))
              .map(part -> part.replaceAll("\\\\([ ,=])", "$1"))
              .toList();
      if (parts.size() < 2) {
        throw FileText.invalid(
            "The tags column must have values like room=hall,site=lyon, or be renamed.");
      }
      tags.put(parts.getFirst(), parts.getLast());
    }
    return tags;
  }

  private FileRow ofFlux(List<String> columns, List<@Nullable Object> values) {
    findings.format = "CSV of InfluxDB 2";
    boolean isPivoted = !columns.contains("_value");
    Map<String, @Nullable Object> cells = new LinkedHashMap<>();
    Map<String, String> tags = new HashMap<>();
    for (int i = 0; i < columns.size(); i++) {
      String name = columns.get(i);
      Object value =
          values.get(i) != null || annotationOf("default", i).isEmpty()
              ? values.get(i)
              : new PlainValue(annotationOf("default", i));
      String type = annotationOf("datatype", i);
      if (value == null || name.isEmpty()) {
        continue;
      }
      if (QUERY_COLUMNS.contains(name)) {
        findings.note("The columns result, table, _start and _stop are left out.");
      } else if (!name.equals("_time")
          && !name.equals("_value")
          && (name.equals("_measurement")
              || annotationOf("group", i).equalsIgnoreCase("true")
              || (!isPivoted && (type.isEmpty() || type.equals("string"))))) {
        tags.put(name, value.toString());
      } else {
        cells.put(name, type.equals("string") ? value.toString() : value);
      }
    }
    if (!isPivoted) {
      cells.put(requireNonNullElse(tags.remove("_field"), "value"), cells.remove("_value"));
    }
    return new FileRow(cells, tags, tags.remove("_measurement"), !isPivoted || !tags.isEmpty());
  }

  private String annotationOf(String annotation, int column) {
    List<String> all = annotations.getOrDefault(annotation, List.of());
    return column < all.size() ? all.get(column) : "";
  }
}
