package io.relais.systemtests.cluster;

import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.ServerProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/// The nodes n1, n2 and n3 in this JVM, with the real log and real links.
///
/// Owner: the test that creates it.
public final class LoopbackCluster implements AutoCloseable {
  private static final List<String> NAMES = List.of("n1", "n2", "n3");

  private final List<EmbeddedRelais> nodes;

  /// @param settings for all nodes, each `key=value` as for `--set`
  public LoopbackCluster(Path data, String... settings) {

    String members =
        NAMES.stream()
            .map(name -> name + "=127.0.0.1:" + ServerProcess.freePort())
            .collect(Collectors.joining(","));
    List<CompletableFuture<EmbeddedRelais>> starting = new ArrayList<>();
    for (String name : NAMES) {
      List<String> all = new ArrayList<>(List.of(settings));
      all.addAll(
          List.of(
              "node.id=" + name,
              "store=disk",
              "data=" + data.resolve(name),
              "cluster.members=" + members));
      starting.add(
          CompletableFuture.supplyAsync(
              () -> EmbeddedRelais.start(all.toArray(String[]::new)), Thread.ofPlatform()::start));
    }
    nodes = starting.stream().map(CompletableFuture::join).toList();
  }

  public EmbeddedRelais node(String name) {
    return nodes.get(NAMES.indexOf(name));
  }

  @Override
  public void close() {
    nodes.parallelStream().forEach(EmbeddedRelais::close);
  }
}
