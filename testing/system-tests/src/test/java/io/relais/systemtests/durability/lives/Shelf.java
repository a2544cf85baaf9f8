package io.relais.systemtests.durability.lives;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.ProtocolVersion;
import io.relais.systemtests.durability.History;
import io.relais.systemtests.durability.lives.Line.Leaving;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;

/// Checks the retained messages. Each topic must hold the last acknowledged message, or one that
/// was sent later.
///
/// Owner: the thread that runs [Lives].
final class Shelf {
  static final String PREFIX = "r/";

  private static final String FENCE = "fence";
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(60).toNanos();
  private static final byte[] NOTHING = new byte[0];

  private final Line line;
  private final Messages messages;

  Shelf(Node node, Messages messages, History history) {
    this.line = new Line("shelf", ProtocolVersion.MQTT_5, node, history);
    this.messages = messages;
  }

  /// Every fifth payload is empty, which deletes the retained message.
  static byte[] payload(Message message) {
    return message.number % 5 == 0 ? NOTHING : message.payload();
  }

  /// Publishes a retained marker message on the topic `fence`. [#check] subscribes to this topic
  /// last, so the marker's arrival shows that all other retained messages have been received.
  void begin() {
    line.connect(new Connecting(line.version, line.id));
    line.send(
        new Packet.Publish(false, 1, true, FENCE, 1, Properties.NONE, FENCE.getBytes(US_ASCII)));
    if (!(await() instanceof Packet.Puback)) {
      line.violation("the fence is not acknowledged");
    }
    line.leave(Leaving.GOODBYE);
  }

  /// Reads all retained messages and checks them against the expected values.
  void check() {
    long began = System.nanoTime();
    Map<String, byte[]> found = new HashMap<>();
    if (line.connect(new Connecting(line.version, line.id)) == null
        || line.request(subscribe(1, PREFIX + "#")) == null
        || line.request(subscribe(2, FENCE)) == null) {
      return;
    }
    while (!found.containsKey(FENCE)) {
      if (!(await() instanceof Packet.Publish message)) {
        if (line.isOpen()) {
          line.violation("the fence is not there");
        }
        return;
      }
      if (message.retain()) {
        found.put(message.topic(), message.payload());
      }
    }
    line.leave(Leaving.CLOSE);
    found.remove(FENCE);
    Map<String, Candidates> topics = candidates();
    found.keySet().forEach(topic -> topics.computeIfAbsent(topic, _ -> new Candidates()));
    topics.forEach(
        (topic, candidates) -> {
          byte[] actual = found.getOrDefault(topic, NOTHING);
          if (!candidates.allow(actual, began)) {
            line.violation(
                "on %s lies [%s], expected one of %s"
                    .formatted(topic, Message.name(actual), candidates));
          }
        });
  }

  /// Returns the topics that currently have a retained message that does not expire.
  Set<String> topics() {
    Set<String> topics = new TreeSet<>();
    candidates()
        .forEach(
            (topic, candidates) -> {
              if (candidates.areLasting()) {
                topics.add(topic);
              }
            });
    return topics;
  }

  private Map<String, Candidates> candidates() {
    Map<String, Candidates> topics = new TreeMap<>();
    for (Message message : messages.open()) {
      if (message.topic.startsWith(PREFIX)) {
        topics.computeIfAbsent(message.topic, _ -> new Candidates()).add(message);
      }
    }
    return topics;
  }

  /// The possible retained messages of one topic.
  private static final class Candidates {
    private final Map<Message, byte[]> payloads = new LinkedHashMap<>();
    private boolean mayBeEmpty = true;

    private void add(Message message) {
      switch (message.fate) {
        case MUST -> {
          payloads.clear();
          mayBeEmpty = false;
        }
        case NEVER -> {
          return;
        }
        case MAY -> {}
      }
      payloads.put(message, payload(message));
    }

    private boolean areLasting() {
      return !mayBeEmpty
          && payloads.entrySet().stream()
              .noneMatch(entry -> entry.getKey().expirySeconds > 0 || entry.getValue().length == 0);
    }

    private boolean allow(byte[] actual, long nanos) {
      if (actual.length == 0 && mayBeEmpty) {
        return true;
      }
      return payloads.entrySet().stream()
          .anyMatch(
              candidate ->
                  actual.length == 0 && candidate.getKey().mayBeExpired(System.nanoTime())
                      || Arrays.equals(actual, candidate.getValue())
                          && !candidate.getKey().isExpired(nanos));
    }

    @Override
    public String toString() {
      return payloads.keySet() + (mayBeEmpty ? " or nothing" : "");
    }
  }

  /// @return the next packet, or a placeholder PINGREQ if none arrived in time
  private Packet await() {
    long end = System.nanoTime() + TIMEOUT_NANOS;
    while (line.isOpen() && System.nanoTime() < end) {
      Packet packet = line.poll();
      if (packet != null) {
        return packet;
      }
      LockSupport.parkNanos(100_000);
    }
    return new Packet.Pingreq();
  }

  private static Packet subscribe(int packetId, String filter) {
    return new Packet.Subscribe(
        packetId, Properties.NONE, List.of(MqttSocket.subscription(filter, 0)));
  }
}
