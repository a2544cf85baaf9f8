package io.relais.plugins.bridge;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.Topics;
import io.relais.runtime.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Recognizes the retained messages that a connection fetches from the remote broker, although this
/// broker has already stored them. Forwarding such a copy would make a dead device look alive.
///
/// Live messages can have the retain flag too. But each fetch brings only one message per topic,
/// which precedes the later live ones. Where possible, a subscription identifier also distinguishes
/// the fetched message from those that were queued earlier.
///
/// Owner: its lock. Limits: checksums of [Crossed#TOPICS_MAX] topics, for at most [#KEPT_NANOS].
final class FetchedCopies {
  static final int NO_IDENTIFIER = 0;

  /// Long enough for the fetched messages to follow a backlog over a slow line.
  private static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(5);

  /// After this time without a fetched or queued message, the remote broker has no more of them.
  private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final class Known {
    long payload; // checksum
    int fetched; // how many fetched messages have arrived
  }

  private final int identifier;
  private final Clock clock;
  private final long openedNanos;
  private final List<String> fetches = new ArrayList<>(); // remote filters
  private Map<Long, Known> byTopic = new HashMap<>(); // by the checksum of the local topic
  private long awaitedNanos; // when a fetch began, or a fetched or queued message arrived
  private boolean isLastFetchSent;
  private volatile boolean isOver;

  /// @param identifier a subscription identifier that the previous connection has not used
  FetchedCopies(int identifier, Clock clock) {
    this.identifier = identifier;
    this.clock = clock;
    openedNanos = clock.nanos();
  }

  /// Adds a retained message of this broker.
  ///
  /// @return false if there is no room for it
  synchronized boolean addStored(String topic, byte[] payload) {
    if (byTopic.size() == Crossed.TOPICS_MAX) {
      return false;
    }
    known(topic).payload = Crossed.checksum(payload);
    return true;
  }

  private Known known(String topic) {
    Long key = Crossed.checksum(topic);
    return byTopic.size() < Crossed.TOPICS_MAX
        ? byTopic.computeIfAbsent(key, unused -> new Known())
        : byTopic.getOrDefault(key, new Known());
  }

  /// Must be called before the SUBSCRIBE is sent.
  ///
  /// @return the properties of that packet
  synchronized Properties onFetch(String filter) {
    if (!isOver) {
      fetches.add(filter);
      awaitedNanos = clock.nanos();
    }
    return identifier == NO_IDENTIFIER
        ? Properties.NONE
        : Properties.builder().add(Property.SUBSCRIPTION_IDENTIFIER, identifier).build();
  }

  synchronized void onRefused(String filter) {
    fetches.remove(filter);
  }

  /// Must be called for each message that arrives.
  ///
  /// @param topic the message's topic on this broker
  boolean isCopy(String topic, Packet.Publish message) {
    return !isOver && isAwaitedCopy(topic, message);
  }

  private synchronized boolean isAwaitedCopy(String topic, Packet.Publish message) {
    if (message.qos() > 0 && (identifier == NO_IDENTIFIER || !hasIdentifier(message))) {
      awaitedNanos = clock.nanos(); // it may belong to a backlog that precedes the fetched messages
    }
    if (isOver || !message.retain()) {
      return false;
    }
    Known known = known(topic);
    long before = known.payload;
    known.payload = Crossed.checksum(message.payload());
    long expected =
        fetches.stream().filter(filter -> Topics.matches(filter, message.topic())).count();
    if (known.fetched >= expected || !hasIdentifier(message)) {
      return false;
    }
    known.fetched++;
    awaitedNanos = clock.nanos();
    return known.payload == before;
  }

  private boolean hasIdentifier(Packet.Publish message) {
    return identifier == NO_IDENTIFIER
        || message.properties().entries().stream()
            .anyMatch(
                entry ->
                    entry.property() == Property.SUBSCRIPTION_IDENTIFIER
                        && ((Number) entry.value()).intValue() == identifier);
  }

  synchronized void onLastFetch() {
    isLastFetchSent = true;
  }

  synchronized void tick() {
    long now = clock.nanos();
    if (now - openedNanos > KEPT_NANOS || (isLastFetchSent && now - awaitedNanos > QUIET_NANOS)) {
      isOver = true;
      byTopic = Map.of();
    }
  }
}
