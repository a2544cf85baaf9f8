package io.relais.server;

import io.relais.cluster.ClusterNode;
import io.relais.cluster.ClusterSettings;
import io.relais.cluster.Store;
import io.relais.cluster.log.LogFailure;
import io.relais.cluster.log.ReplicatedLog;
import io.relais.cluster.peer.Roster;
import io.relais.server.config.ClusterConfiguration;
import io.relais.server.config.Configuration;
import io.relais.server.config.DiscoveryConfiguration;
import io.relais.server.config.HostPort;
import io.relais.server.config.Member;
import io.relais.server.config.StoreKind;
import io.relais.storage.DataDirectory;
import io.relais.storage.table.HeapTables;
import io.relais.storage.table.RocksTables;
import io.relais.storage.table.StoreFailure;
import io.relais.storage.table.Tables;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens the configured store.
final class Stores {
  private static final Logger LOG = LoggerFactory.getLogger(Stores.class);

  /// If the leader is silent for this time, the other nodes elect a new one. Pauses of the garbage
  /// collector are shorter.
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  private Stores() {}

  /// @param log a log that several nodes share, from a program that embeds the node
  /// @param closedAfter gets what must be closed after the store
  /// @throws IOException if the store cannot be opened. The message says why
  static Store open(
      Configuration configuration,
      ReplicatedLog.@Nullable Source log,
      List<AutoCloseable> closedAfter,
      Consumer<Throwable> failed)
      throws IOException {
    DataDirectory directory =
        configuration.store() == StoreKind.DISK ? DataDirectory.open(configuration.data()) : null;
    try {
      Store store = open(configuration, directory, log, failed);
      if (directory != null) {
        closedAfter.add(directory);
      }
      return store;
    } catch (IOException | RuntimeException | InterruptedException e) {
      if (directory != null) {
        directory.close();
      }
      switch (e) {
        case IOException known -> throw known;
        case StoreFailure failure ->
            throw new IOException("The store cannot be read: " + failure.getMessage(), failure);
        case LogFailure failure -> throw new IOException(failure.getMessage(), failure);
        case InterruptedException stopped -> {
          Thread.currentThread().interrupt();
          throw new IOException("The node was stopped before it had joined its cluster", stopped);
        }
        default -> throw (RuntimeException) e;
      }
    }
  }

  private static Store open(
      Configuration configuration,
      @Nullable DataDirectory directory,
      ReplicatedLog.@Nullable Source log,
      Consumer<Throwable> failed)
      throws IOException, InterruptedException {
    String node = configuration.node().id();
    if (directory != null && directory.notice() != null) {
      LOG.warn(directory.notice());
    }
    if (directory != null && directory.needsMigration()) {
      LOG.info(
          "Migrating the data directory {} from format 1. Afterwards, the version that wrote it cannot open it",
          directory.path().toAbsolutePath().normalize());
      directory.migrate();
      LOG.info("The migration is finished");
    }
    long cacheBytes = configuration.limits().storeCacheBytes();
    ClusterConfiguration cluster = configuration.cluster();
    if (cluster != null && directory != null) {
      return ClusterNode.open(
          settings(node, cluster, directory, configuration.limits().diskReserveBytes()),
          folder -> RocksTables.open(folder, cacheBytes),
          failed);
    }
    if (directory != null) {
      ClusterNode.requireSingle(directory.path());
      DataDirectory.raiseFormat(directory.path()); // a cluster does that when it is finalized
    }
    Tables tables = directory == null ? new HeapTables() : directory.openTables(cacheBytes);
    try {
      return log != null
          ? Store.ofCluster(node, tables, log, failed)
          : Store.ofSingleNode(node, tables, configuration.limits().diskReserveBytes(), failed);
    } catch (RuntimeException e) {
      tables.close();
      throw e;
    }
  }

  private static ClusterSettings settings(
      String node, ClusterConfiguration cluster, DataDirectory directory, long reserveBytes)
      throws IOException {
    Map<String, InetSocketAddress> members = new LinkedHashMap<>();
    for (Member member : cluster.members()) {
      members.put(member.name(), address(member.at()));
    }
    DiscoveryConfiguration discovery = cluster.discovery();
    if (discovery != null) {
      discovery.founders(node).forEach(founder -> members.put(founder, address(founder, cluster)));
    }
    InetSocketAddress own = address(node, cluster);
    HostPort bind = cluster.bind();
    return new ClusterSettings(
        node,
        bind == null ? own : address(bind),
        own,
        Roster.ofFounders(members),
        discovery == null ? null : address(discovery.dns()),
        cluster.tls() == null ? null : ClusterCertificates.read(cluster.tls()),
        directory.path(),
        PATIENCE,
        reserveBytes,
        cluster.log() == null ? null : cluster.log().server());
  }

  /// Where the other nodes reach a configured node.
  static InetSocketAddress address(String node, ClusterConfiguration cluster) {
    DiscoveryConfiguration discovery = cluster.discovery();
    if (discovery != null) {
      return ClusterSettings.addressBelow(address(discovery.dns()), node);
    }
    return address(
        cluster.members().stream()
            .filter(one -> one.name().equals(node))
            .findFirst()
            .orElseThrow()
            .at());
  }

  /// Resolved when it is connected to.
  private static InetSocketAddress address(HostPort at) {
    return InetSocketAddress.createUnresolved(at.host(), at.port());
  }
}
