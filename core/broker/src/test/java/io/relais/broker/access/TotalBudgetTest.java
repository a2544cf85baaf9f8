package io.relais.broker.access;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TotalBudgetTest {
  private final TotalBudget total = new TotalBudget(100, 0);
  private final ByteBudget first = new ByteBudget(total, 10, 70);
  private final ByteBudget second = new ByteBudget(total, 20, 95);

  @Test
  void a_budget_gets_its_maximum_or_what_the_others_leave() {
    assertThat(first.take(71)).isFalse();
    assertThat(first.take(70)).isTrue();

    assertThat(second.limit()).isEqualTo(30);
    first.giveBack(30);
    assertThat(second.limit()).isEqualTo(60);
  }

  @Test
  void the_minimum_of_an_empty_budget_is_reserved() {
    assertThat(second.limit()).isEqualTo(90);
    assertThat(total.unreservedBytes()).isEqualTo(70);
  }

  @Test
  void a_budget_with_an_overdraft_makes_the_others_shrink() {
    var urgent = new ByteBudget(total.withOverdraft(() -> 15), 0, 50);
    assertThat(second.take(90)).isTrue();

    assertThat(urgent.take(16)).isFalse();
    assertThat(urgent.take(15)).isTrue();
    assertThat(second.limit()).isEqualTo(75);
  }

  @Test
  void a_small_total_still_leaves_room_beside_the_minimums() {
    var small = new TotalBudget(10, 30);
    var unreserved = new ByteBudget(small, 0, 100);
    assertThat(new ByteBudget(small, 20, 20).limit()).isEqualTo(20);

    assertThat(unreserved.limit()).isEqualTo(30);
  }

  @Test
  void a_budget_keeps_its_minimum_when_the_total_is_overdrawn() {
    var _ = total.add(0, 200, () -> 200);

    assertThat(first.take(10)).isTrue();
    assertThat(first.take(1)).isFalse();
  }
}
