package io.relais.cluster.startup;

import static io.relais.cluster.StoreCluster.ALL;
import static io.relais.cluster.StoreCluster.ENGINES;
import static java.util.Objects.requireNonNull;

import io.relais.cluster.Store;
import io.relais.cluster.StoreCluster;
import io.relais.cluster.membership.Membership;
import io.relais.cluster.state.LateEffects;
import io.relais.runtime.FileFault;
import io.relais.storage.DataDirectory;
import io.relais.storage.StoreLimits;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Real data directories, each with an older copy: the single node `single`, and the cluster nodes
/// n1 to n3. The nodes n1 and n2 have acknowledged [#DOCUMENTS] test records, and n3 has missed the
/// last ten.
///
/// Owner: none. Tests change only copies.
record SampleDirectories(Path current, Path older) {
  static final int DOCUMENTS = 50;

  /// The resolved host names that a cluster node saves in its data directory. The sample nodes use
  /// no host names, so [#create] writes the file explicitly.
  static final Map<String, InetAddress> ADDRESSES =
      Map.of("host", InetAddress.getLoopbackAddress());

  static SampleDirectories create(Path home) throws IOException {
    var samples = new SampleDirectories(home.resolve("current"), home.resolve("older"));
    try (var cluster = new StoreCluster(samples.current)) {
      for (int run = 1; run <= 4; run++) { // each start creates a RocksDB table file and a snapshot
        cluster.start(ALL);
        if (run == 1) {
          StoreCluster.writeHugeMessage(cluster.store("n2"));
        }
        StoreCluster.write(cluster.store("n2"), 10);
        if (run == 4) {
          cluster.stop("n3");
          StoreCluster.write(cluster.store("n2"), 10);
          cluster.stop("n1", "n2");
        } else {
          cluster.stop(ALL);
        }
        new ClusterHints(cluster.data("n2")).writeAddresses(ADDRESSES);
        samples.runSingleNode(run == 4 ? 20 : 10);
        if (run == 2) {
          FileFault.copy(samples.current, samples.older);
        }
      }
    }
    for (String name : ALL) { // delete the first log file, as a compaction does
      Files.delete(find(samples.current.resolve(name), "log/.*/log_0-.*").getFirst());
    }
    return samples;
  }

  /// Returns copies of one cluster node's directories, converted as if the node kept its log on an
  /// external server instead of in Raft.
  SampleDirectories withExternalLog(String node, Path home) throws IOException {
    var converted = new SampleDirectories(home.resolve("current"), home.resolve("older"));
    for (Path root : List.of(current, older)) {
      Path folder = Files.createDirectories(home.resolve(root.getFileName()));
      var files = new MembershipFiles(FileFault.copy(root.resolve(node), folder.resolve(node)));
      Membership membership = requireNonNull(files.read());
      files.write(
          new Membership(
              membership.phase(),
              membership.cluster(),
              membership.node(),
              membership.roster(),
              "redis"));
      DataDirectory.delete(files.data().resolve("log").resolve(membership.cluster().toString()));
    }
    return converted;
  }

  private void runSingleNode(int documents) throws IOException {
    try (var directory = DataDirectory.open(current.resolve("single"), ENGINES.tables());
        Store store = Store.ofSingleNode("n", directory.openTables(1 << 20), 0, _ -> {})) {
      DataDirectory.raiseFormat(directory.path());
      store.start(StoreLimits.defaults(), new LateEffects());
      if (StoreCluster.count(store) == 0) {
        StoreCluster.writeHugeMessage(store);
      }
      StoreCluster.write(store, documents);
    }
  }

  /// Returns the files and folders whose paths relative to `root` match the pattern, sorted.
  static List<Path> find(Path root, String pattern) throws IOException {
    try (var files = Files.walk(root)) {
      return files
          .filter(file -> root.relativize(file).toString().matches(pattern))
          .sorted()
          .toList();
    }
  }
}
