package io.relais.manager;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests adding and removing nodes, and destroying a whole managed broker.
@Tag("modules")
class MembersTest {
  @RegisterExtension final User user = new User();

  private static User.Command remove(String name, boolean force) {
    return group -> group.remove(name, force);
  }

  @Test
  void a_single_node_restarts_as_a_member_only_after_it_can_reach_the_new_nodes()
      throws IOException {
    user.installs("a");

    String output = user.runs(User.add("b", "c"));

    assertThat(output)
        .containsSubsequence(
            "back up", "lyon-2: start", "lyon-1: connect to lyon-2", "lyon-1: start")
        .containsSubsequence("lyon-1: connect to lyon-3", "lyon-1: start")
        .doesNotContain("join");
    assertThat(user.nodes.members).containsOnlyKeys("lyon-1", "lyon-2", "lyon-3");
    assertThat(user.host("a").starts).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"lyon-3: start", "lyon-1: start", "wait for the cluster"})
  void an_interrupted_addition_is_continued(String step) throws IOException {
    user.installs("a");
    user.kills(User.add("b", "c"), step);

    user.runs(User.add("b", "c"));

    assertThat(user.states()).containsExactly("running", "running", "running");
    assertThat(user.nodes.members).hasSize(3);
    assertThat(user.host("a").starts).isEqualTo(2);
  }

  @Test
  void a_newcomer_that_does_not_start_leaves_the_single_node_running_and_can_be_removed()
      throws IOException {
    user.installs("a");
    user.host("b").fatal.add("8.0-");

    String output = user.fails(User.add("b"));

    assertThat(output).contains("lyon-2 failed to start").doesNotContain("lyon-1: start");
    assertThat(user.fails(remove("lyon-1", false))).contains("Only lyon-1 has the data");
    user.runs(remove("lyon-2", false));
    assertThat(user.states()).containsExactly("running");
    assertThat(user.host("b").isBare()).isTrue();
  }

  @Test
  void a_single_node_that_cannot_reach_the_newcomer_is_not_restarted() throws IOException {
    user.installs("a");
    user.host("a").reachesOthers = false;

    String output = user.fails(User.add("b"));

    assertThat(output)
        .contains("lyon-1: connect to lyon-2", "Check that the instances can reach each other");
    assertThat(user.host("a").starts).isEqualTo(1);
  }

  @Test
  void a_single_node_that_fails_as_a_member_becomes_single_again() throws IOException {
    user.installs("a");
    user.host("a").fatal.add("cluster:");

    String output = user.fails(User.add("b", "c"));

    assertThat(output).contains("running again on lyon-1.");
    assertThat(user.status().getFirst().role()).isEqualTo("single");
  }

  @Test
  void an_instance_joins_a_cluster_without_a_restart_even_during_an_election() throws IOException {
    user.installs("a", "b", "c");
    user.nodes.refusals = 2;

    String output = user.runs(User.add("d"));

    assertThat(output).contains("lyon-4: join the cluster").doesNotContain("restart", "back up");
    assertThat(user.nodes.members).containsEntry("lyon-4", "d:7883");
    assertThat(user.surroundings.hosts()).allMatch(host -> host.starts == 1);
  }

  @Test
  void a_removed_instance_leaves_the_cluster_and_then_its_host() throws IOException {
    user.installs("a", "b", "c");

    String output = user.runs(remove("lyon-1", false));

    assertThat(output.lines())
        .containsExactly(
            "lyon-1: drain, and leave the cluster",
            "remove lyon-1 from the configuration of lyon-2, lyon-3",
            "lyon-1: stop, uninstall, and delete /var/lib/relais");
    assertThat(user.nodes.members).containsOnlyKeys("lyon-2", "lyon-3");
    assertThat(user.names()).containsExactly("lyon-2", "lyon-3");
    assertThat(user.host("a").isBare()).isTrue();
    assertThat(user.files.folder().resolve("node-lyon-1.key")).doesNotExist();
  }

  @Test
  void an_interrupted_removal_is_continued() throws IOException {
    user.installs("a", "b", "c");
    user.kills(remove("lyon-3", false), "lyon-3: stop");

    String output = user.runs(remove("lyon-3", false));

    assertThat(output).doesNotContain("leave");
    assertThat(user.host("c").isBare()).isTrue();
  }

  @Test
  void an_instance_keeps_its_data_if_the_cluster_refuses_its_removal() throws IOException {
    user.installs("a", "b", "c");
    user.nodes.refusals = Integer.MAX_VALUE;

    String output = user.fails(remove("lyon-3", false));

    assertThat(output).contains("There is no leader");
    assertThat(user.states()).containsExactly("running", "running", "running");
  }

  @Test
  void an_instance_whose_host_is_gone_is_removed_only_by_force() throws IOException {
    user.installs("a", "b", "c");
    user.host("c").isReachable = false;
    assertThat(user.fails(remove("lyon-3", false))).contains("add --force");

    String output = user.runs(remove("lyon-3", true));

    assertThat(output).contains("warning: lyon-3 was left unchanged");
    assertThat(user.nodes.members).containsOnlyKeys("lyon-1", "lyon-2");
    assertThat(user.names()).containsExactly("lyon-1", "lyon-2");
  }

  @Test
  void nothing_is_removed_without_a_majority() throws IOException {
    user.installs("a", "b");
    user.host("b").process = "stopped";

    String output = user.fails(remove("lyon-2", true));

    assertThat(output).contains("More than half of them must be running");
    assertThat(user.host("b").hasData).isTrue();
  }

  @Test
  void the_last_node_of_a_cluster_stays_a_cluster_and_cannot_be_removed() throws IOException {
    user.installs("a", "b");
    user.runs(remove("lyon-2", false));

    String output = user.runs(ManagedGroup::apply);

    assertThat(output).doesNotContain("start");
    assertThat(user.host("a").isClustered()).isTrue();
    assertThat(user.fails(remove("lyon-1", false))).contains("the last instance");
  }

  @Test
  void a_removal_does_not_forget_another_instance_that_is_missing_in_the_file() throws IOException {
    user.installs("a", "b", "c", "d");
    user.removesFromFile("lyon-3");
    user.removesFromFile("lyon-4");

    String output = user.runs(remove("lyon-4", true));

    assertThat(output).contains("lyon-4 is not in the group's file");
    assertThat(user.fails(group -> group.destroy(false, false))).contains("lyon-3 is installed");
  }

  @Test
  void a_removal_does_not_treat_the_package_of_an_interrupted_upgrade_as_installed()
      throws IOException {
    user.installs("a", "b", "c");
    user.kills(user.upgrade("9.0"), "back up");
    user.runs(remove("lyon-3", false));
    user.host("b").fatal.add("9.0-");

    user.fails(user.upgrade("9.0"));

    assertThat(user.files.read().packageId()).startsWith("8.0-");
  }

  @Test
  void destroy_leaves_nothing_on_the_hosts_or_on_the_local_machine() throws IOException {
    user.installs("a", "b");
    assertThat(user.plans(group -> group.destroy(false, false)))
        .contains("lyon-2: stop, uninstall");
    assertThat(user.states()).containsOnly("running");

    user.runs(group -> group.destroy(false, false));

    assertThat(user.surroundings.hosts()).allMatch(FakeHost::isBare);
    assertThat(user.files.home().state()).isEmptyDirectory();
  }

  @Test
  void a_group_destroyed_with_keep_data_can_be_installed_again() throws IOException {
    user.installs("a", "b");
    user.runs(group -> group.destroy(true, false));
    assertThat(user.states()).containsOnly("not-installed");
    assertThat(user.surroundings.hosts()).allMatch(host -> host.hasData);

    user.runs(ManagedGroup::apply);

    assertThat(user.states()).containsExactly("running", "running");
  }

  @Test
  void destroy_needs_force_to_skip_an_unreachable_host() throws IOException {
    user.installs("a", "b");
    user.host("b").isReachable = false;
    assertThat(user.fails(group -> group.destroy(false, false)))
        .contains("lyon-2: cannot reach b", "add --force");
    assertThat(user.host("a").isRunning()).isTrue();

    user.runs(group -> group.destroy(false, true));

    assertThat(user.host("a").isBare()).isTrue();
    assertThat(user.files.exists()).isFalse();
  }

  @Test
  void destroy_does_not_leave_a_renamed_instance_running() throws IOException {
    user.installs("a");
    user.edits(text -> text.replace("lyon-1", "other"));

    String output = user.fails(group -> group.destroy(false, false));

    assertThat(output).contains("lyon-1 is installed");
    assertThat(user.files.exists()).isTrue();
  }

  @Test
  void a_group_that_was_never_installed_is_destroyed_without_its_hosts() throws IOException {
    user.creates("a");
    user.host("a").isReachable = false;

    user.runs(group -> group.destroy(false, false));

    assertThat(user.files.home().state()).isEmptyDirectory();
  }
}
