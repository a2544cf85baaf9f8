package io.relais.features.telemetry.stream;

import static java.util.Objects.requireNonNull;

import io.relais.rules.sink.StreamBatch;
import io.relais.spi.Batch;
import io.relais.spi.Point;
import io.relais.spi.Sink;
import io.relais.storage.StreamBlock;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The rejections that a sink has reported for one batch.
///
/// Owner: the thread that writes the batch, and then the thread that reads the sink's messages from
/// the store.
final class BatchResult implements Sink.Rejections {
  /// A message that the sink has refused.
  ///
  /// @param accepted the points of the message that the sink has stored nevertheless
  record Refusal(StreamBlock.Entry entry, String reason, List<Point> accepted) {}

  private final Batch batch;
  private final Runnable onFirstRefusal;
  private final IdentityHashMap<Point, Batch.Entry> origins = new IdentityHashMap<>();
  private final Map<Long, Map.Entry<Batch.Entry, String>> refusals =
      new TreeMap<>(); // each refused message and its reason, by offset
  private final Set<Point> refusedPoints = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Set<Long> refusedWhole = new HashSet<>(); // offsets
  long rejected;
  long refused; // the part of `rejected` that was reported with refuse(), and so may be retried
  @Nullable String reason;

  BatchResult(Batch batch, Runnable onFirstRefusal) {
    this.batch = batch;
    this.onFirstRefusal = onFirstRefusal;
  }

  @Override
  public void add(int points, String rejectionReason) {
    rejected += points;
    reason = rejectionReason;
  }

  @Override
  public void refuse(Batch.Entry message, String refusalReason) {
    refusedWhole.add(message.offset());
    note(message, refusalReason);
  }

  @Override
  public void refuse(Point point, String refusalReason) {
    if (origins.isEmpty()) {
      batch
          .entries()
          .forEach(entry -> entry.points().forEach(entryPoint -> origins.put(entryPoint, entry)));
    }
    note(requireNonNull(origins.get(point), "The point is not of this batch"), refusalReason);
    refusedPoints.add(point);
  }

  private void note(Batch.Entry message, String refusalReason) {
    if (refused == 0) {
      onFirstRefusal.run();
    }
    add(1, refusalReason);
    refused++;
    refusals.putIfAbsent(message.offset(), Map.entry(message, refusalReason));
  }

  @Nullable String firstRefusal() {
    return refusals.values().stream().findFirst().map(Map.Entry::getValue).orElse(null);
  }

  /// Returns how many of the batch's points the sink has stored. A message that is refused as a
  /// whole counts with all its points, because all of them are retried.
  long accepted(int points) {
    long retried = 0;
    for (Map.Entry<Batch.Entry, String> refusal : refusals.values()) {
      Batch.Entry message = refusal.getKey();
      retried += Math.max(1, message.points().size() - acceptedOf(message).size());
    }
    return Math.max(0, points - retried - (rejected - refused));
  }

  /// Returns the refused messages, in the order of their offsets.
  List<Refusal> refusals() {
    return refusals.values().stream()
        .map(
            refusal ->
                new Refusal(
                    ((StreamBatch.Recorded) refusal.getKey()).stored(),
                    refusal.getValue(),
                    acceptedOf(refusal.getKey())))
        .toList();
  }

  private List<Point> acceptedOf(Batch.Entry message) {
    return refusedWhole.contains(message.offset())
        ? List.of()
        : message.points().stream().filter(point -> !refusedPoints.contains(point)).toList();
  }
}
