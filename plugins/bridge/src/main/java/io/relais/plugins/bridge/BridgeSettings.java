package io.relais.plugins.bridge;

import static java.util.Objects.requireNonNullElse;

import io.relais.broker.settings.BridgeWindow;
import io.relais.broker.settings.TopicOptions;
import io.relais.connectors.Connector;
import io.relais.connectors.Remote;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.Topics;
import io.relais.runtime.Clock;
import io.relais.runtime.settings.NewKey;
import io.relais.spi.Embedded;
import io.relais.spi.Key;
import io.relais.spi.Violations;
import io.relais.spi.toolkit.ConnectionKeys;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A connection to another MQTT broker.
public record BridgeSettings(
    @Key(
            "URL of the remote broker: `mqtt://HOST:PORT`, or `mqtts://HOST:PORT` for TLS. For"
                + " WebSocket, use `ws://HOST:PORT/PATH` or `wss://`. Additional comma-separated `HOST:PORT`"
                + " addresses are tried in order.")
        String url,
    @Key(
            "Topics that the bridge forwards. The first matching entry determines the destination topic. 1 to 100 entries.")
        List<BridgeTopicConfiguration> topics,
    @Key(
            value =
                "MQTT version: `5.0`, `3.1.1` or `3.1`. If the remote broker refuses 5.0, Relais falls"
                    + " back to 3.1.1.",
            defaultValue = "5.0")
        String protocol,
    @Key("Client ID on the remote broker. By default, Relais generates an ID and reuses it.")
        @Nullable String clientId,
    @Key(
            value = "If true, the remote broker does not queue messages while the bridge is down.",
            defaultValue = "false")
        boolean cleanSession,
    @Key(
            value =
                "In MQTT 3, identifies the connection as a bridge, so that the remote broker does not"
                    + " echo messages back. If the remote broker refuses this, Relais connects as a normal client.",
            defaultValue = "true")
        boolean tryPrivate,
    @Key(value = "Keep-alive interval, 5 to 65535 seconds.", defaultValue = "60s")
        Duration keepAlive,
    @Key(
            "Maximum number of unacknowledged messages in each direction, 1 to 1024. Default: 20, but"
                + " without a `rate`, an MQTT 5 broker is sent as many as it accepts. In MQTT 3,"
                + " Mosquitto silently drops QoS 2 messages beyond its `max_inflight_messages`.")
        @Nullable Integer maxInflight,
    @Key(
            value =
                "Largest packet that the remote broker accepts. Relais rejects larger packets. An MQTT 5"
                    + " broker can announce this limit itself.",
            defaultValue = "256MiB")
        int packetBytes,
    @Key(
            "Topic on the remote broker whose retained message is `1` while the bridge is connected, and"
                + " `0` otherwise.")
        @Nullable String stateTopic,
    @Key(
            value = "If false, the retain flag is cleared on outgoing messages.",
            defaultValue = "true")
        @NewKey(3)
        boolean outgoingRetain,
    @Key(
            value = "Maximum outgoing messages per second, up to 1000000. `0` means no limit.",
            defaultValue = "0")
        @NewKey(3)
        int rate,
    @Key("ALPN protocol name for the TLS handshake with `mqtts`, like `x-amzn-mqtt-ca`.") @NewKey(3)
        @Nullable String alpn,
    @Key(
            value =
                "If false, Relais accepts any certificate from a trusted CA, even if it was issued for"
                    + " another host.",
            defaultValue = "true")
        @NewKey(3)
        boolean checkHostName,
    @Key("User name on the remote broker.") @Nullable String username,
    @Embedded ConnectionKeys connection,
    @Key(value = ConnectionKeys.TIMEOUT, defaultValue = "30s") Duration timeout)
    implements Connector.Settings {
  public BridgeSettings {
    topics = List.copyOf(topics);
    Violations violations = new Violations();
    connection.check(violations, Bridge::url);
    violations.require(
        !topics.isEmpty(),
        "topics",
        "is missing; add an entry like { filter: \"sensors/#\", direction: out }");
    violations.entries("topics", topics.size(), 100);
    for (List<TopicMap> maps : List.of(out(topics), in(topics))) {
      Set<String> seen = new HashSet<>();
      maps.forEach(
          map ->
              violations.require(
                  seen.add(map.filter()),
                  "topics",
                  "has %s twice in one direction".formatted(map.filter())));
    }
    violations.require(
        version(protocol).isPresent(),
        "protocol",
        "is '%s'; choose 5.0, 3.1.1 or 3.1".formatted(protocol));
    connection.checkUsername(violations);
    violations.require(
        clientId == null || clientId.matches("\\P{Cntrl}{1,1024}"),
        "client-id",
        "must have 1 to 1024 characters, and no control characters");
    violations.range("keep-alive", keepAlive, Duration.ofSeconds(5), Duration.ofSeconds(65_535));
    if (maxInflight != null) {
      violations.range("max-inflight", maxInflight, 1, BridgeWindow.MESSAGES_MAX);
    }
    violations.size("packet-bytes", packetBytes, 64, 256 << 20);
    violations.require(
        stateTopic == null || Topics.problemWithName(stateTopic) == null,
        "state-topic",
        "is empty or contains a wildcard");
    violations.range("rate", rate, 0, 1_000_000);
    violations.require(
        alpn == null || alpn.matches("[!-~]{1,255}") && url.startsWith("mqtts:"),
        "alpn",
        "needs a url with mqtts://, and a name like x-amzn-mqtt-ca");
    violations.throwIfAny();
  }

  private static Optional<ProtocolVersion> version(String label) {
    return Stream.of(ProtocolVersion.values())
        .filter(version -> List.of(label, label + ".0").contains(version.label()))
        .findFirst();
  }

  private static List<TopicMap> out(List<BridgeTopicConfiguration> topics) {
    return topics.stream()
        .filter(topic -> topic.direction() != BridgeTopicConfiguration.Direction.IN)
        .map(BridgeSettings::outward)
        .toList();
  }

  private static List<TopicMap> in(List<BridgeTopicConfiguration> topics) {
    return topics.stream()
        .filter(topic -> topic.direction() != BridgeTopicConfiguration.Direction.OUT)
        .map(topic -> outward(topic).reversed())
        .toList();
  }

  private static TopicMap outward(BridgeTopicConfiguration topic) {
    return new TopicMap(
        requireNonNullElse(topic.filter(), ""),
        requireNonNullElse(topic.localPrefix(), ""),
        requireNonNullElse(topic.remotePrefix(), ""),
        topic.qos());
  }

  @Override
  public List<String> warnings(List<TopicOptions> options) {
    List<String> warnings = new ArrayList<>();
    for (TopicOptions entry : options) {
      List<TopicMap> sent =
          out(topics).stream().filter(map -> Topics.overlap(map.filter(), entry.filter())).toList();
      boolean receives =
          in(topics).stream()
              .anyMatch(map -> Topics.overlap(map.reversed().filter(), entry.filter()));
      String subject = "'%s' (mqtt.topic-options)".formatted(entry.filter());
      for (TopicMap map : sent) {
        if (entry.upgradeQos() && map.qos() == 0) {
          warnings.add(
              "sends '%s' with QoS 0, so an outage loses the messages that %s raises to QoS 1. Set qos: 1"
                  .formatted(map.filter(), subject));
        }
      }
      boolean needsProperties =
          (entry.timestamp() && receives)
              || (!sent.isEmpty() && (entry.timestamp() || entry.messageExpiry() != null));
      if (needsProperties && !version(protocol).orElseThrow().isV5()) {
        warnings.add(
            "uses MQTT %s, which carries neither the time nor the expiry of %s. Set protocol: 5.0"
                .formatted(protocol, subject));
      }
    }
    return warnings;
  }

  @Override
  public String test() throws IOException, InterruptedException {
    return bridge().test();
  }

  @Override
  public Connector connector() {
    return bridge();
  }

  private Bridge bridge() {
    return new Bridge(
        Remote.of(connection, Bridge::url),
        version(protocol).orElseThrow(),
        clientId,
        cleanSession,
        tryPrivate,
        (int) keepAlive.toSeconds(),
        maxInflight,
        packetBytes,
        stateTopic,
        outgoingRetain,
        rate,
        alpn,
        checkHostName,
        out(topics),
        in(topics),
        Clock.SYSTEM);
  }

  @Override
  public String toString() {
    return "BridgeSettings[%s]".formatted(url);
  }
}
