package io.relais.broker.session;

import io.relais.broker.access.Client;
import io.relais.broker.client.ClientMemory;
import io.relais.broker.client.SessionStatus;
import io.relais.broker.count.Counter;
import io.relais.broker.device.DeviceFacts;
import io.relais.broker.device.DeviceMemory;
import io.relais.broker.device.Traffic;
import io.relais.broker.forwarding.RemoteNodes;
import io.relais.broker.inbound.ClusterPaths;
import io.relais.broker.inbound.Inbound;
import io.relais.broker.inbound.PublishPaths;
import io.relais.broker.inbound.PublishedTopics;
import io.relais.broker.inbound.SingleNodePaths;
import io.relais.broker.loop.Loop;
import io.relais.broker.loop.LoopBudgets;
import io.relais.broker.outbound.Outbound;
import io.relais.broker.outbound.ReadRights;
import io.relais.broker.outbound.Replays;
import io.relais.broker.outbound.SlowSubscribers;
import io.relais.broker.routing.Distributor;
import io.relais.broker.settings.AckLevel;
import io.relais.broker.settings.BrokerSettings;
import io.relais.broker.tenant.Tenant;
import io.relais.broker.trace.Timeline;
import io.relais.broker.view.ClientState;
import io.relais.cluster.Store;
import io.relais.protocol.Packet;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import java.net.SocketAddress;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The session of a connected client. [Inbound] handles what the client publishes, [Outbound] sends
/// messages to the client, and [SessionSubscriptions] holds its subscriptions.
///
/// A *persistent* session has a queue in the store, and QoS 1 and 2 messages reach the client
/// through this queue. The store also holds the session's subscriptions and the packet IDs of
/// received QoS 2 messages, which only commands can change. A session is persistent if clean start
/// is 0 or the expiry is above 0. It usually outlives the connection, but ends with the connection
/// if the expiry is 0.
///
/// A *transient* session ends with its connection, and its subscriptions exist only in memory. In a
/// cluster, or if the client has a will, the store still keeps a record of the session. Through
/// this record, a transient session can get messages from the queue of a shared subscription.
///
/// A disconnected client has no `Session` object. Its session exists only in the store.
///
/// Owner: the loop of its connection. Any thread may read the final fields and the user name.
public final class Session {
  /// What the sessions of one loop share.
  public interface LoopServices {
    Distributor distributor();

    LoopBudgets budgets();

    Replays replays();

    SlowSubscribers slow();

    DeviceMemory devices();

    SessionRecheck.Queues rechecks();
  }

  private final SessionStatus status;
  private final Distributor distributor;
  private final SessionConnection connection;
  private final boolean bridge;
  private final boolean unnamed; // the broker chose the client ID
  private final long expirySeconds;
  private final Inbound inbound;
  private final Outbound outbound;
  private final SessionSubscriptions subscriptions;
  private final SocketAddress address;
  private final @Nullable WillRights will;
  private final SessionRecheck.Queues rechecks;
  private volatile @Nullable String claimedAs;
  private @Nullable SessionRecheck recheck; // created when it is first needed

  public Session(
      Services services,
      LoopServices parts,
      SessionConnection connection,
      Packet.Connect connect,
      Client client,
      @Nullable Tenant tenant,
      boolean persistent,
      long expirySeconds) {
    this.status =
        new SessionStatus(
            parts.distributor().loop(),
            client,
            tenant,
            persistent,
            services.rules().policy(),
            services.clientMemory().newAccount());
    this.distributor = parts.distributor();
    this.connection = connection;
    this.address = client.address();
    Packet.Will connectWill = connect.will();
    this.will = connectWill == null ? null : new WillRights(connectWill);
    this.rechecks = parts.rechecks();
    this.bridge = connect.bridge();
    this.unnamed = connect.clientId().isEmpty();
    this.expirySeconds = expirySeconds;

    BrokerSettings settings = services.settings();
    Store store = services.store();
    RemoteNodes remote = services.remote();
    LoopBudgets budgets = parts.budgets();
    var topics =
        new PublishedTopics(status, settings, services.rules().rewrites(), distributor.routes());
    PublishPaths paths =
        store.isShared()
            ? new ClusterPaths(connection, distributor, store, remote, services.applied())
            : new SingleNodePaths(distributor, services.applied(), AckLevel.of(store));
    this.inbound =
        new Inbound(
            status,
            connection,
            settings,
            topics,
            paths,
            distributor,
            parts.devices(),
            services.rules().interception().get(),
            services.rules().tenants(),
            services.topicOptions());
    this.outbound =
        new Outbound(
            status,
            connection,
            connect.properties(),
            settings,
            distributor,
            services.dispatchers(),
            remote,
            budgets,
            parts.slow());
    this.subscriptions =
        new SessionSubscriptions(
            outbound,
            settings,
            store,
            services.tree(),
            remote,
            services.dispatchers(),
            parts.replays(),
            services.events(),
            services.system());
  }

  SessionStatus status() {
    return status;
  }

  public String clientId() {
    return status.clientId();
  }

  public Loop loop() {
    return status.loop();
  }

  public SessionConnection connection() {
    return connection;
  }

  public ClientMemory.Account memory() {
    return status.memory();
  }

  public Inbound inbound() {
    return inbound;
  }

  public Outbound outbound() {
    return outbound;
  }

  public SessionSubscriptions subscriptions() {
    return subscriptions;
  }

  public Client client() {
    return status.client();
  }

  /// Returns the user name after the login. May be called from any thread.
  public @Nullable String username() {
    return status.username();
  }

  /// Returns the name under which the client can own this session, or null if the client is
  /// anonymous or its user name is a token. May be called from any thread.
  @Nullable String claimedAs() {
    return claimedAs;
  }

  /// Called before the session enters the [SessionRegistry].
  public void onClaiming(@Nullable String storedName) {
    claimedAs = storedName;
  }

  /// Returns the client's address. May be called from any thread.
  public SocketAddress address() {
    return address;
  }

  public boolean isPersistent() {
    return status.isPersistent();
  }

  /// Whether the client is an MQTT 3.x bridge. A bridge does not get its own messages back, and
  /// receives the RETAIN flag as it was published.
  boolean isBridge() {
    return bridge;
  }

  public long expirySeconds() {
    return expirySeconds;
  }

  /// Returns the number that identifies this connection as the owner of the stored session, or 0 if
  /// the store has no record of this session.
  public long epoch() {
    return status.epoch();
  }

  public boolean isOpen() {
    return status.isOpen();
  }

  public void onReauthenticated(Client newClient) {
    status.onReauthenticated(newClient);
    onPolicy();
    requestRecheck(true);
  }

  /// Called when the access rules may have changed. To query the other policies again, use
  /// [#requestRecheck].
  public void onPolicy() {
    assert loop().inEventLoop();
    status.onPolicy();
    inbound.onPolicy();
    // rewrite rules can insert the user name, which a re-authentication may have changed
    inbound.onRewrites();

    subscriptions.onPolicy();
  }

  /// Requests a background recheck of the client's will and subscriptions, because authorization
  /// policies other than the access rules may have changed. Call [#onPolicy] first.
  ///
  /// @param isUrgent whether the change concerns this particular user rather than all clients
  public void requestRecheck(boolean isUrgent) {
    if (status.hasOtherPolicies() || recheck != null || outbound.rights().isReviewed()) {
      recheck().request(isUrgent);
    }
  }

  private SessionRecheck recheck() {
    if (recheck == null) {
      recheck =
          new SessionRecheck(
              status,
              outbound.rights(),
              will,
              subscriptions::all,
              subscriptions::onReviewed,
              rechecks);
    }
    return recheck;
  }

  /// The details that operators can see.
  public ClientState state() {
    assert loop().inEventLoop();
    Traffic traffic = inbound.traffic();
    return new ClientState(
        status.clientId(),
        status.client().username(),
        status.client().address(),
        status.client().version(),
        status.loop().node(),
        status.client().listener(),
        connection.deadlines().openedMillis(),
        connection.deadlines().keepAliveSeconds(),
        status.isPersistent(),
        expirySeconds,
        subscriptions.count(),
        outbound.waitingMessages(),
        outbound.flow().inFlightMessages(),
        traffic == null ? 0 : traffic.messagesPerSecond(status.loop().nowMillis()),
        traffic == null ? 0 : traffic.bytesPerSecond(status.loop().nowMillis()));
  }

  /// Describes the connection for the device list.
  public DeviceFacts.Visit visit(long endMillis, @Nullable String reason) {
    assert loop().inEventLoop();
    String name = status.client().username();
    Traffic traffic = inbound.traffic();
    return new DeviceFacts.Visit(
        status.loop().node(),
        Client.written(address),
        name == null ? null : Timeline.shortened(name),
        connection.deadlines().openedMillis(),
        connection.deadlines().seenMillis(),
        traffic == null ? 0 : traffic.skippedMillis(),
        endMillis,
        reason);
  }

  /// Records in the [DeviceMemory] why the client left. No reason is recorded if the broker
  /// generated the client ID and the session is not persistent, because that ID will never be used
  /// again.
  public void onLeft(DeviceMemory devices, long nowMillis, String reason) {
    if (unnamed && !status.isPersistent()) {
      devices.onUnnamedLeft(status.client());
    } else {
      devices.onLeft(status.client(), visit(nowMillis, reason));
    }
  }

  // ---- start and end

  /// Checks the stored subscriptions against the policies, see [ReadRights#review]. Call this
  /// before [#open].
  public void review(Outcome.Claimed claimed, Runnable onReviewed) {
    // record now that this connection owns the session, so that a takeover is detected while the
    // subscriptions are being checked
    status.onClaimed(claimed.epoch());
    outbound
        .rights()
        .review(
            claimed::subscriptions,
            ReadRights.Scope.RESUME,
            isDecided -> {
              if (isDecided) {
                onReviewed.run();
              }
            });
  }

  /// Resumes a stored session.
  public void open(Outcome.Claimed claimed) {
    assert loop().inEventLoop();
    status.onClaimed(claimed.epoch());
    inbound.open(claimed);
    outbound.open(claimed);
    subscriptions.open(claimed);
    status.open();
    outbound.retained().resumeSending(claimed, subscriptions::has);
    if (recheck != null || outbound.rights().hasRefusals()) {
      recheck().scheduleRetry();
    }
  }

  /// Starts a session that needs no record in the store.
  public void open() {
    assert loop().inEventLoop();
    status.open();
  }

  /// Ends the session, because the connection has ended.
  ///
  /// @param newExpirySeconds the new session expiry, or -1 to leave it unchanged
  /// @param ended the callback to run after the store has also released the session
  public void end(Command.Parting parting, long newExpirySeconds, Runnable ended) {
    assert loop().inEventLoop();
    boolean claimed = status.isOpen() && status.epoch() != 0;
    boolean withoutWill =
        parting != Command.Parting.GOODBYE && will != null && !will.mayPublish(status);
    if (withoutWill) {
      status.loop().counters().increment(Counter.PUBLISH_REFUSED);
    }
    status.end();
    if (recheck != null) {
      recheck.leaveQueues();
    }
    Map<SubscriptionFilter, List<Message>> unsent = outbound.end();
    subscriptions.end();
    // Give the undelivered messages of shared subscriptions to other subscribers. Do this only
    // after this session has unsubscribed, so that it cannot be chosen again.
    unsent.forEach((filter, messages) -> distributor.passOn(messages, filter));
    Command.Parting effectiveParting = withoutWill ? Command.Parting.GOODBYE : parting;
    Runnable released =
        () -> {
          outbound.groupMember().onReleased();
          ended.run();
        };
    inbound.end(
        () ->
            outbound
                .groupMember()
                .afterPutBacks(
                    () -> release(claimed, effectiveParting, newExpirySeconds, released)));
  }

  private void release(
      boolean claimed, Command.Parting parting, long newExpirySeconds, Runnable ended) {
    // The store applies the following commands after everything else that the session has
    // submitted, so `ended` runs only once all of its commands are applied.
    boolean holdsExclusives = subscriptions.dropExclusives(claimed ? () -> {} : ended);
    if (claimed) {
      status
          .loop()
          .lane()
          .submit(
              new Command.LeaveSession(
                  status.clientId(),
                  status.epoch(),
                  parting,
                  newExpirySeconds,
                  outbound.sentBelow()),
              outcome -> ended.run());
    } else if (!holdsExclusives) {
      ended.run();
    }
  }
}
