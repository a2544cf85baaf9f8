package io.relais.systemtests.mosquitto;

import static io.relais.protocol.ProtocolVersion.MQTT_5;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.testkit.Commands;
import io.relais.testkit.Connecting;
import io.relais.testkit.Link;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/// Tries to connect, publish and subscribe with many kinds of clients, and lists everything that
/// the broker allowed. The probes use a ping response to tell that all earlier messages have
/// arrived. This works only if the broker serves all clients on one thread.
final class Probes implements AutoCloseable {
  private static final String VERSION = "$SYS/broker/version";
  private static final List<String> TOPICS =
      List.of(
          "public/a",
          "public/hidden",
          "plant/press/state",
          "plant/secret",
          "owntracks/ann/phone",
          "owntracks/bob/phone",
          "dev_A-tcp-ann/x",
          "dev_A-tcp-bob/x",
          "with space",
          "%u/x",
          "a/b",
          "$SYS/broker/connection/edge/state");
  private static final List<String> WIDE = List.of("#", "plant/#", "owntracks/+/+", "$SYS/#");
  private static final Map<String, UnaryOperator<Connecting>> LOGINS =
      Map.of(
          "anonymous", options -> options,
          "ann", options -> options.username("ann").password("of ann"),
          "bob", options -> options.username("bob").password("of bob"),
          "carol", options -> options.username("carol").password("of carol"),
          "impostor", options -> options.username("ann").password("a guess"));

  private final OpenSslFiles certificates;
  private final Map<String, MqttSocket> clients = new LinkedHashMap<>();
  private final Set<String> allowed = new TreeSet<>();

  Probes(OpenSslFiles certificates) {
    this.certificates = certificates;
  }

  private interface Way {
    Link open() throws IOException;
  }

  /// Tries to connect to a listener in various ways.
  ///
  /// @param kind `tcp`, `tls`, `psk`, `ws`, `wss` or `unix`
  void probeListener(String listener, String kind, int port, Path socket) {
    var at = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port);
    switch (kind) {
      case "tcp" -> {
        logIn(listener + "-tcp", () -> Link.tcp(at));
        connect(
            listener + "-ipv6",
            () -> Link.tcp(new InetSocketAddress(InetAddress.ofLiteral("::1"), port)),
            options -> options);
        connect(
            listener + "-elsewhere",
            () -> Link.tcp(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.2"), port)),
            options -> options);
      }
      case "tls" -> {
        connect(listener + "-plain", () -> Link.tcp(at), options -> options);
        logIn(listener + "-tls", () -> Link.tls(at, certificates.client(null)));
        for (String name : List.of("ann", "twice", "nameless", "stranger", "revoked")) {
          connect(
              listener + "-certificate-" + name,
              () -> Link.tls(at, certificates.client(name)),
              options -> options);
        }
      }
      case "psk" -> {
        connect(listener + "-plain", () -> Link.tcp(at), options -> options);
        String right = "--psk-identity device --psk deadbeef";
        publish(listener + "-key-anonymous", port, right);
        publish(listener + "-key-ann", port, right + " -u ann -P 'of ann'");
        publish(listener + "-key-impostor", port, right + " -u ann -P guess");
        publish(listener + "-wrong-key", port, "--psk-identity device --psk deadbeee");
        publish(listener + "-wrong-identity", port, "--psk-identity other --psk deadbeef");
      }
      case "ws" -> {
        logIn(listener + "-ws", () -> Link.tcp(at).webSocket("localhost", "/", List.of("mqtt")));
        connect(
            listener + "-path",
            () -> Link.tcp(at).webSocket("localhost", "/mqtt/", List.of("mqtt")),
            options -> options);
      }
      case "wss" ->
          logIn(
              listener + "-wss",
              () ->
                  Link.tls(at, certificates.client(null))
                      .webSocket("localhost", "/ws", List.of("mqtt")));
      case "unix" -> logIn(listener + "-unix", () -> Link.unix(socket));
      default -> throw new IllegalArgumentException(kind);
    }
  }

  /// Tries a login with `mosquitto_pub`, because the JDK has no pre-shared keys.
  private void publish(String id, int port, String options) {
    String script =
        "mosquitto_pub -h 127.0.0.1 -p %d -t a -m x -d %s 2>&1 || true".formatted(port, options);
    if (Commands.run("sh", "-c", script).contains("received CONNACK (0)")) {
      allowed.add(id + " connects");
    }
  }

  private void logIn(String prefix, Way way) {
    LOGINS.forEach((login, options) -> connect(prefix + "-" + login, way, options));
  }

  private void connect(String id, Way way, UnaryOperator<Connecting> options) {
    MqttSocket client;
    try {
      client = new MqttSocket(id, way.open(), MQTT_5).timeout(Duration.ofSeconds(30));
    } catch (IOException refused) {
      return; // refused, so this client is not listed as allowed
    }
    try {
      client.connect(id, options);
      clients.put(id, client);
      allowed.add(id + " connects");
    } catch (AssertionError refused) {
      client.close();
    }
  }

  /// Makes all connected clients publish and subscribe, and returns everything that the broker
  /// allowed.
  Set<String> allowed() {
    exchange("a wide filter", WIDE);
    exchange("its name", TOPICS);
    return allowed;
  }

  private void exchange(String by, List<String> filters) {
    Packet.Subscription[] subscriptions =
        filters.stream()
            .map(filter -> MqttSocket.subscription(filter, 0))
            .toArray(Packet.Subscription[]::new);
    clients.values().forEach(client -> client.suback(Properties.NONE, subscriptions));
    clients.forEach(
        (id, client) -> {
          for (int i = 0; i < TOPICS.size(); i++) {
            client.sendPublish(TOPICS.get(i), "x", 1, i + 1);
          }
          for (int acks = 0; acks < TOPICS.size(); ) {
            acks += note(id, client.expectPacket(), by) instanceof Packet.Puback ? 1 : 0;
          }
        });
    clients.forEach(
        (id, client) -> {
          client.send(new Packet.Unsubscribe(1, Properties.NONE, filters)).sendPing();
          Packet last;
          do {
            last = note(id, client.expectPacket(), by);
          } while (!(last instanceof Packet.Pingresp));
        });
  }

  private Packet note(String id, Packet packet, String by) {
    if (packet instanceof Packet.Puback ack && !ack.reason().isError()) {
      allowed.add(id + " publishes " + TOPICS.get(ack.packetId() - 1));
    } else if (packet instanceof Packet.Publish message
        && (TOPICS.contains(message.topic()) || message.topic().equals(VERSION))) {
      allowed.add(id + " gets " + message.topic() + " by " + by);
    }
    return packet;
  }

  @Override
  public void close() {
    clients.values().forEach(MqttSocket::close);
  }
}
