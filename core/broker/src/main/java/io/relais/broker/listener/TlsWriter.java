package io.relais.broker.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCounted;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Writes packets to a TLS channel in the records that [TlsRecords] chooses.
///
/// Netty's [SslHandler] turns each buffer into one record, but allocates several objects and
/// another buffer for each record. So where possible, this class encrypts the records into a single
/// buffer itself.
///
/// Owner: the channel's loop.
public final class TlsWriter {
  public interface Allocator {
    /// @return null if there is not enough direct memory, in which case the connection ends
    @Nullable ByteBuf allocate(int bytes);
  }

  private final Channel channel;
  private final Allocator allocator;
  private final @Nullable SslHandler tls; // null with pre-shared keys
  private final TlsRecords records;
  private final boolean isWebSocket;
  private final int reserveBytes;

  private TlsWriter(Channel channel, Allocator allocator, @Nullable SslHandler tls) {
    ListenerSettings listener = channel.attr(Peer.KEY).get().listener();
    this.allocator = allocator;
    this.channel = channel;
    this.tls = tls;
    this.isWebSocket = listener.transport().isWebSocket();
    this.records = new TlsRecords(listener.tlsRecordBytes(), isWebSocket);
    // Unlike the native engine, the JDK's engine requires room for a full-size record, however
    // small the input is.
    this.reserveBytes =
        tls == null || tls.engine() instanceof ReferenceCounted
            ? 0
            : tls.engine().getSession().getPacketBufferSize();
  }

  /// Creates a writer for the channel. From then on, each buffer that is written to the channel
  /// starts a new record.
  ///
  /// @return null if the channel does not use TLS
  public static @Nullable TlsWriter takeOver(Channel channel, Allocator allocator) {
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    if (tls == null) {
      return channel.pipeline().get(PskEncoder.class) == null
          ? null
          : new TlsWriter(channel, allocator, null);
    }
    tls.setWrapDataSize(0);
    return new TlsWriter(channel, allocator, tls);
  }

  /// Splits packets into TLS records, and writes all records except the last one, which the caller
  /// must write to the channel.
  ///
  /// @param packets a buffer with the same bytes as `array`. When this method returns, only the
  ///   bytes of the last record are left to read in it
  /// @param isFlushed whether all earlier writes were flushed, so that the `SslHandler` has no
  ///   pending writes
  public void writeAllButLast(ByteBuf packets, byte[] array, boolean isFlushed) {
    int end = packets.writerIndex();
    int at =
        tls != null && isFlushed && !isWebSocket && hasMoreThanTwoRecords(array, end)
            ? encrypt(tls, packets, array)
            : 0;
    for (int next; (next = records.endOfRecord(array, at, end)) < end; at = next) {
      channel.write(packets.readRetainedSlice(next - packets.readerIndex()), channel.voidPromise());
    }
  }

  private boolean hasMoreThanTwoRecords(byte[] array, int end) {
    int second = records.endOfRecord(array, 0, end);
    return second < end && records.endOfRecord(array, second, end) < end;
  }

  /// Encrypts and writes all records except the last one. Stops early during a handshake, or if the
  /// engine consumes only part of a record, as it does for a client that has requested smaller
  /// records.
  ///
  /// @return the start of the first record that is not completely written
  private int encrypt(SslHandler handler, ByteBuf packets, byte[] array) {
    SSLEngine engine = handler.engine();
    ChannelHandlerContext encryptedOutput = channel.pipeline().context(handler);
    int end = packets.writerIndex();
    int capacity = records.encryptedBytesMax(end) + reserveBytes;
    ByteBuf encrypted = allocator.allocate(capacity);
    if (encrypted == null) {
      return 0;
    }
    ByteBuffer from = packets.nioBuffer(0, end);
    ByteBuffer to = encrypted.nioBuffer(0, capacity);
    int at = 0;
    try {
      for (int next; (next = records.endOfRecord(array, at, end)) < end; at = next) {
        if (engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING) {
          break;
        }
        engine.wrap(from.limit(next), to);
        if (from.hasRemaining()) {
          break;
        }
      }
    } catch (SSLException e) {
      channel.pipeline().fireExceptionCaught(e);
    } finally {
      packets.readerIndex(from.position());
      encryptedOutput.write(encrypted.writerIndex(to.position()), channel.voidPromise());
    }
    return at;
  }
}
