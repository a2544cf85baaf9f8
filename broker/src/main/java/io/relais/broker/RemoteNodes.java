package io.relais.broker;

import io.relais.cluster.peer.Bus;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.PublishView;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.DropReason;
import io.relais.storage.Message;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Exchanges messages of QoS 0 with the other nodes of a cluster. Each node tells the others which
/// filters its clients subscribe to, and gets only messages that match. Messages of QoS 1 and 2
/// reach all nodes through the log. If a node was chosen for a member of a shared group, and dies
/// before it has the message, another one is chosen.
///
/// Owner: the links of the [Bus], each for its own node. Other threads may call the methods under
/// *any thread*. Limits: if more than [#ARRIVED_KIB_MAX] wait for the loops, the links are not
/// read.
final class RemoteNodes implements Bus.Receiver {
  private static final int SUBSCRIBED = 1;
  private static final int UNSUBSCRIBED = 2;
  private static final int MARK = 3;
  private static final int MARK_REACHED = 4;
  private static final int MEMBERS = 5;
  private static final int MESSAGES = 6;
  private static final int TOLD_ALL = 7;
  private static final int REACHED = 8;

  private static final int FILTERS_BYTES = 64 * 1024;
  private static final int ARRIVED_KIB_MAX = 16 * 1024;

  /// A node that does not answer for this long does not hold up subscribers any longer.
  private static final long PATIENCE_MILLIS = 1_000;

  /// Somebody waits until the other nodes have read everything that was sent to them.
  private static final class Mark {
    final Set<String> missing;
    final Loop loop;
    final Runnable then;

    Mark(Set<String> missing, Loop loop, Runnable then) {
      this.missing = missing;
      this.loop = loop;
      this.then = then;
    }
  }

  private final Bus bus;
  private final SubscriptionTree tree;
  private final Dispatchers dispatchers;
  private final List<Loop> loops;
  private final Map<String, RemoteNode> nodes = new HashMap<>(); // does not change
  private final Map<String, Subscribed> subscribed = new HashMap<>(); // does not change
  private final Semaphore arrived = new Semaphore(ARRIVED_KIB_MAX);

  /// The nodes whose subscriptions this one knows.
  private final Set<String> known = ConcurrentHashMap.newKeySet();

  // With the lock of `marks`:
  private final Map<Long, Mark> marks = new HashMap<>();
  private final Set<String> open = new HashSet<>();
  private long lastMark;

  RemoteNodes(Bus bus, SubscriptionTree tree, Dispatchers dispatchers, List<Loop> loops) {
    this.bus = bus;
    this.tree = tree;
    this.dispatchers = dispatchers;
    this.loops = loops;
    for (String node : bus.nodes()) {
      nodes.put(node, new RemoteNode(node, bus, loops.size()));
      subscribed.put(node, new Subscribed(node));
    }
  }

  void start() {
    bus.start(this);
  }

  // ---- filters

  /// Tells one node which filters have subscribers here. Called with the lock of the tree, so the
  /// changes are sent in order.
  private final class Subscribed implements SubscriptionTree.Follower {
    private final String node;
    private final ByteWriter filters = new ByteWriter(256);

    Subscribed(String node) {
      this.node = node;
    }

    @Override
    public void onAll(List<String> all, List<SharedGroup> groups) {
      begin(SUBSCRIBED);
      for (String filter : all) {
        if (isForOthers(filter)) {
          filters.sized(filter);
          if (filters.length() >= FILTERS_BYTES) {
            send();
            begin(SUBSCRIBED);
          }
        }
      }
      send();
      groups.forEach(this::onMembers);
      begin(TOLD_ALL);
      send();
    }

    @Override
    public void onMembers(SharedGroup group) {
      begin(MEMBERS);
      filters.sized(group.filter.text()).variable(group.size());
      send();
    }

    @Override
    public void onChange(String filter, boolean hasSubscribers) {
      if (isForOthers(filter)) {
        begin(hasSubscribers ? SUBSCRIBED : UNSUBSCRIBED);
        filters.sized(filter);
        send();
      }
    }

    private void begin(int type) {
      filters.clear().u1(type);
    }

    private void send() {
      bus.send(node, filters.copy(), false);
    }
  }

  /// Each node publishes its own values there.
  private static boolean isForOthers(String filter) {
    return !filter.startsWith("$SYS");
  }

  // ---- the links

  @Override
  public void opened(String node) {
    node(node).entrusted.open();
    tree.follow(subscribed(node));
    synchronized (marks) { // marks come behind the filters
      open.add(node);
    }
  }

  @Override
  public void closed(String node) {
    known.remove(node);
    tree.unfollow(subscribed(node));
    tree.removeAll(node(node));
    synchronized (marks) {
      open.remove(node);
      marks.keySet().stream().toList().forEach(mark -> onReached(mark, node));
    }
    node(node).entrusted.close().forEach(this::chooseAgain);
  }

  @Override
  public void received(String node, byte[] frame) {
    var reader = new ByteReader(frame);
    switch (reader.u1()) {
      case SUBSCRIBED -> {
        while (!reader.isAtEnd()) {
          tree.add(reader.string(), node(node));
        }
      }
      case UNSUBSCRIBED -> {
        while (!reader.isAtEnd()) {
          tree.remove(reader.string(), node(node));
        }
      }
      case MEMBERS -> {
        SubscriptionFilter group = group(reader.string());
        tree.set(new RemoteMembers(group, node(node), reader.variableInt()));
        dispatchers.onMembers(group);
      }
      case TOLD_ALL -> {
        known.add(node);
        dispatchers.onNodeKnown();
      }
      case MARK -> bus.send(node, numbered(MARK_REACHED, reader.u8()), false);
      case MARK_REACHED -> {
        synchronized (marks) {
          onReached(reader.u8(), node);
        }
      }
      case REACHED -> node(node).entrusted.onReached(reader.u8());
      case MESSAGES -> deliver(frame);
      default ->
          throw new IllegalStateException(node + " sent a frame that this version does not know");
    }
  }

  private static SubscriptionFilter group(String text) {
    try {
      return SubscriptionFilter.parse(text);
    } catch (MalformedPacket e) {
      throw new IllegalArgumentException("Another node sent the filter '" + text + "'", e);
    }
  }

  private RemoteNode node(String name) {
    RemoteNode node = nodes.get(name);
    if (node == null) {
      throw new IllegalArgumentException("No node of this cluster: " + name);
    }
    return node;
  }

  private Subscribed subscribed(String name) {
    Subscribed one = subscribed.get(name);
    if (one == null) {
      throw new IllegalArgumentException("No node of this cluster: " + name);
    }
    return one;
  }

  /// Whether it is certain that no member of a shared group is connected to another node. Any
  /// thread.
  boolean isWithoutMembers(SubscriptionFilter group) {
    return known.size() == nodes.size() && tree.elsewhere(group).isEmpty();
  }

  // ---- subscribers that wait, any thread

  private static byte[] numbered(int type, long number) {
    return new ByteWriter(9).u1(type).u8(number).copy();
  }

  /// Runs something on the loop when all other nodes know the subscriptions of this one. It waits
  /// for a silent node for a second at most.
  void afterAllKnow(Loop loop, Runnable then) {
    if (nodes.isEmpty()) {
      then.run();
      return;
    }
    long number;
    synchronized (marks) {
      if (open.isEmpty()) {
        loop.eventLoop().execute(then);
        return;
      }
      number = ++lastMark;
      marks.put(number, new Mark(new HashSet<>(open), loop, then));
      for (String node : open) {
        bus.send(node, numbered(MARK, number), false);
      }
    }
    var _ = loop.eventLoop().schedule(() -> end(number), PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void end(long number) {
    synchronized (marks) {
      Mark mark = marks.remove(number);
      if (mark != null) {
        mark.loop.eventLoop().execute(mark.then);
      }
    }
  }

  private void onReached(long number, String node) {
    Mark mark = marks.get(number);
    if (mark != null && mark.missing.remove(node) && mark.missing.isEmpty()) {
      end(number);
    }
  }

  // ---- messages of QoS 1 and 2 for members of shared groups, any thread

  /// Another node was chosen for a message.
  void entrust(String node, Entrusted.Entry one) {
    RemoteNode to = nodes.get(node); // null: this node or a queue
    if (to != null && !to.entrusted.add(one)) {
      chooseAgain(one);
    }
  }

  /// Tells the other nodes that this one has all messages for which they have chosen it, up to this
  /// position.
  void tellReached(long position) {
    for (String node : nodes.keySet()) {
      bus.send(node, numbered(REACHED, position), false);
    }
  }

  /// The chosen node is gone. It may have passed on the message before, which must not happen twice
  /// with QoS 2.
  private void chooseAgain(Entrusted.Entry one) {
    Message message = one.message();
    Loop loop = loops.get(Math.floorMod(message.topic().hashCode(), loops.size()));
    loop.eventLoop()
        .execute(
            () -> {
              if (message.qos() == 1) {
                loop.distributor().chooseAgain(message, one.group());
              } else {
                loop.dropped(DropReason.NO_MEMBER, null, message, message.qos());
              }
            });
  }

  // ---- messages of QoS 0

  static void beginMessages(ByteWriter frame, int loop) {
    frame.clear().u1(MESSAGES).u1(loop);
  }

  /// Messages from one loop of another node go to one loop here, so they stay in order.
  private void deliver(byte[] frame) {
    Loop loop = loops.get((frame[1] & 0xFF) % loops.size());
    int size = Math.min(ARRIVED_KIB_MAX, (frame.length + 1023) / 1024);
    arrived.acquireUninterruptibly(size);
    loop.eventLoop()
        .execute(
            () -> {
              try {
                deliver(frame, loop);
              } finally {
                arrived.release(size);
              }
            });
  }

  private static void deliver(byte[] frame, Loop loop) {
    loop.updateTime();
    var reader = new ByteReader(frame, 2);
    while (!reader.isAtEnd()) {
      String group = reader.string();
      String publisher = reader.string();
      int length = reader.variableInt();
      int start = frame.length - reader.left();
      reader.skip(length);
      deliver(loop, loop.frame(frame, start, start + length, true), publisher, group);
    }
  }

  private static void deliver(Loop loop, PublishView view, String publisher, String group) {
    byte[] array = view.array();
    Route route = loop.routes().find(array, view.topicStart(), view.topicEnd());
    if (route == null) {
      byte[] topic = java.util.Arrays.copyOfRange(array, view.topicStart(), view.topicEnd());
      route = loop.routes().of(new String(topic, StandardCharsets.UTF_8), topic);
    }
    long seconds = view.messageExpirySeconds();
    long expiresAt = seconds < 0 ? 0 : loop.nowMillis() + seconds * 1000;
    @Nullable String from = publisher.isEmpty() ? null : publisher;
    loop.delivery().begin(view, true, route, from, expiresAt, loop.nowMillis());
    if (group.isEmpty()) {
      loop.distributor().distributeFromNode(route);
    } else {
      loop.distributor().distributeToMember(group(group), route);
    }
    loop.delivery().end();
  }
}
