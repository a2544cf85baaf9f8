package io.relais.features.webhooks;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.cluster.Store;
import io.relais.cluster.state.LateEffects;
import io.relais.connectors.Destination;
import io.relais.connectors.aside.BlockingLane;
import io.relais.connectors.aside.SetAsideStore;
import io.relais.runtime.ManualClock;
import io.relais.spi.toolkit.Bisector;
import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.SetAsideMessage;
import io.relais.storage.StoreLimits;
import io.relais.storage.table.HeapTables;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests [EventRetries] with a store in memory, after a request to retry the events 0 to 99.
class EventRetriesTest {
  private static final Destination DESTINATION = new Destination(Destination.WEBHOOK, "w");

  private final ManualClock clock = new ManualClock();
  private final Store store =
      Store.ofSingleNode(
          "n",
          new HeapTables(),
          0,
          failure -> {
            throw new IllegalStateException(failure);
          });
  private final SetAsideStore setAside =
      new SetAsideStore(store, store.lane(Runnable::run), DESTINATION);
  private final List<Integer> accepted = new ArrayList<>();
  private final AtomicLong sent = new AtomicLong();
  private Predicate<List<Integer>> fails = _ -> false;
  private boolean hasBeenFailing;

  @BeforeEach
  void requestRetry() throws Exception {
    store.start(StoreLimits.defaults(), new LateEffects());
    setAside.add(IntStream.range(0, 100).mapToObj(EventRetriesTest::event).toList(), "", null);
    new BlockingLane(store, store.lane(Runnable::run))
        .submit(new Command.RetrySetAside(DESTINATION.key(), 0, Long.MAX_VALUE));
  }

  @AfterEach
  void close() {
    store.close();
  }

  private static SetAsideMessage event(int number) {
    Message message = Message.of("" + number, new byte[0], 1, false);
    return new SetAsideMessage(
        0, 0, "status 400", SetAsideMessage.Origin.UNKNOWN, message, SetAsideMessage.NO_STATE);
  }

  private Bisector.Outcome post(List<Occurrence> events) throws IOException {
    List<Integer> numbers =
        events.stream().map(event -> Integer.valueOf(event.message.topic())).toList();
    if (fails.test(numbers)) {
      throw new IOException("status 500");
    }
    accepted.addAll(numbers);
    return Bisector.Stored.ALL;
  }

  private EventRetries retries(WebhookScope scope) {
    Duration second = Duration.ofSeconds(1);
    var settings =
        new WebhookSettings(
            "w",
            URI.create("http://localhost"),
            List.of(),
            List.of(),
            List.of(),
            100,
            second,
            1_000,
            second,
            0,
            second,
            null,
            scope);
    return new EventRetries(settings, setAside, this::post, sent, clock);
  }

  private void runTenMinutes(EventRetries retries) throws InterruptedException {
    for (int i = 0; i < 6_000; i++) {
      retries.step();
      hasBeenFailing |= retries.problem() != null;
      clock.advance(Duration.ofMillis(100));
    }
  }

  @Test
  void a_retry_waits_for_the_end_of_an_outage() throws Exception {
    EventRetries retries = retries(WebhookScope.WHOLE_BROKER);
    fails = _ -> true;
    runTenMinutes(retries);
    assertThat(retries.problem()).isEqualTo("status 500");
    assertThat(setAside.list().reason()).isEqualTo("status 400");

    fails = _ -> false;
    runTenMinutes(retries);

    assertThat(accepted).isEqualTo(IntStream.range(0, 100).boxed().toList());
  }

  @Test
  void events_that_always_fail_do_not_slow_a_retry_to_one_per_minute() throws Exception {
    fails = numbers -> numbers.stream().anyMatch(number -> number < 99);

    runTenMinutes(retries(WebhookScope.WHOLE_BROKER));

    assertThat(accepted).containsExactly(99);
    assertThat(hasBeenFailing).isFalse();
    assertThat(setAside.list().isRetrying()).isFalse();
    assertThat(setAside.list().reason()).isEqualTo("status 500");
  }

  @Test
  void a_new_event_that_arrives_shows_that_a_service_without_empty_arrays_is_up() throws Exception {
    EventRetries retries = retries(WebhookScope.WHOLE_BROKER);
    fails = numbers -> numbers.isEmpty() || numbers.contains(0);
    runTenMinutes(retries);

    sent.incrementAndGet();
    runTenMinutes(retries);

    assertThat(accepted).hasSize(99);
  }

  @Test
  void a_webhook_whose_tenant_is_gone_sends_nothing() throws Exception {
    runTenMinutes(retries(new WebhookScope("acme", null)));

    assertThat(accepted).isEmpty();
    assertThat(setAside.list().messages()).isEqualTo(100);
  }
}
