package io.relais.systemtests.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.testkit.Commands;
import io.relais.testkit.Hosts;
import io.relais.testkit.Hosts.Host;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("install")
class HostsTest {
  @Test
  void hosts_are_separate_machines_that_can_fail_and_leave_nothing_behind() {
    Path key;
    String name;
    try (Hosts hosts = Hosts.start(2)) {
      Host first = hosts.host(0);
      Host other = hosts.host(1);
      key = hosts.key();
      name = "relais" + first.address().split("\\.", -1)[2];
      String hostKey = "cut -d' ' -f2 /etc/ssh/ssh_host_ed25519_key.pub";
      assertThat(first.run(hostKey)).isNotEqualTo(other.run(hostKey));
      assertThat(first.run("ip route show default")).isEmpty();
      assertThat(ssh(key, other, "sudo hostname")).isEqualTo("host-1\n");

      other.cutOff();
      assertThatThrownBy(() -> first.run("ssh-keyscan -T 1 " + other))
          .hasMessageContaining("code 1");
      other.reconnect();
      assertThat(first.run("ip neighbor flush all; ssh-keyscan -T 60 " + other))
          .contains("ed25519");

      other.put(Path.of("pom.xml"), "/srv/new/file");
      other.kill();
      assertThatThrownBy(() -> other.run("true")).hasMessageContaining("is not running");
      other.boot();
      assertThat(ssh(key, other, "cat /srv/new/file")).contains("<project");
      assertThat(first.run("ls /srv")).isEqualTo("apt");
    }

    assertThat(key.getParent()).doesNotExist();
    assertThat(Path.of("/sys/class/net", name)).doesNotExist();
  }

  private static String ssh(Path key, Host host, String command) {
    return Commands.run(
        "ssh",
        "-qFnone",
        "-i" + key,
        "-oStrictHostKeyChecking=no",
        "-oUserKnownHostsFile=/dev/null",
        "root@" + host,
        command);
  }
}
