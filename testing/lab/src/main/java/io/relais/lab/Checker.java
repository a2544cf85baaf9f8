package io.relais.lab;

import io.relais.lab.Violation.Rule;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Checks the events of a [History] for violations of the cluster's guarantees. The checker uses no
/// other input, so it gives the same result for a recorded file as during the run.
///
/// Owner: one thread at a time. Limits: stores a few bits per message, and the first [#KEPT_MAX]
/// violations of each kind.
public final class Checker {
  private static final int KEPT_MAX = 5;

  /// How long after the cluster has rejected a publish the checker assumes that it may still be
  /// rejecting publishes.
  private static final long REFUSING_MILLIS = 5_000;

  private static final class Topic {
    int sent;
    // must be delivered: acknowledged messages, and the wills of dead clients
    final BitSet owed = new BitSet();
    // Resent messages that may arrive out of order. The cluster may have refused the first attempt,
    // and the refusal may have been lost when the connection broke.
    final BitSet mayBeLate = new BitSet();
    BitSet due = new BitSet();
    final Map<String, BitSet> received = new HashMap<>();
    boolean isAckAwaited;
    boolean isReadAwaited;

    int lastOwed() {
      return Math.max(0, owed.length() - 1);
    }

    BitSet receivedBy(String receiver) {
      return received.computeIfAbsent(receiver, _ -> new BitSet());
    }
  }

  private final Map<String, Topic> topics = new TreeMap<>();

  /// The names of the subscribers and shared subscription groups.
  private final Set<String> receivers = new TreeSet<>();

  private final Map<String, Integer> connacks = new HashMap<>();

  /// For each subscriber with a clean session, the number of the last message that it received.
  private final Map<String, Integer> followed = new HashMap<>();

  /// For each client that reads retained messages, the number of the last message that was
  /// acknowledged before the client subscribed.
  private final Map<String, Integer> oldestAllowed = new HashMap<>();

  /// For each client, whether it already had a newer connection when it sent a request on an older
  /// one.
  private final Map<String, Boolean> usesOld = new HashMap<>();

  private final List<Violation> violations = new ArrayList<>();
  private final Map<Rule, Integer> counts = new EnumMap<>(Rule.class);
  private final Statistics statistics = new Statistics();
  private final Set<String> endangered = new TreeSet<>();
  private final BitSet points = new BitSet(); // acknowledged
  private BitSet duePoints = new BitSet();
  private boolean isPointAwaited;
  private boolean isDiskFull;
  private long refusesUntilMillis;
  private long millis;

  public void accept(Event event) {
    millis = event.millis();
    statistics.accept(event);
    String actor = event.who();
    int number = event.number();
    String text = event.text();
    switch (event.kind()) {
      case ROUND -> {
        endangered.clear();
        isDiskFull = text.contains(Fault.FULL_DISK.toString());
      }
      case ENDANGERED -> endangered.add(actor);
      case DUE -> {
        topics.forEach(Checker::makeDue);
        duePoints = BitSet.valueOf(points.toLongArray());
        isPointAwaited = !points.isEmpty();
      }
      case WRITTEN -> {
        points.set(number);
        isPointAwaited = false;
      }
      case STORED -> onStored(actor, Ranges.parse(text));
      case DEADLINE -> onDeadline();
      case STUCK -> violate(Rule.STUCK, 1, text);
      case STOPPED -> onStopped(actor, number, text);
      case ALARM -> {
        if (text.equals("replica-differs")) {
          violate(Rule.DIFFERS, 1, actor + " has raised the alarm replica-differs");
        }
      }
      case CONNECTED -> {
        if (connacks.merge(actor, 1, Integer::sum) > 1 && number == 0) {
          violate(Rule.SESSION, 1, text + " does not know the session of " + actor);
        }
      }
      case SUBSCRIBED -> receivers.add(receiver(actor));
      case SENT -> topic(text).sent = Math.max(topic(text).sent, number);
      case ACKED, DIED -> {
        topic(text).owed.set(number);
        topic(text).isAckAwaited = false;
      }
      case REFUSED -> refusesUntilMillis = millis + REFUSING_MILLIS;
      case REPEATED -> {
        if (isDiskFull || millis < refusesUntilMillis) {
          topic(text).mayBeLate.set(number);
        }
      }
      case RECEIVED -> onReceived(actor, text, number);
      case FOLLOWED -> onFollowed(actor, text, number);
      case READING -> oldestAllowed.put(actor, topic(text).lastOwed());
      case READ -> {
        topic(text).isReadAwaited = false;
        onRead(actor, text, number);
      }
      case MISSED -> onRead(actor, text, 0);
      case USING -> usesOld.put(actor, number < connacks.getOrDefault(actor, 0));
      case USED -> {
        if (usesOld.getOrDefault(actor, false)) {
          violate(
              Rule.OWNERS,
              1,
              "connection %d of %s used the session after a newer one had taken it over"
                  .formatted(number, actor));
        }
      }
      case GARBLED -> violate(Rule.GARBLED, 1, actor + " got " + text);
      case HEALED, NOTE -> {}
    }
  }

  private Topic topic(String name) {
    return topics.computeIfAbsent(name, _ -> new Topic());
  }

  private static String receiver(String actor) {
    return actor.split("/", 2)[0];
  }

  private void onReceived(String actor, String name, int number) {
    Topic topic = topic(name);
    String receiver = receiver(actor);
    BitSet received = topic.receivedBy(receiver);
    boolean isWill = name.equals(Topics.WILLS);
    if (number > topic.sent) {
      violate(
          Rule.GARBLED, 1, "%s got #%d of %s, which nobody sent".formatted(actor, number, name));
    } else if (received.get(number)) {
      if (Topics.qos(name) == 2) {
        violate(
            isWill ? Rule.WILL_TWICE : Rule.TWICE,
            1,
            "%s got #%d of %s again".formatted(receiver, number, name));
      }
    } else if (number < received.length()
        && !isWill
        && receiver.equals(actor)
        && !topic.mayBeLate.get(number)) {
      violate(
          Rule.ORDER,
          1,
          "%s got #%d of %s after #%d".formatted(actor, number, name, received.length() - 1));
    }
    received.set(number);
  }

  /// Checks that a subscriber with a clean session skips no message. MQTT allows a repeat of
  /// earlier messages if all later messages follow again, as in 1, 2, 3, 2, 3, 4.
  private void onFollowed(String actor, String name, int number) {
    int last = followed.getOrDefault(actor, 0);
    if (number > last + 1) {
      violate(
          Rule.ORDER, 1, "%s got #%d of %s right after #%d".formatted(actor, number, name, last));
    }
    followed.put(actor, number);
  }

  /// Checks that a retained message is not stale.
  ///
  /// @param number the number of the message, or 0 if the reader got none
  private void onRead(String actor, String name, int number) {
    int oldest = oldestAllowed.getOrDefault(actor, 0);
    if (number < oldest && !topic(name).mayBeLate.get(number)) {
      violate(
          Rule.STALE,
          1,
          "%s got %s of %s, but #%d was acknowledged before it subscribed"
              .formatted(actor, number == 0 ? "nothing" : "#" + number, name, oldest));
    }
  }

  /// Checks whether a node was allowed to exit. An exit is allowed if an injected fault can cause
  /// it, or if the node is so far behind that it must copy another node's data. An exit because the
  /// node's data differs from that of the other nodes is always a violation.
  private void onStopped(String node, int code, String lastLine) {
    boolean hasCause = endangered.contains(node) || lastLine.contains("so far behind");
    String detail = "%s ended with exit code %d: %s".formatted(node, code, lastLine);
    if (lastLine.contains("the data of this node differs")) {
      violate(Rule.DIFFERS, 1, detail);
    } else if (!hasCause) {
      violate(Rule.STOPPED, 1, detail);
    }
  }

  private void onStored(String node, BitSet stored) {
    BitSet lost = missingPoints(stored);
    if (!lost.isEmpty()) {
      violate(
          Rule.POINTS_LOST,
          lost.cardinality(),
          "%s lacks %d points, first #%d".formatted(node, lost.cardinality(), lost.nextSetBit(0)));
    }
  }

  /// Returns the points that were acknowledged before the last `DUE` event, and are not in
  /// `stored`.
  BitSet missingPoints(BitSet stored) {
    BitSet missing = BitSet.valueOf(duePoints.toLongArray());
    missing.andNot(stored);
    return missing;
  }

  private static void makeDue(String name, Topic topic) {
    boolean isRetained = name.startsWith(Topics.RETAINED);
    topic.isAckAwaited = !name.equals(Topics.KEPT);
    topic.isReadAwaited = isRetained;
    if (!isRetained) {
      topic.due = BitSet.valueOf(topic.owed.toLongArray());
    }
  }

  private BitSet missing(Topic topic, String receiver) {
    BitSet missing = BitSet.valueOf(topic.due.toLongArray());
    missing.andNot(topic.receivedBy(receiver));
    return missing;
  }

  /// Returns the number of deliveries that are still missing. Counts only messages that were
  /// acknowledged before the cluster last recovered from faults (the last `DUE` event).
  long backlog() {
    return topics.values().stream()
        .mapToLong(
            topic ->
                receivers.stream()
                    .mapToLong(receiver -> missing(topic, receiver).cardinality())
                    .sum())
        .sum();
  }

  /// Whether the cluster is serving all publishers again, and has delivered all messages that it
  /// acknowledged before it last recovered from faults (the last `DUE` event).
  public boolean isSettled() {
    return backlog() == 0
        && !isPointAwaited
        && topics.values().stream().noneMatch(topic -> topic.isAckAwaited || topic.isReadAwaited);
  }

  private void onDeadline() {
    if (isPointAwaited) {
      violate(Rule.STUCK, 1, "the cluster accepts no points");
    }
    topics.forEach(
        (name, topic) -> {
          if (topic.isAckAwaited) {
            violate(Rule.STUCK, 1, "the cluster accepts nothing on " + name);
          }
          if (topic.isReadAwaited) {
            violate(Rule.STALE, 1, "no new subscriber gets the retained message of " + name);
          }
          var lost = new BitSet();
          List<String> losers = new ArrayList<>();
          for (String receiver : receivers) {
            BitSet missing = missing(topic, receiver);
            if (!missing.isEmpty()) {
              lost.or(missing);
              losers.add(receiver);
            }
          }
          if (!lost.isEmpty()) {
            violate(
                name.equals(Topics.WILLS) ? Rule.WILL_MISSING : Rule.LOST,
                lost.cardinality(),
                "%s did not get %d of %s, first #%d"
                    .formatted(
                        String.join(", ", losers), lost.cardinality(), name, lost.nextSetBit(0)));
            topic.owed.andNot(lost); // so that each lost message is counted only once
          }
        });
  }

  private void violate(Rule rule, int count, String detail) {
    counts.merge(rule, count, Integer::sum);
    if (violations.stream().filter(violation -> violation.rule() == rule).count() < KEPT_MAX) {
      violations.add(new Violation(millis, rule, detail));
    }
  }

  /// Returns a copy of the set of message numbers that were acknowledged on a topic.
  public BitSet acknowledged(String name) {
    Topic topic = topics.get(name);
    return topic == null ? new BitSet() : BitSet.valueOf(topic.owed.toLongArray());
  }

  /// Returns the first [#KEPT_MAX] violations of each kind.
  public List<Violation> violations() {
    return List.copyOf(violations);
  }

  int count(Rule rule) {
    return counts.getOrDefault(rule, 0);
  }

  Statistics statistics() {
    return statistics;
  }
}
