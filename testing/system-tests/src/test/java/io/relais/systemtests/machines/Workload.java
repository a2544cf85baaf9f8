package io.relais.systemtests.machines;

import static io.relais.systemtests.machines.Scenario.pick;

import io.relais.protocol.ProtocolVersion;
import java.util.random.RandomGenerator;

/// What the clients of a scenario do.
record Workload(Kind kind, Messages messages, Subscribers subscribers) {
  static final int DEFAULT_PAYLOAD_LIMIT = 1 << 20;

  /// The fixed cost of delivering one message, expressed as the number of payload bytes that take
  /// equally long. It counts towards `bytesMax` in [#generate].
  private static final int MESSAGE_COST_BYTES = 2_000;

  // keeps all messages within limits.queue-bytes
  private static final int DISTINCT_BYTES_MAX = 200 << 20;

  /// How messages reach the subscribers.
  enum Kind {
    /// The subscribers are connected.
    LIVE,
    /// The messages are published as retained messages first. Then all subscribers subscribe at the
    /// same time.
    RETAINED,
    /// The messages are queued while the subscribers' persistent sessions are offline. Then all
    /// subscribers reconnect at the same time.
    QUEUED,
    /// The subscribers are connected, and are all members of one shared subscription.
    SHARED,
    /// The node stores the published messages. Then all subscribers read them at the same time with
    /// `$replay` subscriptions.
    REPLAYED
  }

  enum Transport {
    TCP,
    TLS,
    WEBSOCKET,
    SECURE_WEBSOCKET,
    UNIX
  }

  /// @param isPaced whether publishers wait for the subscribers that are reading, so that only
  ///   stalled subscribers fall behind
  record Messages(int count, int payloadBytes, int qos, int publishers, boolean isPaced) {}

  /// @param slow the number of subscribers that read slowly
  /// @param stalled the number of subscribers that read nothing until the others have finished
  /// @param haveOwnTopics whether each message is for one subscriber instead of all
  record Subscribers(
      int count,
      int slow,
      int stalled,
      Transport transport,
      ProtocolVersion version,
      boolean arePersistent,
      boolean haveOwnTopics) {}

  /// @param bytesMax the approximate limit on the bytes delivered, which bounds the duration of a
  ///   run
  static Workload generate(RandomGenerator random, long bytesMax) {
    Kind kind = random.nextInt(4) == 0 ? Kind.LIVE : pick(random, Kind.values());
    int payloadBytes =
        pick(
            random, 0, 20, 1_000, 1_000, 5_000, 30_000, 60_000, 200_000, 1 << 20, 1 << 20,
            16 << 20);
    if (kind == Kind.RETAINED) {
      // an empty payload would delete the retained message
      payloadBytes = Math.max(1, payloadBytes);
    }
    boolean haveOwnTopics = kind != Kind.SHARED && random.nextInt(3) == 0;
    long cost = (long) payloadBytes + MESSAGE_COST_BYTES;
    long distinctMax = Math.min(20_000, DISTINCT_BYTES_MAX / cost);
    long subscribersMax = haveOwnTopics ? distinctMax : Math.max(1, bytesMax / cost);
    int count = (int) Math.min(subscribersMax, pick(random, 1, 3, 16, 64, 200, 1_000));
    long copies = haveOwnTopics || kind == Kind.SHARED ? 1 : count;
    int messages = Math.clamp(bytesMax / cost / copies, 1, (int) distinctMax);
    int stalled = count == 1 ? 0 : pick(random, 0, 0, 1, Math.min(40, count / 2));
    return new Workload(
        kind,
        new Messages(
            messages,
            payloadBytes,
            kind == Kind.QUEUED ? pick(random, 1, 2) : pick(random, 0, 1, 1, 2),
            Math.min(messages, pick(random, 1, 1, 4, 64)),
            kind == Kind.LIVE && random.nextBoolean()),
        new Subscribers(
            count,
            pick(random, 0, 1, count) * (count - stalled) / count,
            stalled,
            pick(random, Transport.values()),
            pick(random, ProtocolVersion.MQTT_3_1_1, ProtocolVersion.MQTT_5),
            kind == Kind.QUEUED || random.nextInt(3) == 0,
            haveOwnTopics));
  }

  String topic(int message) {
    return "load/%d/%d"
        .formatted(subscribers.haveOwnTopics ? message % subscribers.count : 0, message);
  }

  String filter(int subscriber) {
    String filter = "load/%d/+".formatted(subscribers.haveOwnTopics ? subscriber : 0);
    return switch (kind) {
      case LIVE, RETAINED, QUEUED -> filter;
      case SHARED -> "$share/group/" + filter;
      case REPLAYED -> "$replay/0/" + filter;
    };
  }

  /// Returns the number of messages that a subscriber should receive. For a shared subscription,
  /// this is the total for all its members.
  int messagesFor(int subscriber) {
    return subscribers.haveOwnTopics
        ? Math.ceilDiv(messages.count - subscriber, subscribers.count)
        : messages.count;
  }

  long deliveries() {
    return (long) messages.count * copies();
  }

  int copies() {
    return subscribers.haveOwnTopics || kind == Kind.SHARED ? 1 : subscribers.count;
  }

  /// Returns the memory needed for one waiting message, as specified in docs/limits.md.
  long bytesOfMessage() {
    return messages.payloadBytes + 150 + 48L * copies();
  }

  /// Whether the messages wait on disk, where there is room for all of them.
  boolean isStored() {
    return switch (kind) {
      case RETAINED, QUEUED, REPLAYED -> true;
      case LIVE, SHARED -> subscribers.arePersistent && messages.qos > 0;
    };
  }
}
