package io.relais.broker.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BufferPoolTest {
  private final SharedBudget budget = new SharedBudget(100_000);
  private final BufferPool first = new BufferPool(budget.newShare());
  private final BufferPool second = new BufferPool(budget.newShare());

  @AfterEach
  void close() {
    first.close();
    second.close();
  }

  @Test
  void the_spare_arrays_of_all_loops_share_one_budget() {
    byte[] pooled = first.borrow(60_000);
    byte[] tooMany = second.borrow(60_000);

    first.giveBack(pooled);
    second.giveBack(tooMany);

    assertThat(second.borrow(60_000)).isNotSameAs(tooMany);
    assertThat(first.borrow(60_000)).isSameAs(pooled);
  }

  @Test
  void only_the_arrays_that_were_needed_since_the_last_trim_stay() {
    List<byte[]> arrays = List.of(first.borrow(1_000), first.borrow(1_000));
    arrays.forEach(first::giveBack);
    first.trim();

    first.giveBack(first.borrow(1_000));
    first.trim();

    assertThat(first.borrow(1_000)).isSameAs(arrays.getLast());
    assertThat(first.borrow(1_000)).isNotSameAs(arrays.getFirst());
  }
}
