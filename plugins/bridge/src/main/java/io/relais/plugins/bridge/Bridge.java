package io.relais.plugins.bridge;

import io.relais.broker.administration.BacklogNames;
import io.relais.broker.settings.BridgeWindow;
import io.relais.connectors.Connector;
import io.relais.connectors.ConnectorThread;
import io.relais.connectors.Connectors;
import io.relais.connectors.Remote;
import io.relais.connectors.ServerUrl;
import io.relais.formats.Sha256;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.ProtocolVersion;
import io.relais.runtime.Clock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A bridge to another MQTT broker. It is a client with a persistent session on both brokers, and
/// relays packets between the two connections.
///
/// @param clientId the client ID on the remote broker, or null to use the random ID that is stored
///   in the [BridgeRecord]
/// @param bridgeBit whether an MQTT 3 CONNECT identifies the client as a bridge
/// @param window the maximum number of unacknowledged messages in each direction
/// @param packetBytesMax the largest packet that the remote broker accepts, for brokers that do not
///   announce a limit
/// @param stateTopic the topic on the remote broker whose retained message is 1 while the bridge is
///   connected, and 0 otherwise
public record Bridge(
    Remote remote,
    ProtocolVersion version,
    @Nullable String clientId,
    boolean cleanSession,
    boolean bridgeBit,
    int keepAliveSeconds,
    @Nullable Integer maxInflight,
    int packetBytesMax,
    @Nullable String stateTopic,
    boolean outgoingRetain,
    int rate,
    @Nullable String alpn,
    boolean checksHostName,
    List<TopicMap> out,
    List<TopicMap> in,
    Clock clock)
    implements Connector {
  private static final int CONNACK_BYTES_MAX = 1 << 17;

  /// Parses the MQTT or WebSocket URL of a remote broker with [ServerUrl#parse].
  ///
  /// @throws IllegalArgumentException if the URL is invalid
  public static ServerUrl url(String text) {
    if (text.startsWith("ws")) {
      return ServerUrl.parse(text, "ws", 80, 443);
    }
    ServerUrl url = ServerUrl.parse(text, "mqtt", 1883, 8883);
    if (!url.path().isEmpty()) {
      throw new IllegalArgumentException("has a path; use the topics setting instead");
    }
    return url;
  }

  @Override
  public String type() {
    return "mqtt";
  }

  @Override
  public String address() {
    return remote.url().toString();
  }

  @Override
  public String fingerprint() {
    return BacklogNames.fingerprint(
        address() + " " + Objects.requireNonNullElse(remote.username(), ""),
        Stream.concat(
                out.stream().map(map -> "out " + map.filter()),
                in.stream().map(map -> "in " + map.filter()))
            .toList());
  }

  /// Identifies the session that a CONNECT opens on the remote broker. Returns null for a clean
  /// session.
  @Nullable String remoteSession(Packet.Connect connect) {
    String identity =
        String.join(
            "\0",
            address(),
            Objects.requireNonNullElse(connect.username(), ""),
            connect.clientId());
    return connect.cleanStart() ? null : Sha256.hex(identity.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public String localStateTopic(String name) {
    return Connectors.STATE_FILTER.replace(
        "+", Objects.requireNonNullElse(clientId, name).replaceAll("[/+#]", "_"));
  }

  @Override
  public void prepare(ConnectorThread thread) throws IOException, InterruptedException {
    new BridgeConnection(this, thread, new BrokerQuirks(thread.name(), clock)).prepare();
    // Publish "disconnected", because after a crash the retained state may still say "connected".
    LocalState.publishState(this, thread, false);
  }

  @Override
  public Attempts open(ConnectorThread thread) {
    var quirks = new BrokerQuirks(thread.name(), clock);
    return () -> run(thread, quirks);
  }

  private void run(ConnectorThread thread, BrokerQuirks quirks)
      throws IOException, InterruptedException {
    try {
      new BridgeConnection(this, thread, quirks).run();
    } finally {
      LocalState.publishState(this, thread, false);
    }
  }

  /// Tests the connection with a random client ID and no will. With the bridge's own client ID or
  /// will, the test would take over the bridge's session or change its published state.
  String test() throws IOException, InterruptedException {
    String id = "relais-test-%08x".formatted(new SecureRandom().nextInt());
    String password = remote.password().read();
    var connect =
        new Packet.Connect(
            version,
            bridgeBit && !version.isV5(),
            true,
            keepAliveSeconds,
            Properties.NONE,
            id,
            null,
            remote.username(),
            password.isEmpty() ? null : password.getBytes(StandardCharsets.UTF_8));
    try (MqttLink link =
        new Dialer(this, connect, CONNACK_BYTES_MAX, id, () -> true, false).dial().link()) {
      link.listen(unused -> {});
      link.disconnect();
      return "%s accepts the client %s with MQTT %s".formatted(link.name, id, link.version.label());
    }
  }

  /// Returns the most unacknowledged outgoing messages, unless the remote broker accepts fewer.
  int window(ProtocolVersion used) {
    // Behind a rate limit, more messages would only wait in memory, where they do not expire.
    boolean isLarge = used.isV5() && rate == 0;
    return Objects.requireNonNullElse(
        maxInflight, isLarge ? BridgeWindow.MESSAGES_MAX : BridgeWindow.MESSAGES_MIN);
  }
}
