package io.relais.plugins.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.protocol.Packet;
import io.relais.runtime.Clock;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;

/// Tracks the messages that a bridge forwards in one direction, from the time it connects until the
/// queued and retained messages have been forwarded.
///
/// Owner: its lock. Limits: remembers at most [#TOPICS_MAX] retained topics, as checksums.
final class Crossed {
  static final int TOPICS_MAX = 200_000;

  private final Set<Long> retained = new HashSet<>();
  private final Clock clock;
  private boolean isOver;
  private long stored; // number of forwarded QoS 1 and 2 messages
  private long lastNanos;
  private long freshNanos; // when a retained message last arrived on a new topic

  Crossed(Clock clock) {
    this.clock = clock;
    restart();
  }

  /// @param topic the topic name on the remote broker
  synchronized void add(String topic, Packet.Publish message) {
    if (isOver) {
      return;
    }
    lastNanos = clock.nanos();
    stored += Math.min(1, message.qos());
    if (message.retain() && retained.size() < TOPICS_MAX && retained.add(checksum(topic))) {
      freshNanos = lastNanos;
    }
  }

  static long checksum(String topic) {
    return checksum(topic.getBytes(UTF_8));
  }

  static long checksum(byte[] bytes) {
    var crc = new CRC32C();
    crc.update(bytes);
    return crc.getValue() << 32 | Integer.toUnsignedLong(Arrays.hashCode(bytes));
  }

  /// Whether the sending broker's backlog and retained messages have all been forwarded, even if
  /// live messages keep arriving.
  ///
  /// @param backlog how many messages were queued for the bridge. Fewer may arrive, because
  ///   messages can expire
  /// @param isIdle whether flow control lets the broker send more, so that silence means that it
  ///   has nothing left
  synchronized boolean hasCaughtUp(long backlog, boolean isIdle, long quietMillis) {
    long now = clock.nanos();
    long quiet = TimeUnit.MILLISECONDS.toNanos(quietMillis);
    if (!isIdle && lastNanos == freshNanos) {
      restart();
    }
    return stored >= backlog ? now - freshNanos > quiet : isIdle && now - lastNanos > 4 * quiet;
  }

  /// Restarts the period of silence that [#hasCaughtUp] waits for, because more retained messages
  /// are about to arrive.
  synchronized void restart() {
    lastNanos = clock.nanos();
    freshNanos = lastNanos;
  }

  synchronized Set<Long> retainedTopics() {
    return Set.copyOf(retained);
  }

  synchronized void end() {
    isOver = true;
    retained.clear();
  }
}
