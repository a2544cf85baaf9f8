package io.relais.systemtests.packages;

import static io.relais.testkit.Manual.documented;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.relais.testkit.Commands;
import io.relais.testkit.Hosts;
import io.relais.testkit.Hosts.Host;
import io.relais.testkit.Packages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Installs the packages on a minimal Debian system. The commands that set up the service are taken
/// from the manual.
@Tag("install")
class InstallTest {

  @Test
  void the_debian_package_is_installed_upgraded_removed_and_purged(@TempDir Path folder)
      throws IOException {
    try (Hosts hosts = Hosts.start(1)) {
      Host host = hosts.host(0);
      download(host, Packages.deb());
      assertThat(host.run(documented("install", "Debian and Ubuntu")))
          .contains("sudo cat /var/lib/relais/admin-password");
      assertThatThrownBy(() -> host.run("RELAIS_PASSWORD=public relais ctl nodes"))
          .hasMessageContaining("Wrong account or password");
      assertThat(host.run("systemctl is-active relais; ps -o user= -C java"))
          .isEqualTo("active\nrelais");
      assertThat(host.run("systemd-analyze verify relais.service")).isEmpty();
      assertThat(host.run("dpkg --listfiles relais").lines())
          .contains(
              "/usr/share/doc/relais/docs/tenants.md",
              "/usr/share/doc/relais/dist/monitoring/prometheus-alerts.yml",
              "/usr/share/doc/relais/dist/monitoring/grafana-datasource.yaml",
              "/usr/share/man/man1/relais.1.gz",
              "/usr/share/bash-completion/completions/relais",
              "/usr/share/zsh/vendor-completions/_relais");
      host.run("systemd-analyze security --threshold=20 relais");

      host.run(
          "export RELAIS_PASSWORD=secret-of-the-test RELAIS_NEW_PASSWORD=secret-of-the-test\n"
              + documented("home", "As a service")
                  .replace(
                      "relais ctl password",
                      "RELAIS_PASSWORD=$(cat /var/lib/relais/admin-password) relais ctl password"));
      Path ca = Files.writeString(folder.resolve("ca"), host.run("cat /etc/relais/certs/ca.crt"));
      String device =
          " -h " + host + " -p 8883 --cafile " + ca + " -u sensor -P secret-of-the-test -t door";
      Commands.run(("mosquitto_pub -q 1 -r -m open" + device).split(" "));
      assertThatThrownBy(() -> Commands.run("mosquitto_pub", "-h", host.address(), "-t", "a", "-n"))
          .hasMessageContaining("Connection Refused");

      host.kill();
      host.boot();
      awaitOutput(host, "systemctl show -P SubState relais", "running");

      host.run(
          """
          dpkg-deb --raw-extract relais_*.deb next
          echo 99.0.0 >next/usr/lib/relais/VERSION
          sed -i 's/^Version: .*/Version: 99.0.0/' next/DEBIAN/control
          dpkg-deb -Znone --build next next.deb
          dpkg -i next.deb
          """);
      assertThat(
              host.run(
                  "RELAIS_PASSWORD=secret-of-the-test relais ctl nodes --json --url https://localhost:18083"
                      + " --cafile /etc/relais/certs/ca.crt"))
          .containsPattern("\"99.0.0[+\"]");
      assertThat(Commands.run(("mosquitto_sub -C 1 -W 60" + device).split(" ")))
          .isEqualTo("open\n");
      assertThat(host.run("journalctl -u relais"))
          .contains("Relais is ready")
          .doesNotContain("[aot", "ERROR");

      String files = "find /etc /usr /var/lib -name 'relais*' -prune -not -path '/var/lib/dpkg/*'";
      host.run("apt-get remove -y relais");
      assertThat(host.run("ps -e -o comm=")).doesNotContain("java");
      assertThat(host.run(files))
          .contains("/etc/relais", "/var/lib/relais")
          .doesNotContain("/usr/");

      host.run("apt-get purge -y relais");
      assertThat(host.run(files)).isEmpty();
    }
  }

  @Test
  void the_service_of_the_archive_is_active_only_when_the_node_serves() throws IOException {
    try (Hosts hosts = Hosts.start(1)) {
      Host host = hosts.host(0);
      download(host, Packages.archive());
      host.run(documented("install", "Other Linux systems"));

      // DuckDB must also work within the limits that the systemd unit sets.
      host.run(
          """
          export RELAIS_NEW_PASSWORD=secret-of-the-test
          RELAIS_PASSWORD=$(cat /var/lib/relais/admin-password) relais ctl password
          echo 'telemetry: { rules: { plant: { filter: plant } } }' >>/etc/relais/relais.yaml
          systemctl reload relais
          """);
      awaitOutput(
          host,
          "relais pub -t plant -m 21.5; RELAIS_PASSWORD=secret-of-the-test relais ctl history latest",
          "21.5");

      assertThat(
              host.run(
                  """
          echo 'authorization: { rules: [{ effect: perhaps }] }' >>/etc/relais/relais.yaml
          systemctl reload relais || echo has failed
          sed -i '$d' /etc/relais/relais.yaml
          systemctl reload relais
          """))
          .contains("has failed");

      host.run(
          "sed -i 's/:8083/:80/; s/:18083/:443/' /etc/relais/relais.yaml; systemctl restart relais");
      assertThat(host.run("ss -ltn")).contains(":80 ", ":443 ");

      host.run("echo RELAIS_STORE=wrong >/etc/default/relais");
      assertThatThrownBy(() -> host.run("systemctl restart relais")).hasMessageContaining("failed");
      assertThat(host.run("systemctl show -P SubState relais")).isEqualTo("failed");

      host.run(
          """
          rm -r /etc/default/relais /var/lib/relais
          echo 'node: { id: a }
          cluster: { members: { a: "127.0.0.1:7881", b: "127.0.0.1:7882" } }' >>/etc/relais/relais.yaml
          systemctl start --no-block relais
          """);
      awaitOutput(host, "ss -ltn", ":7881");
      assertThat(host.run("systemctl show -p SubState -p TimeoutStartUSec relais").lines())
          .containsExactlyInAnyOrder("SubState=start", "TimeoutStartUSec=infinity");
      assertThat(host.run("systemctl stop relais; systemctl show -P SubState relais"))
          .isEqualTo("dead");

      host.run(documented("install", "Uninstall"));
      assertThat(host.run("find /etc/systemd /opt /usr -name '*relais*'")).isEmpty();
    }
  }

  static void awaitOutput(Host host, String script, String expected) {
    await()
        .atMost(Duration.ofMinutes(3))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(1)) // poll rarely, because each poll starts processes
        .untilAsserted(() -> assertThat(host.run(script)).contains(expected));
  }

  static void download(Host host, Path file) {
    host.put(file, "/" + file.getFileName());
  }
}
