package io.relais.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.manager.group.Backup;
import io.relais.manager.group.Group;
import io.relais.manager.release.PreviousRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the commands on a group that runs a version older than the previous release.
@Tag("modules")
class OldGroupTest {
  @RegisterExtension final User user = new User();

  private void installs(String version, String... addresses) throws IOException {
    user.creates(addresses);
    user.runs(user.upgrade(version));
    user.nodes.acknowledgeMessage();
    user.nodes.changes.clear();
  }

  private void assertUpgraded() throws IOException {
    assertThat(user.versions()).containsOnly("9.0");
    assertThat(user.states()).containsOnly("running");
    assertThat(user.nodes.hasMixedOldNodes).isFalse();
    assertThat(user.host("a").messages).isEqualTo(1);
  }

  @Test
  void the_previous_release_is_the_second_version_in_the_changelog() throws IOException {
    List<String> versions =
        Files.readAllLines(Path.of("../../CHANGELOG.md")).stream()
            .filter(line -> line.matches("\\| \\d+\\.\\d+\\.0 \\|.*"))
            .map(line -> line.replaceFirst("\\| (\\S+) .*", "$1"))
            .toList();

    assertThat(versions.get(1)).isEqualTo(PreviousRelease.VERSION);
  }

  @ParameterizedTest
  @ValueSource(strings = {"1.0", "1.3.0"})
  void an_old_cluster_is_backed_up_and_stopped_completely_before_the_new_version_starts(String old)
      throws IOException {
    installs(old, "a", "b", "c");

    String output = user.runs(user.upgrade("9.0"));

    assertThat(output)
        .containsSubsequence(
            "No rolling upgrade is possible: Relais " + old,
            "install Relais 9.0",
            "back up the data",
            "lyon-1: stop",
            "lyon-1: start")
        .doesNotContain("move its clients", "warning");
    assertThat(user.backups().getFirst()).content().contains("written by " + old);
    assertUpgraded();
  }

  @Test
  void the_previous_release_is_upgraded_one_node_at_a_time() throws IOException {
    installs(PreviousRelease.VERSION, "a", "b", "c");
    user.agrees = false;

    assertThat(user.runs(user.upgrade("9.0"))).contains("move its clients").doesNotContain("stop");
  }

  @Test
  void a_single_old_instance_needs_no_confirmation() throws IOException {
    installs("1.0", "a");
    user.agrees = false;

    user.runs(user.upgrade("9.0"));

    assertUpgraded();
  }

  @Test
  void nothing_changes_unless_the_user_accepts_the_outage() throws IOException {
    installs("1.3.0", "a", "b", "c");
    Group before = user.files.read();
    user.agrees = false;

    assertThat(user.plans(user.upgrade("9.0")))
        .containsSubsequence("lyon-3: stop", "lyon-1: start");
    assertThat(user.fails(user.upgrade("9.0"))).contains("serves no clients", "not applied");

    assertThat(user.nodes.changes).isEmpty();
    assertThat(user.files.read()).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(strings = {"back up", "lyon-2: stop", "lyon-2: start", "wait for the cluster"})
  void an_interrupted_upgrade_is_continued(String step) throws IOException {
    installs("1.3.0", "a", "b", "c");
    user.kills(user.upgrade("9.0"), step);

    user.runs(user.upgrade("9.0"));

    assertUpgraded();
  }

  @Test
  void an_upgrade_that_left_all_nodes_stopped_is_continued_with_a_new_backup() throws IOException {
    installs("1.3.0", "a", "b", "c");
    user.kills(user.upgrade("9.0"), "lyon-2: stop");
    user.runs(group -> group.stop(List.of()));

    assertThat(user.fails(user.upgrade("9.0"))).contains("run `relais manager start` first");
    user.runs(group -> group.start(List.of()));

    assertThat(user.runs(user.upgrade("9.0"))).contains("back up the data");
    assertUpgraded();
  }

  @Test
  void a_broken_version_is_rolled_back() throws IOException {
    installs("1.3.0", "a", "b", "c");
    user.surroundings.hosts().forEach(host -> host.fatal.add("9.0-"));

    assertThat(user.fails(user.upgrade("9.0"))).contains("running again on lyon-1, lyon-2, lyon-3");

    assertThat(user.versions()).containsOnly("1.3.0");
    assertThat(user.states()).containsOnly("running");
  }

  @Test
  void an_instance_is_removed_before_the_upgrade_only_if_its_host_is_lost() throws IOException {
    installs("1.3.0", "a", "b", "c");

    assertThat(user.fails(group -> group.remove("lyon-3", true))).contains("manager upgrade");
    assertThat(user.nodes.changes).isEmpty();

    user.host("c").destroy();
    user.runs(group -> group.remove("lyon-3", true, true));
    assertThat(user.nodes.removalQuery).as("old nodes refuse discardHistory").isNull();
    user.runs(user.upgrade("9.0"));
    assertUpgraded();
  }

  @Test
  void a_recovery_and_a_restore_refuse_to_run_an_old_package() throws IOException {
    installs("1.3.0", "a", "b", "c");
    Path file = user.folder.resolve("backup.zip");
    user.runs(group -> group.backUp(file));
    var backup = new Backup(file, new Backup.NoKey());
    Path old = user.folder.resolve("1.3.0.tar.gz");

    assertThat(user.fails(group -> group.restore(backup, List.of(), false, List.of(), old)))
        .contains("needs Relais " + PreviousRelease.VERSION + " or later");
    // Both choose the manager's own package, which a test cannot build.
    assertThat(user.fails(group -> group.restore(backup, List.of(), false)))
        .contains("Packaging this program");
    user.host("b").destroy();
    user.host("c").destroy();
    assertThat(user.fails(group -> group.recover(List.of("b", "c"), false)))
        .contains("Packaging this program");
    assertThat(user.nodes.changes).isEmpty();
  }
}
