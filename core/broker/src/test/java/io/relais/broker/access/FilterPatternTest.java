package io.relais.broker.access;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.Topics;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests `FilterPattern`, the topic filter of an access rule, against all short filters and topics.
/// The plain topic matcher is the reference.
class FilterPatternTest {
  private static final List<String> FILTERS = all(List.of("a", "b", "$s", "+", "#"), 3);

  // Topics also use the level "c", which no filter names, so that "+" matches more topics than "a"
  // and "b" together.
  private static final List<String> TOPICS = all(List.of("a", "b", "c", "$s"), 4);

  @Test
  void a_pattern_matches_the_same_topics_as_its_filter() {
    for (String rule : FILTERS) {
      for (String topic : TOPICS) {
        assertThat(pattern(rule).matches(topic))
            .as("%s takes in %s", rule, topic)
            .isEqualTo(Topics.matches(rule, topic));
      }
    }
  }

  @Test
  @Tag("modules")
  void a_pattern_covers_a_filter_if_it_matches_all_of_its_topics() {
    for (String rule : FILTERS) {
      for (String filter : FILTERS) {
        boolean all = true;
        for (String topic : TOPICS) {
          all &= !Topics.matches(filter, topic) || Topics.matches(rule, topic);
        }

        assertThat(pattern(rule).coversFilter(filter))
            .as("%s covers %s", rule, filter)
            .isEqualTo(all);
      }
    }
  }

  @Test
  @Tag("modules")
  void a_pattern_overlaps_a_filter_if_some_topic_matches_both() {
    for (String rule : FILTERS) {
      for (String filter : FILTERS) {
        boolean anyMatch = false;
        for (String topic : TOPICS) {
          anyMatch |= Topics.matches(filter, topic) && Topics.matches(rule, topic);
        }

        assertThat(pattern(rule).overlaps(filter))
            .as("%s overlaps %s", rule, filter)
            .isEqualTo(anyMatch);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "dev/%c/#, dev/one/x, one, true",
    "dev/%c/#, dev/two/x, one, false",
    "%c/x, +/x, +, false",
    "dev/%c, dev/+, +, false",
    "dev/%c, dev/#, #, false",
    "dev/%c, dev/a/b, a/b, false",
    "%c/#, $SYS/broker, $SYS, false",
  })
  void special_characters_in_a_client_id_are_not_interpreted(
      String rule, String filter, String clientId, boolean expected) {
    FilterPattern pattern = FilterPattern.of(rule, client(clientId, "user"));

    assertThat(pattern != null && pattern.coversFilter(filter)).isEqualTo(expected);
  }

  @Test
  void a_rule_with_the_username_placeholder_does_not_apply_to_anonymous_clients() {
    assertThat(FilterPattern.of("dev/%u", client("one", null))).isNull();
  }

  private static FilterPattern pattern(String filter) {
    return requireNonNull(FilterPattern.of(filter, client("c", "u")));
  }

  static Client client(String clientId, @Nullable String username) {
    return new Client(
        clientId,
        username,
        ProtocolVersion.MQTT_5,
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
        null,
        "default",
        true);
  }

  /// Returns all filters or topics with up to `maxLevels` levels, each taken from `levels`.
  private static List<String> all(List<String> levels, int maxLevels) {
    List<String> result = new ArrayList<>();
    List<String> longest = List.of("");
    for (int i = 0; i < maxLevels; i++) {
      List<String> longer = new ArrayList<>();
      for (String start : longest) {
        for (String level : levels) {
          String text = start.isEmpty() ? level : start + "/" + level;
          if (!start.endsWith("#")) {
            longer.add(text);
          }
        }
      }
      result.addAll(longer);
      longest = longer;
    }
    return result;
  }
}
