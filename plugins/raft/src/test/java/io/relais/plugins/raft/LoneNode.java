package io.relais.plugins.raft;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.cluster.log.Consensus;
import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.cluster.log.ReplicatedLog.Replica;
import io.relais.cluster.peer.Receipt;
import io.relais.storage.DataDirectory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.assertj.core.util.Files;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// One real Raft log. The test plays the other members, n2 and n3, so it decides the order of all
/// requests. By default, the election timeout is too long to expire during a test.
///
/// Owner: the test's thread. Limits: [#stallDisk] uses a static hook of Ratis, so two instances
/// must not be open at the same time.
final class LoneNode implements AfterEachCallback {
  static final String NAME = "lone";
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  /// The term after [#openAsFollower].
  static final long TERM = 2;

  private static final UUID CLUSTER = UUID.randomUUID();
  private static final String WRITER_START = "SegmentedRaftLogWorker.runWorker";

  private final class CheckpointingReplica implements Replica {
    private Position last = Position.NONE;

    @Override
    public Position newestCheckpoint() {
      return checkpoint;
    }

    @Override
    public void apply(Position at, byte[] entry) {
      onApply.accept(at);
      last = at;
    }

    @Override
    public Position makeCheckpoint() {
      checkpoint = last;
      return last;
    }

    @Override
    public void fetchCheckpoint(String from) {}
  }

  final ScriptedLinks links = new ScriptedLinks();

  /// The fatal failures that the log has reported.
  final List<Throwable> failures = new CopyOnWriteArrayList<>();

  volatile Consumer<Position> onApply = _ -> {};
  List<String> founders = List.of(NAME, "n2", "n3");
  Duration election = Duration.ofHours(1);
  boolean isVoter = true;

  private final Path folder = Files.newTemporaryFolder().toPath();
  private final List<CompletableFuture<Boolean>> gates = new CopyOnWriteArrayList<>();
  private volatile Position checkpoint = Position.NONE;
  private volatile @Nullable RaftLog log;

  /// Returns a future that the node's threads can wait for. It completes after the test at the
  /// latest.
  CompletableFuture<Boolean> gate() {
    var gate = new CompletableFuture<Boolean>();
    gates.add(gate);
    return gate;
  }

  /// Keeps the log from writing entries until the result is completed. Call this before opening.
  CompletableFuture<Boolean> stallDisk() {
    CompletableFuture<Boolean> gate = gate();
    CodeInjectionForTesting.put(
        WRITER_START, (node, _, _) -> NAME.equals(String.valueOf(node)) && gate.join());
    return gate;
  }

  /// Opens the log, and votes for n2 in [#TERM]. The first election timeout after a start is always
  /// short. Each vote restarts the timer, but only the second one is sure to use the long timeout.
  void openAsFollower() throws IOException {
    open();
    for (long term = 1; term <= TERM; term++) {
      assertThat(requestVote(voteRequest("n2", term)).getServerReply().getSuccess()).isTrue();
    }
  }

  void open() {
    var unbound = InetSocketAddress.createUnresolved("127.0.0.1", 0);
    var settings =
        new Consensus.Settings(
            CLUSTER,
            NAME,
            folder,
            () -> Map.of(NAME, unbound, "n2", unbound, "n3", unbound),
            member -> isVoter || !member.equals(NAME),
            founders,
            election,
            (_, _) -> Receipt.REFUSED,
            links);
    log = new RaftLog(settings, new CheckpointingReplica(), failures::add);
  }

  RaftLog log() {
    return requireNonNull(log);
  }

  RaftServer.Division division() {
    return RaftLogTest.division(log());
  }

  RequestVoteReplyProto requestVote(RequestVoteRequestProto.Builder request) throws IOException {
    return Frame.read(
        join(links.deliver(Frame.VOTE.with(request.build()))), RequestVoteReplyProto.parser());
  }

  /// Sends an append request, and waits until the node has confirmed it.
  void append(AppendEntriesRequestProto.Builder request) throws IOException {
    assertConfirmed(send(request));
  }

  /// Sends an append request, and returns without waiting for the disk.
  CompletableFuture<byte[]> send(AppendEntriesRequestProto.Builder request) {
    return links.deliver(Frame.APPEND.with(request.build()));
  }

  /// Like [#send], for a request that may block the thread that reads it.
  CompletableFuture<byte[]> sendInBackground(AppendEntriesRequestProto.Builder request) {
    return CompletableFuture.supplyAsync(() -> send(request), Thread.ofPlatform().daemon()::start)
        .thenCompose(response -> response);
  }

  static void assertConfirmed(CompletableFuture<byte[]> response) throws IOException {
    assertThat(Frame.read(join(response), AppendEntriesReplyProto.parser()).getResult())
        .isEqualTo(AppendResult.SUCCESS);
  }

  static <T> T join(CompletableFuture<T> future) {
    return future.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
  }

  static ConditionFactory polling() {
    return await().dontCatchUncaughtExceptions().pollInterval(Duration.ofMillis(5)).atMost(TIMEOUT);
  }

  /// Returns a request without a previous entry that commits nothing.
  static AppendEntriesRequestProto.Builder appendRequest(
      String leader, long term, LogEntryProto... entries) {
    return AppendEntriesRequestProto.newBuilder()
        .setServerRequest(header(leader, NAME))
        .setLeaderTerm(term)
        .setLeaderCommit(-1)
        .addAllEntries(List.of(entries));
  }

  /// Returns the request of a candidate whose log is longer than any log in the tests.
  static RequestVoteRequestProto.Builder voteRequest(String candidate, long term) {
    return RequestVoteRequestProto.newBuilder()
        .setServerRequest(header(candidate, NAME))
        .setCandidateTerm(term)
        .setCandidateLastEntry(TermIndex.valueOf(term, 999).toProto());
  }

  /// Returns the frame with which a peer grants a vote request of this node.
  static byte[] grant(byte[] frame) throws IOException {
    var request = Frame.read(frame, RequestVoteRequestProto.parser());
    var reply =
        RequestVoteReplyProto.newBuilder()
            .setTerm(request.getCandidateTerm())
            .setLastEntry(request.getCandidateLastEntry());
    reply
        .getServerReplyBuilder()
        .setReplyId(request.getServerRequest().getReplyId())
        .setSuccess(true);
    return Frame.VOTE.with(reply.build());
  }

  static RaftRpcRequestProto header(String from, String to) {
    var header =
        RaftRpcRequestProto.newBuilder()
            .setRequestorId(ByteString.copyFromUtf8(from))
            .setReplyId(ByteString.copyFromUtf8(to));
    header.getRaftGroupIdBuilder().setId(RaftGroupId.valueOf(CLUSTER).toByteString());
    return header.build();
  }

  static LogEntryProto entry(long term, long index) {
    var entry = LogEntryProto.newBuilder().setTerm(term).setIndex(index);
    entry
        .getStateMachineLogEntryBuilder()
        .setClientId(ClientId.randomId().toByteString())
        .setLogData(ByteString.copyFromUtf8("entry " + index));
    return entry.build();
  }

  @Override
  public void afterEach(ExtensionContext context) throws IOException {
    gates.forEach(gate -> gate.complete(true));
    CodeInjectionForTesting.remove(WRITER_START);
    RaftLog opened = log;
    if (opened != null) {
      opened.close();
    }
    DataDirectory.delete(folder);
  }
}
