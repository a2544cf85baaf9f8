package io.relais.features.telemetry.imports;

import io.relais.spi.Point;
import io.relais.storage.Message;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Encodes imported points as a message that is stored among the MQTT messages that a data rule
/// records. Its topic begins with `$`, and no rule's filter matches it, so a client cannot forge
/// such a message by publishing. The encoding is part of the store's format.
public final class ImportedPoints {
  private static final String TOPIC = "$import";
  private static final String REPLACING_TOPIC = "$replace"; // since cluster format 5
  private static final int NUMBER = 0;
  private static final int INTEGER = 1;
  private static final int TEXT = 2;
  private static final int BOOLEAN = 3; // since cluster format 6

  private ImportedPoints() {}

  static void write(Point point, ByteWriter to) {
    to.u8(point.timeNanos()).variable(point.tags().size());
    point.tags().forEach((name, value) -> to.sized(name).sized(value));
    to.variable(point.fields().size());
    for (Point.Field field : point.fields()) {
      to.sized(field.name());
      if (field.text() != null) {
        to.u1(TEXT).sized(field.text());
      } else if (field.isBoolean()) {
        to.u1(BOOLEAN).u1((int) field.number());
      } else if (field.integer() != null) {
        to.u1(INTEGER).u8(field.integer());
      } else {
        to.u1(NUMBER).u8(Double.doubleToLongBits(field.number()));
      }
    }
  }

  static Message message(ByteWriter points, boolean replaces) {
    return Message.of(replaces ? REPLACING_TOPIC : TOPIC, points.copy(), 1, false);
  }

  public static boolean isIn(Message message) {
    return message.topic().equals(TOPIC) || replacesValues(message);
  }

  /// Whether the points replace stored values.
  public static boolean replacesValues(Message message) {
    return message.topic().equals(REPLACING_TOPIC);
  }

  public static List<Point> read(Message message) {
    return read(message.payload());
  }

  static List<Point> read(byte[] encoded) {
    List<Point> points = new ArrayList<>();
    for (var from = new ByteReader(encoded); !from.isAtEnd(); ) {
      var point = new Point(from.u8(), new TreeMap<>(), new ArrayList<>());
      for (int left = from.variableInt(); left > 0; left--) {
        point.tags().put(from.string(), from.string());
      }
      for (int left = from.variableInt(); left > 0; left--) {
        String name = from.string();
        point
            .fields()
            .add(
                switch (from.u1()) {
                  case TEXT -> Point.Field.of(name, from.string());
                  case BOOLEAN -> Point.Field.ofBoolean(name, from.u1() != 0);
                  case INTEGER -> Point.Field.ofInteger(name, from.u8());
                  default -> Point.Field.of(name, Double.longBitsToDouble(from.u8()));
                });
      }
      points.add(point);
    }
    return points;
  }
}
