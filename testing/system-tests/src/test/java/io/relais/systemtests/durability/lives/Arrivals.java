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

/// What came to a subscription, be it that of one session or of a shared group, and what must, may
/// or must not come yet.
///
/// Owner: the thread that runs the lives.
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

  /// @param prefix of the topics that are subscribed to
  /// @param isGroup its members take turns: there is no order
  /// @param dropsBehind so many later messages are in a full queue when one is dropped
  Arrivals(String name, String prefix, boolean isGroup, int dropsBehind, Messages messages) {
    this.name = name;
    this.prefix = prefix;
    this.isGroup = isGroup;
    this.dropsBehind = dropsBehind;
    this.messages = messages;
  }

  /// SUBACK has come.
  void subscribed() {
    sinceNanos = Math.min(sinceNanos, System.nanoTime());
  }

  /// The session is gone, or may be: nothing that was sent before the next SUBACK must come.
  void forget() {
    sinceNanos = Message.NOT_YET;
  }

  /// A message came that is no repetition of QoS 2 by its packet id.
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
    } else if (!packet.dup() && message.isOver(to.connectedNanos())) {
      problem = "which had expired before it connected";
    } else if (again && message.qos == 2) {
      problem = "a second time";
    } else if (!again && !isGroup && message.isOrdered) {
      int last = lastNumbers.merge(message.topic, message.number, Math::max);
      // Of what was sent again, the first copy may have been dropped, or may have expired.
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

  /// What was due by this time and is not here.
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
        if (message.mayBeOver(now) || mayBeDropped(message, now)) {
          excused.add(message.name());
        } else {
          missing.add(message);
        }
      }
    }
    return missing;
  }

  /// A full queue drops its oldest message that is not in flight. Of those behind it some may be
  /// dropped later, but never the last ones: so many come here, or expire.
  private boolean mayBeDropped(Message message, long now) {
    int behind = message.copies - 1;
    for (Message other : messages.open()) {
      if (other != message
          && other.topic.startsWith(prefix)
          && other.queuedNanos >= message.earliestNanos
          && (has(other) || other.mayBeOver(now))) {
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
