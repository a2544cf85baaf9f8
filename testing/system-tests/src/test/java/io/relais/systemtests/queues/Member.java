package io.relais.systemtests.queues;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.testkit.BrokerUnderTest;
import io.relais.testkit.Connecting;
import io.relais.testkit.Link;
import io.relais.testkit.Wire;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A member of a shared subscription group that acknowledges and records every message it receives,
/// across any number of connections.
///
/// Owner: the test thread; each connection is read by a virtual thread. Limits: waits up to 10 s
/// for a response.
final class Member {
  private static final ProtocolVersion VERSION = ProtocolVersion.MQTT_5;

  /// A sentinel that is queued as a response when the connection has closed.
  private static final Packet END = new Packet.Disconnect(ReasonCode.SUCCESS, Properties.NONE);

  private final String id;
  private final boolean persistent;
  private final String filter;
  private final Deliveries deliveries;
  // QoS 2 packet IDs between PUBLISH and PUBREL
  private final Set<Integer> awaitingPubrel = new HashSet<>();
  private @Nullable Connection connection;

  Member(String id, boolean persistent, String filter, Deliveries deliveries) {
    this.id = id;
    this.persistent = persistent;
    this.filter = filter;
    this.deliveries = deliveries;
  }

  /// Opens a new connection, which takes over the session from the existing connection, if there is
  /// one.
  Member connect(BrokerUnderTest broker) {
    Connection before = connection;
    Connection fresh = new Connection(broker);
    var options = new Connecting(VERSION, id);
    Packet answer = fresh.request((persistent ? options.persistent() : options).packet());
    if (!(answer instanceof Packet.Connack connack) || connack.reason() != ReasonCode.SUCCESS) {
      throw new AssertionError(id + " is not let in: " + answer);
    }
    if (before != null) {
      before.awaitEnd();
    }
    if (!connack.sessionPresent()) {
      awaitingPubrel.clear();
    }
    connection = fresh;
    fresh.begin();
    return this;
  }

  Member subscribe(int qos) {
    Packet.Subscription subscription = new Packet.Subscription(filter, qos, false, false, 0);
    Packet answer =
        currentConnection()
            .request(new Packet.Subscribe(1, Properties.NONE, List.of(subscription)));
    if (!(answer instanceof Packet.Suback suback) || suback.reasons().getFirst().isError()) {
      throw new AssertionError(id + " is not subscribed: " + answer);
    }
    return this;
  }

  void unsubscribe() {
    Packet answer =
        currentConnection().request(new Packet.Unsubscribe(1, Properties.NONE, List.of(filter)));
    if (!(answer instanceof Packet.Unsuback)) {
      throw new AssertionError(id + " is not unsubscribed: " + answer);
    }
  }

  /// Drops the connection abruptly, as a network failure would.
  void cut() {
    currentConnection().close(true);
    currentConnection().awaitEnd();
    connection = null;
  }

  /// Disconnects and ends the session.
  void endSession() {
    Properties now = Properties.builder().add(Property.SESSION_EXPIRY_INTERVAL, 0L).build();
    currentConnection().send(new Packet.Disconnect(ReasonCode.SUCCESS, now));
    currentConnection().awaitEnd();
    connection = null;
  }

  /// Waits until the connection has closed after the broker has stopped.
  void awaitEnd() {
    currentConnection().awaitEnd();
    connection = null;
  }

  private Connection currentConnection() {
    if (connection == null) {
      throw new IllegalStateException(id + " is not connected");
    }
    return connection;
  }

  /// One network connection of this client.
  final class Connection {
    private final Link link;
    private final BlockingQueue<Packet> responses = new LinkedBlockingQueue<>();
    private final BlockingQueue<Packet> early = new LinkedBlockingQueue<>();
    private final Thread reader;
    private boolean started;
    private volatile boolean isOpen = true;

    Connection(BrokerUnderTest broker) {
      link = broker.link();
      reader = Thread.ofVirtual().name("reader of " + id).start(this::read);
    }

    boolean isOpen() {
      return isOpen;
    }

    /// Starts handling incoming packets. Called once the session's previous connection has
    /// processed all of its packets.
    synchronized void begin() {
      started = true;
      for (Packet packet; (packet = early.poll()) != null; ) {
        handle(packet);
      }
    }

    private void read() {
      try (DataInputStream in = new DataInputStream(new BufferedInputStream(link.in()))) {
        while (true) {
          take(Wire.read(in.readUnsignedByte(), in, VERSION));
        }
      } catch (IOException e) { // either side closed the connection
        isOpen = false;
        responses.add(END);
      }
    }

    private synchronized void take(Packet packet) {
      switch (packet) {
        case Packet.Connack _, Packet.Suback _, Packet.Unsuback _ -> responses.add(packet);
        default -> {
          if (started) {
            handle(packet);
          } else {
            early.add(packet);
          }
        }
      }
    }

    private void handle(Packet packet) {
      switch (packet) {
        case Packet.Publish publish -> {
          int packetId = publish.packetId();
          if (publish.qos() < 2 || awaitingPubrel.add(packetId)) {
            int number = Integer.parseInt(new String(publish.payload(), UTF_8).strip());
            deliveries.add(number, this, publish.qos());
          }
          if (publish.qos() == 1) {
            send(new Packet.Puback(packetId, ReasonCode.SUCCESS, Properties.NONE));
          } else if (publish.qos() == 2) {
            send(new Packet.Pubrec(packetId, ReasonCode.SUCCESS, Properties.NONE));
          }
        }
        case Packet.Pubrel pubrel -> {
          awaitingPubrel.remove(pubrel.packetId());
          send(new Packet.Pubcomp(pubrel.packetId(), ReasonCode.SUCCESS, Properties.NONE));
        }
        default -> {} // the DISCONNECT sent to a connection whose session was taken over
      }
    }

    private synchronized void send(Packet packet) {
      try {
        link.out().write(Wire.encode(packet, VERSION));
        link.out().flush();
      } catch (IOException e) { // the connection has closed, which the reader thread also detects
        isOpen = false;
      }
    }

    private @Nullable Packet request(Packet packet) {
      send(packet);
      try {
        return responses.poll(10, TimeUnit.SECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return null;
      }
    }

    private void close(boolean cut) {
      try {
        (cut ? link.cut() : link.close()).close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    private void awaitEnd() {
      try {
        if (!reader.join(Duration.ofSeconds(10))) {
          throw new AssertionError(id + ": the connection does not end");
        }
        close(false);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
