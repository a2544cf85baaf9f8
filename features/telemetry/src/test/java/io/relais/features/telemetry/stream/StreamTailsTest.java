package io.relais.features.telemetry.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.limit.MessageLimits;
import io.relais.cluster.Store;
import io.relais.cluster.ordering.Lane;
import io.relais.features.telemetry.lines.SeriesKeyCache;
import io.relais.rules.RuleErrors;
import io.relais.rules.rule.NoLibraries;
import io.relais.rules.rule.Rule;
import io.relais.storage.Command;
import io.relais.storage.Effects;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.StoreLimits;
import io.relais.storage.table.HeapTables;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StreamTailsTest {
  private final Store store =
      Store.ofSingleNode(
          "n",
          new HeapTables(),
          0,
          failure -> {
            throw new IllegalStateException(failure);
          });
  private final Lane lane = store.lane(Runnable::run);
  private final StreamTails tails = new StreamTails(store, "history");
  private final ActiveRule rule =
      new ActiveRule(
          Rule.of("r", "{device}", "history"),
          new RuleErrors(),
          new NoLibraries(),
          new MessageLimits(1_000, MessageLimits.PAYLOAD_SETTING, 200, false),
          List.of(),
          Map.of(),
          new SeriesKeyCache(0));

  StreamTailsTest() {
    var noEffects =
        (Effects)
            Proxy.newProxyInstance(
                Effects.class.getClassLoader(), new Class<?>[] {Effects.class}, (_, _, _) -> true);
    store.start(StoreLimits.defaults(), noEffects);
    store.setSyncInterval(Duration.ofMinutes(10));
    apply(
        new Command.WantStreams(
            "", List.of(new Command.WantedStream("r", 1, "+", List.of("history")))));
  }

  @AfterEach
  void close() {
    store.close();
  }

  /// Applies a command without causing a sync, as a QoS 0 publish does.
  private void apply(Command command) {
    var outcome = new CompletableFuture<Outcome>();
    lane.submitLater(command, outcome::complete);
    lane.flush();
    outcome.join();
  }

  private void publish(String topic, String payload) {
    apply(new Command.RecordMessage(Message.of(topic, payload.getBytes(UTF_8), 0, false), 1_000));
  }

  private List<String> values() throws IOException {
    return tails.read(List.of(rule)).getOrDefault("r", List.of()).stream()
        .map(StreamTails.Value::point)
        .map(point -> point.tags().get("device") + "=" + point.fields().getFirst().number())
        .toList();
  }

  @Test
  void the_newest_value_of_each_series_is_read_without_a_sync() throws IOException {
    publish("a", "1");
    publish("b", "2");
    assertThat(values()).containsExactly("a=1.0", "b=2.0");
    long syncs = store.syncs().count();

    publish("a", "3");
    publish("b", "");

    assertThat(values()).containsExactly("b=2.0", "a=3.0");
    assertThat(store.syncs().count()).isEqualTo(syncs);
  }

  @Test
  void a_value_is_dropped_when_the_history_has_passed_it() throws IOException {
    publish("a", "1");
    publish("b", "2");
    assertThat(values()).hasSize(2);

    apply(
        new Command.Followed(requireNonNull(store.streams().get("r")).id(), "history", 1, 0, 1, 0));

    assertThat(values()).containsExactly("b=2.0");
  }
}
