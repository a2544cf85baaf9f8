package io.relais.broker.loop;

import io.netty.util.internal.PlatformDependent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;

/// The off-heap memory that Netty uses for sockets, mostly for data that clients have not read yet.
/// When usage exceeds half of the limit, unread data is reduced to a quarter of the limit, to leave
/// room for other clients.
///
/// Owner: the loop whose clients it closes.
public final class DirectMemory {
  private final Loop loop;
  private final Supplier<List<Outbox>> outboxes;
  private final long bytesMax;
  private final int loops;
  private boolean relieving;

  /// @param outboxes the outboxes of all clients of the loop
  /// @param memoryBytes the memory of the broker. It is the limit if the JVM allows more
  public DirectMemory(Loop loop, Supplier<List<Outbox>> outboxes, long memoryBytes, int loops) {
    this.loop = loop;
    this.outboxes = outboxes;
    this.bytesMax = Math.min(memoryBytes, PlatformDependent.maxDirectMemory());
    this.loops = loops;
  }

  public void onTick() {
    if (PlatformDependent.usedDirectMemory() > bytesMax / 2) {
      closeSlowReaders();
    }
  }

  /// Frees memory without waiting for the next tick if direct memory is nearly exhausted.
  void beforeAllocating() {
    if (PlatformDependent.usedDirectMemory() > bytesMax / 4 * 3) {
      relieveLater();
    }
  }

  /// Closes the slowest clients if direct memory is running out. This happens later, because the
  /// caller may be in the middle of a delivery.
  private void relieveLater() {
    if (!relieving) {
      relieving = true;
      loop.eventLoop().execute(this::closeSlowReaders);
    }
  }

  private void closeSlowReaders() {
    relieving = false;
    record Reader(Outbox outbox, long unsent, long progress) {}
    List<Reader> readers = new ArrayList<>();
    long unsent = 0;
    for (Outbox outbox : outboxes.get()) {
      long bytes = outbox.unsentBytes();
      if (bytes > 0) {
        readers.add(new Reader(outbox, bytes, outbox.progress()));
        unsent += bytes;
      }
    }
    readers.sort(Comparator.comparingLong(Reader::progress));
    long most = bytesMax / 4 / loops; // of each loop
    for (int i = 0; unsent > most; i++) {
      Reader slowest = readers.get(i);
      unsent -= slowest.unsent;
      slowest.outbox.crowdOut();
    }
  }
}
