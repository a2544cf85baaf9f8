package io.relais.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import io.relais.broker.access.Client;
import io.relais.broker.access.NoEffects;
import io.relais.broker.access.Policy;
import io.relais.broker.access.Rule;
import io.relais.broker.access.Rules;
import io.relais.broker.access.TotalBudget;
import io.relais.broker.client.ClientMemory;
import io.relais.broker.client.SessionStatus;
import io.relais.broker.connection.LoopParts;
import io.relais.broker.count.Counter;
import io.relais.broker.count.Drops;
import io.relais.broker.forwarding.AppliedMessages;
import io.relais.broker.forwarding.RemoteNodes;
import io.relais.broker.inbound.ClusterPaths;
import io.relais.broker.inbound.Inbound;
import io.relais.broker.inbound.PublishPaths;
import io.relais.broker.inbound.PublishedTopics;
import io.relais.broker.inbound.SingleNodePaths;
import io.relais.broker.loop.Loop;
import io.relais.broker.loop.LoopBackpressure;
import io.relais.broker.loop.MessageMemory;
import io.relais.broker.loop.NodeBudgets;
import io.relais.broker.outbound.Dispatchers;
import io.relais.broker.outbound.Outbound;
import io.relais.broker.rate.Rates;
import io.relais.broker.routing.Delivery;
import io.relais.broker.routing.Distributor;
import io.relais.broker.routing.Route;
import io.relais.broker.routing.Router;
import io.relais.broker.routing.Subscription;
import io.relais.broker.routing.SubscriptionTree;
import io.relais.broker.session.LiveRules;
import io.relais.broker.session.LocalClients;
import io.relais.broker.session.SessionRegistry;
import io.relais.broker.settings.AckLevel;
import io.relais.broker.settings.BrokerSettings;
import io.relais.broker.settings.LimitsConfiguration;
import io.relais.broker.settings.LiveTopicOptions;
import io.relais.broker.settings.MqttConfiguration;
import io.relais.broker.settings.NodeSettings;
import io.relais.broker.settings.QueueFull;
import io.relais.broker.settings.RatesConfiguration;
import io.relais.broker.settings.SharedPolicy;
import io.relais.broker.settings.TracesConfiguration;
import io.relais.broker.tenant.Tenancy;
import io.relais.cluster.Store;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.QueueEntry;
import io.relais.storage.State;
import io.relais.storage.StoredSubscription;
import io.relais.storage.table.HeapTables;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// The real components of a node with one loop, but without threads. The test sets the time, runs
/// the loop's tasks, and responds in place of the store.
public final class OneLoop implements AutoCloseable {
  public static final int RECEIVE_MAXIMUM = 3;
  static final int BACKLOG_MESSAGES_MAX = 2;

  /// The limits that tests vary.
  public record Options(
      int maxInflight, boolean inflightPacing, int queueMessages, int outboundTopicAliases) {
    static final Options DEFAULT = new Options(100, true, BACKLOG_MESSAGES_MAX, 10);

    private BrokerSettings settings(Map<String, Object> otherLimits) {
      Map<String, Object> limits = new HashMap<>(otherLimits);
      limits.putAll(
          Map.of(
              "receiveMaximum",
              RECEIVE_MAXIMUM,
              "maxInflight",
              maxInflight,
              "inflightPacing",
              inflightPacing,
              "topicAlias",
              10,
              "topicAliasOutbound",
              outboundTopicAliases,
              "topicLevels",
              10,
              "clientIdBytes",
              100,
              "subscriptions",
              100,
              "queues",
              10,
              "queueMessages",
              queueMessages));
      return new BrokerSettings(
          DefaultSettings.of(LimitsConfiguration.class, limits),
          DefaultSettings.of(
              MqttConfiguration.class, Map.of("sysInterval", Duration.ZERO, "events", false)),
          false,
          false,
          false);
    }
  }

  public final FakeLane lane = new FakeLane();
  public final LiveRules rules = new LiveRules(Policy.OPEN);
  public final Dispatchers dispatchers;
  public long nowMillis = 1_000;

  private final EmbeddedChannel tasks = new EmbeddedChannel();
  private final Store store =
      Store.ofSingleNode(
          "n1",
          new HeapTables(),
          0,
          failure -> {
            throw new IllegalStateException(failure);
          });
  public final State state = State.open(new HeapTables(), new NoEffects(), progress -> {});
  public final SubscriptionTree tree = new SubscriptionTree(1, SharedPolicy.ROUND_ROBIN);
  public final LiveTopicOptions topicOptions =
      new LiveTopicOptions(List.of(), InstantSource.system());
  private final BrokerSettings settings;
  public final Loop loop;
  private final LoopParts parts;
  public final RemoteNodes remote;
  private final AppliedMessages applied;
  private final List<FakeConnection> connections = new ArrayList<>();

  public OneLoop() {
    this(null, 1 << 30);
  }

  public OneLoop(Options options) {
    this(null, 1 << 30, options, false);
  }

  public OneLoop(@Nullable EventLoop owner, long memoryBytes) {
    this(owner, memoryBytes, Options.DEFAULT, false);
  }

  /// Creates a node that behaves as in a cluster: each queued message of a shared subscription is
  /// moved to the chosen subscriber's session by a store command, even if that is a clean session.
  public static OneLoop withClusteredDispatchers() {
    return new OneLoop(null, 1 << 30, Options.DEFAULT, true);
  }

  /// Creates a node with `queue-full: drop-oldest`.
  public static OneLoop droppingOldest(long memoryBytes) {
    return new OneLoop(
        null,
        memoryBytes,
        Options.DEFAULT.settings(Map.of("queueFull", QueueFull.DROP_OLDEST)),
        false);
  }

  /// @param owner the thread that owns the components, or null for the test's thread
  public OneLoop(@Nullable EventLoop owner, long memoryBytes, Options options, boolean clustered) {
    this(owner, memoryBytes, options.settings(Map.of()), clustered);
  }

  private OneLoop(
      @Nullable EventLoop owner, long memoryBytes, BrokerSettings settings, boolean clustered) {
    this.settings = settings;
    tasks.freezeTime();
    var node =
        new NodeSettings(
            "n1",
            1,
            SharedPolicy.ROUND_ROBIN,
            RatesConfiguration.OFF,
            new TracesConfiguration(4_000, 1_000, 100),
            List.of(),
            memoryBytes,
            false);
    var sessionRegistry = new SessionRegistry(store);
    var router = new Router(tree, state.durable(), 1, List.of());
    loop =
        new Loop(
            0,
            "n1",
            owner == null ? tasks.eventLoop() : owner,
            lane,
            new NodeBudgets(memoryBytes, false),
            () -> nowMillis,
            new Drops(),
            tree::meterDrop,
            () -> Tenancy.NONE);
    parts = LoopParts.of(loop, node, router, sessionRegistry, new AtomicInteger());
    List<Distributor> distributors = List.of(parts.distributor());
    dispatchers = new Dispatchers(List.of(loop), tree, clustered);
    remote =
        new RemoteNodes(
            store,
            tree,
            dispatchers,
            distributors,
            new LocalClients(loop, sessionRegistry, store),
            new Rates(RatesConfiguration.OFF, 1, 100, false));
    applied =
        new AppliedMessages(
            parts.distributor(), new LoopBackpressure(loop.budgets().ofNode()), _ -> {});
    parts.distributor().start(distributors);
    dispatchers.start(remote, state.durable());
  }

  public final ClientMemory clientMemory =
      new ClientMemory(1 << 30, TotalBudget.unlimited(), () -> 0, () -> 0);

  /// A client with an open session.
  public final class Connected {
    public final SessionStatus session;
    public final FakeConnection connection;
    public final Outbound outbound;
    private Map<SubscriptionFilter, List<Message>> unsent = Map.of();

    private Connected(Client client, boolean persistent, Properties connect) {
      session =
          new SessionStatus(
              loop, client, null, persistent, rules.policy(), clientMemory.newAccount());
      connection = new FakeConnection(parts, client);
      outbound =
          new Outbound(
              session,
              connection,
              connect,
              settings,
              parts.distributor(),
              dispatchers,
              remote,
              parts.budgets(),
              parts.slow());
      connections.add(connection);
      session.open();
    }

    public Inbound inboundOnSingleNode() {
      return inbound(new SingleNodePaths(parts.distributor(), applied, AckLevel.PERSISTED));
    }

    /// Creates this client's `Inbound`, which handles its PUBLISH packets as in a cluster. The node
    /// assumes that other nodes may have subscribers that it does not know yet (see `Barrier`).
    public Inbound inboundInCluster() {
      return inbound(pathsInCluster());
    }

    public ClusterPaths pathsInCluster() {
      return new ClusterPaths(connection, parts.distributor(), store, remote, applied);
    }

    public Route route(String topic) {
      return parts.distributor().routes().of(topic, Message.topicBytes(topic));
    }

    private Inbound inbound(PublishPaths paths) {
      var topics =
          new PublishedTopics(session, settings, rules.rewrites(), parts.distributor().routes());
      return new Inbound(
          session,
          connection,
          settings,
          topics,
          paths,
          parts.distributor(),
          parts.devices(),
          rules.interception().get(),
          rules.tenants(),
          topicOptions);
    }

    public Subscription subscribe(String text, int qos) throws MalformedPacket {
      SubscriptionFilter filter = SubscriptionFilter.parse(text);
      var subscription =
          new Subscription(outbound, new StoredSubscription(filter, qos, false, false, 0, 0));
      subscription.isAnswered = true;
      if (filter.isShared()) {
        outbound.groupMember().join(filter);
        tree.join(subscription);
        dispatchers.onMembers(filter);
      } else {
        tree.attach(filter.filter(), 0, session.isPersistent()).add(subscription);
      }
      return subscription;
    }

    /// Ends this client's session, and removes the client from the given shared subscription.
    public void leave(Subscription member) {
      endSession();
      leaveGroup(member);
      unsent.forEach((filter, messages) -> parts.distributor().passOn(messages, filter));
      release();
    }

    /// Ends the session, which is the first step of [#leave]. In production, another loop can
    /// distribute shared subscription messages between these steps.
    public void endSession() {
      session.end();
      unsent = outbound.end();
    }

    public void leaveGroup(Subscription member) {
      tree.leave(member);
      dispatchers.onMembers(member.stored.filter());
    }

    /// The last step of [#leave]: signals that the store has released the session.
    public void release() {
      outbound.groupMember().onReleased();
    }

    /// Runs the loop's pending tasks, and returns the packets that the client has received since
    /// the last call.
    public List<Packet> received() throws MalformedPacket {
      runTasks();
      return connection.takeSent();
    }

    /// Like [#received], but returns the payloads. The client must have received only PUBLISH
    /// packets.
    public List<String> payloads() throws MalformedPacket {
      return received().stream()
          .map(packet -> new String(((Packet.Publish) packet).payload(), UTF_8))
          .toList();
    }
  }

  public Connected connect(String clientId) {
    return connect(clientId, ProtocolVersion.MQTT_5, false, Properties.NONE);
  }

  public Connected connect(
      String clientId, ProtocolVersion version, boolean persistent, Properties connect) {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    return new Connected(
        new Client(clientId, null, version, address, null, "tcp", true), persistent, connect);
  }

  /// Forbids a client to receive any message, without ending its subscriptions.
  public void denyMessages(Connected client) {
    rules.policy().set(new Rules(List.of(Rule.of(Rule.Effect.DENY, Rule.Action.SUBSCRIBE, "#"))));
    client.session.onPolicy();
    client.outbound.rights().checkDelivery(true);
  }

  /// Routes a message to the connected subscribers.
  public void publish(String payload, int qos) {
    parts.distributor().publish(message(payload, qos, 0));
  }

  public static Properties receiveMaximum(int messages) {
    return Properties.builder().add(Property.RECEIVE_MAXIMUM, messages).build();
  }

  public static Message message(String payload, int qos, long expiresAtMillis) {
    return new Message(
        "t",
        Message.topicBytes("t"),
        payload.getBytes(UTF_8),
        new byte[0],
        qos,
        false,
        expiresAtMillis,
        null);
  }

  public static QueueEntry entry(long sequence, Message message) {
    return new QueueEntry(sequence, message, message.qos(), false, QueueEntry.NO_IDS, false);
  }

  /// Stores the queue for a `$queue/` filter, so that routing finds it.
  public void storeQueue(String filter) throws MalformedPacket {
    state.apply(new Command.OpenQueue(SubscriptionFilter.parse(filter), 1), nowMillis);
  }

  /// Stores a retained message without delivering it.
  public void retain(String topic, String payload, int qos) {
    Message message = Message.of(topic, payload.getBytes(UTF_8), qos, true);
    state.apply(new Command.Append(message, "", 0, 0, List.of(), 0), nowMillis);
    state.commit(nowMillis);
  }

  /// Completes the pending reads of retained messages from the node's state.
  ///
  /// @return the number of reads
  public int answerRetainedReads() {
    return lane.answerRetainedReads(state);
  }

  /// Takes memory for a payload of this size from the node's budget for waiting messages, as
  /// another session's backlog would.
  public void holdElsewhere(int payloadBytes) {
    MessageMemory memory = parts.budgets().messages();
    assertThat(
            memory.makeRoomFor(memory.hold(Message.of("t", new byte[payloadBytes], 0, false), 0)))
        .isTrue();
  }

  /// Simulates a slow client that holds a payload while it is being sent.
  ///
  /// @return an action that ends the transfer
  public Runnable sendElsewhere(int payloadBytes) {
    MessageMemory memory = parts.budgets().messages();
    byte[] payload = memory.beginSending(new byte[payloadBytes]);
    return () -> memory.endSending(payload);
  }

  public void tick() {
    loop.onTick();
  }

  public long heldMessageBytes() {
    loop.onTick();
    return parts.budgets().ofNode().usage().messages();
  }

  public Delivery deliveryOf(Message message) {
    return parts.distributor().delivery().of(message, nowMillis);
  }

  public void runTasks() {
    tasks.runPendingTasks();
  }

  /// Creates the `LocalClients` of a node that has no clients.
  public LocalClients localClients(boolean isDrained) {
    return new LocalClients(loop, new SessionRegistry(store), () -> isDrained);
  }

  /// Delivers the messages that were waiting to be stored first, as the store does after each batch
  /// of commands.
  public void flushApplied() {
    applied.flush();
  }

  public void advanceTime(long millis) {
    nowMillis += millis;
    loop.updateTime();
    tasks.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
  }

  public long count(Counter counter) {
    return loop.counters().get(counter);
  }

  @Override
  public void close() {
    connections.forEach(FakeConnection::close);
    tasks.finishAndReleaseAll();
    remote.close();
    parts.buffers().close();
  }
}
