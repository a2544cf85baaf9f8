package io.relais.broker;

import io.relais.broker.limit.MessageLimits;
import io.relais.broker.rate.FlappingLimits;
import io.relais.broker.released.Conversion;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The broker settings that can change at runtime, except the settings of listeners. [NodeSettings]
/// has the settings that need a restart. The configuration records implement [Limits] and [Mqtt],
/// so a new setting needs only one line here.
///
/// @param flapping the limits on how often a client may connect
/// @param logsRefusals whether to log why clients cannot connect
/// @param logsConnections whether to log each connect and disconnect
/// @param narrowsFilters whether a client may subscribe to a filter that also matches topics that
///   it may not read
public record BrokerSettings(
    Limits limits,
    Mqtt mqtt,
    FlappingLimits flapping,
    boolean logsRefusals,
    boolean logsConnections,
    boolean narrowsFilters)
    implements FlatSettings {
  /// The settings in the `limits` section.
  public interface Limits {
    /// The maximum size of a payload. A listener can have its own limit.
    default int payloadBytes() {
      return PACKET_BYTES_MAX;
    }

    /// The maximum number of unacknowledged QoS 1 and 2 messages from a client.
    int receiveMaximum();

    /// The maximum number of unacknowledged messages to a client, unless the client sets a lower
    /// limit.
    int maxInflight();

    /// Whether the broker sends fewer messages at a time to a client that reads slowly. Applies
    /// only to clients that did not set a Receive Maximum.
    default boolean inflightPacing() {
      return true;
    }

    /// The maximum number of topic aliases that a client may use.
    int topicAlias();

    /// The maximum number of topic aliases that the broker may use in messages to a client.
    default int outboundTopicAliases() {
      return topicAlias();
    }

    /// The maximum number of levels in a topic or filter.
    int topicLevels();

    int clientIdBytes();

    /// The maximum number of subscriptions per session.
    int subscriptions();

    /// A subscription to `$queue/...` creates a new queue only while the number of such queues is
    /// below this limit.
    int queues();

    /// The maximum number of messages that can wait in memory for a client with a clean session.
    int queueMessages();

    long queueBytes();

    /// The maximum session expiry interval. MQTT 3.x clients cannot choose an interval, so their
    /// persistent sessions always get this value. A value of 0xFFFFFFFF seconds means that sessions
    /// never expire.
    Duration sessionExpiry();

    /// The maximum keep-alive interval, or 0 for no limit.
    Duration keepAlive();

    /// The maximum number of connections across all listeners.
    int connections();
  }

  /// The settings in the `mqtt` section.
  public interface Mqtt {
    int maxQos();

    /// The interval between updates of `$SYS`, or 0 for no updates.
    Duration sysInterval();

    /// The topic prefix for clients that request response information, or null for none.
    @Nullable String responseInformation();

    /// The server that all clients are redirected to, or null for no redirect.
    @Nullable String redirectTo();

    /// Whether the redirect is permanent.
    boolean redirectForGood();

    /// Whether to publish `$events/...`.
    boolean events();

    /// Whether control characters are refused in topics, wills and properties.
    boolean refusesControlCharacters();

    /// Which clients get a reason code, instead of just a closed connection, when the node is
    /// temporarily unable to serve them. Null means [MaintenanceReasonCodes#DEFAULT].
    default @Nullable MaintenanceReasonCodes maintenanceReasonCodes() {
      return null;
    }

    /// Whether a WebSocket listener without allowed origins admits any origin with a verified
    /// password or token. Null means [Broker#ANY_ORIGIN_WITH_PASSWORD].
    default @Nullable Boolean anyOriginWithPassword() {
      return null;
    }

    default SubscriptionIdentifiers subscriptionIdentifiers() {
      return SubscriptionIdentifiers.AUTO;
    }
  }

  /// The explanation for a refusal caused by [Mqtt#refusesControlCharacters].
  public static final String CONTROL_CHARACTERS = MessageLimits.CONTROL_CHARACTERS;

  /// The largest possible packet, including its fixed header.
  public static final int PACKET_BYTES_MAX = 268_435_460;

  /// The maximum size of a packet without its payload.
  public static final int PACKET_OVERHEAD_BYTES = MessageLimits.OVERHEAD_BYTES;

  private record GivenLimits(
      int receiveMaximum,
      int maxInflight,
      int topicAlias,
      int topicLevels,
      int clientIdBytes,
      int subscriptions,
      int queues,
      int queueMessages,
      long queueBytes,
      Duration sessionExpiry,
      Duration keepAlive,
      int connections,
      @Nullable NodeSettings node)
      implements Limits {}

  private record GivenMqtt(
      int maxQos,
      Duration sysInterval,
      @Nullable String responseInformation,
      @Nullable String redirectTo,
      boolean redirectForGood,
      boolean events,
      boolean refusesControlCharacters)
      implements Mqtt {}

  /// Kept for compatibility with release ee8dce79.
  public BrokerSettings(
      int receiveMaximum,
      int inFlightMax,
      int topicAliasMax,
      int topicLevelsMax,
      int clientIdBytesMax,
      int sessionSubscriptionsMax,
      int queuesMax,
      int backlogMessagesMax,
      long backlogBytesMax,
      long sessionExpirySecondsMax,
      int keepAliveSecondsMax,
      int connectionsMax,
      int qosMax,
      int sysIntervalSeconds,
      @Nullable String responseInformation,
      @Nullable String redirectTo,
      boolean redirectForGood,
      boolean events,
      boolean logsRefusals,
      boolean logsConnections,
      FlappingLimits flapping) {
    this(
        new GivenLimits(
            receiveMaximum,
            inFlightMax,
            topicAliasMax,
            topicLevelsMax,
            clientIdBytesMax,
            sessionSubscriptionsMax,
            queuesMax,
            backlogMessagesMax,
            backlogBytesMax,
            Duration.ofSeconds(sessionExpirySecondsMax),
            Duration.ofSeconds(keepAliveSecondsMax),
            connectionsMax,
            null),
        new GivenMqtt(
            qosMax,
            Duration.ofSeconds(sysIntervalSeconds),
            responseInformation,
            redirectTo,
            redirectForGood,
            events,
            false),
        flapping,
        logsRefusals,
        logsConnections,
        false);
  }

  /// Kept for compatibility with release 5b12257.
  ///
  /// @deprecated use [NodeSettings] for the settings that cannot change at runtime
  @Deprecated
  public BrokerSettings(
      String node,
      int loops,
      int receiveMaximum,
      int inFlightMax,
      int topicAliasMax,
      int topicLevelsMax,
      int clientIdBytesMax,
      int sessionSubscriptionsMax,
      int backlogMessagesMax,
      long backlogBytesMax,
      long sessionExpirySecondsMax,
      int keepAliveSecondsMax,
      int connectionsMax,
      int qosMax,
      SharedPolicy sharedPolicy,
      int sysIntervalSeconds,
      @Nullable String responseInformation,
      @Nullable String redirectTo,
      boolean redirectForGood,
      boolean events,
      io.relais.broker.FlappingLimits flapping,
      RateSettings rates,
      TraceLimits traces,
      List<AckRule> ackRules) {
    this(
        new GivenLimits(
            receiveMaximum,
            inFlightMax,
            topicAliasMax,
            topicLevelsMax,
            clientIdBytesMax,
            sessionSubscriptionsMax,
            100,
            backlogMessagesMax,
            backlogBytesMax,
            Duration.ofSeconds(sessionExpirySecondsMax),
            Duration.ofSeconds(keepAliveSecondsMax),
            connectionsMax,
            new NodeSettings(
                node,
                loops,
                sharedPolicy,
                Conversion.to(io.relais.broker.rate.RateSettings.class, rates),
                Conversion.to(io.relais.broker.trace.TraceLimits.class, traces),
                ackRules)),
        new GivenMqtt(
            qosMax,
            Duration.ofSeconds(sysIntervalSeconds),
            responseInformation,
            redirectTo,
            redirectForGood,
            events,
            false),
        Conversion.to(FlappingLimits.class, flapping),
        false,
        false,
        false);
  }

  /// Kept for compatibility with release 5b12257.
  ///
  /// @deprecated use [Broker#settings]
  @Deprecated
  public static BrokerSettings defaults(String node) {
    return new BrokerSettings(
        node,
        Runtime.getRuntime().availableProcessors(),
        1024,
        1024,
        64,
        128,
        65_535,
        100_000,
        100_000,
        256L << 20,
        0xFFFF_FFFFL,
        0,
        1_000_000,
        2,
        SharedPolicy.ROUND_ROBIN,
        10,
        null,
        null,
        false,
        true,
        io.relais.broker.FlappingLimits.OFF,
        RateSettings.OFF,
        TraceLimits.STANDARD,
        List.of());
  }

  public MessageLimits messageLimits() {
    return messageLimits(limits, mqtt);
  }

  public static MessageLimits messageLimits(Limits limits, Mqtt mqtt) {
    return new MessageLimits(
        limits.payloadBytes(),
        MessageLimits.PAYLOAD_SETTING,
        limits.topicLevels(),
        mqtt.refusesControlCharacters());
  }

  NodeSettings nodeSettings() {
    if (limits instanceof GivenLimits given && given.node() != null) {
      return given.node();
    }
    throw new IllegalStateException("These settings were made without a node; see NodeSettings");
  }
}
