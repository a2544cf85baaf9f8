package io.relais.cluster.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.cluster.Store;
import io.relais.storage.Command;
import io.relais.storage.State;
import io.relais.storage.StoreLimits;
import io.relais.storage.table.HeapTables;
import org.junit.jupiter.api.Test;

class GenerationTest {
  private final HeapTables tables = new HeapTables();

  @Test
  void an_empty_store_gets_the_newest_generation_and_keeps_it_after_it_was_used() {
    assertThat(open().generation()).isEqualTo(Generation.AFTER_1_3);

    write(new Command.SetLimits(StoreLimits.defaults()));

    assertThat(open().generation()).isEqualTo(Generation.AFTER_1_3);
  }

  @Test
  void a_store_that_an_earlier_release_has_only_started_is_not_new() {
    write(new Command.SetLimits(StoreLimits.defaults()));

    assertThat(open().generation()).isEqualTo(Generation.UP_TO_1_1);
  }

  @Test
  void imported_data_without_limits_is_not_new() {
    write(new Command.PutDocument("accounts", "admin", true, "{}"));

    assertThat(open().generation()).isEqualTo(Generation.UP_TO_1_1);
  }

  private void write(Command command) {
    State state = State.open(tables, new LateEffects(), _ -> {});
    state.apply(command, 1);
    state.commit(1);
  }

  private Store open() {
    return Store.ofSingleNode("n1", tables, 0, _ -> {});
  }
}
