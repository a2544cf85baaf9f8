package io.relais.manager;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.manager.group.Backup;
import io.relais.manager.group.Home;
import io.relais.manager.group.Instance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the commands with a group folder that is missing or outdated, and with hosts that come
/// back.
@Tag("modules")
class LostFolderTest {
  private static final User.Command STOP = group -> group.stop(List.of());

  @RegisterExtension final User user = new User();

  private User.Command restore(String... lost) throws IOException {
    Path file = user.folder.resolve("backup.zip");
    if (!Files.exists(file)) {
      user.runs(group -> group.backUp(file));
    }
    return group -> group.restore(new Backup(file, new Backup.NoKey()), List.of(lost), false);
  }

  private void assertUntouched() {
    assertThat(user.surroundings.hosts())
        .allMatch(host -> host.isRunning() && host.setAside.isEmpty());
  }

  @Test
  void without_the_folder_every_change_fails_and_names_adopt() throws IOException {
    user.installs("a", "b", "c");
    List<User.Command> commands =
        List.of(
            STOP,
            restore(),
            ManagedGroup::apply,
            User.add("a"),
            group -> group.start(List.of("lyon-2")),
            group -> group.restart(List.of()),
            group -> group.renew(false),
            group -> group.recover(List.of(), true),
            group -> group.remove("lyon-3", false),
            group -> group.remove("lyon-3", true),
            group -> group.destroy(true, false),
            group -> group.destroy(false, false),
            group -> group.destroy(false, true),
            group -> group.logs(List.of(), 5, false),
            ManagedGroup::export);
    Home.delete(user.files.folder());

    for (User.Command command : commands) {
      assertThat(user.fails(command)).contains("`relais manager adopt`");
    }

    assertUntouched();
    assertThat(user.names()).hasSize(3);
    assertThat(user.files.folder().resolve("id")).doesNotExist();
    assertThat(user.status())
        .allMatch(entry -> requireNonNull(entry.problem()).contains("manager adopt"));
  }

  @Test
  void a_copy_from_before_the_installation_does_not_destroy_the_group() throws IOException {
    user.creates("a");
    Path copy = user.copiesState();
    user.runs(user.upgrade("8.0"));
    user.replacesState(copy);

    assertThat(user.fails(group -> group.destroy(false, false))).contains("manager adopt");
  }

  @Test
  void a_host_that_another_group_has_reused_can_be_removed_by_force() throws IOException {
    user.installs("a", "b", "c");
    user.host("c").wipe();
    user.host("c").belongsTo("lyon-3.another");

    assertThat(user.fails(group -> group.remove("lyon-3", false))).contains("lyon-3.another");
    assertThat(user.runs(group -> group.remove("lyon-3", true))).contains("was left unchanged");

    assertThat(user.names()).containsExactly("lyon-1", "lyon-2");
    assertThat(user.host("c").isBare()).isFalse();
  }

  @Test
  void a_copy_from_before_add_changes_nothing_even_while_no_node_runs() throws IOException {
    user.installs("a");
    Path copy = user.copiesState();
    user.runs(User.add("b", "c"));
    User.Command restore = restore();
    user.runs(STOP);
    user.replacesState(copy);

    for (User.Command command :
        List.of(
            restore,
            ManagedGroup::apply,
            group -> group.recover(List.of(), true),
            group -> group.destroy(false, false))) {
      assertThat(user.fails(command))
          .contains("lyon-2 (b:7883), lyon-3 (c:7883) belong to the cluster")
          .contains("adopt --hosts USER@b,USER@c");
    }

    assertThat(user.surroundings.hosts()).allMatch(host -> host.hasJoined);
    assertThat(user.runs(STOP)).contains("warning: lyon-2");
    assertThat(user.runs(group -> group.destroy(false, true))).contains("warning: lyon-2");
  }

  @Test
  void start_and_a_forced_removal_only_warn_and_write_no_outdated_member_list() throws IOException {
    user.installs("a", "b", "c");
    Path copy = user.copiesState();
    user.runs(User.add("d"));
    user.runs(group -> group.stop(List.of("lyon-1")));
    user.replacesState(copy);

    assertThat(user.runs(group -> group.start(List.of("lyon-1")))).contains("warning: lyon-4");
    assertThat(user.fails(group -> group.remove("lyon-3", false))).contains("lyon-4 (d:7883)");
    assertThat(user.runs(group -> group.remove("lyon-3", true))).contains("warning: lyon-4");

    assertThat(user.host("a").listedMembers().has("lyon-4")).isTrue();
  }

  @Test
  void a_member_that_the_group_lacks_can_be_named_as_lost_once_it_is_down() throws IOException {
    user.installs("a");
    Path copy = user.copiesState();
    user.runs(User.add("b", "c"));
    String oldCa = user.host("a").file("authority.crt");
    User.Command restore = restore("lyon-2", "c");
    user.replacesState(copy);

    assertThat(user.fails(restore)).contains("lyon-2 still accepts connections");
    user.host("b").destroy();
    user.host("c").destroy();
    assertThat(user.fails(restore("lyon-2"))).contains("lyon-3 (c:7883) belongs");

    assertThat(user.runs(restore)).contains("lyon-2 and lyon-3 came back");
    assertThat(user.states()).containsExactly("running");
    assertThat(user.host("a").file("authority.crt")).doesNotContain(oldCa);
  }

  @Test
  void a_member_that_has_replaced_one_of_the_same_name_is_noticed() throws IOException {
    user.installs("a", "b", "c");
    Path copy = user.copiesState();
    user.runs(group -> group.remove("lyon-3", false));
    user.runs(User.add("d"));
    User.Command restore = restore();
    user.replacesState(copy);

    assertThat(user.fails(restore)).contains("lyon-3 (d:7883) belongs");

    user.runs(group -> group.adopt(List.of("root@d"), List.of()));
    assertThat(user.files.read().instances())
        .extracting(Instance::address)
        .containsExactly("a", "b", "d");
  }

  @Test
  void a_copy_does_not_bring_back_a_ca_that_was_replaced() throws IOException {
    user.installs("a", "b", "c");
    Path copy = user.copiesState();
    user.runs(group -> group.renew(true));
    user.replacesState(copy);

    assertThat(user.fails(ManagedGroup::apply)).contains("trust another CA", "manager adopt");
  }

  @Test
  void a_copy_does_not_bring_back_renewed_certificates() throws IOException {
    user.creates("a", "b", "c");
    user.edits(text -> text + "devices: tls\n");
    user.runs(user.upgrade("8.0"));
    for (User.Command renew :
        List.<User.Command>of(group -> group.renew(false), ManagedGroup::renewForDevices)) {
      Path copy = user.copiesState();
      user.runs(renew);
      String renewed = user.host("a").file("node.crt") + user.host("a").file("server.crt");
      user.replacesState(copy);

      assertThat(user.fails(ManagedGroup::apply)).contains("newer certificates", "manager adopt");

      user.runs(group -> group.adopt(List.of(), List.of()));
      user.runs(ManagedGroup::apply);
      assertThat(user.host("a").file("node.crt") + user.host("a").file("server.crt"))
          .isEqualTo(renewed);
    }
  }

  @Test
  void a_copy_from_before_a_recovery_is_refused_even_if_the_lost_hosts_return() throws IOException {
    user.installs("a", "b", "c", "d");
    Path copy = user.copiesState();
    List<FakeHost> lost = List.of(user.host("a"), user.host("d"));
    lost.forEach(FakeHost::destroy);
    user.runs(group -> group.recover(List.of("lyon-1", "lyon-4"), false));
    String ca = user.host("b").file("authority.crt");
    lost.forEach(host -> host.isReachable = true);
    user.replacesState(copy);

    assertThat(user.fails(ManagedGroup::apply)).contains("trust another CA", "manager adopt");
    user.runs(group -> group.adopt(List.of(), List.of()));
    assertThat(user.fails(ManagedGroup::apply)).contains("different clusters", "switch off");
    lost.forEach(FakeHost::destroy);
    user.runs(group -> group.adopt(List.of(), List.of()));
    user.runs(ManagedGroup::apply);

    assertThat(user.names()).containsExactly("lyon-2", "lyon-3");
    assertThat(user.host("b").file("authority.crt")).contains(ca.strip());
  }

  @Test
  void a_copy_from_before_a_removal_warns_that_it_adds_the_node_again() throws IOException {
    user.installs("a", "b", "c", "d");
    Path copy = user.copiesState();
    user.runs(group -> group.remove("lyon-4", false));
    user.replacesState(copy);

    assertThat(user.plans(ManagedGroup::apply))
        .contains("lyon-4 is in the group's file, but not in the cluster");
  }

  @Test
  void lost_instances_do_not_stand_for_newer_members_of_the_same_names() throws IOException {
    user.installs("a", "b", "c");
    Path copy = user.copiesState();
    user.runs(group -> group.remove("lyon-3", false));
    user.runs(group -> group.remove("lyon-2", false));
    user.runs(User.add("d", "e"));
    User.Command restore = restore("lyon-2", "lyon-3");
    user.host("b").destroy();
    user.host("c").destroy();
    user.replacesState(copy);

    assertThat(user.fails(restore)).contains("lyon-2 (d:7883), lyon-3 (e:7883) belong");
  }

  @Test
  void a_planned_node_does_not_keep_its_certificate_from_a_replaced_ca() throws IOException {
    user.installs("a", "b", "c");
    user.plans(User.add("d"));
    user.runs(group -> group.renew(true));

    assertThat(user.files.folder().resolve("node-lyon-4.crt")).doesNotExist();
  }

  @Test
  void a_node_that_was_stopped_during_a_removal_does_not_block_later_commands() throws IOException {
    user.installs("a", "b", "c", "d");
    user.host("b").destroy();
    user.runs(group -> group.remove("lyon-4", false));
    user.host("b").isReachable = true;

    user.runs(ManagedGroup::apply);

    assertThat(user.states()).containsExactly("running", "running", "running");
  }

  @ParameterizedTest
  @CsvSource({"a, lyon-1, lyon-4", "c, lyon-3, lyon-3"})
  void a_host_that_returns_after_a_forced_removal_joins_without_its_old_data(
      String address, String removed, String added) throws IOException {
    user.installs("a", "b", "c");
    user.nodes.acknowledgeMessage();
    FakeHost host = user.host(address);
    host.destroy();
    user.runs(group -> group.remove(removed, true));
    host.isReachable = true;
    host.process = "running";

    assertThat(user.plans(User.add(address))).contains("move the data of a removed node");
    assertThat(host.setAside).isEmpty();
    user.runs(User.add(address));

    assertThat(host.name()).isEqualTo(added);
    assertThat(host.setAside).containsExactly(1);
    assertThat(user.states()).containsExactly("running", "running", "running");
  }

  @Test
  void hosts_that_were_swapped_in_the_file_keep_their_data() throws IOException {
    user.installs("a", "b", "c");
    user.edits(
        text ->
            text.replace("root@a", "root@x")
                .replace("root@b", "root@a")
                .replace("root@x", "root@b"));

    assertThat(user.fails(ManagedGroup::apply))
        .contains("lyon-1: this host already belongs to the instance lyon-2");
    assertUntouched();
  }

  @Test
  void a_host_without_tar_is_not_changed() throws IOException {
    user.creates("a");
    user.host("a").missingPrograms.add("tar");

    assertThat(user.fails(user.upgrade("8.0"))).contains("lacks programs", "tar");
    assertThat(user.host("a").isBare()).isTrue();
  }
}
