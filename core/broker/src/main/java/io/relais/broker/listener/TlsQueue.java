package io.relais.broker.listener;

import io.netty.channel.EventLoop;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;

/// Limits how many TLS clients a loop answers in each turn. The others wait. Without this limit,
/// the loop would do the first step for all clients before the second step for any. If very many
/// connect at once, no handshake would finish in time.
///
/// Only clients that have sent something wait here, and each is removed when it is answered. So
/// slow clients do not block others.
///
/// Owner: the event loop. Limits: one entry for each connection. Its first bytes count as memory of
/// clients before login.
final class TlsQueue {
  /// An answer takes about a millisecond, and all clients of the loop wait during this time.
  static final int ANSWERS_A_TURN = 2;

  private final EventLoop loop;
  private final SequencedSet<Runnable> waiting = new LinkedHashSet<>();
  private int answered; // in this turn

  TlsQueue(EventLoop loop) {
    this.loop = loop;
  }

  /// @param answer answers a client. It runs at once if the loop has time
  void add(Runnable answer) {
    if (answered < ANSWERS_A_TURN) { // then nobody waits
      run(answer);
    } else {
      waiting.add(answer);
    }
  }

  void remove(Runnable answer) {
    waiting.remove(answer);
  }

  private void run(Runnable answer) {
    if (answered == 0) {
      // `execute` would run it before the sockets are read again.
      var _ = loop.schedule(this::onTurn, 1, TimeUnit.NANOSECONDS);
    }
    answered++;
    answer.run();
  }

  private void onTurn() {
    answered = 0;
    while (answered < ANSWERS_A_TURN && !waiting.isEmpty()) {
      run(waiting.removeFirst());
    }
  }
}
