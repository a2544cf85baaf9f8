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

/// Queues the TLS clients of a loop for the expensive part of the handshake, the [ServerHello].
/// Each ServerHello is computed on another thread, so that connected clients do not have to wait
/// for it.
///
/// A client joins the queue only after it has sent its complete first TLS record, and the next
/// client starts as soon as a ServerHello is computed. So silent or slow clients do not block
/// others.
///
/// Owner: the event loop. Limits: [#COMPUTING_MAX] responses are computed at a time. If many
/// clients are waiting, the [ConnectionAcceptor] stops accepting. The first bytes of waiting
/// clients are charged to the memory budget for clients that have not logged in.
final class TlsQueue {
  static final int COMPUTING_MAX = 8;

  /// The pause between starting two handshakes while the memory budget for clients that have not
  /// logged in is half full. Starting them faster would fill the budget and evict clients that are
  /// in the middle of their handshake. Stopping completely would let clients that never finish lock
  /// out all others.
  static final long CROWDED_PAUSE_MILLIS = 10;

  private final EventLoop loop;
  private final Executor threads;
  private final HeldMemory strangers;
  private final IntConsumer waitingChanged;
  private final SequencedSet<Runnable> waiting = new LinkedHashSet<>();
  private int computing;
  private boolean isScheduled;

  /// @param waitingChanged receives each change in the number of waiting clients
  TlsQueue(EventLoop loop, Executor threads, HeldMemory strangers, IntConsumer waitingChanged) {
    this.loop = loop;
    this.threads = threads;
    this.strangers = strangers;
    this.waitingChanged = waitingChanged;
  }

  /// Queues a client's handshake.
  ///
  /// @param turn runs when the client reaches the front of the queue, and may call [#compute]. It
  ///   never runs before this method returns, so that the loop can first notice if the client has
  ///   already disconnected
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

  /// @param callback runs on the loop with the result, or with null if the work has failed
  <A> void compute(Supplier<@Nullable A> work, Consumer<@Nullable A> callback) {
    computing++;
    threads.execute(
        () -> {
          A answer = null;
          try {
            answer = work.get();
          } finally {
            handBack(answer, callback);
          }
        });
  }

  private <A> void handBack(@Nullable A answer, Consumer<@Nullable A> callback) {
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
