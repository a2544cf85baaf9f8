package io.relais.systemtests.machines;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.PacketType;
import io.relais.protocol.Properties;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.testkit.Connecting;
import io.relais.testkit.Link;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.Wire;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/// A subscriber that checks each payload as it arrives, without storing it.
///
/// Owner: one thread at a time. Any thread may call [#received], [#readBytes] and [#addMessagesTo].
final class Subscriber {
  private static final int PART_BYTES = 16 * 1024;

  /// How often to ping while reading. A ping during a large message reveals whether the node
  /// wrongly inserts PINGRESP into that message.
  private static final int PING_INTERVAL_BYTES = 300_000;

  /// The approximate time that a slow subscriber takes to read all its messages.
  private static final int SLOW_SECONDS = 4;

  private final int index;
  private final Workload workload;
  private final Payloads payloads;
  private final ProtocolVersion version;
  private final byte[] part = new byte[PART_BYTES];
  private final BitSet messages = new BitSet();
  private final int[] lastByPublisher;
  private final AtomicInteger received = new AtomicInteger();
  private final AtomicLong readBytes = new AtomicLong();
  private DataInputStream in = new DataInputStream(InputStream.nullInputStream());
  private OutputStream out = OutputStream.nullOutputStream();
  private long bytesSincePing;
  private long readyNanos;

  Subscriber(int index, Workload workload, Payloads payloads) {
    this.index = index;
    this.workload = workload;
    this.payloads = payloads;
    this.version = workload.subscribers().version();
    this.lastByPublisher = new int[workload.messages().publishers()];
  }

  int index() {
    return index;
  }

  boolean isStalled() {
    return index < workload.subscribers().stalled();
  }

  private boolean isSlow() {
    return index >= workload.subscribers().count() - workload.subscribers().slow();
  }

  /// Returns the number of distinct messages received.
  int received() {
    return received.get();
  }

  long readBytes() {
    return readBytes.get();
  }

  void addMessagesTo(BitSet all) {
    synchronized (messages) {
      all.or(messages);
    }
  }

  /// @return false if the node cannot serve clients at the moment
  boolean connect(Link link) throws IOException {
    out = new BufferedOutputStream(link.out(), 1024);
    in = new DataInputStream(new Input(link.in()));
    Arrays.fill(lastByPublisher, -1);
    var options = new Connecting(version, "subscriber" + index).keepAlive(0);
    send((workload.subscribers().arePersistent() ? options.persistent() : options).packet());
    int first = in.readUnsignedByte();
    var connack = (Packet.Connack) Wire.decode(first, in.readNBytes(readVariable()), version);
    assertThat(connack.reason()).isIn(ReasonCode.SUCCESS, ReasonCode.SERVER_UNAVAILABLE);
    return connack.reason() == ReasonCode.SUCCESS;
  }

  void sendSubscribe() throws IOException {
    var subscription = MqttSocket.subscription(workload.filter(index), workload.messages().qos());
    send(new Packet.Subscribe(1, Properties.NONE, List.of(subscription)));
  }

  void awaitSuback() throws IOException {
    PacketType type;
    do {
      type = readPacket();
    } while (type != PacketType.SUBACK);
  }

  private void send(Packet packet) throws IOException {
    out.write(Wire.encode(packet, version));
    out.flush();
  }

  /// @throws IOException if the connection has ended
  PacketType readPacket() throws IOException {
    int first = in.readUnsignedByte();
    int length = readVariable();
    PacketType type = PacketType.of(first >> 4);
    if (type == PacketType.PUBLISH) {
      readPublish(first >> 1 & 3, length);
      return type;
    }
    switch (Wire.decode(first, in.readNBytes(length), version)) {
      case Packet.Pubrel pubrel -> acknowledge(PacketType.PUBCOMP, pubrel.packetId());
      case Packet.Suback suback ->
          assertThat(suback.reasons())
              .containsExactly(ReasonCode.granted(workload.messages().qos()));
      case Packet.Pingresp _ -> {}
      case Packet other -> throw new IOException("the node sent " + other);
    }
    return type;
  }

  private void readPublish(int qos, int length) throws IOException {
    String topic = new String(in.readNBytes(in.readUnsignedShort()), UTF_8);
    int message = Integer.parseInt(topic.substring(topic.lastIndexOf('/') + 1));
    int packetId = qos > 0 ? in.readUnsignedShort() : 0;
    int properties = length - 2 - topic.length() - (qos > 0 ? 2 : 0) - payloads.length();
    in.skipNBytes(properties);
    slowDown(0);
    for (int offset = 0; offset < payloads.length(); offset += PART_BYTES) {
      int bytes = Math.min(PART_BYTES, payloads.length() - offset);
      in.readFully(part, 0, bytes);
      if (!payloads.matches(message, offset, part, bytes)) {
        throw new AssertionError(
            "the payload of %s is wrong after byte %d".formatted(topic, offset));
      }
      onPart(bytes);
    }
    onMessage(message, qos);
    if (qos > 0) {
      acknowledge(qos == 1 ? PacketType.PUBACK : PacketType.PUBREC, packetId);
    }
  }

  private void onPart(int bytes) throws IOException {
    readBytes.addAndGet(bytes);
    bytesSincePing += bytes;
    if (bytesSincePing > PING_INTERVAL_BYTES) {
      bytesSincePing = 0;
      send(new Packet.Pingreq());
    }
    slowDown(bytes);
  }

  /// Pauses a slow subscriber in proportion to the bytes that it has just read.
  ///
  /// @param bytes the number of payload bytes read, or 0 for a message header
  private void slowDown(int bytes) {
    if (isSlow()) {
      double total =
          (payloads.length() + 1.0) * workload.deliveries() / workload.subscribers().count();
      long now = System.nanoTime();
      long earliest = now - TimeUnit.MILLISECONDS.toNanos(10);
      readyNanos =
          (readyNanos == 0 ? now : Math.max(readyNanos, earliest))
              + (long) (TimeUnit.SECONDS.toNanos(SLOW_SECONDS) * Math.max(1, bytes) / total);
      if (readyNanos - now > TimeUnit.MILLISECONDS.toNanos(10)) {
        LockSupport.parkNanos(readyNanos - now);
      }
    }
  }

  private void onMessage(int message, int qos) {
    assertThat(qos).as("QoS").isEqualTo(workload.messages().qos());
    boolean isNew;
    synchronized (messages) {
      isNew = !messages.get(message);
      messages.set(message);
    }
    if (!isNew && qos == 1) { // duplicates are allowed at QoS 1
      return;
    }
    boolean isOrdered =
        workload.kind() != Workload.Kind.RETAINED && workload.kind() != Workload.Kind.SHARED;
    int publisher = message % lastByPublisher.length;
    if (isOrdered && message <= lastByPublisher[publisher]) {
      throw new AssertionError(
          "message %d came after %d of the same publisher"
              .formatted(message, lastByPublisher[publisher]));
    }
    lastByPublisher[publisher] = message;
    received.addAndGet(isNew ? 1 : 0);
  }

  private void acknowledge(PacketType type, int packetId) throws IOException {
    out.write(new byte[] {(byte) (type.number() << 4), 2, (byte) (packetId >> 8), (byte) packetId});
  }

  private int readVariable() throws IOException {
    int value = 0;
    for (int shift = 0; ; shift += 7) {
      int digit = in.readUnsignedByte();
      value |= (digit & 0x7F) << shift;
      if (digit < 0x80) {
        return value;
      }
    }
  }

  /// An input stream that flushes the buffered acknowledgements before it waits for more input.
  private final class Input extends BufferedInputStream {
    Input(InputStream socket) {
      super(socket);
    }

    @Override
    public synchronized int read() throws IOException {
      flushIfEmpty();
      return super.read();
    }

    @Override
    public synchronized int read(byte[] into, int offset, int length) throws IOException {
      flushIfEmpty();
      return super.read(into, offset, length);
    }

    private void flushIfEmpty() throws IOException {
      if (pos >= count) {
        out.flush();
      }
    }
  }
}
