package io.relais.systemtests.durability.lives;

import io.relais.protocol.Packet;
import io.relais.systemtests.durability.lives.Message.Fate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Tracks the messages that have arrived on the subscription of one session or of a shared group,
/// and determines which messages must, may or must not still arrive.
///
/// Owner: the thread that runs [Lives].
final class Arrivals {
  private final String name;
  private final String prefix;
  private final boolean isGroup;
  private final int dropsBehind;
  private final Messages messages;
  private final Map<String, Integer> counts = new HashMap<>();
  private final Map<String, Integer> lastNumbers = new HashMap<>();
  private final Set<String> excused = new HashSet<>();
  private long sinceNanos = Message.NOT_YET;

  /// @param prefix the prefix of the subscribed topics
  /// @param isGroup whether this is a shared group. Its members take turns, so the order of
  ///   messages is not checked
  /// @param dropsBehind the minimum number of newer messages that must be queued behind a message
  ///   before a full queue may drop it
  Arrivals(String name, String prefix, boolean isGroup, int dropsBehind, Messages messages) {
    this.name = name;
    this.prefix = prefix;
    this.isGroup = isGroup;
    this.dropsBehind = dropsBehind;
    this.messages = messages;
  }

  /// Records that SUBACK has arrived.
  void subscribed() {
    sinceNanos = Math.min(sinceNanos, System.nanoTime());
  }

  /// Records that the session is gone, or may be. Messages sent before the next SUBACK are then no
  /// longer required to arrive.
  void forget() {
    sinceNanos = Message.NOT_YET;
  }

  /// Records and checks a received message. Not called for QoS 2 retransmissions that the client
  /// recognizes by their packet id.
  void arrived(Packet.Publish packet, Line to) {
    long now = System.nanoTime();
    String name = Message.name(packet.payload());
    Message message = messages.find(name);
    if (message == null
        || !message.topic.equals(packet.topic())
        || !Arrays.equals(message.payload(), packet.payload())) {
      to.violation("nobody sent %s on %s".formatted(name, packet.topic()));
      return;
    }
    message.queuedNanos = Math.min(message.queuedNanos, now);
    boolean again = counts.merge(name, 1, Integer::sum) > 1;
    String problem = "";
    if (!message.topic.startsWith(prefix) || packet.qos() != message.qos) {
      problem = "which it did not subscribe to at QoS " + packet.qos();
    } else if (message.fate == Fate.NEVER) {
      problem = "which must never come";
    } else if (now < message.earliestNanos - Message.CLOCK_NANOS) {
      problem = "which is not due yet";
    } else if (!packet.dup() && message.isExpired(to.connectedNanos())) {
      problem = "which had expired before it connected";
    } else if (again && message.qos == 2) {
      problem = "a second time";
    } else if (!again && !isGroup && message.isOrdered) {
      int last = lastNumbers.merge(message.topic, message.number, Math::max);
      // A resent message may arrive out of order if its first copy was dropped or expired. So check
      // the order only if this must be the first copy.
      boolean isFirstCopy =
          message.copies == 1 || dropsBehind > messages.count() && message.expirySeconds == 0;
      if (last > message.number && isFirstCopy && message.sentNanos > sinceNanos) {
        problem = "after number " + last;
      }
    }
    if (!problem.isEmpty()) {
      to.violation("got %s, %s".formatted(message, problem));
    }
  }

  boolean has(Message message) {
    return counts.containsKey(message.name());
  }

  /// Returns the messages that were due by the given time but have not arrived.
  List<Message> missing(long nanos) {
    long now = System.nanoTime();
    List<Message> missing = new ArrayList<>();
    for (Message message : messages.open()) {
      if (message.fate == Fate.MUST
          && message.dueNanos <= nanos
          && message.topic.startsWith(prefix)
          && message.sentNanos > sinceNanos
          && !has(message)
          && !excused.contains(message.name())) {
        if (message.mayBeExpired(now) || mayBeDropped(message, now)) {
          excused.add(message.name());
        } else {
          missing.add(message);
        }
      }
    }
    return missing;
  }

  /// Whether a full queue may have dropped the message. A full queue drops its oldest message that
  /// is not in flight, and always keeps its newest messages. A drop is therefore possible only if
  /// at least `dropsBehind` later messages have arrived or may have expired.
  private boolean mayBeDropped(Message message, long now) {
    int behind = message.copies - 1;
    for (Message other : messages.open()) {
      if (other != message
          && other.topic.startsWith(prefix)
          && other.queuedNanos >= message.earliestNanos
          && (has(other) || other.mayBeExpired(now))) {
        behind += other.qos == 1 ? other.copies : 1;
      }
    }
    return behind >= dropsBehind;
  }

  @Override
  public String toString() {
    return name;
  }
}
