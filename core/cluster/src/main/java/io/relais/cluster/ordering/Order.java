package io.relais.cluster.ordering;

import io.relais.storage.StoreLimits;
import org.jspecify.annotations.Nullable;

/// Decides in which order commands are applied, and applies them. A single node does this alone,
/// the nodes of a cluster do it together.
public interface Order {
  /// The reason for refusing a command that needs a newer data format than the cluster uses,
  /// because an upgrade has not been finalized.
  String NOT_FINALIZED =
      "this feature is new in this version of Relais; upgrade all nodes, then run `relais ctl cluster finalize`";

  /// How long commands may wait for the cluster before the node refuses new clients.
  long SILENCE_MILLIS_MAX = 5_000;

  /// Sets the store's limits. Called on the thread that starts the store, before the store starts
  /// applying commands.
  ///
  /// @param limits the limits that apply from now on. A store that was opened with
  ///   `Store.ofCluster` ignores them if its cluster already has limits
  void begin(StoreLimits limits);

  /// Applies commands until the `Store` is closing and all submitted commands have been applied.
  /// This is the body of the applier.
  void run(Closing closing);

  /// Releases this object's resources, but leaves the store's data (`State`) open. Must also work
  /// if [#run] was never called.
  void close();

  /// Reports whether the store is closing.
  interface Closing {
    boolean isUnderWay();
  }

  /// Whether messages are refused because the disk of this or another node is nearly full. May be
  /// called from any thread.
  boolean isDiskFull();

  /// Returns the disk space tracker of this node. May be called from any thread.
  DiskSpace space();

  /// Returns how long a command has been waiting for the cluster's log, or 0 if none is waiting.
  /// May be called from any thread.
  long silentMillis();

  /// Whether this node is part of a cluster.
  boolean isShared();

  /// Whether data is synced to the disks of several machines before a command's result is returned.
  default boolean isReplicated() {
    return false;
  }

  /// Returns the cluster as this node sees it, or null on a single node.
  @Nullable ClusterView cluster();

  /// Returns the number that identifies the current run of this node.
  long incarnation();
}
