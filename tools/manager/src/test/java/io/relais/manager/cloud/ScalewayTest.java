package io.relais.manager.cloud;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.manager.FakeTerraform;
import io.relais.manager.ManagedGroup;
import io.relais.manager.User;
import io.relais.manager.group.Group;
import io.relais.manager.group.GroupFiles;
import io.relais.manager.host.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests what the manager checks and reports before it creates machines that cost money, and which
/// ports and certificates devices then get.
@Tag("modules")
class ScalewayTest {
  @RegisterExtension final User user = new User();

  private final FakeTerraform cloud = user.surroundings.cloud;

  @BeforeEach
  void create() throws IOException {
    Group first = Group.of(Group.Provider.SCALEWAY, null, Group.Software.DOCKER, null);
    user.runs(group -> group.create(first, 2, List.of()));
  }

  private void assertRefused(User.Command command, String expectedMessage) {
    assertThat(user.fails(command)).contains(expectedMessage);
    assertThat(cloud.machines).isEmpty();
  }

  @Test
  void no_machine_is_created_without_a_package() throws IOException {
    assertRefused(ManagedGroup::apply, "specify one with --package");

    user.edits(text -> text + "package: 8.0-abc\n");
    assertRefused(ManagedGroup::apply, "the package 8.0-abc is no longer in");
  }

  @ParameterizedTest
  @ValueSource(strings = {"COPARM1-2C-8G", "BASIC2-A2C-4G"})
  void no_machine_is_created_for_a_package_of_another_architecture(String type) throws IOException {
    user.edits(text -> text + "terraform: {variables: {type: " + type + "}}\n");

    assertRefused(user.upgrade("8.0"), "is for amd64, but machine type " + type + " is arm64");
  }

  @Test
  @ResourceLock(Resources.GLOBAL)
  void the_source_tree_builds_for_the_architecture_of_the_machines_before_they_exist()
      throws IOException {
    Path launcher =
        Files.writeString(user.folder.resolve("relais"), "#!/bin/sh\necho \"$*\" >&2; exit 1\n");
    assertThat(launcher.toFile().setExecutable(true)).isTrue();
    user.edits(text -> text + "terraform: {variables: {type: COPARM1-2C-8G}}\n");

    System.setProperty("relais.source", user.folder.toString());
    try {
      assertRefused(ManagedGroup::apply, "--cpu=arm64\nThis machine cannot build the package");
    } finally {
      System.clearProperty("relais.source");
    }
  }

  @Test
  void no_machine_is_created_for_an_image_of_another_architecture() throws IOException {
    Path parts = Files.createDirectory(user.folder.resolve("parts"));
    Files.writeString(
        parts.resolve("manifest.json"), "[{\"Config\":\"c\",\"RepoTags\":[\"relais:8.0\"]}]");
    Files.writeString(parts.resolve("c"), "{\"architecture\":\"arm64\"}");
    Path image = user.folder.resolve("image.tar");
    Programs.run(Programs.SHORT_TIMEOUT, "tar", "-cf", "" + image, "-C", "" + parts, ".").orFail();

    assertRefused(group -> group.upgrade(image), "is for arm64, but machine type PLAY2-PICO");
  }

  @Test
  void no_machine_is_created_whose_system_is_too_old_for_the_package() throws IOException {
    assertRefused(user.upgrade("8.0", 38), "needs glibc 2.38, which debian_bookworm does not have");
  }

  @Test
  void no_machine_is_created_for_wrong_settings_of_another_broker() throws IOException {
    user.removesFromFile("lyon-2");
    user.edits(text -> text.replaceFirst("devices:.*", "image: mosquitto\nsettings: {port: 1}"));

    assertRefused(ManagedGroup::apply, "'port' cannot be set for mosquitto");
  }

  @Test
  void devices_get_only_tls_and_the_plan_says_what_is_open() throws IOException {
    user.edits(text -> text + "terraform: {variables: {ssh_from: [203.0.113.0/24]}}\n");

    String output = user.runs(user.upgrade("8.0"));

    // Replace the folder name, whose random digits could contain "1883".
    assertThat(output.replace(user.folder.toString(), "FOLDER"))
        .contains(
            """
            Ports open to 203.0.113.0/24:
              22 (SSH)
            Ports open to the whole internet:
              8883 (MQTT, TLS)
              8084 (WebSocket, TLS)
            """)
        .doesNotContain("1883", "warning");
    assertThat(listeners()).containsExactly("0.0.0.0:8883", "0.0.0.0:8084");
  }

  @Test
  void a_new_cluster_ca_does_not_change_the_certificate_for_devices() throws IOException {
    user.runs(user.upgrade("8.0"));
    String serverCertificate = user.host("machine-1").file("server.crt");

    user.runs(group -> group.renew(true));

    assertThat(user.host("machine-1").file("server.crt")).isNotEmpty().isEqualTo(serverCertificate);
  }

  @Test
  void a_missing_device_ca_is_not_replaced() throws IOException {
    user.runs(user.upgrade("8.0"));
    Files.delete(user.files.devicesAuthority());

    assertThat(user.fails(ManagedGroup::apply))
        .contains("devices trust no other CA; restore the file");
  }

  @Test
  void an_older_group_keeps_its_ports_and_can_add_tls() throws IOException {
    user.edits(text -> text.replaceFirst("devices:.*\n", ""));
    assertThat(user.runs(user.upgrade("8.0"))).contains("1883 (MQTT)", "warning: without TLS");
    assertThat(listeners()).containsExactly("0.0.0.0:1883", "0.0.0.0:8083");

    user.edits(text -> text + "devices: both\n");
    user.runs(ManagedGroup::apply);

    assertThat(listeners())
        .containsExactly("0.0.0.0:1883", "0.0.0.0:8083", "0.0.0.0:8883", "0.0.0.0:8084");
  }

  @Test
  void an_older_group_gets_a_provider_that_can_destroy_it() throws IOException {
    user.runs(user.upgrade("8.0"));
    Path module = user.files.folder().resolve("terraform/scaleway/main.tf");
    Path lock = user.files.folder().resolve("terraform/.terraform.lock.hcl");
    String edited = Files.readString(module) + "# mine\n";
    Files.writeString(module, edited.replace("~> 2.83", "~> 2.50"));
    Files.writeString(
        lock,
        "provider \"registry.terraform.io/scaleway/scaleway\" {\n  version     = \"2.82.0\"\n}");

    user.runs(ManagedGroup::apply);

    assertThat(module).content().isEqualTo(edited).contains("~> 2.83");
    assertThat(cloud.upgradesProviders).isTrue();
    Files.writeString(lock, Files.readString(lock).replace("2.82", "2.83"));
    user.runs(ManagedGroup::apply);
    assertThat(cloud.upgradesProviders).isFalse();
  }

  private List<String> listeners() {
    return GroupFiles.YAML
        .readTree(user.host("machine-1").file("relais.yaml"))
        .path("listeners")
        .findValuesAsString("bind");
  }
}
