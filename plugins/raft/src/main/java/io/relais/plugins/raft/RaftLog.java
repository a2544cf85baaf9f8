package io.relais.plugins.raft;

import io.relais.cluster.log.Consensus;
import io.relais.cluster.log.Consensus.Settings;
import io.relais.cluster.log.LogException;
import io.relais.cluster.peer.Receipt;
import io.relais.cluster.peer.Roster;
import io.relais.storage.PrivateFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.ChecksumException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// The log of a cluster, kept by Apache Ratis. All nodes are members of a single Raft group.
public final class RaftLog implements Consensus.Log {
  private static final Logger LOG = LoggerFactory.getLogger(RaftLog.class);
  static final String SEGMENT = "log_"; // the prefix of Ratis's segment file names
  // The timeout of a leadership transfer. It is short, because the log accepts no entries during a
  // transfer.
  private static final long TRANSFER_MILLIS = 3_000;
  private static final long CHECKPOINT_MILLIS = 60_000;
  private static final long CHECK_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final long IN_DOUBT_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /// Raft's member entries have an address, to which no node connects. All releases store the
  /// member's cluster port plus this number there, so that their entries are equal.
  private static final int STORED_PORT_OFFSET = 100;

  private final Settings settings;
  private final RatisInternals ratis = new RatisInternals();
  private final RaftGroupId group;
  private final RaftServer server;
  private final RaftServer.Division division;
  private final ClientId client = ClientId.randomId();
  private final AtomicLong calls = new AtomicLong();
  private final Connections connections;
  private final Followers followers = new Followers();
  private final Candidacy candidacy;
  private final DiskWatch disk;
  private final Thread watcher =
      Thread.ofPlatform().daemon().name("relais-log-watch").unstarted(this::watch);
  private volatile boolean closed;
  private volatile @Nullable Throwable readFailure;

  /// Opens the log and starts passing its entries to `replica`, which applies them to this node's
  /// data.
  ///
  /// @param failed called if the log cannot continue. The process must then exit immediately,
  ///   because a log that keeps running after a failed write would corrupt the file with its term
  ///   and vote
  /// @throws LogException if the log cannot be opened
  public RaftLog(Settings settings, Replica replica, Consumer<Throwable> failed) {
    this.settings = settings;
    this.candidacy = new Candidacy(ratis);
    this.disk = new DiskWatch(followers);
    this.group = RaftGroupId.valueOf(settings.cluster());
    try {
      server =
          RaftServer.newBuilder()
              .setServerId(RaftPeerId.valueOf(settings.node()))
              .setStateMachine(new RaftReplica(replica, ratis, disk, failed))
              .setGroup(RaftGroup.valueOf(group, peers(settings.founders())))
              .setProperties(RaftSettings.of(settings))
              .setParameters(LinkRpc.parameters(settings, followers, candidacy, ratis))
              .setOption(RaftStorage.StartupOption.RECOVER)
              .build();
      division = server.getDivision(group);
      connections = (Connections) server.getServerRpc();
      ratis.respondInline(division);
    } catch (IOException | CompletionException e) {
      throw failureToOpen(e);
    }
    try {
      server.start();
      ratis.keepCommitSignals(division);
      ratis.redirectReads(division, e -> readFailure = e);
    } catch (IOException | CompletionException e) {
      close(); // releases the lock on the folder, because the node may repair itself
      throw failureToOpen(e);
    }
    watcher.start();
  }

  private LogException failureToOpen(Exception failure) {
    Optional<Throwable> damage =
        Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
            .filter(
                cause ->
                    cause instanceof LogException found && found.isDamage()
                        || cause instanceof ChecksumException)
            .findFirst();
    if (damage.isPresent()) {
      return new LogException(
          "The log in %s cannot be read (%s). If no other node has the data, see `relais cluster recover --help`"
              .formatted(settings.folder(), damage.get().getMessage()),
          failure,
          true);
    }
    return new LogException(
        failure instanceof IOException
            ? "The log in " + settings.folder() + " cannot be opened"
            : "The log in %s cannot be read (%s). Check the disk, and start the node again. If the error persists and the other nodes are healthy, move the data directory away, and this node will copy their data. Otherwise, see `relais cluster recover --help`"
                .formatted(settings.folder(), failure.getCause()),
        failure);
  }

  private void watch() {
    while (!closed) {
      try {
        candidacy.poll(division);
        disk.poll(division);
      } catch (RuntimeException e) { // must not end the thread
        LOG.atLevel(hasClosed() ? Level.DEBUG : Level.ERROR)
            .setCause(e)
            .log("The log was not checked");
      }
      LockSupport.parkNanos(
          candidacy.doubts(division) ? IN_DOUBT_INTERVAL_NANOS : CHECK_INTERVAL_NANOS);
    }
  }

  /// Deletes all entries of a closed log, but keeps the file with the node's term and vote.
  public static void empty(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.toList()) {
        String name = file.getFileName().toString();
        if (name.startsWith(SEGMENT) || name.equals(SyncedMark.FILE)) {
          Files.delete(file);
          // old entries must not reappear after a crash
          PrivateFiles.sync(file.resolveSibling("."));
        }
      }
    }
  }

  private List<RaftPeer> peers(List<String> nodes) {
    return nodes.stream().map(this::peer).toList();
  }

  private RaftPeer peer(String node) {
    InetSocketAddress address = settings.addresses().get().get(node);
    if (address == null) {
      throw new IllegalArgumentException("There is no address for the node '" + node + "'");
    }
    int port = Math.min(address.getPort() + STORED_PORT_OFFSET, 65_535);
    return RaftPeer.newBuilder()
        .setId(node)
        .setAddress(
            Roster.written(InetSocketAddress.createUnresolved(address.getHostString(), port)))
        .setStartupRole(settings.votes().test(node) ? RaftPeerRole.FOLLOWER : RaftPeerRole.LISTENER)
        .build();
  }

  @Override
  public @Nullable String leader() {
    RaftPeerId leader = division.getInfo().getLeaderId();
    return leader == null || isListenerWithSilentLeader() ? null : leader.toString();
  }

  /// Whether this node is a listener (a non-voter) whose leader has been silent for too long. A
  /// voter forgets a silent leader when it starts an election, but a listener never starts one.
  private boolean isListenerWithSilentLeader() {
    return division.getInfo().isListener()
        && division
                .getInfo()
                .getRoleInfoProto()
                .getFollowerInfo()
                .getLeaderInfo()
                .getLastRpcElapsedTimeMs()
            > 2 * settings.election().toMillis();
  }

  @Override
  public boolean hasClosed() {
    return !division.getInfo().isAlive();
  }

  @Override
  public @Nullable String closeReason() {
    if (closed || !hasClosed()) {
      return null;
    }
    Throwable failure = readFailure;
    if (failure != null) {
      return "The cluster log in %s cannot be read: %s. Check the disk"
          .formatted(settings.folder(), rootCause(failure));
    }
    return voters().contains(settings.node()) || nonVoters().contains(settings.node())
        ? "The cluster log has closed unexpectedly. Look for an error from Ratis above"
        : "This node has lost its vote. If it was being removed, run `relais ctl cluster remove` again";
  }

  @Override
  public @Nullable String takeReadFailure() {
    Throwable failure = followers.takeReadFailure();
    return failure == null ? null : "The cluster log cannot be read: " + failure.getMessage();
  }

  /// Returns the innermost cause, because only that exception describes the disk problem.
  static Throwable rootCause(Throwable failure) {
    Throwable cause = failure.getCause();
    return cause == null ? failure : rootCause(cause);
  }

  @Override
  public Status status() {
    return new Status(
        leader(),
        division.getInfo().getCurrentTerm(),
        voters(),
        division.getRaftLog().getLastCommittedIndex(),
        division.getInfo().getLastAppliedIndex());
  }

  private Set<String> voters() {
    return names(RaftPeerRole.FOLLOWER);
  }

  @Override
  public Set<String> nonVoters() {
    return names(RaftPeerRole.LISTENER);
  }

  private Set<String> names(RaftPeerRole role) {
    return division.getRaftConf().getAllPeers(role).stream()
        .map(peer -> peer.getId().toString())
        .collect(Collectors.toUnmodifiableSet());
  }

  @Override
  public long term() {
    return division.getInfo().getCurrentTerm();
  }

  @Override
  public Duration diskWait() {
    return disk.waited();
  }

  @Override
  public Receipt propose(byte[] entry) {
    String leader = leader();
    if (leader != null && !leader.equals(settings.node())) {
      return settings.courier().apply(leader, entry);
    }
    return leader != null && append(entry) ? Receipt.TAKEN : Receipt.REFUSED;
  }

  @Override
  public boolean append(byte[] entry) {
    if (hasLostMajority()) {
      // Refuse the entry, so that Ratis steps down. A Ratis leader checks whether it still has a
      // majority only after an election timeout has passed without new entries. Entries that are
      // retried continually would therefore keep this node the leader forever.
      return false;
    }
    RaftClientRequest request =
        RaftClientRequest.newBuilder()
            .setClientId(client)
            .setServerId(server.getId())
            .setGroupId(group)
            .setCallId(calls.incrementAndGet())
            .setType(RaftClientRequest.writeRequestType())
            .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(entry)))
            .build();
    try {
      // Do not wait for the commit: the call returns once the entry is appended locally, and by
      // then the reply is available only if Ratis has rejected the entry. Call `division` (this
      // node's group member) directly, because `server` would hand the request to another thread
      // and wait for that thread.
      RaftClientReply early =
          ((RaftClientAsynchronousProtocol) division)
              .submitClientRequestAsync(request)
              .getNow(null);
      if (early == null || early.isSuccess()) {
        return true;
      }
      LOG.debug("An entry was not accepted", early.getException());
    } catch (IOException | RuntimeException e) {
      LOG.debug("An entry was not accepted", e);
    }
    return false;
  }

  private boolean hasLostMajority() {
    Duration time = settings.election().multipliedBy(2);
    if (!followers.isAnySilentFor(time)) {
      return false;
    }
    Set<String> silent = silent(time);
    Set<String> voters = voters();
    return 2 * voters.stream().filter(silent::contains).count() >= voters.size();
  }

  @Override
  public Set<String> silent(Duration since) {
    RoleInfoProto role = division.getInfo().getRoleInfoProto();
    return role.getLeaderInfo().getFollowerInfoList().stream()
        .filter(follower -> follower.getLastRpcElapsedTimeMs() >= since.toMillis())
        .map(follower -> follower.getId().getId().toStringUtf8())
        .collect(Collectors.toUnmodifiableSet());
  }

  @Override
  public void requestCheckpoint() {
    var request =
        SnapshotManagementRequest.newCreate(
            client, server.getId(), group, calls.incrementAndGet(), CHECKPOINT_MILLIS, 1);
    var unused =
        server
            .snapshotManagementAsync(request)
            .whenComplete(
                (reply, failure) -> {
                  if (failure != null || !reply.isSuccess()) {
                    LOG.warn(
                        "The log could not be compacted",
                        failure != null ? failure : reply.getException());
                  }
                });
  }

  @Override
  public void setMembers(List<String> members) {
    // Each member stays a voter or a non-voter (a Ratis listener). A non-voter that became a voter
    // would not take part in elections until it restarts.
    var change =
        SetConfigurationRequest.Arguments.newBuilder()
            .setServersInNewConf(peers(members.stream().filter(settings.votes()).toList()))
            .setListenersInNewConf(
                peers(members.stream().filter(settings.votes().negate()).toList()))
            .build();
    execute(
        "The cluster membership could not be changed to " + members,
        () ->
            server.setConfigurationAsync(
                new SetConfigurationRequest(
                    client, server.getId(), group, calls.incrementAndGet(), change)));
  }

  @Override
  public void transferLeadership(String to) {
    execute(
        "Leadership could not be transferred to " + to,
        () ->
            server.transferLeadershipAsync(
                new TransferLeadershipRequest(
                    client,
                    server.getId(),
                    group,
                    calls.incrementAndGet(),
                    RaftPeerId.valueOf(to),
                    TRANSFER_MILLIS)));
  }

  @Override
  public void reconnect(String node) {
    connections.forget(node);
    followers.of(node).ifPresent(Sender::disconnect);
  }

  @Override
  public void onBack(String node) {
    connections.forget(node);
  }

  @Override
  public void onUnreachable(String node) {
    candidacy.onUnreachable(division, RaftPeerId.valueOf(node));
    LockSupport.unpark(watcher);
  }

  private interface AdminRequest {
    CompletableFuture<RaftClientReply> execute() throws IOException;
  }

  private static void execute(String failure, AdminRequest request) {
    RaftClientReply reply;
    try {
      reply = request.execute().join();
    } catch (IOException | RuntimeException e) {
      throw new LogException(failure, e);
    }
    if (!reply.isSuccess()) {
      throw new LogException(failure, reply.getException());
    }
  }

  @Override
  public void close() {
    closed = true;
    try {
      server.close();
      ratis.endRole(division);
    } catch (IOException | IllegalStateException e) {
      LOG.warn("The log did not close cleanly", e);
    }
  }
}
