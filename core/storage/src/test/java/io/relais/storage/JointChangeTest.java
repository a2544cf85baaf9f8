package io.relais.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.storage.table.HeapTables;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JointChangeTest {
  private final State state = State.open(new HeapTables(), new RecordedEffects(), _ -> {});

  private Outcome withUser(Command other) {
    return state.apply(new Command.Together(List.of(new Command.PutUser("ann", "hash"), other)), 1);
  }

  @Test
  void if_one_change_fails_none_is_applied() {
    state.apply(new Command.SetLimits(RandomHistory.SMALL), 1);
    state.apply(new Command.PutDocument("c", "a", true, "1"), 1);

    assertThat(withUser(new Command.PutDocument("c", "a", true, "2")))
        .isEqualTo(new Outcome.Found(false));
    assertThat(withUser(new Command.ReplaceDocument("c", "a", "0", "2")))
        .isEqualTo(new Outcome.Found(false));
    assertThat(withUser(new Command.PutDocument("c", "b", true, "x".repeat(100))))
        .isInstanceOf(Outcome.Refused.class);
    assertThat(withUser(new Command.PutUser("bob", "x".repeat(1_000))))
        .isInstanceOf(Outcome.Refused.class);
    assertThat(state.users().names()).isEmpty();

    assertThat(withUser(new Command.ReplaceDocument("c", "a", "1", "2")))
        .isEqualTo(new Outcome.Found(true));
    assertThat(state.users().names()).containsExactly("ann");
    assertThat(state.documents().all("c")).isEqualTo(Map.of("a", "2"));
  }
}
