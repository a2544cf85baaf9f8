package io.relais.cluster.ordering;

import io.relais.cluster.ClusterView;
import io.relais.cluster.health.DiskSpace;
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
  /// @param limits those that hold from now on. A node that brings its own log keeps those of its
  ///   cluster
  void begin(StoreLimits limits);

  /// Runs on the applier's thread, until the `Store` is closing and everything that was submitted
  /// is applied.
  void run(Closing closing);

  /// Releases everything except the state. [#run] may not have been called.
  void close();

  /// Says whether the store is closing.
  interface Closing {
    boolean isUnderWay();
  }

  /// See `Store.isDiskFull`. Any thread.
  boolean isDiskFull();

  /// The disk of this node. Any thread.
  DiskSpace space();

  /// See `Store.silentMillis`. Any thread.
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
