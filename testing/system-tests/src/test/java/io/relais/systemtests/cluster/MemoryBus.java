package io.relais.systemtests.cluster;

import static java.util.Objects.requireNonNull;

import io.relais.cluster.log.ReplicatedLog;
import io.relais.cluster.peer.Bus;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// In-memory links between the nodes in one process. A test can cut the links and reopen them.
///
/// Owner: any thread.
public final class MemoryBus {
  private final Set<String> all;
  private final Map<String, End> started = new HashMap<>();

  public MemoryBus(Set<String> all) {
    this.all = all;
  }

  /// Wraps `log` so that `node` gets its replicated log from `log`, and its links to the other
  /// nodes from this in-memory bus.
  public ReplicatedLog.Source with(String node, ReplicatedLog.Source log) {
    return new ReplicatedLog.Source() {
      @Override
      public ReplicatedLog open(ReplicatedLog.Replica replica) {
        return log.open(replica);
      }

      @Override
      public Bus bus() {
        return new End(node);
      }
    };
  }

  /// Breaks the link between two nodes. Frames in flight are lost.
  synchronized void cut(String node, String other) {
    End end = started.get(node);
    Way way = end == null ? null : end.ways.get(other);
    if (way != null) {
      Way back = requireNonNull(way.to.ways.get(node));
      way.cut();
      back.cut();
    }
  }

  synchronized void open(String node, String other) {
    End from = started.get(node);
    End to = started.get(other);
    if (from != null && to != null && from != to && !from.ways.containsKey(other)) {
      var forward = new Way(from, to);
      var back = new Way(to, from);
      forward.open(back);
      back.open(forward);
    }
  }

  /// Delays the frames from one node to another until the caller completes the returned future.
  synchronized CompletableFuture<Boolean> stall(String from, String to) {
    var ended = new CompletableFuture<Boolean>();
    requireNonNull(requireNonNull(started.get(from)).ways.get(to))
        .notifyReceiver(_ -> ended.join());
    return ended;
  }

  /// Breaks all links of a node.
  public synchronized void cutOff(String node) {
    all.forEach(other -> cut(node, other));
  }

  public synchronized void heal(String node) {
    all.forEach(other -> open(node, other));
  }

  /// Permanently disconnects the current instance of `node`.
  public synchronized void kill(String node) {
    cutOff(node);
    started.remove(node);
  }

  /// One direction of a link.
  private static final class Way {
    final End from;
    final End to;
    // Whether the sender may use this link. It may do so once it has learned that the previous link
    // has closed.
    volatile boolean usable;
    volatile boolean broken;

    Way(End from, End to) {
      this.from = from;
      this.to = to;
    }

    void open(Way back) {
      from.ways.put(to.localNode, this);
      notifyReceiver(
          receiver -> {
            back.usable = true;
            receiver.opened(from.localNode);
          });
    }

    void cut() {
      broken = true;
      from.ways.remove(to.localNode);
      notifyReceiver(receiver -> receiver.closed(from.localNode));
    }

    void send(byte[] frame) {
      notifyReceiver(
          receiver -> {
            if (!broken) {
              receiver.received(from.localNode, frame);
            }
          });
    }

    private void notifyReceiver(Consumer<Bus.Receiver> event) {
      Bus.Receiver receiver = requireNonNull(to.receiver);
      to.readers
          .computeIfAbsent(
              from.localNode, _ -> Executors.newSingleThreadExecutor(Thread.ofVirtual().factory()))
          .execute(() -> event.accept(receiver));
    }
  }

  private final class End implements Bus {
    final String localNode;
    final Set<String> others = new TreeSet<>(all);
    final Map<String, Way> ways = new HashMap<>();
    final Map<String, ExecutorService> readers = new HashMap<>();
    @Nullable Receiver receiver;
    volatile @Nullable UnaryOperator<byte[]> requestHandler;

    End(String localNode) {
      this.localNode = localNode;
      others.remove(localNode);
    }

    @Override
    public Set<String> nodes() {
      return others;
    }

    @Override
    public void start(Receiver to) {
      synchronized (MemoryBus.this) {
        receiver = to;
        started.put(localNode, this);
        heal(localNode);
      }
    }

    @Override
    public boolean send(String node, byte[] frame, boolean mayDrop) {
      synchronized (MemoryBus.this) {
        Way way = ways.get(node);
        if (way == null || !way.usable) {
          return false;
        }
        way.send(frame);
        return true;
      }
    }

    @Override
    public byte[] ask(String node, byte[] request) throws IOException {
      UnaryOperator<byte[]> handler;
      synchronized (MemoryBus.this) {
        Way way = ways.get(node);
        handler = way == null ? null : way.to.requestHandler;
      }
      if (handler == null) {
        throw new IOException(node + " does not answer");
      }
      return handler.apply(request);
    }

    @Override
    public void answerBy(UnaryOperator<byte[]> handler) {
      requestHandler = handler;
    }

    @Override
    public void close() {
      synchronized (MemoryBus.this) {
        if (started.get(localNode) == this) {
          kill(localNode);
        }
        readers.values().forEach(ExecutorService::shutdown);
      }
    }
  }
}
