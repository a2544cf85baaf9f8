package io.relais.plugins.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.cluster.log.Consensus;
import io.relais.cluster.log.LogException;
import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.cluster.log.ReplicatedLog.Replica;
import io.relais.cluster.peer.Receipt;
import java.io.EOFException;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.ObjectName;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.ResourceLockTarget;

/// Tests three Raft logs in one process, each with a state machine that only records the applied
/// entries.
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock(value = "heap", mode = ResourceAccessMode.READ, target = ResourceLockTarget.CHILDREN)
@Tag("modules")
class RaftLogTest {
  private static final Duration ELECTION = Duration.ofMillis(300);
  private static final UUID CLUSTER = UUID.randomUUID();
  private static final List<String> ALL = List.of("n1", "n2", "n3");

  /// The data that a node has on disk besides its log.
  private record Checkpoint(Position at, List<String> entries) {
    static final Checkpoint NONE = new Checkpoint(Position.NONE, List.of());
  }

  private final class RecordingReplica implements Replica {
    private final String node;
    private final List<String> entries;
    private Position last;

    RecordingReplica(String node) {
      this.node = node;
      Checkpoint newest = checkpoints.getOrDefault(node, Checkpoint.NONE);
      this.entries = new ArrayList<>(newest.entries);
      this.last = newest.at;
    }

    @Override
    public Position newestCheckpoint() {
      return checkpoints.getOrDefault(node, Checkpoint.NONE).at;
    }

    @Override
    public synchronized void apply(Position at, byte[] entry) {
      await(() -> !node.equals(stuck));
      assertThat(at.index()).isGreaterThan(last.index());
      last = at;
      entries.add(new String(entry, StandardCharsets.UTF_8).trim());
    }

    @Override
    public synchronized Position makeCheckpoint() {
      checkpoints.put(node, new Checkpoint(last, List.copyOf(entries)));
      return last;
    }

    @Override
    public void fetchCheckpoint(String from) {
      Checkpoint newest = checkpoints.get(from);
      if (newest != null) {
        checkpoints.put(node, newest);
      }
    }

    synchronized List<String> entries() {
      return List.copyOf(entries);
    }
  }

  @TempDir Path folder;
  private final Map<String, InetSocketAddress> addresses = new TreeMap<>();
  private final Map<String, Checkpoint> checkpoints = new ConcurrentHashMap<>();
  private final Map<String, RecordingReplica> replicas = new TreeMap<>();
  private final Map<String, RaftLog> logs = new ConcurrentSkipListMap<>();
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final Map<String, TestLinks> links = new TreeMap<>();
  private Duration election = ELECTION;
  // the name of the node that blocks while applying an entry, or empty
  private volatile String stuck = "";

  @BeforeEach
  void start() {
    List.of("n1", "n2", "n3", "n4").forEach(node -> addresses.put(node, TestPorts.free()));
    addresses.keySet().forEach(node -> links.put(node, new TestLinks(node, addresses)));
    ALL.forEach(node -> open(node, ALL));
  }

  private Consensus.Settings settings(String node, Path in, List<String> founders) {
    return new Consensus.Settings(
        CLUSTER,
        node,
        in,
        () -> addresses,
        _ -> true,
        founders,
        election,
        (leader, entry) -> log(leader).append(entry) ? Receipt.TAKEN : Receipt.REFUSED,
        links(node));
  }

  private void open(String node, List<String> founders) {
    var replica = new RecordingReplica(node);
    replicas.put(node, replica);
    logs.put(
        node, new RaftLog(settings(node, folder.resolve(node), founders), replica, failures::add));
  }

  @AfterEach
  void close() {
    closeAll();
    links.values().forEach(TestLinks::close);
    assertThat(failures).isEmpty();
  }

  /// Closes all logs in parallel, because each log waits for its connections to close.
  private void closeAll() {
    logs.values().stream()
        .map(log -> CompletableFuture.runAsync(log::close, task -> new Thread(task).start()))
        .toList()
        .forEach(CompletableFuture::join);
  }

  private void await(BooleanSupplier condition) {
    awaitValue(() -> condition.getAsBoolean() ? Optional.of(true) : Optional.empty());
  }

  private <T> T awaitValue(Supplier<Optional<T>> query) {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (true) {
      Optional<T> value = query.get();
      if (value.isPresent()) {
        return value.get();
      }
      if (System.nanoTime() > end) {
        throw new AssertionError("Timed out. " + describeNodes());
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
    }
  }

  private String describeNodes() {
    return "Failures: %s%n%s"
        .formatted(
            failures,
            logs.entrySet().stream()
                .map(log -> log.getKey() + ": " + describe(log.getValue()))
                .collect(Collectors.joining("\n")));
  }

  /// Describes the state of a log without taking any Ratis lock, so that this also works during a
  /// deadlock.
  private static String describe(RaftLog log) {
    RaftServer.Division division = division(log);
    return "%s, %s, closed=%s, flushed=%d, %s"
        .formatted(
            division.getInfo().getCurrentRole(),
            division.getInfo().getLifeCycleState(),
            log.hasClosed(),
            division.getRaftLog().getFlushIndex(),
            log.status());
  }

  static RaftServer.Division division(RaftLog log) {
    try {
      var field = RaftLog.class.getDeclaredField("division");
      field.setAccessible(true);
      return (RaftServer.Division) field.get(log);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  private TestLinks links(String node) {
    return Objects.requireNonNull(links.get(node));
  }

  private RaftLog log(String node) {
    return Objects.requireNonNull(logs.get(node));
  }

  private List<String> entries(String node) {
    RecordingReplica replica = replicas.get(node);
    return replica == null ? List.of() : replica.entries();
  }

  /// Restarts the nodes with an election timeout of two minutes. Only the first election after a
  /// start happens quickly. If its votes are split, the next election would come only after the
  /// whole timeout, so this method restarts the nodes again.
  private void restartWithLongTimeout(List<String> nodes, List<String> founders) {
    election = Duration.ofMinutes(2);
    await(
        () -> {
          closeAll();
          logs.clear();
          nodes.forEach(node -> open(node, founders));
          long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(5);
          await(() -> agreedLeader().isPresent() || System.nanoTime() > end);
          return agreedLeader().isPresent();
        });
  }

  /// Returns the leader if all running nodes agree on it. Reads each node's leader only once,
  /// because the leader can change at any time.
  private Optional<String> agreedLeader() {
    List<String> reportedLeaders =
        logs.values().stream().map(log -> String.valueOf(log.leader())).distinct().toList();
    return Optional.of(reportedLeaders.getFirst())
        .filter(node -> reportedLeaders.size() == 1 && logs.containsKey(node));
  }

  /// Waits until all running nodes agree on a leader, and returns its name.
  private String leader() {
    return awaitValue(this::agreedLeader);
  }

  /// Proposes an entry repeatedly until it has been applied, as every user of the log must.
  private void add(String entry) {
    byte[] bytes = entry.getBytes(StandardCharsets.UTF_8);
    String observer = logs.keySet().iterator().next();
    await(
        () -> {
          assertThat(log(observer).hasClosed()).as(this::describeNodes).isFalse();
          log(leader()).propose(bytes);
          long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(2);
          await(() -> entries(observer).contains(entry) || System.nanoTime() > end);
          return entries(observer).contains(entry);
        });
    awaitFirstEntryOf(log(observer).status().voters());
  }

  /// Waits until every running voter has at least one entry. Ratis ignores the vote of a node with
  /// an empty log, because that node may have lost its data. A real node copies the log before it
  /// becomes a voter, but the three initial members in these tests vote from the start. So a test
  /// must not stop one of them while another one's log is still empty.
  private void awaitFirstEntryOf(Set<String> voters) {
    await(
        () ->
            voters.stream()
                .filter(logs::containsKey)
                .allMatch(node -> division(log(node)).getRaftLog().getFlushIndex() >= 0));
  }

  /// Ratis calls `changeToFollowerAndPersistMetadata` when an election ends after the log was
  /// closed. A test cannot arrange that timing from outside, so it calls the method directly.
  @Test
  void a_closed_log_that_steps_down_starts_no_thread() throws ReflectiveOperationException {
    add("a");
    RaftLog log = log(leader());
    RaftServer.Division division = division(log);
    var stepDown =
        division
            .getClass()
            .getDeclaredMethod(
                "changeToFollowerAndPersistMetadata", long.class, boolean.class, Object.class);
    stepDown.setAccessible(true);
    log.close();

    stepDown.invoke(division, log.term(), false, "late");

    await(
        () ->
            Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> division.getThreadGroup().equals(thread.getThreadGroup()))
                .noneMatch(thread -> thread.getName().endsWith("-FollowerState")));
  }

  @Test
  void an_entry_is_committed_although_its_confirmations_are_lost_with_their_connections() {
    restartWithLongTimeout(List.of("n1", "n2"), ALL);
    add("a");
    String leader = leader();
    var responses = new AtomicInteger();
    links(leader).passes = _ -> responses.incrementAndGet() > 1;

    assertThat(log(leader).append(new byte[] {'b'})).isTrue();

    await(() -> entries("n1").contains("b") && entries("n2").contains("b"));
    assertThat(responses).hasValueGreaterThan(2);
  }

  @Test
  void entries_of_all_sizes_keep_their_order_over_connections_that_keep_breaking() {
    restartWithLongTimeout(ALL, ALL);
    add("a");
    String leader = leader();
    var random = new Random(1);
    links(leader).passes = _ -> random.nextInt(10) > 0;
    List<String> added = new ArrayList<>(List.of("a"));

    for (int i = 0; i < 500; i++) {
      added.add("e" + i);
      byte[] entry =
          Arrays.copyOf(added.getLast().getBytes(StandardCharsets.UTF_8), 8 << random.nextInt(14));
      assertThat(log(leader).append(entry)).isTrue();
    }

    await(() -> ALL.stream().allMatch(node -> entries(node).contains("e499")));
    ALL.forEach(node -> assertThat(entries(node).stream().distinct()).isEqualTo(added));
  }

  @Test
  void a_malformed_frame_closes_only_its_connection() throws IOException {
    for (byte[] frame : new byte[][] {{}, {99}, {0, -1, -1}, {0}, {2}}) {
      try (var line = links("n4").open(leader())) {
        line.send(frame);
        assertThatThrownBy(() -> line.receive(1_000, Duration.ofSeconds(60)))
            .isInstanceOf(EOFException.class);
      }
    }
    add("a");
  }

  @Test
  void entries_survive_a_leader_change_and_reach_a_node_that_was_offline() {
    add("a");
    String first = leader();
    log(first).close();
    logs.remove(first);

    add("b");
    assertThat(leader()).isNotEqualTo(first);
    open(first, ALL);
    add("c");

    await(() -> ALL.stream().allMatch(node -> entries(node).contains("c")));
    for (String node : ALL) {
      assertThat(entries(node).stream().distinct()).containsExactly("a", "b", "c");
    }
  }

  @Test
  void a_heartbeat_does_not_commit_the_first_entry_of_a_former_leader() throws IOException {
    ALL.forEach(this::stop);
    folder = folder.resolve("diverged");
    open("n1", ALL);
    appendAtStart("n2", 1, -1, entry(1, 0, "uncommitted"));

    appendAtStart("n3", 2, 0);
    appendAtStart("n3", 2, 0, entry(2, 0, "a"));

    await(() -> !entries("n1").isEmpty());
    assertThat(entries("n1")).containsExactly("a");
  }

  @Test
  void the_first_entries_do_not_commit_a_later_entry_of_a_former_leader() throws IOException {
    ALL.forEach(this::stop);
    folder = folder.resolve("diverged");
    open("n1", ALL);
    appendAtStart("n2", 1, -1, entry(1, 0, "a"), entry(1, 1, "uncommitted"));

    appendAtStart("n3", 2, 1, entry(1, 0, "a"));

    assertThat(log("n1").status().committed()).isZero();
  }

  private static LogEntryProto entry(long term, long index, String content) {
    var entry = LogEntryProto.newBuilder().setTerm(term).setIndex(index);
    entry
        .getStateMachineLogEntryBuilder()
        .setClientId(ClientId.randomId().toByteString())
        .setLogData(ByteString.copyFromUtf8(content));
    return entry.build();
  }

  /// Sends n1 an append request without a previous entry, and waits for the response.
  private void appendAtStart(String leader, long term, long committed, LogEntryProto... entries)
      throws IOException {
    var request =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(headerFrom(leader))
            .setLeaderTerm(term)
            .setLeaderCommit(committed)
            .addAllEntries(List.of(entries));
    try (var line = links("n4").open("n1")) {
      line.send(Frame.APPEND.with(request.build()));
      line.receive(1_000, Duration.ofSeconds(60));
    }
  }

  @Test
  void a_leader_without_a_majority_steps_down_although_entries_keep_arriving() {
    closeAll();
    logs.clear();
    election = Duration.ofSeconds(1); // longer than the pauses of a busy machine
    ALL.forEach(node -> open(node, ALL));
    add("a");
    String leader = leader();
    RaftLog leading = log(leader);

    try (var sender = Executors.newSingleThreadScheduledExecutor()) {
      var _ =
          sender.scheduleWithFixedDelay(
              () -> leading.append(new byte[] {1}), 0, 100, TimeUnit.MILLISECONDS);
      for (String node : ALL) {
        if (!node.equals(leader)) {
          log(node).close();
          logs.remove(node);
        }
      }

      await(() -> leading.leader() == null);
    }
  }

  @Test
  void all_nodes_learn_of_a_commit_long_before_the_next_heartbeat() {
    // with the long election timeout, the leader sends only one heartbeat per minute
    restartWithLongTimeout(ALL, ALL);
    long begin = System.nanoTime();

    for (int i = 0; i < 10; i++) {
      String entry = "e" + i;
      add(entry);
      await(() -> ALL.stream().allMatch(node -> entries(node).contains(entry)));
    }

    assertThat(System.nanoTime() - begin).isLessThan(TimeUnit.SECONDS.toNanos(50));
  }

  @Test
  @ResourceLock("heap")
  void entries_that_a_slow_node_has_not_applied_wait_on_its_disk() throws JMException {
    closeAll();
    logs.clear();
    election = Duration.ofSeconds(5); // longer than the pauses of a busy machine
    List<String> both = List.of("n1", "n2");
    both.forEach(node -> open(node, ALL));
    add("a");
    String leader = leader();
    String slow = leader.equals("n1") ? "n2" : "n1";
    stuck = slow;
    for (int i = 0; i < 40; i++) {
      String entry = "e" + i;
      log(leader).append(Arrays.copyOf(entry.getBytes(StandardCharsets.UTF_8), 4 << 20));
      await(() -> entries(leader).contains(entry));
    }
    await(() -> log(slow).status().committed() == log(leader).status().committed());

    long behindBytes = liveArrayBytes();
    stuck = "";
    await(() -> entries(slow).contains("e39"));

    assertThat(behindBytes - liveArrayBytes()).isLessThan(32 << 20);
    assertThat(entries(slow)).isEqualTo(entries(leader));
  }

  /// Returns the total size of all reachable byte arrays. Tests run with `DisableExplicitGC`, so
  /// this uses a class histogram, which collects garbage despite that flag.
  private static long liveArrayBytes() throws JMException {
    String histogram =
        (String)
            ManagementFactory.getPlatformMBeanServer()
                .invoke(
                    new ObjectName("com.sun.management:type=DiagnosticCommand"),
                    "gcClassHistogram",
                    new Object[] {new String[0]},
                    new String[] {String[].class.getName()});
    Matcher row = Pattern.compile("(\\d+) +\\[B ").matcher(histogram);
    assertThat(row.find()).as("a row for byte arrays").isTrue();
    return Long.parseLong(row.group(1));
  }

  @Test
  void a_node_that_lost_its_log_joins_again_from_a_checkpoint() {
    add("a");
    add("b");
    String lost = leader().equals("n3") ? "n2" : "n3";
    List<String> others = ALL.stream().filter(node -> !node.equals(lost)).toList();
    log(lost).close();
    logs.remove(lost);
    checkpoints.remove(lost);
    add("c");
    // create a checkpoint on both nodes, because either can be the leader when the lost node
    // rejoins
    for (String node : others) {
      await(() -> entries(node).contains("c"));
      log(node).requestCheckpoint();
      await(() -> checkpoints.containsKey(node));
    }

    setMembers(others.toArray(String[]::new));
    openEmptied(lost);
    var joined =
        CompletableFuture.runAsync(
            () -> setMembers("n1", "n2", "n3"), task -> new Thread(task).start());
    awaitWhileJoining(lost, () -> checkpoints.containsKey(lost));
    log(lost).close();
    openEmptied(lost); // resumes from the checkpoint
    awaitWhileJoining(lost, () -> joined.isDone() && isCaughtUpVoter(lost));
    assertThat(joined).isCompleted();
    add("d");
    await(() -> entries(lost).contains("d"));

    assertThat(entries(lost).stream().distinct()).containsExactly("a", "b", "c", "d");
    String leader = leader();
    assertThat(log(leader).status().voters()).containsExactlyInAnyOrderElementsOf(ALL);

    // Check that the rejoined node takes part in elections: either it has already won one, or the
    // next leader needs its vote.
    stop(leader.equals(lost) ? others.getFirst() : leader);
    add("e");
    await(() -> entries(lost).contains("e"));
  }

  /// Waits for a condition, and reopens the joining node's log if it closes. Ratis closes the log
  /// if the election timeout passes before the node learns that it is a cluster member. A real node
  /// that is starting reopens its log in that case too.
  private void awaitWhileJoining(String node, BooleanSupplier condition) {
    await(
        () -> {
          if (log(node).hasClosed()) {
            log(node).close();
            openEmptied(node);
          }
          return condition.getAsBoolean();
        });
  }

  private boolean isCaughtUpVoter(String node) {
    var status = log(node).status();
    return status.voters().contains(node) && status.committed() >= log("n1").status().committed();
  }

  @Test
  void a_node_joins_again_after_an_election_has_finished_its_removal() {
    add("first");
    await(() -> ALL.stream().allMatch(node -> entries(node).contains("first")));
    String leader = leader();
    String follower = leader.equals("n1") ? "n2" : "n1";
    String lost = leader.equals("n3") ? "n2" : "n3";
    List<String> both = List.of(follower, leader);
    stop(follower);
    add("a"); // the follower misses this entry, so it cannot win the next election
    await(() -> entries(leader).contains("a"));
    restartWithLongTimeout(both, List.of()); // so the leader stays leader after losing its majority
    add("b");
    stop(follower);
    beginChange(leader, both);
    stop(leader);
    election = ELECTION;
    both.forEach(node -> open(node, List.of()));
    add("c");
    assertThat(log(leader).status().voters()).containsExactlyInAnyOrderElementsOf(both);

    openEmptied(lost);
    setMembers(leader, follower, lost);

    await(() -> entries(lost).contains("c"));
  }

  /// Starts a membership change, and returns once the change is in the leader's log. It detects
  /// this by sending the change twice, because the leader refuses the second request.
  private void beginChange(String leader, List<String> voters) {
    RaftLog leading = log(leader);
    Supplier<CompletableFuture<Void>> change =
        () ->
            CompletableFuture.runAsync(
                () -> leading.setMembers(voters), task -> new Thread(task).start());
    CompletableFuture<Void> first = change.get();
    assertThatThrownBy(CompletableFuture.anyOf(first, change.get())::join)
        .hasRootCauseInstanceOf(ReconfigurationInProgressException.class);
  }

  @Test
  void a_node_votes_for_a_member_that_joined_while_it_was_offline() {
    add("a");
    await(() -> entries("n3").contains("a"));
    stop("n3");
    open("n4", List.of());
    setMembers("n1", "n2", "n3", "n4");
    String stays = leader().equals("n1") ? "n1" : "n2";
    setMembers(stays, "n3", "n4");
    stop(stays.equals("n1") ? "n2" : "n1");
    add("b");
    stop(stays);
    stop("n4");

    open("n3", List.of());
    open("n4", List.of());

    assertThat(leader()).isEqualTo("n4");
    add("c");
    assertThat(entries("n3").stream().distinct()).containsExactly("a", "b", "c");
  }

  @Test
  void a_second_node_votes_although_it_does_not_know_yet_that_it_is_a_member() throws IOException {
    closeAll();
    logs.clear();
    folder = folder.resolve("growing");
    open("n1", List.of("n1"));
    add("a");
    Path copied = folder.resolve("copied");
    try (Stream<Path> files = Files.walk(folder.resolve("n1"))) {
      for (Path file : files.toList()) {
        Files.copy(file, copied.resolve(folder.resolve("n1").relativize(file)));
      }
    }
    open("n2", List.of());
    setMembers("n1", "n2");
    closeAll();
    // Simulate a crash: n2 has copied the log, but only n1 has the entries that make n2 a member.
    Files.move(folder.resolve("n2"), folder.resolve("unused"));
    Files.move(copied, folder.resolve("n2"));

    open("n1", List.of());
    open("n2", List.of());

    add("b");
    await(() -> entries("n2").contains("b"));
  }

  @Test
  void a_node_votes_only_once_per_term_even_for_unknown_candidates() throws IOException {
    add("a");
    ALL.forEach(this::stop);
    open("n1", List.of());

    assertThat(grants("n4", 1_000)).isTrue();
    stop("n1");
    open("n1", List.of());

    for (String rival : List.of("n2", "n3", "n5")) {
      assertThat(grants(rival, 1_000)).as(rival).isFalse();
    }
    assertThat(grants("n5", 1_001)).isTrue();
  }

  private boolean grants(String candidate, long term) throws IOException {
    var request =
        RequestVoteRequestProto.newBuilder()
            .setServerRequest(headerFrom(candidate))
            .setCandidateTerm(term);
    request.getCandidateLastEntryBuilder().setTerm(999).setIndex(999);
    try (var line = links("n4").open("n1")) {
      line.send(Frame.VOTE.with(request.build()));
      return Frame.read(line.receive(1_000, Duration.ofSeconds(60)), RequestVoteReplyProto.parser())
          .getServerReply()
          .getSuccess();
    }
  }

  private static RaftRpcRequestProto headerFrom(String sender) {
    var header =
        RaftRpcRequestProto.newBuilder()
            .setRequestorId(RaftPeerId.valueOf(sender).toByteString())
            .setReplyId(RaftPeerId.valueOf("n1").toByteString());
    header.getRaftGroupIdBuilder().setId(RaftGroupId.valueOf(CLUSTER).toByteString());
    return header.build();
  }

  private void stop(String node) {
    log(node).close();
    logs.remove(node);
  }

  private void setMembers(String... voters) {
    await(
        () -> {
          RaftLog leading = logs.get(String.valueOf(log(voters[0]).leader()));
          try {
            if (leading != null) {
              leading.setMembers(List.of(voters));
            }
            return leading != null;
          } catch (LogException _) {
            return false; // an election interrupted the change
          }
        });
  }

  /// Opens a node with a separate, initially empty log folder. The node gets an empty list of
  /// initial members, because it must not vote before it has caught up.
  private void openEmptied(String node) {
    var replica = new RecordingReplica(node);
    replicas.put(node, replica);
    logs.put(
        node,
        new RaftLog(
            settings(node, folder.resolve(node + "-new"), List.of()), replica, failures::add));
  }
}
