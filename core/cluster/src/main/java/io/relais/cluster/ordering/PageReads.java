package io.relais.cluster.ordering;

import io.relais.cluster.ordering.Requests.Read;
import io.relais.cluster.ordering.Requests.Request;
import io.relais.storage.State;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// Throttles the reads of queued, replayed and retained messages, so that their results (pages)
/// need little memory even if all clients read at once. A page counts against the limit only until
/// the event loop that requested it has handled it, so no read has to wait for a client.
///
/// Owner: the applier. Any thread may call [#release]. Limits: [#BYTES_MAX], plus one page.
public final class PageReads {
  /// The limit for the total size of the pages that have been read, but not yet handled by their
  /// loops. It is small, so that pages are short-lived and the garbage collector rarely has to copy
  /// them.
  public static final long BYTES_MAX = 512 << 10;

  private final ArrayDeque<Read<?>> deferred = new ArrayDeque<>();
  private final AtomicLong bytes = new AtomicLong();
  private final Runnable wakeApplier;
  private volatile boolean hasDeferred;

  PageReads(Runnable wakeApplier) {
    this.wakeApplier = wakeApplier;
  }

  /// Whether the memory limit allows another page of messages to be passed to an event loop.
  boolean hasRoom() {
    return bytes.get() < BYTES_MAX;
  }

  /// Defers the read if the limit is reached or other reads are already waiting.
  ///
  /// @return whether the read must wait for [#readDeferred]
  boolean defers(Read<?> read) {
    if (deferred.isEmpty() && hasRoom()) {
      return false;
    }
    deferred.add(read);
    hasDeferred = true;
    return true;
  }

  /// Executes deferred reads while there is room.
  ///
  /// @return the reads that were executed
  List<Request> readDeferred(State state) {
    if (deferred.isEmpty()) {
      return List.of();
    }
    List<Request> done = new ArrayList<>();
    while (!deferred.isEmpty() && hasRoom()) {
      Read<?> read = deferred.remove();
      read.evaluate(state);
      done.add(read);
    }
    hasDeferred = !deferred.isEmpty();
    return done;
  }

  void charge(long pageBytes) {
    bytes.addAndGet(pageBytes);
  }

  void release(long pageBytes) {
    if (bytes.addAndGet(-pageBytes) < BYTES_MAX && hasDeferred) {
      wakeApplier.run();
    }
  }
}
