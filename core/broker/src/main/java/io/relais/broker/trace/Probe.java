package io.relais.broker.trace;

import io.relais.broker.trace.TimelineEntry.Direction;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.Packet;
import io.relais.protocol.PacketDecoder;
import io.relais.protocol.PacketEncoder;
import io.relais.protocol.PacketText;
import io.relais.protocol.PacketType;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.PublishView;
import io.relais.protocol.Sender;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Records the packets of a connection that an operator is tracing with a [Watch]. Other
/// connections have no probe.
///
/// Owner: the connection's loop. Limits: decodes one packet at a time, and copies only as much of
/// the payload as the operators have requested. Large outgoing payloads bypass the connection's
/// output buffer, so they are not recorded.
public final class Probe {
  private final Timeline timeline;
  private final String clientId;
  private final @Nullable String username;
  private final String address;
  private final ProtocolVersion version;
  private final Watch[] watches;
  private final int payloadBytesMax;

  public Probe(
      Timeline timeline,
      String clientId,
      @Nullable String username,
      String address,
      ProtocolVersion version,
      Watch[] watches) {
    this.timeline = timeline;
    this.clientId = clientId;
    this.username = username;
    this.address = address;
    this.version = version;
    this.watches = watches;
    this.payloadBytesMax = Arrays.stream(watches).mapToInt(Watch::payloadBytesMax).max().orElse(0);
  }

  /// Records a packet from the client, before it is handled.
  public void received(byte[] array, int at, int end) {
    read(Direction.IN, Sender.CLIENT, array, at, end, end - at);
  }

  /// Records packets that are about to be sent. The last packet may lack its payload, because a
  /// large payload is sent separately.
  public void sent(byte[] array, int end) {
    int at = 0;
    while (at < end) {
      int length = PacketDecoder.frameLengthTrusted(array, at);
      int until = Math.min(end, at + length);
      read(Direction.OUT, Sender.SERVER, array, at, until, length);
      at = until;
    }
  }

  /// @param length the length of the whole packet, even if the end of its payload is missing from
  ///   the array
  private void read(Direction direction, Sender sender, byte[] array, int at, int end, int length) {
    PacketType type = PacketType.of(array[at] >> 4 & 15);
    try {
      if (type == PacketType.PUBLISH) {
        publish(direction, sender, array, at, end, length);
        return;
      }
      Packet packet = PacketDecoder.decode(version, sender, array, at, end);
      String text = PacketText.describe(packet, version, Timeline.TEXT_CHARS_MAX);
      report(direction, type, length, Timeline.packetId(packet), null, text, null);
    } catch (MalformedPacket e) {
      // The connection will find the same error and handle it.
      String text = type + " malformed: " + e.getMessage();
      report(direction, type, length, 0, null, text, null);
    }
  }

  private void publish(
      Direction direction, Sender sender, byte[] array, int at, int end, int length)
      throws MalformedPacket {
    var view = new PublishView();
    boolean whole = end - at == length;
    if (whole) {
      PacketDecoder.publish(version, sender, array, at, end, view);
    } else {
      byte[] head = shortened(array, at, end);
      PacketDecoder.publish(version, sender, head, 0, head.length, view);
    }
    view.checkTopic();
    int availableBytes = view.end() - view.payloadStart();
    int payloadBytes = whole ? availableBytes : availableBytes + length - (end - at);
    String topic = view.topicStart() == view.topicEnd() ? null : view.topic();
    int copied = Math.min(payloadBytesMax, availableBytes);
    byte[] payload =
        payloadBytesMax == 0 || !whole && availableBytes == 0
            ? null
            : Arrays.copyOfRange(view.array(), view.payloadStart(), view.payloadStart() + copied);
    String text = PacketText.describe(view, payloadBytes, Timeline.TEXT_CHARS_MAX);
    report(direction, PacketType.PUBLISH, length, view.packetId(), topic, text, payload);
  }

  /// Returns a copy of the available part of a packet, with the Remaining Length adjusted to match.
  private static byte[] shortened(byte[] array, int at, int end) {
    int body = at + 1;
    while (array[body] < 0) {
      body++;
    }
    body++;
    int remaining = end - body;
    int head = 1 + PacketEncoder.variableSize(remaining);
    byte[] truncated = new byte[head + remaining];
    truncated[0] = array[at];
    int after = PacketEncoder.writeVariable(truncated, 1, remaining);
    System.arraycopy(array, body, truncated, after, remaining);
    return truncated;
  }

  private void report(
      Direction direction,
      PacketType type,
      int bytes,
      int packetId,
      @Nullable String topic,
      String text,
      byte @Nullable [] payload) {
    var entry =
        new TimelineEntry(
            timeline.micros(),
            timeline.loop(),
            clientId,
            username,
            address,
            direction,
            type,
            bytes,
            packetId,
            topic,
            text,
            payload);
    if (!Timeline.isControl(type)) {
      // skip packets such as CONNECT and SUBSCRIBE, which the timeline already records for all
      // clients
      timeline.watched(entry);
    }
    report(entry);
  }

  public void report(TimelineEntry entry) {
    for (Watch watch : watches) {
      watch.told().accept(entry);
    }
  }
}
