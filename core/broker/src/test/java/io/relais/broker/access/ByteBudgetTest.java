package io.relais.broker.access;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ByteBudgetTest {
  @Test
  void what_does_not_fit_is_refused_and_takes_nothing() {
    ByteBudget budget = new ByteBudget(100);

    assertThat(budget.take(60)).isTrue();
    assertThat(budget.take(41)).isFalse();

    assertThat(budget.taken()).isEqualTo(60);
    assertThat(budget.take(40)).isTrue();
  }

  @Test
  void what_is_given_back_can_be_taken_again() {
    ByteBudget budget = new ByteBudget(100);
    assertThat(budget.take(100)).isTrue();

    budget.giveBack(100);

    assertThat(budget.take(100)).isTrue();
  }
}
