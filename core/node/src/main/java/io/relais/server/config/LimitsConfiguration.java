package io.relais.server.config;

import io.relais.broker.BrokerSettings;
import io.relais.spi.Key;
import io.relais.spi.SetBy;
import io.relais.spi.Units;
import io.relais.spi.Violations;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// What is bounded, and by how much. Each limit is of one node; where it says so, of one session.
public record LimitsConfiguration(
    @Key(
            value =
                "Largest payload of a message, up to 268435455. Packets can have 192 KiB more for"
                    + " everything else.",
            defaultValue = "1MiB",
            setBy = SetBy.SCOPE)
        @Applies(Effect.CONNECT)
        int payloadBytes,
    @Key(
            value = "Largest number of messages in the queue of a session, or in a named queue.",
            defaultValue = "100000",
            setBy = SetBy.SCOPE)
        @Applies(Effect.NOW)
        int queueMessages,
    @Key(
            value =
                "Largest total size of the messages in the queue of a session, or in a named queue.",
            defaultValue = "256MiB",
            setBy = SetBy.SCOPE)
        @Applies(Effect.NOW)
        long queueBytes,
    @Key(
            value =
                "What happens when a queue is full. `drop-oldest` drops the oldest waiting message."
                    + " `reject` refuses the new message if any matching queue is full (0x97, and"
                    + " 3.x clients are disconnected).",
            defaultValue = "drop-oldest",
            setBy = SetBy.SCOPE)
        @Applies(Effect.NOW)
        QueueFull queueFull,
    @Key(
            value =
                "A subscription to `$queue/...` creates a queue only if there are fewer than this. With `0`, only the configuration creates queues. Up to 10000.",
            defaultValue = "100",
            setBy = SetBy.SCOPE)
        @Applies(Effect.CONNECT)
        @NewKey(2)
        int queues,
    @Key(
            value =
                "Total size of all `streams`. Beyond this, the largest ones lose their oldest messages. At least 1KiB. With `store: memory`, at most 64MiB are used.",
            defaultValue = "10GiB",
            setBy = SetBy.SCOPE)
        @Applies(Effect.NOW)
        @NewKey(2)
        long streamBytes,
    @Key(value = "Subscriptions of one session.", defaultValue = "50000", setBy = SetBy.SCOPE)
        @Applies(Effect.CONNECT)
        int subscriptions,
    @Key(
            value =
                "Persistent sessions of connected and offline clients. At the limit, Relais refuses"
                    + " clients that need a new one (0x97; 3.x: code 3). Sessions and subscriptions"
                    + " also have to fit into two fifths of the heap.",
            defaultValue = "1000000",
            setBy = SetBy.SCOPE)
        @Applies(Effect.NOW)
        int sessions,
    @Key(
            value = "Longest client ID in bytes, 23 to 65535.",
            defaultValue = "65535",
            setBy = SetBy.SCOPE)
        @Applies(Effect.CONNECT)
        int clientIdBytes,
    @Key(
            value = "Levels in a topic or topic filter. `a/b/c` has three. 8 to 1024.",
            defaultValue = "200",
            setBy = SetBy.SCOPE)
        @Applies(Effect.CONNECT)
        int topicLevels,
    @Key(
            value = "Topic aliases that a client can use, 0 to 65535.",
            defaultValue = "64",
            setBy = SetBy.SCOPE)
        @Applies(Effect.CONNECT)
        int topicAlias,
    @Key(
            value =
                "Unacknowledged QoS 1 and 2 messages that a client can send (Receive Maximum). 1 to"
                    + " 65535.",
            defaultValue = "1024",
            setBy = SetBy.SCOPE)
        @Applies(Effect.CONNECT)
        int receiveMaximum,
    @Key(
            value =
                "Unacknowledged QoS 1 and 2 messages that Relais sends to a client. An MQTT 5"
                    + " client can ask for fewer. Setting it turns `inflight-pacing` off. 1 to 65535.",
            defaultValue = "1024",
            setBy = SetBy.SCOPE)
        @Applies(Effect.CONNECT)
        int maxInflight,
    @Key(
            value =
                "Longest session expiry. Relais shortens longer values. `never` (no limit), or up"
                    + " to 4294967294 seconds.",
            defaultValue = "never",
            setBy = SetBy.SCOPE)
        @Applies(Effect.CONNECT)
        Duration sessionExpiry,
    @Key(
            value =
                "Longest keep alive. MQTT 5 clients that ask for more, or for none, get this value."
                    + " `0`: no limit. Up to 65535 seconds.",
            defaultValue = "0s",
            setBy = SetBy.SCOPE)
        @Applies(Effect.CONNECT)
        Duration keepAlive,
    @Key(value = "Delayed messages (`$delayed/...`).", defaultValue = "100000", setBy = SetBy.SCOPE)
        @Applies(Effect.NOW)
        int delayedMessages,
    @Key(value = "Retained messages.", defaultValue = "1000000", setBy = SetBy.SCOPE)
        @Applies(Effect.NOW)
        int retainedMessages,
    @Key(
            value =
                "Total size of stored messages and wills. A message counts once, however many"
                    + " sessions wait for it. With `store: memory`, at most half of the heap.",
            defaultValue = "64GiB",
            setBy = SetBy.SCOPE)
        @Applies(Effect.NOW)
        long storeBytes,
    @Key(
            value =
                "Disk space that stays free, in addition to what the store needs to merge its"
                    + " files. If less is free, Relais refuses messages that it has to store (0x97,"
                    + " and 3.x clients are disconnected). It accepts them again when a quarter"
                    + " more than this is free. On a volume below 4 GiB, the default is about an eighth of it.",
            defaultValue = "512MiB",
            setBy = SetBy.SCOPE)
        long diskReserveBytes,
    @Key(
            value =
                "Cache for data that was read from the store, outside the heap. The store also uses"
                    + " two write buffers of 2 to 64 MiB each, depending on the size of the disk.",
            defaultValue = "64MiB",
            setBy = SetBy.FILE)
        long storeCacheBytes,
    @Key(
            value = "Connections of all listeners together.",
            defaultValue = "1000000",
            setBy = SetBy.SCOPE)
        @Applies(Effect.CONNECT)
        int connections,
    @Key(
            value =
                "How long an authenticator, authorizer or interceptor of a plugin can take, 100 ms to 1 minute. After that, the answer is no.",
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
        @Derived("false where max-inflight is set, else true")
        @Applies(Effect.CONNECT)
        @NewKey(5)
        boolean inflightPacing,
    @Key(
            value =
                "Topic aliases that Relais uses in messages to a client that accepts them, 0 to 65535. `0` turns them off. Default: `topic-alias`.",
            setBy = SetBy.SCOPE)
        @Applies(Effect.CONNECT)
        @NewKey(5)
        @Nullable Integer topicAliasOutbound,
    @Key(
            "With `queue-full: drop-oldest`, a [tenant](tenants.md#limits) at its `stored-bytes` loses the oldest messages of its largest offline session, so that its new messages are accepted. Default: `true`, but `false` in installations created by 1.1.0 or earlier.")
        @Applies(Effect.NOW)
        @NewKey(5)
        @Nullable Boolean tenantEviction)
    implements BrokerSettings.Limits {

  /// A session that never expires, as MQTT 5 writes it: [MQTT 5.0, 3.1.2.11.2].
  public static final Duration NEVER = Units.NEVER;

  /// The largest Remaining Length.
  static final int REMAINING_LENGTH_MAX = 268_435_455;

  private static final int HEADROOM_BYTES = 192 * 1024;
  private static final int MANY = 100_000_000;
  private static final int DEFAULT_MAX_INFLIGHT = 1_024;

  public LimitsConfiguration {
    Violations violations = new Violations();
    violations.size("payload-bytes", payloadBytes, 1, REMAINING_LENGTH_MAX);
    violations.range("queue-messages", queueMessages, 1, MANY);
    violations.size("queue-bytes", queueBytes, 1024, 1L << 50);
    violations.range("subscriptions", subscriptions, 1, MANY);
    violations.range("sessions", sessions, 1, MANY);
    violations.size("client-id-bytes", clientIdBytes, 23, 65_535); // v3: [MQTT-3.1.3-5]
    violations.range("topic-levels", topicLevels, 8, 1024);
    violations.range("topic-alias", topicAlias, 0, 65_535);
    if (topicAliasOutbound != null) {
      violations.range("topic-alias-outbound", topicAliasOutbound, 0, 65_535);
    }
    violations.range("receive-maximum", receiveMaximum, 1, 65_535);
    violations.range("max-inflight", maxInflight, 1, 65_535);
    violations.range("session-expiry", sessionExpiry, Duration.ZERO, NEVER);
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
        "is %s, which is less than one payload of limits.payload-bytes (%s)"
            .formatted(Units.size(queueBytes), Units.size(payloadBytes)),
        "payload-bytes");
    violations.range(
        "plugin-timeout", pluginTimeout, Duration.ofMillis(100), Duration.ofMinutes(1));
    violations.range("queues", queues, 0, 10_000);
    violations.size("stream-bytes", streamBytes, 1 << 10, 1L << 50);
    violations.throwIfAny();
  }

  /// As in release 1.1.0.
  public LimitsConfiguration(
      int payloadBytes,
      int queueMessages,
      long queueBytes,
      QueueFull queueFull,
      int queues,
      long streamBytes,
      int subscriptions,
      int sessions,
      int clientIdBytes,
      int topicLevels,
      int topicAlias,
      int receiveMaximum,
      int maxInflight,
      Duration sessionExpiry,
      Duration keepAlive,
      int delayedMessages,
      int retainedMessages,
      long storeBytes,
      long diskReserveBytes,
      long storeCacheBytes,
      int connections,
      Duration pluginTimeout,
      FlappingConfiguration flapping,
      RatesConfiguration rates) {
    this(
        payloadBytes,
        queueMessages,
        queueBytes,
        queueFull,
        queues,
        streamBytes,
        subscriptions,
        sessions,
        clientIdBytes,
        topicLevels,
        topicAlias,
        receiveMaximum,
        maxInflight,
        sessionExpiry,
        keepAlive,
        delayedMessages,
        retainedMessages,
        storeBytes,
        diskReserveBytes,
        storeCacheBytes,
        connections,
        pluginTimeout,
        flapping,
        rates,
        maxInflight == DEFAULT_MAX_INFLIGHT,
        null,
        null);
  }

  /// As in release 5b12257.
  public LimitsConfiguration(
      int payloadBytes,
      int queueMessages,
      long queueBytes,
      QueueFull queueFull,
      int subscriptions,
      int clientIdBytes,
      int topicLevels,
      int topicAlias,
      int receiveMaximum,
      int maxInflight,
      Duration sessionExpiry,
      Duration keepAlive,
      int delayedMessages,
      int retainedMessages,
      long storeBytes,
      long diskReserveBytes,
      long storeCacheBytes,
      int connections,
      FlappingConfiguration flapping,
      RatesConfiguration rates) {
    this(
        payloadBytes,
        queueMessages,
        queueBytes,
        queueFull,
        100,
        10L << 30,
        subscriptions,
        1_000_000,
        clientIdBytes,
        topicLevels,
        topicAlias,
        receiveMaximum,
        maxInflight,
        sessionExpiry,
        keepAlive,
        delayedMessages,
        retainedMessages,
        storeBytes,
        diskReserveBytes,
        storeCacheBytes,
        connections,
        Duration.ofSeconds(5),
        flapping,
        rates);
  }

  /// As in release ee8dce79.
  public LimitsConfiguration(
      int payloadBytes,
      int queueMessages,
      long queueBytes,
      QueueFull queueFull,
      int queues,
      long streamBytes,
      int subscriptions,
      int sessions,
      int clientIdBytes,
      int topicLevels,
      int topicAlias,
      int receiveMaximum,
      int maxInflight,
      Duration sessionExpiry,
      Duration keepAlive,
      int delayedMessages,
      int retainedMessages,
      long storeBytes,
      long diskReserveBytes,
      long storeCacheBytes,
      int connections,
      FlappingConfiguration flapping,
      RatesConfiguration rates) {
    this(
        payloadBytes,
        queueMessages,
        queueBytes,
        queueFull,
        queues,
        streamBytes,
        subscriptions,
        sessions,
        clientIdBytes,
        topicLevels,
        topicAlias,
        receiveMaximum,
        maxInflight,
        sessionExpiry,
        keepAlive,
        delayedMessages,
        retainedMessages,
        storeBytes,
        diskReserveBytes,
        storeCacheBytes,
        connections,
        Duration.ofSeconds(5),
        flapping,
        rates);
  }

  @Override
  public int outboundTopicAliases() {
    return topicAliasOutbound == null ? topicAlias : topicAliasOutbound;
  }

  /// The largest packet that a broker with payloads of at most `payloadBytes` takes, fixed header
  /// included.
  public static int maximumPacketBytes(int payloadBytes) {
    return Math.toIntExact(
        Math.min((long) payloadBytes + HEADROOM_BYTES, REMAINING_LENGTH_MAX + 5L));
  }
}
