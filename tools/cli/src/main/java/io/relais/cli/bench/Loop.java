package io.relais.cli.bench;

import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// One event loop of the load generator, with its clients, its part of the schedule and its timing
/// histograms.
///
/// Owner: the loop, except for [#submit] and the histograms, which the main thread drains.
final class Loop {
  /// The minimum sleep time between scheduled messages. At high rates, a loop that woke up
  /// separately for each message would have no time left for sending.
  private static final long SLEEP_NANOS_MIN = 50_000;

  private static final int INCOMING_BYTES = 256 * 1024;
  private static final int SCRATCH_BYTES = 64;

  final Times latency = new Times();
  final Times acknowledgement = new Times();
  final Times connect = new Times();

  /// How long after their due time the generator handled messages. This delay is caused by the
  /// generator, not by the server.
  final Times delay = new Times();

  final Tally tally;

  /// The shared read buffer. It holds a connection's input until the packets in it are handled.
  final byte[] incoming = new byte[INCOMING_BYTES];

  /// A scratch buffer for encoding acks and the [Stamp] header of a payload.
  final byte[] scratch = new byte[SCRATCH_BYTES];

  private final int number;
  private final EventLoop events;
  private final LongSupplier clock;
  private final List<Connection> unflushed = new ArrayList<>();
  private boolean collecting;
  private long lastMessageNanos;
  private volatile boolean stopped;

  Loop(int number, EventLoop events, LongSupplier clock, Tally tally) {
    this.number = number;
    this.events = events;
    this.clock = clock;
    this.tally = tally;
  }

  EventLoop events() {
    return events;
  }

  int number() {
    return number;
  }

  long now() {
    return clock.getAsLong();
  }

  void submit(Runnable work) {
    events.execute(work);
  }

  /// Calls `sink` for each of this loop's scheduled messages or connection attempts when it is due.
  /// Does not block: the method reschedules itself until the schedule ends.
  ///
  /// @param onEnd called after the last call to `sink`, or after [#stop]
  void onDrive(Pace pace, Pace.Sink sink, long startNanos, Runnable onEnd) {
    collecting = true;
    long next = stopped ? -1 : pace.advance(now() - startNanos, sink);
    collecting = false;
    for (Connection connection : unflushed) {
      connection.flush();
    }
    unflushed.clear();
    if (next < 0) {
      onEnd.run();
      return;
    }
    long wait = next - (now() - startNanos);
    Runnable again = () -> onDrive(pace, sink, startNanos, onEnd);
    if (wait <= 0) {
      events.execute(again);
    } else {
      events.schedule(again, Math.max(wait, SLEEP_NANOS_MIN), TimeUnit.NANOSECONDS);
    }
  }

  /// Stops running the schedule. May be called from any thread.
  void stop() {
    stopped = true;
  }

  /// Records the arrival of a message that is not part of the warm-up.
  ///
  /// @param timed whether to record the message's latency. False in the `offline` scenario, where
  ///   messages wait for their subscriber to return
  void onMessage(long dueNanos, boolean timed) {
    lastMessageNanos = now();
    if (timed) {
      latency.record(lastMessageNanos - dueNanos);
      if (lastMessageNanos < dueNanos) {
        tally.error("a message arrived before it was due: the clocks of the machines differ");
      }
    }
  }

  long lastMessageNanos() {
    return lastMessageNanos;
  }

  /// Flushes the connection. If [#onDrive] is sending a batch of scheduled messages, the flush is
  /// deferred until the end of that batch.
  void flushSoon(Connection connection) {
    if (collecting) {
      unflushed.add(connection);
    } else {
      connection.flush();
    }
  }
}
