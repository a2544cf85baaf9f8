package io.relais.systemtests.connectors;

import static io.relais.systemtests.telemetry.Asking.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.connectors.Connector;
import io.relais.connectors.ConnectorThread;
import io.relais.connectors.Connectors;
import io.relais.runtime.ManualClock;
import io.relais.systemtests.EmbeddedRelais;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

/// Tests that bridges and sources report a problem only while they have one.
class ConnectorStatusTest {
  private interface Attempt {
    void run(ConnectorThread thread) throws IOException;
  }

  private record Scripted(String type, String address, BlockingQueue<Attempt> attempts)
      implements Connector {
    @Override
    public Attempts open(ConnectorThread thread) {
      return () -> attempts.take().run(thread);
    }
  }

  @Test
  void an_orderly_reconnection_does_not_bring_back_a_solved_problem() {
    var clock = new ManualClock();
    var source = new Scripted("scripted", "nowhere", new LinkedBlockingQueue<>());
    try (var relais = EmbeddedRelais.start();
        var connectors = new Connectors(relais.broker(), clock)) {
      connectors.change(Map.of(new Connector.Id(Connector.Kind.SOURCE, "s"), source), 100);
      source.attempts.add(
          _ -> {
            throw new IOException("down");
          });
      soon(() -> assertThat(connectors.all().getFirst().problem()).isEqualTo("down"));
      clock.advance(Duration.ofMinutes(1));

      source.attempts.add(
          thread -> {
            thread.onConnected();
            clock.advance(Duration.ofHours(1));
          });
      source.attempts.add(ConnectorThread::onReceived);

      soon(() -> assertThat(connectors.all().getFirst().received()).isOne());
      assertThat(connectors.all().getFirst().problem()).isNull();
    }
  }
}
