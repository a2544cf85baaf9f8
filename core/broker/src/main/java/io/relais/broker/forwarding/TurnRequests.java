package io.relais.broker.forwarding;

import io.relais.broker.loop.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Batches the requests to other nodes ([Barrier]) that one loop's clients cause during an event
/// loop iteration. The clients share one request of each kind, so when many devices reconnect, they
/// cost a few frames in total rather than a few frames each.
///
/// Owner: the loop, which also runs the tasks. Limits: a connection has only a few pending
/// requests.
final class TurnRequests {
  private static final Logger LOG = LoggerFactory.getLogger(TurnRequests.class);

  private final Loop loop;
  private final Barrier barrier;
  private final List<Runnable> announcing = new ArrayList<>();
  private final List<Runnable> catchingUp = new ArrayList<>();
  private final List<Runnable> takeOvers = new ArrayList<>();
  private boolean isDurable;

  TurnRequests(Loop loop, Barrier barrier) {
    this.loop = loop;
    this.barrier = barrier;
  }

  /// Runs `onDone` once the other nodes know this node's subscriptions, see [Barrier#announce].
  void announce(boolean durable, Runnable onDone) {
    isDurable |= durable;
    add(announcing, onDone);
  }

  /// Runs `onDone` once this node has received everything that clients have sent to other nodes so
  /// far, see [Barrier#catchUp].
  void catchUp(Runnable onDone) {
    add(catchingUp, onDone);
  }

  /// Runs `onDone` once the client's older connection on another node has released its session, see
  /// [Barrier#takeOver]. Takeovers do not share a request, because one slow connection would delay
  /// the others by seconds. The requests of one event loop iteration are still sent together.
  void takeOver(Takeover takeover, Runnable onDone) {
    add(takeOvers, () -> barrier.takeOver(takeover, () -> loop.eventLoop().execute(onDone)));
  }

  private void add(List<Runnable> to, Runnable task) {
    assert loop.inEventLoop();
    if (announcing.isEmpty() && catchingUp.isEmpty() && takeOvers.isEmpty()) {
      loop.eventLoop().execute(this::ask);
    }
    to.add(task);
  }

  private void ask() {
    drain(takeOvers).run();
    ask(announcing, all -> barrier.announce(isDurable, () -> loop.eventLoop().execute(all)));
    ask(catchingUp, all -> barrier.catchUp(() -> loop.afterAllTurns(all)));
    isDurable = false;
  }

  private static void ask(List<Runnable> waiting, Consumer<Runnable> request) {
    if (!waiting.isEmpty()) {
      request.accept(drain(waiting));
    }
  }

  /// Empties the list and returns one task that runs all the removed tasks.
  private static Runnable drain(List<Runnable> waiting) {
    List<Runnable> all = List.copyOf(waiting);
    waiting.clear();
    return () -> {
      for (Runnable task : all) {
        try {
          task.run();
        } catch (RuntimeException e) { // one failure must not block the remaining clients
          LOG.error("A client gets no response because of an internal error", e);
        }
      }
    };
  }
}
