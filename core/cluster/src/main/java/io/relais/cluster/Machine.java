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

/// The disk, the log and the threads of a [ClusterMember]. [ClusterNode] provides real ones, and
/// the simulation provides models.
///
/// Owner: the thread that starts the node, unless a method says otherwise.
interface Machine {
  /// Starts to answer the other nodes, and to check on them.
  PeerView connect(Peers.Duties duties, ClusterAddresses addresses) throws IOException;

  /// Any thread.
  boolean hasTables();

  /// Prepares the disk for a cluster that this node has found, or creates.
  ///
  /// @param hasData whether the disk has the data of a single node
  void prepare(Membership found, boolean hasData) throws IOException, InterruptedException;

  /// See `NodeFiles.setDataAside`.
  void setDataAside() throws IOException;

  boolean hasDataSetAside();

  /// See `NodeFiles.deleteDataSetAside`.
  void deleteDataSetAside(UUID cluster) throws IOException;

  /// Opens the state, as far as this node has it without the others.
  EntryApplier openData(Membership membership) throws IOException, InterruptedException;

  /// See `NodeFiles.useDownloaded`. [#openData] includes this step.
  void useDownloadedCheckpoint() throws IOException;

  /// Stores `Milestones.termStarts` for the next [#openData]. Any one thread.
  void storeTerms(List<Milestone> starts);

  CheckpointStorage checkpoints();

  ReplicatedLog openLog(Membership membership, ReplicatedLog.Replica replica);

  /// Runs tasks that may block, one after another.
  ExecutorService newThread(String name);

  /// Runs a request to other nodes. Any thread.
  CompletableFuture<Boolean> inBackground(BooleanSupplier request);

  /// Any thread.
  void pause(long nanos);

  /// How long `Startup.Node.catchUp` may block while it waits for an entry.
  Duration entryWait();

  RandomGenerator random();
}
