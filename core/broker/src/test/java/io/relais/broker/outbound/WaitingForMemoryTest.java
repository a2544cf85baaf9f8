package io.relais.broker.outbound;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.OneLoop;
import io.relais.broker.routing.Subscription;
import io.relais.protocol.MalformedPacket;
import org.junit.jupiter.api.Test;

class WaitingForMemoryTest {
  private static final int BUDGET_BYTES = 1 << 20;

  @Test
  void a_large_message_that_waits_for_its_turn_holds_back_qos_1_but_not_qos_0()
      throws MalformedPacket {
    try (var node = new OneLoop(null, 4L * BUDGET_BYTES)) {
      OneLoop.Connected client = node.connect("client");
      Subscription subscription = client.subscribe("t", 1);
      Runnable endDownload = node.sendElsewhere(BUDGET_BYTES / 2);
      String image = "x".repeat(100_000);

      client.outbound.offer(node.deliveryOf(OneLoop.message(image, 1, 0)), subscription);
      client.outbound.offer(node.deliveryOf(OneLoop.message("alarm", 0, 0)), subscription);
      client.outbound.offer(node.deliveryOf(OneLoop.message("later", 1, 0)), subscription);
      node.tick();
      assertThat(client.payloads()).containsExactly("alarm");

      endDownload.run();
      node.tick();

      assertThat(client.payloads()).containsExactly(image, "later");
    }
  }
}
