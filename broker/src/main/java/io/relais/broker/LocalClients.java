package io.relais.broker;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// Finishes what the clients of this node have begun, before a client on another node continues.
/// See [Barrier].
///
/// Owner: none, immutable. Any thread.
record LocalClients(List<Loop> loops, Directory directory) implements Barrier.Duties {
  @Override
  public void flush(Runnable then) {
    Loop loop = loops.getFirst();
    // The store answers a question after it has applied all earlier commands.
    afterTurns(loop, () -> loop.lane().look(_ -> true, _ -> then.run()));
  }

  /// Runs a task on a loop after every loop has read its sockets and has sent on what it had.
  void afterTurns(Loop loop, Runnable then) {
    var left = new AtomicInteger(loops.size());
    for (Loop each : loops) {
      each.afterTurn(
          () -> {
            if (left.decrementAndGet() == 0) {
              loop.eventLoop().execute(then);
            }
          });
    }
  }

  @Override
  public void release(String clientId, Runnable then) {
    Session session = directory.get(clientId);
    if (session == null) {
      then.run();
      return;
    }
    Connection connection = session.connection();
    session
        .loop()
        .eventLoop()
        .execute(
            () -> {
              if (connection.claim().isTaking()) {
                // The client connects to two nodes at once. If each ended the other, none would
                // stay. The later claim in the log wins.
                then.run();
              } else {
                connection.life().yieldSession(then);
              }
            });
  }
}
