package io.relais.rules.rule;

import io.relais.formats.protobuf.Birth;
import io.relais.formats.protobuf.InvalidProtobufException;
import io.relais.formats.protobuf.Sparkplug;
import io.relais.rules.rule.Unreadable.Reason;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Decodes Sparkplug B payloads, using the birth messages of their devices.
final class SparkplugPayloads {
  private SparkplugPayloads() {}

  static Decoded read(Arrival arrival) throws Unreadable {
    Sparkplug payload;
    try {
      payload = Sparkplug.read(arrival.message().payload());
    } catch (InvalidProtobufException e) {
      throw new Unreadable(
          Reason.INVALID_PAYLOAD,
          "The payload cannot be read as Sparkplug B: " + e.getMessage() + ".");
    }
    Map<String, @Nullable Object> metrics = new LinkedHashMap<>();
    List<Reading> readings = new ArrayList<>();
    Unreadable problem = null;
    var budget = new Trees.Budget();
    for (Birth.Value metric : birth(arrival).values(payload)) {
      budget.count(0);
      metrics.put(metric.name(), metric.value());
      if (metric.isKnown()) {
        readings.add(
            new Reading(
                metric.millis() == 0 ? null : Long.toString(metric.millis()),
                Map.of(),
                metric.name(),
                metric.value()));
      } else if (problem == null) {
        problem =
            new Unreadable(
                Reason.NO_BIRTH,
                "No known birth message defines the metric \""
                    + metric.name()
                    + "\". Request a rebirth from the edge node, or reconnect it. If the limit-reached"
                    + " alarm reports sparkplug-births, increase the heap size first.");
      }
    }
    Map<String, Object> tree = new LinkedHashMap<>();
    if (payload.millis() != 0) {
      tree.put("timestamp", payload.millis());
    }
    tree.put("metrics", metrics);
    if (payload.sequence() >= 0) {
      tree.put("seq", payload.sequence());
    }
    return new Decoded(Format.SPARKPLUG, tree, readings, problem);
  }

  private static Birth birth(Arrival arrival) {
    String topic = Sparkplug.topicOf("BIRTH", arrival.topic());
    return new Birth(topic == null ? "" : arrival.births().apply(topic));
  }
}
