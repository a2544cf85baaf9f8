package io.relais.cluster.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.cluster.peer.Health;
import io.relais.cluster.peer.Milestone;
import io.relais.cluster.startup.ClusterHints;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MilestonesTest {
  /// Returns the [Milestones] (the first entry of each Raft term, and the last entry) of one branch
  /// of a forked log. All branches share the entries up to index 600, in term 1.
  private static Milestones afterFork(long term, long firstIndex, long lastIndex, long millis) {
    var milestones = new Milestones(new Position(1, 600), 1_000);
    for (long index = firstIndex; index <= lastIndex; index++) {
      milestones.onApplied(new Position(term, index), millis + index);
    }
    return milestones;
  }

  private static boolean contradict(Milestones first, Milestones second) {
    return new Health(1, false, false, false, 0, first.all(), 0, -1, Long.MAX_VALUE)
        .contradicts(new Health(2, false, false, false, 0, second.all(), 0, -1, Long.MAX_VALUE));
  }

  @Test
  void a_node_that_is_only_behind_contradicts_nobody() {
    assertThat(contradict(afterFork(2, 602, 700, 9_000), afterFork(2, 602, 650, 9_000))).isFalse();
    assertThat(contradict(afterFork(2, 602, 700, 9_000), afterFork(1, 601, 600, 0))).isFalse();
  }

  @Test
  void a_single_lost_entry_is_noticed_even_when_the_cluster_is_far_ahead() {
    assertThat(contradict(afterFork(2, 602, 5_000, 9_000), afterFork(1, 601, 601, 1_000))).isTrue();
  }

  @Test
  void a_lost_term_is_noticed_even_if_its_number_was_used_again() {
    assertThat(contradict(afterFork(2, 602, 5_000, 9_000), afterFork(2, 602, 900, 1_000))).isTrue();
    assertThat(contradict(afterFork(2, 602, 5_000, 9_000), afterFork(5, 602, 900, 1_000))).isTrue();
  }

  @Test
  void the_newest_terms_survive_a_restart(@TempDir Path data) throws IOException {
    var before = new Milestones(Position.NONE, 0);
    for (int term = 1; term <= 100; term++) {
      before.onApplied(new Position(term, 2L * term), term);
    }
    Files.createDirectory(data.resolve("log"));
    new ClusterHints(data).writeTerms(before.termStarts());

    var after = new Milestones(new Position(100, 200), 100);
    after.add(new ClusterHints(data).readTerms());

    assertThat(after.all()).isEqualTo(before.all()).hasSize(Milestones.TERMS_MAX + 1);
  }

  @Test
  void a_damaged_terms_file_is_ignored(@TempDir Path data) throws IOException {
    Path file = Files.createDirectory(data.resolve("log")).resolve("terms");
    new ClusterHints(data).writeTerms(List.of(new Milestone(7, 601, 9_000)));
    Files.writeString(file, Files.readString(file).replace("601", "600"));

    assertThat(new ClusterHints(data).readTerms()).isEmpty();
  }
}
