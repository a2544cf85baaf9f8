package io.relais.server.store;

import io.relais.cluster.peer.Roster;
import io.relais.cluster.startup.Engines;
import io.relais.cluster.startup.NoClusterDataException;
import io.relais.cluster.startup.Recovery;
import io.relais.node.config.ClusterConfiguration;
import io.relais.node.config.Configuration;
import io.relais.plugins.raft.Raft;
import io.relais.plugins.rocksdb.RocksEngine;
import io.relais.storage.DataDirectory;
import io.relais.storage.table.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Implements `relais cluster recover`, which turns the data of one stopped cluster node into the
/// initial data of a new cluster or a single node; see [Recovery].
public final class ClusterRecovery {
  private static final long CACHE_BYTES = 32 << 20;

  /// The result of a recovery.
  ///
  /// @param others the nodes that must rejoin with empty data directories, or null if the recovered
  ///   node is now a single node
  /// @param lastEntry the index of the last log entry that the recovered data contains, or -1 if
  ///   unknown
  /// @param omitted the former members that the configuration does not list
  public record Recovered(
      String node,
      @Nullable List<String> others,
      long lastEntry,
      List<String> notes,
      List<String> omitted,
      Path kept,
      StoreFiles.Checked checked) {}

  private ClusterRecovery() {}

  /// Whether [#run] has failed because the node has no data of a cluster.
  public static boolean isNoData(IOException failure) {
    return failure instanceof NoClusterDataException;
  }

  /// @param configuration gives the name of the recovered node and the members of its new cluster,
  ///   or null to keep the previous name and members
  /// @throws IOException with a message for the user
  public static Recovered run(Path path, @Nullable Configuration configuration, Set<Long> skipped)
      throws IOException {
    Recovery.Result result;
    try (var _ = DataDirectory.openExisting(path, new RocksEngine())) {
      result =
          Recovery.run(
              path,
              configuration == null ? null : target(configuration),
              skipped,
              new Engines(new RocksEngine(), CACHE_BYTES, new Raft()));
    } catch (StoreException e) {
      throw new IOException(e.getMessage() + ". Nothing was changed", e);
    }
    String node = result.target().node();
    Roster members = result.target().members();
    return new Recovered(
        node,
        members == null
            ? null
            : members.names().stream().filter(member -> !member.equals(node)).toList(),
        result.lastEntry(),
        result.notes(),
        result.omitted(),
        result.kept(),
        StoreFiles.check(path));
  }

  private static Recovery.Target target(Configuration configuration) {
    String node = configuration.node().id();
    ClusterConfiguration cluster = configuration.cluster();
    return new Recovery.Target(node, cluster == null ? null : cluster.founders(node));
  }
}
