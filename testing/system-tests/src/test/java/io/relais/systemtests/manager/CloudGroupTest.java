package io.relais.systemtests.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.testkit.Commands;
import io.relais.testkit.Hosts;
import io.relais.testkit.Packages;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests the manager with a real Terraform, which creates Debian hosts in network namespaces.
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("release")
class CloudGroupTest {
  @AutoClose private Shell shell;
  private Path home;
  private Path terraform;

  @BeforeEach
  void open(@TempDir Path folder) {
    home = folder;
    shell = new Shell(home);
    terraform = shell.state.resolve("lyon.d/terraform");
    Shell.terraform(home, "version");
  }

  @Test
  void machines_are_created_replaced_and_destroyed() throws IOException {
    try (Hosts hosts = Hosts.start(0)) {
      assertThat(
              shell.fails(
                  "create",
                  "--module",
                  Path.of("terraform").toAbsolutePath(),
                  "--var",
                  "folder=" + hosts.folder(),
                  "--var",
                  "zone=here",
                  "--var",
                  "before=. " + home.resolve("before"),
                  "--software",
                  "package",
                  "--install"))
          .contains("specify one with --package");
      refuseWrongSettings();
      assertThat(shell.fails("install", "--package", Packages.archive()))
          .contains(
              "create  terraform_data.host[\"lyon-1\"]",
              "8883 (MQTT, TLS)",
              "confirm this plan with --yes")
          .doesNotContain("1883 (MQTT)", "warning: without TLS");
      shell.edit(text -> text + Shell.QUICK);
      assertThat(hosts.folder().resolve("host-0")).doesNotExist();

      interruptAndContinue();
      refuseToLoseAMachine();
      replaceTheMachine();
      serveOnlyTls(hosts.host(0));
      survive(hosts.host(0));
      exceedQuota();
      assertThat(Commands.run("find", shell.state.toString(), "-perm", "/077")).isEmpty();

      assertThat(shell.works("destroy", "--yes"))
          .contains("delete  terraform_data.host[\"lyon-1\"]", "Destruction complete");
      assertThat(hosts.folder().resolve("host-0")).doesNotExist();
      assertThat(shell.state).isEmptyDirectory();
    }
  }

  private void refuseWrongSettings() throws IOException {
    String wrong =
        "settings: {limits: {sesions: 1}, listeners: [{bind: '0.0.0.0:1', transport: tls, tls: {certificate: /on/host, key: /on/host}}]}\n";
    shell.edit(text -> text + wrong);
    assertThat(shell.fails("install", "--yes", "--package", Packages.archive()))
        .contains("sesions", "Correct the settings")
        .doesNotContain("/on/host");
    shell.edit(text -> text.replace(wrong, ""));
  }

  private void serveOnlyTls(Hosts.Host host) {
    String caFile = Shell.find("devices must trust (.*)", shell.works("status"));
    assertThat(
            Commands.run(
                "sh",
                "-c",
                "! mosquitto_pub -h $0 -p 8883 --cafile \"$1\" -t a -n 2>&1",
                host.toString(),
                caFile))
        .contains("not authorised");
    assertThat(host.run("ss -Hltn")).contains(":8084 ").doesNotContain(":1883 ", ":8083 ");
    for (String user : List.of("root", "nobody")) {
      assertThat(
              host.run(
                  "cd /tmp; runuser -u "
                      + user
                      + " -- /usr/local/bin/relais doctor -p 22,8883 || true"))
          .containsPattern("ok +port 8883 is served by Relais")
          .containsPattern("problem +port 22 is taken");
    }
  }

  /// Kills the manager during an installation and runs it again. Terraform outlives the manager and
  /// saves its state, so no machine is created twice.
  private void interruptAndContinue() throws IOException {
    Files.writeString(
        home.resolve("before"),
        "cd %s; echo held; timeout 300 sh -c 'until [ -e go ]; do sleep 0.1; done'"
            .formatted(home));
    Path dummyPackage = Packages.archiveWithVersion("0.0.1", "/nowhere");
    try (ServerProcess first = shell.begin("install", "--yes", "--package", dummyPackage)) {
      Shell.awaitOutput(first, "held");
      ProcessHandle.of(first.pid()).orElseThrow().destroyForcibly();
      first.awaitEnd(Shell.TIMEOUT);
      try (ServerProcess second = shell.begin("install", "--yes", "--package", dummyPackage)) {
        Shell.awaitOutput(second, "An earlier Terraform run has not finished");
        Files.createFile(home.resolve("go"));
        second.awaitEnd(Shell.TIMEOUT);
        // The installation fails here on purpose, because the package is a dummy. To save time,
        // Relais is really installed only later, on the machine that replaces this one.
        assertThat(second.output())
            .contains("lyon-1: wait for the machine", "the package does not run on this host")
            .doesNotContain("Creating", "FAILED terraform");
      }
    }
  }

  private void refuseToLoseAMachine() throws IOException {
    shell.edit(text -> text.replaceFirst("zone: .*", "zone: there"));
    assertThat(shell.fails("apply", "--yes"))
        .contains("would delete the machine of lyon-1 with its data");
    shell.edit(text -> text.replace("zone: there", "zone: here"));

    Path state = terraform.resolve("terraform.tfstate");
    Files.copy(state, home.resolve("state"));
    Shell.terraform(terraform, "state rm module.machines.terraform_data.host");
    assertThat(shell.fails("apply", "--yes"))
        .contains("is running, but Terraform does not find it");
    Files.move(home.resolve("state"), state, StandardCopyOption.REPLACE_EXISTING);
  }

  /// The new machine has the same address as the old one, but a different host key.
  private void replaceTheMachine() throws IOException {
    Shell.terraform(terraform, "taint 'module.machines.terraform_data.host[\"lyon-1\"]'");
    assertThat(shell.works("apply", "--yes", "--package", Packages.archive()))
        .contains("lyon-1 gets a new machine. The data on the old machine is lost")
        .containsPattern("lyon-1 +running")
        .doesNotContain("FAILED");
  }

  /// Checks recovery from a broken version and from a power cut. One host is enough, because
  /// systemd behaves the same way in a cluster.
  private void survive(Hosts.Host host) throws IOException {
    assertThat(shell.fails("upgrade", "--package", Packages.brokenArchive()))
        .contains("this version is broken", "are running again");

    host.kill();
    host.boot();

    await()
        .atMost(Shell.TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .until(() -> host.run("systemctl is-active relais || true").equals("active"));
    assertThat(shell.works("apply", "--yes")).doesNotContain("start");
    assertThat(shell.column("version")).containsExactly(Packages.version());
  }

  private void exceedQuota() throws IOException {
    Files.writeString(
        home.resolve("before"),
        "echo 'quota exceeded(s): instances_servers has reached its quota (1/1)'; false");
    assertThat(shell.fails("add", "--yes"))
        .contains("(1/1)", "Raise the quota", "manager apply --group lyon --yes");
    assertThat(shell.works("remove", "lyon-2", "--yes"))
        .containsOnlyOnce("Destruction complete")
        .containsPattern("lyon-1 +running");
  }
}
