package io.relais.node.extension;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FeedTest {
  private final Feed feed = new Feed("test", 100);
  private final List<String> heard = new CopyOnWriteArrayList<>();

  @AfterEach
  void close() {
    feed.close();
  }

  private void offer(String... events) {
    for (String text : events) {
      feed.offer(60, () -> heard.add(text));
    }
  }

  private void catchUp() {
    assertThat(feed.caughtUp(Thread.currentThread())).succeedsWithin(Duration.ofSeconds(10));
  }

  @Test
  void beyond_its_bytes_it_counts_what_it_drops_until_the_listener_has_caught_up() {
    offer("a", "b", "c", "d");
    feed.start(() -> heard.add("first"));
    catchUp();
    offer("e");
    catchUp();

    assertThat(heard).containsExactly("first", "a", "b", "e");
    assertThat(feed.dropped()).isEqualTo(2);
  }

  @Test
  void a_listener_that_fails_gets_the_next_call() {
    feed.offer(
        1,
        () -> {
          throw new AssertionError("of the listener");
        });
    offer("a");
    feed.start(() -> {});
    feed.finish();

    assertThat(heard).containsExactly("a");
  }

  @Test
  void after_close_the_listener_gets_nothing_and_nobody_waits_for_it() {
    feed.offer(1, feed::close);
    offer("a");
    var waiter = feed.caughtUp(Thread.currentThread());
    feed.start(() -> {});
    feed.finish();

    assertThat(waiter).isCompleted();
    assertThat(heard).isEmpty();
  }

  @Test
  void a_listener_does_not_wait_for_itself() {
    feed.offer(1, () -> heard.add("done " + feed.caughtUp(Thread.currentThread()).isDone()));
    feed.start(() -> {});
    catchUp();

    assertThat(heard).containsExactly("done true");
  }
}
