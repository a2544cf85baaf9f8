package io.relais.features.telemetry.imports;

import io.relais.api.RulePreview;
import io.relais.spi.Point;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/// Converts points to the rows that the preview of an import or a rule shows.
public final class ShownPoints {
  /// A preview omits further points once it has reached this many tags and fields.
  private static final int VALUES_MAX = 200;

  private ShownPoints() {}

  public static List<RulePreview.Row> rows(List<Point> points) {
    List<RulePreview.Row> rows = new ArrayList<>();
    for (int values = 0; rows.size() < points.size() && values < VALUES_MAX; ) {
      Point point = points.get(rows.size());
      Map<String, JsonNode> fields = new LinkedHashMap<>();
      point.fields().forEach(field -> fields.put(field.name(), value(field)));
      rows.add(
          new RulePreview.Row(Instant.EPOCH.plusNanos(point.timeNanos()), point.tags(), fields));
      values += point.tags().size() + fields.size();
    }
    return rows;
  }

  private static JsonNode value(Point.Field field) {
    JsonNodeFactory nodes = JsonNodeFactory.instance;
    if (field.text() != null) {
      return nodes.stringNode(field.text());
    }
    return field.integer() == null
        ? nodes.numberNode(field.number())
        : nodes.numberNode(field.integer());
  }
}
