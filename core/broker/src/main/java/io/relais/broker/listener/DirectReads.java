package io.relais.broker.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.IoEvent;
import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoEvent;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.unix.FileDescriptor;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Wraps the epoll handler of an event loop, and reads from plain connections without the Netty
/// channel. The channel would take a buffer from a pool and traverse its pipeline three times,
/// which costs more than handling a small packet. Everything else is left to the channel: TLS,
/// WebSocket, handshakes, paused connections, errors and the end of the input.
///
/// Owner: the event loop. Limits: [#READS_MAX] reads of up to [#READ_BYTES_MAX] per connection in
/// each event loop iteration, as in Netty.
public final class DirectReads implements IoHandler {
  private static final int READS_MAX = 16;
  private static final int READ_BYTES_MAX = 64 * 1024;

  /// The size of a connection's first read. Reads start small and grow while the client fills them,
  /// because a connection that pauses in the middle of a read has to buffer the unhandled bytes.
  private static final int FIRST_READ_BYTES = 2 * 1024;

  /// A channel handler that can receive its input directly from the socket, bypassing the pipeline.
  /// This happens only while it is the first handler in its pipeline.
  public interface Reader {
    /// Whether the handler accepts input now. Must be false while the channel's `autoRead` is off.
    boolean isReading();

    /// Replaces `channelRead`. The buffer is valid only during this call, and must not be released.
    void onInput(ByteBuf input);

    /// Replaces `channelReadComplete`.
    void onInputComplete();
  }

  private final IoHandler epoll;
  private final ByteBuf buffer = Unpooled.directBuffer(READ_BYTES_MAX, READ_BYTES_MAX);

  DirectReads(IoHandler epoll) {
    this.epoll = epoll;
  }

  @Override
  public IoRegistration register(IoHandle handle) throws Exception {
    if (buffer.hasMemoryAddress()
        && handle instanceof EpollIoHandle original
        && handle instanceof Channel.Unsafe unsafe
        && original.fd() instanceof Socket socket) {
      return epoll.register(new DirectHandle(original, unsafe.voidPromise().channel(), socket));
    }
    return epoll.register(handle);
  }

  @Override
  public void initialize() {
    epoll.initialize();
  }

  @Override
  public int run(IoHandlerContext context) {
    return epoll.run(context);
  }

  @Override
  public void wakeup() {
    epoll.wakeup();
  }

  @Override
  public boolean isCompatible(Class<? extends IoHandle> handleType) {
    return epoll.isCompatible(handleType);
  }

  @Override
  public void prepareToDestroy() {
    epoll.prepareToDestroy();
  }

  @Override
  public void destroy() {
    epoll.destroy();
    buffer.release();
  }

  private final class DirectHandle implements EpollIoHandle {
    private final EpollIoHandle original;
    private final Channel channel;
    private final Socket socket;
    private @Nullable Reader reader;
    private int readBytes = FIRST_READ_BYTES;

    DirectHandle(EpollIoHandle original, Channel channel, Socket socket) {
      this.original = original;
      this.channel = channel;
      this.socket = socket;
    }

    @Override
    public void handle(IoRegistration registration, IoEvent event) {
      Reader direct = reader;
      boolean isOnlyInput = ((EpollIoEvent) event).ops().equals(EpollIoOps.EPOLLIN);
      if (direct != null && isOnlyInput && mayRead(direct)) {
        try {
          read(direct);
        } catch (Throwable e) { // as in the pipeline, a failure ends only this connection
          channel.pipeline().fireExceptionCaught(e);
        }
      } else {
        original.handle(registration, event);
        reader = channel.pipeline().first() instanceof Reader first ? first : null;
      }
    }

    /// Checks that the socket is still open, because after a close its file descriptor may already
    /// belong to another client.
    private boolean mayRead(Reader direct) {
      return socket.isOpen() && direct.isReading();
    }

    private void read(Reader direct) throws IOException {
      for (int reads = 0; reads < READS_MAX; reads++) {
        int bytes = socket.recvAddress(buffer.memoryAddress(), 0, readBytes);
        if (bytes > 0) {
          direct.onInput(buffer.setIndex(0, bytes));
        } else if (bytes < 0) {
          // The input has ended. Stop reading directly, so that the Netty channel handles the end
          // when epoll reports it again.
          reader = null;
        }
        if (bytes < readBytes) {
          break;
        }
        readBytes = Math.min(16 * readBytes, READ_BYTES_MAX);
        if (!mayRead(direct)) {
          break;
        }
      }
      direct.onInputComplete();
    }

    @Override
    public FileDescriptor fd() {
      return socket;
    }

    @Override
    public void registered() {
      original.registered();
    }

    @Override
    public void unregistered() {
      original.unregistered();
    }

    @Override
    public void close() {
      channel.unsafe().close(channel.unsafe().voidPromise());
    }
  }
}
