package io.relais.broker.connection;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.relais.broker.access.Answer;
import io.relais.broker.access.Client;
import io.relais.broker.client.ClientMemory;
import io.relais.broker.client.PauseReason;
import io.relais.broker.count.Counter;
import io.relais.broker.device.DeviceMemory;
import io.relais.broker.events.ClientEvents;
import io.relais.broker.events.ConnectionReports;
import io.relais.broker.listener.Cause;
import io.relais.broker.listener.Peer;
import io.relais.broker.listener.RefusalLog;
import io.relais.broker.loop.Loop;
import io.relais.broker.session.Session;
import io.relais.broker.session.SessionConnection;
import io.relais.broker.settings.MaintenanceReasonCodes;
import io.relais.broker.trace.Timeline;
import io.relais.cluster.ClusterControl;
import io.relais.cluster.Store;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.storage.Command;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks the phase of a connection, and contains all the ways to end it. Whatever the reason,
/// [#leave] first releases the session. Then the channel closes, either immediately or after the
/// broker's last packet.
///
/// Owner: the connection's loop.
public final class Lifecycle implements SessionConnection.Termination {
  private static final Logger LOG = LoggerFactory.getLogger(Lifecycle.class);

  /// How long a disconnect for maintenance, such as draining or shutdown, waits for the store to
  /// release the session. The store does not respond if the node cannot reach a majority of the
  /// cluster.
  private static final long RELEASE_MILLIS = 3_000;

  /// A refused client whose ID and user name are longer gets no time to close the connection,
  /// because no budget counts these names after the refusal.
  private static final int LINGERING_NAMES_MAX = 2_048;

  /// A connection never returns to an earlier phase, but may skip one.
  enum Phase {
    /// Before CONNECT.
    WAITING,
    /// Between CONNECT and CONNACK.
    OPENING,
    OPEN,
    /// The broker accepts no more packets. The session has ended, or is ending.
    CLOSING,
    CLOSED
  }

  private final Store store;
  private final ConnectionReports reports;
  private final DeviceMemory devices;
  private final Loop loop;
  private final Connection connection;
  private final Channel channel;
  private final MaintenanceReasonCodes maintenanceReasonCodes;
  private Phase phase = Phase.WAITING;
  private @Nullable ConnectHandler opening; // only while the phase is OPENING
  private ClientMemory.@Nullable Account memory;

  Lifecycle(
      Loop loop,
      Connection connection,
      Channel channel,
      Store store,
      ConnectionReports reports,
      DeviceMemory devices,
      MaintenanceReasonCodes maintenanceReasonCodes) {
    this.maintenanceReasonCodes = maintenanceReasonCodes;
    this.store = store;
    this.reports = reports;
    this.devices = devices;
    this.loop = loop;
    this.connection = connection;
    this.channel = channel;
  }

  Phase phase() {
    return phase;
  }

  boolean isOpening() {
    return phase == Phase.OPENING;
  }

  public boolean isOpen() {
    return phase == Phase.OPEN;
  }

  /// Whether the broker accepts no more packets.
  boolean isOver() {
    return phase == Phase.CLOSING || phase == Phase.CLOSED;
  }

  // ---- connecting

  void onConnect(ConnectHandler handler) {
    phase = Phase.OPENING;
    opening = handler;
    opening.begin();
  }

  /// Runs the next step of handling CONNECT, unless the connection has ended.
  void continueConnect(Consumer<ConnectHandler> step) {
    assert loop.inEventLoop();
    if (opening != null) {
      step.accept(opening);
    }
  }

  /// Like [#continueConnect], but callable from any thread.
  void whileOpening(Consumer<ConnectHandler> step) {
    loop.eventLoop().execute(() -> continueConnect(step));
  }

  /// Like [#continueConnect], but after a delay. Closing the connection cancels the task and frees
  /// its memory.
  void continueConnectAfter(long millis, Runnable step) {
    var timer =
        loop.eventLoop()
            .schedule(() -> continueConnect(unused -> step.run()), millis, TimeUnit.MILLISECONDS);
    ChannelFutureListener cancel = unused -> timer.cancel(false);
    channel.closeFuture().addListener(cancel);
    timer.addListener(unused -> channel.closeFuture().removeListener(cancel));
  }

  /// Gives an account's memory back when the connection is closed.
  void closeWith(ClientMemory.Account account) {
    memory = account;
  }

  void onOpen() {
    phase = Phase.OPEN;
    opening = null;
  }

  // ---- reasons to end a connection

  void refuse(ReasonCode reason, @Nullable String detail) {
    refuse(reason, detail, Properties.builder());
  }

  /// Sends a negative CONNACK, if this MQTT version has one for the reason, and closes the
  /// connection. [MQTT-3.2.2-7]
  void refuse(ReasonCode reason, @Nullable String detail, Properties.Builder properties) {
    logRefusal(reason, detail);
    sendRefusal(reason, detail, properties);
  }

  /// Refuses a login and logs the cause. The client only learns that its login was refused.
  void refuseLogin(Answer.Refuse refusal) {
    ReasonCode reason = refusal.reason();
    String detail = refusal.why();
    if (refusal.isForMaintenance()) {
      refuseForMaintenance(reason, detail);
      return;
    }
    String origin = connection.peer().foreignOrigin();
    logRefusal(reason, origin == null ? detail : "%s (origin '%s')".formatted(detail, origin));
    sendRefusal(
        reason,
        reason == ReasonCode.SERVER_BUSY ? detail : "the login was refused",
        Properties.builder());
  }

  /// Refuses a web page of a foreign origin that has no password or token to verify.
  void refuseOrigin(String origin) {
    logRefusal(
        ReasonCode.NOT_AUTHORIZED,
        new Cause(
            "its origin '%s' is allowed only with the password of a user".formatted(origin),
            "Serve the page from localhost, or give it a user (`relais ctl users add NAME`). If you trust the website, add its origin to the listener's allowed-origins."));
    sendRefusal(ReasonCode.NOT_AUTHORIZED, "this origin needs a password", Properties.builder());
  }

  /// Refuses a client that the access rules do not allow to connect.
  ///
  /// @param rule the deciding rule, which is not revealed to the client
  void refuseByRule(String detail, String rule) {
    logRefusal(ReasonCode.NOT_AUTHORIZED, detail + ": " + rule);
    sendRefusal(ReasonCode.NOT_AUTHORIZED, detail, Properties.builder());
  }

  /// Refuses a client because another user has its client ID.
  ///
  /// @param client the client after its login. The refusal is recorded under the ID that its
  ///   session has, which includes the prefix of a tenant
  void refuseClientId(Client client, Cause cause) {
    loop.counters().increment(Counter.DENIED_CONNECTS);
    logRefusal(ReasonCode.NOT_AUTHORIZED, cause, client.withUsername(null));
    sendRefusal(ReasonCode.NOT_AUTHORIZED, cause.reason(), Properties.builder());
  }

  /// Refuses a malformed CONNECT. The client gets no explanation, because that could make the
  /// CONNACK larger than the client accepts.
  void refuseMalformed(MalformedPacket e, @Nullable String clientId) {
    logRefusal(e.reason(), RefusalLog.cause(e.reason(), e.getMessage(), clientId));
    sendRefusal(e.reason(), null, Properties.builder());
  }

  /// Closes the connection without a response, because a client that has not sent CONNECT could not
  /// parse a CONNACK.
  void closeStranger(ReasonCode reason, Cause cause) {
    logRefusal(reason, cause);
    closeNow();
  }

  /// Closes the connection because the client did not log in before the timeout.
  void closeOnLoginTimeout() {
    Cause cause =
        !isOpening()
            ? Cause.NO_CONNECT_IN_TIME
            : connection.admission().awaitsAuth()
                ? Cause.NO_AUTH_IN_TIME
                : Cause.NO_DECISION_IN_TIME;
    logRefusal(ReasonCode.MAXIMUM_CONNECT_TIME, cause);
    closeNow();
  }

  /// Logs a client that disconnected before CONNACK. Connections that sent no bytes are not logged,
  /// because health checks behave this way.
  private void logIfLeftEarly() {
    if (isOpening()) {
      logRefusal(null, Cause.LEFT_BEFORE_CONNACK);
    } else if (phase == Phase.WAITING && connection.peer().listener().transport().isSecure()) {
      logRefusal(
          null,
          connection.peer().listener().psk() == null ? Cause.LEFT_AFTER_TLS : Cause.NO_CONNECT);
    }
  }

  void logDisconnect(ReasonCode reason, @Nullable String detail) {
    Client client = connection.admission().client();
    if (client != null && phase == Phase.OPEN) {
      reports.onDisconnecting(connection.peer(), client.clientId(), reason, detail);
    }
  }

  private void logRefusal(ReasonCode reason, @Nullable String detail) {
    logRefusal(reason, RefusalLog.cause(reason, detail, null));
  }

  /// @param reason the reason code, or null if the client closed the connection
  private void logRefusal(@Nullable ReasonCode reason, Cause cause) {
    Peer peer = connection.peer();
    Client unverified =
        opening == null
            ? Client.unknown(cause.clientId(), peer.address())
            : opening.unverifiedClient();
    logRefusal(reason, cause, unverified);
  }

  private void logRefusal(@Nullable ReasonCode reason, Cause cause, Client client) {
    connection.trace().note(Timeline.REFUSED + cause.reason());
    devices.onRefusedLogin(
        client, store.logTimeMillis(), ClientEvents.reasonName(reason), cause.text());
    String clientId = client.clientId().isEmpty() ? null : client.clientId();
    reports.onRefused(
        connection.peer(), reason, new Cause(cause.reason(), cause.advice(), clientId));
  }

  private void sendRefusal(
      ReasonCode reason, @Nullable String detail, Properties.Builder properties) {
    countRefusal(reason, detail);
    boolean mayLinger = opening == null || opening.namesLength() <= LINGERING_NAMES_MAX;
    // The will is not published, because the client was never connected.
    if (connection.replies().refuse(reason, detail, properties)) {
      closeAfterSending(null, Command.Parting.GOODBYE);
      if (!mayLinger) {
        channel.close();
      }
    } else {
      closeNow(null, Command.Parting.GOODBYE, -1);
    }
  }

  private void countRefusal(ReasonCode reason, @Nullable String detail) {
    loop.counters().increment(Counter.REFUSED_CONNECTS);
    LOG.debug("{} is refused: {} ({})", connection, detail, reason);
  }

  /// Sends DISCONNECT, if this MQTT version has it, and closes the connection. The will is
  /// published.
  void disconnect(ReasonCode reason, @Nullable String detail) {
    disconnect(reason, detail, true);
  }

  /// Disconnects the client without waiting for it to close its side, which frees its memory now.
  void disconnectForMemory(String detail) {
    disconnect(ReasonCode.QUOTA_EXCEEDED, detail);
    channel.close();
  }

  private void disconnect(ReasonCode reason, @Nullable String detail, boolean sendsReason) {
    logDisconnect(reason, detail);
    if (phase == Phase.OPEN) {
      reportDisconnect(reason, detail, Properties.builder(), sendsReason);
      closeAfterSending(reason, Command.Parting.LOST);
    } else {
      closeNow(reason, Command.Parting.LOST, -1);
    }
  }

  /// Closes the connection of an MQTT 3.x client whose message was refused, because 3.x
  /// acknowledgements cannot report an error.
  void closeRefused(ReasonCode reason, String detail) {
    LOG.debug("{} is closed: {} ({})", connection, detail, reason);
    connection.trace().note("is disconnected: " + detail);
    logDisconnect(reason, detail);
    closeAfterSending(reason, Command.Parting.LOST);
  }

  /// Ends the connection because a request could be neither allowed nor denied, for example because
  /// a policy failed. The reason code reports a temporary error, so that the client retries.
  void closeUndecided(String detail) {
    if (isOpening()) {
      loop.counters().increment(Counter.LOGINS_UNDECIDED);
      refuse(ReasonCode.SERVER_UNAVAILABLE, detail);
    } else if (isOpen()) {
      disconnect(ReasonCode.SERVER_BUSY, detail);
    }
  }

  /// Closes the connection because the CONNACK is larger than the client allows. [MQTT-3.1.2-24]
  void closeUnanswered() {
    connection.trace().note("is closed: its Maximum Packet Size leaves no room for CONNACK");
    logDisconnect(ReasonCode.PROTOCOL_ERROR, "its Maximum Packet Size leaves no room for CONNACK");
    // The will is not published, because the client does not know that it was connected.
    closeNow(ReasonCode.PACKET_TOO_LARGE, Command.Parting.GOODBYE, -1);
  }

  /// Called when the client has sent DISCONNECT.
  ///
  /// @param newExpirySeconds the new session expiry, or -1 to leave it unchanged
  void onDisconnect(ReasonCode clientReason, long newExpirySeconds) {
    connection.outbox().resume(); // send the pending responses to earlier packets
    if (clientReason == ReasonCode.SUCCESS) { // [MQTT-3.14.4-3]
      closeNow(ReasonCode.SUCCESS, Command.Parting.GOODBYE, newExpirySeconds);
    } else {
      closeNow(ReasonCode.DISCONNECT_WITH_WILL, Command.Parting.LOST, newExpirySeconds);
    }
  }

  /// Ends the connection if the client has stopped sending and everything it sent has been handled.
  void endIfHandled() {
    PacketReader reader = connection.reader();
    if (!reader.hasEnded() || reader.isHandling() || reader.hasInputLeft()) {
      return;
    }
    Session session = connection.session();
    boolean receivesResponses = phase == Phase.OPEN && !reader.isCutOff();
    boolean owesAcks = session != null && session.inbound().owesAcks();
    if (receivesResponses && (reader.isPaused() || owesAcks)) {
      return;
    }
    if (phase == Phase.OPEN && connection.claim().isAwaited()) {
      disconnect(ReasonCode.SESSION_TAKEN_OVER, null);
    } else if (receivesResponses) {
      closeAfterSending(null, Command.Parting.LOST);
    } else {
      logIfLeftEarly();
      closeNow();
    }
  }

  /// Closes the connection because handling its remaining packets is taking too long.
  void closeOnInputTimeout() {
    if (connection.claim().isAwaited()) {
      disconnect(ReasonCode.SESSION_TAKEN_OVER, null);
    } else {
      closeAfterSending(null, Command.Parting.LOST);
    }
  }

  /// Called when the client has connected to another node, and the store has given the session to
  /// that connection.
  ///
  /// @param epoch identifies the connection that owned the session before. The call is ignored if
  ///   that was not this connection
  @Override
  public void onSessionTaken(long epoch) {
    assert loop.inEventLoop();
    Session session = connection.session();
    if (session != null && session.epoch() == epoch && !isOver()) {
      disconnect(ReasonCode.SESSION_TAKEN_OVER, null);
    }
  }

  /// Releases the session because the client has connected again. The new connection waits for the
  /// release.
  ///
  /// @param onEnded runs on this loop after the session has ended
  @Override
  public void yieldSession(Runnable onEnded) {
    assert loop.inEventLoop();
    // Schedule the takeover, so that the loop reads from the socket first. The client may already
    // have closed this connection without the broker noticing.
    var unused = loop.eventLoop().schedule(() -> onTakenOver(onEnded), 0, TimeUnit.NANOSECONDS);
  }

  private void onTakenOver(Runnable onEnded) {
    PacketReader reader = connection.reader();
    if (reader.hasInputLeft() && !reader.isPausedFor(PauseReason.RATE)) {
      connection.claim().whenEnded(onEnded);
      reader.endInput(); // still handle the packets that the client sent before it reconnected
      return;
    }
    end(ReasonCode.SESSION_TAKEN_OVER, onEnded);
  }

  @Override
  public void awaitIfLeaving(Runnable onDone) {
    assert loop.inEventLoop();
    Runnable check =
        () -> {
          if (isOver() || connection.reader().hasEnded()) {
            connection.claim().whenEnded(onDone);
          } else {
            onDone.run();
          }
        };
    // As in `yieldSession`, the loop must read from the socket first.
    var unused = loop.eventLoop().schedule(check, 0, TimeUnit.NANOSECONDS);
  }

  /// Ends the connection and its session.
  ///
  /// @param onEnded runs on this loop after the session has ended
  @Override
  public void end(ReasonCode reason, Runnable onEnded) {
    assert loop.inEventLoop();
    connection.claim().whenEnded(onEnded);
    if (!isOver()) {
      disconnect(reason, null);
    }
  }

  @Override
  public void drop(Runnable onEnded) {
    assert loop.inEventLoop();
    connection.claim().whenEnded(onEnded);
    closeNow();
  }

  // ---- maintenance: the client should reconnect, see MaintenanceReasonCodes

  /// Disconnects the client because this node is moving its clients to other nodes (draining). The
  /// client's will is published only if the client does not reconnect in time.
  public void sendAway() {
    assert loop.inEventLoop();
    ClusterControl cluster = store.control();
    sendTo(cluster == null ? null : cluster.otherServer(), "this node is draining");
  }

  /// Like [#sendAway], but the caller chooses the server that the client should use instead.
  ///
  /// @param other the Server Reference to send to the client, or null to send none
  public void sendTo(@Nullable String other, String detail) {
    Properties.Builder properties = Properties.builder();
    if (other != null) {
      properties.add(Property.SERVER_REFERENCE, other);
    }
    if (phase == Phase.OPEN) {
      closeAfterRelease(ReasonCode.USE_ANOTHER_SERVER, detail, properties);
    } else if (phase == Phase.OPENING) {
      refuseForMaintenance(ReasonCode.USE_ANOTHER_SERVER, detail, properties);
    }
  }

  /// Closes the connection because the broker is shutting down.
  public void shutDown() {
    assert loop.inEventLoop();
    if (phase == Phase.OPEN) {
      closeAfterRelease(ReasonCode.SERVER_SHUTTING_DOWN, null, Properties.builder());
    } else if (!isOver() || !store.isDraining()) {
      // While the node moves its clients to other nodes, skip a connection that is already closing,
      // because `sendAway` is closing it.
      closeNow(ReasonCode.SERVER_SHUTTING_DOWN, Command.Parting.BY_SERVER, -1);
    }
  }

  /// Closes the connection only after the store has released the session. Otherwise, the client
  /// could reconnect to another node and claim the session before the release, which would count as
  /// a takeover and publish the will.
  private void closeAfterRelease(
      ReasonCode reason, @Nullable String detail, Properties.Builder properties) {
    Runnable close =
        () -> {
          if (phase == Phase.CLOSING) {
            reportDisconnect(reason, detail, properties, sendsMaintenanceReason());
            connection.deadlines().onEndBegan();
            finishSending();
          }
        };
    var timeout = loop.eventLoop().schedule(close, RELEASE_MILLIS, TimeUnit.MILLISECONDS);
    connection
        .claim()
        .whenEnded(
            () -> {
              if (timeout.cancel(false)) {
                close.run();
              }
            });
    beginToClose(reason, Command.Parting.BY_SERVER);
  }

  /// Like [#disconnect], but for a node that is temporarily unable to serve the client.
  /// [MaintenanceReasonCodes] determines whether the client gets a DISCONNECT. The will is still
  /// published.
  public void disconnectForMaintenance(ReasonCode reason, String detail) {
    disconnect(reason, detail, isOpen() && sendsMaintenanceReason());
  }

  private void reportDisconnect(
      ReasonCode reason,
      @Nullable String detail,
      Properties.Builder properties,
      boolean sendsReason) {
    if (sendsReason) {
      connection.replies().disconnect(reason, detail, properties);
    } else if (detail != null) {
      connection.trace().note("is disconnected: " + detail);
    }
  }

  void refuseForMaintenance(ReasonCode reason, String detail) {
    refuseForMaintenance(reason, detail, Properties.builder());
  }

  private void refuseForMaintenance(
      ReasonCode reason, String detail, Properties.Builder properties) {
    logRefusal(reason, detail);
    if (sendsMaintenanceReason()) {
      sendRefusal(reason, detail, properties);
    } else {
      countRefusal(reason, detail);
      closeNow(null, Command.Parting.GOODBYE, -1);
    }
  }

  private boolean sendsMaintenanceReason() {
    return maintenanceReasonCodes.areSentTo(connection.replies().version());
  }

  // ---- ending

  /// Releases the session and stops accepting packets. This happens before the channel closes, so
  /// the session is free by the time the client sees that the connection is closed.
  ///
  /// @param reason the reason to report in events, or null if the connection was lost
  /// @param newExpirySeconds the new session expiry, or -1 to leave it unchanged
  private void leave(@Nullable ReasonCode reason, Command.Parting parting, long newExpirySeconds) {
    assert loop.inEventLoop();
    if (isOver()) {
      return;
    }
    Session session = connection.session();
    boolean wasOpen = phase == Phase.OPEN;
    phase = Phase.CLOSING;
    opening = null; // a login that is still being checked must not keep the CONNECT in memory
    connection.reader().limitBy(null);
    connection.admission().onEnd();
    if (wasOpen && reason == ReasonCode.SESSION_TAKEN_OVER) {
      loop.counters().increment(Counter.SESSIONS_TAKEN_OVER);
    }
    if (wasOpen && session != null) {
      String reasonName = ClientEvents.reasonName(reason);
      connection.trace().note("ended: " + reasonName);
      session.onLeft(devices, store.logTimeMillis(), reasonName);
      reports.onDisconnected(loop, session.client(), reason);
    }
    connection.claim().end(parting, newExpirySeconds);
  }

  /// Closes the broker's side of the connection after all output is sent. The client's side stays
  /// open for a while, because the client might otherwise never read the last packet.
  private void closeAfterSending(@Nullable ReasonCode reason, Command.Parting parting) {
    if (isOver()) {
      return;
    }
    beginToClose(reason, parting);
    finishSending();
  }

  private void beginToClose(@Nullable ReasonCode reason, Command.Parting parting) {
    leave(reason, parting, -1);
    connection.deadlines().onEndBegan();
    connection.reader().discard();
  }

  private void finishSending() {
    connection.outbox().finish();
    if (connection.reader().isCutOff()) {
      onClosed();
    }
  }

  public void closeNow() {
    closeNow(null, Command.Parting.LOST, -1);
  }

  private void closeNow(
      @Nullable ReasonCode reason, Command.Parting parting, long newExpirySeconds) {
    leave(reason, parting, newExpirySeconds);
    if (connection.reader().isCutOff()) {
      onClosed();
    } else {
      channel.close();
    }
  }

  /// Called when the channel is closed and no packets are left to handle.
  void onClosed() {
    if (phase == Phase.CLOSED) {
      return;
    }
    logIfLeftEarly();
    leave(null, Command.Parting.LOST, -1);
    phase = Phase.CLOSED;
    connection.deadlines().onClosed();
    connection.reader().close();
    connection.replies().close();
    connection.trace().close();
    connection.unregister();
    if (memory != null) {
      memory.close();
    }
  }
}
