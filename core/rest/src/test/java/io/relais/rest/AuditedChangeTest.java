package io.relais.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AuditedChangeTest {
  private final List<String> rules = IntStream.range(0, 3_000).mapToObj(i -> "r" + i).toList();
  private final List<String> edited = new ArrayList<>(rules);

  private static String shown(Object before, Object after) {
    AuditedChange change = AuditedChange.of(before, after);
    return (change.before() + " " + change.after()).replace("\"", "");
  }

  @Test
  void small_values_are_kept_whole() {
    assertThat(shown(List.of(1, 2), List.of(1, 3))).isEqualTo("[1,2] [1,3]");
  }

  @Test
  void a_large_list_is_reduced_to_its_changed_items() {
    edited.set(59, "changed");
    edited.remove(9);
    edited.add("new");

    assertThat(shown(rules, edited)).isEqualTo("{10:r9,60:r59} {59:changed,3000:new}");
  }

  @Test
  void a_moved_item_is_shown_at_both_positions() {
    edited.add(edited.removeFirst());

    assertThat(shown(rules, edited)).isEqualTo("{1:r0} {3000:r0}");
    assertThat(shown(edited, rules)).isEqualTo("{3000:r0} {1:r0}");
  }

  @Test
  void an_object_is_reduced_to_its_changed_properties() {
    edited.removeLast();

    assertThat(shown(Map.of("name", "a", "tiles", rules), Map.of("name", "a", "tiles", edited)))
        .isEqualTo("{tiles:{3000:r2999}} {tiles:{}}");
  }

  @Test
  void a_large_difference_keeps_its_beginning_and_says_that_there_is_more() {
    assertThat(shown(List.of(), rules))
        .startsWith("{} {1:r0,2:r1,")
        .contains("leftOutCharacters")
        .hasSizeLessThan(AuditedChange.CHARS_MAX);
  }
}
