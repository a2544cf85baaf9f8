package io.relais.features.telemetry.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.limit.MessageLimits;
import io.relais.features.telemetry.lines.SeriesKeyCache;
import io.relais.rules.RuleErrors;
import io.relais.rules.rule.NoLibraries;
import io.relais.rules.rule.Rule;
import io.relais.runtime.ManualClock;
import io.relais.storage.OffsetRanges;
import io.relais.storage.StreamState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RetiredRulesTest {
  private static final String HISTORY = "history of n1";

  private final ManualClock clock = new ManualClock();
  private final RetiredRules retired = new RetiredRules(HISTORY, clock);

  private static ActiveRule rule(String name) {
    return new ActiveRule(
        Rule.of(name, "{device}", "history"),
        new RuleErrors(),
        new NoLibraries(),
        new MessageLimits(1_000, MessageLimits.PAYLOAD_SETTING, 200, false),
        List.of(),
        Map.of(),
        new SeriesKeyCache(0));
  }

  /// A stream with 100 messages.
  private static StreamState stream(boolean isRequested, long offset) {
    return new StreamState(
        7,
        "r",
        "#",
        0,
        100,
        1_000,
        0,
        isRequested ? Map.of("n2", List.of(HISTORY)) : Map.of(),
        Map.of(HISTORY, new StreamState.Position(0, offset, 0, 0, 0, 0)),
        Map.of(),
        OffsetRanges.NONE);
  }

  @BeforeEach
  void removeRule() {
    retired.onChange(List.of(rule("r"), rule("kept")), List.of(rule("kept")));
  }

  @Test
  void a_rule_stays_until_no_node_requests_its_stream_and_the_history_has_all_messages() {
    assertThat(retired.all()).map(active -> active.rule().name()).containsExactly("r");
    assertThat(retired.expire(_ -> stream(true, 100))).isFalse();
    assertThat(retired.expire(_ -> stream(false, 90))).isFalse();
    assertThat(retired.expire(_ -> stream(false, 100))).isTrue();
    assertThat(retired.all()).isEmpty();
  }

  @Test
  void an_absent_node_keeps_a_rule_only_for_a_minute() {
    clock.advance(Duration.ofSeconds(61));

    assertThat(retired.expire(_ -> stream(true, 90))).isTrue();
  }

  @Test
  void a_rule_that_returns_in_any_case_is_no_longer_retired() {
    retired.onChange(List.of(), List.of(rule("R")));

    assertThat(retired.all()).isEmpty();
  }
}
