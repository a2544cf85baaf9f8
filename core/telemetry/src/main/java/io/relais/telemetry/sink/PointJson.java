package io.relais.telemetry.sink;

import io.relais.spi.Point;
import java.time.Instant;
import tools.jackson.core.JsonGenerator;

/// A point as JSON, in the same form for every sink.
public final class PointJson {
  private PointJson() {}

  /// Writes the properties of a JSON object.
  public static void write(Point point, JsonGenerator json) {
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
