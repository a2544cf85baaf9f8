package io.relais.cluster.peer;

import io.relais.runtime.Threads;
import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The [Bus] over TCP. In each pair of nodes, the node whose name sorts first opens the connection.
///
/// Owner: any thread. Each link has a reader thread and a writer thread. Limits: up to
/// [#WAITING_BYTES_MAX] are queued for a slow node. Frames that must not be dropped can exceed that
/// limit. If [#BEHIND_BYTES_MAX] of them are queued, the link is closed, and both nodes start over
/// with a new link.
final class LinkBus implements Bus {
  private static final Logger LOG = LoggerFactory.getLogger(LinkBus.class);
  private static final long WAITING_BYTES_MAX = 16 << 20;
  private static final long BEHIND_BYTES_MAX = 64 << 20;
  private static final int FRAME_BYTES_MAX = 64 << 20;
  private static final long HEARTBEAT_MILLIS = 1_000;
  private static final int SILENCE_MILLIS = 5_000;
  private static final long DIAL_INTERVAL_MILLIS = 250;
  private static final byte[] HEARTBEAT = {};

  /// The link state for one other node, which has at most one link at a time.
  private static final class RemoteNode {
    final ReentrantLock inUse = new ReentrantLock();
    volatile @Nullable SendQueue open;
    boolean isDialed; // guarded by the LinkBus monitor
  }

  /// The frames that are queued for a link.
  private static final class SendQueue {
    final Link link;
    final LinkedBlockingQueue<byte[]> frames = new LinkedBlockingQueue<>();
    final AtomicLong bytes = new AtomicLong();
    // whether all the initial frames have arrived that the other node sends on a new link
    volatile boolean greeted;

    /// The limit for the queued bytes. There is no limit while this node queues its initial frames
    /// in `Receiver.opened`. Otherwise, a node with more initial data than the limit could never
    /// open a link.
    volatile long bytesMax = Long.MAX_VALUE;

    SendQueue(Link link) {
      this.link = link;
    }
  }

  /// Opens connections to other nodes.
  interface Dialer {
    /// Opens a connection for a link.
    Link dial(String node) throws IOException;

    /// Called when a link has closed, possibly because the other node's process has exited.
    default void onBroken(String node) {}

    /// Opens a connection for a single request, and returns the response.
    byte[] ask(String node, byte[] request) throws IOException;
  }

  private final String localNode;
  private final Dialer dialer;
  // Removed nodes stay in the map, so that two links for the same node name never overlap.
  private final Map<String, RemoteNode> others = new ConcurrentHashMap<>();
  private volatile Set<String> nodes = Set.of();
  private volatile @Nullable Receiver receiver;
  private volatile UnaryOperator<byte[]> requestHandler = request -> new byte[0];
  private volatile boolean closed;

  LinkBus(String localNode, Dialer dialer) {
    this.localNode = localNode;
    this.dialer = dialer;
  }

  /// Opens links to new members, and closes the links to former members.
  synchronized void setNodes(Set<String> all) {
    Set<String> now = new TreeSet<>(all);
    now.remove(localNode);
    now.forEach(node -> others.putIfAbsent(node, new RemoteNode()));
    nodes = Collections.unmodifiableSet(now);
    others.forEach(
        (node, other) -> {
          SendQueue open = other.open;
          if (!now.contains(node)) {
            if (open != null) {
              close(open.link);
            }
          } else if (receiver != null && localNode.compareTo(node) < 0 && !other.isDialed) {
            other.isDialed = true;
            Threads.light().name("relais-bus-" + node).start(() -> dial(node, other));
          }
        });
  }

  @Override
  public Set<String> nodes() {
    return nodes;
  }

  @Override
  public synchronized void start(Receiver frameReceiver) {
    receiver = frameReceiver;
    setNodes(nodes);
  }

  boolean isGreetedBy(String node) {
    RemoteNode other = others.get(node);
    SendQueue open = other == null ? null : other.open;
    return open != null && open.greeted;
  }

  private synchronized boolean keepsDialing(String node, RemoteNode other) {
    other.isDialed = !closed && nodes.contains(node);
    return other.isDialed;
  }

  private void dial(String node, RemoteNode other) {
    while (keepsDialing(node, other)) {
      try {
        serve(node, dialer.dial(node));
      } catch (IOException e) {
        LOG.debug("No link to {}: {}", node, e.toString());
      }
      try {
        TimeUnit.MILLISECONDS.sleep(DIAL_INTERVAL_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }

  /// Uses a connection as the link to a node, and blocks until the connection breaks.
  void serve(String node, Link link) throws IOException {
    Receiver frameReceiver = receiver;
    RemoteNode other = others.get(node);
    if (frameReceiver == null || other == null) {
      link.socket.close();
      return;
    }
    other.inUse.lock();
    try (link.socket) {
      link.socket.setSoTimeout(SILENCE_MILLIS);
      var waiting = new SendQueue(link);
      other.open = waiting;
      if (closed || !nodes.contains(node)) {
        other.open = null;
        return;
      }
      Thread writer =
          Thread.ofPlatform().daemon().name("relais-bus-to-" + node).start(() -> write(waiting));
      LOG.debug("The link to {} is open", node);
      try {
        frameReceiver.opened(node);
        // tells the other node that all frames from `opened` have been sent
        waiting.frames.add(HEARTBEAT);
        waiting.bytesMax = waiting.bytes.get() + BEHIND_BYTES_MAX;
        Link.readPromptly("relais-bus-from-" + node, () -> read(node, waiting, frameReceiver));
      } catch (IOException e) {
        LOG.debug("The link to {} has broken: {}", node, e.toString());
      } catch (RuntimeException e) {
        // reopen the link, so that a bug does not disconnect the nodes permanently
        LOG.error("Reopening the link to {} because of an internal error", node, e);
      } finally {
        other.open = null;
        // Close the plain socket to stop the writer. An interrupt does not abort a blocked write,
        // and closing the TLS socket would wait for the write.
        close(link);
        writer.interrupt();
        dialer.onBroken(node);
        frameReceiver.closed(node);
      }
    } finally {
      other.inUse.unlock();
    }
  }

  private static void read(String node, SendQueue waiting, Receiver frameReceiver)
      throws IOException {
    while (true) {
      byte[] frame = waiting.link.read(FRAME_BYTES_MAX);
      if (frame.length > 0) {
        frameReceiver.received(node, frame);
      } else { // an empty frame is a heartbeat
        waiting.greeted = true;
      }
    }
  }

  private static void write(SendQueue waiting) {
    Link link = waiting.link;
    try (link.socket) {
      while (true) {
        byte[] frame = waiting.frames.poll();
        if (frame == null) {
          link.out.flush();
          frame = waiting.frames.poll(HEARTBEAT_MILLIS, TimeUnit.MILLISECONDS);
        }
        byte[] next = frame == null ? HEARTBEAT : frame;
        link.out.writeInt(next.length);
        link.out.write(next);
        waiting.bytes.addAndGet(-next.length);
      }
    } catch (IOException e) {
      LOG.debug("A link has broken: {}", e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // the writer is interrupted when the link closes
    }
  }

  @Override
  public boolean send(String node, byte[] frame, boolean mayDrop) {
    RemoteNode other = others.get(node);
    SendQueue waiting = other == null ? null : other.open;
    if (waiting == null || mayDrop && waiting.bytes.get() > WAITING_BYTES_MAX) {
      return false;
    }
    if (waiting.bytes.get() > waiting.bytesMax) {
      if (!waiting.link.plain.isClosed()) {
        LOG.warn("{} is not keeping up, so the link to it is being reopened", node);
        close(waiting.link);
      }
      return false;
    }
    waiting.bytes.addAndGet(frame.length);
    waiting.frames.add(frame);
    return true;
  }

  @Override
  public boolean isBehind(String node) {
    RemoteNode other = others.get(node);
    SendQueue waiting = other == null ? null : other.open;
    return waiting != null && waiting.bytes.get() > WAITING_BYTES_MAX / 4;
  }

  private static void close(Link link) {
    try {
      link.plain.close();
    } catch (IOException e) {
      LOG.debug("A link did not close cleanly: {}", e.toString());
    }
  }

  @Override
  public byte[] ask(String node, byte[] request) throws IOException {
    return dialer.ask(node, request);
  }

  @Override
  public void answerBy(UnaryOperator<byte[]> handler) {
    requestHandler = handler;
  }

  byte[] handleRequest(byte[] request) {
    return requestHandler.apply(request);
  }

  @Override
  public void close() {
    closed = true;
    for (RemoteNode other : others.values()) {
      SendQueue open = other.open;
      if (open != null) {
        close(open.link);
      }
    }
  }
}
