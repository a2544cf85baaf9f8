package io.relais.broker.connection;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.relais.broker.access.BanList;
import io.relais.broker.access.Client;
import io.relais.broker.client.ConnectionTrace;
import io.relais.broker.client.PauseReason;
import io.relais.broker.connection.Lifecycle.Phase;
import io.relais.broker.count.Counter;
import io.relais.broker.listener.Cause;
import io.relais.broker.listener.DirectReads;
import io.relais.broker.listener.Peer;
import io.relais.broker.listener.TlsCredential;
import io.relais.broker.loop.Loop;
import io.relais.broker.loop.Outbox;
import io.relais.broker.session.Services;
import io.relais.broker.session.Session;
import io.relais.broker.session.SessionConnection;
import io.relais.broker.session.SubscribeRequest;
import io.relais.broker.session.UnsubscribeRequest;
import io.relais.broker.settings.AckLevel;
import io.relais.broker.settings.BrokerSettings;
import io.relais.broker.trace.TimelineEntry.Direction;
import io.relais.cluster.Store;
import io.relais.protocol.AckView;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.Packet;
import io.relais.protocol.PacketDecoder;
import io.relais.protocol.PacketType;
import io.relais.protocol.Property;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.PublishView;
import io.relais.protocol.ReasonCode;
import io.relais.protocol.Sender;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The connection of one client. It gets events from the channel, and passes each packet to the
/// object that handles it.
///
/// - [PacketReader] turns bytes into packets.
/// - [ConnectHandler] handles CONNECT and sends CONNACK.
/// - [Session] handles messages and subscriptions.
/// - [Admission] checks whether the client may connect and stay connected.
/// - [Lifecycle] ends the connection.
///
/// Owner: its loop. Limits: the timeouts in [Deadlines], and the limits of the classes listed
/// above.
public final class Connection extends ChannelInboundHandlerAdapter
    implements SessionConnection, DirectReads.Reader {
  private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

  /// How long the store may be unresponsive before clients are refused.
  static final long CONNECT_STORE_MILLIS = Store.SILENCE_MILLIS_MAX;

  /// How long the store may be unresponsive before publishers are disconnected.
  private static final long PUBLISH_STORE_MILLIS = 30_000;

  private static final int LARGE_READ_BYTES = 16 * 1024;

  public static final String NO_MAJORITY =
      "this node cannot reach a majority of its cluster, or the cluster is overloaded";

  private final Services services;
  private final LoopParts parts;
  private final Loop loop;
  private final OpenListener via;
  private final AckLevel ackLevel;
  private final int payloadBytesMax;
  private final Channel channel;
  private final ConnectionTrace trace;
  private final Replies replies;
  private final Lifecycle life;
  private final Deadlines deadlines;
  private final PacketReader reader;
  private final Admission admission;
  private final SessionClaim claim;

  /// @param channel an active channel that has the [Peer#KEY] attribute
  public Connection(Services services, LoopParts parts, OpenListener via, Channel channel) {
    this.services = services;
    this.parts = parts;
    this.loop = parts.loop();
    this.via = via;
    this.ackLevel = via.ackLevel();
    this.channel = channel;
    Peer peer = peer();
    int packetBytesMax = peer.listener().maximumPacketBytes();
    this.payloadBytesMax =
        packetBytesMax == BrokerSettings.PACKET_BYTES_MAX
            ? packetBytesMax
            : packetBytesMax - BrokerSettings.PACKET_OVERHEAD_BYTES;
    loop.updateTime();
    var outbox = new Outbox(loop, parts.buffers(), channel);
    this.trace = new ConnectionTrace(parts.timeline(), services.watches(), outbox, peer.address());
    this.replies = new Replies(outbox, trace);
    this.life =
        new Lifecycle(
            loop,
            this,
            channel,
            services.store(),
            services.reports(),
            parts.devices(),
            services.settings().mqtt().maintenanceReasonCodes());
    this.deadlines = new Deadlines(loop, parts.wheel(), this, connectMillis(channel, peer));
    this.reader =
        new PacketReader(
            loop, parts.buffers(), parts.budgets(), this, life, channel, packetBytesMax);
    this.admission =
        new Admission(
            loop,
            this,
            services.rules(),
            services.authentication(),
            services.rates(),
            services.store());
    this.claim =
        new SessionClaim(
            loop,
            services.sessionRegistry(),
            services.store(),
            services.remote(),
            services.topicOptions());
  }

  /// Returns how much of the connect timeout remains after the handshake.
  private static int connectMillis(Channel channel, Peer peer) {
    Long deadlineNanos = channel.attr(Peer.CONNECT_DEADLINE_NANOS).get();
    return (int)
        (deadlineNanos == null
            ? peer.listener().connectTimeout().toMillis()
            : Math.max(1, (deadlineNanos - System.nanoTime()) / 1_000_000));
  }

  // ---- channel events

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    assert loop.inEventLoop();
    if (!channel.isActive()) {
      return; // the channel closed at the end of its handshake
    }
    // Stay open when the client closes its side, so that its last packets are still handled.
    channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    parts.connections().add(this);
    deadlines.start();
    if (reader.holdBesides(peer().listener().strangerBytes()) && via.isClosed()) {
      life.closeNow(); // the listener closed during the handshake
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object received) {
    assert loop.inEventLoop();
    ByteBuf in = (ByteBuf) received;
    try {
      if (!life.isOver()) {
        onInput(in);
      }
    } finally {
      in.release();
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    onInputComplete();
  }

  @Override
  public boolean isReading() {
    return life.isOpen() && !reader.isPaused() && !reader.hasEnded();
  }

  @Override
  public void onInput(ByteBuf in) {
    loop.updateTime();
    int bytes = in.readableBytes();
    loop.counters().add(Counter.BYTES_RECEIVED, bytes);
    reader.read(in);
    if (bytes >= LARGE_READ_BYTES) {
      // Check for backpressure now, because a large read is followed by more reads in the same
      // event loop iteration.
      onInputComplete();
    }
  }

  @Override
  public void onInputComplete() {
    assert loop.inEventLoop();
    if (!isReading()) {
      return;
    }
    if (outbox().isFullOfResponses()) {
      reader.pause(PauseReason.OUTPUT); // backpressure on a client that does not read its acks
    } else if (loop.isOverloaded()) {
      reader.pause(PauseReason.RELIEF);
      loop.hold(() -> resume(PauseReason.RELIEF));
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    assert loop.inEventLoop();
    if (channel.isWritable()) {
      // Run as a separate task, because a write in the middle of a delivery can trigger this event.
      loop.eventLoop().execute(this::onRoom);
    }
  }

  private void onRoom() {
    if (channel.isWritable()) {
      outbox().onRoom();
      reader.resume(PauseReason.OUTPUT);
      Session session = claim.session();
      if (session != null && life.isOpen()) {
        session.outbound().drain();
      }
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    assert loop.inEventLoop();
    if (event == ChannelInputShutdownEvent.INSTANCE) {
      reader.endInput();
    } else if (event == Outbox.CROWDED_OUT) {
      life.logDisconnect(
          ReasonCode.QUOTA_EXCEEDED, "it reads too slowly, and others need the memory");
    }
    ctx.fireUserEventTriggered(event);
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    assert loop.inEventLoop();
    if (reader.hasInputLeft()) {
      outbox().close();
      reader.onCutOff();
    } else {
      life.onClosed();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    boolean isPeerError =
        // a TLS error has an IOException as its cause
        cause instanceof IOException || cause.getCause() instanceof IOException;
    if (isPeerError) {
      LOG.debug("{} went away: {}", this, cause.toString());
    } else {
      LOG.error("{} is disconnected because of an internal error", this, cause);
    }
    ctx.close();
  }

  // ---- packets

  void onPacket(byte[] array, int at, int end) throws MalformedPacket {
    trace.received(array, at, end);
    Session session = life.isOpen() ? claim.session() : null;
    if (session == null) {
      onPacketBeforeConnack(array, at, end);
      return;
    }
    int acknowledged = PacketDecoder.plainPubackId(array, at, end);
    if (acknowledged != 0) {
      session.outbound().acks().onPuback(acknowledged);
    } else if ((array[at] >> 4 & 15) == PacketType.PUBLISH.number()) {
      PublishView view = parts.buffers().publishView();
      PacketDecoder.publish(replies.version(), Sender.CLIENT, array, at, end, view);
      session.inbound().accept(view);
      reader.onPublish(end - at);
    } else {
      onOtherPacket(session, array, at, end);
    }
  }

  private void onOtherPacket(Session session, byte[] array, int at, int end)
      throws MalformedPacket {
    int type = array[at] >> 4 & 15;
    if (type >= PacketType.PUBACK.number() && type <= PacketType.PUBCOMP.number()) {
      AckView ack = parts.buffers().ackView();
      PacketDecoder.ack(replies.version(), array, at, end, ack);
      onAck(session, ack);
    } else {
      Packet packet = PacketDecoder.decode(replies.version(), Sender.CLIENT, array, at, end);
      trace.recordPacket(Direction.IN, packet, replies.version(), end - at);
      onPacket(session, packet);
    }
  }

  private static void onAck(Session session, AckView ack) throws MalformedPacket {
    int packetId = ack.packetId();
    switch (ack.type()) {
      case PUBACK -> session.outbound().acks().onPuback(packetId);
      case PUBREC -> session.outbound().acks().onPubrec(packetId, ack.reasonCode());
      case PUBREL -> session.inbound().onPubrel(packetId);
      case PUBCOMP -> session.outbound().acks().onPubcomp(packetId);
      default -> throw new IllegalStateException(ack.type() + " is not an acknowledgement");
    }
  }

  private void onPacket(Session session, Packet packet) throws MalformedPacket {
    // responses must be sent after the messages that the client has just published
    parts.distributor().deliverOwn();
    switch (packet) {
      case Packet.Unsubscribe unsubscribe -> {
        var request =
            new UnsubscribeRequest(
                session,
                unsubscribe,
                services.remote(),
                services.rules().rewrites().now(),
                services.configuredQueues());
        reader.pause(PauseReason.ANSWER);
        request.run(unsuback -> respondAndResume(List.of(unsuback)));
      }
      case Packet.Pingreq() -> replies.send(new Packet.Pingresp());
      case Packet.Disconnect disconnect -> onDisconnect(session, disconnect);
      case Packet.Auth auth -> admission.onAuth(auth);
      case Packet.Connect unused -> throw secondConnect();
      case Packet.Subscribe p -> throw new IllegalStateException("handled by the reader: " + p);
      case Packet.Publish p -> throw new IllegalStateException("handled as a view: " + p);
      case Packet.Puback p -> throw new IllegalStateException("handled as a view: " + p);
      case Packet.Pubrec p -> throw new IllegalStateException("handled as a view: " + p);
      case Packet.Pubrel p -> throw new IllegalStateException("handled as a view: " + p);
      case Packet.Pubcomp p -> throw new IllegalStateException("handled as a view: " + p);
      case Packet.Connack p -> throw fromServer(p);
      case Packet.Suback p -> throw fromServer(p);
      case Packet.Unsuback p -> throw fromServer(p);
      case Packet.Pingresp p -> throw fromServer(p);
    }
  }

  /// Until CONNACK is sent, the client may only send AUTH and DISCONNECT. [MQTT-3.1.2-30]
  private void onPacketBeforeConnack(byte[] array, int at, int end) throws MalformedPacket {
    Packet packet = PacketDecoder.decode(replies.version(), Sender.CLIENT, array, at, end);
    if (packet instanceof Packet.Connect connect && life.phase() == Phase.WAITING) {
      replies.onConnect(connect);
      trace.onConnect(
          ConnectHandler.client(connect, connect.clientId(), peer()), connect.username());
      // Trace the CONNECT now. The earlier call of `trace.received` could not trace it, because the
      // client was still unknown.
      trace.received(array, at, end);
    }
    trace.recordPacket(Direction.IN, packet, replies.version(), end - at);
    switch (packet) {
      case Packet.Connect connectPacket when life.phase() == Phase.WAITING ->
          life.onConnect(newConnectHandler(connectPacket));
      case Packet.Connect unused -> throw secondConnect();
      case Packet.Auth auth when admission.awaitsAuth() -> admission.onAuth(auth);
      case Packet.Disconnect unused -> life.closeNow();
      default ->
          throw new MalformedPacket(
              ReasonCode.PROTOCOL_ERROR, packet.type() + " arrived before CONNACK");
    }
  }

  private ConnectHandler newConnectHandler(Packet.Connect connect) {
    return new ConnectHandler(
        loop,
        this,
        connect,
        services.settings(),
        services.rules(),
        services.store(),
        services.remote(),
        services.reports(),
        parts.connections());
  }

  Session newSession(
      Packet.Connect connect, Client client, boolean persistent, long expirySeconds) {
    return new Session(
        services, parts, this, connect, client, admission.tenant(), persistent, expirySeconds);
  }

  private static MalformedPacket secondConnect() { // [MQTT-3.1.0-2]
    return new MalformedPacket(ReasonCode.PROTOCOL_ERROR, "The client sent CONNECT twice");
  }

  private static MalformedPacket fromServer(Packet packet) {
    return new MalformedPacket(
        ReasonCode.PROTOCOL_ERROR, "Only a server may send " + packet.type());
  }

  /// Creates a subscribe request that has no topic filters yet. The connection must be open.
  SubscribeRequest newSubscribeRequest() {
    return new SubscribeRequest(
        requireNonNull(claim.session()),
        services.settings(),
        services.newFilterCheck(),
        services.store().durable(),
        parts.devices());
  }

  /// Decodes and traces a SUBSCRIBE.
  Packet.Subscribe readSubscribe(byte[] array, int at, int end) throws MalformedPacket {
    trace.received(array, at, end);
    Packet packet = PacketDecoder.decode(replies.version(), Sender.CLIENT, array, at, end);
    trace.recordPacket(Direction.IN, packet, replies.version(), end - at);
    return (Packet.Subscribe) packet;
  }

  void subscribe(SubscribeRequest request) {
    // Deliver the client's earlier messages first, because it may be subscribing to a topic that it
    // has just published to.
    parts.distributor().deliverOwn();
    reader.pause(PauseReason.ANSWER);
    request.run(this::respondAndResume);
  }

  private void respondAndResume(List<Packet> answers) {
    for (Packet answer : answers) {
      if (life.isOpen()) {
        replies.answer(answer);
      }
    }
    if (life.isOpen()) {
      reader.resume(PauseReason.ANSWER);
    }
  }

  private void onDisconnect(Session session, Packet.Disconnect disconnect) throws MalformedPacket {
    long expiry = disconnect.properties().longValue(Property.SESSION_EXPIRY_INTERVAL, -1);
    if (expiry > 0 && session.expirySeconds() == 0) {
      throw new MalformedPacket(
          ReasonCode.PROTOCOL_ERROR,
          "DISCONNECT sets a session expiry, but the session expiry in CONNECT was 0");
    }
    long maxExpirySeconds = services.settings().limits().sessionExpiry().toSeconds();
    life.onDisconnect(disconnect.reason(), Math.min(expiry, maxExpirySeconds));
  }

  // ---- clients that break the protocol

  /// Handles a packet that exceeds the size limit. Possibly only its first bytes, from `at` to
  /// `end`, have arrived.
  ///
  /// @return the error that ends the connection
  MalformedPacket onTooLarge(byte[] array, int at, int end, int packetBytes, int packetBytesMax) {
    PacketType type = PacketType.of(array[at] >> 4 & 15);
    Session session = life.isOpen() ? claim.session() : null;
    String detail =
        "%s has %d bytes, the limit is %d (%s)"
            .formatted(
                type,
                packetBytes,
                packetBytesMax,
                session == null
                    ? "a fixed limit before CONNACK"
                    : payloadSetting() + " plus 192 KiB");
    if (session == null || type != PacketType.PUBLISH) {
      return new MalformedPacket(ReasonCode.PACKET_TOO_LARGE, detail);
    }
    PublishView view = parts.buffers().publishView();
    // If only the properties are unreadable, parsing the packet as MQTT 3 still yields the topic.
    if (PacketDecoder.publishStart(replies.version(), array, at, end, view)
        || PacketDecoder.publishStart(ProtocolVersion.MQTT_3_1_1, array, at, end, view)) {
      int payloadBytes = packetBytes - (view.payloadStart() - at);
      boolean isPayload = view.version() == replies.version() && payloadBytes > payloadBytesMax;
      return session.inbound().refuseUnread(view, payloadBytes, isPayload ? null : detail);
    }
    return session.inbound().refuseUnread(array[at], packetBytes, detail);
  }

  void onMalformed(MalformedPacket e, byte[] array, int at, int end) {
    loop.counters().increment(Counter.MALFORMED_PACKETS);
    LOG.debug("{} is closed: {} ({})", this, e.getMessage(), e.reason());
    trace.note("violated the protocol: " + e.getMessage());
    switch (life.phase()) {
      case WAITING -> {
        // Respond only if the client can parse the response, and never with success.
        int level = PacketDecoder.connectLevel(array, at, end);
        if (level < 0) {
          Cause other = Cause.ofOtherProtocol(Cause.Protocol.MQTT, array, at, end);
          // [MQTT-3.1.2-1]
          life.closeStranger(
              ReasonCode.MALFORMED_PACKET, requireNonNullElse(other, Cause.NO_CONNECT));
        } else {
          replies.onMalformedConnect(level);
          // [MQTT-3.1.2-2] [v3:MQTT-3.1.4-1]
          life.refuseMalformed(e, PacketDecoder.connectClientId(array, at, end));
        }
      }
      case OPENING -> life.refuse(e.reason(), e.getMessage());
      case OPEN -> life.disconnect(e.reason(), e.getMessage()); // [MQTT-4.13.1-1]
      case CLOSING, CLOSED -> {}
    }
  }

  /// Closes the connection because other connections need the memory that its incomplete packet
  /// occupies.
  void onCrowdedOut() {
    assert loop.inEventLoop();
    boolean open = life.isOpen();
    loop.counters().increment(open ? Counter.CROWDED_OUT_SENDERS : Counter.CROWDED_OUT_CONNECTS);
    switch (life.phase()) {
      case WAITING -> life.closeStranger(ReasonCode.SERVER_BUSY, Cause.CROWDED_OUT);
      case OPENING ->
          life.refuse(ReasonCode.SERVER_BUSY, "there is no memory for more logins right now");
      case OPEN ->
          life.disconnect(
              ReasonCode.QUOTA_EXCEEDED, "there is no memory for more incomplete packets");
      case CLOSING, CLOSED -> {}
    }
    reader.close();
  }

  @Override
  public boolean admitHugePacket(int packetBytes, int heldBytes, int storedCopies) {
    long bytesMax = services.hugePackets().bytesMax(heldBytes, storedCopies);
    if (packetBytes <= bytesMax) {
      return true;
    }
    loop.counters().increment(Counter.CROWDED_OUT_SENDERS);
    life.disconnect(
        ReasonCode.QUOTA_EXCEEDED,
        "the packet has %d bytes, but the free memory is enough for only %d; the node needs a larger heap"
            .formatted(packetBytes, bytesMax));
    reader.close();
    return false;
  }

  // ---- methods that the session calls

  @Override
  public boolean maySubscribe() {
    return reader.maySubscribe();
  }

  @Override
  public boolean isClaimingSession() {
    return claim.isTaking();
  }

  @Override
  public void onBans(BanList added) {
    admission.onBans(added);
  }

  @Override
  public AckLevel ackLevel() {
    return ackLevel;
  }

  @Override
  public int payloadBytesMax() {
    return payloadBytesMax;
  }

  @Override
  public String payloadSetting() {
    return peer().listener().hasOwnPayloadLimit()
        ? "listeners[].payload-bytes"
        : "limits.payload-bytes";
  }

  @Override
  public void send(Packet packet) {
    replies.send(packet);
  }

  @Override
  public void pause(PauseReason reason) {
    reader.pause(reason);
  }

  @Override
  public void resume(PauseReason reason) {
    reader.resume(reason);
  }

  @Override
  public void endIfHandled() {
    life.endIfHandled();
  }

  @Override
  public void closeRefused(ReasonCode reason, String detail) {
    life.closeRefused(reason, detail);
  }

  @Override
  public void disconnect(ReasonCode reason, String detail) {
    life.disconnect(reason, detail);
  }

  @Override
  public void closeUndecided(String detail) {
    life.closeUndecided(detail);
  }

  @Override
  public boolean isOfBridge() {
    return via.isOfBridge();
  }

  /// Enables TCP keepalive to detect a dead client that has no MQTT keep-alive. Other clients do
  /// not get TCP keepalive, because they may sleep for longer than its timeout.
  void enableTcpKeepAlive() {
    if (channel.isActive()) {
      channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
    }
  }

  /// Called when the connection has closed.
  void unregister() {
    parts.connections().remove(this);
  }

  /// May be called from any thread.
  boolean isConnected() {
    return channel.isActive();
  }

  // ---- parts

  public OpenListener via() {
    return via;
  }

  Peer peer() {
    return channel.attr(Peer.KEY).get();
  }

  @Nullable TlsCredential tlsCredential() {
    // `attr` alone would add the attribute to every channel
    return channel.hasAttr(TlsCredential.KEY) ? channel.attr(TlsCredential.KEY).get() : null;
  }

  @Override
  public Outbox outbox() {
    return replies.outbox();
  }

  @Override
  public ConnectionTrace trace() {
    return trace;
  }

  Replies replies() {
    return replies;
  }

  @Override
  public Lifecycle life() {
    return life;
  }

  @Override
  public Deadlines deadlines() {
    return deadlines;
  }

  PacketReader reader() {
    return reader;
  }

  public Admission admission() {
    return admission;
  }

  /// Ends the connection if its client has waited too long for the store, so that the client can
  /// connect to another node. The store does not respond while this node cannot reach a majority of
  /// the cluster.
  void onSilentStore(long silentMillis) {
    assert loop.inEventLoop();
    Session session = claim.session();
    if (session != null) {
      session.inbound().onSilentStore();
    }
    if (silentMillis >= CONNECT_STORE_MILLIS && claim.isTaking()) {
      life.refuseForMaintenance(ReasonCode.SERVER_UNAVAILABLE, NO_MAJORITY);
    } else if (silentMillis >= PUBLISH_STORE_MILLIS && life.phase() == Phase.OPEN) {
      if (session != null
          && (session.inbound().owesAcks() || reader.isPausedFor(PauseReason.ANSWER))) {
        life.disconnectForMaintenance(ReasonCode.SERVER_BUSY, NO_MAJORITY);
      }
    }
  }

  SessionClaim claim() {
    return claim;
  }

  /// Returns the session, or null if the client has not requested one yet. The session is not open
  /// until [SessionClaim] has made this connection its owner.
  public @Nullable Session session() {
    return claim.session();
  }

  /// Describes the connection for logs, with only the address and the client ID.
  @Override
  public String toString() {
    return trace.toString();
  }
}
