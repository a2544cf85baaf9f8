package io.relais.cluster.time;

import io.relais.cluster.state.Generation;
import io.relais.storage.Command;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Converts between the store's clock ("log time"), which never runs backwards, and this node's
/// system clock. The two differ once the system clock has been set forward or back, so every
/// timestamp of the store that a user sees or enters must be converted here.
///
/// Owner: any thread may convert times, without a lock. One thread calls [#update] and [#unsaved].
public final class CalendarTime {
  private static final Logger LOG = LoggerFactory.getLogger(CalendarTime.class);
  private static final String DOCUMENT_ID = "clock-offsets";

  /// If reading both clocks takes longer than this, the thread was paused, and the measured offset
  /// is not reliable.
  private static final long READING_MILLIS_MAX = 100;

  /// @param checkedMillis when the store's clock was last compared with the system clock, as a time
  ///   on the store's clock
  private record Known(ClockOffsets offsets, long checkedMillis) {}

  private final InstantSource clock;
  private final LongSupplier logTime;
  private final Supplier<Map<String, String>> documents;
  private final String documentId;
  private volatile Known known;

  /// @param documents supplies the store's `installation` collection, in which each node saves its
  ///   clock offsets under its own key
  /// @param clusterNode the name of this node in a cluster. Null for a single node, whose name can
  ///   change and therefore cannot be part of that key
  /// @param startMillis the time on the store's clock when the node started
  public CalendarTime(
      InstantSource clock,
      LongSupplier logTime,
      Supplier<Map<String, String>> documents,
      @Nullable String clusterNode,
      long startMillis) {
    this.clock = clock;
    this.logTime = logTime;
    this.documents = documents;
    this.documentId = clusterNode == null ? DOCUMENT_ID : DOCUMENT_ID + "-" + clusterNode;
    long offsetMillis = clock.millis() - logTime.getAsLong();
    ClockOffsets stored = restore(documents.get(), documentId, offsetMillis);
    this.known = new Known(stored.afterStart(startMillis, offsetMillis), startMillis);
  }

  /// Loads this node's stored offsets. A node without offsets of its own, such as a new member of a
  /// cluster, copies the offsets of a node whose clock agrees with its own.
  private static ClockOffsets restore(Map<String, String> documents, String id, long offsetMillis) {
    String stored = documents.get(id);
    if (stored != null) {
      return parse(id, stored);
    }
    return documents.entrySet().stream()
        .filter(document -> document.getKey().startsWith(DOCUMENT_ID))
        .map(document -> parse(document.getKey(), document.getValue()))
        .filter(offsets -> offsets.matches(offsetMillis))
        .findFirst()
        .orElse(ClockOffsets.NONE);
  }

  private static ClockOffsets parse(String id, String text) {
    try {
      return ClockOffsets.parse(text);
    } catch (IllegalArgumentException e) {
      LOG.warn(
          "Ignoring the invalid document {}/{}, so times from before this start may be shown incorrectly: {}",
          Generation.COLLECTION,
          id,
          e.getMessage());
      return ClockOffsets.NONE;
    }
  }

  /// Converts a past or future time on the store's clock to system time.
  public Instant toInstant(long logTimeMillis) {
    return Instant.ofEpochMilli(logTimeMillis).plusMillis(check().offsets.millisAt(logTimeMillis));
  }

  /// Returns the time on the store's clock at which the system clock will show the given time,
  /// unless the system clock is set forward or back before then.
  public long toLogTimeMillis(Instant time) {
    return time.toEpochMilli() - check().offsets.currentMillis();
  }

  /// The time of the system clock, in whole milliseconds.
  public Instant now() {
    return Instant.ofEpochMilli(clock.millis());
  }

  /// Checks whether the system clock was stepped (set forward or back), and records the step.
  /// Conversions take a step into account immediately, but this method must be called regularly to
  /// establish when the step happened.
  ///
  /// @return the size of the step since the last call, or zero if there was none. A negative value
  ///   means that the clock was set back
  public Duration update() {
    long before = known.offsets.currentMillis();
    Known checked = check();
    known = checked;
    return Duration.ofMillis(checked.offsets.currentMillis() - before);
  }

  private Known check() {
    Known last = known;
    long nowMillis = logTime.getAsLong();
    long offsetMillis = clock.millis() - nowMillis;
    if (last.offsets.matches(offsetMillis)) {
      return new Known(last.offsets, nowMillis);
    }
    return logTime.getAsLong() - nowMillis > READING_MILLIS_MAX
        ? last
        : new Known(last.offsets.afterStep(last.checkedMillis + 1, offsetMillis), nowMillis);
  }

  /// Returns the command that saves the offsets between the system clock and the store's clock for
  /// later runs, or null if the saved offsets are up to date. A node whose system clock was never
  /// set forward or back saves nothing.
  public @Nullable Command unsaved() {
    String text = known.offsets.format();
    return text.equals(documents.get().getOrDefault(documentId, ""))
        ? null
        : new Command.PutDocument(Generation.COLLECTION, documentId, false, text);
  }
}
