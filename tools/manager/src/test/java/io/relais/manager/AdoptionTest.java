package io.relais.manager;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.manager.adoption.GroupExport;
import io.relais.manager.group.Backup;
import io.relais.manager.group.Group;
import io.relais.manager.group.Home;
import io.relais.manager.secrets.Certificates;
import io.relais.manager.secrets.Secrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests `adopt`, `export` and `import`, and the restore after the loss of all hosts.
@Tag("modules")
class AdoptionTest {
  private static final String TLS = "devices: tls\ndashboard: https\n";

  @RegisterExtension final User user = new User();

  private void install(String lines, String... hosts) throws IOException {
    user.creates(hosts);
    user.edits(text -> text + lines);
    user.runs(user.upgrade("8.0"));
  }

  private void loseEverything() throws IOException {
    Home.delete(user.files.home().state());
  }

  private static User.Command adopt(String... hosts) {
    return group -> group.adopt(User.destinations(hosts), List.of());
  }

  private User.Command importing() throws IOException {
    try (ManagedGroup group = user.manager(false)) {
      String json = group.export().toJson();
      return other -> other.importFrom(GroupExport.parse(json));
    }
  }

  private void assertIssuedBy(String caPem, String host) throws Exception {
    Certificates.parse(user.host(host).file("server.crt"))
        .verify(Certificates.parse(caPem).getPublicKey());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "listen: 10.1.2.3\n",
        "devices: both\njvm-options: -Xmx4g -Xss1m\n",
        TLS + "settings: {limits: {payload-bytes: 4MiB}, admin: {hsts: 30d}, log: {level: info}}\n",
        "settings: {listeners: [{bind: '0.0.0.0:1999'}]}\n",
        "  settings: {log: {level: debug}}\nsettings: {log: {format: json}}\n",
        "  cluster-address: 'fd00::3'\n"
      })
  void the_definition_is_rebuilt_and_applying_it_restarts_no_node(String lines) throws IOException {
    user.creates("a", "b", "c");
    user.edits(text -> text.replace("cluster: 7883", "cluster: 7000") + lines);
    user.runs(user.upgrade("8.0"));
    Group before = user.files.read();
    String password = Files.readString(user.files.firstPassword());
    loseEverything();

    user.runs(adopt("c", "a", "b"));

    assertThat(user.files.read()).isEqualTo(before);
    assertThat(user.files.firstPassword()).hasContent(password.strip());
    user.runs(ManagedGroup::apply);
    assertThat(user.surroundings.hosts()).allMatch(host -> host.starts == 1);
    assertThat(user.states()).containsOnly("running");
  }

  @Test
  void adopt_changes_no_host_and_needs_the_current_password() throws IOException {
    install(TLS, "a");
    loseEverything();
    user.nodes.password = "changed";

    assertThat(user.plans(adopt("a"))).contains("write the group's file");
    assertThat(user.files.home().state()).isEmptyDirectory();
    assertThat(user.fails(adopt("a"))).contains("set RELAIS_PASSWORD");
    user.adminPassword = "changed";
    user.runs(adopt("a"));

    assertThat(user.host("a").configured).hasSize(1);
    assertThat(user.status().getFirst().problem()).isNull();
  }

  @Test
  void adopt_warns_about_a_member_that_was_not_named() throws IOException {
    user.installs("a", "b", "c");
    loseEverything();

    assertThat(user.runs(adopt("a", "b"))).contains("warning: lyon-3 (c:7883) belongs");
    user.fails(ManagedGroup::apply);

    assertThat(user.runs(adopt("c"))).doesNotContain("warning");
    assertThat(user.names()).containsExactly("lyon-1", "lyon-2", "lyon-3");
  }

  @Test
  void adopt_refuses_hosts_of_no_group_or_of_two_groups() throws IOException {
    user.installs("a");
    loseEverything();
    user.host("c").belongsTo("paris-1.1234");

    assertThat(user.fails(adopt())).contains("name the hosts");
    assertThat(user.fails(adopt("a", "b")))
        .contains("root@b: this host has no instance")
        .doesNotContain("host-2");
    assertThat(user.fails(adopt("a", "c"))).contains("different groups", "paris-1.1234");
    assertThat(user.files.exists()).isFalse();
  }

  @Test
  void an_adopted_cluster_grows_and_then_drops_the_old_ca_without_a_restart() throws IOException {
    user.installs("a", "b", "c");
    String oldCa = user.host("a").file("authority.crt");
    loseEverything();
    assertThat(user.runs(adopt("a", "b", "c"))).contains("The private key of the cluster's CA");

    user.runs(User.add("d"));
    String both = user.host("d").file("authority.crt");
    user.runs(group -> group.renew(false));

    assertThat(Certificates.split(both)).hasSize(2).contains(oldCa);
    assertThat(user.host("a").configured)
        .anyMatch(files -> requireNonNull(files.get("authority.crt")).equals(both));
    assertThat(user.host("a").file("authority.crt")).isEqualTo(both.replace(oldCa, ""));
    assertThat(user.surroundings.hosts()).allMatch(host -> host.starts == 1);
  }

  @Test
  void without_the_devices_ca_the_certificates_stay_until_the_user_agrees() throws Exception {
    install(TLS, "a", "b", "c");
    String certificate = user.host("a").file("server.crt");
    loseEverything();

    assertThat(user.runs(adopt("a", "b", "c")))
        .contains("The CA of the devices", "renew --devices");
    user.host("a").wipe();
    user.runs(ManagedGroup::apply);
    assertThat(user.fails(User.add("d"))).contains("cannot issue a certificate for d");
    assertThat(user.files.devicesAuthority()).doesNotExist();
    assertThat(user.host("d").isBare()).isTrue();
    user.agrees = false;
    user.fails(ManagedGroup::renewForDevices);
    user.runs(ManagedGroup::apply);
    assertThat(user.host("a").file("server.crt")).isEqualTo(certificate);

    String newCa = Files.readString(user.files.devicesAuthority());
    user.agrees = true;
    user.runs(ManagedGroup::renewForDevices);
    assertIssuedBy(newCa, "a");
  }

  @Test
  void a_ca_that_an_earlier_manager_has_invented_is_set_aside() throws IOException {
    install(TLS, "a");
    Home.delete(user.files.folder());
    user.files.createFolder();
    new Secrets(user.files).devices.createAuthority();

    assertThat(user.runs(adopt())).contains("The CA of the devices", "are kept in");
    assertThat(user.files.devicesAuthority()).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("release")
  void an_export_and_a_backup_bring_the_group_to_new_hosts(boolean wasAdopted) throws Exception {
    install(
        "  settings: {log: {level: debug}}\n" + TLS + "settings: {mqtt: {max-qos: 1}}\n", "a", "b");
    String ca = Files.readString(user.files.devicesAuthority());
    User.Command importing = importing();
    user.nodes.acknowledgeMessage();
    Path file = user.folder.resolve("backup.zip");
    user.runs(group -> group.backUp(file));
    loseEverything();
    if (wasAdopted) {
      user.runs(adopt("a", "b"));
      user.runs(group -> group.backUp(null));
    }
    user.host("a").destroy();
    user.host("b").destroy();
    Home.delete(user.files.home().cache());
    user.upgrade("9.0");
    Path archive = user.folder.resolve("9.0.tar.gz");
    var backup = new Backup(file, new Backup.Passphrase(null));
    List<String> hosts = User.destinations("c", "d");

    user.runs(importing);
    assertThat(user.fails(group -> group.restore(backup, List.of(), false)))
        .contains("--lost lyon-1,lyon-2 --hosts");
    user.runs(group -> group.restore(backup, List.of("lyon-1", "lyon-2"), false, hosts, archive));

    assertThat(user.names()).containsExactly("lyon-3", "lyon-4");
    assertThat(user.versions()).containsOnly("9.0");
    assertThat(user.host("d").messages).isOne();
    assertThat(user.host("c").file("relais.yaml")).contains("max-qos").doesNotContain("debug");
    assertThat(user.host("d").file("relais.yaml")).contains("max-qos", "debug");
    assertIssuedBy(ca, "c");
    for (Path later : user.backups()) {
      user.runs(group -> group.restore(new Backup(later, backup.key()), List.of(), false));
    }
  }

  @Test
  void an_export_from_before_the_installation_has_the_ca() throws Exception {
    user.creates("a");
    User.Command importing = importing();
    user.edits(text -> text + TLS);
    user.runs(user.upgrade("8.0"));
    loseEverything();

    user.runs(importing);
    assertThat(user.runs(adopt())).doesNotContain("The CA of the devices", "passphrase");

    assertIssuedBy(Files.readString(user.files.devicesAuthority()), "a");
  }

  @Test
  void importing_another_ca_needs_approval() throws IOException {
    user.creates("a");
    User.Command importing = importing();
    loseEverything();
    install(TLS, "a");
    String ca = Files.readString(user.files.devicesAuthority());
    user.agrees = false;

    assertThat(user.fails(importing)).contains("another CA for devices");
    assertThat(user.files.devicesAuthority()).hasContent(ca.strip());
  }

  @Test
  void an_older_folder_does_not_bring_back_the_old_ca_of_the_devices() throws IOException {
    install(TLS, "a");
    Path copy = user.copiesState();
    loseEverything();
    user.runs(adopt("a"));
    user.runs(ManagedGroup::renewForDevices);
    String renewed = user.host("a").file("server.crt");
    user.replacesState(copy);

    assertThat(user.fails(ManagedGroup::apply))
        .contains("certificates for devices", "manager adopt");

    user.runs(adopt());
    user.runs(ManagedGroup::apply);
    assertThat(user.host("a").file("server.crt")).isEqualTo(renewed);
  }

  @Test
  void without_an_export_all_hosts_can_still_be_replaced_with_a_new_ca() throws Exception {
    install(TLS, "a");
    loseEverything();
    user.runs(adopt("a"));
    Path file = user.folder.resolve("backup.zip");
    user.runs(group -> group.backUp(file));
    user.host("a").destroy();
    user.host("mistyped").destroy();
    var backup = new Backup(file, new Backup.Passphrase(null));
    List<String> lost = List.of("lyon-1");
    User.Command restore = group -> group.restore(backup, lost, false, List.of("root@b"), null);

    assertThat(
            user.fails(group -> group.restore(backup, lost, false, List.of("root@mistyped"), null)))
        .contains("Each host in --hosts must respond")
        .doesNotContain("--lost");
    assertThat(user.fails(restore)).contains("renew --devices");
    user.runs(ManagedGroup::renewForDevices);
    user.runs(restore);

    assertIssuedBy(Files.readString(user.files.devicesAuthority()), "b");
  }

  @Test
  void a_failed_restore_does_not_keep_its_package() throws IOException {
    user.installs("a");
    user.upgrade("9.0");
    var wrong = new Backup(user.files.file(), new Backup.NoKey());
    Path archive = user.folder.resolve("9.0.tar.gz");

    assertThat(user.fails(group -> group.restore(wrong, List.of(), false, List.of(), archive)))
        .contains("an unknown date", "Relais 9.0", "not a backup");
    assertThat(user.files.read().packageId()).startsWith("8.0-");
  }

  @Test
  void a_cloud_group_needs_its_ssh_key_and_state_which_an_export_has() throws IOException {
    Group first = Group.of(Group.Provider.SCALEWAY, null, Group.Software.DOCKER, null);
    user.runs(group -> group.create(first, 1, List.of()));
    user.runs(user.upgrade("8.0"));
    User.Command importing = importing();
    Home.delete(user.files.folder());
    assertThat(user.fails(adopt()))
        .contains("lacks the SSH key of its machines and its Terraform state");
    loseEverything();
    assertThat(user.fails(adopt("machine-1"))).contains("This group is in a cloud");

    user.runs(importing);
    user.runs(adopt());

    user.runs(ManagedGroup::apply);
    assertThat(user.host("machine-1").starts).isOne();
  }

  @Test
  void create_with_the_old_name_does_not_advise_to_destroy_the_group() throws IOException {
    user.installs("a");
    Group first = Group.of(Group.Provider.SSH, null, Group.Software.PACKAGE, null);

    assertThat(user.fails(group -> group.create(first, 0, List.of("root@b"))))
        .contains("already exists", "manager restore")
        .doesNotContain("destroy");
  }
}
