package io.relais.broker.access;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ByteBudgetTest {
  @Test
  void a_request_over_the_budget_is_refused_and_reserves_nothing() {
    ByteBudget budget = new ByteBudget(100);

    assertThat(budget.take(60)).isTrue();
    assertThat(budget.take(41)).isFalse();

    assertThat(budget.taken()).isEqualTo(60);
    assertThat(budget.take(40)).isTrue();
  }

  @Test
  void released_bytes_can_be_reserved_again() {
    ByteBudget budget = new ByteBudget(100);
    assertThat(budget.take(100)).isTrue();

    budget.giveBack(100);

    assertThat(budget.take(100)).isTrue();
  }
}
