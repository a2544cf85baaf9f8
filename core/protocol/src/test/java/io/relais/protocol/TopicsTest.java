package io.relais.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.protocol.SubscriptionFilter.Kind;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TopicsTest {
  @ParameterizedTest
  @ValueSource(strings = {"a", "/", "//", "a/b", " ", "$SYS/x", "é", "\uFEFF", "$share/g/a"})
  void a_name_without_wildcards_is_a_topic_and_a_filter(String topic) {
    assertThat(Topics.problemWithName(topic)).isNull();
    assertThat(Topics.problemWithFilter(topic)).isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a\0b", "\0", "\uD800", "a\uDC00b", "\uD83D"})
  void an_empty_or_invalid_mqtt_string_is_neither_a_topic_nor_a_filter(String text) {
    assertThat(Topics.problemWithName(text)).isNotBlank();
    assertThat(Topics.problemWithFilter(text)).isNotBlank();
  }

  @ParameterizedTest
  @ValueSource(strings = {"#", "+", "a/#", "+/a/+", "/+", "+/", "+/#", "/#", "$share/+/#"})
  void a_wildcard_that_fills_its_level_is_valid_in_a_filter_but_not_in_a_topic(String filter) {
    assertThat(Topics.problemWithFilter(filter)).isNull();
    assertThat(Topics.problemWithName(filter)).contains("wildcard");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"a#", "#a", "#/a", "a/#/b", "a+", "+a", "a/b+/c", "++", "##", "/##", "+#"})
  void a_misplaced_wildcard_is_invalid_in_both_topics_and_filters(String filter) {
    assertThat(Topics.problemWithFilter(filter)).contains("index");
    assertThat(Topics.problemWithName(filter)).contains("index");
  }

  @Test
  void a_topic_has_at_most_65535_bytes() {
    String longest = "é".repeat(32_767) + "a";

    assertThat(Topics.problemWithName(longest)).isNull();
    assertThat(Topics.problemWithName(longest + "a")).contains("65536");
  }

  @ParameterizedTest
  @CsvSource({
    "a/b, PLAIN, , a/b",
    "$share/g/a/+, SHARED, g, a/+",
    "$share/g//, SHARED, g, /",
    "$share/$share/#, SHARED, $share, #",
    "$exclusive/a/#, EXCLUSIVE, , a/#",
    "$share, PLAIN, , $share",
    "$shared/g/a, PLAIN, , $shared/g/a",
    "$exclusive, PLAIN, , $exclusive",
    "$SYS/#, PLAIN, , $SYS/#",
  })
  void a_subscription_filter_is_parsed_into_its_parts_and_keeps_its_text(
      String text, Kind kind, String group, String filter) throws Exception {
    SubscriptionFilter parsed = SubscriptionFilter.parse(text);

    assertThat(parsed.kind()).isEqualTo(kind);
    assertThat(parsed.group()).isEqualTo(group);
    assertThat(parsed.filter()).isEqualTo(filter);
    assertThat(parsed.text()).isEqualTo(text);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "a/#/b",
        "$share/",
        "$share/g",
        "$share/g/",
        "$share//a",
        "$share/+/a",
        "$share/g#/a",
        "$share/g/a#",
        "$share/g\0/a",
        "$exclusive/",
        "$exclusive/a+",
      })
  void an_invalid_filter_is_refused_with_an_explanation(String text) {
    assertThatThrownBy(() -> SubscriptionFilter.parse(text))
        .asInstanceOf(InstanceOfAssertFactories.type(MalformedPacket.class))
        .returns(ReasonCode.TOPIC_FILTER_INVALID, MalformedPacket::reason)
        .extracting(MalformedPacket::getMessage)
        .asString()
        .contains(" ");
  }

  @ParameterizedTest
  @CsvSource({
    "a/#, +/b, true",
    "a/#, a, true",
    "a/+, a, false",
    "a/b, a/c, false",
    "#, $SYS/#, false",
    "+/+, a/b/#, true"
  })
  void filters_overlap_if_a_topic_matches_both(String first, String second, boolean overlap) {
    assertThat(Topics.overlap(first, second)).isEqualTo(overlap);
    assertThat(Topics.overlap(second, first)).isEqualTo(overlap);
  }
}
