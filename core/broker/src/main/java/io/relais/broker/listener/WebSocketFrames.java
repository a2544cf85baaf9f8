package io.relais.broker.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import java.nio.channels.ClosedChannelException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Converts between WebSocket frames (RFC 6455) and MQTT, without extensions. Received data is
/// passed on as it arrives, even if it is only a part of a frame or packet. So large frames need no
/// memory here. [MQTT-6.0.0-2]
///
/// Each MQTT packet is sent in its own binary frame [MQTT-6.0.0-4], because some clients read only
/// the first packet of a frame. Packets that are written together are still sent together.
///
/// Owner: the channel's loop. Limits: 14 bytes for a header, and 125 for a control frame.
final class WebSocketFrames extends ChannelDuplexHandler {
  private static final int CONTINUATION = 0x0;
  private static final int TEXT = 0x1;
  private static final int BINARY = 0x2;
  private static final int CLOSE = 0x8;
  private static final int PING = 0x9;
  private static final int PONG = 0xA;
  private static final int FIN = 0x80;
  private static final int MASKED = 0x80;
  private static final int CONTROL_BYTES_MAX = 125;
  private static final int HEADER_BYTES_MAX = 10; // for outgoing frames

  private static final int NORMAL = 1000;
  private static final int PROTOCOL_ERROR = 1002;
  private static final int UNSUPPORTED = 1003;

  private final byte[] header = new byte[14];
  private int headerBytes;

  /// The type of the current frame.
  private int opcode;

  private int mask;
  private long remaining;
  private boolean inPayload;
  private final byte[] control = new byte[CONTROL_BYTES_MAX];
  private int controlBytes;

  /// Whether a fragmented message has started and its last fragment has not arrived yet.
  private boolean inMessage;

  /// Whether a close frame was sent. After that, nothing is read or written.
  private boolean closing;

  /// The number of bytes of the current outgoing packet that have not been written yet.
  private int unwritten;

  /// The payload of a PONG that waits for the end of the current outgoing packet.
  private byte @Nullable [] delayedPong;

  /// Whether the channel uses TLS. If so, a frame's header and payload are copied into one buffer,
  /// because a separate header buffer would become a separate TLS record.
  private final boolean isSecure;

  WebSocketFrames(boolean isSecure) {
    this.isSecure = isSecure;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (!(message instanceof ByteBuf in)) {
      ctx.fireChannelRead(message);
      return;
    }
    try {
      while (!closing && (in.isReadable() || (inPayload && remaining == 0))) {
        if (!inPayload) {
          readHeader(ctx, in);
        } else if (opcode >= CLOSE) {
          readControl(ctx, in);
        } else {
          readPayload(ctx, in);
        }
      }
    } finally {
      in.release();
    }
  }

  private void readHeader(ChannelHandlerContext ctx, ByteBuf in) {
    int length;
    do {
      header[headerBytes++] = in.readByte();
      length = headerBytes < 2 ? 2 : headerLength(header[1]);
    } while (headerBytes < length && in.isReadable());
    if (headerBytes >= 2 && !isFrame(ctx)) {
      return;
    }
    if (headerBytes < length) {
      return;
    }
    remaining = payloadLength();
    if (remaining < 0) {
      end(ctx, PROTOCOL_ERROR);
      return;
    }
    mask =
        (header[length - 4] << 24)
            | ((header[length - 3] & 0xFF) << 16)
            | ((header[length - 2] & 0xFF) << 8)
            | (header[length - 1] & 0xFF);
    opcode = header[0] & 0x0F;
    if (opcode < CLOSE) {
      inMessage = (header[0] & FIN) == 0;
    }
    headerBytes = 0;
    controlBytes = 0;
    inPayload = true;
  }

  private static int headerLength(byte second) {
    return switch (second & 0x7F) {
      case 126 -> 2 + 2 + 4;
      case 127 -> 2 + 8 + 4;
      default -> 2 + 4;
    };
  }

  /// Checks the first two bytes of a frame when they have arrived.
  private boolean isFrame(ChannelHandlerContext ctx) {
    boolean last = (header[0] & FIN) != 0;
    boolean plain = (header[0] & 0x70) == 0 && (header[1] & MASKED) != 0;
    int errorCode =
        switch (header[0] & 0x0F) {
          case CONTINUATION -> plain && inMessage ? 0 : PROTOCOL_ERROR;
          case TEXT -> UNSUPPORTED; // [MQTT-6.0.0-1]
          case BINARY -> plain && !inMessage ? 0 : PROTOCOL_ERROR;
          case CLOSE, PING, PONG ->
              plain && last && (header[1] & 0x7F) <= CONTROL_BYTES_MAX ? 0 : PROTOCOL_ERROR;
          default -> PROTOCOL_ERROR;
        };
    if (errorCode != 0) {
      end(ctx, errorCode);
    }
    return errorCode == 0;
  }

  private long payloadLength() {
    int first = header[1] & 0x7F;
    int bytes = first == 126 ? 2 : first == 127 ? 8 : 0;
    long length = bytes == 0 ? first : 0;
    for (int i = 0; i < bytes; i++) {
      length = (length << 8) | (header[2 + i] & 0xFF);
    }
    return length;
  }

  private void readPayload(ChannelHandlerContext ctx, ByteBuf in) {
    int bytes = (int) Math.min(remaining, in.readableBytes());
    remaining -= bytes;
    if (remaining == 0) {
      inPayload = false;
    }
    if (bytes > 0) {
      unmask(in, in.readerIndex(), bytes, mask);
      mask = Integer.rotateLeft(mask, 8 * (bytes & 3));
      ctx.fireChannelRead(in.readRetainedSlice(bytes));
    }
  }

  private static void unmask(ByteBuf in, int from, int bytes, int mask) {
    long wide = ((long) mask << 32) | (mask & 0xFFFF_FFFFL);
    int at = from;
    int end = from + bytes;
    for (; end - at >= Long.BYTES; at += Long.BYTES) {
      in.setLong(at, in.getLong(at) ^ wide);
    }
    for (int i = 0; at < end; at++, i++) {
      in.setByte(at, in.getByte(at) ^ (mask >>> (24 - 8 * (i & 3))));
    }
  }

  private void readControl(ChannelHandlerContext ctx, ByteBuf in) {
    while (remaining > 0 && in.isReadable()) {
      control[controlBytes] = (byte) (in.readByte() ^ (mask >>> (24 - 8 * (controlBytes & 3))));
      controlBytes++;
      remaining--;
    }
    if (remaining > 0) {
      return;
    }
    inPayload = false;
    switch (opcode) {
      case PING -> {
        // In the middle of an outgoing packet, delay the PONG. Only the latest PING needs a
        // response.
        if (unwritten > 0) {
          delayedPong = Arrays.copyOf(control, controlBytes);
        } else if (ctx.channel().isWritable()) { // a client that does not read gets no PONG
          var unused = ctx.writeAndFlush(frame(ctx, PONG, control, controlBytes));
        }
      }
      case PONG -> {} // ignore it, because the broker sends no PING
      default -> end(ctx, closeCode());
    }
  }

  /// Returns the status code for the response to a close frame: the client's code, if that code is
  /// allowed.
  private int closeCode() {
    if (controlBytes == 0) {
      return NORMAL;
    }
    int code = controlBytes == 1 ? 0 : ((control[0] & 0xFF) << 8) | (control[1] & 0xFF);
    boolean defined = code >= 1000 && code <= 1014 && (code < 1004 || code > 1006);
    return defined || (code >= 3000 && code <= 4999) ? code : PROTOCOL_ERROR;
  }

  /// Sends a close frame, and closes the connection with [LingeringClose].
  private void end(ChannelHandlerContext ctx, int code) {
    if (closing) {
      return;
    }
    closing = true;
    LingeringClose.closeAfter(ctx.channel(), ctx.writeAndFlush(closeFrame(ctx, code)));
  }

  /// Returns a close frame. In the middle of an outgoing frame, returns an empty buffer instead,
  /// because the client would mistake the close frame for payload.
  private ByteBuf closeFrame(ChannelHandlerContext ctx, int code) {
    if (unwritten > 0) {
      return Unpooled.EMPTY_BUFFER;
    }
    return frame(ctx, CLOSE, new byte[] {(byte) (code >>> 8), (byte) code}, 2);
  }

  private static ByteBuf frame(ChannelHandlerContext ctx, int opcode, byte[] payload, int bytes) {
    ByteBuf frame = ctx.alloc().ioBuffer(2 + bytes);
    frame.writeByte(FIN | opcode).writeByte(bytes).writeBytes(payload, 0, bytes);
    return frame;
  }

  @Override
  public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
    if (closing) {
      ReferenceCountUtil.release(message);
      promise.tryFailure(new ClosedChannelException());
      return;
    }
    if (!(message instanceof ByteBuf packets) || packets.readableBytes() <= unwritten) {
      if (message instanceof ByteBuf rest) {
        unwritten -= rest.readableBytes();
      }
      var unused = ctx.write(message, promise);
      if (unwritten == 0 && delayedPong != null) {
        ctx.write(frame(ctx, PONG, delayedPong, delayedPong.length), ctx.voidPromise());
        delayedPong = null;
      }
      return;
    }
    int length = unwritten > 0 ? 0 : packetLength(packets, packets.readerIndex());
    // The buffer holds at most one packet, so write a header before it instead of copying it.
    if (length >= packets.readableBytes() && !isSecure) {
      ByteBuf header = ctx.alloc().ioBuffer(HEADER_BYTES_MAX);
      writeHeader(header, length);
      unwritten = length - packets.readableBytes();
      var unused = ctx.write(header, promise.isVoid() ? promise : ctx.newPromise());
      var unused2 = ctx.write(packets, promise);
      return;
    }
    try {
      var unused = ctx.write(inFrames(ctx, packets), promise);
    } finally {
      packets.release();
    }
  }

  /// Copies packets and adds a header before each, so that they can be sent with one write.
  private ByteBuf inFrames(ChannelHandlerContext ctx, ByteBuf packets) {
    int bytes = packets.readableBytes();
    ByteBuf frames = ctx.alloc().ioBuffer(bytes + bytes / 2 + HEADER_BYTES_MAX);
    frames.writeBytes(packets, unwritten);
    unwritten = 0;
    while (packets.isReadable()) {
      int length = packetLength(packets, packets.readerIndex());
      int here = Math.min(length, packets.readableBytes());
      writeHeader(frames, length);
      frames.writeBytes(packets, here);
      unwritten = length - here;
    }
    return frames;
  }

  /// The length of the MQTT packet at this position. Its fixed header is always complete.
  private static int packetLength(ByteBuf packets, int at) {
    int remaining = 0;
    int next = at + 1;
    for (int shift = 0; ; shift += 7) {
      byte digit = packets.getByte(next++);
      remaining |= (digit & 0x7F) << shift;
      if (digit >= 0) {
        return next - at + remaining;
      }
    }
  }

  private static void writeHeader(ByteBuf to, int bytes) {
    to.writeByte(FIN | BINARY);
    if (bytes < 126) {
      to.writeByte(bytes);
    } else if (bytes <= 0xFFFF) {
      to.writeByte(126).writeShort(bytes);
    } else {
      to.writeByte(127).writeLong(bytes);
    }
  }

  /// Sends the close frame only if the socket accepts it immediately, so that a client that does
  /// not read cannot keep the connection open.
  @Override
  public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
    if (!closing && ctx.channel().isActive()) {
      closing = true;
      var unused = ctx.writeAndFlush(closeFrame(ctx, NORMAL));
    }
    var unused = ctx.close(promise);
  }
}
