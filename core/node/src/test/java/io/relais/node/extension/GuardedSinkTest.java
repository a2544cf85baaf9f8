package io.relais.node.extension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.relais.rules.sink.StreamBatch;
import io.relais.spi.Batch;
import io.relais.spi.Sink;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class GuardedSinkTest {
  private static final Batch BATCH = new StreamBatch("m", 1, 0, 0, 0, 0, List.of(), List.of());

  private final PluginGuard guard = new PluginGuard("odd", getClass().getClassLoader());
  private final AtomicInteger opened = new AtomicInteger();

  @AfterEach
  void close() {
    guard.close();
  }

  private Sink guarded(Sink sink, Duration limit) {
    var settings =
        new Sink.Settings() {
          @Override
          public String address() {
            return "here";
          }

          @Override
          public Sink open() {
            opened.incrementAndGet();
            return sink;
          }
        };
    return new GuardedSink.Settings(settings, guard, limit).open();
  }

  @Test
  void a_server_that_is_down_does_not_count_as_a_plugin_failure() {
    Sink sink =
        guarded(
            (_, _) -> {
              throw new IOException("down");
            },
            Duration.ofMinutes(1));

    assertThatThrownBy(() -> sink.write(BATCH, (_, _) -> {})).hasMessage("down");
    assertThatThrownBy(() -> sink.write(BATCH, (_, _) -> {})).hasMessage("down");

    assertThat(guard.failures()).isZero();
    assertThat(opened).hasValue(1);
  }

  @Test
  void an_error_is_counted_and_the_sink_is_opened_again() throws IOException {
    Sink sink =
        guarded(
            (_, _) -> {
              throw new StackOverflowError();
            },
            Duration.ofMinutes(1));

    assertThatThrownBy(() -> sink.write(BATCH, (_, _) -> {}))
        .isInstanceOf(IOException.class)
        .hasMessage("The plugin odd failed: write threw java.lang.StackOverflowError");
    sink.maintain();

    assertThat(guard.failures()).isOne();
    assertThat(opened).hasValue(2);
  }

  @Test
  void a_write_that_hangs_is_interrupted_and_counted() {
    var ended = new AtomicBoolean();
    Sink sink =
        guarded(
            (_, _) -> {
              try {
                new CountDownLatch(1).await();
              } finally {
                ended.set(true);
              }
            },
            Duration.ofSeconds(2));

    assertThatThrownBy(() -> sink.write(BATCH, (_, _) -> {}))
        .hasMessage("The plugin odd failed: write did not respond within 2s");

    await().untilTrue(ended);
    assertThat(guard.timeouts()).isOne();
    assertThat(guard.failures()).isZero();
  }
}
