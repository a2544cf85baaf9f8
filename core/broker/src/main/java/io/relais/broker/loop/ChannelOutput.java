package io.relais.broker.loop;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.socket.DuplexChannel;
import io.netty.channel.unix.Socket;
import io.netty.channel.unix.UnixChannel;
import io.relais.broker.listener.TlsWriter;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the bytes of an [Outbox]. On Linux, plain connections write directly to the socket. All
/// other output is copied to direct memory and goes through the Netty channel: TLS, WebSocket, and
/// any bytes that the socket does not accept immediately.
///
/// Owner: the connection's loop.
final class ChannelOutput {
  private static final Logger LOG = LoggerFactory.getLogger(ChannelOutput.class);

  private final Channel channel;
  private final BufferPool buffers;
  private final DirectMemory.Reader client;
  private final @Nullable TlsWriter tls;
  private long passedOnBytes;
  private boolean unflushed; // whether anything was written to the channel since the last flush
  private @Nullable Socket socket; // set only for a channel without TLS or WebSocket
  private boolean knowsSocket;

  /// @param client the client to disconnect if there is no direct memory for its output
  ChannelOutput(Channel channel, BufferPool buffers, DirectMemory.Reader client) {
    this.channel = channel;
    this.buffers = buffers;
    this.client = client;
    this.tls = TlsWriter.takeOver(channel, this::allocate);
  }

  /// The number of bytes in the channel that the client has not accepted yet.
  long unsentBytes() {
    ChannelOutboundBuffer pending = channel.unsafe().outboundBuffer();
    return pending == null ? 0 : pending.totalPendingWriteBytes();
  }

  /// Returns the number of bytes that the client has accepted. This counts writes through the
  /// channel and all writes by [#writePayload], but not other direct writes to the socket.
  long takenBytes() {
    return passedOnBytes - unsentBytes();
  }

  /// Whether this connection can write directly to its socket, bypassing the Netty channel. If not,
  /// [#writeToSocket] always returns 0.
  boolean hasPlainSocket() {
    return socket() != null;
  }

  /// Writes as much as the socket accepts without blocking.
  ///
  /// @return the number of bytes accepted, or `length` if the socket is broken
  int writeToSocket(byte[] from, int start, int length) {
    Socket direct = socket();
    if (direct == null) {
      return 0;
    }
    ByteBuf output = buffers.output();
    int sent = 0;
    try {
      while (sent < length && !hasPending()) {
        int chunkBytes = Math.min(length - sent, BufferPool.OUTPUT_BYTES);
        output.setBytes(0, from, start + sent, chunkBytes);
        int taken = direct.sendAddress(output.memoryAddress(), 0, chunkBytes);
        sent += taken;
        if (taken < chunkBytes) {
          break;
        }
      }
      return sent;
    } catch (IOException e) {
      channel.close(); // close on a write error, as Netty would
      return length;
    }
  }

  /// Writes part of a payload: as much as the socket accepts without blocking, and then one slice
  /// through the channel.
  ///
  /// @return the number of bytes written
  int writePayload(byte[] payload, int start, int length, int sliceBytes) {
    int taken = writeToSocket(payload, start, length);
    passedOnBytes += taken;
    int bytes = Math.min(length - taken, sliceBytes);
    ByteBuf slice = bytes == 0 ? null : copy(payload, start + taken, bytes);
    if (slice != null) {
      channel.write(slice, channel.voidPromise());
      unflushed = true;
    }
    return taken + bytes;
  }

  /// Writes packets through the channel.
  void writePackets(byte[] packets, int from, int to) {
    ByteBuf copy = copy(packets, from, to - from);
    if (copy != null) {
      channel.write(writeAllButLastRecord(copy, packets), channel.voidPromise());
      unflushed = true;
    }
  }

  /// Writes the last packets, and then closes the broker's side of the connection.
  void writeLastPackets(byte[] packets, int length) {
    ByteBuf copy = copy(packets, 0, length);
    if (copy != null) {
      channel
          .writeAndFlush(writeAllButLastRecord(copy, packets))
          .addListener((ChannelFutureListener) unused -> shutDown());
    }
  }

  private void shutDown() {
    if (channel instanceof DuplexChannel duplex && !duplex.isInputShutdown() && isPlain()) {
      duplex.shutdownOutput();
    } else {
      channel.close();
    }
  }

  /// @return whether anything was written to the channel since the last call
  boolean flush() {
    if (!unflushed) {
      return false;
    }
    unflushed = false;
    channel.flush();
    return true;
  }

  private @Nullable ByteBuf copy(byte[] from, int start, int length) {
    ByteBuf buffer = allocate(length);
    if (buffer != null) {
      passedOnBytes += length;
      buffer.writeBytes(from, start, length);
    }
    return buffer;
  }

  /// @return null if there is not enough direct memory, in which case the connection ends
  private @Nullable ByteBuf allocate(int bytes) {
    try {
      return channel.alloc().directBuffer(bytes);
    } catch (OutOfMemoryError e) {
      // This can only be a lack of direct memory, because the process exits if the heap is
      // exhausted.
      LOG.debug("{} is closed: {}", channel, e.getMessage());
      client.crowdOut();
      return null;
    }
  }

  /// With TLS, splits the packets into records and writes all but the last record. `copy` must
  /// contain the packets from the start of the array.
  ///
  /// @return `copy`, whose readable bytes the caller must still write
  private ByteBuf writeAllButLastRecord(ByteBuf copy, byte[] packets) {
    if (tls != null) {
      tls.writeAllButLast(copy, packets, !unflushed);
    }
    return copy;
  }

  /// Returns the socket if it can be written to directly, and null otherwise. This is decided at
  /// the first write, because before then the handshake's handlers may still be in the pipeline.
  private @Nullable Socket socket() {
    if (!knowsSocket) {
      knowsSocket = true;
      if (channel instanceof UnixChannel unix && unix.fd() instanceof Socket direct && isPlain()) {
        socket = direct;
      }
    }
    return socket;
  }

  private boolean isPlain() {
    return channel.pipeline().first() == channel.pipeline().last();
  }

  /// Whether a direct write to the socket must be avoided. If the channel still has unsent data,
  /// the write would overtake it. If the channel is closed, its file descriptor may already belong
  /// to another client.
  private boolean hasPending() {
    ChannelOutboundBuffer pending = channel.unsafe().outboundBuffer();
    return pending == null || pending.totalPendingWriteBytes() > 0;
  }
}
