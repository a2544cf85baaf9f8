package io.relais.features.telemetry.republish;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.broker.limit.MessageLimits;
import io.relais.features.telemetry.SampleRules;
import io.relais.rules.rule.Arrival;
import io.relais.rules.rule.NoLibraries;
import io.relais.rules.rule.Rule;
import io.relais.rules.rule.Unreadable;
import io.relais.storage.Message;
import io.relais.storage.StreamBlock;
import java.util.List;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Test;

class ReshaperTest {
  private final Throttle throttle = new Throttle(0);
  private Rule rule = republishing("'topic': 'out/{room}'");
  private String publisher = "probe";
  private long offset;

  private static Rule republishing(String keys) {
    return SampleRules.air("'republish': {" + keys + "}");
  }

  private List<String> reshapeAt(int second, String payload) throws Unreadable {
    var message =
        new Message(
            "air/attic",
            Message.topicBytes("air/attic"),
            payload.replace('\'', '"').getBytes(UTF_8),
            new byte[0],
            1,
            true,
            0,
            publisher);
    var entry = new StreamBlock.Entry(offset++, second * 1_000L, message);
    return new Reshaper(
            rule,
            new NoLibraries(),
            new MessageLimits(100, MessageLimits.PAYLOAD_SETTING, 200, false))
        .reshape(new Arrival(message, 0, _ -> ""), Assertions::fail).stream()
            .filter(
                output -> throttle.passes(1, requireNonNull(rule.republish()), output, entry, 0))
            .map(output -> output.message().topic() + " " + new String(output.content(), UTF_8))
            .toList();
  }

  @Test
  void split_gives_each_value_a_topic() throws Unreadable {
    rule = republishing("'topic': 'out/{room}', 'split': true");
    assertThat(reshapeAt(0, "{'t': 21.5, 'door': 'open'}"))
        .containsExactly("out/attic/t 21.5", "out/attic/door open");
  }

  @Test
  void a_rule_ignores_its_own_output_and_reports_a_longer_loop() throws Unreadable {
    publisher = "$rule/air";
    assertThat(reshapeAt(0, "1")).isEmpty();
    publisher = "$rule/air/other";
    assertThatThrownBy(() -> reshapeAt(0, "1"))
        .hasMessageContaining("has passed through the rules air, other");
  }

  @Test
  void a_result_above_the_limit_is_reported() {
    assertThatThrownBy(() -> reshapeAt(0, "x".repeat(101)))
        .hasMessageContaining("limits.payload-bytes");
  }

  @Test
  void a_throttle_holds_back_values_but_not_deletions() throws Unreadable {
    rule = republishing("'topic': 'out', 'throttle': '10s'");
    assertThat(List.of(reshapeAt(0, "1"), reshapeAt(9, "2"), reshapeAt(10, "3"), reshapeAt(11, "")))
        .extracting(List::size)
        .containsExactly(1, 0, 1, 1);
  }

  @Test
  void an_unchanged_value_is_renewed_before_it_expires() throws Unreadable {
    rule = republishing("'topic': 'out', 'on-change': true, 'expiry': '1m'");
    assertThat(
            List.of(reshapeAt(0, "1"), reshapeAt(29, "1"), reshapeAt(30, "1"), reshapeAt(31, "2")))
        .extracting(List::size)
        .containsExactly(1, 0, 1, 1);
  }

  @Test
  void a_value_that_the_store_has_refused_counts_as_not_sent() throws Unreadable {
    rule = republishing("'topic': 'out', 'on-change': true");
    reshapeAt(0, "1");
    reshapeAt(1, "2");
    throttle.settle(1);
    assertThat(reshapeAt(2, "1")).isEmpty();
    assertThat(reshapeAt(3, "2")).containsExactly("out 2");
  }
}
