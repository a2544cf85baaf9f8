package io.relais.broker.access;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FairBudgetTest {
  @Test
  void an_address_gets_at_most_what_it_leaves_free_so_a_new_address_finds_room() {
    var budget = new FairBudget(100);

    assertThat(takenBy(budget, "a")).isEqualTo(50);
    assertThat(takenBy(budget, "b")).isEqualTo(25);
    assertThat(budget.take("a", 1)).isFalse();
    assertThat(budget.take("c", 1)).isTrue();

    budget.giveBack("a", 50);
    budget.giveBack("b", 25);
    budget.giveBack("c", 1);
    assertThat(budget.left()).isEqualTo(100);
    assertThat(takenBy(budget, "b")).isEqualTo(50);
  }

  private static int takenBy(FairBudget budget, String address) {
    int taken = 0;
    while (budget.take(address, 1)) {
      taken++;
    }
    return taken;
  }
}
