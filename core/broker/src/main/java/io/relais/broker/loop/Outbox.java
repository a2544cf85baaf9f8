package io.relais.broker.loop;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.unix.Socket;
import io.netty.channel.unix.UnixChannel;
import io.relais.broker.count.Counter;
import io.relais.broker.listener.Sockets;
import io.relais.broker.listener.TlsWriter;
import io.relais.broker.trace.Probe;
import io.relais.protocol.Packet;
import io.relais.protocol.PacketEncoder;
import io.relais.protocol.PacketType;
import io.relais.protocol.ProtocolVersion;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Collects what is sent to a client, and writes it at the end of the loop's turn. On Linux, plain
/// TCP connections write directly to the socket. Everything else goes through the Netty channel:
/// TLS, WebSocket, and what the socket does not accept at once.
///
/// Owner: the connection's loop. Limits: the array is sent early if it reaches [#ARRAY_MAX] bytes.
/// Sessions limit how much is waiting in the channel, see [#isBlocked()].
public final class Outbox implements Loop.Buffered {
  private static final Logger LOG = LoggerFactory.getLogger(Outbox.class);
  public static final int ARRAY_MAX = 256 * 1024;

  /// The event in the pipeline that announces [#crowdOut].
  public static final Object CROWDED_OUT = new Object();

  private static final int ANSWER_BYTES_MAX = 16 * 1024;
  private static final byte[] NONE = {};

  private final Loop loop;
  private final BufferPool buffers;
  private final DirectMemory directMemory;
  private final Channel channel;
  private final @Nullable TlsWriter tls;
  private byte[] array = NONE;
  private int end;
  private int usual; // size of the last write, and initial size of the next array
  private int answerBytes; // response bytes since the outbox was last unblocked
  private boolean marked;
  private boolean closed;
  private boolean holding;
  private long passedOnBytes; // to the channel
  private long takenBytes; // bytes accepted by the client at the last progress() call
  private boolean heldBack; // isBlocked() returned true because of the bytes in the array
  private boolean unflushed; // something was written to the channel
  private @Nullable Socket socket; // of a channel without TLS or WebSocket
  private boolean knowsSocket;
  private @Nullable Probe probe; // of a connection that is watched

  public Outbox(Loop loop, BufferPool buffers, DirectMemory directMemory, Channel channel) {
    this.loop = loop;
    this.buffers = buffers;
    this.directMemory = directMemory;
    this.channel = channel;
    this.tls = TlsWriter.takeOver(channel, this::allocate);
  }

  /// @param by receives all outgoing packets from now on; null stops tracing
  public void watch(@Nullable Probe by) {
    probe = by;
  }

  /// Shows the collected packets to the probe before they are sent.
  private void show() {
    if (probe != null) {
      probe.sent(array, end);
    }
  }

  /// The array that [#room] has prepared.
  public byte[] array() {
    return array;
  }

  /// Reserves n bytes for the caller to fill. They are sent at the end of this turn.
  ///
  /// @return their position in [#array()]
  public int room(int n) {
    assert loop.inEventLoop();
    if (end + n > array.length) {
      enlarge(n);
    }
    if (!marked) {
      marked = true;
      loop.markDirty(this);
    }
    int at = end;
    end += n;
    return at;
  }

  private void enlarge(int n) {
    if (end > 0 && end + n > ARRAY_MAX) {
      leave(); // so that what the socket takes does not count as blocked
    }
    if (array.length == 0) {
      array = buffers.borrow(Math.max(n, usual));
      return;
    }
    if (end + n > array.length) {
      byte[] larger = buffers.borrow(Math.max(array.length * 2, end + n));
      System.arraycopy(array, 0, larger, 0, end);
      buffers.giveBack(array);
      array = larger;
    }
  }

  public void write(Packet packet, ProtocolVersion version) {
    int size = PacketEncoder.size(packet, version);
    int at = room(size);
    PacketEncoder.write(packet, version, array, at);
    answerBytes += size;
    loop.counters().increment(Counter.PACKETS_SENT);
    loop.counters().add(Counter.BYTES_SENT, size);
  }

  public void writeAck(PacketType type, int packetId, int reasonCode, ProtocolVersion version) {
    int at = room(version.isV5() && reasonCode != 0 ? 5 : 4);
    int after = PacketEncoder.writeAck(array, at, type, packetId, reasonCode, version);
    answerBytes += after - at;
    loop.counters().increment(Counter.PACKETS_SENT);
    loop.counters().add(Counter.BYTES_SENT, after - at);
  }

  /// Allocates direct memory.
  ///
  /// @return null if there is not enough. Then the connection ends
  public @Nullable ByteBuf allocate(int bytes) {
    directMemory.beforeAllocating();
    try {
      return channel.alloc().directBuffer(bytes);
    } catch (OutOfMemoryError e) { // direct memory only: heap exhaustion exits the process
      LOG.debug("{} is closed: {}", channel, e.getMessage());
      crowdOut();
      return null;
    }
  }

  /// The number of bytes that the client has not accepted yet.
  long unsentBytes() {
    ChannelOutboundBuffer pending = channel.unsafe().outboundBuffer();
    return pending == null ? 0 : pending.totalPendingWriteBytes();
  }

  /// The number of bytes that the client has accepted through the channel.
  public long takenBytes() {
    return passedOnBytes - unsentBytes();
  }

  /// The number of bytes that the client has accepted through the channel since the last call.
  long progress() {
    long taken = takenBytes();
    long since = taken - takenBytes;
    takenBytes = taken;
    return since;
  }

  /// Ends the connection, because others need the memory of its unsent data.
  void crowdOut() {
    loop.counters().increment(Counter.CROWDED_OUT_READERS);
    channel.pipeline().fireUserEventTriggered(CROWDED_OUT);
    cut();
  }

  /// Closes the channel and discards its data. Skips the TLS and WebSocket closing handshakes,
  /// which would wait for a client that does not read.
  void cut() {
    close();
    channel.unsafe().close(channel.voidPromise());
  }

  /// Disconnects the client after an internal error, which must not hold up the others.
  @Override
  public void cutBecauseOf(RuntimeException error) {
    LOG.error("A client is disconnected because of an internal error", error);
    cut();
  }

  /// Sends a buffer after the collected packets, and takes ownership of it.
  public void append(ByteBuf buffer) {
    assert loop.inEventLoop();
    if (closed) {
      buffer.release();
      return;
    }
    if (end > 0) {
      show();
      passOn();
    }
    passedOnBytes += buffer.readableBytes();
    channel.write(buffer, channel.voidPromise());
    unflushed = true;
  }

  /// Sends the collected packets, and then as many of these bytes as the socket accepts at once.
  ///
  /// @return the number of accepted bytes. The caller must [#append] the rest
  public int sendStraight(byte[] from, int start, int length) {
    if (closed || socket() == null) {
      return 0;
    }
    leave();
    return straight(from, start, length);
  }

  /// @return the number of bytes that the socket accepted; all of them if it is broken
  private int straight(byte[] from, int start, int length) {
    Socket direct = socket();
    if (direct == null) {
      return 0;
    }
    ByteBuf output = buffers.output();
    int sent = 0;
    try {
      while (sent < length && !hasPending()) {
        int some = Math.min(length - sent, BufferPool.OUTPUT_BYTES);
        output.setBytes(0, from, start + sent, some);
        int taken = direct.sendAddress(output.memoryAddress(), 0, some);
        sent += taken;
        if (taken < some) {
          break;
        }
      }
      return sent;
    } catch (IOException e) {
      channel.close(); // as the channel does itself when it cannot write
      return length;
    }
  }

  /// Whether the client reads too slowly.
  public boolean isBlocked() {
    if (!channel.isWritable()) {
      return true;
    }
    boolean blocks = end > ARRAY_MAX / 2 && channel.bytesBeforeUnwritable() <= end;
    heldBack |= blocks;
    return blocks;
  }

  /// Whether input must pause because the client does not read the responses to its packets.
  /// Pending messages do not count, so a slow subscriber can still ping and publish.
  public boolean isFullOfAnswers() {
    if (!isBlocked()) {
      answerBytes = 0;
    }
    return answerBytes > ANSWER_BYTES_MAX;
  }

  /// Called when the client has accepted most of the pending output.
  public void onRoom() {
    answerBytes = 0;
  }

  /// Whether the client's system has accepted all that was sent, as far as we can tell.
  public boolean isAllTaken() {
    return unsentBytes() == 0 && !Sockets.hasUntaken(channel);
  }

  /// The time since the client last accepted data; `Long.MAX_VALUE` if unknown or if no output is
  /// pending.
  public long stalledMillis() {
    return unsentBytes() == 0 ? Long.MAX_VALUE : Sockets.stalledMillis(channel);
  }

  /// Sends nothing at the end of a turn until [#resume]. A full array is still sent.
  public void hold() {
    holding = true;
  }

  /// Sends the collected packets now.
  public void resume() {
    holding = false;
    flush();
  }

  /// Called at the end of a turn.
  @Override
  public void flush() {
    assert loop.inEventLoop();
    marked = false;
    if (closed) {
      release();
    } else if (!holding) {
      leave();
    }
  }

  private void leave() {
    if (end > 0) {
      show();
      send();
    }
    if (unflushed) {
      unflushed = false;
      channel.flush();
    }
    if (heldBack) {
      heldBack = false;
      // The channel's writability events cover only its own buffer, so fire the event here, after
      // the current reads.
      channel.eventLoop().execute(() -> channel.pipeline().fireChannelWritabilityChanged());
    }
  }

  private void send() {
    int sent = straight(array, 0, end);
    if (sent < end) {
      passOn(sent);
    } else {
      release();
    }
  }

  /// The socket, if we can write to it directly. This is decided at the first write, because
  /// handlers of the handshake may still be there earlier.
  private @Nullable Socket socket() {
    if (!knowsSocket) {
      knowsSocket = true;
      if (channel instanceof UnixChannel unix
          && unix.fd() instanceof Socket direct
          && channel.pipeline().first() == channel.pipeline().last()) {
        socket = direct;
      }
    }
    return socket;
  }

  /// Whether the channel has waiting data or is closed. After it closes, its file descriptor may
  /// already belong to another client.
  private boolean hasPending() {
    ChannelOutboundBuffer pending = channel.unsafe().outboundBuffer();
    return pending == null || pending.totalPendingWriteBytes() > 0;
  }

  /// Sends everything and closes our side of the connection. The caller closes the rest.
  public void finish() {
    assert loop.inEventLoop();
    if (end > 0 && !closed) {
      show();
      ByteBuf last = allocate(end);
      if (last == null) {
        return;
      }
      passedOnBytes += end;
      last.writeBytes(array, 0, end);
      channel
          .writeAndFlush(writeAllButLastRecord(last))
          .addListener(
              (ChannelFutureListener)
                  done -> {
                    if (done.channel() instanceof io.netty.channel.socket.DuplexChannel duplex
                        && !duplex.isInputShutdown()
                        && done.channel().pipeline().first() == done.channel().pipeline().last()) {
                      duplex.shutdownOutput();
                    } else {
                      done.channel().close();
                    }
                  });
      end = 0;
    } else {
      channel.flush();
      channel.close();
    }
    close();
  }

  public void close() {
    assert loop.inEventLoop();
    closed = true;
    release();
  }

  private void passOn() {
    passOn(0);
  }

  private void passOn(int from) {
    ByteBuf buffer = allocate(end - from);
    if (buffer == null) {
      return;
    }
    passedOnBytes += end - from;
    buffer.writeBytes(array, from, end - from);
    channel.write(writeAllButLastRecord(buffer), channel.voidPromise());
    unflushed = true;
    release();
  }

  /// With TLS, splits a copy of the whole array into records.
  ///
  /// @return the same buffer, with what the caller must still write
  private ByteBuf writeAllButLastRecord(ByteBuf packets) {
    if (tls != null) {
      tls.writeAllButLast(packets, array, !unflushed);
    }
    return packets;
  }

  private void release() {
    usual = Math.min(end, ARRAY_MAX / 4);
    end = 0;
    if (array.length > 0) {
      buffers.giveBack(array);
      array = NONE;
    }
  }
}
