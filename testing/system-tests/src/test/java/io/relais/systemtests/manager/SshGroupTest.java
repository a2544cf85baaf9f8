package io.relais.systemtests.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.relais.api.ApiClient;
import io.relais.api.ApiFailure;
import io.relais.manager.group.Home;
import io.relais.manager.secrets.Certificates;
import io.relais.testkit.Commands;
import io.relais.testkit.Hosts;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.Packages;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests the manager with booted Debian hosts. Each test is one long scenario, because hosts and
/// packages take a long time to prepare. The tests in the `manager` module cover the manager's
/// decisions, while these tests cover its effect on real hosts.
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("install")
class SshGroupTest {
  private static final String LIMITS =
      "docker inspect --format '{{json .HostConfig.Ulimits}}' relais";

  @AutoClose private Shell shell;

  @BeforeEach
  void open(@TempDir Path home) {
    shell = new Shell(home);
  }

  @Test
  void three_bare_hosts_become_a_cluster_that_is_upgraded_and_repaired() throws IOException {
    try (Hosts hosts = Hosts.start(3)) {
      Hosts.Host a = hosts.host(0);
      Hosts.Host b = hosts.host(1);
      Hosts.Host c = hosts.host(2);
      shell.works(
          "create", "-i", hosts.key(), "--hosts", "root@%s,ann@%s,ann@%s".formatted(a, b, c));
      shell.edit(text -> text + Shell.QUICK);
      fixAccessProblems(a, b, c);
      a.run("echo 'printf Welcome' >/root/.bashrc; usermod --shell /bin/bash root");
      fixMachineProblems(a, b);
      addDevice(Shell.find("password: (\\S+)", shell.works("install")));
      assertThat(shell.works("run", "--sudo", "--", "id", "-un")).contains("lyon-3 | root");
      assertThat(shell.works("logs", "lyon-2", "-n", 200)).contains("Relais is ready");

      assertThat(b.run("runuser -u ann -- /usr/local/bin/relais --version"))
          .contains(Packages.version());

      repairAndUpgradeUnderLoad(List.of(a, b, c), b);

      shell.environment.remove("RELAIS_SUDO_PASSWORD");
      assertThat(shell.column("state")).as("without sudo").containsOnly("running");
      shell.environment.put("RELAIS_SUDO_PASSWORD", "her password");

      shell.works("destroy", "--yes");
      for (Hosts.Host host : List.of(a, b, c)) {
        assertThat(
                host.run(
                    "pgrep -l java || true; find /etc /opt /usr/local /var/lib -name '*relais*'"))
            .isEmpty();
      }
    }
  }

  @Test
  @Tag("release")
  void a_cluster_with_an_open_dashboard_is_backed_up_adopted_recovered_and_restored()
      throws IOException {
    try (Hosts hosts = Hosts.start(3)) {
      Hosts.Host a = hosts.host(0);
      Hosts.Host b = hosts.host(1);
      Hosts.Host c = hosts.host(2);
      String all = "root@%s,root@%s,root@%s".formatted(a, b, c);
      shell.works("create", "-i", hosts.key(), "--hosts", all, "--dashboard", "https");
      shell.edit(text -> text + Shell.QUICK);
      String installed = shell.works("install", "--package", Packages.archive());
      String dashboard = "https://" + c + ":18083";
      assertThat(installed).contains(dashboard).doesNotContain("FAILED");

      String backup;
      try (ApiClient api = shell.api(dashboard)) {
        assertThatThrownBy(() -> api.signIn("admin", "public")).isInstanceOf(ApiFailure.class);
        api.signIn("admin", Shell.find("password: (\\S+)", installed));
        api.call(
            "POST",
            "/api/v1/users",
            Map.of("username", Traffic.USER, "password", Traffic.PASSWORD));
        try (MqttSocket sleeper = connectSleeper(c)) {
          sleeper.subscribe("orders", 1).disconnect();
        }
        api.call("POST", "/api/v1/publish", Map.of("topic", "orders", "payload", "old", "qos", 1));
        backup = Shell.find("The backup is (.*)", shell.works("backup"));
        api.call("POST", "/api/v1/publish", Map.of("topic", "orders", "payload", "new", "qos", 1));
      }
      Path kept = Files.move(Path.of(backup), shell.state.resolveSibling("kept.zip"));
      Home.delete(shell.state);
      assertThat(
              shell.works("adopt", "-i", hosts.key(), "--hosts", "root@%s,root@%s".formatted(a, b)))
          .contains("warning: lyon-3 (" + c + ":7883) belongs to the cluster")
          .doesNotContain("add a third");
      assertThat(shell.fails("restore", kept, "--yes"))
          .contains("--hosts USER@" + c + " --group lyon`");
      shell.works("adopt", "--host", "root@" + c);
      assertThat(shell.fails("recover", "--yes"))
          .contains("A majority of the instances is running");

      a.kill();
      b.kill();
      assertThat(shell.works("recover", "--lost", "lyon-1,lyon-2", "--yes"))
          .contains("lyon-3 has the newest data", "could serve old data")
          .doesNotContain("FAILED");
      assertDelivered(c, "old", "new");

      assertThat(shell.fails("restore", hosts.key(), "--yes")).contains("No data was replaced");
      assertThat(shell.works("restore", kept, "--yes")).doesNotContain("FAILED");
      assertDelivered(c, "old");
      assertThat(c.run("ls -d /var/lib/relais/before-*/state").lines()).hasSize(2);
    }
  }

  @Test
  @Tag("release")
  void a_tls_device_gets_its_message_after_the_loss_of_the_folder_and_of_all_hosts()
      throws IOException {
    try (Hosts hosts = Hosts.start(2)) {
      Hosts.Host old = hosts.host(0);
      Hosts.Host next = hosts.host(1);
      Path elsewhere = Files.createDirectory(shell.state.resolveSibling("elsewhere"));
      Path export = elsewhere.resolve("lyon.export");
      Path backup = elsewhere.resolve("lyon.zip");
      Path passphrase = Files.writeString(elsewhere.resolve("passphrase"), "a long passphrase\n");
      assertThat(
              shell.works(
                  "create",
                  "-i",
                  hosts.key(),
                  "--host",
                  "root@" + old,
                  "--devices",
                  "tls",
                  "--dashboard",
                  "https"))
          .contains("`relais manager export FILE --group lyon`");
      shell.edit(text -> text + Shell.QUICK + "settings: {limits: {queue-messages: 4711}}\n");
      String installed = shell.works("install", "--package", Packages.archive());
      assertThat(installed)
          .contains(Certificates.fingerprint(old.run("cat /etc/relais/current/dashboard.crt")))
          .doesNotContain("FAILED");
      Path ca =
          Files.copy(
              shell.state.resolve("lyon.d/devices-authority.crt"), elsewhere.resolve("ca.crt"));
      try (ApiClient api = shell.api("https://" + old + ":18083")) {
        api.signIn("admin", Shell.find("password: (\\S+)", installed));
        api.call(
            "POST",
            "/api/v1/users",
            Map.of("username", Traffic.USER, "password", Traffic.PASSWORD));
        subscribeWithTls(old, ca, "-E");
        api.call(
            "POST", "/api/v1/publish", Map.of("topic", "orders", "payload", "queued", "qos", 1));
      }
      shell.works("export", export, "--passphrase-file", passphrase);
      shell.works("backup", backup);

      Home.delete(shell.state.resolve("lyon.d"));
      assertThat(shell.fails("stop")).contains("`relais manager adopt --group lyon`");
      assertThat(shell.fails("destroy", "--yes")).contains("`relais manager adopt --group lyon`");
      assertThat(shell.works("adopt")).contains("The CA of the devices");
      assertThat(shell.works("apply")).doesNotContain("FAILED", "start", "write the configuration");

      old.kill();
      shell.works("import", export, "--passphrase-file", passphrase);
      assertThat(
              shell.works(
                  "restore",
                  backup,
                  "--lost",
                  "lyon-1",
                  "--hosts",
                  "root@" + next,
                  "--package",
                  Packages.archive(),
                  "--yes"))
          .containsPattern("a backup from 20[-\\d :]+ UTC")
          .doesNotContain("FAILED");

      assertThat(subscribeWithTls(next, ca, "-C", "1")).isEqualTo("queued\n");
      assertThat(next.run("cat /etc/relais/current/relais.yaml")).contains("queue-messages: 4711");
    }
  }

  private static String subscribeWithTls(Hosts.Host host, Path ca, String... more) {
    List<String> command =
        new ArrayList<>(
            List.of("mosquitto_sub -p 8883 -c -i sleeper -q 1 -t orders -W 30".split(" ", -1)));
    command.addAll(
        List.of(
            "-h",
            host.address(),
            "--cafile",
            ca.toString(),
            "-u",
            Traffic.USER,
            "-P",
            Traffic.PASSWORD));
    command.addAll(List.of(more));
    return Commands.run(command.toArray(String[]::new));
  }

  @Test
  @Tag("release")
  void a_host_that_returns_after_a_forced_removal_rests_and_can_be_added_again()
      throws IOException {
    try (Hosts hosts = Hosts.start(3)) {
      Hosts.Host c = hosts.host(2);
      String all = "root@%s,root@%s,root@%s".formatted(hosts.host(0), hosts.host(1), c);
      shell.works("create", "-i", hosts.key(), "--hosts", all);
      shell.edit(text -> text + Shell.QUICK);
      shell.works("install", "--package", Packages.archive());
      c.kill();
      shell.works("remove", "lyon-3", "--force", "--yes");

      c.boot();
      String state = "systemctl show relais --value -p SubState";
      await()
          .atMost(Shell.TIMEOUT)
          .until(
              () ->
                  c.run("journalctl -u relais").contains("was removed")
                      && c.run(state).matches("dead|failed"));
      c.run("systemctl start --no-block relais");
      await().atMost(Shell.TIMEOUT).until(() -> c.run(state).equals("failed"));

      assertThat(shell.works("add", "--host", "root@" + c)).doesNotContain("FAILED");
      assertThat(shell.column("role")).containsExactlyInAnyOrder("leader", "follower", "follower");
      assertThat(c.run("ls /var/lib/relais/before-recovery-*")).contains("membership");
    }
  }

  private static MqttSocket connectSleeper(Hosts.Host host) {
    MqttSocket client = Shell.open(host + ":1883");
    client.connect(
        "sleeper",
        options -> options.persistent().username(Traffic.USER).password(Traffic.PASSWORD));
    return client;
  }

  private static void assertDelivered(Hosts.Host host, String... payloads) {
    try (MqttSocket sleeper = connectSleeper(host)) {
      for (String payload : payloads) {
        assertThat(MqttSocket.text(sleeper.receive())).isEqualTo(payload);
      }
      sleeper.expectSilence();
    }
  }

  private String installFails() {
    return shell.fails("install", "--package", Packages.archive());
  }

  private void fixAccessProblems(Hosts.Host a, Hosts.Host b, Hosts.Host c) {
    String addKey = "cp -r /root/.ssh /home/ann; chown -R ann /home/ann/.ssh";
    Stream.of(b, c).forEach(host -> host.run("useradd -m ann; echo 'ann:her password' | chpasswd"));
    a.run("systemctl stop ssh");
    c.run(addKey);
    assertThat(installFails())
        .contains(
            "lyon-1: cannot reach root@" + a,
            "ann@" + b + " does not accept your SSH key",
            "lyon-3: sudo on ann@" + c + " needs a password",
            "To continue, run: relais manager install");

    a.run("systemctl start ssh");
    b.run(
        addKey
            + "; echo 'ann ALL=NOPASSWD: ALL' >/etc/sudoers.d/ann; rm /etc/ssh/ssh_host_*; ssh-keygen -A; systemctl restart ssh");
    shell.environment.put("RELAIS_SUDO_PASSWORD", "her password");
    String output = installFails();
    assertThat(output)
        .contains(
            "lyon-2: the host key of ann@" + b + " has changed",
            "lyon-3: ann@" + c + " cannot use sudo")
        .doesNotContain("lyon-1");

    Commands.run("sh", "-c", Shell.find("(ssh-keygen .*)", output));
    c.run("usermod -aG sudo ann");
  }

  private void fixMachineProblems(Hosts.Host a, Hosts.Host b) {
    a.run("systemd-run --unit squatter --socket-property ListenStream=1883 /bin/true");
    b.run("mkdir /var/lib/relais; mount -t tmpfs -o size=20m none /var/lib/relais");
    assertThat(installFails())
        .contains(
            "port 1883 is taken by systemd",
            "choose another port",
            "20 MiB are free on the disk of /var/lib/relais")
        .doesNotContain("install Relais");

    a.run("systemctl stop squatter.socket");
    b.run("umount /var/lib/relais; mount -t tmpfs -o size=20m none /opt");
    assertThat(installFails()).containsPattern("lyon-2: install Relais .*: the disk is full");

    b.run("umount /opt");
    try (ServerProcess cutOff = shell.begin("install")) {
      await()
          .atMost(Shell.TIMEOUT)
          .until(() -> !b.run("find /opt -mindepth 3 -print -quit").isEmpty());
      cutOff.kill();
      cutOff.awaitEnd(Shell.TIMEOUT);
    }
  }

  private void addDevice(String password) throws IOException {
    try (ServerProcess tunnel = shell.begin("open", "lyon-3")) {
      Shell.awaitOutput(tunnel, "Ctrl-C");
      try (var api = new ApiClient(URI.create(Shell.find("Dashboard: (\\S+)", tunnel.output())))) {
        api.signIn("admin", password);
        api.call(
            "POST",
            "/api/v1/users",
            Map.of("username", Traffic.USER, "password", Traffic.PASSWORD));
      }
    }
  }

  /// Wipes the installation on one host. A single `upgrade` command then both repairs that node and
  /// upgrades the cluster, so that the test needs one node start fewer. The command also restarts
  /// the two other nodes, a follower and the leader.
  private void repairAndUpgradeUnderLoad(List<Hosts.Host> all, Hosts.Host wiped) {
    all.forEach(host -> host.run("cp -al /opt/relais-manager/* /srv/program"));
    Path next = Packages.archiveWithVersion("9.0.0", "/srv/program");
    List<String> addresses = shell.column("mqtt");
    wiped.run(
        "systemctl stop relais; rm -r /etc/relais /var/lib/relais /opt/* /etc/systemd/system/relais.service; systemctl daemon-reload");

    try (var traffic = new Traffic(addresses)) {
      assertThat(shell.works("upgrade", "--package", next))
          .contains("back up the data", "lyon-2: start", "lyon-1: restart", "lyon-3: restart")
          .doesNotContain("FAILED")
          // lyon-2 was wiped, so the manager checks it like a new machine and may warn about it
          .doesNotContainPattern("warning(?!: lyon-2: )");

      traffic.hasLostNothing();
    }
    assertThat(shell.column("version")).containsExactly("9.0.0", "9.0.0", "9.0.0");
    assertThat(shell.state.resolve("lyon.d/backups")).isDirectoryContaining("glob:**.zip");
  }

  @Test
  @Tag("release")
  void a_host_gets_docker_and_runs_relais_and_then_mosquitto() throws IOException {
    try (Hosts hosts = Hosts.start(1)) {
      Hosts.Host host = hosts.host(0);
      shell.works(
          "create",
          "-i",
          hosts.key(),
          "--host",
          "root@" + host,
          "--software",
          "docker",
          "--docker-version",
          "1.2.3");
      shell.edit(text -> text + Shell.QUICK);

      assertThat(shell.works("install", "--package", Packages.image()))
          .contains("apt does not offer 1.2.3")
          .containsPattern("lyon-1 +running")
          .doesNotContain("FAILED");

      assertThat(host.run("apt-mark showmanual").lines()).contains("apparmor", "ca-certificates");
      assertThat(host.run("apt-mark showhold")).isEmpty();
      assertThat(host.run(LIMITS)).contains("nofile");

      // Managers before release 1.0 left the Docker package on hold in apt. Simulate this, to check
      // that an upgrade removes the hold.
      String held =
          host.run("apt-mark hold docker.io >/dev/null; dpkg-query -W -f '${Version}' docker.io");
      shell.edit(text -> text.replaceFirst("docker-version.*", "docker-version: " + held));
      assertThat(shell.works("upgrade", "--package", Packages.archive()))
          .contains("restart with Relais")
          .doesNotContain("FAILED");
      assertThat(host.run("apt-mark showhold")).isEmpty();
      assertThat(host.run("docker ps --format '{{.Names}}'")).isEqualTo("relais");
      assertThat(host.run("relais --version")).contains(Packages.version());
      String backup = Shell.find("The backup is (.*)", shell.works("backup"));
      assertThat(shell.works("restore", backup, "--yes")).doesNotContain("FAILED");
      shell.edit(text -> text.replace("TieredStopAtLevel=1", "+NoSuchOption"));
      assertThat(shell.fails("apply"))
          .contains("Unrecognized VM option", "running again on lyon-1");
      shell.works("destroy", "--yes");
      assertThat(host.run("docker ps -aq; docker images -q")).isEmpty();

      installMosquitto(hosts);
    }
  }

  @Test
  void a_version_from_dockers_own_repository_is_refused_at_once() {
    assertThat(
            shell.exitsWith(
                2,
                "create",
                "--host",
                "root@127.0.0.1",
                "--software",
                "docker",
                "--docker-version",
                "5:20.10.13~3-0~ubuntu-jammy"))
        .contains("apt-cache madison docker.io");
  }

  private void installMosquitto(Hosts hosts) throws IOException {
    Hosts.Host host = hosts.host(0);
    assertThat(
            shell.fails(
                "create",
                "-i",
                hosts.key(),
                "--host",
                "root@" + host,
                "--image",
                "eclipse-mosquitto:2",
                "--install"))
        .contains("that this host can reach its registry");
    Path image = shell.state.resolveSibling("mosquitto.tar");
    Commands.run(
        "sh",
        "-ec",
        """
        programs=$(for name in sh cat mv mosquitto mosquitto_passwd; do command -v $name; done)
        tar -chf "$0" $programs $(ldd $programs | grep -o '/[^ ]* (' | tr -d '(' | sort -u)
        """,
        image.toString());
    host.put(image, "/root/mosquitto.tar");
    host.run("docker import /root/mosquitto.tar eclipse-mosquitto:2");

    String output = shell.works("install");
    assertThat(output)
        .containsPattern("lyon-1 +running +mosquitto-2")
        .doesNotContain("FAILED", "without a password");
    assertThat(host.run(LIMITS)).contains("nofile");
    String login =
        " -h %s -u admin -P %s -t kept".formatted(host, Shell.find("password: (\\S+)", output));
    Commands.run(("mosquitto_pub -r -q 1 -m hello" + login).split(" "));

    shell.edit(text -> text + "settings: {allow_anonymous: perhaps}\n");
    assertThat(shell.fails("apply"))
        .contains("Invalid allow_anonymous value", "running again on lyon-1");
    shell.edit(text -> text.replace("perhaps", "true, max_connections: 50"));
    assertThat(shell.works("apply")).contains("accepts clients without a password");
    assertThat(Commands.run(("mosquitto_sub -C 1 -W 30" + login).split(" "))).isEqualTo("hello\n");

    shell.works("destroy", "--yes");
    assertThat(host.run("docker ps -aq; find /etc /var/lib -maxdepth 1 -name relais")).isEmpty();
  }
}
