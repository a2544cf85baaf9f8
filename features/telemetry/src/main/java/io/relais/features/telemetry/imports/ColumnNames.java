package io.relais.features.telemetry.imports;

import io.relais.rules.history.Column;
import io.relais.rules.history.Measurement;
import io.relais.rules.history.Series;
import io.relais.rules.rule.NamedFilter;
import io.relais.rules.rule.Quantities;
import io.relais.rules.rule.Rule;
import io.relais.rules.rule.Texts;
import io.relais.rules.rule.Trees;
import io.relais.rules.rule.Unreadable;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Maps the columns of an imported file to the tags and fields of the points to store. The data
/// rule determines a field's type, value map and unit. The rule renames and scales fields only if
/// the rows are MQTT messages (see [MessageRows]).
///
/// Owner: one import.
final class ColumnNames {
  private static final String ENTITY_ID = "entity_id"; // Home Assistant's column name

  private final Findings findings;
  private final List<String> levels;
  private final Set<String> needed;
  private final Set<String> knownTags = new TreeSet<>();
  private final Map<String, String> tags = new HashMap<>(); // tag name by column
  private final Map<String, String> fixedTags = new HashMap<>();
  private final Map<String, Rule.Mapping> fields = new TreeMap<>();
  // the tags that the import options ask for: tag name by column
  private final Map<String, String> requestedTags = new HashMap<>();
  private final List<String> textColumns;
  private final Set<String> seen = new HashSet<>();
  private boolean hasUnitColumn;

  /// @param stored the measurement in which the data rule has already stored points, or null if
  ///   there is none
  ColumnNames(Rule rule, @Nullable Measurement stored, Import.Options options, Findings findings) {
    this.findings = findings;
    textColumns = options.texts();
    levels = List.of(rule.filter().split("/", -1));
    needed = new TreeSet<>(new NamedFilter(rule.filter()).tags());
    for (String tag : options.tags()) {
      String[] parts = tag.split("[:=]", 2);
      if (parts.length == 2 && tag.charAt(parts[0].length()) == ':') {
        fixedTags.put(parts[0], parts[1]);
      } else {
        needed.add(parts[0]);
        requestedTags.put(parts[parts.length - 1], parts[0]);
        if (parts.length == 2) {
          tags.put(parts[1], parts[0]);
        }
      }
    }
    knownTags.addAll(needed);
    knownTags.addAll(rule.layout().tags());
    needed.removeAll(fixedTags.keySet());
    rule.fields()
        .forEach(
            mapping ->
                fields.put(
                    mapping.name(),
                    new Rule.Mapping(
                        mapping.name(),
                        mapping.name(),
                        1,
                        0,
                        mapping.type(),
                        mapping.map(),
                        mapping.unit())));
    options.texts().forEach(column -> fields.put(column, field(column, Rule.Type.TEXT)));
    if (stored != null) {
      stored
          .columns(Column.Kind.TAG)
          .forEach(
              column -> {
                knownTags.add(column.name());
                if (!column.label().equals(column.name())) {
                  tags.put(column.label(), column.name());
                }
              });
      stored
          .columns(Column.Kind.NUMBER)
          .forEach(
              column -> fields.putIfAbsent(column.label(), field(column.name(), Rule.Type.AUTO)));
      for (Column column : stored.columns(Column.Kind.TEXT)) {
        boolean isText = !column.label().equals(column.name()) || hasStates(stored, column);
        fields.putIfAbsent(
            column.label(), field(column.name(), isText ? Rule.Type.TEXT : Rule.Type.AUTO));
      }
    }
  }

  /// Whether a column has other strings than words like `unavailable`, which may precede numbers.
  private static boolean hasStates(Measurement stored, Column strings) {
    return stored.series().values().stream()
        .flatMap(series -> series.latest().stream())
        .filter(value -> value.column().name().equals(strings.name()))
        .map(Series.Value::text)
        .anyMatch(text -> text != null && !Quantities.isNoValue(text));
  }

  private static Rule.Mapping field(String name, Rule.Type type) {
    return new Rule.Mapping(name, name, 1, 0, type, Map.of());
  }

  boolean isKnown(String column) {
    return knownTags.contains(column) || tags.containsKey(column) || fields.containsKey(column);
  }

  /// Whether any row so far has had a column with a name like `unit`.
  boolean hasUnitColumn() {
    return hasUnitColumn;
  }

  /// Whether an import option declares this column to be a tag.
  boolean isRequestedTag(String column) {
    return requestedTags.containsKey(column);
  }

  /// Whether an import option takes this tag from a column with a different name.
  boolean hasRequestedColumn(String tag) {
    return requestedTags.containsValue(tag) && !requestedTags.containsKey(tag);
  }

  /// Returns the tags that the import options add to all rows.
  Map<String, String> fixedTags() {
    return fixedTags;
  }

  /// Registers a field whose values are converted in the same way as the rule converts payload
  /// values.
  ///
  /// @param column the name of the field's column in the file
  void addField(Rule.Mapping mapping, String column) {
    String name = mapping.name();
    fields.put(
        name,
        textColumns.contains(column) || textColumns.contains(name)
            ? field(name, Rule.Type.TEXT)
            : mapping);
  }

  void addTag(String column) {
    tags.put(column, column);
  }

  /// Returns the field for a column. A column such as `Power (W)` maps to the field `power` if that
  /// field exists.
  Rule.Mapping field(String column) {
    String bare = column.replaceFirst(" *[(\\[].*[)\\]]$", "");
    Rule.Mapping known = fields.get(column);
    if (known == null
        && seen.stream()
                .filter(
                    seenColumn ->
                        seenColumn.regionMatches(true, 0, bare, 0, bare.length())
                            && seenColumn.substring(bare.length()).matches(" *([(\\[].*)?"))
                .count()
            == 1) {
      known =
          fields.entrySet().stream()
              .filter(entry -> entry.getKey().equalsIgnoreCase(bare))
              .map(Map.Entry::getValue)
              .findFirst()
              .orElse(null);
      if (known != null) {
        findings.note(column + " is the field " + known.name() + ".");
      }
    }
    return known == null ? field(Texts.name(column), Rule.Type.AUTO) : known;
  }

  /// Removes the tag cells from a row, and returns the row's tags.
  SortedMap<String, String> takeTags(FileRow row) throws Unreadable {
    if (!seen.containsAll(row.cells().keySet()) || !seen.containsAll(row.tags().keySet())) {
      registerColumns(row);
    }
    SortedMap<String, String> found = new TreeMap<>();
    row.tags()
        .forEach(
            (name, value) ->
                found.put(Texts.name(tags.getOrDefault(name, name)), Texts.name(value)));
    tags.forEach(
        (column, tag) -> {
          Object cell = row.cells().remove(column);
          if (cell != null) {
            found.put(
                Texts.name(tag),
                Texts.name(
                    column.equals(ENTITY_ID) && !tag.equals(column)
                        ? withoutDomain(Trees.text(cell), found)
                        : Trees.text(cell)));
          }
        });
    found.putAll(fixedTags);
    if (found.containsValue("")) {
      found.values().removeIf(String::isEmpty);
    }
    return found;
  }

  /// Strips the domain from a Home Assistant entity ID if the rule's filter has the domain as a
  /// separate level. The entity `sensor.hall` appears as `sensor/hall` in a topic.
  private String withoutDomain(String entity, Map<String, String> found) {
    String[] parts = entity.split("\\.", 2);
    if (parts.length == 2 && needed.contains("domain")) {
      found.putIfAbsent("domain", parts[0]);
      return parts[1];
    }
    return parts.length == 2 && levels.contains(parts[0]) ? parts[1] : entity;
  }

  private void registerColumns(FileRow row) throws Unreadable {
    List<String> columns =
        Stream.concat(row.tags().keySet().stream(), row.cells().keySet().stream()).toList();
    seen.addAll(columns);
    hasUnitColumn |= columns.stream().anyMatch(HiddenTags.UNIT.asMatchPredicate());
    if (seen.size() > 10 * Rule.FIELDS_MAX
        || !columns.stream().map(Texts::name).allMatch(Rule::isName)) {
      throw FileText.invalid(
          "A file can have up to 2,000 columns, with names of 1 to 200 characters.");
    }
    columns.stream()
        .filter(knownTags::contains)
        .forEach(tagColumn -> tags.putIfAbsent(tagColumn, tagColumn));
    for (String tag : knownTags) {
      for (String suffix : needed.contains(tag) ? List.of("", "id", "name") : List.of("")) {
        for (String column : columns) {
          if (!tags.containsValue(tag)
              && !isKnown(column)
              && letters(column).equalsIgnoreCase(letters(tag) + suffix)) {
            tags.put(column, tag);
            findings.note(column + " is the tag " + tag + ".");
          }
        }
      }
    }
    if (columns.contains(ENTITY_ID)) {
      tags.putIfAbsent(ENTITY_ID, ENTITY_ID);
    }
  }

  private static String letters(String name) {
    return name.replaceAll("[-_ ]", "");
  }

  /// Checks that there is a column for every required tag. Call this after all rows have been seen.
  ///
  /// @param hint appended to the error message about a missing tag
  void requireTags(boolean hasMeasurement, String hint) throws Unreadable {
    for (String tag : needed) {
      boolean isThere =
          tags.entrySet().stream()
              .anyMatch(
                  entry ->
                      seen.contains(entry.getKey())
                          && (entry.getValue().equals(tag)
                              || (tag.equals("domain")
                                  && entry.getKey().equals(ENTITY_ID)
                                  && !entry.getValue().equals(ENTITY_ID))));
      if (!isThere && !seen.isEmpty() && !(hasMeasurement && tag.equals("measurement"))) {
        throw FileText.invalid(
            "There is no column for the tag %1$s. Name one with --tag %1$s=COLUMN, or give all rows one value with --tag %1$s:VALUE.%2$s"
                .formatted(tag, hint));
      }
    }
  }
}
