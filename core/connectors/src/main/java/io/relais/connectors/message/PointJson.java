package io.relais.connectors.message;

import io.relais.spi.Point;
import java.io.StringWriter;
import java.time.Instant;
import java.util.List;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.json.JsonMapper;

/// Formats time series data points as JSON, in the same form for every sink.
public final class PointJson {
  private PointJson() {}

  public static String array(List<Point> points) {
    var text = new StringWriter();
    try (JsonGenerator json = JsonMapper.shared().createGenerator(text)) {
      json.writeStartArray();
      for (Point point : points) {
        write(point, json.writeStartObject());
        json.writeEndObject();
      }
      json.writeEndArray();
    }
    return text.toString();
  }

  /// Writes a point as properties of the current JSON object.
  static void write(Point point, JsonGenerator json) {
    json.writeStringProperty("time", Instant.EPOCH.plusNanos(point.timeNanos()).toString());
    json.writeObjectPropertyStart("tags");
    point.tags().forEach(json::writeStringProperty);
    json.writeEndObject().writeObjectPropertyStart("fields");
    for (Point.Field field : point.fields()) {
      if (field.integer() != null) {
        json.writeNumberProperty(field.name(), field.integer());
      } else if (field.text() == null) {
        json.writeNumberProperty(field.name(), field.number());
      } else {
        json.writeStringProperty(field.name(), field.text());
      }
    }
    json.writeEndObject();
  }
}
