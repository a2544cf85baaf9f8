package io.relais.plugins.bridge;

import io.relais.connectors.Remote;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.Packet;
import io.relais.protocol.PacketDecoder;
import io.relais.protocol.PacketEncoder;
import io.relais.protocol.PacketType;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.protocol.Sender;
import io.relais.runtime.Clock;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.Locale;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A bridge's connection to one of its two brokers.
///
/// Owner: one thread reads. Any thread may send. Sending never blocks, because the link has its own
/// writer thread; otherwise, two brokers could deadlock, each waiting for the other to read.
/// Limits: [#UNSENT_PACKETS_MAX] queued packets. Callers that send messages must also respect a
/// window or call [#awaitRoom].
final class MqttLink implements Link, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MqttLink.class);
  private static final int UNSENT_PACKETS_MAX = 200_000;
  private static final int ROOM_BYTES = 4 << 20;
  private static final int PACKET_OVERHEAD_BYTES = 64;
  private static final int BUFFER_BYTES = 64 << 10;

  final String name;
  final ProtocolVersion version;

  private final Wire wire;
  private final Clock clock;

  private final int packetBytesMax;
  private final BlockingQueue<byte[]> unsent = new LinkedBlockingQueue<>(UNSENT_PACKETS_MAX);
  private final AtomicLong unsentBytes = new AtomicLong();
  private final BlockingQueue<Packet> responses = new ArrayBlockingQueue<>(1);
  private DataInputStream in = new DataInputStream(InputStream.nullInputStream());
  private Packet.Connack connack = new Packet.Connack(false, ReasonCode.SUCCESS, Properties.NONE);
  private long queuedPackets; // guarded by the lock
  // packets that the writer thread has taken from the queue
  private final AtomicLong takenPackets = new AtomicLong();
  private @Nullable Thread writer;
  private @Nullable Thread reader;
  private volatile @Nullable IOException failure;
  private volatile boolean jammed;
  private volatile boolean hasHungUp;
  private final AtomicLong pongs = new AtomicLong();

  /// Thrown when the broker has refused or closed the connection.
  static final class HangUpException extends IOException {
    final @Nullable ReasonCode reason;

    HangUpException(@Nullable ReasonCode reason, String message) {
      super(message);
      this.reason = reason;
    }
  }

  /// Receives PUBLISH packets and the packets that acknowledge them.
  interface Receiver {
    void accept(Packet packet) throws InterruptedException;

    /// Receives a PUBLISH that violates the standard. Mosquitto forwards such packets from any
    /// client, and resends them on every connection until they are acknowledged.
    default void onInvalid(int qos, int packetId, String reason) throws InterruptedException {}
  }

  /// Thrown for a malformed PUBLISH whose QoS and packet ID are still valid.
  private static final class InvalidMessageException extends IOException {
    final int qos;
    final int packetId;

    InvalidMessageException(int qos, int packetId, String reason) {
      super(reason);
      this.qos = qos;
      this.packetId = packetId;
    }
  }

  /// @param name the broker's name, for error messages
  /// @param packetBytesMax the size at which an incoming PUBLISH is truncated, so that its receiver
  ///   can reject it
  MqttLink(String name, Wire wire, ProtocolVersion version, int packetBytesMax, Clock clock) {
    this.clock = clock;
    this.name = name;
    this.wire = wire;
    this.version = version;
    this.packetBytesMax = packetBytesMax;
  }

  /// Sends CONNECT and waits for CONNACK.
  void open(Packet.Connect connect, int timeoutMillis) throws IOException {
    wire.setTimeout(timeoutMillis);
    in = new DataInputStream(new BufferedInputStream(wire.input(), BUFFER_BYTES));
    var out = new BufferedOutputStream(wire.output(), BUFFER_BYTES);
    out.write(encode(connect));
    out.flush();
    if (!(read() instanceof Packet.Connack response)) {
      throw new IOException("it did not respond with CONNACK");
    }
    if (response.reason().isError()) {
      throw new HangUpException(
          response.reason(),
          "it refused the connection: " + describe(response.reason(), response.properties()));
    }
    connack = response;
    int serverKeepAlive = limit(Property.SERVER_KEEP_ALIVE, 0);
    int keepAlive =
        serverKeepAlive == 0
            ? connect.keepAliveSeconds()
            : Math.min(serverKeepAlive, connect.keepAliveSeconds());
    wire.setTimeout(keepAlive * 1_000 + timeoutMillis);
    writer = start("writes", () -> write(out, TimeUnit.SECONDS.toNanos(keepAlive) / 2));
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public ProtocolVersion version() {
    return version;
  }

  Packet.Connack connack() {
    return connack;
  }

  @Override
  public int limit(Property property, int absent) {
    return connack.properties().intValue(property, absent);
  }

  static String describe(ReasonCode reason, Properties properties) {
    String detail = properties.string(Property.REASON_STRING);
    return reason.name().toLowerCase(Locale.ROOT).replace('_', ' ')
        + (detail == null ? "" : " (" + Remote.oneLine(detail) + ")");
  }

  private interface Work {
    void run() throws IOException, InterruptedException;
  }

  private Thread start(String role, Work work) {
    return Thread.ofPlatform()
        .daemon()
        .name(Thread.currentThread().getName() + "-" + role)
        .start(
            () -> {
              try {
                work.run();
              } catch (HangUpException | SocketException e) {
                onHangUp(String.valueOf(e.getMessage()));
              } catch (IOException e) {
                fail(String.valueOf(e.getMessage()));
              } catch (InterruptedException unused) {
                LOG.debug("The link to {} is closed", name);
              } finally {
                fail("an internal error occurred; see the log");
              }
            });
  }

  // ---- reading

  void listen(Receiver receiver) {
    reader =
        start(
            "reads",
            () -> {
              // Keep reading after the broker has closed the connection, because its last responses
              // may still be unread.
              while (failure == null || hasHungUp) {
                try {
                  pass(read(), receiver);
                } catch (InvalidMessageException e) {
                  receiver.onInvalid(e.qos, e.packetId, String.valueOf(e.getMessage()));
                }
              }
            });
  }

  private void pass(Packet packet, Receiver receiver) throws InterruptedException {
    switch (packet) {
      case Packet.Disconnect disconnect -> {
        String reason =
            "it ended the connection: " + describe(disconnect.reason(), disconnect.properties());
        if (concernsPacket(disconnect.reason())) {
          onHangUp(reason);
        } else {
          fail(reason);
        }
      }
      case Packet.Pingresp unused -> pongs.incrementAndGet();
      case Packet.Suback unused -> {
        if (!responses.offer(packet)) {
          fail("it sent an unexpected " + packet.type());
        }
      }
      case Packet.Unsuback unused -> {
        if (!responses.offer(packet)) {
          fail("it sent an unexpected " + packet.type());
        }
      }
      default -> receiver.accept(packet);
    }
  }

  private static boolean concernsPacket(ReasonCode reason) {
    return reason.mayStandIn(PacketType.PUBACK)
        ? reason.isError() && reason != ReasonCode.QUOTA_EXCEEDED
        : EnumSet.of(
                ReasonCode.MALFORMED_PACKET,
                ReasonCode.PROTOCOL_ERROR,
                ReasonCode.PACKET_TOO_LARGE,
                ReasonCode.RETAIN_NOT_SUPPORTED,
                ReasonCode.QOS_NOT_SUPPORTED,
                ReasonCode.TOPIC_FILTER_INVALID,
                ReasonCode.WILDCARD_SUBSCRIPTIONS_NOT_SUPPORTED)
            .contains(reason);
  }

  private Packet read() throws IOException {
    try {
      byte[] header = new byte[5];
      int headerBytes = 0;
      int length = 0;
      while (length == 0) {
        header[headerBytes++] = in.readByte();
        length = PacketDecoder.frameLength(version, header, 0, headerBytes, Integer.MAX_VALUE);
      }
      int keptBytes = Math.min(length - headerBytes, packetBytesMax);
      byte[] bytes = new byte[1 + PacketEncoder.variableSize(keptBytes) + keptBytes];
      bytes[0] = header[0];
      int body = PacketEncoder.writeVariable(bytes, 1, keptBytes);
      in.readFully(bytes, body, keptBytes);
      in.skipNBytes((long) length - headerBytes - keptBytes);
      return decode(bytes, body);
    } catch (EOFException | SocketException unused) {
      throw new HangUpException(null, "it closed the connection");
    } catch (SocketTimeoutException unused) {
      throw new IOException("it did not respond in time");
    } catch (MalformedPacket e) {
      throw new IOException(
          "it does not speak MQTT %s: %s".formatted(version.label(), e.getMessage()));
    }
  }

  private Packet decode(byte[] bytes, int body) throws MalformedPacket, InvalidMessageException {
    int type = bytes[0] >> 4 & 15;
    if (type == PacketType.CONNACK.number()
        && bytes.length >= body + 2
        && bytes[body + 1] == 1) { // MQTT 3's return code for an unsupported version
      return new Packet.Connack(false, ReasonCode.UNSUPPORTED_PROTOCOL_VERSION, Properties.NONE);
    }
    if ((type == PacketType.PUBACK.number() || type == PacketType.PUBREC.number())
        && bytes.length > body + 2
        && bytes[body + 2] < 0) {
      // Mosquitto refuses large messages with a reason code that the standard does not allow in a
      // PUBACK. Accept that code, or the message would block the bridge forever.
      ReasonCode reason = ReasonCode.of(bytes[body + 2] & 0xFF);
      if (reason != null && !reason.mayStandIn(PacketType.PUBACK)) {
        return new Packet.Puback(unsignedShort(bytes, body), reason, Properties.NONE);
      }
    }
    try {
      return PacketDecoder.decode(version, Sender.SERVER, bytes, 0, bytes.length);
    } catch (MalformedPacket e) {
      int qos = bytes[0] >> 1 & 3;
      int idAt = body + 2 + unsignedShort(bytes, body);
      int packetId = qos == 0 ? 0 : unsignedShort(bytes, idAt);
      if (type != PacketType.PUBLISH.number() || qos == 3 || qos > 0 && packetId == 0) {
        throw e;
      }
      throw new InvalidMessageException(
          qos, packetId, name + " sent an invalid message: " + e.getMessage());
    }
  }

  /// @return the value, or 0 if it lies beyond the end of the packet
  private static int unsignedShort(byte[] bytes, int at) {
    return at + 2 > bytes.length ? 0 : Short.toUnsignedInt(ByteBuffer.wrap(bytes).getShort(at));
  }

  /// Waits for the response to a SUBSCRIBE or UNSUBSCRIBE. Returns null on timeout.
  @Nullable Packet pollResponse(long millis) throws InterruptedException {
    return responses.poll(millis, TimeUnit.MILLISECONDS);
  }

  // ---- writing

  /// @return the packet's sequence number, for [#hasLeft]
  @Override
  public long send(Packet packet) {
    return queue(encode(packet));
  }

  private synchronized long queue(byte[] bytes) {
    unsentBytes.addAndGet((long) bytes.length + PACKET_OVERHEAD_BYTES);
    if (!unsent.offer(bytes)) {
      fail("it is not reading from the connection");
    }
    return ++queuedPackets;
  }

  /// Whether the writer has started to write the packet with this sequence number. Until then, the
  /// broker cannot have read the packet.
  @Override
  public boolean hasLeft(long number) {
    return number <= takenPackets.get();
  }

  /// Waits up to one second for room in the send queue. After a timeout, later calls return
  /// immediately until there is room again.
  @Override
  public boolean awaitRoom() throws InterruptedException {
    jammed = !awaitUnsent(ROOM_BYTES, jammed ? 0 : 1_000);
    return !jammed;
  }

  private boolean awaitUnsent(long bytesMax, int millis) throws InterruptedException {
    for (int i = 0; i < millis && unsentBytes.get() > bytesMax && failure == null; i++) {
      TimeUnit.MILLISECONDS.sleep(1);
    }
    return unsentBytes.get() <= bytesMax;
  }

  private byte[] encode(Packet packet) {
    byte[] bytes = new byte[PacketEncoder.size(packet, version)];
    PacketEncoder.write(packet, version, bytes, 0);
    return bytes;
  }

  /// Writes the queued packets. It sends pings even while it is busy, because QoS 0 messages get no
  /// response that would show that the broker is alive.
  private void write(OutputStream out, long pingNanos) throws IOException, InterruptedException {
    long dueNanos = clock.nanos() + pingNanos;
    while (failure == null) {
      if (clock.nanos() - dueNanos >= 0) {
        out.write(encode(new Packet.Pingreq()));
        out.flush();
        dueNanos = clock.nanos() + pingNanos;
      }
      byte[] bytes = unsent.poll(dueNanos - clock.nanos(), TimeUnit.NANOSECONDS);
      if (bytes != null) {
        takenPackets.incrementAndGet();
        out.write(bytes);
        if (unsent.isEmpty()) {
          out.flush();
        }
        unsentBytes.addAndGet(-((long) bytes.length + PACKET_OVERHEAD_BYTES));
      }
    }
  }

  // ---- closing

  /// Marks the link as failed. Only the first reason is kept.
  @Override
  public synchronized void fail(String reason) {
    if (failure == null) {
      failure = new IOException(name + ": " + reason);
    }
  }

  private synchronized void onHangUp(String reason) {
    if (failure == null) {
      hasHungUp = true;
      fail(reason);
    }
  }

  /// Whether the broker may have closed the connection because of something that it was sent. If
  /// so, this method waits for the broker's last responses to be read.
  boolean hasHungUp() throws InterruptedException {
    if (hasHungUp && reader != null) {
      reader.join(1_000);
    }
    return hasHungUp;
  }

  long pongs() {
    return pongs.get();
  }

  void check() throws IOException {
    IOException found = failure;
    if (found != null) {
      throw found;
    }
  }

  /// Sends DISCONNECT, and gives the broker one second to read the preceding packets.
  void disconnect() throws InterruptedException {
    send(new Packet.Disconnect(ReasonCode.SUCCESS, Properties.NONE));
    if (reader != null) {
      reader.join(1_000);
    }
  }

  @Override
  public void close() throws IOException {
    fail("the bridge closed the connection");
    if (writer != null) {
      writer.interrupt();
    }
    if (reader != null) {
      reader.interrupt();
    }
    wire.close();
  }
}
