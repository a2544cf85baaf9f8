package io.relais.systemtests.durability;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.testkit.Connecting;
import io.relais.testkit.InFlightMessages;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A client that publishes at QoS 1 and 2 and follows the protocol across broker restarts. After
/// reconnecting, it resends unacknowledged messages in their original order and with their original
/// packet ids, and sends PUBREL for messages that already have a PUBREC.
///
/// Owner: guarded by `this`; used by the endpoint's reader thread and the test's threads. Limits:
/// at most `WINDOW` messages in flight.
final class Producer {
  private static final int WINDOW = 8;

  private record Message(String topic, int number) {}

  private final String id;
  private final ProtocolVersion version;
  private final Book book;
  private final History history;
  private final InFlightMessages<Message> inFlight = new InFlightMessages<>();
  private @Nullable Endpoint endpoint;
  private boolean known;

  Producer(String id, ProtocolVersion version, Book book, History history) {
    this.id = id;
    this.version = version;
    this.book = book;
    this.history = history;
  }

  String id() {
    return id;
  }

  /// Connects and resends the messages that are still in flight.
  ///
  /// @return whether the connection was established
  boolean resume(InetSocketAddress to) {
    Endpoint before;
    synchronized (this) {
      before = endpoint;
    }
    if (before != null) {
      before.cut();
      before.awaitEnd();
    }
    Endpoint fresh = new Endpoint(id, history, to, version, this::onPacket);
    // Set the endpoint before CONNACK arrives, because acks may follow immediately.
    synchronized (this) {
      endpoint = fresh;
    }
    Packet.Connack connack = fresh.connect(new Connecting(version, id).persistent());
    if (connack == null) {
      return false;
    }
    synchronized (this) {
      if (known && !connack.sessionPresent()) {
        history.violation(id + ": the session of a publisher is gone, its CONNACK was seen before");
        // As the standard requires, discard the client's QoS 2 state along with the session.
        inFlight.forgetPubrecs();
      }
      known = true;
      inFlight.resend(_ -> {}, fresh::send);
    }
    return true;
  }

  /// Publishes the topic's next message as soon as fewer than `WINDOW` messages are in flight.
  ///
  /// @param prefix the string to prepend to the topic in the packet: empty, or `$delayed/SECONDS/`
  /// @return the message's number, or 0 if the connection ended before the message was sent
  int publish(String prefix, String topic, int qos, boolean retain, Payload payload) {
    synchronized (this) {
      Endpoint to = awaitInFlight(WINDOW - 1, Duration.ofSeconds(30));
      if (to == null) {
        return 0;
      }
      int number = book.send(topic);
      Packet.Publish publish =
          new Packet.Publish(
              false,
              qos,
              retain,
              prefix + topic,
              inFlight.nextPacketId(0xFFFF),
              Properties.NONE,
              payload.of(topic, number));
      // From now on, the message is resent until it is acknowledged, whatever happens to the
      // connection.
      inFlight.add(publish, new Message(topic, number));
      to.send(publish);
      return number;
    }
  }

  /// Generates the payload of a message.
  interface Payload {
    byte[] of(String topic, int number);
  }

  /// Waits until everything is acknowledged.
  boolean settle(Duration within) {
    synchronized (this) {
      return awaitInFlight(0, within) != null;
    }
  }

  /// @return the endpoint, or null if the connection ended or the wait timed out
  private synchronized @Nullable Endpoint awaitInFlight(int maxInFlight, Duration within) {
    long end = System.nanoTime() + within.toNanos();
    while (true) {
      Endpoint now = endpoint;
      if (now == null || !now.isOpen()) {
        return null;
      }
      if (inFlight.size() <= maxInFlight) {
        return now;
      }
      long left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
      if (left <= 0) {
        return null;
      }
      try {
        wait(left);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return null;
      }
    }
  }

  synchronized String inFlight() {
    return inFlight.messages().stream()
        .map(message -> book.describe(message.topic, message.number))
        .collect(Collectors.joining(", "));
  }

  private synchronized void onPacket(Packet packet) {
    if (Endpoint.isEnd(packet)) {
      notifyAll();
    } else if (packet instanceof Packet.Disconnect) {
      history.failure(id + ": the broker ends it with " + packet);
    } else if (inFlight.acknowledge(packet, this::onResult, this::send)) {
      notifyAll();
    } else {
      history.violation(id + ": unexpected " + packet);
    }
  }

  private void onResult(Message message, ReasonCode reason) {
    if (reason.isError()) {
      history.violation(
          "%s: %s #%d is refused with %s".formatted(id, message.topic, message.number, reason));
    } else {
      book.acknowledged(message.topic, message.number);
    }
  }

  private void send(Packet packet) {
    if (endpoint != null) {
      endpoint.send(packet);
    }
  }

  void cut() {
    Endpoint now;
    synchronized (this) {
      now = endpoint;
    }
    if (now != null) {
      now.cut();
    }
  }
}
