package io.relais.admin.monitor;

import static java.util.Objects.requireNonNull;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.relais.node.feature.Meters;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// Keeps a Micrometer registry in sync with the metrics that plugins and other parts of the node
/// report, by adding new meters and removing meters that are no longer reported.
///
/// Owner: guarded by this object's lock.
final class ReportedMeters {
  private record Id(String name, Tags tags) {}

  private record Registered(Meter meter, AtomicLong value) {}

  private final MeterRegistry registry;
  private final Consumer<Meters> source;
  private final Map<Id, Registered> meters = new HashMap<>();

  ReportedMeters(MeterRegistry registry, Consumer<Meters> source) {
    this.registry = registry;
    this.source = source;
  }

  synchronized void refresh() {
    Set<Id> gone = new HashSet<>(meters.keySet());
    source.accept(
        (type, name, description, value, tags) -> {
          var id = new Id("relais." + name, Tags.of(tags));
          gone.remove(id);
          meters
              .computeIfAbsent(id, unused -> register(type, id, description, value))
              .value
              .set(value);
        });
    gone.forEach(id -> registry.remove(requireNonNull(meters.remove(id)).meter));
  }

  private Registered register(Meters.Type type, Id id, String description, long first) {
    var value = new AtomicLong(first);
    Meter meter =
        switch (type) {
          case COUNTER ->
              FunctionCounter.builder(id.name, value, AtomicLong::get)
                  .description(description)
                  .tags(id.tags)
                  .register(registry);
          case GAUGE ->
              Gauge.builder(id.name, value, AtomicLong::get)
                  .description(description)
                  .tags(id.tags)
                  .register(registry);
        };
    return new Registered(meter, value);
  }
}
