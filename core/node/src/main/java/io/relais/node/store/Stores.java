package io.relais.node.store;

import io.relais.broker.settings.HostPort;
import io.relais.cluster.ClusterNode;
import io.relais.cluster.Store;
import io.relais.cluster.log.Consensus;
import io.relais.cluster.log.LogException;
import io.relais.cluster.log.ReplicatedLog;
import io.relais.cluster.membership.ClusterSettings;
import io.relais.cluster.startup.Engines;
import io.relais.node.config.ClusterConfiguration;
import io.relais.node.config.Configuration;
import io.relais.node.config.DiscoveryConfiguration;
import io.relais.node.config.StoreKind;
import io.relais.node.extension.Plugins;
import io.relais.storage.DataDirectory;
import io.relais.storage.StoreLimits;
import io.relais.storage.table.HeapTables;
import io.relais.storage.table.StoreException;
import io.relais.storage.table.TableEngine;
import io.relais.storage.table.Tables;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens the configured store.
public final class Stores {
  private static final Logger LOG = LoggerFactory.getLogger(Stores.class);

  /// If the leader is silent for this long, the other nodes elect a new leader. This timeout is
  /// longer than a garbage collection pause, so that a pause causes no election.
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private static final long START_BYTES = 8 << 20;

  private Stores() {}

  /// @param log a log that several nodes share, supplied by an embedding program
  /// @param memoryBytes how much of the heap the node may use
  /// @param closedAfter collects the resources that must be closed after the store
  /// @throws IOException if the store cannot be opened. The message says why
  public static Store open(
      Configuration configuration,
      Plugins plugins,
      ReplicatedLog.@Nullable Source log,
      long memoryBytes,
      List<AutoCloseable> closedAfter,
      Consumer<Throwable> failed)
      throws IOException {
    Consensus consensus =
        configuration.cluster() == null || configuration.usesIsolatedCopy()
            ? null
            : plugins.require(
                Consensus.class, "A cluster needs io.relais:relais-raft on the class path");
    DataDirectory directory =
        configuration.store() == StoreKind.DISK
            ? DataDirectory.open(
                configuration.data(),
                plugins.require(
                    TableEngine.class,
                    "A store on disk needs io.relais:relais-rocksdb on the class path"))
            : null;
    try {
      Store store = open(configuration, directory, consensus, log, memoryBytes, failed);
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
        case StoreException failure ->
            throw new IOException("The store cannot be read: " + failure.getMessage(), failure);
        case LogException failure -> throw new IOException(failure.getMessage(), failure);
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
      @Nullable Consensus consensus,
      ReplicatedLog.@Nullable Source log,
      long memoryBytes,
      Consumer<Throwable> failed)
      throws IOException, InterruptedException {
    String node = configuration.node().id();
    if (directory != null) {
      requireSpace(directory.path(), configuration.limits().diskReserveBytes());
    }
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
    if (cluster != null && directory != null && consensus != null) {
      return ClusterNode.open(
          settings(node, cluster, directory, configuration.limits().diskReserveBytes()),
          new Engines(directory.engine(), cacheBytes, consensus),
          failed);
    }
    if (directory != null) {
      ClusterNode.requireSingle(directory.path(), directory.engine());
    }
    long heapBytesMax =
        log == null ? StoreLimits.defaults(memoryBytes).totalBytes() : Long.MAX_VALUE;
    Tables tables =
        directory == null ? new HeapTables(heapBytesMax) : directory.openTables(cacheBytes);
    try {
      if (directory != null) {
        // Raise the data directory's format version only after opening the tables, because the
        // new format implies that the tables exist. A cluster instead raises the version when
        // its upgrade is finalized.
        DataDirectory.raiseFormat(directory.path());
      }
      return log != null
          ? Store.ofCluster(node, tables, log, failed)
          : Store.ofSingleNode(node, tables, configuration.limits().diskReserveBytes(), failed);
    } catch (IOException | RuntimeException e) {
      tables.close();
      throw e;
    }
  }

  private static void requireSpace(Path data, long reserveBytes) throws IOException {
    long needed = Math.min(START_BYTES, reserveBytes / 2);
    long free = data.toFile().getUsableSpace();
    if (free < needed && data.toFile().getTotalSpace() > 0) {
      throw new IOException(
          "The disk of %s has %d MiB free, but the node needs %d MiB to start; delete other files there, or enlarge the disk"
              .formatted(
                  data.toAbsolutePath().normalize(), free >> 20, Math.ceilDiv(needed, 1 << 20)));
    }
  }

  private static ClusterSettings settings(
      String node, ClusterConfiguration cluster, DataDirectory directory, long reserveBytes)
      throws IOException {
    DiscoveryConfiguration discovery = cluster.discovery();
    InetSocketAddress nodeAddress = cluster.address(node);
    HostPort bind = cluster.bind();
    return new ClusterSettings(
        node,
        bind == null ? nodeAddress : bind.unresolved(),
        nodeAddress,
        cluster.founders(node),
        discovery == null ? null : discovery.dns().unresolved(),
        cluster.tls() == null ? null : ClusterCertificates.read(cluster.tls()),
        directory.path(),
        TIMEOUT,
        reserveBytes,
        cluster.log() == null ? null : cluster.log().settings().server());
  }

  /// Applies `mqtt.sync-interval`. It does not apply to an in-memory store, which never syncs.
  public static void setSyncInterval(Store store, Configuration configuration) {
    if (store.isDurable()) {
      store.setSyncInterval(configuration.mqtt().syncInterval());
    }
  }
}
