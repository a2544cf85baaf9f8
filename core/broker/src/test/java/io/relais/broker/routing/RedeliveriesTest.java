package io.relais.broker.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RedeliveriesTest {
  private final List<String> sent = new ArrayList<>();
  private final ArrayDeque<Runnable> pauses = new ArrayDeque<>();
  private boolean isBehind;
  private final Redeliveries redeliveries = new Redeliveries(() -> isBehind, pauses::add);

  private void add(String... jobs) {
    for (String job : jobs) {
      redeliveries.add(() -> sent.add(job));
    }
  }

  @Test
  void a_link_that_is_behind_gets_one_message_after_each_pause_and_the_order_is_kept() {
    add("a");
    isBehind = true;
    add("b", "c", "d", "e");
    assertThat(sent).containsExactly("a", "b");

    pauses.remove().run();
    assertThat(sent).containsExactly("a", "b", "c");

    isBehind = false;
    pauses.remove().run();
    assertThat(sent).containsExactly("a", "b", "c", "d", "e");
    assertThat(pauses).isEmpty();
  }
}
