package io.relais.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.api.Json;
import io.relais.manager.group.Group;
import io.relais.manager.group.Home;
import io.relais.manager.group.PlanDeclinedException;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests managed brokers whose machines are created by Terraform.
@Tag("modules")
class CloudTest {
  @RegisterExtension final User user = new User();

  private final FakeTerraform cloud = user.surroundings.cloud;

  private void create(int count) throws IOException {
    var module =
        new Group.Terraform(
            user.folder.toString(), Json.MAPPER.createObjectNode().put("zone", "here"));
    Group.Provider provider = Group.Provider.TERRAFORM;
    Group first = Group.of(provider, module, Group.defaultSoftware(provider, null), null);
    user.runs(group -> group.create(first, count, List.of()));
  }

  private void install(int count) throws IOException {
    create(count);
    user.runs(user.upgrade("8.0"));
  }

  private static void addOne(ManagedGroup group) throws IOException {
    group.add(1, List.of());
    group.apply();
  }

  @Test
  void machines_are_created_after_the_user_has_seen_the_plan_and_get_docker() throws IOException {
    create(2);
    assertThat(user.plans(user.upgrade("8.0"))).contains("create  server[\"lyon-2\"]");
    assertThat(cloud.machines).isEmpty();

    String output = user.runs(user.upgrade("8.0"));

    assertThat(output)
        .containsSubsequence(
            "unless your module has a firewall",
            "7883 (cluster, TLS)",
            "Linux on amd64",
            "Your cloud provider charges",
            "terraform apply",
            "lyon-2: wait for the machine",
            "lyon-2: install Docker");
    assertThat(user.status())
        .extracting(GroupStatus.Entry::mqtt)
        .containsExactly("machine-1:8883", "machine-2:8883");
    assertThat(user.nodes.members).containsEntry("lyon-2", "lyon-2.internal:7883");
  }

  @Test
  void a_declined_addition_leaves_the_file_as_it_was() throws IOException {
    install(1);
    user.agrees = false;

    assertThatThrownBy(() -> user.runs(CloudTest::addOne))
        .isInstanceOf(PlanDeclinedException.class);

    assertThat(user.names()).containsExactly("lyon-1");
    assertThat(cloud.machines).containsOnlyKeys("lyon-1");
  }

  @Test
  void an_instance_beyond_the_quota_can_be_removed_again() throws IOException {
    install(1);
    cloud.quota = 1;
    assertThat(user.fails(CloudTest::addOne))
        .contains("(1/1)", "Raise the quota", "may cost money");
    assertThat(user.states()).containsExactly("running", "not-installed");

    user.runs(group -> group.remove("lyon-2", false));

    assertThat(user.states()).containsExactly("running");
  }

  @Test
  void removing_an_instance_that_got_no_machine_deletes_no_other_machine() throws IOException {
    create(3);
    cloud.quota = 2;
    user.fails(user.upgrade("8.0"));

    String output = user.runs(group -> group.remove("lyon-3", false));

    assertThat(output).doesNotContain("Destruction");
    assertThat(cloud.machines.values()).containsExactly("machine-1", "machine-2");
  }

  @Test
  void an_instance_leaves_the_cluster_before_its_machine_is_deleted() throws IOException {
    install(3);

    String output = user.runs(group -> group.remove("lyon-2", false));

    assertThat(output)
        .containsSubsequence("lyon-2: drain, and leave", "Destruction complete")
        .containsOnlyOnce("Destruction complete");
    assertThat(cloud.machines).containsOnlyKeys("lyon-1", "lyon-3");
    assertThat(user.nodes.members).containsOnlyKeys("lyon-1", "lyon-3");
  }

  @Test
  void no_instance_is_removed_while_another_needs_a_new_machine() throws IOException {
    install(2);
    cloud.tainted.add("lyon-1");

    String output = user.fails(group -> group.remove("lyon-2", false));

    assertThat(output).contains("lyon-1 needs a new machine");
    assertThat(user.files.folder().resolve("terraform/main.tf.json")).content().contains("lyon-2");
    assertThat(cloud.machines.values()).containsExactly("machine-1", "machine-2");
  }

  @Test
  void a_change_that_would_replace_a_machine_is_refused() throws IOException {
    install(1);
    user.edits(text -> text.replace("\"here\"", "there"));

    String output = user.fails(ManagedGroup::apply);

    assertThat(output).contains("would delete the machine of lyon-1 with its data");
    assertThat(user.states()).containsExactly("running");
  }

  @Test
  void a_deleted_machine_is_replaced_and_copies_the_data() throws IOException {
    install(3);
    cloud.lose("lyon-2");
    assertThat(user.status().get(1).problem()).contains("creates a new one");

    String output = user.runs(ManagedGroup::apply);

    assertThat(output)
        .contains("lyon-2 gets a new machine. It will copy the data from the other instances.")
        .doesNotContain("lyon-1: start", "lyon-1: wait for the machine");
    assertThat(user.host("machine-4").hasJoined).isTrue();
  }

  @Test
  void replacing_the_only_machine_warns_that_its_data_is_lost() throws IOException {
    install(1);
    cloud.lose("lyon-1");

    String output = user.runs(ManagedGroup::apply);

    assertThat(output).contains("lyon-1 gets a new machine. The data on the old machine is lost");
    assertThat(user.host("machine-2").isRunning()).isTrue();
  }

  @Test
  void without_a_majority_of_machines_the_data_of_the_rest_is_saved() throws IOException {
    install(3);
    cloud.lose("lyon-1");
    cloud.lose("lyon-2");

    String output = user.fails(ManagedGroup::apply);

    assertThat(output).contains("the cluster has no majority", "recover --lost lyon-1,lyon-2");
    assertThat(user.backups()).hasSize(1);
    assertThat(cloud.machines).containsOnlyKeys("lyon-3");

    user.runs(group -> group.recover(List.of("lyon-1", "lyon-2"), false));
    user.runs(CloudTest::addOne);

    assertThat(cloud.machines).containsOnlyKeys("lyon-3", "lyon-4");
    assertThat(user.states()).containsExactly("running", "running");
  }

  @Test
  void a_running_machine_that_terraform_does_not_find_is_not_created_again() throws IOException {
    install(1);
    cloud.machines.clear();

    String output = user.fails(ManagedGroup::apply);

    assertThat(output).contains("is running, but Terraform does not find it");
    assertThat(cloud.machines).isEmpty();
  }

  @Test
  void without_terraforms_state_only_force_destroys_the_group() throws IOException {
    install(1);
    cloud.machines.clear();
    Files.delete(user.files.folder().resolve("terraform/terraform.tfstate"));
    assertThat(user.fails(group -> group.destroy(false, false)))
        .contains("Terraform's state is missing", "add --force");

    String output = user.runs(group -> group.destroy(false, true));

    assertThat(output).contains("warning: if the machine of lyon-1 (machine-1) still exists");
    assertThat(user.files.exists()).isFalse();
  }

  @Test
  void destroy_is_refused_if_the_groups_folder_is_missing() throws IOException {
    install(2);
    Home.delete(user.files.folder());

    String output = user.fails(group -> group.destroy(false, false));

    assertThat(output).contains("Restore that folder");
    assertThat(cloud.machines).hasSize(2);
    assertThat(user.files.exists()).isTrue();
  }

  @Test
  void destroy_deletes_the_machines_unless_the_data_is_kept() throws IOException {
    install(1);
    assertThat(user.runs(group -> group.destroy(true, false))).contains("still charges");
    assertThat(cloud.machines).hasSize(1);

    user.runs(group -> group.destroy(false, false));

    assertThat(cloud.machines).isEmpty();
    assertThat(user.files.home().state()).isEmptyDirectory();
  }
}
