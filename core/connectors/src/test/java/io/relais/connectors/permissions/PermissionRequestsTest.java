package io.relais.connectors.permissions;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.access.Client;
import io.relais.connectors.permissions.Permissions.Decision;
import io.relais.runtime.ManualClock;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PermissionRequestsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final TopicQuestion QUERY =
      new TopicQuestion(Client.unknown("a", new InetSocketAddress(0)), true, "t", 1, false);

  private final ManualClock clock = new ManualClock();
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final Set<String> parties = new HashSet<>();
  private boolean hangs;

  private final PermissionSource source =
      new PermissionSource() {
        @Override
        public List<String> dependsOn() {
          return List.of();
        }

        @Override
        public Permissions fetch(TopicQuestion query) throws IOException {
          if (hangs) {
            clock.advance(TIMEOUT.plusMillis(1));
            throw new IOException("it did not answer in time");
          }
          clock.advance(Duration.ofMillis(25));
          return Decision.ALLOW;
        }

        @Override
        public void close() {}
      };

  private final PermissionRequests requests =
      new PermissionRequests(
          "source",
          source,
          TIMEOUT,
          (party, task) -> {
            parties.add(party);
            return tasks.add(task);
          },
          clock);

  private List<CompletableFuture<Permissions>> submit(int count, boolean isBackground) {
    return Stream.generate(() -> requests.submit(QUERY, 1, isBackground)).limit(count).toList();
  }

  @Test
  void background_requests_are_scheduled_separately_and_survive_an_overload() {
    var waiting = submit(3_000, false);
    var background = submit(16, true);

    tasks.forEach(Runnable::run);

    assertThat(waiting.getLast()).isCompletedExceptionally();
    assertThat(background)
        .allSatisfy(request -> assertThat(request).isCompletedWithValue(Decision.ALLOW));
    assertThat(parties).hasSize(2);
  }

  @Test
  void the_whole_queue_fails_after_one_timeout_if_the_source_hangs() {
    hangs = true;
    var all = Stream.of(submit(400, false), submit(400, true)).flatMap(List::stream).toList();

    tasks.forEach(Runnable::run);

    assertThat(all).allMatch(CompletableFuture::isCompletedExceptionally);
    assertThat(requests.sent()).isOne();
    assertThat(requests.problem()).isEqualTo("it has not responded to any request for 5000 ms");
  }
}
