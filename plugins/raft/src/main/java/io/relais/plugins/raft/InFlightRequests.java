package io.relais.plugins.raft;

import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/// The requests that a [Sender] has written to one connection and that the follower has not yet
/// responded to.
///
/// Owner: guarded by this object's lock. Nothing blocks while holding the monitor.
final class InFlightRequests {
  /// The value of `firstEntry` for a request without entries.
  static final long NO_ENTRY = -1;

  static final int APPENDS_MAX = 8;
  private static final int BYTES_MAX = 1 << 20;

  /// The number of unconfirmed bytes that can be written without blocking, because they fit into
  /// the socket's buffer.
  private static final int BUFFERED_BYTES = 16 << 10;

  private static final long SILENCE_MILLIS = 4_000;
  private static final int SLOWEST_BYTES_PER_MILLI = 20;

  /// @param end the total number of bytes written to the connection, up to and including this
  ///   request
  private record Request(long firstEntry, long end) {}

  private final Map<Long, Request> requests = new HashMap<>();
  private int appends; // number of in-flight requests that contain entries
  private long written;
  private long read; // bytes that the follower is known to have read
  private long silentSinceMillis;
  private boolean hasResponded;
  private boolean matches;

  synchronized void onRequest(long call, long firstEntry, int bytes, long nowMillis) {
    if (requests.isEmpty()) {
      silentSinceMillis = nowMillis;
    }
    written += bytes;
    requests.put(call, new Request(firstEntry, written));
    appends += firstEntry == NO_ENTRY ? 0 : 1;
  }

  synchronized void onNotice(int bytes) {
    written += bytes;
  }

  /// Records a response. If the follower has rejected the request, it will also reject the later
  /// ones, so all in-flight requests are discarded.
  ///
  /// @return the index of the request's first entry, or empty if the request was already discarded
  synchronized OptionalLong onResponse(long call, boolean isAccepted, long nowMillis) {
    silentSinceMillis = nowMillis;
    hasResponded = true;
    Request request = requests.remove(call);
    if (request == null) {
      return OptionalLong.empty();
    }
    read = Math.max(read, request.end);
    appends -= request.firstEntry == NO_ENTRY ? 0 : 1;
    matches = isAccepted;
    if (!isAccepted) {
      requests.clear();
      appends = 0;
    }
    return OptionalLong.of(request.firstEntry);
  }

  /// Whether the follower's last response was an acceptance.
  synchronized boolean matches() {
    return matches;
  }

  synchronized boolean hasEntries() {
    return appends > 0;
  }

  /// Returns the index of the first unconfirmed entry, where the next connection must start.
  /// Returns empty if the next connection can continue after all written entries.
  synchronized OptionalLong firstEntry() {
    return requests.values().stream()
        .mapToLong(Request::firstEntry)
        .filter(index -> index != NO_ENTRY)
        .min();
  }

  synchronized boolean hasRoom() {
    return appends == 0
        ? hasResponded
        : matches && appends < APPENDS_MAX && written - read < BYTES_MAX;
  }

  /// Whether all unconfirmed bytes fit into the socket's buffer, so that a write does not block.
  synchronized boolean fitsBuffer() {
    return written - read <= BUFFERED_BYTES;
  }

  /// Whether the follower has not responded for too long. This timeout is needed because, after a
  /// network partition, TCP can wait for minutes before it retransmits.
  synchronized boolean isOverdue(long nowMillis) {
    return !requests.isEmpty()
        && nowMillis - silentSinceMillis
            > SILENCE_MILLIS + (written - read) / SLOWEST_BYTES_PER_MILLI;
  }
}
