package io.relais.features.alarms;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.count.Counter;
import io.relais.node.feature.Trouble;
import io.relais.runtime.ManualClock;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class LimitWatchTest {
  private final ManualClock clock = new ManualClock();
  private final LimitWatch watch = new LimitWatch(clock);

  private List<Trouble> after(int seconds, long dropped) {
    clock.advance(Duration.ofSeconds(seconds));
    return watch.troubles(
        LimitWatch.ofKernel(counter -> counter == Counter.DROPPED_QUEUE_FULL ? dropped : 0));
  }

  @Test
  void a_single_drop_reports_the_setting_of_its_limit_for_five_minutes() {
    assertThat(after(1, 0)).isEmpty();
    assertThat(after(1, 1)).map(Trouble::subject).containsExactly("limits.queue-messages");
    assertThat(after(299, 1)).hasSize(1);
    assertThat(after(1, 1)).isEmpty();
    assertThat(after(1, 2)).hasSize(1);
  }

  @Test
  void a_refusal_for_lack_of_room_does_not_blame_the_limits_of_queues() {
    List<Trouble> troubles =
        watch.troubles(LimitWatch.ofKernel(counter -> counter == Counter.DROPPED_NO_ROOM ? 1 : 0));

    assertThat(troubles).map(Trouble::subject).containsExactly("no-room");
    assertThat(troubles.getFirst().message()).doesNotContain("queue-messages");
  }

  @Test
  void a_limit_that_refuses_publishers_says_so() {
    assertThat(watch.troubles(LimitWatch.ofKernel(_ -> 1)))
        .filteredOn(trouble -> String.valueOf(trouble.subject()).startsWith("limits."))
        .hasSize(3)
        .allSatisfy(trouble -> assertThat(trouble.toString()).contains("refused"));
  }
}
