package io.relais.plugins.raft;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.cluster.log.Consensus;
import io.relais.cluster.log.LogException;
import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.cluster.log.ReplicatedLog.Replica;
import io.relais.cluster.peer.Receipt;
import io.relais.storage.DataDirectory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import jdk.jfr.Event;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests a single Raft log with the files that a power cut or a bad disk leaves behind.
@Tag("modules")
class PowerCutTest {
  private static final UUID CLUSTER = UUID.randomUUID();
  private static final int PAGE = 4_096;
  private static final int ENTRY_BYTES = 3 * PAGE;

  /// The kinds of damage to a file, starting at a given offset.
  enum Harm {
    REST_IS_ZERO,
    REST_IS_GARBAGE,
    REST_IS_GONE,
    PAGE_IS_ZERO,
    BYTE_IS_WRONG;

    byte[] apply(byte[] file, int at) {
      // Ratis preallocates its files with zeros
      byte[] bytes = Arrays.copyOf(file, file.length + PAGE);
      switch (this) {
        case REST_IS_ZERO -> Arrays.fill(bytes, at, bytes.length, (byte) 0);
        case REST_IS_GARBAGE -> {
          new Random(1).nextBytes(bytes);
          System.arraycopy(file, 0, bytes, 0, at);
        }
        case REST_IS_GONE -> bytes = Arrays.copyOf(file, at);
        case PAGE_IS_ZERO -> Arrays.fill(bytes, at, at + PAGE, (byte) 0);
        case BYTE_IS_WRONG -> bytes[at] = (byte) ~bytes[at];
      }
      return bytes;
    }
  }

  /// A state machine for the Raft log that records the first letter of each applied entry.
  private final class Letters implements Replica {
    @Override
    public Position newestCheckpoint() {
      return Position.NONE;
    }

    @Override
    public void apply(Position at, byte[] entry) {
      applied.add((char) entry[0]);
      onApplied.run();
    }

    @Override
    public Position makeCheckpoint() {
      return Position.NONE;
    }

    @Override
    public void fetchCheckpoint(String from) {
      throw new AssertionError("no other node has a checkpoint");
    }
  }

  private volatile Runnable onApplied = () -> {};

  @TempDir static Path shared;
  @TempDir Path folder;
  private final List<Character> applied = new CopyOnWriteArrayList<>();
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();

  @AfterEach
  void assertNoFailures() {
    assertThat(failures).isEmpty();
  }

  // ---- entries

  @ParameterizedTest
  @EnumSource
  void a_node_drops_a_torn_end_and_keeps_what_was_synced(Harm harm) throws IOException {
    prepare();
    markAsSynced(index('b'));

    harm(harm, middleOf('c'));

    write("e");
    assertThat(applied).containsExactly('a', 'b', 'e');
  }

  @Test
  void a_node_starts_if_the_beginning_of_its_newest_file_is_lost() throws IOException {
    prepare();
    markAsSynced(index('a'));

    harm(Harm.PAGE_IS_ZERO, 0);

    write("e");
    assertThat(applied).containsExactly('a', 'e');
  }

  @ParameterizedTest
  @EnumSource
  void a_node_refuses_to_start_if_a_synced_entry_is_damaged(Harm harm) throws IOException {
    prepare();

    byte[] damaged = harm(harm, middleOf('d'));

    assertThatThrownBy(() -> open("n1"))
        .isInstanceOfSatisfying(
            LogException.class, failure -> assertThat(failure.isDamage()).isTrue())
        .hasMessageContaining("entry " + index('d') + " at byte")
        .hasMessageContaining(newestFile().toString())
        .hasMessageContaining("relais cluster recover");
    assertThat(newestFile()).hasBinaryContent(damaged);
  }

  @Test
  void a_node_refuses_to_start_if_synced_entries_are_missing() throws IOException {
    prepare();

    Files.delete(newestFile());

    assertThatThrownBy(() -> open("n1"))
        .isInstanceOf(LogException.class)
        .hasMessageContaining("the log ends at entry " + index('a'));
  }

  /// Ratis drops a former leader's entries in two steps: it truncates the file, and then renames
  /// it.
  @ParameterizedTest
  @CsvSource({"log_2-9, abcde", "log_2-4, abce"})
  void a_node_finishes_a_truncation_that_a_crash_has_interrupted(String name, String letters)
      throws IOException {
    prepare();
    markAsSynced(index('b'));
    Files.move(newestFile(), newestFile().resolveSibling(name));

    write("e");

    assertThat(applied.stream().map(String::valueOf))
        .containsExactly(letters.split("", letters.length()));
  }

  @Test
  void a_log_that_cannot_read_an_entry_closes_and_names_the_cause() throws IOException {
    prepare();
    write("e");
    write("f"); // two newer segment files push `log_2-5` out of Ratis's cache
    Path second = root().resolve("current/log_2-5");
    onApplied = () -> assertThat(second.toFile().delete()).isTrue();

    try (RaftLog log = open("n1")) {
      await(log::hasClosed);

      assertThat(log.closeReason()).contains("cannot be read", second.toString());
    }
  }

  @Test
  void a_running_node_records_how_far_its_log_is_synced() {
    try (RaftLog log = open("n1")) {
      add(log, 'a');

      await(() -> SyncedMark.read(root()) == index('a'));
    }
  }

  /// Gives the node one log file with the entry a, and a newer file with b, c and d. The files are
  /// written only once and then copied for each test, because closing a log takes a second.
  private void prepare() throws IOException {
    Path original = shared.resolve("log");
    if (Files.exists(original)) {
      copy(original, folder.resolve("log"));
    } else {
      await(this::writesTwoTerms);
      copy(folder.resolve("log"), original);
    }
  }

  /// Writes the log files, and returns whether the entries have the expected indexes. On a busy
  /// machine, the node can begin a third term, which shifts the entries.
  private boolean writesTwoTerms() throws IOException {
    DataDirectory.delete(folder.resolve("log"));
    write("a");
    write("bcd"); // a new term begins a new file
    return SyncedMark.read(root()) == index('d');
  }

  private static void copy(Path from, Path to) throws IOException {
    try (var files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }

  private void write(String letters) {
    try (RaftLog log = open("n1")) {
      letters.chars().forEach(letter -> add(log, (char) letter));
    }
  }

  private void add(RaftLog log, char letter) {
    // A new leader refuses entries until it has applied the first entry of its term.
    await(() -> log.status().committed() >= 0 && log.status().given() == log.status().committed());
    log.append(String.valueOf(letter).repeat(ENTRY_BYTES).getBytes(ISO_8859_1));
    await(() -> applied.contains(letter));
  }

  /// Returns the log index of the test entry that consists of this letter. Ratis begins each term
  /// with an entry of its own, shown here as a dot.
  private static long index(char letter) {
    return ".a.bcd".indexOf(letter);
  }

  private void markAsSynced(long index) throws IOException {
    Files.writeString(root().resolve(SyncedMark.FILE), index + "\n");
  }

  private int middleOf(char letter) throws IOException {
    String content = String.valueOf(letter).repeat(ENTRY_BYTES);
    return Files.readString(newestFile(), ISO_8859_1).indexOf(content) + PAGE;
  }

  private byte[] harm(Harm harm, int at) throws IOException {
    byte[] bytes = harm.apply(Files.readAllBytes(newestFile()), at);
    Files.write(newestFile(), bytes);
    return bytes;
  }

  private Path newestFile() throws IOException {
    try (var files = Files.newDirectoryStream(root().resolve("current"), "log_inprogress_*")) {
      return files.iterator().next();
    }
  }

  // ---- votes

  @Test
  void a_vote_is_on_the_disk_before_the_candidate_gets_it() throws Exception {
    var request = RequestVoteRequestProto.newBuilder().setServerRequest(fromN2());
    request.setCandidateTerm(7).getCandidateLastEntryBuilder().setTerm(6).setIndex(9);
    try (RaftLog _ = open("n1", "n2")) {
      assertVoteFileIsSyncedBefore(
          () -> {
            byte[] response =
                links.deliver(Frame.VOTE.with(request.build())).get(60, TimeUnit.SECONDS);
            RequestVoteReplyProto reply = Frame.read(response, RequestVoteReplyProto.parser());
            assertThat(reply.getServerReply().getSuccess()).isTrue();
            return markNotification();
          });
    }
  }

  @Test
  void a_term_is_on_the_disk_before_its_leader_gets_a_response() throws Exception {
    var heartbeat =
        AppendEntriesRequestProto.newBuilder().setServerRequest(fromN2()).setLeaderTerm(7).build();
    try (RaftLog _ = open("n1", "n2")) {
      assertVoteFileIsSyncedBefore(
          () -> {
            byte[] response = links.deliver(Frame.APPEND.with(heartbeat)).get(60, TimeUnit.SECONDS);
            AppendEntriesReplyProto reply = Frame.read(response, AppendEntriesReplyProto.parser());
            assertThat(reply.getServerReply().getSuccess()).isTrue();
            return markNotification();
          });
    }
  }

  @Test
  void the_vote_of_a_candidate_for_itself_is_on_the_disk_before_it_requests_votes()
      throws Exception {
    var isRecording = new AtomicBoolean();
    var voteRequested = new CompletableFuture<PeerNotified>();
    links.peers.put(
        "n2",
        frame -> {
          RequestVoteRequestProto request = Frame.read(frame, RequestVoteRequestProto.parser());
          if (!request.getPreVote()) {
            voteRequested.complete(markNotification());
          }
          var reply = RequestVoteReplyProto.newBuilder();
          reply
              .getServerReplyBuilder()
              .setReplyId(request.getServerRequest().getReplyId())
              .setSuccess(request.getPreVote() && isRecording.get());
          return Frame.VOTE.with(reply.build());
        });
    try (RaftLog _ = open("n1", "n2")) {
      assertVoteFileIsSyncedBefore(
          () -> {
            isRecording.set(true);
            return voteRequested.get(60, TimeUnit.SECONDS);
          });
    }
  }

  /// A flight recorder event that marks the moment when the other node learns of this node's new
  /// term or vote.
  private static final class PeerNotified extends Event {}

  private static PeerNotified markNotification() {
    var event = new PeerNotified();
    event.begin();
    event.end();
    return event;
  }

  /// Runs `action`, and asserts that the vote file and its folder were synced before the event that
  /// `action` returns. The flight recorder records the syncs of this process.
  private void assertVoteFileIsSyncedBefore(Callable<PeerNotified> action) throws Exception {
    Path dump = folder.resolve("syncs.jfr");
    try (var recording = new Recording()) {
      recording.enable("jdk.FileForce").withoutThreshold();
      recording.enable(PeerNotified.class);
      recording.start();
      action.call().commit();
      recording.dump(dump);

      assertThat(
              RecordingFile.readAllEvents(dump).stream()
                  .sorted(Comparator.comparing(RecordedEvent::getEndTime))
                  .takeWhile(event -> event.hasField("path"))
                  .map(sync -> sync.getString("path")))
          .containsSubsequence(
              root().resolve("current/raft-meta.tmp").toString(),
              root().resolve("current").toString());
    }
  }

  private static RaftRpcRequestProto fromN2() {
    var head =
        RaftRpcRequestProto.newBuilder()
            .setRequestorId(RaftPeerId.valueOf("n2").toByteString())
            .setReplyId(RaftPeerId.valueOf("n1").toByteString());
    head.getRaftGroupIdBuilder().setId(RaftGroupId.valueOf(CLUSTER).toByteString());
    return head.build();
  }

  // ---- the node

  private final ScriptedLinks links = new ScriptedLinks();

  private RaftLog open(String... founders) {
    applied.clear();
    var unbound = InetSocketAddress.createUnresolved("127.0.0.1", 0);
    return new RaftLog(
        new Consensus.Settings(
            CLUSTER,
            "n1",
            folder.resolve("log"),
            () -> Map.of("n1", unbound, "n2", unbound),
            _ -> true,
            List.of(founders),
            Duration.ofMillis(100),
            (_, _) -> Receipt.REFUSED,
            links),
        new Letters(),
        failures::add);
  }

  private Path root() {
    return folder.resolve("log").resolve(CLUSTER.toString());
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await()
        .pollInterval(Duration.ofMillis(5))
        .atMost(Duration.ofSeconds(60))
        .until(condition);
  }
}
