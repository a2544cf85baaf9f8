package io.relais.broker.settings;

import io.relais.runtime.settings.Applies;
import io.relais.runtime.settings.Effect;
import io.relais.runtime.settings.NewKey;
import io.relais.spi.Key;
import io.relais.spi.Violations;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Choices that the MQTT standards leave to the server.
public record MqttConfiguration(
    @Key(
            value =
                "How Relais distributes the messages of a shared subscription: `round-robin` in"
                    + " turn, `random`, `sticky` to the same member until it leaves, `hash-client`"
                    + " by the client ID of the publisher, `hash-topic` by topic, or"
                    + " `least-in-flight` to the member with the fewest unacknowledged messages.",
            defaultValue = "round-robin")
        SharedPolicy sharedSubscriptionPolicy,
    @Key(value = "How often Relais publishes `$SYS/...`. `0` turns it off.", defaultValue = "10s")
        @Applies(Effect.NOW)
        Duration sysInterval,
    @Key(
            value =
                "Publishes client events at `$events/client/...`. Clients that may read `$SYS` may also"
                    + " read these events.",
            defaultValue = "true")
        @Applies(Effect.NOW)
        boolean events,
    @Key(value = "Highest QoS that clients can use: 0, 1 or 2.", defaultValue = "2")
        @Applies(Effect.CONNECT)
        int maxQos,
    @Key("Redirects every MQTT 5 client to another server. Default: off.") @Applies(Effect.CONNECT)
        @Nullable RedirectConfiguration redirect,
    @Key(
            "Topic prefix that clients receive as Response Information if they ask for it. Relais"
                + " appends the client ID. Default: none.")
        @Applies(Effect.CONNECT)
        @Nullable String responseInformation,
    @Key(
            value =
                "When Relais acknowledges a message that must survive a crash: when it is in memory"
                    + " (`received`), or synced to disk (`persisted`, `replicated`). In a cluster, both"
                    + " `persisted` and `replicated` mean synced to disk on a majority of the nodes. This"
                    + " applies to QoS 1 and 2 messages for persistent sessions and to retained and delayed messages.",
            defaultValue = "persisted")
        @Applies(Effect.CONNECT)
        AckLevel acknowledge,
    @Key(
            "Acknowledgement levels for certain topics. The first matching filter applies. Other"
                + " topics use the level of the listener. At most 1000.")
        List<AcknowledgeTopics> acknowledgeTopics,
    @Key(
            value =
                "How to handle control characters, like a line break, in topics, wills and properties."
                    + " Many clients fail when they receive these characters. `allow` raises an alarm."
                    + " `refuse` disconnects the publisher.",
            defaultValue = "allow")
        @Applies(Effect.CONNECT)
        @NewKey(3)
        ControlCharacters controlCharacters,
    @Key(
            value =
                "How a message is sent if it matches subscriptions of a client with different Subscription Identifiers: `together` in one copy, or in a `separate` copy for each. `auto` sends separate copies only to Node-RED.",
            defaultValue = "auto")
        @Applies(Effect.CONNECT)
        @NewKey(4)
        SubscriptionIdentifiers subscriptionIdentifiers,
    @Key(
            value =
                "Which clients get a reason code when a node drains, rebalances, stops or is not ready: `never`, `mqtt-5` or `always`. Otherwise Relais closes the connection without a packet, so that client libraries reconnect.",
            defaultValue = "never")
        @Applies(Effect.CONNECT)
        @NewKey(5)
        MaintenanceReasonCodes maintenanceReasonCodes,
    @Key(
            value =
                "How often a single node syncs QoS 0 messages to disk, if they are retained or recorded by a"
                    + " data rule. A longer interval reduces SD card wear, but a power cut loses the messages of"
                    + " the last interval, and sinks and value alarms receive messages later. 5ms to 10m.",
            defaultValue = "10s")
        @Applies(Effect.NOW)
        @NewKey(5)
        Duration syncInterval,
    @Key(
            value =
                "Lets a web page of [any origin](protocol.md#websocket) connect with a correct password or token, on WebSocket listeners without `allowed-origins`.",
            defaultValue = "true")
        @Applies(Effect.CONNECT)
        @NewKey(7)
        boolean anyOriginWithPassword,
    @Key(
            "[Raises the QoS, and adds an expiry or the arrival time](sites.md) on certain topics."
                + " The first matching filter applies. At most 100.")
        @Applies(Effect.NOW)
        @NewKey(9)
        List<TopicOptions> topicOptions) {
  static final int ACKNOWLEDGE_TOPICS_MAX = 1_000;
  private static final int TOPIC_OPTIONS_MAX = 100;

  public MqttConfiguration {
    acknowledgeTopics = List.copyOf(acknowledgeTopics);
    topicOptions = List.copyOf(topicOptions);
    Violations violations = new Violations();
    violations.entries("topic-options", topicOptions.size(), TOPIC_OPTIONS_MAX);
    violations.range("max-qos", maxQos, 0, 2);
    violations.range("sys-interval", sysInterval, Duration.ZERO, Duration.ofDays(1));
    violations.range("sync-interval", syncInterval, Duration.ofMillis(5), Duration.ofMinutes(10));
    if (responseInformation != null) {
      int bytes = responseInformation.getBytes(StandardCharsets.UTF_8).length;
      violations.require(
          bytes >= 1 && bytes <= 1024 && !responseInformation.matches("(?s).*[+#\\u0000].*"),
          "response-information",
          "is '%s'; it must be a topic of 1 to 1024 bytes without + and #"
              .formatted(responseInformation));
    }
    violations.require(
        acknowledgeTopics.size() <= ACKNOWLEDGE_TOPICS_MAX,
        "acknowledge-topics",
        "has %d entries, more than %d".formatted(acknowledgeTopics.size(), ACKNOWLEDGE_TOPICS_MAX));
    violations.throwIfAny();
  }

  public @Nullable String redirectTo() {
    return redirect == null ? null : redirect.to().toString();
  }

  public boolean redirectForGood() {
    return redirect != null && redirect.permanent();
  }

  public boolean refusesControlCharacters() {
    return controlCharacters == ControlCharacters.REFUSE;
  }
}
