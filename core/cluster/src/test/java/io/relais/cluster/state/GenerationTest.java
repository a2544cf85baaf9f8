package io.relais.cluster.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.cluster.ChangedDefault;
import io.relais.cluster.Store;
import io.relais.storage.Command;
import io.relais.storage.State;
import io.relais.storage.StoreLimits;
import io.relais.storage.table.HeapTables;
import org.junit.jupiter.api.Test;

class GenerationTest {
  private static final ChangedDefault<String> DEFAULT =
      new ChangedDefault<>("a.setting", Generation.AFTER_1_1, "old", "new");

  private final HeapTables tables = new HeapTables();

  @Test
  void an_empty_store_gets_the_new_default_and_keeps_it_after_it_was_used() {
    assertThat(DEFAULT.resolve(null, open())).isEqualTo("new");

    write(new Command.SetLimits(StoreLimits.defaults()));

    assertThat(DEFAULT.resolve(null, open())).isEqualTo("new");
  }

  @Test
  void a_store_that_an_earlier_release_has_only_started_keeps_the_old_default() {
    write(new Command.SetLimits(StoreLimits.defaults()));

    assertThat(DEFAULT.resolve(null, open())).isEqualTo("old");
  }

  @Test
  void imported_data_without_limits_keeps_the_old_default() {
    write(new Command.PutDocument("accounts", "admin", true, "{}"));

    assertThat(DEFAULT.resolve(null, open())).isEqualTo("old");
  }

  @Test
  void a_generation_of_a_later_release_has_the_new_default() {
    write(new Command.PutDocument(Generation.COLLECTION, "generation", true, "99"));

    assertThat(DEFAULT.resolve(null, open())).isEqualTo("new");
  }

  @Test
  void a_configured_value_wins() {
    assertThat(DEFAULT.resolve("configured", open())).isEqualTo("configured");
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
