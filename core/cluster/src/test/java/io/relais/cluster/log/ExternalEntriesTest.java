package io.relais.cluster.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.relais.cluster.log.Leadership.Claim;
import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.runtime.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests which log entries an [ExternalLog] delivers to its node when the log server fails.
@Tag("modules")
class ExternalEntriesTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final UUID cluster = UUID.randomUUID();
  private final MemoryServer server = new MemoryServer();
  private final List<String> applied = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  private volatile Position last = LogCursor.begin(server, cluster, Clock.SYSTEM);
  private volatile Set<String> members = Set.of("n1");
  private final ExternalLog log = open("n1");

  ExternalEntriesTest() throws Exception {
    until(() -> log.leader() != null);
  }

  private ExternalLog open(String node) {
    return new ExternalLog(
        new ExternalLog.Settings(cluster, node, server, () -> members, _ -> {}, null),
        new Entries(),
        failure::complete,
        Clock.SYSTEM);
  }

  private final class Entries implements ReplicatedLog.Replica {
    @Override
    public Position newestCheckpoint() {
      return last;
    }

    @Override
    public void apply(Position at, byte[] entry) {
      last = at;
      applied.add(new String(entry, UTF_8));
    }

    @Override
    public Position makeCheckpoint() {
      return last;
    }

    @Override
    public void fetchCheckpoint(String from) {
      throw new AssertionError("only a start does that");
    }
  }

  @AfterEach
  void close() {
    log.close();
  }

  @Test
  void a_proposed_entry_is_applied_only_after_the_server_has_confirmed_it() {
    proposeUnconfirmed("own");

    await().during(Duration.ofMillis(300)).until(applied::isEmpty);
    server.confirm(true);

    until(() -> applied.equals(List.of("own")));
  }

  @Test
  void an_entry_whose_confirmation_was_lost_is_applied_once() {
    proposeUnconfirmed("own");

    synchronized (server) {
      server.restartWithout(server.end());
      server.confirm(true);
    }
    addEntry(cluster, "later");

    until(() -> applied.equals(List.of("own", "later")));
  }

  @Test
  void a_confirmed_entry_is_not_written_again_for_a_slow_reader() {
    byte[] entry = bytes("own");
    long index = proposeUnread(entry);

    log.propose(entry);
    long end = server.end();
    until(() -> server.end() > end + 1);

    assertThat(server.from(index)).filteredOn(logRecord -> logRecord.entry().length > 0).hasSize(1);
  }

  @Test
  void a_confirmed_entry_is_written_again_if_it_never_comes_back() {
    byte[] entry = bytes("own");
    server.replace(proposeUnread(entry), bytes("of another program"));

    server.deliver(true);

    until(
        () -> {
          log.propose(entry);
          return applied.equals(List.of("own"));
        });
  }

  @Test
  void a_slow_connection_still_gets_its_records() throws Exception {
    var slow = new MemoryServer();
    slow.slowDown(Duration.ofMillis(600));

    Position first = LogCursor.begin(slow, cluster, Clock.SYSTEM);

    assertThat(LogCursor.check(slow, cluster, first, Clock.SYSTEM))
        .isEqualTo(LogCursor.Finding.PRESENT);
  }

  @Test
  void the_next_leader_knows_that_it_leads_when_the_transfer_returns() {
    until(() -> server.from(0).getLast().claim().node().equals("n1"));
    members = Set.of("n1", "n2");
    try (ExternalLog other = open("n2")) {
      until(() -> "n1".equals(other.leader()));

      log.transferLeadership("n2");

      assertThat(other.leader()).isEqualTo("n2");
    }
  }

  @Test
  void lost_heartbeats_do_no_harm() {
    long entry = addEntry(cluster, "kept");
    until(() -> log.status().given() > entry);

    synchronized (server) {
      server.restartWithout(entry + 1);
      addEntry(cluster, "next");
    }

    until(() -> applied.equals(List.of("kept", "next")));
    assertThat(failure).isNotDone();
  }

  @Test
  void the_log_stops_if_its_last_entry_is_missing() throws Exception {
    server.skip(1_000);
    long entry = addEntry(cluster, "lost");
    until(() -> applied.size() == 1);

    server.restartWithout(entry - 999);

    assertThat(failure()).hasMessageContaining("has applied record " + entry);
  }

  @Test
  void the_log_stops_if_the_same_entry_was_written_again_in_its_place() throws Exception {
    long entry = addEntry(cluster, "again");
    until(() -> applied.size() == 1);

    synchronized (server) {
      server.restartWithout(entry);
      addEntry(cluster, "again");
      addEntry(cluster, "of another history");
    }

    assertThat(failure()).hasMessageContaining("Acknowledged messages may be lost");
    assertThat(applied).containsExactly("again");
  }

  @Test
  void the_log_stops_if_retention_overtakes_it() throws Exception {
    synchronized (server) {
      addEntry(cluster, "deleted");
      server.deleteAll();
      addEntry(cluster, "after the gap");
    }

    assertThat(failure()).hasMessageContaining("fell so far behind");
    assertThat(applied).isEmpty();
  }

  @Test
  void unused_indexes_and_foreign_records_are_skipped() {
    server.skip(2);
    server.add(bytes("of another program"));
    server.skip(1);
    addEntry(UUID.randomUUID(), "of another cluster");

    addEntry(cluster, "ours");

    until(() -> applied.equals(List.of("ours")));
    assertThat(failure).isNotDone();
  }

  @Test
  void the_server_may_delete_what_each_checkpoint_contains() {
    for (String name : List.of("in the first checkpoint", "in the second")) {
      long entry = addEntry(cluster, name);
      until(() -> applied.contains(name));

      log.requestCheckpoint();

      await().atMost(TIMEOUT.dividedBy(2)).until(() -> server.first() == entry);
    }
  }

  @Test
  void a_new_cluster_refuses_a_log_that_is_in_use() {
    assertThatThrownBy(() -> LogCursor.begin(server, UUID.randomUUID(), Clock.SYSTEM))
        .hasMessageContaining("records from another cluster");
  }

  /// Proposes an entry while the server delivers nothing to readers, and waits until a heartbeat
  /// has followed the entry.
  ///
  /// @return the index of the entry
  private long proposeUnread(byte[] entry) {
    server.deliver(false);
    long start = server.end();
    log.propose(entry);
    until(
        () ->
            server.from(start).stream()
                    .dropWhile(logRecord -> logRecord.entry().length == 0)
                    .count()
                > 1);
    return start
        + server.from(start).stream().takeWhile(logRecord -> logRecord.entry().length == 0).count();
  }

  private void proposeUnconfirmed(String entry) {
    server.confirm(false);
    log.propose(bytes(entry));
    until(server::hasUnconfirmed);
  }

  private long addEntry(UUID writer, String entry) {
    var record =
        new LogRecord(
            writer,
            LogRecord.Kind.ENTRY,
            LogCursor.newStamp(),
            "n2",
            0,
            0,
            Claim.NONE,
            bytes(entry));
    return server.add(record.encode());
  }

  private Throwable failure() throws Exception {
    return failure.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static void until(Callable<Boolean> condition) {
    await().pollInterval(Duration.ofMillis(5)).atMost(TIMEOUT).until(condition);
  }
}
