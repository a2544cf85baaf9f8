package io.relais.node.extension;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FeedTest {
  private final Feed feed = new Feed("test", 100);
  private final List<String> received = new CopyOnWriteArrayList<>();

  @AfterEach
  void close() {
    feed.close();
  }

  private void offer(String... events) {
    for (String text : events) {
      feed.offer(60, () -> received.add(text));
    }
  }

  private void catchUp() {
    assertThat(feed.caughtUp(Thread.currentThread())).succeedsWithin(Duration.ofSeconds(10));
  }

  @Test
  void events_over_the_byte_limit_are_dropped_and_counted_until_the_listener_catches_up() {
    offer("a", "b", "c", "d");
    feed.start(() -> received.add("first"));
    catchUp();
    offer("e");
    catchUp();

    assertThat(received).containsExactly("first", "a", "b", "e");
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

    assertThat(received).containsExactly("a");
  }

  @Test
  void after_close_the_listener_gets_nothing_and_nobody_waits_for_it() {
    feed.offer(1, feed::close);
    offer("a");
    var waiter = feed.caughtUp(Thread.currentThread());
    feed.start(() -> {});
    feed.finish();

    assertThat(waiter).isCompleted();
    assertThat(received).isEmpty();
  }

  @Test
  void a_listener_does_not_wait_for_itself() {
    feed.offer(1, () -> received.add("done " + feed.caughtUp(Thread.currentThread()).isDone()));
    feed.start(() -> {});
    catchUp();

    assertThat(received).containsExactly("done true");
  }
}
