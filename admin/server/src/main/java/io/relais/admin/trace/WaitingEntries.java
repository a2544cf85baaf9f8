package io.relais.admin.trace;

import io.relais.api.Direction;
import io.relais.api.Encoding;
import io.relais.broker.trace.TimelineEntry;
import io.relais.rest.Payloads;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The queue of trace entries that have not been written to the trace's file yet.
///
/// Owner: loops add entries, and a single reader removes them. Limits: [#ENTRIES_MAX] entries and
/// [#BYTES_MAX] bytes. Further entries are dropped and counted.
public final class WaitingEntries implements Consumer<TimelineEntry> {
  private static final int ENTRIES_MAX = 10_000;
  private static final long BYTES_MAX = 8 << 20;
  // overhead per entry, in addition to its text and payload
  private static final int ENTRY_BYTES = 100;

  private final BlockingQueue<TimelineEntry> waiting = new ArrayBlockingQueue<>(ENTRIES_MAX);
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicLong dropped = new AtomicLong();

  @Override
  public void accept(TimelineEntry entry) {
    int size = size(entry);
    if (bytes.get() + size > BYTES_MAX || !waiting.offer(entry)) {
      dropped.incrementAndGet();
    } else {
      bytes.addAndGet(size);
    }
  }

  static int size(TimelineEntry entry) {
    byte[] payload = entry.payload();
    return ENTRY_BYTES + entry.text().length() + (payload == null ? 0 : payload.length);
  }

  /// @return the next entry, or null if none arrived within the timeout
  public @Nullable TimelineEntry next(long nanos) throws InterruptedException {
    TimelineEntry next = waiting.poll(nanos, TimeUnit.NANOSECONDS);
    if (next != null) {
      bytes.addAndGet(-size(next));
    }
    return next;
  }

  public boolean isEmpty() {
    return waiting.isEmpty();
  }

  public long dropped() {
    return dropped.get();
  }

  /// Converts a recorded packet or event to the format of the API.
  ///
  /// @param payloadBytesMax how many bytes of the payload to include, or 0 for none
  /// @param node the name of the node, or null if there is no cluster
  public static io.relais.api.TimelineEntry toApi(
      TimelineEntry entry, int payloadBytesMax, @Nullable String node) {
    byte[] given = payloadBytesMax == 0 ? null : entry.payload();
    Payloads.EncodedPayload payload =
        given == null
            ? null
            : Payloads.encode(
                given.length <= payloadBytesMax ? given : Arrays.copyOf(given, payloadBytesMax));
    String text = payload == null ? null : payload.payload();
    Encoding encoding = payload == null ? null : payload.encoding();
    return new io.relais.api.TimelineEntry(
        time(entry.micros()),
        entry.clientId(),
        entry.username(),
        entry.address(),
        switch (entry.direction()) {
          case IN -> Direction.IN;
          case OUT -> Direction.OUT;
          case NOTE -> Direction.NOTE;
        },
        entry.type() == null ? null : entry.type().name(),
        entry.bytes(),
        entry.packetId() == 0 ? null : entry.packetId(),
        entry.topic(),
        entry.text(),
        text,
        encoding,
        node);
  }

  public static Instant time(long micros) {
    return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
  }
}
