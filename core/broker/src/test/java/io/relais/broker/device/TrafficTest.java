package io.relais.broker.device;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TrafficTest {
  private final Traffic traffic = new Traffic();

  @Test
  void a_steady_rate_is_measured_and_drops_to_zero_when_messages_stop() {
    for (long now = 100_000; now < 112_000; now += 10) {
      traffic.onMessage(now, 30);
    }

    assertThat(traffic.messagesPerSecond(112_000)).isEqualTo(100);
    assertThat(traffic.bytesPerSecond(112_000)).isEqualTo(3_000);
    assertThat(traffic.messagesPerSecond(120_000)).isZero();
    traffic.onMessage(120_000, 30);
    assertThat(traffic.messagesPerSecond(120_000)).isEqualTo(0.2);
  }

  @Test
  void each_period_has_its_own_samples() {
    for (int i = 0; i < 100; i++) {
      traffic.onMessage(100_000, 1);
    }
    assertThat(traffic.isSample()).isFalse();
    assertThat(traffic.takeRefusal()).isTrue();
    assertThat(traffic.takeRefusal()).isFalse();

    traffic.onMessage(105_000, 1);

    assertThat(traffic.isSample()).isTrue();
    assertThat(traffic.takeRefusal()).isTrue();
  }
}
