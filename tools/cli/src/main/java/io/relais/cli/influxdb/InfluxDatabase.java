package io.relais.cli.influxdb;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Exports and counts the values in one retention policy of InfluxDB 1.
///
/// Each measurement is queried separately, with an explicit type for each field. `SELECT * FROM
/// /.*/` would drop the string values of every field that is numeric in another measurement or
/// shard.
///
/// Owner: one thread.
public final class InfluxDatabase {
  /// @param newestNanos the time of the last value
  public record Count(long values, long newestNanos) {}

  /// @param type the type as `SHOW FIELD KEYS` reports it
  private record Field(String name, String type) {
    String reference() {
      return identifier(name) + "::" + type;
    }
  }

  /// A measurement with more fields than this is queried in parts, because InfluxDB opens the
  /// cursors for all series, fields and shards of a query at the same time.
  private static final int UNDIVIDED_FIELDS_MAX = 20;

  private static final Pattern SPECIAL_IN_TAGS = Pattern.compile("[, =]");
  private static final Pattern SPECIAL_IN_NAMES = Pattern.compile("[, =\"]");
  private static final Pattern SPECIAL_IN_STRINGS = Pattern.compile("[\"\\\\]");

  private final InfluxServer server;
  private final String retentionPolicy;
  private final boolean isDefaultPolicy;
  private final List<String> otherPolicies = new ArrayList<>();

  /// @param retentionPolicy the retention policy to read, or null for the database's default policy
  public InfluxDatabase(InfluxServer server, @Nullable String retentionPolicy) throws IOException {
    this.server = server;
    String byDefault = null;
    for (JsonNode policy : server.rows("SHOW RETENTION POLICIES")) {
      otherPolicies.add(policy.get(0).asString());
      if (policy.get(policy.size() - 1).asBoolean()) {
        byDefault = policy.get(0).asString();
      }
    }
    String chosen = retentionPolicy == null ? byDefault : retentionPolicy;
    if (chosen == null || !otherPolicies.remove(chosen)) {
      throw new IOException(
          "Choose one of the database's retention policies with --retention-policy: "
              + String.join(", ", otherPolicies));
    }
    this.retentionPolicy = chosen;
    isDefaultPolicy = chosen.equals(byDefault);
  }

  public String retentionPolicy() {
    return retentionPolicy;
  }

  /// Whether this object reads the database's default retention policy.
  public boolean isDefaultPolicy() {
    return isDefaultPolicy;
  }

  /// Returns the continuous queries that belong to the database, or write to it.
  public List<ContinuousQuery> continuousQueries() throws IOException {
    List<ContinuousQuery> found = new ArrayList<>();
    server.query(
        "SHOW CONTINUOUS QUERIES",
        series -> {
          for (JsonNode row : series.path("values")) {
            var query = new ContinuousQuery(row.get(0).asString(), row.get(1).asString());
            if (series.path("name").asString().equals(server.database())
                || query.writesTo(server.database())) {
              found.add(query);
            }
          }
        });
    return found;
  }

  /// The retention policies that this object does not read.
  public List<String> otherPolicies() {
    return List.copyOf(otherPolicies);
  }

  public List<String> measurements() throws IOException {
    return server.rows("SHOW MEASUREMENTS").stream().map(row -> row.get(0).asString()).toList();
  }

  /// Writes the points of a measurement in line protocol.
  ///
  /// @return the number of points
  public long export(String measurement, Writer output) throws IOException {
    List<Field> fields = fields(measurement);
    if (fields.isEmpty()) {
      return 0;
    }
    List<String> keys =
        fields.stream().map(field -> escape(field.name, SPECIAL_IN_NAMES) + "=").toList();
    long[] points = {0};
    InfluxServer.SeriesReader reader =
        series -> {
          String seriesKey = seriesKey(measurement, series.path("tags"));
          for (JsonNode row : series.path("values")) {
            var values =
                new StringJoiner(",", seriesKey + " ", " " + row.get(0).longValue() + "\n")
                    .setEmptyValue("");
            for (int i = 0; i < fields.size(); i++) {
              if (!row.get(i + 1).isNull()) {
                values.add(keys.get(i) + literal(row.get(i + 1), fields.get(i).type));
              }
            }
            output.write(values.toString());
            points[0] += values.length() > 0 ? 1 : 0;
          }
        };
    for (String part : parts(measurement, fields)) {
      server.query(
          select(fields, Field::reference, measurement) + " WHERE " + part + " GROUP BY *", reader);
    }
    return points[0];
  }

  /// Counts the values of a measurement, up to its newest point that is not in the future. The
  /// caller compares the result with the count in Relais for the same time range. A future point
  /// would extend that range over the points that Relais has received since the migration, so the
  /// counts would differ.
  public Count count(String measurement) throws IOException {
    List<Field> fields = fields(measurement);
    List<String> parts = fields.isEmpty() ? List.of() : parts(measurement, fields);
    long newestNanos = 0;
    for (String part : parts) {
      String query =
          "%s WHERE %s AND time <= now() ORDER BY time DESC LIMIT 1"
              .formatted(select(fields, Field::reference, measurement), part);
      for (JsonNode row : server.rows(query)) {
        newestNanos = Math.max(newestNanos, row.get(0).longValue());
      }
    }
    long values = 0;
    for (String part : parts) {
      String query =
          "%s WHERE %s AND time <= %d"
              .formatted(
                  select(fields, field -> "count(" + field.reference() + ")", measurement),
                  part,
                  newestNanos);
      for (JsonNode row : server.rows(query)) {
        values += row.valueStream().skip(1).mapToLong(count -> count.asLong(0)).sum();
      }
    }
    return new Count(values, newestNanos);
  }

  /// Returns WHERE conditions that partition the series of a measurement with many fields, so that
  /// InfluxDB needs little memory.
  private List<String> parts(String measurement, List<Field> fields) throws IOException {
    if (fields.size() <= UNDIVIDED_FIELDS_MAX) {
      return List.of("true");
    }
    Map<String, List<String>> valuesByTag = new TreeMap<>();
    for (JsonNode row :
        server.rows("SHOW TAG VALUES FROM " + source(measurement) + " WITH KEY =~ /.*/")) {
      valuesByTag
          .computeIfAbsent(row.get(0).asString(), _ -> new ArrayList<>(List.of("")))
          .add(row.get(1).asString());
    }
    // Do not partition by a tag that has the same name as a field, because the name would be
    // ambiguous in a WHERE condition.
    fields.forEach(field -> valuesByTag.remove(field.name));
    return valuesByTag.entrySet().stream()
        .filter(tag -> tag.getValue().stream().allMatch(InfluxDatabase::isSafeInCondition))
        .max(Comparator.comparingInt(tag -> tag.getValue().size()))
        .map(
            tag ->
                tag.getValue().stream()
                    .map(
                        value ->
                            identifier(tag.getKey()) + " = '" + value.replace("'", "\\'") + "'")
                    .toList())
        .orElse(List.of("true"));
  }

  /// Whether a tag value can be used in a condition. InfluxDB returns invalid UTF-8 as U+FFFD,
  /// which would match no series.
  private static boolean isSafeInCondition(String value) {
    return value
        .chars()
        .noneMatch(character -> character < ' ' || character == '\\' || character == 0xFFFD);
  }

  /// Returns the fields of a measurement. A field can appear more than once, because it can have a
  /// different type in each shard.
  private List<Field> fields(String measurement) throws IOException {
    List<Field> fields =
        server.rows("SHOW FIELD KEYS FROM " + source(measurement)).stream()
            .map(row -> new Field(row.get(0).asString(), row.get(1).asString()))
            .toList();
    // If a field is both integer and float, drop the integer entry, because a query for floats also
    // returns the integers.
    return fields.stream()
        .filter(
            field ->
                !(field.type.equals("integer") && fields.contains(new Field(field.name, "float"))))
        .toList();
  }

  private String select(List<Field> fields, Function<Field, String> column, String measurement) {
    return fields.stream()
        .map(column)
        .collect(joining(", ", "SELECT ", " FROM " + source(measurement)));
  }

  private String source(String measurement) {
    return identifier(retentionPolicy) + "." + identifier(measurement);
  }

  /// Quotes a name for InfluxQL.
  public static String identifier(String name) {
    return '"' + escape(name, SPECIAL_IN_STRINGS).replace("\n", "\\n") + '"';
  }

  private static String seriesKey(String measurement, JsonNode tags) {
    var key = new StringBuilder(escape(measurement, SPECIAL_IN_NAMES));
    tags.forEachEntry(
        (name, value) -> {
          if (!value.asString().isEmpty()) {
            key.append(',')
                .append(escape(name, SPECIAL_IN_TAGS))
                .append('=')
                .append(escape(value.asString(), SPECIAL_IN_TAGS));
          }
        });
    return key.toString();
  }

  private static String literal(JsonNode value, String type) {
    return switch (type) {
      case "string" -> '"' + escape(value.stringValue(), SPECIAL_IN_STRINGS) + '"';
      case "integer" -> value.asString() + "i";
      case "unsigned" -> value.asString() + "u";
      default -> value.asString();
    };
  }

  private static String escape(String text, Pattern special) {
    return special.matcher(text).replaceAll("\\\\$0");
  }
}
