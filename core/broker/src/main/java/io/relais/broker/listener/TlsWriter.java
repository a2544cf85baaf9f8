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
/// Netty's [SslHandler] makes one record of each buffer, but needs several objects and another
/// buffer for each. So where it can, this class encrypts the records into one buffer itself.
///
/// Owner: the channel's loop.
public final class TlsWriter {
  public interface Allocator {
    /// @return null if there is not enough direct memory. Then the connection ends
    @Nullable ByteBuf allocate(int bytes);
  }

  private final Channel channel;
  private final Allocator allocator;
  private final ChannelHandlerContext encryptedOutput;
  private final SSLEngine engine;
  private final TlsRecords records;
  private final boolean isWebSocket;
  private final int reserveBytes;

  private TlsWriter(Channel channel, Allocator allocator, SslHandler tls) {
    ListenerSettings listener = channel.attr(Peer.KEY).get().listener();
    this.allocator = allocator;
    this.channel = channel;
    this.encryptedOutput = channel.pipeline().context(tls);
    this.engine = tls.engine();
    this.isWebSocket = listener.transport().isWebSocket();
    this.records = new TlsRecords(listener.tlsRecordBytes(), isWebSocket);
    // Unlike the native engine, that of the JDK wants room for a full record, whatever the input.
    this.reserveBytes =
        engine instanceof ReferenceCounted ? 0 : engine.getSession().getPacketBufferSize();
  }

  /// From now on, each buffer that is written to the channel begins a new record.
  ///
  /// @return null if the channel does not use TLS
  public static @Nullable TlsWriter takeOver(Channel channel, Allocator allocator) {
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    if (tls == null) {
      return null;
    }
    tls.setWrapDataSize(0);
    return new TlsWriter(channel, allocator, tls);
  }

  /// Writes all records but the last one, which the caller must write to the channel.
  ///
  /// @param packets a copy of the array. Afterwards, only the last record is readable
  /// @param isFlushed whether all earlier writes were flushed, so that the handler holds none
  public void writeAllButLast(ByteBuf packets, byte[] array, boolean isFlushed) {
    int end = packets.writerIndex();
    int at =
        isFlushed && !isWebSocket && hasMoreThanTwoRecords(array, end)
            ? encrypt(packets, array)
            : 0;
    for (int next; (next = records.endOfRecord(array, at, end)) < end; at = next) {
      channel.write(packets.readRetainedSlice(next - packets.readerIndex()), channel.voidPromise());
    }
  }

  private boolean hasMoreThanTwoRecords(byte[] array, int end) {
    int second = records.endOfRecord(array, 0, end);
    return second < end && records.endOfRecord(array, second, end) < end;
  }

  /// Encrypts and writes records until the last one. It stops earlier during a handshake, and if
  /// the engine takes only a part of a record, as for a client that has asked for smaller ones.
  ///
  /// @return the beginning of the first record that is not completely written
  private int encrypt(ByteBuf packets, byte[] array) {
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
