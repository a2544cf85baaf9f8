package io.relais.features.webhooks;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The topic of each message is its offset. The first 20 messages have the numbers from 100.
class StoredEventsTest {
  private final FakeBacklog backlog = new FakeBacklog();
  private final StoredEvents events = new StoredEvents(backlog);
  private final List<String> forgotten = new ArrayList<>();

  StoredEventsTest() {
    IntStream.range(0, 20).forEach(offset -> backlog.add("" + offset));
    follow();
    var _ = events.add(backlog.waiting(), 100);
  }

  private void follow() {
    events.follow(backlog.waiting(), (from, below) -> forgotten.add(from + ".." + below));
  }

  private String topicOf(long number) throws InterruptedException {
    return requireNonNull(events.read(number, WebhookScope.WHOLE_BROKER)).message.topic();
  }

  @Test
  void numbers_find_their_messages_across_pages_and_around_events_in_memory()
      throws InterruptedException {
    backlog.add("20");

    assertThat(events.add(backlog.waiting(), 125)).isEqualTo(126);

    assertThat(List.of(topicOf(119), topicOf(100), topicOf(125))).containsExactly("19", "0", "20");
    assertThat(events.read(120, WebhookScope.WHOLE_BROKER)).isNull();
    assertThat(events.size()).isEqualTo(21);
  }

  @Test
  void the_store_keeps_every_message_from_the_first_unfinished_one() {
    events.remove(100, 103);
    events.remove(104, 120);

    events.commit();
    assertThat(backlog.finishedBelow).isEqualTo(3);

    events.remove(103, 104);
    events.commit();
    assertThat(backlog.finishedBelow).isEqualTo(20);
  }

  @Test
  void messages_that_the_store_has_deleted_are_forgotten() {
    backlog.finishedBelow = 5;

    follow();

    assertThat(forgotten).containsExactly("100..105");
    assertThat(events.first()).isEqualTo(105);
  }

  @Test
  void a_node_that_loses_its_duty_finishes_nothing_and_starts_again_when_the_duty_returns()
      throws InterruptedException {
    backlog.isOnDuty = false;
    follow();
    events.commit();
    backlog.isOnDuty = true;
    follow();

    assertThat(forgotten).containsExactly("100..120");
    assertThat(events.add(backlog.waiting(), 200)).isEqualTo(220);
    assertThat(topicOf(200)).isEqualTo("0");
  }

  @Test
  void a_message_that_cannot_be_read_goes_on_waiting() throws InterruptedException {
    backlog.isReadable = false;
    assertThat(events.read(100, WebhookScope.WHOLE_BROKER)).isNull();

    backlog.isReadable = true;

    assertThat(topicOf(100)).isEqualTo("0");
  }
}
