package io.relais.connectors.aside;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.cluster.Store;
import io.relais.connectors.Destination;
import io.relais.runtime.ManualClock;
import io.relais.spi.Sink;
import io.relais.storage.Command;
import io.relais.storage.Effects;
import io.relais.storage.Message;
import io.relais.storage.SetAsideList;
import io.relais.storage.SetAsideMessage;
import io.relais.storage.SetAsideMessage.Refusal;
import io.relais.storage.StoreLimits;
import io.relais.storage.table.HeapTables;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests [SetAsideRetries] and [SetAsideStore] with a store in memory.
class SetAsideRetriesTest {
  private static final Destination DESTINATION = new Destination(Destination.SINK, "s");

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
  private final List<String> accepted = new ArrayList<>();
  private Predicate<String> refuses = _ -> false;
  private Predicate<String> fails = _ -> false;
  private IOException failure = new IOException("status 500");
  private int requests;

  SetAsideRetriesTest() {
    var noEffects =
        (Effects)
            Proxy.newProxyInstance(
                Effects.class.getClassLoader(), new Class<?>[] {Effects.class}, (_, _, _) -> true);
    store.start(StoreLimits.defaults(), noEffects);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void add(int payloadBytes, String... topics) throws Exception {
    setAside.add(
        Stream.of(topics)
            .map(
                topic ->
                    new SetAsideMessage(
                        0,
                        0,
                        "at first",
                        SetAsideMessage.Origin.UNKNOWN,
                        Message.of(topic, new byte[payloadBytes], 1, false),
                        SetAsideMessage.NO_STATE))
            .toList(),
        "",
        null);
  }

  private SetAsideRetries.Result send(List<SetAsideMessage> messages, int itemsMax) {
    requests++;
    if (messages.stream().map(entry -> entry.message().topic()).anyMatch(fails)) {
      return new SetAsideRetries.Failed(messages.size(), failure);
    }
    List<Refusal> refusals = new ArrayList<>();
    for (SetAsideMessage entry : messages) {
      if (refuses.test(entry.message().topic())) {
        refusals.add(new Refusal(entry.id(), "no\npartition", entry.retryState()));
      } else {
        accepted.add(entry.message().topic());
      }
    }
    return new SetAsideRetries.Answered(
        messages.size(), refusals, messages.size() - refusals.size(), List.of());
  }

  private void run(SetAsideRetries retries, int seconds) throws InterruptedException {
    for (int i = 0; i < 10 * seconds; i++) {
      retries.step(this::send);
      clock.advance(Duration.ofMillis(100));
    }
  }

  private SetAsideRetries retries(boolean isAutomatic) {
    return new SetAsideRetries(setAside, clock, isAutomatic, 100);
  }

  private void request(long from, long below) throws Exception {
    setAside.submit(new Command.RetrySetAside(DESTINATION.key(), from, below));
  }

  private List<String> left() throws Exception {
    return setAside.read(0, Long.MAX_VALUE, 100).stream()
        .map(entry -> entry.message().topic() + ": " + entry.reason())
        .toList();
  }

  @Test
  void accepted_messages_leave_the_list_and_refused_ones_get_the_new_reason() throws Exception {
    add(0, "a", "b", "c");
    refuses = "b"::equals;
    run(retries(true), 60);
    assertThat(accepted).containsExactly("a", "c");
    assertThat(left()).containsExactly("b: no partition");
  }

  @Test
  void an_automatic_retry_that_changes_nothing_is_not_stored() throws Exception {
    add(0, "a");
    refuses = _ -> true;
    SetAsideRetries retries = retries(true);
    run(retries, 10);
    SetAsideList before = setAside.list();
    int requestsBefore = requests;
    run(retries, 300);
    assertThat(requests).isGreaterThan(requestsBefore);
    assertThat(setAside.list()).isSameAs(before);
  }

  @Test
  void an_outage_does_not_replace_the_reasons() throws Exception {
    add(0, "a", "b");
    fails = _ -> true;
    run(retries(true), 600);
    assertThat(left()).containsExactly("a: at first", "b: at first");
  }

  @Test
  void a_request_ends_although_one_message_always_fails() throws Exception {
    add(0, "a", "b", "c", "d");
    fails = "b"::equals;
    request(1, 5);
    run(retries(false), 120);
    assertThat(accepted).containsExactly("a", "c", "d");
    assertThat(left()).containsExactly("b: status 500");
    assertThat(setAside.list().isRetrying()).isFalse();
  }

  @Test
  void a_request_waits_as_long_as_the_server_asks_and_sends_only_its_messages() throws Exception {
    add(0, "a", "b", "c");
    fails = _ -> true;
    failure = new Sink.TryLater("status 429", Duration.ofMinutes(10));
    request(2, 3);
    SetAsideRetries retries = retries(false);
    run(retries, 599);
    assertThat(requests).isEqualTo(1);
    assertThat(setAside.list().isRetrying()).isTrue();

    fails = _ -> false;
    run(retries, 2);
    assertThat(accepted).containsExactly("b");
    assertThat(left()).containsExactly("a: at first", "c: at first");
  }

  @Test
  void messages_that_need_several_commands_keep_their_order() throws Exception {
    add(200_000, "a", "b", "c", "d", "e");
    run(retries(true), 60);
    assertThat(accepted).containsExactly("a", "b", "c", "d", "e");
    assertThat(setAside.list().bytes()).isZero();
  }
}
