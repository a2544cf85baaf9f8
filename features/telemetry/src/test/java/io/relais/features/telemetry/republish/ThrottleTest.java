package io.relais.features.telemetry.republish;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.features.telemetry.SampleRules;
import io.relais.rules.rule.Rule;
import io.relais.storage.Message;
import io.relais.storage.StreamBlock;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ThrottleTest {
  private final Throttle throttle = new Throttle(0);
  private final Rule.Republish rule =
      requireNonNull(
          SampleRules.air("'republish': {'topic': 'out', 'throttle': '1m'}").republish());

  private boolean passes(int topic, long millis) {
    Message message = Message.of("t" + topic, new byte[1], 0, false);
    boolean passes =
        throttle.passes(
            1,
            rule,
            new Reshaper.Output(message, message.payload()),
            new StreamBlock.Entry(0, millis, message),
            0);
    throttle.settle(1);
    return passes;
  }

  @Test
  void an_unchanged_value_is_renewed_before_an_old_reading_of_a_site_expires() {
    Rule.Republish onChange =
        requireNonNull(
            SampleRules.air("'republish': {'topic': 'out', 'on-change': true, 'expiry': '30s'}")
                .republish());
    Message message = Message.of("t", new byte[1], 0, false);
    var output = new Reshaper.Output(message, message.payload());
    var entry = new StreamBlock.Entry(0, 100_000, message);

    assertThat(
            Stream.of(29_000, 20_000, 10_000, 0)
                .filter(earlier -> throttle.passes(1, onChange, output, entry, earlier)))
        .containsExactly(29_000, 10_000);
  }

  @Test
  void beyond_its_limit_the_first_topics_stay_throttled_and_the_others_are_counted() {
    IntStream.range(0, Throttle.TOPICS_MIN).forEach(topic -> passes(topic, 0));
    assertThat(throttle.unchecked()).isZero();

    assertThat(IntStream.range(-1, Throttle.TOPICS_MIN).filter(topic -> passes(topic, 5_000)))
        .containsExactly(-1);
    assertThat(throttle.unchecked()).isOne();

    assertThat(List.of(passes(-1, 60_000), passes(-1, 60_001))).containsExactly(true, false);
  }

  @Test
  void the_backlog_of_a_site_is_throttled_by_the_times_of_its_readings() {
    Message message = Message.of("t", new byte[1], 0, false);
    var output = new Reshaper.Output(message, message.payload());
    var entry = new StreamBlock.Entry(0, 1_000_000, message);

    assertThat(
            Stream.of(150_000, 120_000, 90_000, 60_000, 30_000, 0)
                .filter(earlier -> throttle.passes(1, rule, output, entry, earlier)))
        .containsExactly(150_000, 90_000, 30_000);
    assertThat(Stream.of(900_000, 0, 800_000, 0))
        .as("another site's backlog between current readings")
        .noneMatch(earlier -> throttle.passes(1, rule, output, entry, earlier));
  }
}
