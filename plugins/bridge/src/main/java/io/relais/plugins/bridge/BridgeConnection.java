package io.relais.plugins.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.relais.broker.Administration;
import io.relais.broker.Broker;
import io.relais.broker.BrokerSettings;
import io.relais.connectors.BridgeRecord;
import io.relais.connectors.ConnectorThread;
import io.relais.connectors.Remote;
import io.relais.connectors.ServerUrl;
import io.relais.protocol.Packet;
import io.relais.protocol.PacketEncoder;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.Topics;
import io.relais.storage.KeptSession;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/// One attempt of a bridge: connects to both brokers, subscribes, and watches the two [Relay]s
/// until something fails.
///
/// Owner: the thread of the bridge.
final class BridgeConnection {
  private static final long TICK_MILLIS = 100;
  private static final int LOCAL_TIMEOUT_MILLIS = 30_000;
  private static final long FOREVER_SECONDS = 0xFFFF_FFFFL;

  /// The packet ID of subscriptions. Messages bring their own IDs, and reach this one last.
  private static final int REQUEST_ID = 65_535;

  // When a subscription gets the retained messages.
  private static final int ALWAYS = 0;
  private static final int IF_NEW = 1;
  private static final int NEVER = 2;

  private final Bridge bridge;
  private final ConnectorThread thread;
  private final Administration administration;
  private final BridgeRecord stored;
  private List<MqttLink> links = List.of();
  private List<Relay> relays = List.of();

  BridgeConnection(Bridge bridge, ConnectorThread thread) throws IOException, InterruptedException {
    this.bridge = bridge;
    this.thread = thread;
    administration = thread.broker().administration();
    stored = BridgeRecord.of(thread.name(), administration);
  }

  /// Gives the local session its subscriptions, so that messages wait even if the other broker has
  /// never answered.
  void prepare() throws IOException, InterruptedException {
    KeptSession session = BridgeRecord.session(thread.name(), administration);
    Map<String, Integer> before = new HashMap<>();
    if (session != null) {
      session.subscriptions().forEach(one -> before.put(one.filter().text(), one.qos()));
    }
    if (before.equals(
        bridge.out().stream().collect(Collectors.toMap(TopicMap::filter, TopicMap::qos)))) {
      return;
    }
    try (MqttLink local = localLink()) {
      connectLocal(local, 1);
      links = List.of(local);
      local.listen(_ -> {});
      subscribe(local, before.keySet(), bridge.out(), _ -> NEVER);
      local.disconnect();
    }
  }

  void run() throws IOException, InterruptedException {
    int windowIn = Math.min(bridge.window(), thread.broker().settings().limits().receiveMaximum());
    try (MqttLink remote = connectRemote(windowIn);
        MqttLink local = localLink()) {
      int windowOut =
          Math.min(bridge.window(), remote.limit(Property.RECEIVE_MAXIMUM, bridge.window()));
      connectLocal(local, windowOut);
      var out =
          new Relay(
              local,
              remote,
              bridge.out(),
              message -> problemAt(remote, message),
              windowOut,
              thread,
              thread::onSent);
      var in =
          new Relay(
              remote, local, bridge.in(), this::problemHere, windowIn, thread, thread::onReceived);
      links = List.of(remote, local);
      relays = List.of(out, in);
      local.listen(out.receiver(in));
      remote.listen(in.receiver(out));
      subscribeBoth(local, remote, out);
      tellState(remote, '1');
      LocalState.tell(bridge, thread, true);
      thread.onConnected();
      watchUntil(() -> !thread.isActive(), Long.MAX_VALUE);
      relays.forEach(Relay::stop);
      watchUntil(() -> out.isIdle(0) && in.isIdle(0), 1_000);
      tellState(remote, '0');
      remote.disconnect();
      local.disconnect();
    }
  }

  private void watchUntil(BooleanSupplier isDone, long millisMax)
      throws IOException, InterruptedException {
    for (long waited = 0; waited < millisMax && !isDone.getAsBoolean(); waited += TICK_MILLIS) {
      watch();
      TimeUnit.MILLISECONDS.sleep(TICK_MILLIS);
    }
  }

  private void watch() throws IOException {
    for (MqttLink link : links) {
      link.check();
    }
    String delay = null;
    for (Relay relay : relays) {
      relay.failIfUnanswered(bridge.keepAliveSeconds() * 1_000L + bridge.remote().timeoutMillis());
      String why = relay.retry();
      delay = why == null ? delay : why;
    }
    thread.onDelay(delay);
  }

  private int packetBytesHere() {
    return Math.min(
        BrokerSettings.PACKET_BYTES_MAX,
        thread.payloadBytesMax() + BrokerSettings.PACKET_OVERHEAD_BYTES);
  }

  private @Nullable String problemHere(Packet.Publish message) {
    if (thread.broker().settings().mqtt().refusesControlCharacters()
        && !Topics.isPortable(message.properties())) {
      return "A property contains control characters (mqtt.control-characters)";
    }
    String problem = thread.problemWith(message.topic(), message.payload().length);
    return problem == null
            && PacketEncoder.size(message, ProtocolVersion.MQTT_5) > packetBytesHere()
        ? "The properties are too large"
        : problem;
  }

  private @Nullable String problemAt(MqttLink remote, Packet.Publish message) {
    long most =
        Math.min(
            bridge.packetBytesMax(),
            remote.connack().properties().longValue(Property.MAXIMUM_PACKET_SIZE, Long.MAX_VALUE));
    if (!Topics.isPortable(message.topic())
        || remote.version.isV5() && !Topics.isPortable(message.properties())) {
      return "Its topic or a property contains control characters";
    }
    // A prefix adds levels. Mosquitto and Relais close the connection above our default.
    String problem = thread.problemWith(message.topic(), 0);
    return problem == null && PacketEncoder.size(message, remote.version) > most
        ? "%s takes packets of up to %d bytes".formatted(remote.name, most)
        : problem;
  }

  // ---- connecting

  private static MqttLink localLink() {
    return new MqttLink("This node", ProtocolVersion.MQTT_5, Integer.MAX_VALUE);
  }

  private void connectLocal(MqttLink local, int window) throws IOException, InterruptedException {
    var connect =
        new Packet.Connect(
            local.version,
            false,
            false,
            60,
            session(FOREVER_SECONDS, window),
            Broker.BRIDGE_PREFIX + thread.name(),
            null,
            null,
            null);
    try {
      thread.broker().connectBridge(local.socket, thread.payloadBytesMax());
      local.open(local.socket, connect, LOCAL_TIMEOUT_MILLIS);
    } catch (IOException e) {
      throw new IOException(local.name + ": " + e.getMessage(), e);
    }
  }

  private static Properties session(long expirySeconds, int window) {
    return Properties.builder()
        .add(Property.SESSION_EXPIRY_INTERVAL, expirySeconds)
        .add(Property.RECEIVE_MAXIMUM, window)
        .build();
  }

  /// Tries the addresses in their order.
  private MqttLink connectRemote(int window) throws IOException {
    Remote remote = bridge.remote();
    IOException first = null;
    for (ServerUrl.Address address : remote.url().addresses()) {
      // A packet that was cut off is still too large after its topic has lost a prefix.
      var link = new MqttLink(address.toString(), bridge.version(), packetBytesHere() + (1 << 17));
      try {
        link.socket.connect(
            new InetSocketAddress(address.host(), address.port()), remote.timeoutMillis());
        if (!thread.isActive()) {
          throw new IOException("the bridge has stopped");
        }
        link.open(
            remote.url().isTls() ? secure(link.socket, address) : link.socket,
            connectPacket(window),
            remote.timeoutMillis());
        return link;
      } catch (IOException e) {
        link.close();
        first = first == null ? e : first;
      }
    }
    throw remote.failure(requireNonNull(first));
  }

  private Socket secure(Socket plain, ServerUrl.Address address) throws IOException {
    var socket =
        (SSLSocket)
            bridge
                .remote()
                .tls()
                .context()
                .getSocketFactory()
                .createSocket(plain, address.host(), address.port(), true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
    return socket;
  }

  private Packet.Connect connectPacket(int window) throws IOException {
    String password = bridge.remote().password().read();
    // A store in memory forgets the random client ID, so each start would leave a session behind.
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
        state == null ? null : new Packet.Will(state, new byte[] {'0'}, 0, true, Properties.NONE),
        bridge.remote().username(),
        password.isEmpty() ? null : password.getBytes(UTF_8));
  }

  private void tellState(MqttLink remote, char state) {
    String topic = bridge.stateTopic();
    if (topic != null) {
      remote.send(
          new Packet.Publish(false, 0, true, topic, 0, Properties.NONE, new byte[] {(byte) state}));
    }
  }

  // ---- subscribing

  /// Retained messages cross at each connection, so that those of QoS 0 catch up. On topics that go
  /// both ways, an old value could then replace a new one. There they cross only the first time,
  /// and ours go first.
  private void subscribeBoth(MqttLink local, MqttLink remote, Relay out)
      throws IOException, InterruptedException {
    List<String> known = remote.connack().sessionPresent() ? stored.filters() : List.of();
    Predicate<TopicMap> returns =
        map -> bridge.out().stream().anyMatch(one -> one.reversed().filter().equals(map.filter()));
    subscribe(
        local,
        List.of(),
        bridge.out(),
        map -> known.contains(map.reversed().filter()) ? NEVER : ALWAYS);
    if (bridge.in().stream().anyMatch(returns)) {
      watchUntil(() -> out.isIdle(2 * TICK_MILLIS), 5_000);
    }
    // Not only the known ones, because MQTT 3.1 never says that it has a session.
    subscribe(
        remote,
        stored.filters(),
        withoutCovered(bridge.in()),
        map -> returns.test(map) ? IF_NEW : ALWAYS);
    var now =
        new BridgeRecord(stored.clientId(), bridge.in().stream().map(TopicMap::filter).toList());
    if (!now.equals(stored)) {
      now.save(thread.name(), administration);
    }
  }

  /// In MQTT 5, Mosquitto sends a copy for each subscription that matches.
  private static List<TopicMap> withoutCovered(List<TopicMap> maps) {
    List<TopicMap> left = new ArrayList<>(maps);
    for (TopicMap map : maps) {
      if (left.stream()
          .anyMatch(
              other ->
                  !other.equals(map)
                      && other.qos() >= map.qos()
                      && Topics.covers(other.filter(), map.filter()))) {
        left.remove(map);
      }
    }
    return left;
  }

  private void subscribe(
      MqttLink link,
      Collection<String> before,
      List<TopicMap> maps,
      ToIntFunction<TopicMap> retained)
      throws IOException, InterruptedException {
    boolean v5 = link.version.isV5();
    for (TopicMap map : maps) {
      var wanted =
          new Packet.Subscription(
              map.filter(),
              Math.min(map.qos(), link.limit(Property.MAXIMUM_QOS, 2)),
              v5,
              v5,
              v5 ? retained.applyAsInt(map) : ALWAYS);
      if (ask(link, new Packet.Subscribe(REQUEST_ID, Properties.NONE, List.of(wanted)))
              instanceof Packet.Suback answer
          && answer.reasons().getFirst().isError()) {
        throw new IOException(
            "%s refused the subscription to %s: %s"
                .formatted(
                    link.name,
                    map.filter(),
                    MqttLink.describe(answer.reasons().getFirst(), answer.properties())));
      }
    }
    for (String filter : before) {
      if (maps.stream().noneMatch(map -> map.filter().equals(filter))) {
        ask(link, new Packet.Unsubscribe(REQUEST_ID, Properties.NONE, List.of(filter)));
      }
    }
  }

  /// Has no time limit of its own, because the answer can come behind a long backlog. The link
  /// notices a silent broker.
  private Packet ask(MqttLink link, Packet request) throws IOException, InterruptedException {
    link.send(request);
    while (thread.isActive()) {
      Packet answer = link.answer(TICK_MILLIS);
      if (answer != null) {
        return answer;
      }
      watch();
    }
    throw new IOException("The bridge has stopped");
  }
}
