package io.relais.plugins.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.relais.broker.Broker;
import io.relais.broker.administration.Administration;
import io.relais.broker.administration.BacklogNames;
import io.relais.broker.settings.BridgeWindow;
import io.relais.broker.settings.BrokerSettings;
import io.relais.connectors.BridgeRecord;
import io.relais.connectors.ConnectorThread;
import io.relais.protocol.Packet;
import io.relais.protocol.PacketEncoder;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.Topics;
import io.relais.runtime.Clock;
import io.relais.storage.KeptSession;
import java.io.IOException;
import java.net.Socket;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One connection attempt of a bridge. It connects to both brokers, subscribes, and monitors the
/// two [Relay]s until something fails.
///
/// Owner: the bridge's thread.
final class BridgeConnection {
  private static final long TICK_MILLIS = 100;
  private static final int LOCAL_TIMEOUT_MILLIS = 30_000;
  private static final long FOREVER_SECONDS = 0xFFFF_FFFFL;

  /// Subscription identifiers below this number add only two bytes to a message.
  private static final int SHORT_IDENTIFIERS = 1 << 14;

  private static final long QUIET_MILLIS = 250;
  private static final long REFUSED_FILTERS_MILLIS = 30_000;

  /// If this many retained messages arrive, Mosquitto's queue (1,000 messages by default) may have
  /// overflowed and dropped others, so the bridge fetches them again at QoS 0.
  private static final int MANY_RETAINED = 500;

  /// Thrown to close a healthy connection in an orderly way.
  private static final class OrderlyCloseException extends IOException {}

  private final Bridge bridge;
  private final Clock clock;
  private final ConnectorThread thread;
  private final Administration administration;
  private BridgeRecord stored;
  private List<MqttLink> links = List.of();
  private final BrokerQuirks quirks;
  private @Nullable Running running;
  // the outgoing entries for which this connection has requested the local retained messages
  private volatile List<TopicMap> fetched = List.of();

  BridgeConnection(Bridge bridge, ConnectorThread thread, BrokerQuirks quirks)
      throws IOException, InterruptedException {
    this.bridge = bridge;
    this.clock = bridge.clock();
    this.thread = thread;
    this.quirks = quirks;
    administration = thread.broker().administration();
    stored = BridgeRecord.of(thread.backlogName(), administration);
  }

  /// Creates the subscriptions of the local session, so that messages are queued even if the remote
  /// broker has never been reachable.
  void prepare() throws IOException, InterruptedException {
    KeptSession session = BridgeRecord.session(thread.backlogName(), administration);
    Map<String, Integer> before = new HashMap<>();
    if (session != null) {
      session
          .subscriptions()
          .forEach(subscription -> before.put(subscription.filter().text(), subscription.qos()));
    }
    boolean isSubscribed =
        before.equals(
            bridge.out().stream().collect(Collectors.toMap(TopicMap::filter, TopicMap::qos)));
    saveRoutes(session, isSubscribed);
    if (isSubscribed) {
      return;
    }
    // These subscriptions stay, so that the next attempt finds them too.
    List<String> unmapped =
        session == null || session.queuedMessages() == 0 ? List.of() : unmapped(before.keySet());
    unmapped.forEach(before::remove);
    try (MqttLink local = connectLocal(1)) {
      links = List.of(local);
      local.listen(unused -> {});
      subscribeLocally(local, unused -> Filters.NEVER).unsubscribeOthers(before.keySet());
      local.disconnect();
    }
    if (!unmapped.isEmpty()) {
      throw new IOException(
          ("Messages may be waiting for the removed filter '%s', and version 1 did not store its"
                  + " entry. Add the entry to the topics until the bridge has started, or discard"
                  + " all waiting messages by deleting the session %s")
              .formatted(unmapped.getFirst(), Broker.BRIDGE_PREFIX + thread.backlogName()));
    }
  }

  /// Returns the local filters that no current or removed entry of `topics` covers.
  private List<String> unmapped(Set<String> filters) {
    return filters.stream()
        .filter(
            filter ->
                stored.out().stream()
                    .noneMatch(route -> Topics.covers(route.from() + route.pattern(), filter)))
        .sorted()
        .toList();
  }

  /// Stores the entries of `topics` before they collect messages, and keeps the removed entries for
  /// which messages may be waiting.
  private void saveRoutes(@Nullable KeptSession session, boolean isSubscribed)
      throws IOException, InterruptedException {
    var out = new Routes(bridge.out(), stored.out(), clock);
    var in = new Routes(bridge.in(), stored.in(), clock);
    if (session == null || (isSubscribed && session.queuedMessages() == 0)) {
      out.forgetRemoved();
    }
    String fingerprint = bridge.fingerprint();
    if (session == null && !BacklogNames.isSameDestination(stored.fingerprint(), fingerprint)) {
      in.forgetRemoved(); // they belong to a removed bridge
    }
    save(
        new BridgeRecord(
            stored.clientId(),
            stored.filters(),
            fingerprint,
            out.toStore(),
            in.toStore(),
            stored.remoteSession()));
  }

  private void save(BridgeRecord record) throws IOException, InterruptedException {
    if (!record.equals(stored)) {
      record.save(thread.backlogName(), administration);
      stored = record;
    }
  }

  void run() throws IOException, InterruptedException {
    // MQTT cannot limit a sender by bytes, so this window is small unless it is configured.
    int windowIn =
        Math.min(
            Objects.requireNonNullElse(bridge.maxInflight(), BridgeWindow.MESSAGES_MIN),
            thread.broker().settings().limits().receiveMaximum());
    Dialer.Line line;
    try {
      // The link truncates oversized packets to this size. Add a margin, so that a truncated packet
      // is still rejected as too large after the bridge has removed a prefix from its topic.
      line =
          new Dialer(
                  bridge,
                  connectPacket(windowIn),
                  localPacketBytesMax() + (1 << 17),
                  thread.name(),
                  thread::isActive,
                  !quirks.sendsOneAtATime())
              .dial();
    } catch (IOException e) {
      quirks.forget();
      thread.failures().setWaiting(false);
      throw e;
    }
    // Report this first, because the next attempt finds the session that this one has created.
    String remoteSession = bridge.remoteSession(line.connect());
    if (line.lacksSession() && Objects.equals(remoteSession, stored.remoteSession())) {
      thread.onSessionLost();
    }
    int window = bridge.window(line.link().version);
    int windowOut =
        Math.min(
            Math.min(window, thread.broker().settings().limits().maxInflight()),
            line.link().limit(Property.RECEIVE_MAXIMUM, window));
    try (MqttLink remote = line.link();
        var givenUp =
            new GivenUpMessages(
                administration.store(), thread.backlogName(), this::hasFetchedRetained, clock);
        MqttLink local =
            connectLocal(quirks.usesLargeWindow ? Outflow.LARGE_WINDOW_MESSAGES : windowOut)) {
      links = List.of(remote, local);
      save(stored.withRemoteSession(remoteSession));
      running =
          new Running(
              line,
              local,
              new Outflow(
                  local, remote, bridge, windowOut, quirks, Outflow.Counters.of(thread), givenUp),
              new Inflow(remote, local, windowIn, thread, clock));
      try {
        running.run();
      } catch (IOException e) {
        disconnect(local, givenUp);
        throw e;
      }
      disconnect(local, givenUp);
    }
  }

  private boolean hasFetchedRetained(String topic) {
    return fetched.stream().anyMatch(map -> Topics.matches(map.filter(), topic));
  }

  private static void disconnect(MqttLink local, GivenUpMessages givenUp)
      throws InterruptedException {
    givenUp.flush();
    local.disconnect();
  }

  /// The phase in which the connections to both brokers are open.
  private final class Running {
    private final Dialer.Line line;
    private final MqttLink remote;
    private final MqttLink local;
    private final Outflow out;
    private final Inflow in;
    private final Filters filters;
    private final Routes incoming = new Routes(bridge.in(), stored.in(), clock);
    private final Crossed arrived = new Crossed(clock);
    private final FetchedCopies copies;
    private final long openedNanos = clock.nanos();
    // the request that the remote broker has not responded to yet
    private @Nullable Suspect request;

    Running(Dialer.Line line, MqttLink local, Outflow out, Inflow in) {
      this.line = line;
      this.remote = line.link();
      this.local = local;
      this.out = out;
      this.in = in;
      boolean hasIdentifiers =
          remote.version.isV5() && remote.limit(Property.SUBSCRIPTION_IDENTIFIER_AVAILABLE, 1) == 1;
      this.copies =
          new FetchedCopies(
              hasIdentifiers
                  ? ThreadLocalRandom.current().nextInt(1, SHORT_IDENTIFIERS)
                  : FetchedCopies.NO_IDENTIFIER,
              clock);
      this.filters = new Filters(remote, this::requestRemote, copies);
    }

    void run() throws IOException, InterruptedException {
      var outward =
          new Relay(
              local,
              new Routes(bridge.out(), stored.out(), clock),
              message -> remoteProblem(remote, message),
              (topic, message) -> true,
              out,
              thread);
      var inward =
          new Relay(
              remote,
              incoming,
              BridgeConnection.this::localProblem,
              (topic, message) -> {
                out.onIncoming(message);
                arrived.add(message.topic(), message);
                return !copies.isCopy(topic, message);
              },
              in,
              thread);
      loadRetained();
      local.listen(outward.receiver(in));
      remote.listen(inward.receiver(out));
      try {
        catchUp();
        incoming.restart();
        while (true) {
          if (watchUntil(() -> incoming.canForgetRemoved(in.isIdle()), REFUSED_FILTERS_MILLIS)) {
            forgetRemovedEntries();
          } else {
            filters.retryRefused();
          }
        }
      } catch (OrderlyCloseException unused) {
        quirks.usesLargeWindow ^= out.needsOtherWindow();
        quirks.hasSentRetained &= thread.isActive();
        outward.stop();
        inward.stop();
        for (int i = 0; i < 10 && !(out.isIdle() && in.isIdle()); i++) {
          TimeUnit.MILLISECONDS.sleep(TICK_MILLIS);
        }
        sendState('0');
        remote.disconnect();
      } catch (IOException e) {
        if (!shouldReconnectNow()) {
          String cause = remote.hasHungUp() ? out.causeOfHangUp() : null;
          throw cause == null
              ? e
              : new IOException(e.getMessage() + " after a message. " + cause, e);
        }
      }
    }

    private void loadRetained() throws IOException, InterruptedException {
      if (!remote.version.isV5() && !line.connect().bridge()) {
        return; // live messages lose their retain flag, so the stored one need not be the last
      }
      for (TopicMap map : bridge.in()) {
        BridgeRecord.eachRetained(map.reversed().filter(), administration, copies::addStored);
      }
    }

    /// Ends the remote broker's permission to publish on the topics of removed entries.
    private void forgetRemovedEntries() throws IOException, InterruptedException {
      ping(); // on a slow line, a message can be on its way
      if (incoming.canForgetRemoved(in.isIdle())) {
        incoming.forgetRemoved();
        save(stored.withIn(incoming.toStore()));
      }
    }

    /// After the connection has failed, records in [BrokerQuirks] what may have made the remote
    /// broker close the connection. Returns whether to reconnect immediately.
    private boolean shouldReconnectNow() throws InterruptedException {
      boolean hasHungUp = remote.hasHungUp();
      boolean isYoung = clock.nanos() - openedNanos < Outflow.REACTION_NANOS;
      quirks.hasSentRetained &= hasHungUp && (isYoung || !out.isIdle());
      if (hasHungUp
          && isYoung
          && out.isIdle()
          && request == null
          && quirks.refuses(Suspect.RETAIN)) {
        // The broker also closes the connection without the retain flag, so the flag was not the
        // cause.
        quirks.forget(Suspect.RETAIN);
      }
      return hasHungUp && out.onHangUp(request);
    }

    /// Subscribes on both brokers, and forwards their retained messages.
    ///
    /// Retained messages are normally forwarded on every connection, because those published at QoS
    /// 0 were not queued while the bridge was down. But on a topic that is bridged in both
    /// directions, an old value could then replace a newer one. So on such topics, retained
    /// messages are forwarded only on the first connection. The bridge then forwards the messages
    /// queued in its local session first, then the local retained messages, and then the remote
    /// ones.
    private void catchUp() throws IOException, InterruptedException {
      List<String> known = line.hadSession() ? stored.filters() : List.of();
      KeptSession session = BridgeRecord.session(thread.backlogName(), administration);
      long backlog = session == null ? 0 : session.queuedMessages();
      boolean v5 = remote.version.isV5();

      out.setPaused(false);
      // Do not resend the retained messages after the remote broker has closed the connection. If
      // one of them caused the close, it would do so again on every connection.
      if (!quirks.hasSentRetained || line.lacksSession()) {
        fetched =
            bridge.out().stream().filter(map -> !known.contains(map.reversed().filter())).toList();
        subscribeLocally(local, map -> fetched.contains(map) ? Filters.ALWAYS : Filters.NEVER);
        quirks.hasSentRetained = true;
      }
      if (!bridge.in().isEmpty() && !line.lacksSession() && !line.connect().cleanStart()) {
        // Let the queued messages arrive first, so that they are not mistaken for fetched ones.
        arrived.restart();
        watchUntil(() -> arrived.hasCaughtUp(0, in.isIdle(), QUIET_MILLIS), 5_000);
      }
      out.crossed.restart();
      filters.subscribeUncovered(
          bridge.in(),
          map -> v5 || !isBidirectional(map),
          map -> isBidirectional(map) ? Filters.NEVER : Filters.ALWAYS);
      if (bridge.in().stream().anyMatch(this::isBidirectional)) {
        BooleanSupplier hasCrossed =
            () -> out.crossed.hasCaughtUp(backlog, out.hasRoom(), QUIET_MILLIS);
        if (!watchUntil(hasCrossed, 5_000)) {
          onConnected();
          watchUntil(hasCrossed, Long.MAX_VALUE);
        }
      }
      List<TopicMap> shared = filters.granted().stream().filter(this::isBidirectional).toList();
      for (TopicMap map : shared) {
        if (!known.contains(map.filter())) {
          filters.subscribe(map, Filters.ALWAYS);
        }
      }
      filters.subscribeUncovered(bridge.in(), unused -> true, unused -> Filters.ALWAYS);
      // Unsubscribe from filters that are no longer configured. Check all stored filters, because
      // with MQTT 3.1, which never reports an existing session, `known` is empty.
      filters.unsubscribeOthers(stored.filters());
      save(stored.withFilters(bridge.in().stream().map(TopicMap::filter).toList()));
      Set<Long> ours = out.crossed.retainedTopics();
      out.crossed.end();
      onConnected();
      completeRetained(shared.stream().filter(map -> known.contains(map.filter())).toList(), ours);
    }

    /// Waits for the remote broker's retained messages, and fetches them again if some may be
    /// missing or outdated.
    ///
    /// @param unfetched the filters whose retained messages were not requested
    /// @param ours the checksums of the retained topics that were sent to the remote broker
    private void completeRetained(List<TopicMap> unfetched, Set<Long> ours)
        throws IOException, InterruptedException {
      awaitRetained();
      // If both brokers changed the same retained topic, each now has the other's value. Fetch the
      // remote values again, so that the two brokers agree.
      boolean areSwapped = !Collections.disjoint(ours, arrived.retainedTopics());
      if (areSwapped) {
        for (TopicMap map : unfetched) {
          filters.subscribe(map, Filters.ALWAYS);
        }
      }
      if (arrived.retainedTopics().size() >= MANY_RETAINED) {
        for (TopicMap map : filters.granted()) {
          if (map.qos() > 0 && !unfetched.contains(map)) {
            filters.fetchAtQos0(map);
          }
        }
        awaitRetained();
      }
      arrived.end();
      copies.onLastFetch();
    }

    private void awaitRetained() throws IOException, InterruptedException {
      arrived.restart();
      watchUntil(() -> arrived.hasCaughtUp(0, in.isIdle(), 4 * QUIET_MILLIS), Long.MAX_VALUE);
    }

    private boolean isBidirectional(TopicMap map) {
      return bridge.out().stream()
          .anyMatch(
              outgoing ->
                  Topics.covers(map.filter(), outgoing.reversed().filter())
                      || Topics.covers(outgoing.reversed().filter(), map.filter()));
    }

    private void onConnected() throws IOException, InterruptedException {
      if (line.connect().will() != null && begin(Suspect.STATE_TOPIC)) {
        sendState('1');
        ping();
        end();
      }
      LocalState.publishState(bridge, thread, true);
      thread.onConnected();
    }

    private void sendState(char state) {
      Packet.Will will = line.connect().will();
      if (will != null && !quirks.refuses(Suspect.STATE_TOPIC)) {
        remote.send(
            new Packet.Publish(
                false,
                0,
                will.retain() && out.retains(),
                will.topic(),
                0,
                Properties.NONE,
                new byte[] {(byte) state}));
      }
    }

    private @Nullable Packet requestRemote(Suspect suspect, Packet packet)
        throws IOException, InterruptedException {
      if (!begin(suspect)) {
        return null;
      }
      Packet response = ask(remote, packet);
      end();
      return response;
    }

    /// Prepares to send a request, such as a SUBSCRIBE. If the remote broker has closed an earlier
    /// connection, this first waits until nothing else is in flight, so that another close can be
    /// attributed to this request.
    ///
    /// @return false if the remote broker is known to close the connection in response to this
    ///   request
    private boolean begin(Suspect suspect) throws IOException, InterruptedException {
      if (quirks.refuses(suspect)) {
        return false;
      }
      if (quirks.sendsOneAtATime() || !quirks.isEmpty()) {
        out.setPaused(true);
        watchUntil(out::isIdle, Long.MAX_VALUE);
        ping();
      }
      request = suspect;
      return true;
    }

    private void end() {
      quirks.forget(requireNonNull(request));
      request = null;
      out.setPaused(false);
    }

    private void ping() throws IOException, InterruptedException {
      long before = remote.pongs();
      remote.send(new Packet.Pingreq());
      watchUntil(() -> remote.pongs() > before, Long.MAX_VALUE);
    }

    void tick() throws OrderlyCloseException {
      long timeout = bridge.keepAliveSeconds() * 1_000L + bridge.remote().timeoutMillis();
      copies.tick();
      String outDelay = out.tick(timeout);
      String inDelay = in.tick(timeout);
      if (inDelay != null) {
        incoming.restart();
      }
      thread.onDelay(
          Stream.of(outDelay, inDelay, filters.problem())
              .filter(Objects::nonNull)
              .findFirst()
              .orElse(null));
      if (!thread.isActive() || out.needsOtherWindow()) {
        throw new OrderlyCloseException();
      }
    }
  }

  /// @return false on timeout
  private boolean watchUntil(BooleanSupplier isDone, long millisMax)
      throws IOException, InterruptedException {
    for (long waited = 0; waited < millisMax; waited += TICK_MILLIS) {
      if (isDone.getAsBoolean()) {
        return true;
      }
      watch();
      TimeUnit.MILLISECONDS.sleep(TICK_MILLIS);
    }
    return false;
  }

  private void watch() throws IOException {
    for (MqttLink link : links) {
      link.check();
    }
    if (running != null) {
      running.tick();
    }
  }

  private int localPacketBytesMax() {
    return Math.min(
        BrokerSettings.PACKET_BYTES_MAX,
        thread.payloadBytesMax() + BrokerSettings.PACKET_OVERHEAD_BYTES);
  }

  private @Nullable String localProblem(Packet.Publish message) {
    if (thread.broker().settings().mqtt().refusesControlCharacters()
        && !Topics.isPortable(message.properties())) {
      return "A property contains control characters (mqtt.control-characters)";
    }
    String problem = thread.problemWith(message.topic(), message.payload().length);
    return problem == null
            && PacketEncoder.size(message, ProtocolVersion.MQTT_5) > localPacketBytesMax()
        ? "The properties are too large"
        : problem;
  }

  private @Nullable String remoteProblem(MqttLink remote, Packet.Publish message) {
    long maxBytes =
        Math.min(
            bridge.packetBytesMax(),
            remote.connack().properties().longValue(Property.MAXIMUM_PACKET_SIZE, Long.MAX_VALUE));
    if (!Topics.isPortable(message.topic())
        || remote.version.isV5() && !Topics.isPortable(message.properties())) {
      return "Its topic or a property contains control characters";
    }
    // Check the topic again, because the bridge's prefix adds levels. Mosquitto and Relais close
    // the connection if a topic has more levels than the default limit of Relais.
    String problem = thread.problemWith(message.topic(), 0);
    return problem == null && PacketEncoder.size(message, remote.version) > maxBytes
        ? "%s accepts packets of up to %d bytes".formatted(remote.name, maxBytes)
        : problem;
  }

  // ---- connecting

  private MqttLink connectLocal(int window) throws IOException, InterruptedException {
    var socket = new Socket();
    var local =
        new MqttLink(
            "This node",
            new Wire.Tcp(socket, socket),
            ProtocolVersion.MQTT_5,
            Integer.MAX_VALUE,
            clock);
    var connect =
        new Packet.Connect(
            local.version,
            false,
            false,
            60,
            session(FOREVER_SECONDS, window),
            Broker.BRIDGE_PREFIX + thread.backlogName(),
            null,
            null,
            null);
    try {
      thread.broker().connectBridge(socket, thread.payloadBytesMax());
      local.open(connect, LOCAL_TIMEOUT_MILLIS);
      return local;
    } catch (IOException e) {
      local.close();
      throw new IOException(local.name + ": " + e.getMessage(), e);
    } catch (InterruptedException e) {
      local.close();
      throw e;
    }
  }

  private static Properties session(long expirySeconds, int window) {
    return Properties.builder()
        .add(Property.SESSION_EXPIRY_INTERVAL, expirySeconds)
        .add(Property.RECEIVE_MAXIMUM, window)
        .build();
  }

  private Packet.Connect connectPacket(int window) throws IOException {
    String password = bridge.remote().password().read();
    // Use a clean session if the client ID is generated and the store is in memory. The ID then
    // changes at each start, so every start would leave an orphaned session on the remote broker.
    boolean clean =
        bridge.cleanSession() || bridge.clientId() == null && !administration.store().isDurable();
    String state = bridge.stateTopic();
    return new Packet.Connect(
        bridge.version(),
        bridge.bridgeBit() && !bridge.version().isV5(),
        clean,
        bridge.keepAliveSeconds(),
        session(clean ? 0 : FOREVER_SECONDS, window),
        Objects.requireNonNullElse(bridge.clientId(), stored.clientId()),
        state == null
            ? null
            : new Packet.Will(state, new byte[] {'0'}, 0, bridge.outgoingRetain(), Properties.NONE),
        bridge.remote().username(),
        password.isEmpty() ? null : password.getBytes(UTF_8));
  }

  // ---- subscribing

  private Filters subscribeLocally(MqttLink local, ToIntFunction<TopicMap> retained)
      throws IOException, InterruptedException {
    var filters = new Filters(local, (unused, request) -> ask(local, request), null);
    for (TopicMap map : bridge.out()) {
      filters.subscribe(map, retained.applyAsInt(map));
    }
    if (filters.problem() != null) {
      throw new IOException(filters.problem());
    }
    return filters;
  }

  /// Sends a request and waits for the response. There is no timeout here, because the response can
  /// arrive after a long backlog. The link detects an unresponsive broker.
  private Packet ask(MqttLink link, Packet request) throws IOException, InterruptedException {
    link.send(request);
    while (thread.isActive()) {
      Packet response = link.pollResponse(TICK_MILLIS);
      if (response != null) {
        return response;
      }
      watch();
    }
    throw new IOException("The bridge has stopped");
  }
}
