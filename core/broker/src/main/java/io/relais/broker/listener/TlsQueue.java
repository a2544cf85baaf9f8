package io.relais.broker.listener;

import io.netty.channel.EventLoop;
import io.relais.broker.access.HeldMemory;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Gives the TLS clients of a loop their turns, and has their answers computed on another thread,
/// so that connected clients do not wait for that.
///
/// Only clients that have sent a whole record wait here, and a turn ends with the answer. So silent
/// or slow clients do not block others.
///
/// Owner: the event loop. Limits: [#COMPUTING_MAX] answers at once. If many clients wait, the
/// [ConnectionAcceptor] accepts no more. Their first bytes count as memory of clients before login.
final class TlsQueue {
  static final int COMPUTING_MAX = 8;

  /// The time between turns while the clients that had theirs pile up before login. More of them
  /// would crowd those out, and a full stop would let clients that never finish lock all others
  /// out.
  static final long CROWDED_PAUSE_MILLIS = 10;

  private final EventLoop loop;
  private final Executor threads;
  private final HeldMemory strangers;
  private final IntConsumer waitingChanged;
  private final SequencedSet<Runnable> waiting = new LinkedHashSet<>();
  private int computing;
  private boolean isScheduled;

  /// @param waitingChanged learns by how much the number of waiting clients changes
  TlsQueue(EventLoop loop, Executor threads, HeldMemory strangers, IntConsumer waitingChanged) {
    this.loop = loop;
    this.threads = threads;
    this.strangers = strangers;
    this.waitingChanged = waitingChanged;
  }

  /// @param turn may call [#compute]. It never runs at once, because the end of the connection may
  ///   be the next thing to read
  void add(Runnable turn) {
    waiting.add(turn);
    waitingChanged.accept(1);
    schedule();
  }

  void remove(Runnable turn) {
    if (waiting.remove(turn)) {
      waitingChanged.accept(-1);
    }
  }

  private void schedule() {
    if (!isScheduled && canGiveTurn()) {
      isScheduled = true;
      long pause = strangers.isHalfFull() ? CROWDED_PAUSE_MILLIS : 0;
      var unused = loop.schedule(this::giveTurns, pause, TimeUnit.MILLISECONDS);
    }
  }

  private boolean canGiveTurn() {
    return computing < COMPUTING_MAX && !waiting.isEmpty();
  }

  private void giveTurns() {
    isScheduled = false;
    while (canGiveTurn()) {
      Runnable turn = waiting.getFirst();
      remove(turn);
      turn.run();
      if (strangers.isHalfFull()) {
        break;
      }
    }
    schedule();
  }

  /// @param callback runs on the loop, with null if the work has failed
  void compute(Supplier<@Nullable ServerHello> work, Consumer<@Nullable ServerHello> callback) {
    computing++;
    threads.execute(
        () -> {
          ServerHello answer = null;
          try {
            answer = work.get();
          } finally {
            handBack(answer, callback);
          }
        });
  }

  private void handBack(@Nullable ServerHello answer, Consumer<@Nullable ServerHello> callback) {
    if (!loop.isShuttingDown()) {
      loop.execute(
          () -> {
            computing--;
            schedule();
            callback.accept(answer);
          });
    }
  }
}
