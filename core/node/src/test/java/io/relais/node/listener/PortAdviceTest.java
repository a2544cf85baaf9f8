package io.relais.node.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.node.loader.ConfigurationLoader;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PortAdviceTest {
  private final IOException failure = new IOException("cannot bind", new BindException());

  @AutoClose
  private final ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());

  private final String address = "127.0.0.1:" + taken.getLocalPort();

  PortAdviceTest() throws IOException {}

  @Test
  void advice_for_a_listener_mentions_mosquitto_and_suggests_another_port() {
    assertThat(advise(failure, false, false, "listeners.0.bind=" + address))
        .hasCause(failure)
        .hasMessageContaining("Port " + taken.getLocalPort() + " is in use")
        .hasMessageContaining("a running mosquitto")
        .hasMessageContaining("--set listeners.0.bind=127.0.0.1:")
        .hasMessageNotContaining(address);
  }

  @Test
  void an_embedded_broker_gets_a_builder_call_instead_of_an_option() {
    assertThat(advise(failure, true, false, "listeners.0.bind=" + address))
        .hasMessageContaining(".set(\"listeners.0.bind\", \"127.0.0.1:")
        .hasMessageNotContaining("--set")
        .hasMessageNotContaining("relais sub");
  }

  @Test
  void the_api_port_is_checked_only_if_the_node_has_an_api() {
    String[] settings = {"listeners.0.bind=127.0.0.1:0", "admin.bind=" + address};

    assertThat(advise(failure, false, true, settings))
        .hasMessageContaining("--set admin.bind=127.0.0.1:")
        .hasMessageNotContaining("mosquitto");
    assertThat(advise(failure, false, false, settings)).isSameAs(failure);
  }

  @Test
  void sub_and_pub_get_the_new_port_of_a_plain_listener() {
    assertThat(advise(failure, false, false, "listeners.0.bind=" + address))
        .hasMessageFindingMatch(
            "`relais sub` and `relais pub` then need `-p (\\d+)`.*bind=127.0.0.1:\\1$");
  }

  @Test
  void sub_and_pub_are_not_mentioned_if_their_port_stays() {
    assertThat(advise(failure, false, true, "admin.bind=" + address))
        .hasMessageNotContaining("relais sub");
    assertThat(
            advise(
                failure,
                false,
                false,
                "listeners.0.bind=" + address,
                "listeners.0.transport=websocket"))
        .hasMessageNotContaining("relais sub");
  }

  @Test
  void the_cluster_port_changes_in_the_members_and_avoids_the_ports_of_other_members() {
    int next = taken.getLocalPort() + 1;
    String other = "n2=127.0.0.1:" + next;

    assertThat(adviseMember("cluster.members=n1=" + address + "," + other))
        .hasMessageContaining("give every node the same cluster.members")
        .hasMessageFindingMatch("options: --set cluster.members=n1=127.0.0.1:\\d+," + other + "$")
        .hasMessageNotContaining("n1=" + address)
        .hasMessageNotContaining("n1=127.0.0.1:" + next);
  }

  @Test
  void cluster_bind_changes_together_with_the_members() {
    assertThat(adviseMember("cluster.members=n1=" + address, "cluster.bind=" + address))
        .hasMessageFindingMatch(
            "--set cluster.bind=127.0.0.1:(\\d+) --set cluster.members=n1=127.0.0.1:\\1$")
        .hasMessageNotContaining(address);
  }

  @Test
  void a_forwarded_cluster_port_changes_only_in_cluster_bind() {
    assertThat(adviseMember("cluster.members=n1=127.0.0.1:7", "cluster.bind=" + address))
        .hasMessageContaining("forward the address that the other nodes use")
        .hasMessageFindingMatch("options: --set cluster.bind=127.0.0.1:\\d+$")
        .hasMessageNotContaining(address);
  }

  @Test
  void with_discovery_the_cluster_port_changes_in_the_dns_setting(@TempDir Path folder)
      throws IOException {
    Path pem = Files.createFile(folder.resolve("unread.pem"));

    IOException advice =
        adviseMember(
            "cluster.discovery.dns=relais.invalid:" + taken.getLocalPort(),
            "node.id=relais-0",
            "cluster.tls.ca=" + pem,
            "cluster.tls.certificate=" + pem,
            "cluster.tls.key=" + pem,
            "cluster.bind=" + address);

    assertThat(advice)
        .hasMessageContaining("give every node the same cluster port")
        .hasMessageFindingMatch(
            "--set cluster.bind=127.0.0.1:(\\d+) --set cluster.discovery.dns=relais.invalid:\\1$")
        .hasMessageNotContaining(address);
  }

  private IOException adviseMember(String... cluster) {
    Stream<String> all = Stream.concat(Stream.of("node.id=n1", "store=disk"), Stream.of(cluster));
    return advise(failure, false, false, all.toArray(String[]::new));
  }

  @Test
  void a_failure_with_another_cause_gets_no_advice() {
    var diskFull = new IOException("No space left on device");

    assertThat(advise(diskFull, false, false, "listeners.0.bind=" + address)).isSameAs(diskFull);
  }

  private static IOException advise(
      IOException failure, boolean isEmbedded, boolean hasAdmin, String... settings) {
    // Configure a single listener, so that the test does not depend on which default ports are free
    // on this machine.
    String yaml = "store: memory\nlisteners: [{bind: '127.0.0.1:0'}]\n";
    var sources =
        new ConfigurationLoader.Sources(
            null, Map.of(), List.of(), List.of(settings), false, yaml, isEmbedded);
    return PortAdvice.addTo(failure, ConfigurationLoader.load(sources), hasAdmin);
  }
}
