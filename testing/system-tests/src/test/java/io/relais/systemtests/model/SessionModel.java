package io.relais.systemtests.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// A model of what a client may expect from one session. It tracks the subscriptions and, for every
/// message published while a matching subscription existed, whether the message must arrive and how
/// often it has arrived.
///
/// Messages must arrive at least once at QoS 1, exactly once at QoS 2, and at most once at QoS 0.
/// Messages with the same publisher, topic and QoS must first arrive in the order in which they
/// were published. No message may arrive unless it matches a subscription of this very session. A
/// message may or may not arrive if it was in flight when its subscription ended or, at QoS 0, when
/// the connection ended.
///
/// Owner: the thread that runs the random sequence of client actions.
final class SessionModel {
  /// @param number a sequence number that increases with each message from this publisher
  record Message(String publisher, int number, String topic, int qos) {
    String payload() {
      return publisher + " " + number;
    }
  }

  private static final class Expected {
    private final Message message;
    private final Set<Integer> levels = new HashSet<>();
    private boolean must;

    /// Whether a matching subscription has existed continuously since the message was first
    /// published.
    private boolean steady = true;

    private boolean mayRepeat;
    private int seen;

    Expected(Message message, int qos, boolean must) {
      this.message = message;
      levels.add(qos);
      this.must = must;
    }

    /// Whether the message survives the end of a connection, which is not the case at QoS 0.
    boolean isKept() {
      return !levels.contains(0);
    }
  }

  private final Map<String, Integer> subscriptions = new HashMap<>();
  private final Map<String, Expected> expected = new LinkedHashMap<>();
  private final Map<String, Integer> lastNumbers = new HashMap<>();

  /// Records that a SUBSCRIBE is about to be sent.
  ///
  /// @param adrift recently published messages, which the broker may process only after the
  ///   SUBSCRIBE
  void subscribing(String filter, int qos, List<Message> adrift) {
    subscriptions.put(filter, qos);
    for (Expected expectation : expected.values()) {
      if (matches(filter, expectation.message.topic)) {
        // The new QoS may also apply to messages that are already in flight.
        expectation.levels.add(Math.min(qos, expectation.message.qos));
      }
    }
    for (Message message : adrift) {
      if (!expected.containsKey(message.payload())) {
        published(message, false, true);
        Expected late = expected.get(message.payload());
        if (late != null) {
          late.steady = false;
        }
      }
    }
  }

  void unsubscribed(String filter) {
    subscriptions.remove(filter);
    for (Expected expectation : expected.values()) {
      if (matches(filter, expectation.message.topic)) {
        expectation.must = false;
        expectation.steady = false;
      }
    }
  }

  /// Records that a message is about to be published.
  ///
  /// @param sure whether the publisher will wait until the broker has confirmed the message
  /// @param connected whether this session's client is connected
  void published(Message message, boolean sure, boolean connected) {
    subscriptions.forEach(
        (filter, granted) -> {
          if (matches(filter, message.topic)) {
            int qos = Math.min(granted, message.qos);
            boolean must = sure && (qos > 0 || connected);
            expected.put(message.payload(), new Expected(message, qos, must));
          }
        });
  }

  /// Records that an unacknowledged message is about to be resent. A session that subscribed
  /// between the two attempts may receive the message, and a session that was subscribed for both
  /// must receive it.
  void publishedAgain(Message message, boolean connected) {
    Expected before = expected.get(message.payload());
    if (before == null) {
      published(message, false, connected);
      return;
    }
    // At QoS 1, the broker cannot recognize the second copy as a duplicate.
    before.mayRepeat = message.qos == 1;
    subscriptions.forEach(
        (filter, granted) -> {
          if (matches(filter, message.topic)) {
            before.must |= before.steady && before.isKept() && Math.min(granted, message.qos) > 0;
            before.levels.add(Math.min(granted, message.qos));
          }
        });
  }

  /// Records that the connection has ended while the session persists.
  void disconnected() {
    for (Expected expectation : expected.values()) {
      expectation.must &= expectation.isKept();
    }
  }

  /// Records and checks a received message. Not called for QoS 2 retransmissions that the client
  /// recognizes by their packet id.
  ///
  /// @param dup whether the message has the DUP flag and was received earlier in this session
  /// @return a description of the violation, or an empty string
  String arrived(String payload, String topic, int qos, boolean dup) {
    Expected expectation = expected.get(payload);
    if (expectation == null) {
      return "nobody asked for it in this session";
    }
    if (!expectation.message.topic.equals(topic)) {
      return "it was published to " + expectation.message.topic;
    }
    if (!expectation.levels.contains(qos)) {
      return "it should come at QoS " + expectation.levels;
    }
    expectation.seen++;
    if (expectation.seen > 1) {
      return expectation.mayRepeat || (qos == 1 && dup) ? "" : "it came before";
    }
    String line = expectation.message.publisher + " " + topic + " " + qos;
    Integer last = lastNumbers.put(line, expectation.message.number);
    return last == null || last < expectation.message.number
        ? ""
        : "number %d of the same publisher, topic and QoS came before it".formatted(last);
  }

  /// Returns the messages that should have arrived but have not.
  List<String> missing() {
    List<String> missing = new ArrayList<>();
    for (Expected expectation : expected.values()) {
      if (expectation.must && expectation.seen == 0) {
        missing.add(
            "\"%s\" on %s at QoS %s"
                .formatted(
                    expectation.message.payload(), expectation.message.topic, expectation.levels));
      }
    }
    return missing;
  }

  /// In this model, a filter is either a plain topic or ends in `/#`, and filters do not overlap.
  private static boolean matches(String filter, String topic) {
    return filter.endsWith("/#")
        ? topic.startsWith(filter.substring(0, filter.length() - 1))
        : filter.equals(topic);
  }
}
