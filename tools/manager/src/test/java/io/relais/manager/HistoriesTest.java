package io.relais.manager;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests the commands while a node lacks the history.
@Tag("modules")
class HistoriesTest {
  @RegisterExtension final User user = new User();

  @Test
  void add_shows_the_copy_and_waits_beyond_the_timeout_while_it_advances() throws IOException {
    user.installs("a");
    user.nodes.reportHistory(
        "lyon-2",
        Stream.concat(Collections.nCopies(500, "copying").stream(), Stream.of("complete"))
            .toArray(String[]::new));

    String output = user.runs(User.add("b"));

    assertThat(output)
        .contains("lyon-2: wait until it has the history", "it is copying (1 of 4 MiB)");
    assertThat(user.nodes.histories.get("lyon-2")).containsExactly("complete");
  }

  @Test
  void add_fails_if_the_copy_stalls_and_the_status_shows_it() throws IOException {
    user.installs("a");
    user.nodes.reportHistory("lyon-2", "stalled");

    assertThat(user.fails(User.add("b"))).contains("it is stalled", "remove no other instance");

    assertThat(user.states()).containsExactly("running", "running");
    assertThat(user.status().getLast().problem()).startsWith("its history is not complete");
  }

  @Test
  void a_stopped_node_is_not_deleted_while_the_others_lack_the_history_even_with_force()
      throws IOException {
    user.installs("a", "b", "c");
    user.runs(group -> group.stop(List.of("lyon-1")));
    user.nodes.reportHistory("lyon-2", "stalled");
    user.nodes.reportHistory("lyon-3", "copying");

    assertThat(user.fails(group -> group.remove("lyon-1", true)))
        .contains("manager start lyon-1", "--discard-history");

    assertThat(user.host("a").isBare()).isFalse();
    user.runs(group -> group.remove("lyon-1", false, true));
    assertThat(user.nodes.removalQuery).isEqualTo("discardHistory=true");
  }

  @Test
  void a_backup_comes_from_a_complete_node() throws IOException {
    user.installs("a", "b", "c");
    user.nodes.reportHistory("lyon-1", "copying");

    assertThat(user.runs(group -> group.backUp(null))).contains("lyon-2: back up the data");
    assertThat(user.runs(group -> group.backUp(null, false))).contains("lyon-1: back up the data");
  }

  @Test
  void a_recovery_continues_from_the_newest_log_and_names_the_fuller_history() throws IOException {
    user.installs("a", "b", "c", "d", "e");
    user.host("a").historyPoints = 32_000;
    user.runs(group -> group.stop(List.of("lyon-1")));
    user.nodes.acknowledgeMessage();
    Stream.of("c", "d", "e").map(user::host).forEach(FakeHost::destroy);

    String output = user.runs(group -> group.recover(List.of("c", "d", "e"), false));

    assertThat(output)
        .contains("lyon-2 has the newest data", "that of lyon-1 has 32000")
        .containsPattern("kept in \\S+/before-recovery-\\S+/history ");
  }
}
