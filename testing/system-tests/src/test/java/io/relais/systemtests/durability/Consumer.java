package io.relais.systemtests.durability;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A subscriber with a persistent session. It remembers everything it has received across broker
/// restarts, including its QoS 2 state, and checks the messages against the record of sent messages
/// ([Book]).
///
/// Owner: guarded by `this`; used by the connection's reader thread and the test's threads. Limits:
/// withholds at most as many acks as were set with [#withholdAcks].
final class Consumer {
  /// The prefix of topics whose messages are numbered and must arrive in order.
  static final String ORDERED = "c/";

  private static final class Received {
    private final BitSet numbers = new BitSet();

    /// Messages up to this number may have been sent before the subscription was established.
    private int from;
  }

  private final String id;
  private final ProtocolVersion version;
  private final List<String> filters;
  private final Book book;
  private final History history;
  private final Map<String, Received> ordered = new TreeMap<>();

  /// How often each message arrived, keyed by its topic and the first two words of its payload.
  /// Covers only the topics whose message order is not checked.
  private final Map<String, Integer> unorderedCounts = new HashMap<>();

  private final Map<String, Long> firstNanos = new HashMap<>();

  /// The message that each QoS 2 packet id identifies, between its PUBLISH and its PUBREL.
  private final Map<Integer, String> open = new HashMap<>();

  private final List<Packet> unsent = new ArrayList<>();
  private final List<Endpoint> abandoned = new ArrayList<>();
  private @Nullable Endpoint endpoint;
  private int connections;
  private boolean known;
  private boolean subscribed;
  private int maxWithheldAcks;

  Consumer(String id, ProtocolVersion version, List<String> filters, Book book, History history) {
    this.id = id;
    this.version = version;
    this.filters = filters;
    this.book = book;
    this.history = history;
  }

  String id() {
    return id;
  }

  /// Connects, and subscribes unless a SUBACK has already been received.
  boolean resume(InetSocketAddress to) {
    leave();
    int connection;
    synchronized (this) {
      connection = ++connections;
      unsent.clear();
    }
    Endpoint fresh = new Endpoint(id, history, to, version, packet -> onPacket(packet, connection));
    synchronized (this) {
      endpoint = fresh;
    }
    Packet.Connack connack = fresh.connect(new Connecting(version, id).persistent());
    if (connack == null) {
      return false;
    }
    synchronized (this) {
      if (known && !connack.sessionPresent()) {
        history.violation(
            id + ": the session of a subscriber is gone, its CONNACK was seen before");
        open.clear();
      }
      known = true;
      if (subscribed) {
        return true;
      }
    }
    Packet response =
        fresh.request(
            new Packet.Subscribe(
                1,
                Properties.NONE,
                filters.stream().map(filter -> MqttSocket.subscription(filter, 2)).toList()));
    if (!(response instanceof Packet.Suback suback)) {
      return false;
    }
    synchronized (this) {
      suback.reasons().stream()
          .filter(ReasonCode::isError)
          .forEach(reason -> history.violation(id + ": SUBSCRIBE is refused with " + reason));
      book.sent().forEach((topic, sent) -> received(topic).from = sent);
      subscribed = true;
    }
    return true;
  }

  private Received received(String topic) {
    return ordered.computeIfAbsent(topic, _ -> new Received());
  }

  /// Resets the connection without sending DISCONNECT, and waits until all received packets are
  /// handled.
  void leave() {
    Endpoint now;
    synchronized (this) {
      now = endpoint;
    }
    if (now != null) {
      now.cut();
      now.awaitEnd();
    }
  }

  /// Abandons the connection without closing it, like a device that was switched off. The server
  /// closes the connection when the client reconnects.
  synchronized void abandon() {
    if (endpoint != null) {
      abandoned.add(endpoint);
      endpoint = null;
      connections++;
    }
  }

  /// Waits until the server has closed all abandoned connections.
  void awaitAbandoned() {
    List<Endpoint> all;
    synchronized (this) {
      all = List.copyOf(abandoned);
      abandoned.clear();
    }
    all.forEach(Endpoint::awaitEnd);
  }

  /// Whether the consumer is connected and subscribed.
  synchronized boolean isSubscribed() {
    return subscribed && endpoint != null && endpoint.isOpen();
  }

  /// Withholds up to `upTo` acks from now on. A value of 0 sends all withheld acks and stops
  /// withholding.
  synchronized void withholdAcks(int upTo) {
    maxWithheldAcks = upTo;
    if (upTo == 0) {
      flush();
    }
  }

  private void flush() {
    Endpoint to = endpoint;
    if (to != null) {
      unsent.forEach(to::send);
    }
    unsent.clear();
  }

  private synchronized void onPacket(Packet packet, int connection) {
    if (connection != connections) {
      return; // the packet is from an abandoned connection
    }
    if (Endpoint.isEnd(packet)) {
      notifyAll();
      return;
    }
    switch (packet) {
      case Packet.Publish message -> onMessage(message);
      case Packet.Pubrel(int packetId, ReasonCode _, Properties _) -> {
        open.remove(packetId);
        acknowledge(new Packet.Pubcomp(packetId, ReasonCode.SUCCESS, Properties.NONE));
      }
      case Packet.Disconnect _ -> history.failure(id + ": the broker ends it with " + packet);
      default -> history.violation(id + ": unexpected " + packet);
    }
  }

  private void onMessage(Packet.Publish message) {
    String key = message.topic() + " " + Book.head(message.payload());
    if (message.qos() == 2) {
      String before = open.get(message.packetId());
      if (before == null) {
        open.put(message.packetId(), key);
        arrived(message);
      } else if (!before.equals(key)) {
        history.violation(
            "%s: packet id %d stood for [%s], which was not released, and now for [%s]"
                .formatted(id, message.packetId(), before, key));
      }
      acknowledge(new Packet.Pubrec(message.packetId(), ReasonCode.SUCCESS, Properties.NONE));
    } else {
      arrived(message);
      if (message.qos() == 1) {
        acknowledge(new Packet.Puback(message.packetId(), ReasonCode.SUCCESS, Properties.NONE));
      }
    }
    notifyAll();
  }

  private void acknowledge(Packet ack) {
    unsent.add(ack);
    if (unsent.size() > maxWithheldAcks) {
      flush();
    }
  }

  private void arrived(Packet.Publish message) {
    String topic = message.topic();
    if (!topic.startsWith(ORDERED)) {
      String key = topic + " " + Book.head(message.payload());
      unorderedCounts.merge(key, 1, Integer::sum);
      firstNanos.putIfAbsent(key, System.nanoTime());
      return;
    }
    String head = Book.head(message.payload());
    int number;
    try {
      number = Integer.parseInt(head.substring(head.indexOf(' ') + 1));
    } catch (NumberFormatException e) {
      history.violation(id + ": on " + topic + " came what nobody sent: " + head);
      return;
    }
    if (number > book.sent(topic)
        || !Arrays.equals(message.payload(), Book.payload(topic, number))) {
      history.violation(id + ": on " + topic + " came what nobody sent: " + head);
      return;
    }
    Received received = received(topic);
    BitSet numbers = received.numbers;
    if (!numbers.get(number)) {
      // The order is not checked for messages that were first sent before the subscription was
      // established, because they arrive only if their publisher resends them.
      if (subscribed && number > received.from && number < numbers.length() - 1) {
        history.violation(
            "%s: %s came first after #%d"
                .formatted(id, book.describe(topic, number), numbers.length() - 1));
      }
      numbers.set(number);
    } else if (message.qos() == 2) {
      history.violation(
          "%s: %s came a second time, at QoS 2".formatted(id, book.describe(topic, number)));
    }
  }

  /// Waits until all messages that were sent since the subscription was established have arrived.
  ///
  /// @return the messages that are still missing when the deadline passes or the connection ends
  synchronized List<String> missing(long untilNanos) {
    if (!subscribed) {
      return List.of();
    }
    while (true) {
      List<String> missing = new ArrayList<>();
      book.sent()
          .forEach(
              (topic, sent) -> {
                if (topic.startsWith(ORDERED)) {
                  Received received = received(topic);
                  for (int number = received.numbers.nextClearBit(received.from + 1);
                      number <= sent;
                      number = received.numbers.nextClearBit(number + 1)) {
                    missing.add(book.describe(topic, number));
                  }
                }
              });
      long millis = (untilNanos - System.nanoTime()) / 1_000_000;
      Endpoint now = endpoint;
      if (missing.isEmpty() || millis <= 0 || now == null || !now.isOpen()) {
        return missing;
      }
      try {
        wait(millis);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return missing;
      }
    }
  }

  /// Stops expecting the messages that are missing now, because they have already been reported as
  /// violations.
  synchronized void forgive() {
    book.sent()
        .forEach(
            (topic, sent) -> {
              if (topic.startsWith(ORDERED)) {
                received(topic).from = sent;
              }
            });
  }

  /// Returns how often a message has arrived. Works only for topics whose message order is not
  /// checked, which do not start with [#ORDERED].
  ///
  /// @param key the message's topic and the first two words of its payload
  synchronized int count(String key) {
    return unorderedCounts.getOrDefault(key, 0);
  }

  synchronized @Nullable Long firstNanos(String key) {
    return firstNanos.get(key);
  }

  /// Waits until a message has arrived. Works only for topics whose message order is not checked,
  /// which do not start with [#ORDERED].
  ///
  /// @param key the message's topic and the first two words of its payload
  synchronized boolean await(String key, long untilNanos) {
    while (count(key) == 0) {
      long millis = (untilNanos - System.nanoTime()) / 1_000_000;
      Endpoint now = endpoint;
      if (millis <= 0 || now == null || !now.isOpen()) {
        return false;
      }
      try {
        wait(millis);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return false;
      }
    }
    return true;
  }

  /// Sends a request on the current connection and waits for the response. Only one thread may do
  /// this at a time.
  @Nullable Packet request(Packet packet) {
    Endpoint now;
    synchronized (this) {
      now = endpoint;
    }
    return now == null ? null : now.request(packet);
  }
}
