package io.relais.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.relais.manager.group.Group;
import io.relais.manager.group.Home;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the first installation of a managed broker, and repairs.
@Tag("modules")
class InstallationTest {
  @RegisterExtension final User user = new User();

  @Test
  void a_dry_run_shows_the_steps_and_changes_nothing() throws IOException {
    user.creates("a");
    String file = Files.readString(user.files.file());

    String plan = user.plans(user.upgrade("8.0"));

    assertThat(plan.lines())
        .containsExactly(
            "lyon-1: check the machine",
            "lyon-1: create /etc/relais",
            "lyon-1: install Relais 8.0",
            "lyon-1: write the configuration",
            "lyon-1: start",
            "wait until ready",
            "create the manager's API key",
            "send a test message",
            "lyon-1: connect to a:1883 from here");
    assertThat(user.host("a").isBare()).isTrue();
    assertThat(user.states()).containsExactly("not-installed");
    assertThat(user.files.file()).hasContent(file);
    assertThat(user.runs(user.upgrade("8.0"))).isEqualTo(plan);
  }

  @Test
  void three_hosts_become_a_cluster_with_a_certificate_each() throws IOException {
    user.creates("a", "b", "c");

    String output = user.runs(user.upgrade("8.0"));

    assertThat(output)
        .containsSubsequence("wait for the cluster", "between every pair of nodes")
        .doesNotContain("join", "back up", "warning");
    assertThat(user.nodes.members.values()).containsExactly("a:7883", "b:7883", "c:7883");
    assertThat(user.surroundings.hosts())
        .extracting(host -> host.file("node.key"))
        .doesNotHaveDuplicates()
        .allMatch(key -> key.contains("PRIVATE KEY"));
    assertThat(user.status())
        .extracting(GroupStatus.Entry::state, GroupStatus.Entry::role, GroupStatus.Entry::mqtt)
        .containsExactly(
            tuple("running", "leader", "a:1883"),
            tuple("running", "follower", "b:1883"),
            tuple("running", "follower", "c:1883"));
  }

  @Test
  void a_second_installation_only_runs_the_checks_and_does_not_show_the_password_again()
      throws IOException {
    user.installs("a");
    user.runs(group -> assertThat(group.firstPasswordOnce()).hasSize(20));

    String output = user.runs(ManagedGroup::apply);

    assertThat(output.lines())
        .containsExactly("send a test message", "lyon-1: connect to a:1883 from here");
    user.runs(group -> assertThat(group.firstPasswordOnce()).isNull());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "lyon-2: install",
        "lyon-3: write",
        "lyon-1: start",
        "create the manager's",
        "send a test"
      })
  void an_interrupted_installation_is_continued(String step) throws IOException {
    user.creates("a", "b", "c");
    user.kills(user.upgrade("8.0"), step);

    user.runs(ManagedGroup::apply);

    assertThat(user.states()).containsExactly("running", "running", "running");
    assertThat(user.surroundings.hosts()).allMatch(host -> host.starts == 1);
  }

  @Test
  void all_unreachable_hosts_are_reported_and_no_host_is_changed() throws IOException {
    user.creates("a", "b", "c");
    user.host("a").isReachable = false;
    user.host("c").allowsSudo = false;

    String output = user.fails(user.upgrade("8.0"));

    assertThat(output)
        .contains("lyon-1: cannot reach a", "lyon-3: sudo on c needs a password")
        .doesNotContain("lyon-2");
    assertThat(user.host("b").isBare()).isTrue();
  }

  @Test
  void a_problem_of_one_machine_stops_the_installation_on_all() throws IOException {
    user.creates("a", "b");
    user.host("a").findings = "warning|the clock is not synchronized|turn on NTP";
    user.host("b").findings = "problem|port 1883 is taken|choose another port";

    String output = user.fails(user.upgrade("8.0"));

    assertThat(output)
        .contains(
            "warning: lyon-1: the clock is not synchronized; turn on NTP",
            "lyon-2: check the machine: port 1883 is taken; choose another port");
    assertThat(user.surroundings.hosts()).allMatch(FakeHost::isBare);
  }

  @Test
  void a_host_of_another_group_with_the_same_name_is_left_alone() throws IOException {
    user.installs("a");
    Files.delete(user.files.file());
    Home.delete(user.files.folder());
    user.creates("a");

    String output = user.fails(user.upgrade("9.0"));
    user.runs(group -> group.destroy(false, false));

    assertThat(output).contains("already belongs to the instance lyon-1.");
    assertThat(user.host("a").isRunning()).isTrue();
    assertThat(user.host("a").version()).isEqualTo("8.0");
  }

  @Test
  void after_a_full_disk_only_what_is_missing_is_done() throws IOException {
    user.creates("a", "b", "c");
    user.host("b").failures.put("unpack", "tar: No space left on device");
    assertThat(user.fails(user.upgrade("8.0")))
        .contains("lyon-2: install Relais 8.0: the disk is full")
        .doesNotContain("start");
    user.host("b").failures.clear();

    String output = user.runs(ManagedGroup::apply);

    assertThat(output).containsOnlyOnce("install Relais").contains("lyon-2: install Relais 8.0");
    assertThat(user.states()).containsOnly("running");
  }

  @Test
  void a_node_that_fails_to_start_is_reported_with_its_log_before_the_timeout() throws IOException {
    user.creates("a", "b");
    user.host("b").fatal.add("8.0-");

    String output = user.fails(user.upgrade("8.0"));

    assertThat(output)
        .endsWith("lyon-2 failed to start. Its log ends with:\n  relais: cannot start");
    assertThat(user.states()).containsExactly("starting", "failed");
  }

  @Test
  void a_firewall_in_front_of_the_devices_port_is_only_a_warning() throws IOException {
    user.creates("a");
    user.host("a").hasFirewall = true;

    String output = user.runs(user.upgrade("8.0"));

    assertThat(output).containsPattern("warning: .*open the port in the firewall");
  }

  @Test
  void secrets_do_not_go_to_another_program_on_the_port_of_the_api() throws IOException {
    user.creates("a");
    user.host("a").ownsPort = false;

    String output = user.fails(user.upgrade("8.0"));

    assertThat(output).contains("lyon-1 is not ready after 5 s (--timeout)");
    assertThat(user.nodes.secretsReceived).isZero();
  }

  @Test
  void a_wiped_host_is_installed_again_while_the_others_keep_running() throws IOException {
    user.installs("a", "b", "c");
    user.runs(user.upgrade("9.0"));
    user.host("b").wipe();

    String output = user.runs(ManagedGroup::apply);

    assertThat(output)
        .contains("lyon-2: install Relais 9.0")
        .doesNotContain("lyon-1: start", "lyon-3: start", "restart");
    assertThat(user.versions()).containsExactly("9.0", "9.0", "9.0");
  }

  @Test
  void changed_files_are_written_again_and_a_stopped_node_is_started() throws IOException {
    user.installs("a", "b", "c");
    user.host("a").tamperWithFiles();
    user.host("c").process = "stopped";

    String output = user.runs(ManagedGroup::apply);

    assertThat(output)
        .contains("lyon-1: write configuration", "lyon-3: start")
        .doesNotContain("lyon-1: start", "lyon-2: write", "restart", "install");
    assertThat(user.states()).containsOnly("running");
  }

  @Test
  void the_password_of_admin_is_needed_only_when_the_managers_key_is_gone() throws IOException {
    user.installs("a");
    user.nodes.password = "a password of my own";
    user.runs(ManagedGroup::apply);
    user.nodes.keys.clear();
    assertThat(user.status().getFirst().problem())
        .contains("its API rejected the manager's request");
    assertThat(user.fails(ManagedGroup::apply)).contains("set RELAIS_PASSWORD");

    user.adminPassword = "a password of my own";
    user.runs(ManagedGroup::apply);

    assertThat(user.nodes.keys).hasSize(1);
    assertThat(user.status().getFirst().problem()).isNull();
  }

  @Test
  void only_the_user_can_read_the_groups_files_and_the_log_has_no_secrets() throws IOException {
    user.installs("a", "b");

    user.runs(user.upgrade("9.0"));

    try (Stream<Path> all = Files.walk(user.files.home().state())) {
      assertThat(all)
          .allSatisfy(
              file ->
                  assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                      .as("%s", file)
                      .isEqualTo(Files.isDirectory(file) ? "rwx------" : "rw-------"));
    }
    assertThat(user.files.log())
        .content()
        .contains("lyon-2: start")
        .doesNotContain(
            Files.readString(user.files.firstPassword()).strip(), "PRIVATE KEY", "secret-key");
  }

  @Test
  void the_error_for_a_damaged_group_file_points_to_the_last_working_version() throws IOException {
    user.installs("a");
    user.edits(text -> text.replace("instances:", "instances: ["));

    String output = user.fails(ManagedGroup::apply);
    Path copy = Path.of(output.replaceFirst("(?s).*last working version: ", ""));
    Files.copy(copy, user.files.file(), StandardCopyOption.REPLACE_EXISTING);

    assertThat(user.runs(ManagedGroup::apply)).doesNotContain("start");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "lyon-2 | other | lyon-2 is installed, but is not in",
        "address: \"b\" | address: \"d\" | The cluster knows lyon-2 at b:7883",
        "18083 | 18084 | runs with the dashboard port 18083"
      })
  void a_mistake_in_the_group_file_is_rejected_and_no_node_is_affected(
      String right, String wrong, String message) throws IOException {
    user.installs("a", "b");
    user.edits(text -> text.replace(right, wrong));

    String output = user.fails(ManagedGroup::apply);

    assertThat(output).contains(message);
    assertThat(user.surroundings.hosts()).allMatch(host -> host.isRunning() && host.starts == 1);
  }

  @Test
  void each_host_gets_the_docker_version_that_its_package_manager_offers() throws IOException {
    user.creates(Group.of(Group.Provider.SSH, null, Group.Software.DOCKER, null), "a");
    user.runs(user.upgrade("8.0"));
    user.host("b").offeredDocker = "26.1";
    user.host("c").docker = "stopped";

    String output = user.runs(User.add("b", "c"));

    assertThat(output)
        .contains("lyon-2: install Docker", "lyon-3: start Docker")
        .doesNotContain("lyon-1: install Docker");
    assertThat(user.files.read().dockerVersion()).isNull();
    assertThat(user.host("b").docker).isEqualTo("26.1");
  }

  @Test
  void a_docker_version_pinned_by_an_older_manager_does_not_block_the_installation()
      throws IOException {
    user.creates(Group.of(Group.Provider.SSH, null, Group.Software.DOCKER, null), "a", "b");
    user.edits(text -> text + "docker-version: 19.3.1\n");
    user.host("a").docker = "held";

    String output = user.runs(user.upgrade("8.0"));

    assertThat(output)
        .contains(
            "lyon-1: allow security updates for Docker",
            "lyon-2 got Docker 20.10, because apt does not offer 19.3.1");
  }

  @Test
  void another_broker_gets_no_backup_and_a_warning_if_it_needs_no_password() throws IOException {
    user.creates(
        Group.of(Group.Provider.SSH, null, Group.Software.DOCKER, "eclipse-mosquitto:2"), "a");
    assertThat(user.runs(ManagedGroup::apply)).doesNotContain("warning");
    user.edits(
        text ->
            text.replace("mosquitto:2", "mosquitto:2.1") + "settings: {allow_anonymous: true}\n");

    String output = user.runs(ManagedGroup::apply);

    assertThat(output)
        .contains("a:1883 accepts clients without a password")
        .doesNotContain("back up", "API key");
    assertThat(user.versions()).containsExactly("mosquitto-2.1");
    assertThat(user.fails(user.upgrade("8.0"))).contains("change the image");
  }
}
