package io.relais.cluster.ordering;

import io.relais.cluster.ClusterView;
import io.relais.storage.StoreLimits;
import org.jspecify.annotations.Nullable;

/// Decides in which order commands are applied, and applies them. A single node does this alone,
/// the nodes of a cluster do it together.
public interface Order {
  /// The reason for refusing a command that needs a newer cluster format.
  String NOT_FINALIZED =
      "this feature is new in this version of Relais; upgrade all nodes, then run `relais ctl cluster finalize`";

  /// How long commands may wait for the cluster before the node refuses new clients.
  long SILENCE_MILLIS_MAX = 5_000;

  /// Called before the applier starts, on the thread that starts the store.
  ///
  /// @param limits the limits that apply from now on. A node that brings its own log keeps the
  ///   limits of its cluster instead
  void begin(StoreLimits limits);

  /// Runs on the applier's thread, until the `Store` is closing and all submitted commands have
  /// been applied.
  void run(Closing closing);

  /// Releases everything except the state. Must also work if [#run] was never called.
  void close();

  /// Reports whether the store is closing.
  interface Closing {
    boolean isUnderWay();
  }

  /// See `Store.isDiskFull`. May be called from any thread.
  boolean isDiskFull();

  /// Returns the disk space tracker of this node. May be called from any thread.
  DiskSpace space();

  /// See `Store.silentMillis`. May be called from any thread.
  long silentMillis();

  /// See `Store.isShared`.
  boolean isShared();

  /// See `Store.isReplicated`.
  default boolean isReplicated() {
    return false;
  }

  /// See `Store.cluster`.
  @Nullable ClusterView cluster();

  /// See `Store.incarnation`.
  long incarnation();
}
