package io.relais.cluster.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.runtime.Clock;
import io.relais.storage.ClusterFormats;
import io.relais.storage.Command;
import io.relais.storage.State;
import io.relais.storage.table.HeapTables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests how a starting node finds out which log entry its previous run last applied to the tables.
class AppliedMarkTest {
  private static final Position FIRST = new Position(1, 7);
  private static final Position SECOND = new Position(2, 9);

  private final Path folder;
  private final HeapTables tables = new HeapTables();
  private final EntryApplier applier;

  AppliedMarkTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
    applier =
        new EntryApplier(
            new NodeState(tables, Clock.SYSTEM), Position.NONE, new AppliedMark(folder), -1);
    applier.apply(FIRST, entry(1), false, (_, _) -> {});
  }

  @AfterEach
  void close() {
    applier.close();
  }

  private static LogEntry entry(long sequence) {
    return new LogEntry(
        ClusterFormats.OWN.written(),
        new Command.BeginBatch("n1", 1, sequence),
        1,
        1,
        ReplicaCheck.Report.NONE,
        List.of(new Command.Sweep()));
  }

  @Test
  void tables_are_valid_only_if_they_end_with_a_complete_entry() throws IOException {
    long before = State.positionIn(tables);
    applier.apply(SECOND, entry(2), false, (_, _) -> {});

    AppliedMark.Left left = AppliedMark.read(folder);

    assertThat(left.entryAt(State.positionIn(tables))).isEqualTo(SECOND);
    assertThat(left.entryAt(before)).isEqualTo(FIRST);
    assertThat(left.entryAt(before + 1)).isNull();
    assertThat(left.unfinished()).isEqualTo(-1);
  }

  @Test
  void an_entry_that_crashes_the_node_is_known_at_the_next_start() throws IOException {
    assertThatThrownBy(
            () ->
                applier.apply(
                    SECOND,
                    entry(2),
                    false,
                    (_, _) -> {
                      throw new StackOverflowError();
                    }))
        .isInstanceOf(StackOverflowError.class);

    AppliedMark.Left left = AppliedMark.read(folder);

    assertThat(left.unfinished()).isEqualTo(SECOND.index());
    assertThat(left.entryAt(State.positionIn(tables))).isEqualTo(FIRST);
  }

  @Test
  void a_damaged_mark_is_ignored() throws IOException {
    byte[] bytes = Files.readAllBytes(folder.resolve("tables"));
    bytes[15] ^= 1;
    Files.write(folder.resolve("tables"), bytes);

    assertThat(AppliedMark.read(folder)).isEqualTo(AppliedMark.Left.NOTHING);
  }
}
