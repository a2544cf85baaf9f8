package io.relais.broker;

import io.relais.broker.rate.FlappingLimits;
import io.relais.broker.released.Conversion;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The settings of a broker that can change while it runs, except those of listeners.
/// [NodeSettings] has the others. The records of the configuration implement [Limits] and [Mqtt],
/// so a new key needs only a line here.
///
/// @param flapping how often a client may connect
/// @param logsRefusals whether to log why clients cannot connect
/// @param logsConnections whether to log each connect and disconnect
/// @param narrowsFilters whether a client may subscribe to more than it may read
public record BrokerSettings(
    Limits limits,
    Mqtt mqtt,
    FlappingLimits flapping,
    boolean logsRefusals,
    boolean logsConnections,
    boolean narrowsFilters)
    implements FlatSettings {
  /// Keys of the section `limits`.
  public interface Limits {
    /// Unacknowledged QoS 1 and 2 messages from a client.
    int receiveMaximum();

    /// Unacknowledged messages to a client, unless it allows fewer.
    int maxInflight();

    /// Whether clients without a Receive Maximum get fewer messages in flight if they read slowly.
    default boolean inflightPacing() {
      return true;
    }

    /// Topic aliases that a client may use.
    int topicAlias();

    /// Topic aliases that the broker may use towards a client.
    default int outboundTopicAliases() {
      return topicAlias();
    }

    /// Levels of a topic or filter.
    int topicLevels();

    int clientIdBytes();

    /// Of a session.
    int subscriptions();

    /// A subscription creates a named queue only if there are fewer.
    int queues();

    /// Messages that wait for a transient session.
    int queueMessages();

    long queueBytes();

    /// The longest one, which 3.x sessions always have; 0xFFFFFFFF seconds: never.
    Duration sessionExpiry();

    /// The longest one; 0: no limit.
    Duration keepAlive();

    /// Of all listeners together.
    int connections();
  }

  /// Keys of the section `mqtt`.
  public interface Mqtt {
    int maxQos();

    /// The time between updates of `$SYS`; 0: no updates.
    Duration sysInterval();

    /// The topic prefix for clients that ask for response information; null: none.
    @Nullable String responseInformation();

    /// The server that all clients are sent to; null: none.
    @Nullable String redirectTo();

    /// Whether clients should not come back.
    boolean redirectForGood();

    /// Whether to publish `$events/...`.
    boolean events();

    /// In topics, wills and properties.
    boolean refusesControlCharacters();

    /// Null: [MaintenanceReasonCodes#DEFAULT] applies.
    default @Nullable MaintenanceReasonCodes maintenanceReasonCodes() {
      return null;
    }

    default SubscriptionIdentifiers subscriptionIdentifiers() {
      return SubscriptionIdentifiers.AUTO;
    }
  }

  /// Why something is refused if [Mqtt#refusesControlCharacters].
  public static final String CONTROL_CHARACTERS =
      "the topic or a property contains control characters (mqtt.control-characters)";

  /// The largest possible packet, including its fixed header.
  public static final int PACKET_BYTES_MAX = 268_435_460;

  /// The maximum size of a packet without its payload.
  public static final int PACKET_OVERHEAD_BYTES = 192 * 1024;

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

  /// As in release ee8dce79.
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

  /// As in release 5b12257.
  ///
  /// @deprecated use [NodeSettings] for what cannot change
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

  /// As in release 5b12257.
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

  NodeSettings nodeSettings() {
    if (limits instanceof GivenLimits given && given.node() != null) {
      return given.node();
    }
    throw new IllegalStateException("These settings were made without a node; see NodeSettings");
  }
}
