package io.relais.features.telemetry.database;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Limits the heap that concurrent write requests use for parsed lines and for the entries that
/// they queue. Their bodies have a budget of their own.
///
/// Owner: any thread that may block. Limits: an eighth of the heap.
public final class WriteMemory {
  /// The reserved memory of one request.
  public interface Share extends AutoCloseable {
    @Override
    void close();
  }

  private final int kibibytes;
  private final Semaphore free;
  private final Duration timeout;

  /// @param timeout how long a request waits for memory
  public WriteMemory(long heapBytes, Duration timeout) {
    this.timeout = timeout;
    kibibytes = Math.clamp(heapBytes / 8 >> 10, 1, Integer.MAX_VALUE);
    free = new Semaphore(kibibytes, true);
  }

  /// @param bodyBytes the size of the request's lines
  /// @throws IOException if other requests hold the memory for too long
  public Share reserve(long bodyBytes) throws IOException, InterruptedException {
    // A parsed line is many times as large as its text if it has many short names. A long line is
    // copied a few times, and neither it nor an entry is much larger than 1 MiB.
    long bytes = Math.min(24 * bodyBytes, 512 << 10) + 5 * Math.min(bodyBytes, 1 << 20);
    int needed = Math.clamp(bytes >> 10, 1, kibibytes);
    if (!free.tryAcquire(needed, timeout.toMillis(), TimeUnit.MILLISECONDS)) {
      throw new IOException("too many large writes are in progress");
    }
    return () -> free.release(needed);
  }
}
