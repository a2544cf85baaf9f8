package io.relais.broker.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.count.Counter;
import io.relais.broker.count.Drop;
import io.relais.protocol.ReasonCode;
import java.net.InetSocketAddress;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RefusalLogTest {
  private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
  private long nowNanos;
  private RefusalLog log = new RefusalLog(true, () -> nowNanos, lines::add);

  private void refuse(int host, String clientId) {
    log.log(new InetSocketAddress("10.0.0." + host, 1), "lan", clientId, "why", "Advice.");
  }

  @Test
  void a_device_that_keeps_trying_does_not_hide_others() throws InterruptedException {
    for (int i = 0; i < 100; i++) {
      refuse(1, "lamp-" + i);
    }
    refuse(2, "plug");

    assertThat(lines.take()).isEqualTo("Refused 'lamp-0' from 10.0.0.1 on lan: why. Advice.");
    assertThat(lines.take()).contains("'plug'");
  }

  @Test
  void a_subscriber_that_misses_large_messages_gets_one_line_per_minute()
      throws InterruptedException {
    log.onDropped(new Drop(1, 0, Counter.DROPPED_EXPIRED, "t", "clock", "p", 0, 1));
    log.onDropped(new Drop(1, 0, Counter.DROPPED_TOO_LARGE, "t", null, "p", 0, 1));
    for (String subscriber : new String[] {"lamp", "lamp", "plug"}) {
      log.onDropped(new Drop(1, 0, Counter.DROPPED_TOO_LARGE, "t", subscriber, "p", 0, 300));
    }

    assertThat(lines.take()).startsWith("A message of 300 bytes on 't' was not sent to 'lamp'");
    assertThat(lines.take()).contains("'plug'");
  }

  @Test
  void a_flood_is_cut_off_until_the_next_minute() throws InterruptedException {
    for (int i = 0; i < 100; i++) {
      refuse(i, "flood");
    }
    nowNanos += TimeUnit.MINUTES.toNanos(1);
    refuse(1, "later");

    for (int i = 0; i < RefusalLog.LINES_MAX; i++) {
      assertThat(lines.take()).contains("'flood'");
    }
    assertThat(lines.take()).startsWith("More clients were refused");
    assertThat(lines.take()).contains("'later'");
  }

  @Test
  void a_client_id_cannot_control_the_terminal() throws InterruptedException {
    refuse(1, "é\033[2J\n" + Character.toString(0x202E) + "x".repeat(1_000));

    assertThat(lines.take()).startsWith("Refused 'é?[2J??x").hasSizeLessThan(150);
  }

  @Test
  void a_stuck_terminal_does_not_hold_up_the_caller() throws InterruptedException {
    var unstuck = new CompletableFuture<String>();
    log = new RefusalLog(true, () -> nowNanos, line -> lines.add(unstuck.join() + line));

    for (int i = 0; i < 100; i++) {
      nowNanos += TimeUnit.MINUTES.toNanos(1);
      refuse(1, "lamp");
    }
    unstuck.complete("");

    assertThat(lines.take()).contains("'lamp'");
  }

  @Test
  void phones_that_time_out_do_not_hide_a_refusal() throws InterruptedException {
    for (int i = 0; i < 25; i++) {
      var phone = new InetSocketAddress("10.0.1." + i, 1);
      log.onDisconnect(
          new Peer(phone, phone, null, ListenerSettings.ofBridges(1), false),
          "phone",
          ReasonCode.KEEP_ALIVE_TIMEOUT,
          null);
    }
    refuse(1, "lamp");

    for (int i = 0; i <= RefusalLog.LINES_MAX; i++) {
      assertThat(lines.take()).contains("keep alive timeout");
    }
    assertThat(lines.take()).contains("'lamp'");
  }
}
