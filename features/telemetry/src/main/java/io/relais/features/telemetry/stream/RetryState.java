package io.relais.features.telemetry.stream;

import io.relais.formats.Sha256;
import io.relais.spi.Point;
import io.relais.storage.SetAsideMessage;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// What a sink keeps with a set-aside message. Each retry parses the message with the current data
/// rule, so that a corrected rule takes effect.
///
/// @param delivered the hashes of the message's points that the server has accepted, and must not
///   get again
/// @param births the Sparkplug metric definitions that the message needs, by the topic of the birth
///   message. The store forgets them when the device sends other definitions
record RetryState(Set<Long> delivered, Map<String, String> births) {
  boolean isDelivered(Point point) {
    return !delivered.isEmpty() && delivered.contains(hash(point));
  }

  RetryState plus(Collection<Point> accepted) {
    Set<Long> all = new TreeSet<>(delivered);
    accepted.forEach(point -> all.add(hash(point)));
    return new RetryState(all, births);
  }

  private static long hash(Point point) {
    var bytes = new ByteWriter(256).u8(point.timeNanos()).variable(point.tags().size());
    point.tags().forEach((name, value) -> bytes.sized(name).sized(value));
    for (Point.Field field : point.fields()) {
      bytes.sized(field.name()).sized(String.valueOf(field.text()));
      bytes.u8(field.integer() == null ? Double.doubleToLongBits(field.number()) : field.integer());
    }
    return new ByteReader(Sha256.of(bytes.copy())).u8();
  }

  byte[] bytes() {
    if (delivered.isEmpty() && births.isEmpty()) {
      return SetAsideMessage.NO_STATE;
    }
    var to = new ByteWriter(64).variable(delivered.size());
    delivered.forEach(to::u8);
    births.forEach((topic, metrics) -> to.sized(topic).sized(metrics));
    return to.copy();
  }

  static RetryState read(byte[] bytes) {
    var from = new ByteReader(bytes);
    var state = new RetryState(new TreeSet<>(), new TreeMap<>());
    for (int left = from.isAtEnd() ? 0 : from.variableInt(); left > 0; left--) {
      state.delivered.add(from.u8());
    }
    while (!from.isAtEnd()) {
      state.births.put(from.string(), from.string());
    }
    return state;
  }
}
