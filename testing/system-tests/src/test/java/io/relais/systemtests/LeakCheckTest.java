package io.relais.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import org.junit.jupiter.api.Test;

class LeakCheckTest {
  @Test
  void a_single_lost_buffer_is_reported_with_its_allocation() {
    loseBuffer();

    Throwable failure = catchThrowable(LeakCheck::assertNoLeaks);

    assertThat(failure)
        .hasMessageEndingWith("never released: 1")
        .hasStackTraceContaining("ByteBuf allocated during " + LeakCheckTest.class.getName())
        .hasStackTraceContaining("loseBuffer");
  }

  @Test
  void buffers_that_are_released_or_still_in_use_are_not_leaks() {
    PooledByteBufAllocator.DEFAULT.directBuffer(1).release();
    ByteBuf inUse = PooledByteBufAllocator.DEFAULT.directBuffer(1);

    assertThatCode(LeakCheck::assertNoLeaks).doesNotThrowAnyException();
    inUse.release();
  }

  private static void loseBuffer() {
    PooledByteBufAllocator.DEFAULT.directBuffer(1).writeByte(0);
  }
}
