package io.relais.systemtests.influxql;

import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/// Compares two responses of `/query`. Everything must be equal, except for the order of JSON
/// members and the rounding of values.
final class ResponseComparison {
  private static final double RELATIVE_ERROR_MAX = 1e-8;

  /// The tolerance for results near zero, such as the difference of two equal means.
  private static final double ABSOLUTE_ERROR_MAX = 1e-9;

  private static final int EXCERPT_CHARACTERS_MAX = 160;

  private ResponseComparison() {}

  static Optional<String> firstDifference(JsonNode influx, JsonNode relais) {
    JsonNode error = relais.findPath("error");
    return error.isMissingNode() ? compare("", influx, relais) : Optional.of("Relais: " + error);
  }

  private static Optional<String> compare(String path, JsonNode influx, JsonNode relais) {
    if (influx.equals(relais)) {
      return Optional.empty();
    }
    if (influx.isObject() && relais.isObject()) {
      Set<String> names = new LinkedHashSet<>(influx.propertyNames());
      names.addAll(relais.propertyNames());
      return names.stream()
          .flatMap(
              name -> compare(path + "/" + name, influx.path(name), relais.path(name)).stream())
          .findFirst();
    }
    if (!influx.isArray() || !relais.isArray() || path.endsWith("/columns")) {
      return Optional.of(describe(path, influx, relais));
    }
    String sizes =
        influx.size() == relais.size()
            ? ""
            : " (%d and %d %s)"
                .formatted(influx.size(), relais.size(), path.substring(path.lastIndexOf('/') + 1));
    for (int i = 0; i < Math.max(influx.size(), relais.size()); i++) {
      Optional<String> difference =
          path.endsWith("/values")
              ? compareRows(path + "/" + i, influx.path(i), relais.path(i))
              : compare(path + "/" + i, influx.path(i), relais.path(i));
      if (difference.isPresent()) {
        return Optional.of(difference.get() + sizes);
      }
    }
    return Optional.empty();
  }

  /// Compares two result rows. The first column is a time or a name, so no rounding error is
  /// allowed in it.
  private static Optional<String> compareRows(String path, JsonNode influx, JsonNode relais) {
    boolean agree =
        influx.size() == relais.size()
            && influx.path(0).equals(relais.path(0))
            && IntStream.range(1, influx.size())
                .allMatch(i -> isClose(influx.path(i), relais.path(i)));
    return agree ? Optional.empty() : Optional.of(describe(path, influx, relais));
  }

  private static boolean isClose(JsonNode influx, JsonNode relais) {
    if (!influx.isNumber() || !relais.isNumber()) {
      return influx.equals(relais);
    }
    return Math.abs(influx.doubleValue() - relais.doubleValue())
        <= ABSOLUTE_ERROR_MAX + RELATIVE_ERROR_MAX * Math.abs(influx.doubleValue());
  }

  private static String describe(String path, JsonNode influx, JsonNode relais) {
    return "%s: InfluxDB %s, Relais %s".formatted(path, excerpt(influx), excerpt(relais));
  }

  private static String excerpt(JsonNode node) {
    String json = node.isMissingNode() ? "nothing" : node.toString();
    return json.length() <= EXCERPT_CHARACTERS_MAX
        ? json
        : json.substring(0, EXCERPT_CHARACTERS_MAX) + "...";
  }
}
