package io.relais.features.telemetry.imports;

import static io.relais.features.telemetry.imports.TopicSurvey.HOST;
import static io.relais.features.telemetry.imports.TopicSurvey.TOPIC;
import static java.util.Objects.requireNonNull;

import io.relais.rules.history.Column;
import io.relais.rules.history.Measurement;
import io.relais.rules.rule.FieldChoice;
import io.relais.rules.rule.Format;
import io.relais.rules.rule.Layout;
import io.relais.rules.rule.NamedFilter;
import io.relais.rules.rule.Rule;
import io.relais.rules.rule.Texts;
import io.relais.rules.rule.Trees;
import io.relais.rules.rule.Unreadable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Translates rows that are MQTT messages, so that they get the same tags and fields that the rule
/// gives to live messages. Telegraf stores such a row with the topic, Telegraf's own host name, and
/// the flattened payload.
///
/// Owner: one import. Limits: caches [#FIELDS_MAX] columns.
final class MessageRows {
  private static final int FIELDS_MAX = 10_000;
  private static final String TELEGRAF_MEASUREMENT = "mqtt_consumer";

  private final Rule rule;
  private final Layout layout;
  private final NamedFilter filter;
  private final FieldChoice choice;
  private final TopicSurvey.Matches matches;
  private final ColumnNames names;
  private final Findings findings;
  private final List<String> storedFields = new ArrayList<>();
  private final boolean getsLineProtocol;
  private final Map<String, FlattenedNames> paths = new HashMap<>(); // by field name prefix
  private final Map<String, Optional<String>> fields = new HashMap<>();
  // For each tag that `--tag NAME:VALUE` overrides, the first value that a topic gave it. A second
  // value would mean that the option merges different topics.
  private final Map<String, String> replacedLevels = new HashMap<>();

  /// @param stored the measurement in which the data rule has already stored points, or null if
  ///   there is none
  MessageRows(
      Rule rule,
      @Nullable Measurement stored,
      TopicSurvey.Matches matches,
      ColumnNames names,
      Findings findings) {
    this.rule = rule;
    this.matches = matches;
    this.names = names;
    this.findings = findings;
    layout = rule.layout();
    filter = new NamedFilter(rule.filter());
    choice = new FieldChoice(rule);
    if (stored != null) {
      Stream.of(Column.Kind.NUMBER, Column.Kind.TEXT)
          .flatMap(kind -> stored.columns(kind).stream())
          .forEach(column -> storedFields.add(column.name()));
    }
    getsLineProtocol =
        layout.format() == Format.LINE_PROTOCOL
            || (stored != null
                && stored.columns(Column.Kind.TAG).stream()
                    .anyMatch(column -> column.name().equals("measurement")));
    findings.note(
        "The rows are read as messages on their topic, so that they join live data. To import them unchanged, use --tag topic.");
    if (!matches.prefix.isEmpty()) {
      findings.note("The topics get the prefix " + matches.prefix + " to match the filter.");
    }
    if (rule.condition() != null
        || !rule.computed().isEmpty()
        || rule.fields().stream().anyMatch(field -> field.template() != null)) {
      findings.note("The condition, computed fields and templates of the rule are not applied.");
    }
    if (layout.hasReadings()) {
      findings.note(
          "Each row is read as one reading. A batch that was stored in one row is not split.");
    }
  }

  /// Whether the row has a topic that matches the filter.
  boolean matches(FileRow row) {
    String topic = TopicSurvey.topicOf(row);
    return topic != null && filter.matches(matches.prefix + topic);
  }

  /// @param row a row for which [#matches] is true, with its time removed
  FileRow translated(FileRow row) throws Unreadable {
    String topic = matches.prefix + requireNonNull(TopicSurvey.topicOf(row));
    NamedFilter.Match match = filter.read(topic);
    refuseMergedLevels(match.tags());
    // If the payload was line protocol, Telegraf has kept its measurement, tags and field names.
    boolean wasLine =
        getsLineProtocol
            && row.measurement() != null
            && !row.measurement().equals(TELEGRAF_MEASUREMENT);

    Map<String, @Nullable Object> cells = new LinkedHashMap<>(row.cells());
    Map<String, String> tags = new HashMap<>(row.tags());
    for (Map<String, ?> columns : List.of(cells, tags)) {
      columns.remove(TOPIC);
      columns.keySet().removeAll(match.tags().keySet());
    }
    String prefix = Trees.join(match.field(), takeName(cells, tags));
    if (!wasLine) {
      tags.keySet().removeIf(this::isLeftOut);
      cells.keySet().removeIf(column -> column.equals(HOST) && isLeftOut(HOST));
    }
    match
        .tags()
        .forEach(
            (tag, level) -> {
              if (!names.hasRequestedColumn(tag)) {
                tags.put(tag, level);
              }
            });

    Map<String, @Nullable Object> values = new LinkedHashMap<>();
    for (Map.Entry<String, @Nullable Object> cell : cells.entrySet()) {
      Object value = cell.getValue();
      if (value == null) {
        continue;
      }
      String tag = tagOf(cell.getKey());
      String field = tag == null ? field(prefix, cell.getKey(), topic, wasLine) : null;
      if (tag != null && cells.size() == 1 && row.hasAllTags()) {
        throw FileText.invalid(
            "It has only the tag %s, so the other fields of its message would lack that tag. Export all fields of a message in one row, as a query with SELECT * or pivot() does."
                .formatted(tag));
      } else if (tag != null) {
        tags.put(tag, Trees.text(value));
      } else if (field != null) {
        values.put(field, wasLine ? value : asInPayload(value, field));
      }
    }
    for (String column : List.copyOf(tags.keySet())) {
      String tag = tagOf(column);
      if (tag != null && !tag.equals(column)) {
        tags.put(tag, tags.remove(column));
      }
    }
    boolean keepsMeasurement = wasLine || names.isRequestedTag("measurement");
    return new FileRow(values, tags, keepsMeasurement ? row.measurement() : null, row.hasAllTags());
  }

  private void refuseMergedLevels(Map<String, String> levels) throws Unreadable {
    for (Map.Entry<String, String> fixed : names.fixedTags().entrySet()) {
      String level = levels.get(fixed.getKey());
      String first = level == null ? null : replacedLevels.putIfAbsent(fixed.getKey(), level);
      if (first != null && !first.equals(level)) {
        throw FileText.invalid(
            "--tag %s:%s would merge the topics of %s and %s. Leave it out, or export only one of them."
                .formatted(fixed.getKey(), fixed.getValue(), first, level));
      }
    }
  }

  /// Removes the column that names the measured value from a row, and returns that name, such as
  /// `temp` for `{"name": "temp", "value": 21}`.
  ///
  /// @return an empty string if the data rule defines no such name field
  private String takeName(Map<String, @Nullable Object> cells, Map<String, String> tags)
      throws Unreadable {
    if (layout.nameField() == null) {
      return "";
    }
    String column = FlattenedNames.flattened(layout.nameField());
    Object name = tags.containsKey(column) ? tags.remove(column) : cells.remove(column);
    if (name == null) {
      throw FileText.invalid(
          "It has no column %s, which names the values for this rule. Export all fields of a message in one row, or import the rows unchanged with --tag topic."
              .formatted(column));
    }
    return Trees.text(name);
  }

  /// Whether to omit a tag of the file. A tag that live messages lack would put the imported points
  /// in a separate series, so such a tag is kept only if it distinguishes devices that share a
  /// topic.
  private boolean isLeftOut(String tag) {
    if (tagOf(tag) != null) {
      return false;
    }
    boolean isNeeded = !tag.equals(HOST) && matches.varyingTags.contains(tag);
    findings.note(
        isNeeded
            ? "The tag %1$s is kept, because it differs within a topic. Add %1$s to the tags of the rule, so that live messages get it too."
                .formatted(tag)
            : "The tag %1$s is left out, because live messages do not have it. To keep it, use --tag %1$s."
                .formatted(tag));
    return !isNeeded;
  }

  /// @return the tag for the column, or null if neither the rule nor an option declares the column
  ///   to be a tag
  private @Nullable String tagOf(String column) {
    for (String tag : layout.tags()) {
      if (FlattenedNames.flattened(tag).equals(column)) {
        return tag;
      }
    }
    return names.isRequestedTag(column) ? column : null;
  }

  /// Converts a numeric string to a number. A rule reads `"21.5"` in a payload as a number, but
  /// Telegraf stores it as a string.
  private Object asInPayload(Object value, String field) {
    Rule.Mapping mapping = names.field(field);
    return value instanceof String text
            && Texts.isQuantity(text)
            && mapping.type() == Rule.Type.AUTO
            && mapping.map().isEmpty()
        ? (Object) Double.valueOf(text)
        : value;
  }

  /// Returns the name of the field in which a column is stored, or null if the data rule does not
  /// keep the column.
  ///
  /// @param prefix the start of the field name. It comes from the topic's `{field}` level, and from
  ///   the payload field that names the measured value
  private @Nullable String field(String prefix, String column, String topic, boolean wasLine)
      throws Unreadable {
    String key = Fingerprint.of(prefix + '\0' + column);
    Optional<String> field = fields.get(key);
    if (field == null) {
      if (fields.size() == FIELDS_MAX) {
        throw FileText.invalid(
            "The topics and columns produce more than 10,000 fields. Split the file.");
      }
      String path = wasLine ? column : path(prefix, column, topic);
      Rule.Mapping mapping = path == null ? null : mapping(prefix, path);
      if (mapping == null) {
        findings.note(
            Trees.join(prefix, column) + " is left out, because the rule does not keep it.");
      } else {
        names.addField(mapping, column);
      }
      field = Optional.ofNullable(mapping).map(Rule.Mapping::name);
      fields.put(key, field);
    }
    return field.orElse(null);
  }

  /// Returns the rule's field mapping for a payload path. An import cannot evaluate templates, so a
  /// field with a template takes its values from the column that has the field's name.
  private Rule.@Nullable Mapping mapping(String prefix, String path) throws Unreadable {
    Rule.Mapping mapping = choice.mappingOf(prefix, path);
    String name = Trees.join(prefix, path);
    boolean hasTemplate =
        rule.fields().stream()
            .anyMatch(field -> field.template() != null && field.name().equals(name));
    return mapping == null && hasTemplate ? names.field(name) : mapping;
  }

  /// Converts a column name like `ENERGY_Power` back to its payload path, like `ENERGY.Power`. If
  /// the data rule takes its values from one payload field (the value field), the path is relative
  /// to that field.
  ///
  /// @return an empty string if the column is the whole value, or null if it is outside the value
  ///   field
  private @Nullable String path(String prefix, String column, String topic) {
    String name = column;
    if (layout.valueField() != null) {
      String valueField = FlattenedNames.flattened(layout.valueField());
      if (!(column + "_").startsWith(valueField + "_")) {
        return null;
      }
      name = column.substring(Math.min(column.length(), valueField.length() + 1));
    }
    FlattenedNames known =
        paths.computeIfAbsent(Fingerprint.of(prefix), unused -> knownPaths(prefix));
    String path = known.known(name);
    if (path != null) {
      return path;
    }
    if (name.equals("value") && layout.valueField() == null) {
      return ""; // Telegraf's name for a payload that is a single value
    }
    path = known.guess(name, topic, matches.columns);
    if (name.contains("_")) {
      findings.note(
          "%s is assumed to be %s in the payload. If that is wrong, let the rule store a live message first, or list the field in the rule."
              .formatted(name, path));
    }
    return path;
  }

  /// Returns the payload paths that are known from the data rule and from already stored fields.
  /// Only fields whose names begin with `prefix` are considered.
  private FlattenedNames knownPaths(String prefix) {
    List<String> known = new ArrayList<>(storedFields);
    for (Rule.Mapping field : rule.fields()) {
      String source = field.template() == null ? field.from() : field.name();
      known.add(source);
      if (mayBeObject(prefix, source) && !storedFields.contains(field.name())) {
        known.add(source + ".*");
        String start = field.name() + ".";
        for (String stored : storedFields) {
          known.add(source + "." + stored.substring(stored.startsWith(start) ? start.length() : 0));
        }
      }
    }
    for (String path : layout.ignore()) {
      known.add(mayBeObject(prefix, path) ? path + ".*" : path);
    }
    String start = prefix.isEmpty() ? "" : prefix + ".";
    return new FlattenedNames(
        Stream.concat(
                Stream.ofNullable(rule.timeField()),
                known.stream()
                    .filter(path -> path.startsWith(start))
                    .map(path -> path.substring(start.length())))
            .toList());
  }

  /// Whether the path may be an object. If there is a `battery` column, `battery` is a plain value,
  /// so the column `battery_low` cannot be nested in it.
  private boolean mayBeObject(String prefix, String path) {
    String inPayload = path.startsWith(prefix + ".") ? path.substring(prefix.length() + 1) : path;
    return !matches.columns.contains(FlattenedNames.flattened(inPayload));
  }
}
