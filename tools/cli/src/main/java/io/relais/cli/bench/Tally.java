package io.relais.cli.bench;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/// The benchmark's counters, which all event loops share. Warm-up messages are not counted, except
/// in `written` (sent) and `settled` (acknowledged or refused by the server).
///
/// Owner: any thread may increment. The sums are exact once the loops are idle.
final class Tally {
  /// The maximum number of error kinds. Further kinds are counted together as "other errors".
  private static final int ERROR_KINDS_MAX = 40;

  final LongAdder ready = new LongAdder();
  final LongAdder connected = new LongAdder();
  final LongAdder connectionsFailed = new LongAdder();
  final LongAdder connectionsLost = new LongAdder();

  /// The number of connections that were replaced by a new connection with the same client ID.
  /// `takenOver` counts how many of the replaced connections the server then closed.
  final LongAdder superseded = new LongAdder();

  final LongAdder takenOver = new LongAdder();
  final LongAdder visits = new LongAdder();

  /// Connections that closed after having been established.
  final LongAdder closed = new LongAdder();

  final LongAdder subscriptionsFailed = new LongAdder();
  final LongAdder sent = new LongAdder();

  /// Messages sent, including the warm-up.
  final LongAdder written = new LongAdder();

  final LongAdder settled = new LongAdder();
  final LongAdder acknowledged = new LongAdder();
  final LongAdder refused = new LongAdder();
  final LongAdder received = new LongAdder();
  final LongAdder duplicates = new LongAdder();
  final LongAdder reordered = new LongAdder();
  final LongAdder foreign = new LongAdder();
  final LongAdder heldBack = new LongAdder();
  private final ConcurrentHashMap<String, LongAdder> errors = new ConcurrentHashMap<>();

  void error(String kind) {
    String known =
        errors.size() < ERROR_KINDS_MAX || errors.containsKey(kind) ? kind : "other errors";
    errors.computeIfAbsent(known, _ -> new LongAdder()).increment();
  }

  Map<String, Long> errors() {
    Map<String, Long> sums = new TreeMap<>();
    errors.forEach((kind, count) -> sums.put(kind, count.sum()));
    return sums;
  }

  /// Returns a number that changes whenever anything happens, to detect when the run has gone idle.
  long activity() {
    return written.sum()
        + settled.sum()
        + received.sum()
        + duplicates.sum()
        + foreign.sum()
        + connected.sum()
        + closed.sum()
        + connectionsFailed.sum();
  }
}
