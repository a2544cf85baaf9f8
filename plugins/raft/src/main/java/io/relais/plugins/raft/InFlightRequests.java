package io.relais.plugins.raft;

import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/// What a [Sender] has written to one connection, and the follower has not answered.
///
/// Owner: its monitor, under which nothing waits.
final class InFlightRequests {
  /// Stands for the first entry of a request that has none.
  static final long NO_ENTRY = -1;

  static final int APPENDS_MAX = 8;
  private static final int BYTES_MAX = 1 << 20;

  /// Less than the buffer of a socket.
  private static final int BUFFERED_BYTES = 16 << 10;

  private static final long SILENCE_MILLIS = 4_000;
  private static final int SLOWEST_BYTES_PER_MILLI = 20;

  /// @param end the bytes of the connection, up to and including this request
  private record Request(long firstEntry, long end) {}

  private final Map<Long, Request> requests = new HashMap<>();
  private int appends; // requests with entries
  private long written;
  private long read; // by the follower
  private long silentSinceMillis;
  private boolean isHeard;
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

  /// After a refusal, the requests behind it will be refused too, so they are forgotten.
  ///
  /// @return the first entry of the request; empty: it was forgotten
  synchronized OptionalLong onAnswer(long call, boolean isAccepted, long nowMillis) {
    silentSinceMillis = nowMillis;
    isHeard = true;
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

  /// Whether the follower has accepted the last request that it has answered.
  synchronized boolean matches() {
    return matches;
  }

  synchronized boolean hasEntries() {
    return appends > 0;
  }

  /// Where the next connection must begin; empty: behind all that was written.
  synchronized OptionalLong firstEntry() {
    return requests.values().stream()
        .mapToLong(Request::firstEntry)
        .filter(index -> index != NO_ENTRY)
        .min();
  }

  synchronized boolean hasRoom() {
    return appends == 0 ? isHeard : matches && appends < APPENDS_MAX && written - read < BYTES_MAX;
  }

  /// Whether the socket takes all of it without blocking.
  synchronized boolean fitsBuffer() {
    return written - read <= BUFFERED_BYTES;
  }

  /// After a partition, TCP can wait for minutes before it tries again.
  synchronized boolean isOverdue(long nowMillis) {
    return !requests.isEmpty()
        && nowMillis - silentSinceMillis
            > SILENCE_MILLIS + (written - read) / SLOWEST_BYTES_PER_MILLI;
  }
}
