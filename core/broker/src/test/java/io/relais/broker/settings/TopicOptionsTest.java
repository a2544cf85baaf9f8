package io.relais.broker.settings;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.storage.ArrivalStamp;
import io.relais.storage.Message;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TopicOptionsTest {
  private static final Instant EARLIER = Instant.parse("2026-01-01T00:00:00Z");
  private static final Instant NOW = EARLIER.plusSeconds(60);
  private static final Message PLAIN = Message.of("a/b", new byte[0], 0, false);

  private final TopicOptions options =
      new TopicOptions("a/#", true, Duration.ofSeconds(5), true, List.of("ann"), List.of("sites"));
  private final LiveTopicOptions live = new LiveTopicOptions(List.of(options), () -> NOW);

  private long expiryOf(Message message) {
    return options.applyTo(message, 1_000, NOW, false).expiresAtMillis();
  }

  @Test
  void the_expiry_spares_retained_messages_and_those_that_have_one() {
    assertThat(expiryOf(PLAIN)).isEqualTo(6_000);
    assertThat(expiryOf(PLAIN.withExpiry(90_000))).isEqualTo(90_000);
    assertThat(expiryOf(Message.of("a/b", new byte[0], 0, true))).isZero();
  }

  @Test
  void only_a_trusted_stamp_is_kept() {
    Message stamped = ArrivalStamp.replaced(PLAIN, EARLIER.toString());

    assertThat(ArrivalStamp.of(options.applyTo(stamped, 0, NOW, true))).isEqualTo("" + EARLIER);
    assertThat(ArrivalStamp.of(options.applyTo(stamped, 0, NOW, false))).isEqualTo("" + NOW);
    assertThat(ArrivalStamp.of(options.applyTo(PLAIN, 0, NOW, true))).isEqualTo("" + NOW);
    assertThat(options.trusts("ann", Set.of())).isTrue();
    assertThat(options.trusts(null, Set.of("sites"))).isTrue();
    assertThat(options.trusts("sites", Set.of("ann"))).isFalse();
  }

  @Test
  void stamps_rise_strictly() {
    List<Instant> stamps =
        Stream.generate(() -> live.apply(options, PLAIN, 0, false))
            .limit(1_000)
            .map(message -> Instant.parse(requireNonNull(ArrivalStamp.of(message))))
            .toList();

    assertThat(stamps).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void a_delayed_message_gets_the_options_of_its_final_topic_and_its_due_time() {
    Message delayed = Message.of("$delayed/3600/a/b", new byte[0], 0, false);
    Instant due = NOW.plusSeconds(3_600);

    assertThat(live.of(delayed.topic())).isEqualTo(options);
    assertThat(
            Instant.parse(requireNonNull(ArrivalStamp.of(live.apply(options, delayed, 0, false)))))
        .isEqualTo(due);
  }

  @Test
  void trust_without_a_timestamp_is_refused() {
    assertThatThrownBy(() -> new TopicOptions("#", true, null, false, List.of("ann"), List.of()))
        .hasMessageContaining("has no effect without timestamp: true");
  }

  @Test
  void an_entry_that_an_earlier_one_covers_is_reported() {
    var narrow = new TopicOptions("a/+/b", false, null, true, List.of(), List.of());

    assertThat(TopicOptions.warnings(List.of(narrow, options))).isEmpty();
    assertThat(TopicOptions.warnings(List.of(options, narrow)))
        .singleElement()
        .asString()
        .contains("'a/+/b' never applies, because 'a/#' comes first");
  }
}
