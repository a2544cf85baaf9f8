package io.relais.plugins.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.runtime.ManualClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FetchedCopiesTest {
  private final ManualClock clock = new ManualClock();

  private FetchedCopies withStoredValue(int identifier) {
    var copies = new FetchedCopies(identifier, clock);
    copies.addStored("in/t", "1".getBytes(UTF_8));
    return copies;
  }

  private static boolean isCopy(FetchedCopies copies, String payload, Properties properties) {
    return copies.isCopy(
        "in/t", new Packet.Publish(false, 1, true, "t", 1, properties, payload.getBytes(UTF_8)));
  }

  @ParameterizedTest
  @ValueSource(ints = {FetchedCopies.NO_IDENTIFIER, 7})
  void each_fetch_brings_one_copy_and_other_repetitions_are_live(int identifier) {
    FetchedCopies copies = withStoredValue(identifier);
    assertThat(isCopy(copies, "1", Properties.NONE)).as("before the fetch").isFalse();

    for (int fetch = 0; fetch < 2; fetch++) {
      Properties fetched = copies.onFetch("#");
      assertThat(isCopy(copies, "1", fetched)).isTrue();
      assertThat(isCopy(copies, "1", fetched)).isFalse();
    }
  }

  @Test
  void a_changed_value_is_no_copy_and_neither_is_its_repetition() {
    FetchedCopies copies = withStoredValue(7);
    Properties fetched = copies.onFetch("t");

    assertThat(isCopy(copies, "2", fetched)).isFalse();
    assertThat(isCopy(copies, "2", fetched)).isFalse();
  }

  @Test
  void the_copy_is_found_behind_messages_that_were_queued_under_another_identifier() {
    FetchedCopies copies = withStoredValue(7);
    Properties fetched = copies.onFetch("t");
    Properties queued = Properties.builder().add(Property.SUBSCRIPTION_IDENTIFIER, 6).build();

    assertThat(isCopy(copies, "1", queued)).isFalse();
    assertThat(isCopy(copies, "2", queued)).isFalse();
    assertThat(isCopy(copies, "2", fetched)).isTrue();
  }

  @Test
  void no_copy_is_expected_from_a_refused_or_unrelated_filter_or_long_after_the_fetch() {
    FetchedCopies copies = withStoredValue(FetchedCopies.NO_IDENTIFIER);
    copies.onFetch("other");
    copies.onFetch("#");
    copies.onRefused("#");
    assertThat(isCopy(copies, "1", Properties.NONE)).isFalse();

    copies.onFetch("t");
    clock.advance(Duration.ofMinutes(6));
    copies.tick();

    assertThat(isCopy(copies, "1", Properties.NONE)).isFalse();
  }

  @Test
  void a_copy_is_expected_while_a_backlog_arrives_but_not_after_a_pause() {
    FetchedCopies behindBacklog = withStoredValue(7);
    FetchedCopies withoutCopy = withStoredValue(7);
    Properties fetched = behindBacklog.onFetch("t");
    withoutCopy.onFetch("t");
    behindBacklog.onLastFetch();
    withoutCopy.onLastFetch();

    for (int second = 0; second < 10; second++) {
      clock.advance(Duration.ofSeconds(1));
      var queued = new Packet.Publish(false, 1, false, "x", 1, Properties.NONE, new byte[0]);
      var live = new Packet.Publish(false, 1, false, "x", 1, fetched, new byte[0]);
      behindBacklog.isCopy("in/x", queued);
      withoutCopy.isCopy("in/x", live);
      behindBacklog.tick();
      withoutCopy.tick();
    }

    assertThat(isCopy(behindBacklog, "1", fetched)).isTrue();
    assertThat(isCopy(withoutCopy, "1", fetched)).isFalse();
  }
}
