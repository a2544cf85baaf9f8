package io.relais.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.manager.group.Group;
import io.relais.manager.host.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests changing the package and settings of a running broker, and rolling back.
@Tag("modules")
class UpgradeTest {
  @RegisterExtension final User user = new User();

  @Test
  void nodes_are_drained_and_restarted_one_at_a_time_after_a_backup_with_the_leader_last()
      throws IOException {
    user.installs("a", "b", "c");
    user.nodes.leader = "lyon-2";

    String output = user.runs(user.upgrade("9.0"));

    assertThat(output)
        .containsSubsequence(
            "install Relais 9.0",
            "back up the data",
            "between every pair of nodes",
            "lyon-1: move its clients",
            "lyon-1: restart with Relais 9.0",
            "lyon-1: wait until it has caught up",
            "lyon-1: send test messages",
            "lyon-3: move its clients",
            "lyon-3: send test messages",
            "lyon-2: move its clients")
        .doesNotContain("warning", "FAILED");
    assertThat(user.nodes.restartedWithClients).isEmpty();
    assertThat(user.versions()).containsExactly("9.0", "9.0", "9.0");
    assertThat(user.backups()).hasSize(1);
    assertThat(user.backups().getFirst()).content().contains("written by 8.0");
  }

  @Test
  void an_upgrade_offers_to_rebalance_but_moves_no_clients_afterwards() throws IOException {
    user.installs("a", "b", "c");

    String output = user.runs(user.upgrade("9.0"));

    assertThat(output).contains("relais ctl cluster rebalance --wait");
    assertThat(user.nodes.wasRebalanced).isFalse();
  }

  @Test
  void an_upgrade_is_finalized_if_the_user_accepts_the_offer() throws IOException {
    user.installs("a", "b", "c");
    assertThat(user.runs(group -> group.offerToFinalize(true))).isEmpty();
    user.runs(user.upgrade("9.0"));

    String output = user.runs(group -> group.offerToFinalize(true));

    assertThat(output).containsSubsequence("cannot roll back", "finalize the upgrade");
    assertThat(user.nodes.finalizedVersion).isEqualTo("9.0");
    assertThat(user.runs(ManagedGroup::finalizeUpgrade)).contains("no upgrade to finalize");
  }

  @Test
  void an_upgrade_is_finalized_later_if_the_user_declines_or_cannot_be_asked() throws IOException {
    user.installs("a", "b", "c");
    user.runs(user.upgrade("9.0"));

    assertThat(user.runs(group -> group.offerToFinalize(false))).contains("manager finalize");
    assertThat(user.plans(ManagedGroup::finalizeUpgrade)).contains("finalize the upgrade");
    user.agrees = false;
    assertThat(user.runs(group -> group.offerToFinalize(true))).contains("manager finalize");
    user.fails(ManagedGroup::finalizeUpgrade);
    assertThat(user.nodes.finalizedVersion).isEqualTo("8.0");

    user.agrees = true;
    user.runs(ManagedGroup::finalizeUpgrade);
    assertThat(user.nodes.finalizedVersion).isEqualTo("9.0");
  }

  @Test
  void an_unfinished_upgrade_cannot_be_finalized() throws IOException {
    user.installs("a", "b", "c");
    user.host("c").fatal.add("9.0-");
    user.fails(user.upgrade("9.0"));

    assertThat(user.fails(ManagedGroup::finalizeUpgrade)).contains("running the same version");
  }

  @Test
  void a_broken_version_reaches_only_one_node_which_is_rolled_back() throws IOException {
    user.installs("a", "b", "c");
    Group before = user.files.read();
    user.surroundings.hosts().forEach(host -> host.fatal.add("9.0-"));

    String output = user.fails(user.upgrade("9.0"));

    assertThat(output)
        .contains("relais: cannot start", "are running again on lyon-2.")
        .containsOnlyOnce("restart with Relais");
    assertThat(user.versions()).containsOnly("8.0");
    assertThat(user.states()).containsOnly("running");
    assertThat(user.files.read()).isEqualTo(before);
  }

  @Test
  void apply_rolls_back_the_nodes_that_a_failed_upgrade_has_reached() throws IOException {
    user.installs("a", "b", "c");
    user.host("c").fatal.add("9.0-");
    user.fails(user.upgrade("9.0"));
    assertThat(user.versions()).containsExactly("8.0", "9.0", "8.0");

    String output = user.runs(ManagedGroup::apply);

    assertThat(output).containsOnlyOnce("restart").doesNotContain("back up");
    assertThat(user.versions()).containsOnly("8.0");
  }

  @Test
  void a_version_that_runs_but_delivers_no_messages_is_rolled_back() throws IOException {
    user.installs("a", "b", "c");
    user.nodes.deafVersion = "9.0";

    String output = user.fails(user.upgrade("9.0"));

    assertThat(output)
        .contains("no message was delivered from", "lyon-1 to lyon-2", "running again on lyon-2");
    assertThat(user.versions()).containsOnly("8.0");
  }

  @Test
  void no_node_is_restarted_while_another_is_behind() throws IOException {
    user.installs("a", "b", "c");
    user.nodes.lags.put("lyon-3", 51);

    String output = user.fails(user.upgrade("9.0"));

    assertThat(output).contains("lyon-3 is not ready after 5 s", "on port 7883");
    assertThat(user.surroundings.hosts()).allMatch(host -> host.starts == 1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "back up",
        "lyon-2: restart",
        "lyon-2: send test",
        "lyon-1: move its",
        "lyon-1: wait"
      })
  void an_interrupted_upgrade_is_continued_without_a_second_restart(String step)
      throws IOException {
    user.installs("a", "b", "c");
    user.kills(user.upgrade("9.0"), step);

    user.runs(user.upgrade("9.0"));

    assertThat(user.versions()).containsOnly("9.0");
    assertThat(user.states()).containsOnly("running");
    assertThat(user.surroundings.hosts()).allMatch(host -> host.starts == 2);
    assertThat(user.nodes.restartedWithClients).isEmpty();
    assertThat(user.backups().getLast()).content().contains("written by 8.0");
  }

  @Test
  void a_broken_version_is_rolled_back_even_if_the_first_attempt_was_interrupted()
      throws IOException {
    user.installs("a", "b", "c");
    user.host("b").fatal.add("9.0-");
    user.kills(user.upgrade("9.0"), "lyon-2: wait");

    String output = user.fails(user.upgrade("9.0"));

    assertThat(output).contains("running again on lyon-2.");
    assertThat(user.versions()).containsOnly("8.0");
    assertThat(user.files.read().packageId()).startsWith("8.0-");
  }

  @Test
  void a_node_that_an_interrupted_upgrade_has_drained_accepts_clients_again() throws IOException {
    user.installs("a", "b", "c");
    user.kills(user.upgrade("9.0"), "lyon-2: restart");
    assertThat(user.states()).containsExactly("running", "draining", "running");

    String output = user.runs(user.upgrade("8.0"));

    assertThat(output).contains("lyon-2: accept clients again").doesNotContain("restart");
    assertThat(user.states()).containsOnly("running");
  }

  @Test
  void a_failed_rollback_is_reported_too() throws IOException {
    user.installs("a");
    user.host("a").fatal.add("relais.yaml");

    String output = user.fails(user.upgrade("9.0"));

    assertThat(output)
        .contains("lyon-1 failed to start", "The rollback also failed")
        .doesNotContain("running again");
  }

  @Test
  void settings_that_one_host_refuses_restart_no_node() throws IOException {
    user.installs("a", "b", "c");
    user.edits(text -> text + "settings: {limits: {payload-byte: 2MiB}}\n");
    user.host("c").failures.put("configure", "did you mean limits.payload-bytes?");

    String output = user.fails(ManagedGroup::apply);

    assertThat(output)
        .contains("lyon-3: write configuration and certificate: did you mean")
        .doesNotContain("restart");
    assertThat(user.host("a").file("relais.yaml")).doesNotContain("payload-byte");
  }

  @Test
  void settings_that_prevent_a_node_from_starting_are_rolled_back() throws IOException {
    user.installs("a");
    user.host("a").fatal.add("NoSuchOption");
    user.edits(text -> text + "jvm-options: -XX:+NoSuchOption\n");

    String output = user.fails(ManagedGroup::apply);

    assertThat(output).contains("running again on lyon-1").doesNotContain("back up");
    assertThat(user.host("a").file("environment")).doesNotContain("NoSuchOption");
    assertThat(user.states()).containsExactly("running");
  }

  @Test
  void instance_settings_restart_only_that_instance_and_are_merged_with_the_group_settings()
      throws IOException {
    user.creates("a", "b", "c");
    user.edits(text -> text + "settings: {log: {level: warn, format: json}}\n");
    user.runs(user.upgrade("8.0"));
    user.edits(
        text -> text.replace("address: \"b\"", "address: b\n  settings: {log: {level: debug}}"));

    String output = user.runs(ManagedGroup::apply);

    assertThat(output).containsOnlyOnce("restart").contains("lyon-2: restart");
    assertThat(user.host("b").file("relais.yaml")).contains("debug", "json").doesNotContain("warn");
  }

  @Test
  void the_last_three_backups_and_the_users_own_files_are_kept() throws IOException {
    user.installs("a");
    Path backups = Files.createDirectory(user.files.folder().resolve("backups"));
    for (String name :
        List.of("2001-01-01T00-00-00Z", "2002-01-01T00-00-00Z", "2003-01-01T00-00-00Z", "1-mine")) {
      Files.createFile(backups.resolve(name + ".zip"));
    }

    user.runs(user.upgrade("9.0"));

    assertThat(user.backups())
        .hasSize(4)
        .contains(backups.resolve("1-mine.zip"))
        .doesNotContain(backups.resolve("2001-01-01T00-00-00Z.zip"));
  }

  @Test
  void a_stopped_group_is_not_upgraded_because_it_can_make_no_backup() throws IOException {
    user.installs("a");
    user.runs(group -> group.stop(List.of()));

    String output = user.fails(user.upgrade("9.0"));

    assertThat(output).contains("no backup can be made");
    assertThat(user.versions()).containsExactly("8.0");
  }

  @Test
  void a_truncated_package_is_refused() throws IOException {
    user.installs("a");
    byte[] whole = Files.readAllBytes(user.folder.resolve("8.0.tar.gz"));
    Path file =
        Files.write(user.folder.resolve("cut.tar.gz"), Arrays.copyOf(whole, whole.length - 8));

    String output = user.fails(group -> group.upgrade(file));

    assertThat(output).contains("cut.tar.gz is damaged", "relais package --archive");
  }

  @Test
  void the_folder_in_a_package_can_have_another_name() throws IOException {
    user.installs("a");
    Files.writeString(Files.createDirectory(user.folder.resolve("mine")).resolve("VERSION"), "9.0");
    Path file = user.folder.resolve("mine.tar.gz");
    Programs.run(Programs.SHORT_TIMEOUT, "tar", "-czf", "" + file, "-C", "" + user.folder, "mine")
        .orFail();

    user.runs(group -> group.upgrade(file));

    assertThat(user.versions()).containsExactly("9.0");
  }
}
