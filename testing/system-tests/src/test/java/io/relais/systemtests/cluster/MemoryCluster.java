package io.relais.systemtests.cluster;

import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.BrokerUnderTest;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// A cluster of three nodes in this JVM. The replicated log and the links between the nodes are
/// simulated in memory.
///
/// Owner: the test that creates it. Any thread may open connections.
public final class MemoryCluster implements BrokerUnderTest {
  static final List<String> NAMES = List.of("n1", "n2", "n3");

  final MemoryLog log;
  final MemoryBus bus = new MemoryBus(Set.copyOf(NAMES));
  final List<EmbeddedRelais> nodes;

  /// @param settings the settings for all nodes, each in the form `key=value`, as for `--set`
  public MemoryCluster(long seed, String... settings) {
    log = new MemoryLog(seed, false);
    nodes = NAMES.stream().map(name -> start(name, settings)).toList();
  }

  private EmbeddedRelais start(String name, String... settings) {
    return EmbeddedRelais.start(
        bus.with(name, replica -> log.open(name, replica)),
        Stream.concat(Stream.of("node.id=" + name), Stream.of(settings)).toArray(String[]::new));
  }

  @Override
  public InetSocketAddress tcp() {
    return nodes.getFirst().tcp();
  }

  @Override
  public EmbeddedRelais node(int number) {
    return nodes.get(number % nodes.size());
  }

  @Override
  public void close() {
    NAMES.forEach(log::heal);
    nodes.forEach(EmbeddedRelais::close);
  }
}
