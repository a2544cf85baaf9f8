package io.relais.cli.ctl;

import io.relais.api.ApiClient;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// Explains why a query for stored time series data returned nothing, and lists the measurements,
/// fields or tags that exist instead.
final class EmptyQuery {
  private static final int NAMES_MAX = 30;

  private EmptyQuery() {}

  static String reason(ApiClient api, String measurement, String field, HistoryCommands.Tags tags)
      throws IOException {
    JsonNode all = Lists.all(api, HistoryCommands.PATH + "measurements", Map.of());
    List<String> names = distinctStrings(all.valueStream().map(item -> item.get("name")));
    if (!names.contains(measurement)) {
      return describeMissing("the history", "measurement", measurement, names);
    }
    JsonNode found = all.get(names.indexOf(measurement));
    List<String> fields =
        distinctStrings(
            Stream.of("fields", "textFields").flatMap(kind -> found.get(kind).valueStream()));
    if (!fields.contains(field)) {
      return describeMissing(measurement, "field", field, fields);
    }
    List<String> known = distinctStrings(found.get("tags").valueStream());
    for (String tag : tags.tags) {
      String name = tag.split(":", 2)[0];
      if (!known.contains(name)) {
        return describeMissing(measurement, "tag", name, known);
      }
    }
    String series = tags.addTo(HistoryCommands.PATH + "series");
    return Lists.first(api, series, Map.of("measurement", measurement), 1).items().isEmpty()
        ? "no series has these tags; see 'relais ctl history series %s'".formatted(measurement)
        : "there are no values in this time range; see 'relais ctl history latest %s'"
            .formatted(measurement);
  }

  private static List<String> distinctStrings(Stream<JsonNode> nodes) {
    return nodes.map(JsonNode::asString).distinct().toList();
  }

  private static String describeMissing(
      String owner, String kind, String requested, List<String> known) {
    // Devices choose these names, so remove control characters before printing them.
    String listed =
        known.stream().limit(NAMES_MAX).collect(Collectors.joining(", ")).replaceAll("\\p{C}", "?");
    return "%s has no %s '%s'; it has %s%s"
        .formatted(
            owner,
            kind,
            requested,
            known.isEmpty() ? "none" : listed,
            known.size() > NAMES_MAX ? " and more" : "");
  }
}
