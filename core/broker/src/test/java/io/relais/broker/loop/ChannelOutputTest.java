package io.relais.broker.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests output to a channel that gives no access to a plain socket, as with TLS and WebSocket.
class ChannelOutputTest implements DirectMemory.Reader {
  private static final byte[] BYTES = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9};

  private static final class ExhaustedAllocator extends AbstractByteBufAllocator {
    @Override
    protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
      throw new AssertionError("Output must not be copied to the heap");
    }

    @Override
    protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
      throw new OutOfMemoryError("Cannot reserve direct buffer memory");
    }

    @Override
    public boolean isDirectBufferPooled() {
      return false;
    }
  }

  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final BufferPool buffers = new BufferPool(new SharedBudget(0).newShare());
  private final ChannelOutput output = new ChannelOutput(channel, buffers, this);
  private boolean isCrowdedOut;

  @Override
  public long idleMillis(long nowMillis) {
    return 0;
  }

  @Override
  public boolean holdsPayload() {
    return false;
  }

  @Override
  public void crowdOut() {
    isCrowdedOut = true;
  }

  @AfterEach
  void close() {
    channel.finishAndReleaseAll();
    buffers.close();
  }

  private byte[] nextWrite() {
    ByteBuf written = channel.readOutbound();
    try {
      return ByteBufUtil.getBytes(written);
    } finally {
      written.release();
    }
  }

  @Test
  void only_one_slice_of_a_payload_is_copied() {
    int written = output.writePayload(BYTES, 2, 8, 3);
    assertThat(output.unsentBytes()).isGreaterThanOrEqualTo(3);

    assertThat(output.flush()).isTrue();

    assertThat(written).isEqualTo(3);
    assertThat(nextWrite()).containsExactly(2, 3, 4);
    assertThat(output.takenBytes()).isEqualTo(3);
    assertThat(output.flush()).isFalse();
  }

  @Test
  void the_connection_closes_after_its_last_packets() {
    output.writeLastPackets(BYTES, 2);

    assertThat(nextWrite()).containsExactly(0, 1);
    assertThat(channel.isOpen()).isFalse();
  }

  @Test
  void without_direct_memory_the_client_is_disconnected_and_nothing_is_written() {
    channel.config().setAllocator(new ExhaustedAllocator());

    output.writePackets(BYTES, 0, BYTES.length);

    assertThat(isCrowdedOut).isTrue();
    assertThat(output.flush()).isFalse();
    assertThat(output.takenBytes()).isZero();
  }
}
