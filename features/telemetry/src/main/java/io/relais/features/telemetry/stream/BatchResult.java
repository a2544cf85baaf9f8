package io.relais.features.telemetry.stream;

import static java.util.Objects.requireNonNull;

import io.relais.rules.Failures;
import io.relais.spi.Batch;
import io.relais.spi.Point;
import io.relais.spi.Sink;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The rejections that a sink has reported for one batch.
///
/// Owner: the thread that writes the batch, and then the thread that reads the sink's messages from
/// the store.
final class BatchResult implements Sink.Rejections {
  private final Batch batch;
  private final IdentityHashMap<Point, Batch.Entry> origins = new IdentityHashMap<>();
  private final Map<Long, Map.Entry<Batch.Entry, String>> refusals =
      new LinkedHashMap<>(); // each refused message and its reason, by offset
  long rejected;
  long refused; // the part of `rejected` that was reported with refuse(), and so may be retried
  @Nullable String reason;

  BatchResult(Batch batch) {
    this.batch = batch;
  }

  @Override
  public void add(int points, String rejectionReason) {
    rejected += points;
    reason = rejectionReason;
  }

  @Override
  public void refuse(Batch.Entry message, String refusalReason) {
    add(1, refusalReason);
    refused++;
    refusals.putIfAbsent(message.offset(), Map.entry(message, refusalReason));
  }

  @Override
  public void refuse(Point point, String refusalReason) {
    if (origins.isEmpty()) {
      batch
          .entries()
          .forEach(entry -> entry.points().forEach(entryPoint -> origins.put(entryPoint, entry)));
    }
    refuse(requireNonNull(origins.get(point), "The point is not of this batch"), refusalReason);
  }

  @Nullable String firstRefusal() {
    return refusals.values().stream().findFirst().map(Map.Entry::getValue).orElse(null);
  }

  void keepIn(Failures failures) {
    for (var refusal : refusals.values()) {
      var message = refusal.getKey().message();
      failures.onRefused(message.topic(), message.payload(), refusal.getValue());
    }
  }
}
