package io.relais.manager;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that a command succeeds only if the manager has observed its effect, and that a failure
/// reports its cause.
@Tag("modules")
class ObservedEffectsTest {
  private static final User.Command STOP = group -> group.stop(List.of());
  private static final User.Command DESTROY = group -> group.destroy(false, false);

  @RegisterExtension final User user = new User();

  @ParameterizedTest
  @ValueSource(strings = {"Welcome", "joined=true\nproblem|a|b\nprocess=stopped\n"})
  void the_output_of_a_login_script_is_ignored(String greeting) throws IOException {
    FakeHost host = user.host("a");
    host.greeting = greeting;
    user.installs("a");

    user.runs(STOP);
    assertThat(host.isRunning()).isFalse();
    user.runs(group -> group.start(List.of()));
    user.runs(DESTROY);

    assertThat(host.isBare()).isTrue();
  }

  @Test
  void a_host_that_does_not_run_the_command_is_an_error() throws IOException {
    user.installs("a");
    user.host("a").greeting = "This account is restricted\n";
    user.host("a").endsSessions = true;

    assertThat(user.fails(STOP)).contains("did not run", "This account is restricted");
    assertThat(user.fails(DESTROY)).contains("did not run");

    assertThat(user.files.firstPassword()).exists();
  }

  @Test
  void a_survey_that_cannot_be_parsed_is_an_error() throws IOException {
    user.installs("a");
    user.host("a").process = "";

    assertThat(user.fails(DESTROY)).contains("cannot be parsed");

    assertThat(user.files.firstPassword()).exists();
  }

  @Test
  void a_node_that_keeps_running_is_not_reported_as_stopped_or_deleted() throws IOException {
    user.installs("a");
    user.host("a").ignoresStop = true;

    assertThat(user.fails(STOP)).contains("still running");
    assertThat(user.fails(DESTROY)).contains("still running");

    assertThat(user.host("a").hasData).isTrue();
    assertThat(user.files.firstPassword()).exists();
  }

  @Test
  void a_mistyped_host_does_not_hide_a_running_node() throws IOException {
    user.installs("a", "b", "c");
    user.edits(text -> text.replace("root@c", "root@x"));

    for (User.Command command : List.of(STOP, DESTROY, group -> group.remove("lyon-3", false))) {
      assertThat(user.fails(command)).contains("lyon-3: it was installed on root@c");
    }

    assertThat(user.host("c").isRunning()).isTrue();
    assertThat(user.files.firstPassword()).exists();
  }

  @Test
  void a_node_that_fails_is_not_reported_as_started_although_no_majority_runs() throws IOException {
    user.installs("a", "b", "c");
    user.runs(STOP);
    user.host("a").fatal.add("8.0-");

    assertThat(user.fails(group -> group.start(List.of("lyon-1")))).contains("failed to start");
  }

  @Test
  void the_other_nodes_forget_a_removed_member_without_a_restart_or_other_edits()
      throws IOException {
    user.installs("a", "b", "c");
    user.edits(text -> text + "settings: {log: {level: debug}}\n");

    user.runs(group -> group.remove("lyon-3", false));

    for (FakeHost host : List.of(user.host("a"), user.host("b"))) {
      assertThat(host.listedMembers().propertyNames()).containsExactly("lyon-1", "lyon-2");
      assertThat(host.file("relais.yaml")).doesNotContain("debug");
      assertThat(host.starts).isEqualTo(1);
    }
  }

  @Test
  void a_node_that_may_still_list_a_removed_member_causes_a_warning() throws IOException {
    user.installs("a", "b", "c", "d");
    user.host("b").isReachable = false;

    String output = user.runs(group -> group.remove("lyon-4", false));
    user.host("b").isReachable = true;
    user.runs(ManagedGroup::apply);

    assertThat(output).contains("warning: the configuration of lyon-2 may still list lyon-4");
    assertThat(user.host("b").listedMembers().has("lyon-4")).isFalse();
  }

  @Test
  void a_blocking_firewall_is_reported_long_before_the_timeout() throws IOException {
    user.timeout = Duration.ofMinutes(3);
    user.creates("a", "b", "c");
    user.host("b").blocksCluster = true;

    String output = user.fails(user.upgrade("8.0"));

    assertThat(output).contains("lyon-1, lyon-3 cannot connect to lyon-2 at b:7883");
    assertThat(Duration.ofNanos(user.surroundings.nanos())).isLessThan(Duration.ofSeconds(40));
  }

  @Test
  void a_blocking_firewall_on_an_added_host_is_reported() throws IOException {
    user.installs("a", "b", "c");
    user.host("d").blocksCluster = true;

    assertThat(user.fails(User.add("d"))).contains("cannot connect to lyon-4 at d:7883");
  }
}
