package io.relais.systemtests.durability.room;

import io.relais.protocol.ProtocolVersion;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.LoopbackCluster;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.BrokerUnderTest;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// The node or the cluster under test. Each request goes to a random node.
///
/// Owner: the test's thread.
sealed interface Site extends AutoCloseable {
  List<String> NAMES = List.of("n1", "n2", "n3");

  /// How a run of a node ends.
  enum Ending {
    STOP,
    KILL
  }

  BrokerUnderTest node();

  Api api();

  /// The API of each node.
  List<Api> apis();

  void restart();

  @Override
  void close();

  default MqttSocket open(ProtocolVersion version) {
    return new MqttSocket("C", node().link(), version).timeout(ProcessCluster.TIMEOUT);
  }

  default MqttSocket connect(
      ProtocolVersion version, String clientId, UnaryOperator<Connecting> customizer) {
    return ProcessCluster.connect(() -> open(version), clientId, customizer);
  }

  /// Asks for a session that outlasts the slowest run.
  static Connecting persistent(Connecting options) {
    return options.resuming().sessionExpiry(86_400);
  }

  /// @param home contains the data directory of each node, under the node's name
  static Site start(int nodes, Path home, List<String> settings, Ending ending, Random random) {
    if (ending == Ending.KILL) {
      return new Processes(NAMES.subList(0, nodes), home, settings, random);
    }
    return nodes == 1 ? new Single(home, settings) : new Three(home, settings, random);
  }

  /// Chooses one node, or all.
  private static List<String> someOf(List<String> names, Random random) {
    return random.nextInt(3) == 0 ? names : List.of(anyOf(names, random));
  }

  private static String anyOf(List<String> names, Random random) {
    return names.get(random.nextInt(names.size()));
  }

  final class Single implements Site {
    private final String[] settings;
    private final EmbeddedRelais node;
    private Api api;

    private Single(Path home, List<String> given) {
      settings =
          Stream.concat(
                  Stream.of("store=disk", "data=" + home.resolve(NAMES.getFirst())), given.stream())
              .toArray(String[]::new);
      node = EmbeddedRelais.start(settings);
      api = Api.ready(node);
    }

    @Override
    public EmbeddedRelais node() {
      return node;
    }

    @Override
    public Api api() {
      return api;
    }

    @Override
    public List<Api> apis() {
      return List.of(api);
    }

    @Override
    public void restart() {
      node.restart(settings);
      api = Api.ready(node);
    }

    @Override
    public void close() {
      node.close();
    }
  }

  final class Three implements Site {
    private final LoopbackCluster cluster;
    private final Random random;

    private Three(Path home, List<String> settings, Random random) {
      this.cluster = new LoopbackCluster(home, settings.toArray(String[]::new));
      this.random = random;
    }

    @Override
    public EmbeddedRelais node() {
      return cluster.node(anyOf(NAMES, random));
    }

    @Override
    public Api api() {
      return cluster.api(anyOf(NAMES, random));
    }

    @Override
    public List<Api> apis() {
      return NAMES.stream().map(cluster::api).toList();
    }

    @Override
    public void restart() {
      String[] names = someOf(NAMES, random).toArray(String[]::new);
      cluster.stop(names);
      cluster.start(names);
    }

    @Override
    public void close() {
      cluster.close();
    }
  }

  /// Nodes in processes of their own, which a restart kills.
  final class Processes implements Site {
    private final ProcessCluster cluster = new ProcessCluster();
    private final List<String> names;
    private final Path home;
    private final List<String> settings;
    private final Random random;

    private Processes(List<String> names, Path home, List<String> given, Random random) {
      this.names = names;
      this.home = home;
      this.random = random;
      settings = new ArrayList<>(given);
      if (names.size() > 1) {
        settings.add(cluster.members(names.toArray(String[]::new)));
      }
      try {
        launch(names);
      } catch (RuntimeException | AssertionError e) {
        close();
        throw e;
      }
    }

    private void launch(List<String> launched) {
      for (String name : launched) {
        List<String> all = new ArrayList<>(settings);
        all.add("data=" + home.resolve(name));
        cluster.launch(name, Map.of(), all);
      }
      launched.forEach(cluster::awaitReady);
    }

    @Override
    public BrokerUnderTest node() {
      return cluster.node(anyOf(names, random));
    }

    @Override
    public Api api() {
      return cluster.api(anyOf(names, random));
    }

    @Override
    public List<Api> apis() {
      return names.stream().map(cluster::api).toList();
    }

    @Override
    public void restart() {
      List<String> killed = someOf(names, random);
      killed.forEach(cluster::kill);
      killed.forEach(this::printOutput);
      launch(killed);
    }

    private void printOutput(String name) {
      System.out.println(name + " said:\n" + cluster.node(name).output());
    }

    @Override
    public void close() {
      try {
        cluster.stopAll();
      } catch (Exception e) {
        throw new IllegalStateException("The nodes did not stop", e);
      }
      names.forEach(this::printOutput);
    }
  }
}
