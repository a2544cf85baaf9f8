package io.relais.cluster;

import io.relais.cluster.checkpoint.CheckpointStorage;
import io.relais.cluster.log.ReplicatedLog;
import io.relais.cluster.membership.ClusterAddresses;
import io.relais.cluster.membership.Membership;
import io.relais.cluster.peer.Milestone;
import io.relais.cluster.peer.PeerView;
import io.relais.cluster.peer.Peers;
import io.relais.cluster.state.EntryApplier;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/// The disk, the log and the threads of a [ClusterMember]. [ClusterNode] provides the real
/// implementation, and the simulation provides a model.
///
/// Owner: the thread that starts the node, unless a method says otherwise.
interface Machine {
  /// Starts responding to the other nodes and monitoring them.
  PeerView connect(Peers.Duties duties, ClusterAddresses addresses) throws IOException;

  /// Whether the store's tables exist on disk. May be called from any thread.
  boolean hasTables();

  /// Prepares the disk for a cluster that this node has found or is creating.
  ///
  /// @param hasData whether the disk has the data of a standalone node
  void prepare(Membership found, boolean hasData) throws IOException, InterruptedException;

  /// Moves this node's tables, checkpoints and log into a separate folder, so that the node can be
  /// repaired with a copy of another node's data.
  void setDataAside() throws IOException;

  boolean hasDataSetAside();

  /// Deletes the data that was set aside for a repair, see `NodeFiles.deleteDataSetAside`.
  void deleteDataSetAside(UUID cluster) throws IOException;

  /// Opens this node's local copy of the stored data, which may be behind the other nodes.
  EntryApplier openData(Membership membership) throws IOException, InterruptedException;

  /// If a checkpoint was downloaded from another node, empties this node's log, because the
  /// checkpoint replaces its entries. [#openData] includes this step.
  void useDownloadedCheckpoint() throws IOException;

  /// Stores the first entry of each recent Raft term (`Milestones.termStarts`), for the next
  /// [#openData] to read. Any thread may call this, but it must always be the same thread.
  void storeTerms(List<Milestone> starts);

  CheckpointStorage checkpoints();

  ReplicatedLog openLog(Membership membership, ReplicatedLog.Replica replica);

  /// Creates a single-threaded executor for tasks that may block.
  ExecutorService newThread(String name);

  /// Runs a request to other nodes in the background. May be called from any thread.
  CompletableFuture<Boolean> inBackground(BooleanSupplier request);

  /// Blocks the calling thread for the given time. May be called from any thread.
  void pause(long nanos);

  /// How long a starting node may block in `Startup.Node.catchUp` while it waits for the next log
  /// entry.
  Duration entryWait();

  RandomGenerator random();
}
