package io.relais.broker.listener;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.netty.channel.embedded.EmbeddedChannel;
import io.relais.broker.listener.Trial.Options;
import io.relais.broker.settings.Transport;
import io.relais.runtime.ManualClock;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class ConnectionAcceptorTest {
  private final ManualClock clock = new ManualClock();

  @Test
  void without_file_descriptors_accepting_pauses_and_advice_is_logged_once_per_minute() {
    ListenerCounters counters = new ListenerCounters();
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    Logger logger = (Logger) LoggerFactory.getLogger(ConnectionAcceptor.class);
    log.start();
    logger.addAppender(log);
    EmbeddedChannel channel =
        new EmbeddedChannel(
            new ConnectionAcceptor(
                Options.of(Transport.TCP).settings(), counters, clock, () -> false));
    IOException failure = new IOException("accept(..) failed: Too many open files");

    for (int i = 0; i < 5; i++) {
      channel.pipeline().fireExceptionCaught(failure);
    }
    assertThat(channel.config().isAutoRead()).isFalse();
    channel.advanceTimeBy(ConnectionAcceptor.PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    channel.runScheduledPendingTasks();
    assertThat(channel.config().isAutoRead()).isTrue();
    clock.advance(Duration.ofSeconds(61));
    channel.pipeline().fireExceptionCaught(failure);

    logger.detachAppender(log);
    channel.checkException();
    assertThat(counters.get(Refusal.ACCEPT)).isEqualTo(6);
    assertThat(log.list)
        .hasSize(2)
        .allSatisfy(event -> assertThat(event.getFormattedMessage()).contains("ulimit -n"));
  }
}
