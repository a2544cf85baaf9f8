package io.relais.lab.simulation;

import io.relais.cluster.ordering.Lane;
import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.QueueEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A model of a client connection and of the broker code that handles it. Instead of a packet, a
/// client sends the command that the broker would create from that packet. Each direction preserves
/// order. When one side closes the connection, the other side notices it only after a delay.
///
/// Owner: the simulation's thread.
final class SimulatedConnection {
  private static final int WINDOW = 1_000; // large enough that it never fills

  final SimulatedNode node;
  final String clientId;
  private final SimulatedCluster cluster;
  private final int latencyMillis;

  // The state of the client side.
  private final List<Runnable> afterClose = new ArrayList<>();
  private Consumer<QueueEntry> receiver = _ -> {};
  private boolean isClosed;

  // The state of the node side.
  private final Lane.Series series = new Lane.Series();
  // identifies this connection as the session's owner; 0 until the store responds
  private long epoch;
  private long nextSequence;
  private long sentBelow;
  private boolean isReleased;

  SimulatedConnection(SimulatedCluster cluster, SimulatedNode node, String clientId) {
    this.cluster = cluster;
    this.node = node;
    this.clientId = clientId;
    this.latencyMillis = cluster.links.latencyMillis();
  }

  long epoch() {
    return epoch;
  }

  // ---- the client

  /// @param expirySeconds the session expiry, or 0 for a clean session
  void connect(
      long expirySeconds, Command.@Nullable StoredWill will, Consumer<Outcome.Claimed> connack) {
    if (!node.isServing()) {
      toClient(this::close);
      return;
    }
    toNode(
        () -> {
          // First close the client's old connection, as a real node does over the direct links.
          for (SimulatedNode other : cluster.nodes()) {
            if (other.isRunning() && cluster.links.connects(node.name, other.name)) {
              other.connections.release(clientId);
            }
          }
          node.connections.add(this);
          var claim =
              new Command.Claim(
                  clientId,
                  node.name,
                  node.applier.store().incarnation(),
                  expirySeconds == 0,
                  expirySeconds > 0,
                  expirySeconds,
                  WINDOW,
                  will);
          node.lane().submit(claim, outcome -> onClaimed((Outcome.Claimed) outcome, connack));
        });
  }

  /// Sends a command to the node. If the store refuses the command, the node closes the connection.
  void submit(Command command, Runnable acknowledged) {
    toNode(
        () ->
            node.lane()
                .submit(
                    command,
                    series,
                    _ -> {},
                    outcome -> {
                      if (outcome instanceof Outcome.Refused) {
                        release();
                      } else {
                        toClient(acknowledged);
                      }
                    }));
  }

  /// @param packetId the packet ID for QoS 2, or 0 otherwise
  void publish(Message message, int packetId, Runnable acknowledged) {
    submit(new Command.Append(message, clientId, epoch, packetId, List.of()), acknowledged);
  }

  void receiveBy(Consumer<QueueEntry> next) {
    receiver = next;
  }

  /// Runs a task immediately, and repeats it at random intervals until the client side is closed.
  void repeat(int pauseMillisMax, Runnable task) {
    task.run();
    later(pauseMillisMax, () -> repeat(pauseMillisMax, task));
  }

  void later(int pauseMillisMax, Runnable task) {
    cluster.scheduler.after(
        cluster.scheduler.random.nextInt(pauseMillisMax),
        () -> {
          if (!isClosed) {
            task.run();
          }
        });
  }

  void whenClosed(Runnable task) {
    afterClose.add(task);
  }

  /// Closes the client side without sending DISCONNECT.
  void close() {
    if (!isClosed) {
      toNode(this::release);
      isClosed = true;
      afterClose.forEach(Runnable::run);
    }
  }

  void toNode(Runnable packet) {
    if (!isClosed) {
      node.after(
          latencyMillis,
          () -> {
            if (!isReleased) {
              packet.run();
            }
          });
    }
  }

  // ---- the node

  void toClient(Runnable packet) {
    if (!isReleased) {
      cluster.scheduler.after(
          latencyMillis,
          () -> {
            if (!isClosed) {
              packet.run();
            }
          });
    }
  }

  private void onClaimed(Outcome.Claimed claimed, Consumer<Outcome.Claimed> connack) {
    epoch = claimed.epoch();
    nextSequence = claimed.headSequence();
    sentBelow = claimed.sentBelow();
    if (isReleased) {
      // the client was never accepted, so its will must not be published
      leave(Command.Parting.GOODBYE);
    } else {
      toClient(() -> connack.accept(claimed));
      sendQueue();
    }
  }

  void sendQueue() {
    node.lane()
        .readQueue(
            clientId,
            nextSequence,
            WINDOW,
            Long.MAX_VALUE,
            page -> {
              for (QueueEntry entry : page) {
                if (entry.sequence() >= nextSequence) {
                  nextSequence = entry.sequence() + 1;
                  toClient(() -> receiver.accept(entry));
                }
              }
            });
  }

  void release() {
    if (!isReleased) {
      toClient(this::close);
      isReleased = true;
      node.connections.remove(this);
      if (epoch != 0) {
        leave(Command.Parting.LOST);
      }
    }
  }

  private void leave(Command.Parting parting) {
    node.lane()
        .submit(
            new Command.LeaveSession(
                clientId, epoch, parting, -1, Math.max(sentBelow, nextSequence)),
            _ -> {});
  }
}
