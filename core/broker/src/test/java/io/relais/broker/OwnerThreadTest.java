package io.relais.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class OwnerThreadTest {
  private final EventLoop owner = new DefaultEventLoop();
  private final OneLoop node = new OneLoop(owner, 1 << 30);
  private final OneLoop.Connected client = node.connect("client");

  @AfterEach
  void close() {
    owner.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
    node.close();
  }

  private void assertOnlyOwnerMay(Runnable call) {
    assertThatThrownBy(call::run).isInstanceOf(AssertionError.class);
    assertThat(CompletableFuture.runAsync(call, owner)).succeedsWithin(Duration.ofSeconds(30));
  }

  @Test
  void inbound_fails_on_another_thread() {
    assertOnlyOwnerMay(client.inboundOnSingleNode()::onPolicy);
  }

  @Test
  void outbound_fails_on_another_thread() {
    assertOnlyOwnerMay(client.outbound::drain);
  }

  @Test
  void an_outbox_fails_on_another_thread() {
    assertOnlyOwnerMay(client.connection.outbox()::flush);
  }
}
