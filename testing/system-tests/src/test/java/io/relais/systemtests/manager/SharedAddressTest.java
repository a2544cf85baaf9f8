package io.relais.systemtests.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.api.ApiClient;
import io.relais.formats.tls.ClientTls;
import io.relais.manager.group.Home;
import io.relais.protocol.ProtocolVersion;
import io.relais.testkit.Hosts;
import io.relais.testkit.Link;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.Packages;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs real keepalived on three hosts, with TLS devices that know only the shared address.
@Tag("release")
class SharedAddressTest {
  private static final String FOREIGN = "/etc/keepalived/keepalived.conf";

  /// Stands for the keep-alive of a device, after which it gives up a silent connection.
  private static final Duration KEEP_ALIVE = Duration.ofSeconds(15);

  @AutoClose private Shell shell;
  private List<Hosts.Host> all = List.of();
  private String address = "";

  @BeforeEach
  void open(@TempDir Path home) {
    shell = new Shell(home);
  }

  @Test
  void devices_with_one_address_lose_nothing_through_four_faults_and_an_upgrade()
      throws IOException {
    try (Hosts hosts = Hosts.start(3)) {
      all = List.of(hosts.host(0), hosts.host(1), hosts.host(2));
      address = all.getFirst().address().replaceFirst("\\d+$", "50");
      all.getFirst().run("mkdir -p /etc/keepalived; : >" + FOREIGN);
      install(hosts);
      refuseWrongAddresses();
      assertThat(shell.works("create", "--address", address)).contains(address + " is on lyon-");
      assertThat(shell.works("apply")).doesNotContain("keepalived");

      try (var traffic = new Traffic(_ -> dial())) {
        surviveFaults(traffic);
        upgrade(traffic);
      }

      Home.delete(shell.state.resolve("lyon.yaml"));
      shell.works("adopt", "-i", hosts.key(), "--hosts", logins());
      assertThat(shell.works("status", "--check")).contains(address + " is on lyon-");
      shell.works("destroy", "--yes");
      assertThat(holders(all)).isEmpty();
      for (Hosts.Host host : all) {
        assertThat(host.run("pgrep -l keepalived || true; find /etc /run -name '*relais*'"))
            .isEmpty();
      }
      assertThat(all.getFirst().run("wc -c <" + FOREIGN)).isEqualTo("0");
    }
  }

  private String logins() {
    return all.stream().map(host -> "root@" + host).collect(Collectors.joining(","));
  }

  private void install(Hosts hosts) throws IOException {
    shell.works(
        "create",
        "-i",
        hosts.key(),
        "--hosts",
        logins(),
        "--devices",
        "tls",
        "--dashboard",
        "https");
    shell.edit(text -> text + Shell.QUICK);
    String installed = shell.works("install", "--package", Packages.archive());
    try (ApiClient api = shell.api("https://" + all.getFirst() + ":18083")) {
      api.signIn("admin", Shell.find("password: (\\S+)", installed));
      api.call(
          "POST", "/api/v1/users", Map.of("username", Traffic.USER, "password", Traffic.PASSWORD));
    }
  }

  private void refuseWrongAddresses() {
    assertThat(shell.fails("apply", "--address", "198.19.0.50"))
        .contains("is not on a network of this host");
    assertThat(shell.fails("apply", "--address", address.replaceFirst("50$", "1")))
        .contains("another machine uses");
  }

  private MqttSocket dial() {
    try {
      var tls = new ClientTls(shell.state.resolve("lyon.d/devices-authority.crt"), null, null);
      Link link = Link.tls(new InetSocketAddress(address, 8883), tls.context(tls.trust()));
      return new MqttSocket(address, link, ProtocolVersion.MQTT_3_1_1).timeout(KEEP_ALIVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private List<Hosts.Host> holders(List<Hosts.Host> asked) {
    return asked.stream()
        .filter(host -> !host.run("ip -o address show to " + address).isEmpty())
        .toList();
  }

  private void surviveFaults(Traffic traffic) {
    String signal = "systemctl kill --kill-who=main --signal=%s relais";
    survive(traffic, host -> host.run(signal.formatted("KILL")), _ -> {});
    try (MqttSocket listener = dial()) {
      listener.connect(
          "idle", options -> options.username(Traffic.USER).password(Traffic.PASSWORD));
      survive(
          traffic,
          host -> {
            host.run(signal.formatted("STOP"));
            listener.expectClosed(Duration.ofSeconds(30));
          },
          host -> host.run(signal.formatted("CONT")));
    }
    survive(traffic, Hosts.Host::cutOff, Hosts.Host::reconnect);
    survive(traffic, Hosts.Host::kill, Hosts.Host::boot);
  }

  /// Lets the holder fail, and checks that the address stays with its successor after the repair.
  private void survive(Traffic traffic, Consumer<Hosts.Host> fault, Consumer<Hosts.Host> repair) {
    traffic.hasLostNothing();
    Hosts.Host holder = holders(all).getFirst();
    List<Hosts.Host> others = all.stream().filter(host -> host != holder).toList();

    fault.accept(holder);
    await().atMost(Shell.TIMEOUT).until(() -> holders(others).size() == 1);
    traffic.hasLostNothing();
    List<Hosts.Host> successor = holders(others);
    repair.accept(holder);

    await()
        .atMost(Shell.TIMEOUT)
        .untilAsserted(() -> assertThat(shell.column("state")).containsOnly("running"));
    await().atMost(Shell.TIMEOUT).until(() -> holders(all).size() == 1);
    assertThat(holders(all)).isEqualTo(successor);
  }

  private int takeovers() {
    return all.stream()
        .map(host -> host.run("journalctl -u relais-address | grep -c 'Entering MASTER' || true"))
        .mapToInt(Integer::parseInt)
        .sum();
  }

  private void upgrade(Traffic traffic) {
    all.forEach(host -> host.run("cp -al /opt/relais-manager/* /srv/program"));
    int before = takeovers();

    shell.works("upgrade", "--package", Packages.archiveWithVersion("9.0.0", "/srv/program"));

    traffic.hasLostNothing();
    assertThat(takeovers() - before).isBetween(1, 2);
  }
}
