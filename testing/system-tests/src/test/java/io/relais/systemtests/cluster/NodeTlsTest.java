package io.relais.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.relais.cluster.peer.Health;
import io.relais.cluster.peer.NodeTls;
import io.relais.cluster.peer.Peers;
import io.relais.cluster.peer.Presence;
import io.relais.cluster.peer.Roster;
import io.relais.node.config.ClusterTlsConfiguration;
import io.relais.node.store.ClusterCertificates;
import io.relais.systemtests.WarmProgram;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that nodes communicate only with nodes whose certificates come from the same CA.
class NodeTlsTest {
  @AutoClose private static WarmProgram program;

  @TempDir private Path folder;

  private final Map<String, InetSocketAddress> members = new LinkedHashMap<>();
  private final List<Peers> open = new ArrayList<>();

  NodeTlsTest() {
    for (String node : List.of("n1", "n2", "n3", "n4")) {
      members.put(node, InetSocketAddress.createUnresolved("127.0.0.1", ServerProcess.freePort()));
    }
  }

  @BeforeAll
  static void startProgram(@TempDir Path home) throws IOException {
    program = new WarmProgram(home, Map.of(), null);
  }

  @AfterEach
  void close() {
    open.forEach(Peers::close);
  }

  @Test
  void only_nodes_with_a_certificate_from_the_same_ca_get_a_response() throws Exception {
    Path ours = certificates("ours");
    Peers first = open("n1", ClusterCertificates.read(files(ours, "n1")));
    Peers second = open("n2", ClusterCertificates.read(files(ours, "n2")));

    assertThat(first.about("n2")).isEqualTo("I am n2");
    assertThat(second.about("n1")).isEqualTo("I am n1");

    Path others = certificates("others");
    Peers stranger = open("n3", ClusterCertificates.read(files(others, "n3")));
    assertThatThrownBy(() -> stranger.about("n1")).isInstanceOf(IOException.class);
    assertThatThrownBy(() -> first.about("n3")).isInstanceOf(IOException.class);
    Peers plain = open("n4", null);
    assertThatThrownBy(() -> plain.about("n1")).isInstanceOf(IOException.class);
  }

  @Test
  void a_running_node_reads_its_changed_certificates() throws Exception {
    Path old = certificates("old");
    Path renewed = certificates("renewed");
    Peers first = open("n1", ClusterCertificates.read(files(old, "n1")));
    Peers second = open("n2", ClusterCertificates.read(files(renewed, "n2")));
    assertThatThrownBy(() -> second.about("n1")).isInstanceOf(IOException.class);

    for (String file : List.of("cluster-ca.crt", "cluster-n1.crt", "cluster-n1.key")) {
      Files.copy(renewed.resolve(file), old.resolve(file), StandardCopyOption.REPLACE_EXISTING);
    }

    await()
        .atMost(Duration.ofSeconds(60))
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> second.about("n1").equals("I am n1") && first.about("n2").equals("I am n2"));
  }

  @Test
  void a_certificate_from_another_ca_is_reported_at_startup() throws Exception {
    Path ours = certificates("ours");
    Files.copy(
        certificates("others").resolve("cluster-ca.crt"),
        ours.resolve("cluster-ca.crt"),
        StandardCopyOption.REPLACE_EXISTING);

    assertThatThrownBy(() -> ClusterCertificates.read(files(ours, "n1")))
        .hasMessageContaining("cluster-n1.crt is not signed by the CA in");
  }

  @Test
  void a_renewed_certificate_is_refused_with_the_old_key() throws Exception {
    Path current = certificates("made");
    byte[] old = Files.readAllBytes(current.resolve("cluster-n1.key"));
    certificates("made", "--renew");
    Files.write(current.resolve("cluster-n1.key"), old);

    assertThatThrownBy(() -> ClusterCertificates.read(files(current, "n1")))
        .hasMessageContaining("cluster-n1.key: the key does not match the first certificate in");
  }

  @Test
  void nodes_trust_each_other_at_each_step_of_a_ca_rotation() throws Exception {
    Path current = certificates("made");
    Path old = copy(current, current, "old");
    // simulate an earlier version, which did not keep the CA's private key
    Files.delete(current.resolve("cluster-ca.key"));
    certificates("made", "--new-authority");
    Path first = copy(current, old, "first");
    Path second = copy(current, current, "second");
    certificates("made", "--drop-old-authority");
    Path third = copy(current, current, "third");
    certificates("made", "--renew");

    List<Path> steps = List.of(old, first, second, third, current);
    for (int i = 1; i < steps.size(); i++) {
      assertThat(talk(steps.get(i - 1), steps.get(i))).isEqualTo("I am n2");
    }
    assertThatThrownBy(() -> talk(old, third)).isInstanceOf(IOException.class);
    assertThat(Files.mismatch(third.resolve("cluster-n1.crt"), current.resolve("cluster-n1.crt")))
        .isPositive();
  }

  private Path copy(Path trusted, Path certificates, String name) throws IOException {
    Path into = Files.createDirectory(folder.resolve(name));
    Files.copy(trusted.resolve("cluster-ca.crt"), into.resolve("cluster-ca.crt"));
    for (String file : List.of("n1.crt", "n1.key", "n2.crt", "n2.key")) {
      Files.copy(certificates.resolve("cluster-" + file), into.resolve("cluster-" + file));
    }
    return into;
  }

  private String talk(Path firstCertificates, Path secondCertificates) throws IOException {
    for (String node : List.of("n1", "n2")) {
      members.put(node, InetSocketAddress.createUnresolved("127.0.0.1", ServerProcess.freePort()));
    }
    try (Peers first = open("n1", ClusterCertificates.read(files(firstCertificates, "n1")));
        Peers _ = open("n2", ClusterCertificates.read(files(secondCertificates, "n2")))) {
      return first.about("n2");
    }
  }

  private Path certificates(String name, String... options) throws IOException {
    Path into = folder.resolve(name);
    List<String> command =
        new ArrayList<>(List.of("certs", "--cluster", "n1,n2,n3", "--dir", into.toString()));
    command.addAll(List.of(options));
    WarmProgram.Ended ended = program.run(command, ProcessCluster.TIMEOUT);
    assertThat(ended.code()).as(ended.output()).isZero();
    return into;
  }

  private static ClusterTlsConfiguration files(Path in, String node) {
    return new ClusterTlsConfiguration(
        in.resolve("cluster-" + node + ".crt"),
        in.resolve("cluster-" + node + ".key"),
        in.resolve("cluster-ca.crt"));
  }

  private Peers open(String node, @Nullable NodeTls tls) throws IOException {
    InetSocketAddress bind = Objects.requireNonNull(members.get(node));
    var peers = new Peers(node, bind, members, tls, new Silent(node));
    peers.setAbout(() -> "I am " + node);
    open.add(peers);
    return peers;
  }

  /// A node that has not joined a cluster yet.
  private record Silent(String node) implements Peers.Duties {
    @Override
    public Presence presence() {
      return new Presence(
          node,
          Presence.Standing.EMPTY,
          "",
          false,
          false,
          new Roster(0, 2, Map.of()),
          false,
          "",
          0,
          "raft",
          2,
          -1,
          null,
          new Health(1, false, false, false, 0, List.of(), 0, -1, Long.MAX_VALUE));
    }

    @Override
    public boolean onEntry(byte[] entry) {
      throw new IllegalStateException("Nobody sends entries here");
    }

    @Override
    public String onChange(Peers.Change change, String member) {
      return "there is no cluster";
    }
  }
}
