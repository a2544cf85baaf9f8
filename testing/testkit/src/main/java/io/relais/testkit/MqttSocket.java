package io.relais.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.protocol.Packet;
import io.relais.protocol.PacketText;
import io.relais.protocol.PacketType;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// An MQTT client for tests. It can send any bytes, and does nothing on its own: it sends no pings
/// or acknowledgements, and does not reconnect.
///
/// - `send...` methods only write.
/// - `expect...` methods read the next packet, and fail if it is a different one.
/// - `connect`, `subscribe`, `publish`, `receive` and similar methods perform a whole exchange.
///   Other packets that arrive in the meantime are kept for the next `expect...`.
///
/// If a method fails, the error shows the conversation so far.
///
/// Owner: the thread of a test. A virtual thread reads from the socket. Limits: methods wait for up
/// to 5 seconds, unless [#timeout] changes that. The socket stops reading when 200,000 packets are
/// waiting.
public final class MqttSocket implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int UNREAD_MAX = 200_000;
  private static final int TRACE_MAX = 60;
  private static final AtomicInteger FENCES = new AtomicInteger();

  /// An event that the reader thread has received from the socket.
  private sealed interface Event {}

  /// @param body everything after the fixed header
  private record Frame(int firstByte, byte[] body) implements Event {}

  /// @param clean whether the connection was closed or reset, as opposed to ending in the middle of
  ///   a packet or with another error
  /// @param how a description for error messages
  private record Closed(boolean clean, String how) implements Event {}

  private final String name;
  private final Link link;
  private final ProtocolVersion version;
  private final BlockingQueue<Event> events = new LinkedBlockingQueue<>(UNREAD_MAX);
  private final Deque<Packet> deferred = new ArrayDeque<>();
  private final List<String> trace = new ArrayList<>();
  private Duration timeout = TIMEOUT;
  private @Nullable Closed closed;
  private boolean accepted;
  private long maximumPacketSize = Long.MAX_VALUE;
  private int lastPacketId;

  /// @param name the name in the printed conversation
  /// @param version the MQTT version of the connection
  public MqttSocket(String name, Link link, ProtocolVersion version) {
    this.name = name;
    this.link = link;
    this.version = version;
    Thread.ofVirtual().name("reader of " + name).start(this::read);
  }

  private void read() {
    Event last;
    try {
      while (true) {
        int firstByte = link.in().read();
        if (firstByte < 0) {
          last = new Closed(true, "closed");
          break;
        }
        events.put(new Frame(firstByte, body(link.in())));
      }
    } catch (EOFException e) {
      last = new Closed(false, "closed amid a packet: " + e.getMessage());
    } catch (IOException e) {
      String message = String.valueOf(e.getMessage());
      boolean reset =
          message.contains("reset")
              || message.contains("Broken pipe")
              || message.contains("closed");
      last = new Closed(reset, "closed: " + message);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      last = new Closed(false, "the reader was interrupted");
    }
    try {
      events.put(last);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static byte[] body(InputStream in) throws IOException {
    int length = 0;
    int shift = 0;
    int b;
    do {
      b = in.read();
      if (b < 0) {
        throw new EOFException("no Remaining Length");
      }
      if (shift > 21 || (b == 0 && shift > 0)) {
        throw new IOException(
            "the server's Remaining Length is overlong or not in its shortest form");
      }
      length |= (b & 0x7F) << shift;
      shift += 7;
    } while (b >= 0x80);
    byte[] body = in.readNBytes(length);
    if (body.length < length) {
      throw new EOFException(body.length + " of " + length + " bytes");
    }
    return body;
  }

  public String name() {
    return name;
  }

  public ProtocolVersion version() {
    return version;
  }

  /// Sets how long methods wait.
  public MqttSocket timeout(Duration timeout) {
    this.timeout = timeout;
    return this;
  }

  // Sending

  public MqttSocket send(Packet packet) {
    note("> " + PacketText.of(packet, version));
    if (packet instanceof Packet.Connect connect) {
      maximumPacketSize =
          connect.properties().longValue(Property.MAXIMUM_PACKET_SIZE, Long.MAX_VALUE);
    }
    return write(Wire.encode(packet, version));
  }

  public MqttSocket send(byte[] bytes) {
    note("> BYTES " + HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, 100)));
    return write(bytes);
  }

  /// @param hex hexadecimal digits, with optional spaces
  public MqttSocket send(String hex) {
    return send(Bytes.hex(hex));
  }

  /// Sends all packets with one write, so that the server may read them together.
  public MqttSocket sendTogether(Packet... packets) {
    Bytes all = new Bytes();
    for (Packet packet : packets) {
      note("> " + PacketText.of(packet, version));
      all.raw(Wire.encode(packet, version));
    }
    return write(all.toArray());
  }

  private MqttSocket write(byte[] bytes) {
    try {
      link.out().write(bytes);
      link.out().flush();
    } catch (IOException e) {
      // The server may close the connection while a test is still writing. Do not fail here,
      // because the test must still read what the server sent before closing.
      note("! writing failed: " + e.getMessage());
    }
    return this;
  }

  public MqttSocket sendConnect(String clientId, UnaryOperator<Connecting> customizer) {
    return send(customizer.apply(new Connecting(version, clientId)).packet());
  }

  public MqttSocket sendPublish(String topic, String payload, int qos, int packetId) {
    return send(publishing(topic, payload, qos, packetId));
  }

  /// Creates a PUBLISH without DUP, RETAIN and properties.
  public static Packet.Publish publishing(String topic, String payload, int qos, int packetId) {
    return new Packet.Publish(
        false, qos, false, topic, packetId, Properties.NONE, payload.getBytes(UTF_8));
  }

  public MqttSocket sendSubscribe(int packetId, String filter, int qos) {
    return send(
        new Packet.Subscribe(packetId, Properties.NONE, List.of(subscription(filter, qos))));
  }

  /// Creates a subscription with only a QoS.
  public static Packet.Subscription subscription(String filter, int qos) {
    return new Packet.Subscription(filter, qos, false, false, 0);
  }

  public MqttSocket sendPuback(int packetId) {
    return send(new Packet.Puback(packetId, ReasonCode.SUCCESS, Properties.NONE));
  }

  public MqttSocket sendPubrec(int packetId) {
    return send(new Packet.Pubrec(packetId, ReasonCode.SUCCESS, Properties.NONE));
  }

  public MqttSocket sendPubrel(int packetId) {
    return send(new Packet.Pubrel(packetId, ReasonCode.SUCCESS, Properties.NONE));
  }

  public MqttSocket sendPubcomp(int packetId) {
    return send(new Packet.Pubcomp(packetId, ReasonCode.SUCCESS, Properties.NONE));
  }

  public MqttSocket sendPing() {
    return send(new Packet.Pingreq());
  }

  // Expecting the next packet

  /// Returns the next packet.
  public Packet expectPacket() {
    return next("a packet", timeout);
  }

  /// Returns the next packet, or null if the server has closed the connection.
  public @Nullable Packet expectPacketOrClosed() {
    Packet waiting = deferred.poll();
    return waiting != null ? waiting : nextOrEnd("a packet or the end", timeout);
  }

  /// Returns the next packet, which must have this type.
  public <P extends Packet> P expect(Class<P> type) {
    return expect(type, timeout);
  }

  public <P extends Packet> P expect(Class<P> type, Duration within) {
    Packet packet = next("a " + type.getSimpleName(), within);
    if (!type.isInstance(packet)) {
      throw failure("expected a %s next".formatted(type.getSimpleName()));
    }
    return type.cast(packet);
  }

  public Packet.Publish expectPublish() {
    return expect(Packet.Publish.class);
  }

  /// The next packet must be an acknowledgement of this type, with this packet ID and a success
  /// reason code.
  public void expectAck(PacketType type, int packetId) {
    Packet packet = next(type + " id=" + packetId, timeout);
    boolean fits =
        switch (packet) {
          case Packet.Puback(int id, ReasonCode reason, Properties _) ->
              type == PacketType.PUBACK && id == packetId && !reason.isError();
          case Packet.Pubrec(int id, ReasonCode reason, Properties _) ->
              type == PacketType.PUBREC && id == packetId && !reason.isError();
          case Packet.Pubrel(int id, ReasonCode reason, Properties _) ->
              type == PacketType.PUBREL && id == packetId && !reason.isError();
          case Packet.Pubcomp(int id, ReasonCode reason, Properties _) ->
              type == PacketType.PUBCOMP && id == packetId && !reason.isError();
          case Packet.Suback(int id, Properties _, List<ReasonCode> _) ->
              type == PacketType.SUBACK && id == packetId;
          case Packet.Unsuback(int id, Properties _, List<ReasonCode> _) ->
              type == PacketType.UNSUBACK && id == packetId;
          default -> false;
        };
    if (!fits) {
      throw failure("expected %s id=%d next".formatted(type, packetId));
    }
  }

  /// The server must close the connection without sending anything.
  public void expectClosed() {
    expectClosed(timeout);
  }

  public void expectClosed(Duration within) {
    if (!deferred.isEmpty()) {
      throw failure(
          "expected the end, yet " + PacketText.of(deferred.element(), version) + " came");
    }
    Packet packet = nextOrEnd("the end of the connection", within);
    if (packet != null) {
      throw failure("expected the end of the connection and nothing before it");
    }
  }

  /// Expects the server to refuse the client and close the connection. Before closing, the server
  /// may send one packet with one of the given reasons: a CONNACK if it has not sent one yet, or
  /// otherwise a DISCONNECT (in 5.0 only; 3.x allows only the CONNACK).
  ///
  /// @return the reason, or null if the server only closed the connection
  public @Nullable ReasonCode expectRefused(ReasonCode... reasons) {
    return expectRefused(timeout, reasons);
  }

  public @Nullable ReasonCode expectRefused(Duration within, ReasonCode... reasons) {
    Packet packet = deferred.poll();
    if (packet == null) {
      packet = nextOrEnd("a refusal or the end", within);
    }
    if (packet == null) {
      return null;
    }
    ReasonCode reason =
        switch (packet) {
          case Packet.Connack(boolean _, ReasonCode given, Properties _) when !accepted -> given;
          case Packet.Disconnect(ReasonCode given, Properties _) when accepted -> given;
          default ->
              throw failure(
                  "expected the end, or before it "
                      + (accepted ? "a DISCONNECT" : "a CONNACK")
                      + " with one of "
                      + List.of(reasons));
        };
    if (!List.of(reasons).contains(reason)) {
      throw failure("expected one of the reasons " + List.of(reasons));
    }
    // [MQTT-3.2.2-7] [MQTT-3.14.4-1] [MQTT-3.14.4-2]
    expectClosed(within);
    return reason;
  }

  /// Waits for the next packet, and returns whether the server refused the client with this reason
  /// or closed the connection. Any packet other than DISCONNECT is left unread.
  public boolean isRefusedWith(ReasonCode reason) {
    Packet other = expectRefusedOr(reason);
    if (other != null) {
      deferred.addFirst(other);
    }
    return other == null;
  }

  /// Like [#expectRefused], but also accepts any other packet instead of the refusal. Use this
  /// where the standard lets the server choose between refusing the client and responding.
  ///
  /// @return the other packet, or null if the server closed the connection
  public @Nullable Packet expectRefusedOr(ReasonCode... reasons) {
    Packet packet = deferred.poll();
    if (packet == null) {
      packet = nextOrEnd("an answer or the end", timeout);
    }
    if (packet instanceof Packet.Disconnect) {
      deferred.addFirst(packet);
      expectRefused(reasons);
      return null;
    }
    return packet;
  }

  /// Sends a ping. The server must respond to it without sending anything else first.
  public void expectSilence() {
    sendPing();
    Packet packet = next("PINGRESP", timeout);
    if (!(packet instanceof Packet.Pingresp)) {
      throw failure("expected silence (only the answer to a ping)");
    }
  }

  /// Asserts that none of the messages that `publisher` has published so far arrive. The publisher
  /// sends a marker message with QoS 1, which must be the next message received. This works because
  /// messages from one connection to another stay in order. The in-flight windows of both clients
  /// must have a free slot.
  public void expectNothingFrom(MqttSocket publisher) {
    String fence = fence();
    int id = nextPacketId();
    sendSubscribe(id, fence, 1);
    expectAck(PacketType.SUBACK, id);
    publisher.publish(fence, "marker", 1);
    expectMarker(fence);
  }

  /// Asserts that no more retained messages arrive for the existing subscriptions. `publisher`
  /// retains a marker message and this client subscribes to it; the marker must be the next message
  /// received. This works because the server handles SUBSCRIBE packets in order. Waiting for SUBACK
  /// is not enough, because retained messages may arrive after it.
  public void expectNothingRetained(MqttSocket publisher) {
    String fence = fence();
    publisher.publishRetained(fence, "marker", 1);
    subscribe(fence, 1);
    expectMarker(fence);
    publisher.publishRetained(fence, "", 1);
  }

  private static String fence() {
    return "fence/" + FENCES.incrementAndGet() + "/" + System.nanoTime();
  }

  private void expectMarker(String fence) {
    Packet.Publish message = expectPublish();
    if (!message.topic().equals(fence)) {
      throw failure("expected nothing but the marker " + fence);
    }
    sendPuback(message.packetId());
    int id = nextPacketId();
    send(new Packet.Unsubscribe(id, Properties.NONE, List.of(fence)));
    expectAck(PacketType.UNSUBACK, id);
  }

  /// Asserts that nothing arrives during the given time. Use this only in tests that are about
  /// timing. Otherwise, [#expectSilence()] and [#expectNothingFrom(MqttSocket)] are faster and more
  /// reliable.
  public void expectNothingFor(Duration time) {
    if (!deferred.isEmpty()) {
      throw failure("expected nothing");
    }
    try {
      Event event = events.poll(time.toNanos(), TimeUnit.NANOSECONDS);
      if (event != null) {
        take(event);
        throw failure("expected nothing for " + time);
      }
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  // Whole exchanges

  /// Sends CONNECT, and waits for a successful CONNACK.
  public Packet.Connack connect(String clientId) {
    return connect(clientId, options -> options);
  }

  public Packet.Connack connect(String clientId, UnaryOperator<Connecting> customizer) {
    sendConnect(clientId, customizer);
    Packet.Connack connack = expect(Packet.Connack.class);
    if (connack.reason() != ReasonCode.SUCCESS) {
      throw failure("expected the CONNECT to be accepted");
    }
    return connack;
  }

  /// Subscribes to a filter. SUBACK must grant this QoS.
  public MqttSocket subscribe(String filter, int qos) {
    return subscribe(Properties.NONE, subscription(filter, qos));
  }

  /// Subscribes to filters. SUBACK must grant the requested QoS of each.
  public MqttSocket subscribe(Properties properties, Packet.Subscription... subscriptions) {
    List<ReasonCode> granted = suback(properties, subscriptions).reasons();
    for (int i = 0; i < subscriptions.length; i++) {
      if (granted.get(i) != ReasonCode.granted(subscriptions[i].qos())) {
        throw failure("expected all subscriptions to be granted");
      }
    }
    return this;
  }

  /// Subscribes to filters, and returns SUBACK.
  public Packet.Suback suback(Properties properties, Packet.Subscription... subscriptions) {
    int id = nextPacketId();
    send(new Packet.Subscribe(id, properties, List.of(subscriptions)));
    Packet.Suback suback = await(Packet.Suback.class);
    if (suback.packetId() != id || suback.reasons().size() != subscriptions.length) {
      throw failure("expected SUBACK id=%d with %d codes".formatted(id, subscriptions.length));
    }
    return suback;
  }

  public Packet.Unsuback unsubscribe(String... filters) {
    int id = nextPacketId();
    send(new Packet.Unsubscribe(id, Properties.NONE, List.of(filters)));
    Packet.Unsuback unsuback = await(Packet.Unsuback.class);
    if (unsuback.packetId() != id) {
      throw failure("expected UNSUBACK id=" + id);
    }
    return unsuback;
  }

  /// Publishes each number in a range with QoS 1, all in one write. A cluster then needs far fewer
  /// log entries than if the messages were published one at a time.
  public MqttSocket publishNumbers(String topic, int from, int below) {
    List<Packet.Publish> all =
        IntStream.range(from, below)
            .mapToObj(number -> publishing(topic, "" + number, 1, nextPacketId()))
            .toList();
    sendTogether(all.toArray(Packet[]::new));
    all.forEach(message -> expectAck(PacketType.PUBACK, message.packetId()));
    return this;
  }

  /// Publishes a message, and exchanges all acknowledgements of its QoS.
  public MqttSocket publish(String topic, String payload, int qos) {
    return publish(topic, payload, qos, false, Properties.NONE);
  }

  public MqttSocket publishRetained(String topic, String payload, int qos) {
    return publish(topic, payload, qos, true, Properties.NONE);
  }

  public MqttSocket publish(
      String topic, String payload, int qos, boolean retain, Properties properties) {
    int id = qos > 0 ? nextPacketId() : 0;
    send(new Packet.Publish(false, qos, retain, topic, id, properties, payload.getBytes(UTF_8)));
    if (qos == 1) {
      Packet.Puback ack = await(Packet.Puback.class);
      require(ack.packetId() == id && !ack.reason().isError(), "PUBACK id=" + id);
    } else if (qos == 2) {
      Packet.Pubrec received = await(Packet.Pubrec.class);
      require(received.packetId() == id && !received.reason().isError(), "PUBREC id=" + id);
      sendPubrel(id);
      Packet.Pubcomp complete = await(Packet.Pubcomp.class);
      require(complete.packetId() == id && !complete.reason().isError(), "PUBCOMP id=" + id);
    }
    return this;
  }

  /// Returns the next message, after exchanging all acknowledgements of its QoS.
  public Packet.Publish receive() {
    Packet.Publish message = await(Packet.Publish.class);
    int id = message.packetId();
    if (message.qos() == 1) {
      sendPuback(id);
    } else if (message.qos() == 2) {
      sendPubrec(id);
      require(await(Packet.Pubrel.class).packetId() == id, "PUBREL id=" + id);
      sendPubcomp(id);
    }
    return message;
  }

  /// The payload as text.
  public static String text(Packet.Publish message) {
    return new String(message.payload(), UTF_8);
  }

  /// Sends DISCONNECT, and waits until the server closes the connection.
  public void disconnect() {
    disconnect(ReasonCode.SUCCESS, Properties.NONE);
  }

  /// @param reason the reason code, which is not sent in 3.x
  public void disconnect(ReasonCode reason, Properties properties) {
    send(new Packet.Disconnect(reason, properties));
    expectClosed();
    close();
  }

  /// Waits for a packet of this type. Keeps earlier packets for later.
  private <P extends Packet> P await(Class<P> type) {
    for (var waiting = deferred.iterator(); waiting.hasNext(); ) {
      Packet packet = waiting.next();
      if (type.isInstance(packet)) {
        waiting.remove();
        return type.cast(packet);
      }
    }
    List<Packet> others = new ArrayList<>(deferred);
    deferred.clear();
    while (others.size() < UNREAD_MAX) {
      Packet packet = next("a " + type.getSimpleName(), timeout);
      if (type.isInstance(packet)) {
        deferred.addAll(others);
        return type.cast(packet);
      }
      others.add(packet);
    }
    throw failure("no " + type.getSimpleName() + " among " + UNREAD_MAX + " packets");
  }

  private void require(boolean success, String expected) {
    if (!success) {
      throw failure("expected " + expected);
    }
  }

  /// Returns the next packet ID, wrapping around to 1 after 65,535.
  public int nextPacketId() {
    lastPacketId = lastPacketId % 0xFFFF + 1;
    return lastPacketId;
  }

  // Closing

  /// Breaks the connection, like a network failure.
  public void cut() {
    note("> CUT");
    end(link.cut()::close);
  }

  /// Closes the connection without DISCONNECT.
  @Override
  public void close() {
    end(link.close()::close);
  }

  private interface Ending {
    void run() throws IOException;
  }

  private static void end(Ending action) {
    try {
      action.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  // Waiting

  private Packet next(String expected, Duration within) {
    Packet waiting = deferred.poll();
    if (waiting != null) {
      return waiting;
    }
    Packet packet = nextOrEnd(expected, within);
    if (packet == null) {
      throw failure("expected " + expected + ", but the connection ended");
    }
    return packet;
  }

  /// @return null if the server closed the connection
  private @Nullable Packet nextOrEnd(String expected, Duration within) {
    if (closed != null) {
      return null;
    }
    try {
      Event event = events.poll(within.toNanos(), TimeUnit.NANOSECONDS);
      if (event == null) {
        throw failure("expected " + expected + " within " + within + ", nothing came");
      }
      return take(event);
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private @Nullable Packet take(Event event) {
    return switch (event) {
      case Closed end -> {
        note("< " + end.how);
        closed = end;
        if (!end.clean) {
          throw failure("expected whole packets");
        }
        yield null;
      }
      case Frame(int firstByte, byte[] body) -> {
        Packet packet;
        try {
          packet = Wire.decode(firstByte, body, version);
        } catch (AssertionError e) {
          throw failure(String.valueOf(e.getMessage()));
        }
        note("< " + PacketText.of(packet, version));
        int size = new Bytes().variable(body.length).size() + 1 + body.length;
        if (size > maximumPacketSize) {
          // [MQTT-3.1.2-24]
          throw failure(size + " bytes are more than the client takes");
        }
        if (packet instanceof Packet.Connack(boolean _, ReasonCode reason, Properties _)) {
          // [MQTT-3.2.0-2]
          if (accepted) {
            throw failure("a second CONNACK");
          }
          accepted = reason == ReasonCode.SUCCESS;
        } else if (!accepted && !(packet instanceof Packet.Auth)) {
          // [MQTT-3.2.0-1] [v3:MQTT-3.2.0-1] [MQTT-3.14.0-1]
          throw failure("nothing but AUTH may come before CONNACK");
        }
        yield packet;
      }
    };
  }

  private AssertionError interrupted(InterruptedException e) {
    Thread.currentThread().interrupt();
    AssertionError failure = failure("the test was interrupted");
    failure.initCause(e);
    return failure;
  }

  private void note(String line) {
    if (trace.size() == TRACE_MAX) {
      trace.removeFirst();
    }
    trace.add(name + line);
  }

  /// The last 60 lines of the conversation.
  public String conversation() {
    return String.join("\n", trace);
  }

  AssertionError failure(String problem) {
    return new AssertionError(
        name + ": " + problem + "; the conversation so far:\n" + conversation());
  }
}
