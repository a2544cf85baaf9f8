package io.relais.broker;

import io.relais.broker.rate.FlappingLimits;
import java.time.Duration;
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
    boolean narrowsFilters) {
  /// Keys of the section `limits`.
  public interface Limits {
    /// Unacknowledged QoS 1 and 2 messages from a client.
    int receiveMaximum();

    /// Unacknowledged messages to a client, unless it allows fewer.
    int maxInflight();

    /// Topic aliases that a client may use.
    int topicAlias();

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
  }

  /// Why something is refused if [Mqtt#refusesControlCharacters].
  public static final String CONTROL_CHARACTERS =
      "the topic or a property contains control characters (mqtt.control-characters)";

  /// The largest possible packet, including its fixed header.
  public static final int PACKET_BYTES_MAX = 268_435_460;

  /// The maximum size of a packet without its payload.
  public static final int PACKET_OVERHEAD_BYTES = 192 * 1024;
}
