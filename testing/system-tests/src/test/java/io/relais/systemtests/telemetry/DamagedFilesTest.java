package io.relais.systemtests.telemetry;

import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.telemetry.Asking.alarms;
import static io.relais.systemtests.telemetry.Asking.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.runtime.FileFault;
import io.relais.server.store.StoreFiles;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Applies every [FileFault] to the history's files and the encryption key of a single node, and
/// starts the node. `DataInspectionTest` has the table for the store's files. The letters mean:
///
/// - `l` points are lost. An alarm says so, queries report the gap, and new points are stored.
/// - `d` like `l`, and the history keeps the damaged file.
/// - `b` a block cannot be read: `relais store check` finds it, or no point is affected.
/// - `e` a read error. Queries and backups fail, and new points wait. Once the file is readable
///   again, the history has all points.
/// - `p` like `e`, but a backup succeeds, and only `relais store verify` finds the fault.
/// - `s` the node starts, and an alarm names the secrets that it cannot read.
/// - `u` the node refuses to start, and names the file.
/// - `-` the fault does not apply.
@Tag("faults")
class DamagedFilesTest {
  // Each letter is the expected outcome of one fault, in this order: file missing, empty, cut at a
  // record, cut in a record, flipped bit, older copy, unreadable.
  private static final String TABLE =
      """
      ll---le history
      ldddbpe history/history.duckdb
      lllllpe history/history.duckdb.wal
      suuussu secret.key
      """;

  private static int points;
  private static Path sample;
  private static Path older;
  private static Api signedIn;

  private final Path data;

  DamagedFilesTest(@TempDir Path home) {
    data = home.resolve("data");
  }

  private static EmbeddedRelais start(Path data) {
    return EmbeddedRelais.start("store=disk", "data=" + data);
  }

  /// Leaves some points in the database file and others in its write-ahead log, as after a kill.
  /// The store has deleted all their messages.
  @BeforeAll
  static void createSample(@TempDir Path home) throws IOException {
    sample = home.resolve("sample");
    older = Files.createDirectory(home.resolve("older"));
    try (EmbeddedRelais relais = start(sample)) {
      signedIn = Api.ready(relais);
      signedIn.post("/query?q=CREATE+DATABASE+home", "").is(200);
      signedIn
          .put(
              "/api/v1/channels/phone",
              json("{'type': 'ntfy', 'url': 'http://127.0.0.1:1', 'to': 'me', 'secret': 'token'}"))
          .is(204);
      writeAndCopy(signedIn, older.resolve("history"));
    }
    // DuckDB treats a write-ahead log that is only one checkpoint old as already applied.
    try (EmbeddedRelais relais = start(sample)) {
      write(signedIn.on(relais), points, points + 1);
      points++;
    }
    Files.writeString(older.resolve("secret.key"), "an-earlier-key-".repeat(3));
    Path open = home.resolve("open");
    try (EmbeddedRelais relais = start(sample)) {
      writeAndCopy(signedIn.on(relais), open);
    }
    FileFault.copy(open, sample.resolve("history"));
  }

  /// Copies the open history with ten points in its write-ahead log. Repeats if the checkpoint that
  /// follows each start has moved points to the database file in the meantime.
  private static void writeAndCopy(Api api, Path copy) throws IOException {
    Path database = sample.resolve("history/history.duckdb");
    write(api, points, points + 1); // creates the file
    points++;
    byte[] before;
    do {
      before = Files.readAllBytes(database);
      write(api, points, points + 10);
      points += 10;
      FileFault.copy(database.getParent(), copy);
    } while (!Arrays.equals(before, Files.readAllBytes(database)));
  }

  private static void write(Api api, int from, int to) {
    for (int i = from; i < to; i++) {
      api.post("/write?db=home", "m,id=%d n=1".formatted(i)).is(204);
      assertThat(count(api)).isEqualTo(i + 1);
    }
    Asking.settled(api, "home");
  }

  private static Api.Answer query(Api api) {
    return api.get("/api/v1/history/query?measurement=home&field=n&from=-1h&aggregate=none");
  }

  private static int count(Api api) {
    return query(api).is(200).get("series").size();
  }

  static List<Arguments> cases() {
    List<Arguments> cases = new ArrayList<>();
    for (String row : TABLE.lines().toList()) {
      for (FileFault fault : FileFault.values()) {
        char outcome = row.charAt(fault.ordinal());
        if (outcome != '-') {
          cases.add(Arguments.of(row.split(" ", 2)[1], fault, outcome));
        }
      }
    }
    return cases;
  }

  @Test
  void the_table_covers_every_file_of_the_history() throws IOException {
    try (Stream<Path> files = Files.walk(sample.resolve("history"))) {
      assertThat(files).allMatch(file -> TABLE.contains(" " + sample.relativize(file) + "\n"));
    }
  }

  @Test
  void without_a_fault_the_node_has_all_points_and_no_alarm() throws IOException {
    try (EmbeddedRelais relais = start(FileFault.copy(sample, data))) {
      Api api = signedIn.on(relais);
      write(api, points, points + 1);
      assertThat(query(api).get("gaps")).isEmpty();
      assertThat(alarms(api)).noneMatch(alarm -> alarm.matches("(history|secrets)-.*"));
    }
  }

  @ParameterizedTest
  @MethodSource("cases")
  void a_fault_has_the_expected_outcome(String name, FileFault fault, char outcome)
      throws IOException {
    Path file = FileFault.copy(sample, data).resolve(name);
    fault.apply(file, older.resolve(name));

    switch (outcome) {
      case 'l' -> expectLoss("history-incomplete");
      case 'd' -> expectLoss("history-damaged");
      case 'b' -> expectCheckedBlock();
      case 'e', 'p' -> expectReadError(name, outcome == 'e');
      case 's' -> expectMissingSecrets();
      case 'u' -> assertThatThrownBy(() -> start(data).close()).hasMessageContaining(name);
      default -> throw new AssertionError("Unknown outcome " + outcome);
    }
  }

  private void expectLoss(String alarm) {
    try (EmbeddedRelais relais = start(data)) {
      Api api = signedIn.on(relais);
      soon(() -> assertThat(alarms(api)).anyMatch(active -> active.startsWith(alarm)));
      soon(() -> api.post("/write?db=home", "m,id=new n=1").is(204));
      soon(() -> assertThat(query(api).is(200).body()).contains("\"new\""));
      assertThat(query(api).get("gaps")).isNotEmpty();
    }
  }

  private void expectCheckedBlock() throws IOException {
    if (StoreFiles.check(data).isSound()) {
      expectAllPoints();
    }
  }

  private void expectReadError(String name, boolean failsBackups) throws IOException {
    try (EmbeddedRelais relais = start(data)) {
      Api api = signedIn.on(relais);
      assertThat(query(api).status()).isGreaterThanOrEqualTo(500);
      if (failsBackups) {
        assertThat(api.get("/api/v1/store/backup").is(500).text("detail")).contains("history");
      }
      soon(() -> assertThat(api.get("/api/v1/sinks").body()).contains("\"failing\":true"));
    }
    assertThat(StoreFiles.check(data).isSound()).isFalse();
    FileFault.copy(sample.resolve(name), data.resolve(name));
    expectAllPoints();
  }

  private void expectAllPoints() {
    try (EmbeddedRelais relais = start(data)) {
      write(signedIn.on(relais), points, points + 1);
    }
  }

  private void expectMissingSecrets() {
    try (EmbeddedRelais relais = start(data)) {
      Api api = signedIn.on(relais);
      soon(
          () ->
              assertThat(api.get("/api/v1/alarms").body())
                  .contains("secrets-missing", "channel phone"));
    }
  }
}
