package io.relais.features.telemetry.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.broker.limit.MessageLimits;
import io.relais.cluster.Store;
import io.relais.cluster.ordering.Lane;
import io.relais.features.telemetry.lines.SeriesKeyCache;
import io.relais.rules.RuleErrors;
import io.relais.rules.history.Corrections;
import io.relais.rules.history.Coverage;
import io.relais.rules.history.Deletion;
import io.relais.rules.history.History;
import io.relais.rules.history.NoHistory;
import io.relais.rules.history.Queries;
import io.relais.rules.history.TagFilter;
import io.relais.rules.rule.NoLibraries;
import io.relais.rules.rule.Rule;
import io.relais.runtime.ManualClock;
import io.relais.spi.Batch;
import io.relais.storage.Backup;
import io.relais.storage.Command;
import io.relais.storage.Effects;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.StoreLimits;
import io.relais.storage.table.HeapTables;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests how a [Follower] applies deletions while its history cannot write.
class PausedHistoryTest {
  private final ManualClock clock = new ManualClock();
  private final Store store =
      Store.ofSingleNode(
          "n",
          new HeapTables(),
          0,
          failure -> {
            throw new IllegalStateException(failure);
          });
  private final Lane lane = store.lane(Runnable::run);
  private final Topics history = new Topics();
  private final Follower follower;

  /// A history that keeps the topic of each message. A deletion removes all of them.
  private static final class Topics implements History, Corrections {
    final List<String> stored = new ArrayList<>();
    long offset;
    boolean isFull;
    boolean failsDeletions;
    int failingOffsets;

    @Override
    public void write(Batch batch, Rejections rejections) throws IOException {
      if (isFull && !batch.points().isEmpty()) {
        throw new IOException("full");
      }
      batch.entries().forEach(entry -> stored.add(entry.message().topic()));
      offset = batch.nextOffset();
    }

    @Override
    public long offset(String measurement, long stream) throws IOException {
      if (failingOffsets-- > 0) {
        throw new IOException("locked");
      }
      return offset;
    }

    @Override
    public void delete(String measurement, Deletion deletion) throws IOException {
      if (failsDeletions) {
        throw new IOException("read-only");
      }
      stored.clear();
    }

    @Override
    public Corrections corrections() {
      return this;
    }

    @Override
    public Deletion.Extent preview(String measurement, Deletion deletion) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void overwrite(Batch batch, Rejections rejections) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void change(Settings settings, List<Rule> rules) {}

    @Override
    public Queries queries() {
      return new NoHistory();
    }

    @Override
    public long keptMillis(String rule) {
      return Long.MAX_VALUE;
    }

    @Override
    public boolean isUsed() {
      return true;
    }

    @Override
    public List<Path> damaged() {
      return List.of();
    }

    @Override
    public Coverage coverage() {
      return Coverage.NONE;
    }

    @Override
    public void lend(Backup.Reader to) {}

    @Override
    public void replace(Download download) {}

    @Override
    public boolean hasRoomFor(long bytes) {
      return !isFull;
    }
  }

  PausedHistoryTest() {
    store.start(
        StoreLimits.defaults(),
        (Effects)
            Proxy.newProxyInstance(
                Effects.class.getClassLoader(), new Class<?>[] {Effects.class}, (_, _, _) -> true));
    var task = new Follower.Task("history", "history", 100, Duration.ofSeconds(1), () -> true);
    follower = new Follower(task, history, store, clock, () -> false);
    follower.setRules(
        List.of(
            new ActiveRule(
                Rule.of("r", "{device}", "history"),
                new RuleErrors(),
                new NoLibraries(),
                new MessageLimits(1_000, MessageLimits.PAYLOAD_SETTING, 200, false),
                List.of(),
                Map.of(),
                new SeriesKeyCache(0))));
    submit(
        new Command.WantStreams(
            "", List.of(new Command.WantedStream("r", 1, "+", List.of("history")))));
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void a_deletion_applies_at_once_and_again_to_the_points_that_waited() throws Exception {
    publish("written");
    run(2);
    history.isFull = true;

    publish("waiting");
    delete();
    publish("later");
    run(2);

    assertThat(history.stored).isEmpty();
    assertThat(hasDeleted()).isTrue();
    history.isFull = false;
    run(120);
    assertThat(history.stored).containsExactly("later");
  }

  @Test
  void a_deletion_that_the_history_has_passed_is_not_repeated() throws Exception {
    delete();
    publish("later");
    history.stored.add("later");
    history.offset = 2;
    history.failingOffsets = 1;

    run(120);

    assertThat(history.stored).containsExactly("later");
  }

  @Test
  void a_deletion_that_fails_is_reported_and_retried() throws Exception {
    publish("written");
    run(2);
    history.isFull = true;
    history.failsDeletions = true;

    publish("waiting");
    delete();
    run(2);

    assertThatThrownBy(this::hasDeleted).hasMessage("read-only");
    history.failsDeletions = false;
    run(120);
    assertThat(history.stored).isEmpty();
    assertThat(hasDeleted()).isTrue();
  }

  private boolean hasDeleted() throws IOException {
    return follower.hasDeleted(requireNonNull(store.streams().get("r")));
  }

  private void publish(String topic) {
    submit(
        new Command.RecordMessage(
            Message.of(topic, "1".getBytes(UTF_8), 0, false), clock.millis()));
  }

  private void delete() {
    submit(
        new Command.AddToStream(1, DeletionEntry.of(Deletion.ofSeries(new TagFilter(Map.of())))));
  }

  private void submit(Command command) {
    var outcome = new CompletableFuture<Outcome>();
    lane.submit(command, outcome::complete);
    lane.flush();
    outcome.join();
  }

  private void run(int seconds) throws InterruptedException {
    for (int i = 0; i < 10 * seconds; i++) {
      follower.step();
      clock.advance(Duration.ofMillis(100));
    }
  }
}
