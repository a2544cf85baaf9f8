package io.relais.broker;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.embedded.EmbeddedChannel;
import io.relais.broker.access.Client;
import io.relais.broker.client.ConnectionControl;
import io.relais.broker.client.ConnectionTrace;
import io.relais.broker.client.PauseReason;
import io.relais.broker.connection.LoopParts;
import io.relais.broker.loop.Outbox;
import io.relais.broker.settings.AckLevel;
import io.relais.broker.trace.Watches;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.Packet;
import io.relais.protocol.PacketDecoder;
import io.relais.protocol.ReasonCode;
import io.relais.protocol.Sender;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// An MQTT connection without a socket. It has a real [Outbox], and records the calls that it
/// receives.
public final class FakeConnection implements ConnectionControl {
  public static final int PAYLOAD_BYTES_MAX = 100;

  /// Handles the packets that the client sent while reading was paused.
  public interface Input {
    void handle() throws MalformedPacket;
  }

  public @Nullable Input onNextResume;
  public final Set<PauseReason> pauses = EnumSet.noneOf(PauseReason.class);
  public @Nullable ReasonCode endedWith;

  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final Client client;
  private final Outbox outbox;
  private final ConnectionTrace trace;

  FakeConnection(LoopParts parts, Client client) {
    this.client = client;
    this.outbox = new Outbox(parts.loop(), parts.buffers(), channel);
    this.trace = new ConnectionTrace(parts.timeline(), new Watches(), outbox, client.address());
  }

  /// Returns the packets that were sent since the last call.
  List<Packet> takeSent() throws MalformedPacket {
    while (channel.runScheduledPendingTasks() >= 0 || channel.hasPendingTasks()) {
      channel.runPendingTasks(); // a large payload is written over several event loop iterations
    }
    var all = new ByteArrayOutputStream();
    for (ByteBuf buffer; (buffer = channel.readOutbound()) != null; ) {
      all.writeBytes(ByteBufUtil.getBytes(buffer));
      buffer.release();
    }
    byte[] bytes = all.toByteArray();
    List<Packet> packets = new ArrayList<>();
    for (int at = 0; at < bytes.length; ) {
      int end =
          at + PacketDecoder.frameLength(client.version(), bytes, at, bytes.length, bytes.length);
      packets.add(PacketDecoder.decode(client.version(), Sender.SERVER, bytes, at, end));
      at = end;
    }
    return packets;
  }

  /// Makes the socket refuse further output, or accept it again.
  public void setBlocked(boolean isBlocked) {
    channel.unsafe().outboundBuffer().setUserDefinedWritability(1, !isBlocked);
  }

  void close() {
    channel.finishAndReleaseAll();
  }

  @Override
  public Outbox outbox() {
    return outbox;
  }

  @Override
  public ConnectionTrace trace() {
    return trace;
  }

  @Override
  public AckLevel ackLevel() {
    return AckLevel.PERSISTED;
  }

  @Override
  public int payloadBytesMax() {
    return PAYLOAD_BYTES_MAX;
  }

  @Override
  public String payloadSetting() {
    return "limits.payload-bytes";
  }

  @Override
  public boolean admitHugePacket(int packetBytes, int heldBytes, int storedCopies) {
    return true;
  }

  @Override
  public boolean isOfBridge() {
    return false;
  }

  @Override
  public void send(Packet packet) {
    outbox.write(packet, client.version());
  }

  @Override
  public void pause(PauseReason reason) {
    pauses.add(reason);
  }

  @Override
  public void resume(PauseReason reason) {
    Input input = onNextResume;
    if (pauses.remove(reason) && input != null) {
      onNextResume = null;
      assertThatCode(input::handle).doesNotThrowAnyException();
    }
  }

  @Override
  public void endIfHandled() {}

  @Override
  public void disconnect(ReasonCode reason, String explanation) {
    endedWith = reason;
  }

  @Override
  public void closeRefused(ReasonCode reason, String explanation) {
    endedWith = reason;
  }

  @Override
  public void closeUndecided(String explanation) {
    endedWith = ReasonCode.SERVER_BUSY;
  }
}
