package io.relais.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Items;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Tests that the pages from several nodes are merged into the pages of a single list.
class ListOrderTest {
  private static final ListOrder<String> WORDS = ListOrder.ascending(word -> word);

  @Test
  void paging_returns_each_item_exactly_once() {
    long seed = Long.getLong("relais.seed", 1);
    var random = new Random(seed);
    for (int round = 0; round < 500; round++) {
      List<TreeSet<String>> nodes =
          IntStream.range(0, 3).mapToObj(node -> new TreeSet<String>()).toList();
      var all = new TreeSet<String>();
      for (int i = random.nextInt(40); i > 0; i--) {
        String word = "w" + random.nextInt(60);
        all.add(word);
        nodes.get(random.nextInt(3)).add(word);
        nodes.get(random.nextInt(3)).add(word); // some words exist on two nodes
      }
      int limit = 1 + random.nextInt(7);

      List<String> found = new ArrayList<>();
      String after = null;
      do {
        String from = after;
        Items<String> page =
            WORDS.merge(nodes.stream().map(node -> page(node, from, limit)).toList(), limit, null);
        assertThat(page.items()).hasSizeLessThanOrEqualTo(limit);
        found.addAll(page.items());
        after = page.next() == null ? null : decoded(page.next());
      } while (after != null);

      assertThat(found).as("seed %d, round %d", seed, round).containsExactlyElementsOf(all);
    }
  }

  private static Items<String> page(NavigableSet<String> node, @Nullable String after, int limit) {
    List<String> rest = List.copyOf(after == null ? node : node.tailSet(after, false));
    List<String> items = rest.subList(0, Math.min(limit, rest.size()));
    return new Items<>(items, rest.size() > limit ? Call.cursor(items.getLast()) : null);
  }

  private static String decoded(String cursor) {
    return new String(Base64.getUrlDecoder().decode(cursor), StandardCharsets.UTF_8);
  }
}
