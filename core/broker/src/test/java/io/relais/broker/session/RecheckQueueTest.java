package io.relais.broker.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class RecheckQueueTest {
  private static final int CLIENTS = 100_000;

  private long nowMillis;
  private final RecheckQueue queue = new RecheckQueue(1, () -> nowMillis);
  private final ArrayDeque<Consumer<Boolean>> inFlight = new ArrayDeque<>();
  private int started;

  /// Queues the permission recheck of one client.
  ///
  /// @param needsService whether the recheck waits for an external service, and so stays in flight.
  ///   If false, it finishes immediately
  private void addClient(boolean needsService) {
    queue.add(
        done -> {
          started++;
          if (needsService) {
            inFlight.add(done);
          } else {
            done.accept(true);
          }
        });
  }

  private void timeOutAllInFlight() {
    nowMillis += 5_000;
    for (int left = inFlight.size(); left > 0; left--) {
      inFlight.remove().accept(false);
    }
  }

  @Test
  void all_clients_are_checked_with_only_a_few_requests_in_flight() {
    for (int i = 0; i < CLIENTS; i++) {
      addClient(true);
    }

    int inFlightMax = 0;
    while (!inFlight.isEmpty()) {
      inFlightMax = Math.max(inFlightMax, inFlight.size());
      nowMillis += 25;
      inFlight.remove().accept(true);
    }

    assertThat(started).isEqualTo(CLIENTS);
    assertThat(inFlightMax).isEqualTo(RecheckQueue.SLOTS);
  }

  @Test
  void a_long_run_of_clients_with_nothing_to_check_does_not_overflow_the_stack() {
    for (int i = 0; i < CLIENTS; i++) {
      addClient(i < RecheckQueue.SLOTS);
    }

    inFlight.remove().accept(true);

    assertThat(started).isEqualTo(CLIENTS);
  }

  @Test
  void a_hanging_service_gets_more_slots_until_it_recovers() {
    for (int i = 0; i < CLIENTS; i++) {
      addClient(i % 10 == 0);
    }

    for (int round = 0; round < 4; round++) {
      timeOutAllInFlight();
    }
    assertThat(inFlight).hasSize(RecheckQueue.SLOTS_MAX);

    for (int i = 0; i < 2 * RecheckQueue.SLOTS_MAX; i++) {
      nowMillis += 25;
      inFlight.remove().accept(true);
    }
    assertThat(inFlight).hasSize(RecheckQueue.SLOTS);
  }
}
