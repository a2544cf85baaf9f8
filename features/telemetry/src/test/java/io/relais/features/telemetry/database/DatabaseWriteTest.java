package io.relais.features.telemetry.database;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.cluster.Store;
import io.relais.cluster.ordering.Lane;
import io.relais.features.telemetry.history.HistoryFeed;
import io.relais.features.telemetry.lines.LineParser;
import io.relais.features.telemetry.lines.SeriesKeyCache;
import io.relais.features.telemetry.stream.Follower;
import io.relais.rules.history.History;
import io.relais.rules.history.WriteCheck;
import io.relais.runtime.Clock;
import io.relais.spi.Point;
import io.relais.storage.Command;
import io.relais.storage.Effects;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.StoreLimits;
import io.relais.storage.StreamState;
import io.relais.storage.table.HeapTables;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests InfluxDB write requests against an in-memory store. The test runs no history, so the
/// accepted lines stay queued in the store.
class DatabaseWriteTest {
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

  /// A clock that advances by one second on every call of `nanos()`, so that every wait times out
  /// immediately.
  private final Clock clock =
      new Clock() {
        private final AtomicLong seconds = new AtomicLong();

        @Override
        public long nanos() {
          return TimeUnit.SECONDS.toNanos(seconds.incrementAndGet());
        }

        @Override
        public Instant instant() {
          return NOW;
        }
      };

  private final Store store =
      Store.ofSingleNode(
          "n",
          new HeapTables(),
          0,
          failure -> {
            throw new IllegalStateException(failure);
          });
  private final ReentrantLock growthLock = new ReentrantLock();
  private final List<Boolean> wasLockedAtEachCheck = new ArrayList<>();
  private final History history =
      proxy(
          History.class,
          method -> method.equals("checkWrite") ? new Limits() : (Object) 3_600_000L);
  private final HistoryFeed feed;

  /// A fake check, for which the measurement `new` adds a series and the measurement `full` exceeds
  /// a limit.
  private final class Limits implements WriteCheck {
    private boolean hasGrown;

    @Override
    public @Nullable String check(Point point) {
      wasLockedAtEachCheck.add(growthLock.isLocked());
      hasGrown |= point.tags().containsValue("new");
      return point.tags().containsValue("full") ? "max-series" : null;
    }

    @Override
    public boolean hasGrown() {
      return hasGrown;
    }
  }

  DatabaseWriteTest() {
    store.start(StoreLimits.defaults(), proxy(Effects.class, _ -> true));
    var outcome = new CompletableFuture<Outcome>();
    Lane lane = store.lane(Runnable::run);
    lane.submit(
        new Command.WantStreams("", List.of(new Command.WantedStream("db", 1, "", List.of("h")))),
        outcome::complete);
    lane.flush();
    outcome.join();
    var task = new Follower.Task("h", "h", 100, Duration.ofSeconds(1), () -> true);
    feed = new HistoryFeed("db", true, store, new Follower(task, history, store, clock), clock);
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void the_stream_gets_only_the_accepted_lines() throws Exception {
    write("m v=1\nm v=4");
    long bytesOfAcceptedLines = stream().bytes();

    WriteResult result = write("m v=1\n# comment\nm v=\nm v=2 1\nfull v=3\nm v=4");

    assertThat(result.error())
        .startsWith("partial write: unable to parse 'm v='")
        .endsWith("points beyond retention policy dropped=2");
    assertThat(stream().bytes()).isEqualTo(2 * bytesOfAcceptedLines);
  }

  @Test
  void only_a_request_that_adds_a_series_takes_the_lock_and_checks_again() throws Exception {
    write("m v=1");
    assertThat(wasLockedAtEachCheck).containsExactly(false);

    wasLockedAtEachCheck.clear();
    assertThat(write("m v=1\nnew v=1\nm v=2").error()).isNull();

    assertThat(wasLockedAtEachCheck).containsExactly(false, false, true, true);
    assertThat(growthLock.isLocked()).isFalse();
  }

  @Test
  void a_high_backlog_refuses_writes_before_the_stream_drops_any() {
    String lines = "new v=1\n" + ("m v=\"" + "a".repeat(50_000) + "\"\n").repeat(200);

    assertThatThrownBy(() -> write(lines))
        .isInstanceOf(IOException.class)
        .hasMessage("the backlog of the history is too high");

    assertThat(stream().first()).isZero();
    assertThat(stream().bytes()).isBetween(4L << 20, 5L << 20);
    assertThat(growthLock.isLocked()).isFalse();
  }

  @Test
  void an_import_leaves_room_in_the_backlog_for_writers() throws Exception {
    Message entry = Message.of("$import", new byte[128 << 10], 1, false);

    assertThatThrownBy(
            () -> {
              for (int i = 0; i < 100; i++) {
                feed.add(entry);
              }
            })
        .hasMessage("the backlog of the history is too high");

    assertThat(write("m v=1").error()).isNull();
  }

  private WriteResult write(String lines) throws IOException, InterruptedException {
    long nowNanos = TimeUnit.MILLISECONDS.toNanos(NOW.toEpochMilli());
    return new DatabaseWrite("db", history, feed, growthLock, NOW.toEpochMilli())
        .run(
            new ByteArrayInputStream(lines.getBytes(UTF_8)),
            new LineParser(new SeriesKeyCache(0), 1, nowNanos));
  }

  private StreamState stream() {
    return requireNonNull(store.streams().get("db"));
  }

  private static <T> T proxy(Class<T> type, Function<String, Object> resultByMethod) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, _) -> resultByMethod.apply(method.getName())));
  }
}
