package io.relais.plugins.raft;

import io.relais.cluster.log.Consensus;
import io.relais.cluster.peer.LogLinks.Line;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ratis's connections to the other nodes. They use the nodes' current addresses instead of those
/// recorded in the Raft log, so that a cluster can move without needing a quorum at its old
/// addresses.
///
/// Owner: any thread.
final class Connections implements RaftServerRpc {
  private static final Logger LOG = LoggerFactory.getLogger(Connections.class);
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(5);

  private final RaftServer server;
  private final Consensus.Settings settings;
  private final VoteFile voteFile = new VoteFile();
  private final RaftRequestHandler handler;
  private final Set<Line> accepted = ConcurrentHashMap.newKeySet();

  /// One idle connection per cluster node, kept for reuse. If a vote request needed a new
  /// handshake, it could take longer than the election.
  private final Map<String, Line> idle = new ConcurrentHashMap<>();

  private volatile boolean closed;

  Connections(RaftServer server, Consensus.Settings settings, Candidacy candidacy) {
    this.server = server;
    this.settings = settings;
    this.handler = new RaftRequestHandler(server, voteFile, candidacy);
  }

  @Override
  public void start() {
    settings
        .links()
        .setServer(
            line -> {
              accepted.add(line);
              try {
                handler.serve(line);
              } finally {
                accepted.remove(line);
              }
            });
  }

  Line open(String member) throws IOException {
    return settings.links().open(member);
  }

  /// Closes the idle connection to a member that has restarted or moved.
  void forget(String member) {
    Line line = idle.remove(member);
    if (line != null) {
      line.close();
    }
  }

  private byte[] sendRequest(RaftRpcRequestProto head, byte[] request) throws IOException {
    String member = head.getReplyId().toStringUtf8();
    Line idleLine = idle.remove(member);
    if (idleLine != null) {
      try {
        return sendRequest(member, idleLine, request);
      } catch (InterruptedIOException e) { // timed out, so it is too late for another attempt
        throw e;
      } catch (IOException e) {
        LOG.debug("The idle connection to {} has ended: {}", member, e.toString());
      }
    }
    return sendRequest(member, open(member), request);
  }

  private byte[] sendRequest(String member, Line line, byte[] request) throws IOException {
    boolean isKept = false;
    try {
      line.send(request);
      byte[] response = line.receive(Frame.RESPONSE_BYTES_MAX, RESPONSE_TIMEOUT);
      isKept = idle.putIfAbsent(member, line) == null && !closed;
      return response;
    } finally {
      if (!isKept) {
        line.close();
      }
    }
  }

  @Override
  public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
    RaftRpcRequestProto head = request.getServerRequest();
    RaftServer.Division division =
        server.getDivision(ProtoUtils.toRaftGroupId(head.getRaftGroupId()));
    if (request.getPreVote() && !Candidacy.hasReplayed(division)) {
      throw new IOException("This node is still applying its log");
    }
    voteFile.sync(division); // persist this node's vote for itself
    return Frame.read(sendRequest(head, Frame.VOTE.with(request)), RequestVoteReplyProto.parser());
  }

  @Override
  public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request)
      throws IOException {
    return Frame.read(
        sendRequest(request.getServerRequest(), Frame.APPEND.with(request)),
        AppendEntriesReplyProto.parser());
  }

  @Override
  public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request)
      throws IOException {
    return Frame.read(
        sendRequest(request.getServerRequest(), Frame.CHECKPOINT.with(request)),
        InstallSnapshotReplyProto.parser());
  }

  @Override
  public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
      throws IOException {
    return Frame.read(
        sendRequest(request.getServerRequest(), Frame.ELECTION.with(request)),
        StartLeaderElectionReplyProto.parser());
  }

  @Override
  public InetSocketAddress getInetSocketAddress() {
    return InetSocketAddress.createUnresolved(settings.node(), 0); // Ratis only prints this address
  }

  @Override
  public RpcType getRpcType() {
    return new LinkRpc();
  }

  @Override
  // does nothing, because addresses come from the cluster's member list (`Roster`)
  public void addRaftPeers(Collection<RaftPeer> peers) {}

  @Override
  public void handleException(RaftPeerId peer, Exception e, boolean reconnect) {
    forget(peer.toString());
  }

  @Override
  public void close() {
    closed = true;
    settings.links().setServer(null);
    accepted.forEach(Line::close);
    idle.keySet().forEach(this::forget);
  }
}
