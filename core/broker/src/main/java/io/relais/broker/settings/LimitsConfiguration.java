package io.relais.broker.settings;

import io.relais.runtime.settings.Applies;
import io.relais.runtime.settings.Derived;
import io.relais.runtime.settings.Effect;
import io.relais.runtime.settings.NewKey;
import io.relais.spi.Key;
import io.relais.spi.SetBy;
import io.relais.spi.Units;
import io.relais.spi.Violations;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The `limits` section. Each limit applies per node, unless its description says that it applies
/// per session.
public record LimitsConfiguration(
    @Key(
            value =
                "Maximum payload size, up to `256MiB`, the maximum packet size of MQTT. The rest of a packet can use another 192 KiB.",
            defaultValue = "1MiB",
            setBy = SetBy.SCOPE)
        @Applies(Effect.CONNECT)
        int payloadBytes,
    @Key(
            value =
                "Maximum number of messages that wait for a clean session. It limits a stored queue only"
                    + " if `queue-full` is set. Otherwise, a stored queue of this length raises an alarm.",
            defaultValue = "100000",
            setBy = SetBy.SCOPE)
        @Applies(Effect.NOW)
        int queueMessages,
    @Key(
            value = "Like `queue-messages`, for the total size of the messages in a queue.",
            defaultValue = "256MiB",
            setBy = SetBy.SCOPE)
        @Applies(Effect.NOW)
        long queueBytes,
    @Key(
            value =
                "Makes `queue-messages` and `queue-bytes` limit stored queues. At these limits and at"
                    + " `store-bytes`, `drop-oldest` drops the oldest waiting message, and `reject` refuses"
                    + " the new message (0x97, and 3.x clients are disconnected). By default, a stored queue"
                    + " drops nothing, and grows until it is [full](limits.md#queues).",
            setBy = SetBy.SCOPE)
        @Applies(Effect.NOW)
        @Nullable QueueFull queueFull,
    @Key(
            value =
                "A subscription to `$queue/...` creates a queue only if the number of queues is below"
                    + " this limit. With `0`, queues can be created only in the configuration. Up to 10000.",
            defaultValue = "100",
            setBy = SetBy.SCOPE)
        @Applies(Effect.CONNECT)
        @NewKey(2)
        int queues,
    @Key(
            value =
                "Maximum total size of all `streams`. Above this limit, the largest streams drop their"
                    + " oldest messages. At least 1KiB. By default, a stream keeps its messages for its"
                    + " `retention`, and refuses new ones when it is [full](queues.md#limits). With `store: memory`, the default is 64MiB.",
            setBy = SetBy.SCOPE)
        @Applies(Effect.NOW)
        @NewKey(2)
        @Nullable Long streamBytes,
    @Key(
            value = "Maximum number of subscriptions per session.",
            defaultValue = "50000",
            setBy = SetBy.SCOPE)
        @Applies(Effect.CONNECT)
        int subscriptions,
    @Key(
            value =
                "Maximum number of persistent sessions, connected or offline. At the limit, Relais"
                    + " refuses clients that need a new persistent session (0x97; 3.x: code 3). Sessions and"
                    + " subscriptions must also fit into two fifths of the heap.",
            defaultValue = "1000000",
            setBy = SetBy.SCOPE)
        @Applies(Effect.NOW)
        int sessions,
    @Key(
            value = "Maximum client ID length in bytes, 23 to 65535.",
            defaultValue = "65535",
            setBy = SetBy.SCOPE)
        @Applies(Effect.CONNECT)
        int clientIdBytes,
    @Key(
            value =
                "Maximum number of levels in a topic or topic filter. `a/b/c` has three. 8 to 1024.",
            defaultValue = "200",
            setBy = SetBy.SCOPE)
        @Applies(Effect.CONNECT)
        int topicLevels,
    @Key(
            value = "Maximum number of topic aliases that a client can use, 0 to 65535.",
            defaultValue = "64",
            setBy = SetBy.SCOPE)
        @Applies(Effect.CONNECT)
        int topicAlias,
    @Key(
            value =
                "Maximum number of unacknowledged QoS 1 and 2 messages that a client can send (Receive"
                    + " Maximum). 1 to 65535.",
            defaultValue = "1024",
            setBy = SetBy.SCOPE)
        @Applies(Effect.CONNECT)
        int receiveMaximum,
    @Key(
            value =
                "Maximum number of unacknowledged QoS 1 and 2 messages that Relais sends to a client. An"
                    + " MQTT 5 client can request fewer. Setting this limit turns `inflight-pacing` off. 1 to 65535.",
            defaultValue = "1024",
            setBy = SetBy.SCOPE)
        @Applies(Effect.CONNECT)
        int maxInflight,
    @Key(
            value =
                "Maximum session expiry interval. Relais reduces longer intervals to this value. `never`"
                    + " (no limit), or up to 4294967294 seconds.",
            defaultValue = "never",
            setBy = SetBy.SCOPE)
        @Applies(Effect.CONNECT)
        Duration sessionExpiry,
    @Key(
            value =
                "Maximum keep alive interval. MQTT 5 clients that request a longer interval, or none,"
                    + " get this value. `0`: no limit. Up to 65535 seconds.",
            defaultValue = "0s",
            setBy = SetBy.SCOPE)
        @Applies(Effect.CONNECT)
        Duration keepAlive,
    @Key(
            value = "Maximum number of delayed messages (`$delayed/...`).",
            defaultValue = "100000",
            setBy = SetBy.SCOPE)
        @Applies(Effect.NOW)
        int delayedMessages,
    @Key(
            value = "Maximum number of retained messages.",
            defaultValue = "1000000",
            setBy = SetBy.SCOPE)
        @Applies(Effect.NOW)
        int retainedMessages,
    @Key(
            value =
                "Maximum total size of stored messages, wills and backlogs. A message counts once, even if it is"
                    + " queued for several sessions. With `store: memory`, at most half of the heap.",
            defaultValue = "64GiB",
            setBy = SetBy.SCOPE)
        @Applies(Effect.NOW)
        long storeBytes,
    @Key(
            value =
                "Disk space to keep free, in addition to what the store needs for compaction. If less is"
                    + " free, Relais refuses messages that it has to store (0x97, and 3.x clients are"
                    + " disconnected). It accepts them again when 1.25 times this amount is free. On a volume"
                    + " smaller than 4 GiB, the default is about an eighth of the volume size.",
            defaultValue = "512MiB",
            setBy = SetBy.SCOPE)
        long diskReserveBytes,
    @Key(
            value =
                "Size of the store's off-heap read cache. With a heap below 512 MiB, the default is about a sixteenth of the heap. The store also uses two write buffers of 2 to"
                    + " 64 MiB each, depending on the sizes of the disk and the heap.",
            defaultValue = "64MiB",
            setBy = SetBy.FILE)
        long storeCacheBytes,
    @Key(
            value = "Maximum number of connections across all listeners.",
            defaultValue = "1000000",
            setBy = SetBy.SCOPE)
        @Applies(Effect.CONNECT)
        int connections,
    @Key(
            value =
                "Timeout for a plugin's authenticator, authorizer or interceptor, 100 ms to 1 minute."
                    + " After a timeout, the client is refused or disconnected, so that it tries again.",
            defaultValue = "5s",
            setBy = SetBy.FILE)
        Duration pluginTimeout,
    @Key("Bans client IDs that connect too often.") @Applies(Effect.NOW)
        FlappingConfiguration flapping,
    @Key("How fast clients may connect, publish and subscribe. By default there is no limit.")
        RatesConfiguration rates,
    @Key(
            value =
                "Sends fewer messages than `max-inflight` to a client that [reads slowly](protocol.md#messages-in-flight) and has no Receive Maximum.",
            setBy = SetBy.SCOPE)
        @Derived("false if max-inflight is set, otherwise true")
        @Applies(Effect.CONNECT)
        @NewKey(5)
        boolean inflightPacing,
    @Key(
            value =
                "Maximum number of topic aliases that Relais uses in messages to a client that accepts"
                    + " them, 0 to 65535. `0` turns them off. Default: `topic-alias`.",
            setBy = SetBy.SCOPE)
        @Applies(Effect.CONNECT)
        @NewKey(5)
        @Nullable Integer topicAliasOutbound,
    @Key(
            value =
                "Unless `queue-full` is `reject`, when a [tenant](tenants.md#limits) reaches its"
                    + " `stored-bytes` limit, Relais drops the oldest messages of the tenant's largest offline"
                    + " session to make room for new messages.",
            defaultValue = "false")
        @Applies(Effect.NOW)
        @NewKey(5)
        boolean tenantEviction) {

  /// The largest value that the Remaining Length field of an MQTT packet can hold.
  private static final int REMAINING_LENGTH_MAX = 268_435_455;

  /// The upper limit for `limits.payload-bytes`. It is one byte more than MQTT's largest Remaining
  /// Length, so that users can write `256MiB`.
  public static final int PAYLOAD_BYTES_MAX = 256 << 20;

  private static final int HEADROOM_BYTES = 192 * 1024;
  private static final int MANY = 100_000_000;

  public LimitsConfiguration {
    Violations violations = new Violations();
    violations.size("payload-bytes", payloadBytes, 1, PAYLOAD_BYTES_MAX);
    violations.range("queue-messages", queueMessages, 1, MANY);
    violations.size("queue-bytes", queueBytes, 1024, 1L << 50);
    violations.range("subscriptions", subscriptions, 1, MANY);
    violations.range("sessions", sessions, 1, MANY);
    // v3: [MQTT-3.1.3-5] requires a server to accept client IDs of up to 23 bytes
    violations.size("client-id-bytes", clientIdBytes, 23, 65_535);
    violations.range("topic-levels", topicLevels, 8, 1024);
    violations.range("topic-alias", topicAlias, 0, 65_535);
    if (topicAliasOutbound != null) {
      violations.range("topic-alias-outbound", topicAliasOutbound, 0, 65_535);
    }
    violations.range("receive-maximum", receiveMaximum, 1, 65_535);
    violations.range("max-inflight", maxInflight, 1, 65_535);
    violations.range("session-expiry", sessionExpiry, Duration.ZERO, Units.NEVER);
    violations.range("keep-alive", keepAlive, Duration.ZERO, Duration.ofSeconds(65_535));
    violations.range("delayed-messages", delayedMessages, 0, MANY);
    violations.range("retained-messages", retainedMessages, 0, MANY);
    violations.size("store-bytes", storeBytes, 1 << 20, 1L << 60);
    violations.size("disk-reserve-bytes", diskReserveBytes, 0, 1L << 50);
    violations.size("store-cache-bytes", storeCacheBytes, 1 << 20, 1L << 40);
    violations.range("connections", connections, 1, MANY);
    violations.require(
        queueBytes >= payloadBytes,
        "queue-bytes",
        "is %s, which is less than limits.payload-bytes (%s)"
            .formatted(Units.size(queueBytes), Units.size(payloadBytes)),
        "payload-bytes");
    violations.range(
        "plugin-timeout", pluginTimeout, Duration.ofMillis(100), Duration.ofMinutes(1));
    violations.range("queues", queues, 0, 10_000);
    if (streamBytes != null) {
      violations.size("stream-bytes", streamBytes, 1 << 10, 1L << 50);
    }
    violations.throwIfAny();
  }

  /// Whether [#queueMessages] and [#queueBytes] limit stored queues. If not, they are the
  /// thresholds of an alarm.
  public boolean limitsStoredQueues() {
    return queueFull != null;
  }

  public int outboundTopicAliases() {
    return topicAliasOutbound == null ? topicAlias : topicAliasOutbound;
  }

  /// Returns the maximum packet size, including the fixed header, for a payload limit of
  /// `payloadBytes`.
  public static int maximumPacketBytes(int payloadBytes) {
    return Math.toIntExact(
        Math.min((long) payloadBytes + HEADROOM_BYTES, REMAINING_LENGTH_MAX + 5L));
  }
}
