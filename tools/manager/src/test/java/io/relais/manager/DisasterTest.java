package io.relais.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.manager.deployment.RecoveredLog;
import io.relais.manager.group.Backup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests backups, restores and recoveries.
@Tag("modules")
class DisasterTest {
  private static final Backup.Key OWN_KEY = new Backup.Passphrase(null);

  @RegisterExtension final User user = new User();

  private static User.Command recover(String... lost) {
    return group -> group.recover(List.of(lost), false);
  }

  private static User.Command restore(Path file, Backup.Key key, String... lost) {
    return group -> group.restore(new Backup(file, key), List.of(lost), false);
  }

  private Path backUp() throws IOException {
    Path file = user.folder.resolve("backup.zip");
    user.runs(group -> group.backUp(file));
    return file;
  }

  private void destroy(String... hosts) {
    Stream.of(hosts).map(user::host).forEach(FakeHost::destroy);
  }

  private List<Integer> messagesOn(String... hosts) {
    return Stream.of(hosts).map(host -> user.host(host).messages).toList();
  }

  @Test
  void a_backup_needs_neither_sudo_nor_all_hosts_and_outlasts_automatic_ones() throws IOException {
    user.installs("a", "b", "c");
    user.host("a").isReachable = false;
    user.host("b").allowsSudo = false;

    assertThat(user.runs(group -> group.backUp(null))).contains("lyon-2: back up the data");

    Path manual = user.backups().getFirst();
    user.host("a").isReachable = true;
    user.host("b").allowsSudo = true;
    for (int i = 0; i < 4; i++) {
      Files.createFile(manual.resolveSibling("2020-01-0" + i + "T00-00-00Z.zip"));
    }
    user.runs(user.upgrade("9.0"));
    assertThat(user.backups()).hasSize(4).contains(manual);
  }

  @Test
  void a_backup_without_a_majority_warns_and_one_of_a_stopped_group_fails() throws IOException {
    user.installs("a", "b", "c");
    destroy("a", "b");

    assertThat(user.runs(group -> group.backUp(null))).contains("may lack the newest data");
    user.runs(group -> group.stop(List.of("lyon-3")));
    assertThat(user.fails(group -> group.backUp(null))).contains("No instance responds");
  }

  @Test
  void a_restore_moves_the_data_of_all_nodes_aside() throws IOException {
    user.installs("a", "b", "c");
    user.nodes.acknowledgeMessage();
    Path backup = backUp();
    user.nodes.acknowledgeMessage();
    assertThat(user.plans(restore(backup, OWN_KEY))).contains("move their data aside");

    String output = user.runs(restore(backup, OWN_KEY));

    assertThat(output).containsSubsequence("verify the backup", "lyon-1: stop", "test message");
    assertThat(messagesOn("a", "b", "c")).containsOnly(1);
    assertThat(user.host("c").setAside).containsExactly(2);
    assertThat(user.states()).containsOnly("running");
  }

  @Test
  void a_wrong_file_or_passphrase_or_a_declined_plan_stops_no_node() throws IOException {
    user.installs("a", "b", "c");
    Path backup = backUp();

    assertThat(user.fails(restore(user.files.file(), OWN_KEY))).contains("not a backup");
    assertThat(user.fails(restore(user.folder, OWN_KEY))).contains("not a readable file");
    assertThat(user.fails(restore(backup, new Backup.Passphrase("guess"))))
        .contains("passphrase is wrong", "--without-key");
    user.agrees = false;
    assertThat(user.fails(restore(backup, OWN_KEY))).contains("was not applied");

    assertThat(user.states()).containsOnly("running");
    assertThat(user.host("a").starts).isEqualTo(1);
    user.agrees = true;
    assertThat(user.runs(restore(backup, new Backup.NoKey()))).contains("secrets cannot be read");
  }

  @Test
  void a_restore_installs_hosts_that_were_wiped_and_drops_lost_ones() throws IOException {
    user.installs("a", "b", "c");
    user.nodes.acknowledgeMessage();
    Path backup = backUp();
    String oldCa = user.host("a").file("authority.crt");
    user.host("a").wipe();
    user.host("b").wipe();
    destroy("c");
    assertThat(user.fails(restore(backup, OWN_KEY))).contains("add --lost lyon-3");

    user.runs(restore(backup, OWN_KEY, "root@c"));

    assertThat(user.names()).containsExactly("lyon-1", "lyon-2");
    assertThat(messagesOn("a", "b")).containsOnly(1);
    assertThat(user.host("a").file("authority.crt")).doesNotContain(oldCa);
  }

  @Test
  void no_other_command_starts_nodes_until_an_interrupted_restore_is_repeated() throws IOException {
    user.installs("a", "b", "c");
    user.nodes.acknowledgeMessage();
    Path backup = backUp();
    user.kills(restore(backup, OWN_KEY), "lyon-1: put the backup in place");

    for (User.Command other :
        List.of(ManagedGroup::apply, group -> group.start(List.of()), User.add("d"), recover())) {
      assertThat(user.fails(other))
          .contains("`relais manager restore " + backup + " --group lyon` has not");
    }
    user.runs(restore(backup, OWN_KEY));

    assertThat(messagesOn("a", "b", "c")).containsOnly(1);
  }

  @Test
  void a_recovery_continues_with_the_newest_survivor_and_a_new_ca() throws IOException {
    user.installs("a", "b", "c", "d", "e");
    String oldCa = user.host("a").file("authority.crt");
    user.runs(group -> group.stop(List.of("lyon-1")));
    user.nodes.acknowledgeMessage();
    destroy("c", "d", "e");

    String output = user.runs(recover("lyon-3", "d", "root@e"));

    assertThat(output).contains("lyon-2 has the newest data", "could serve old data");
    assertThat(messagesOn("a", "b")).containsOnly(1);
    assertThat(user.host("a").setAside).containsExactly(0);
    assertThat(user.host("b").file("authority.crt")).doesNotContain(oldCa);
    assertThat(user.host("b").listedMembers().propertyNames()).containsExactly("lyon-1", "lyon-2");
    assertThat(user.states()).containsExactly("running", "running");
  }

  @Test
  void a_log_with_a_later_entry_is_newer_than_a_longer_log() {
    var formerLeader = new RecoveredLog(Instant.ofEpochSecond(10), 500, 0, List.of());
    var follower = new RecoveredLog(Instant.ofEpochSecond(12), 400, 0, List.of());

    assertThat(RecoveredLog.BY_AGE.compare(formerLeader, follower)).isNegative();
  }

  @Test
  void a_recovery_is_refused_while_a_majority_runs_even_behind_a_broken_ssh() throws IOException {
    user.installs("a", "b", "c");
    user.host("c").isReachable = false;
    assertThat(user.fails(recover("lyon-3"))).contains("A majority of the instances is running");

    user.runs(group -> group.stop(List.of("lyon-1")));
    user.host("b").isReachable = false;

    assertThat(user.fails(recover("lyon-2", "lyon-3")))
        .contains("lyon-2 still accepts connections");
  }

  @Test
  void a_recovery_requires_naming_exactly_the_unreachable_instances() throws IOException {
    user.installs("a", "b", "c");
    destroy("b", "c");

    assertThat(user.fails(recover())).contains("cannot reach b", "add --lost lyon-2,lyon-3");
    assertThat(user.fails(recover("lyon-2"))).contains("add --lost lyon-2,lyon-3");
    assertThat(user.fails(recover("lyon-2", "lyon3"))).contains("no instance 'lyon3'");
    assertThat(user.fails(recover("a", "b", "c"))).contains("The host of lyon-1 responds");

    assertThat(user.host("a").isRunning()).isTrue();
  }

  @Test
  void only_force_skips_data_that_cannot_be_recovered() throws IOException {
    user.installs("a", "b", "c", "d");
    destroy("c", "d");
    user.host("a").isDataCorrupt = true;
    assertThat(user.fails(recover("c", "d")))
        .contains("lyon-1", "cannot be recovered", "add --force");

    user.runs(group -> group.recover(List.of("c", "d"), true));

    assertThat(user.states()).containsExactly("running", "running");
  }

  @Test
  void a_recovery_is_refused_if_starting_the_nodes_would_restore_the_majority() throws IOException {
    user.installs("a", "b", "c");
    user.runs(group -> group.stop(List.of("lyon-1")));
    destroy("c");

    assertThat(user.fails(recover("c"))).contains("run `relais manager start lyon-1`");

    user.host("a").process = "failed";
    user.runs(recover("c"));
  }

  @Test
  void recovering_a_stopped_single_instance_suggests_start_rather_than_a_restore()
      throws IOException {
    user.installs("a");
    assertThat(user.fails(recover())).contains("nothing to recover").doesNotContain("remove");
    user.runs(group -> group.stop(List.of()));

    for (boolean force : List.of(false, true)) {
      assertThat(user.fails(group -> group.recover(List.of(), force)))
          .contains("run `relais manager start lyon-1`")
          .doesNotContain("manager restore", "--force");
    }
  }

  @Test
  void hosts_that_were_wiped_are_not_installed_without_a_majority() throws IOException {
    user.installs("a", "b", "c");
    user.nodes.acknowledgeMessage();
    user.host("b").wipe();
    user.host("c").wipe();

    assertThat(user.fails(ManagedGroup::apply)).contains("run `relais manager recover`");

    assertThat(user.host("b").isBare()).isTrue();
    user.runs(recover());
    assertThat(messagesOn("a", "b", "c")).containsOnly(1);
  }

  @Test
  void apply_suggests_a_recovery_if_most_installed_hosts_have_lost_their_data() throws IOException {
    user.installs("a", "b", "c");
    user.runs(group -> group.stop(List.of("lyon-2", "lyon-3")));
    user.host("b").loseData();
    user.host("c").loseData();

    assertThat(user.fails(ManagedGroup::apply)).contains("run `relais manager recover`");

    assertThat(user.host("b").isRunning()).isFalse();
  }

  @Test
  void the_manager_does_not_lock_itself_out_with_its_old_password() throws IOException {
    user.installs("a");
    user.nodes.keys.clear();
    user.nodes.password = "new";
    user.nodes.lockout = 2;
    user.adminPassword = "mistyped";
    assertThat(user.fails(ManagedGroup::apply)).contains("has rejected the password");

    user.adminPassword = "new";
    user.runs(ManagedGroup::apply);

    user.nodes.keys.clear();
    user.nodes.wrongPasswords = 0;
    user.surroundings.environment.put("RELAIS_PASSWORD", "new");
    user.runs(ManagedGroup::apply);
    assertThat(user.nodes.wrongPasswords).isZero();
  }

  @Test
  void a_restore_with_invalid_settings_stops_no_node() throws IOException {
    user.installs("a", "b", "c");
    Path backup = backUp();
    user.edits(file -> file + "settings: { typo: 1 }\n");
    user.host("b").failures.put("configure", "typo is not a known setting");

    assertThat(user.fails(restore(backup, OWN_KEY))).contains("typo is not a known setting");

    assertThat(user.states()).containsOnly("running");
  }

  @Test
  void a_restore_that_lacks_the_password_is_finished_by_apply_or_start() throws IOException {
    user.installs("a", "b", "c");
    Path backup = backUp();
    user.nodes.keys.clear();
    user.nodes.password = "of the backup";

    assertThat(user.fails(restore(backup, OWN_KEY)))
        .contains("password in the backup", "The data is in place", "`relais manager apply`");

    user.adminPassword = "of the backup";
    user.runs(group -> group.start(List.of()));
    user.runs(ManagedGroup::apply);
    assertThat(user.host("a").setAside).hasSize(1);
  }

  @Test
  void the_warning_about_lost_hosts_survives_an_interruption_and_precedes_destroy()
      throws IOException {
    user.installs("a", "b", "c");
    destroy("b", "c");
    user.kills(recover("b", "c"), "send a test message");

    assertThat(user.runs(recover("b", "c"))).contains("lyon-2 and lyon-3 came back");
    assertThat(user.runs(group -> group.destroy(false, false)))
        .contains("lyon-2 and lyon-3 came back");
  }

  @Test
  void hosts_that_return_during_a_recovery_contribute_their_newer_data() throws IOException {
    user.installs("a", "b", "c");
    user.runs(group -> group.stop(List.of("lyon-1")));
    user.nodes.acknowledgeMessage();
    destroy("b", "c");
    user.kills(recover("b", "c"), "replace the cluster's CA");
    user.host("b").isReachable = true;

    user.runs(recover("c"));

    assertThat(messagesOn("a", "b")).containsOnly(1);
  }

  @Test
  void a_lost_host_that_returns_later_does_not_pass_for_a_new_instance() throws IOException {
    user.installs("a", "b", "c");
    destroy("b", "c");
    user.runs(recover("b", "c"));
    user.host("b").isReachable = true;

    assertThat(user.fails(User.add("b"))).contains("already belongs to the instance lyon-2");
    user.runs(User.add("d", "e"));

    assertThat(user.names()).containsExactly("lyon-1", "lyon-4", "lyon-5");
  }
}
