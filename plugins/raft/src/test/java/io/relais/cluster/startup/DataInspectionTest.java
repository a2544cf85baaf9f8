package io.relais.cluster.startup;

import static io.relais.cluster.StoreCluster.ENGINES;
import static io.relais.cluster.startup.SampleDirectories.DOCUMENTS;
import static io.relais.cluster.startup.SampleDirectories.find;
import static io.relais.runtime.FileFault.copy;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.cluster.StoreCluster;
import io.relais.cluster.membership.Membership;
import io.relais.cluster.peer.Roster;
import io.relais.cluster.state.AppliedMark;
import io.relais.cluster.state.EntryApplier;
import io.relais.runtime.Clock;
import io.relais.runtime.FileFault;
import io.relais.storage.DataDirectory;
import io.relais.storage.Documents;
import io.relais.storage.table.StoreException;
import io.relais.storage.table.Tables;
import io.relais.storage.tools.StoreCheck;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Applies every [FileFault] to every kind of file and folder. Each table row has one letter per
/// fault for the expected outcome, followed by a path pattern. The fault is applied to the longest
/// path that matches the pattern. The letters mean:
///
/// - `i` intact, or `r` the tables are rebuilt: the node then opens with all acknowledged data.
/// - `s` reported as intact, but a later read or checksum scan finds the damage.
/// - `w` (witness) the node needs another node's data, but may vote with its intact log.
/// - `d` (damaged log) the node needs another node's data, and must not vote.
/// - `u` (unusable) the node refuses to start.
/// - `e` a read error. Once the file is readable again, the node always opens with all data.
/// - `X` a known limit that docs/durability.md lists: the node opens without its newest data.
/// - `-` the fault does not apply.
@Tag("modules")
class DataInspectionTest {
  // Each letter is the expected outcome of one fault, in this order: file missing, empty, cut at a
  // record, cut in a record, flipped bit, older copy, unreadable.
  private static final String MEMBER =
      """
      iiiiiiu lock
      uuuuuiu format
      iiiiiie membership
      iiiiiii addresses
      rr---iu state
      rrrrrre state/CURRENT
      rrrrrre state/MANIFEST-.*
      rrrrsre state/.*[.]sst
      rrrrsie state/.*[.]blob
      riiiiie state/.*[.]log
      iiiiiie state/OPTIONS-.*
      iiiiiii state/IDENTITY
      ii---ii state/LOCK
      iiiiiii state/LOG.*
      ii---ie checkpoints
      ii---ii checkpoints/[^/]*
      ii---ie checkpoints.sent
      dd---de log
      iiiiiie log/cluster
      iiiiiie log/tables
      iiiiiii log/terms
      dd---de log/[^/]{36}
      iiiiiie log/.*/synced
      ii---ii log/.*/sm
      iiiiiii log/.*/in_use.lock
      dd---de log/.*/current
      dddddde log/.*/raft-meta
      idddiie log/.*/raft-meta.conf
      dddddde log/.*/log_[0-9-]*
      dddddde log/.*/log_inprogress_.*
      """;

  /// The expected outcome of each file fault, one letter per fault, after a power cut has lost the
  /// `AppliedMark` file. That file records up to which log entry the tables are current. Without
  /// it, the node must start from its last checkpoint.
  private static final String MEMBER_AFTER_POWER_CUT =
      """
      ii---iu state
      dd---ie checkpoints
      iw---we checkpoints/[^/]*
      wwwwwwe checkpoints/.*/CURRENT
      wwwwwwe checkpoints/.*/MANIFEST-.*
      wwwwswe checkpoints/.*[.]sst
      wwwwsie checkpoints/.*[.]blob
      ii---ie checkpoints/.*[.]log
      iiiiiie checkpoints/.*/OPTIONS-.*
      dddddde log/.*/log_inprogress_.*
      """;

  /// The expected outcome of each file fault, one letter per fault, for a cluster node whose log is
  /// on an external server. Such a node always resumes from its last checkpoint. The startup check
  /// does not notice if a checkpoint's files are replaced by older ones, which docs/durability.md
  /// lists as a known limit. The letter `a` means that the node counts as a single node, because
  /// its `log` folder is gone. Operators can create a cluster in a new log from such a node.
  private static final String MEMBER_WITH_EXTERNAL_LOG =
      """
      iiiiiie membership
      ii---iu state
      ii---ie checkpoints
      iw---ie checkpoints/[^/]*
      wwwwwwe checkpoints/.*/CURRENT
      wwwwwwe checkpoints/.*/MANIFEST-.*
      wwwwiwe checkpoints/.*[.]sst
      ai---ie log
      iiiiiie log/cluster
      """;

  private static final String SINGLE_NODE =
      """
      iiiiiiu lock
      uuuuuiu format
      uu---Xu state
      uuuuuue state/CURRENT
      uuuuuue state/MANIFEST-.*
      uuuusue state/.*[.]sst
      uuuusie state/.*[.]blob
      uXXXuXe state/.*[.]log
      iiiiiie state/OPTIONS-.*
      iiiiiii state/IDENTITY
      ii---ii state/LOCK
      iiiiiii state/LOG.*
      """;

  /// The outcomes for faults in two folders at once. Each row has nine letters: the first folder is
  /// missing, empty or older, and for each of these, the second folder is missing, empty or older.
  private static final String PAIRS =
      """
      ddrddrddi state checkpoints
      ddddddddd state log
      ddddddddd state log/[^/]{36}
      ddddddddd checkpoints log
      ddddddddd checkpoints log/[^/]{36}
      """;

  private static final List<FileFault> FOLDER_FAULTS =
      List.of(FileFault.MISSING, FileFault.EMPTY, FileFault.OLDER_COPY);

  private static SampleDirectories shared;
  private SampleDirectories samples;
  private final Path data;

  DataInspectionTest(@TempDir Path home) {
    data = home.resolve("data");
  }

  @BeforeAll
  static void createSamples(@TempDir Path home) throws IOException {
    shared = SampleDirectories.create(home);
  }

  @BeforeEach
  void useSharedSamples() {
    samples = shared;
  }

  @Test
  void the_tables_cover_every_kind_of_file() throws IOException {
    assertThat(uncoveredFiles(MEMBER + MEMBER_AFTER_POWER_CUT, "n2")).isEmpty();
    assertThat(uncoveredFiles(SINGLE_NODE, "single")).isEmpty();
  }

  private List<Path> uncoveredFiles(String rows, String node) throws IOException {
    String known = rows.lines().map(row -> row.split(" ", 2)[1]).collect(Collectors.joining("|"));
    return find(samples.current().resolve(node), "(?!(" + known + ")$).+");
  }

  @Test
  @Tag("release")
  void faults_of_a_member_have_the_expected_outcomes() throws IOException {
    check(MEMBER, samples.current().resolve("n2"));
  }

  @Test
  void faults_of_a_member_after_a_power_cut_have_the_expected_outcomes(@TempDir Path home)
      throws IOException {
    Path original = copy(samples.current().resolve("n2"), home.resolve("n2"));
    AppliedMark.delete(original.resolve("log"));

    check(MEMBER_AFTER_POWER_CUT, original);
  }

  /// Unlike the other tests, this test does not check that the node has all test data, because the
  /// newest log entries are only on the external log server.
  @Test
  void faults_of_a_member_with_an_external_log_have_the_expected_outcomes(@TempDir Path home)
      throws IOException {
    samples = shared.withExternalLog("n2", home);
    Path original = samples.current().resolve("n2");
    Membership external = new MembershipFiles(original).read();

    check(
        MEMBER_WITH_EXTERNAL_LOG,
        original,
        () -> {
          Verdict verdict = inspect(true);
          assertThat(verdict.membership()).isIn(external, null);
          return verdict.membership() == null && verdict.reason().isEmpty() ? 'a' : letter(verdict);
        });
  }

  @Test
  void faults_of_a_single_node_have_the_expected_outcomes() throws IOException {
    check(SINGLE_NODE, samples.current().resolve("single"));
  }

  @Test
  void faults_in_two_folders_have_the_expected_outcomes() throws IOException {
    var found = new StringBuilder();
    for (String row : PAIRS.lines().toList()) {
      String[] words = row.split(" ", 3);
      for (FileFault first : FOLDER_FAULTS) {
        for (FileFault second : FOLDER_FAULTS) {
          copy(samples.current().resolve("n2"), data);
          apply(first, words[1], "n2");
          apply(second, words[2], "n2");
          found.append(outcome());
        }
      }
      found.append(row.substring(words[0].length())).append('\n');
    }
    assertThat(found.toString()).isEqualTo(PAIRS);
  }

  @Test
  void the_store_check_finds_what_keeps_a_single_node_from_starting() throws IOException {
    for (String pattern : List.of("state", "state/.*[.]log")) {
      copy(samples.current().resolve("single"), data);
      apply(FileFault.MISSING, pattern, "single");

      try (var directory = DataDirectory.open(data, ENGINES.tables())) {
        assertThat(StoreCheck.check(directory).damages().getFirst().what()).contains("missing");
      }
    }
  }

  @Test
  void an_old_snapshot_of_the_whole_directory_is_not_detected() throws IOException {
    copy(samples.older().resolve("n2"), data);

    assertThat(outcome()).isEqualTo('X');
  }

  @Test
  void a_log_truncated_after_the_marked_positions_is_not_detected() throws IOException {
    copy(samples.current().resolve("n2"), data);
    for (String unsynced : List.of("log/tables", "log/.*/synced", "state/.*[.]log")) {
      apply(FileFault.EMPTY, unsynced, "n2");
    }

    apply(FileFault.CUT_AT_RECORD, "log/.*/log_inprogress_.*", "n2");

    assertThat(outcome()).isEqualTo('X');
  }

  @Test
  void a_log_must_reach_the_checkpoint_unless_it_is_empty() throws IOException {
    copy(samples.current().resolve("n2"), data);
    // The sample's log can end with entries that are uncommitted, or that only Raft has applied.
    // Without the mark, the first start applies all others, and the second creates their
    // checkpoint.
    apply(FileFault.MISSING, "log/.*/synced", "n2");
    apply(FileFault.MISSING, "log/tables", "n2");
    assertThat(outcome()).isEqualTo('i');
    assertThat(outcome()).isEqualTo('i');

    apply(FileFault.CUT_AT_RECORD, "log/.*/log_inprogress_.*", "n2");
    assertThat(outcome()).isEqualTo('d');

    for (Path segment : find(data, "log/.*/log_.*")) {
      Files.delete(segment);
    }
    assertThat(outcome()).isEqualTo('i');
  }

  @Test
  void a_witness_does_not_vote_with_a_log_that_is_older_than_its_tables() throws IOException {
    copy(samples.current().resolve("n2"), data);
    apply(FileFault.OLDER_COPY, "log", "n2");
    apply(FileFault.OLDER_COPY, "checkpoints", "n2");

    apply(FileFault.MISSING, "checkpoints/.*/CURRENT", "n2");

    assertThat(outcome()).isEqualTo('d');
  }

  @Test
  void an_unreadable_membership_file_advises_checking_the_disk_instead_of_moving_the_data()
      throws IOException {
    copy(samples.current().resolve("n2"), data);

    apply(FileFault.UNREADABLE, "membership", "n2");

    assertThat(inspect().reason()).endsWith("check the disk and the permissions");
  }

  @Test
  void after_a_read_error_the_verdict_depends_on_verifying_the_table_files() throws IOException {
    copy(samples.current().resolve("n2"), data);
    new MembershipFiles(data).requestVerification();
    assertThat(outcome()).isEqualTo('i');
    assertThat(data.resolve("log/verify")).doesNotExist();

    new MembershipFiles(data).requestVerification();
    apply(FileFault.FLIPPED_BIT, "state/.*[.]sst", "n2");
    apply(FileFault.FLIPPED_BIT, "checkpoints/.*[.]sst", "n2");

    assertThat(outcome()).isEqualTo('w');
  }

  @Test
  void a_diverged_node_stays_a_witness_only_while_it_has_its_vote_file() throws IOException {
    var files = new MembershipFiles(copy(samples.current().resolve("n2"), data));
    files.write(requireNonNull(files.read()).in(Membership.Phase.DIFFERING));
    files.requestVerification();
    assertThat(outcome()).isEqualTo('w');

    apply(FileFault.MISSING, "log/.*/raft-meta", "n2");

    assertThat(outcome()).isEqualTo('d');
  }

  @Test
  void a_member_of_version_1_2_remembers_its_cluster_during_a_repair() throws IOException {
    var files = new MembershipFiles(copy(samples.current().resolve("n2"), data));
    Membership before = requireNonNull(files.read());
    files.deleteCopy();

    new NodeFiles(data, ENGINES).setDataAside();

    assertThat(DataInspection.inspect(data, ENGINES, false).membership())
        .isEqualTo(before.in(Membership.Phase.JOINING));
  }

  @Test
  void no_flipped_bit_changes_the_membership() throws IOException {
    var files = new MembershipFiles(copy(samples.current().resolve("n2"), data));
    Membership intact = files.read();
    for (Path file : find(data, "membership|log/cluster")) {
      byte[] bytes = Files.readAllBytes(file);
      for (int bit = 0; bit < 8 * bytes.length; bit++) {
        byte[] flipped = bytes.clone();
        flipped[bit / 8] ^= (byte) (1 << bit % 8);
        Files.write(file, flipped);
        assertThat(files.read()).as("bit %d of %s", bit, file).isEqualTo(intact);
      }
      Files.write(file, bytes);
    }
  }

  @Test
  void a_member_of_version_1_2_without_its_log_is_not_taken_for_a_single_node() throws IOException {
    new MembershipFiles(copy(samples.current().resolve("n2"), data)).deleteCopy();

    apply(FileFault.MISSING, "log", "n2");

    assertThat(outcome()).isEqualTo('u');
  }

  @Test
  void a_recovery_from_only_a_checkpoint_says_that_data_is_missing() throws IOException {
    for (String lost : List.of("log", "log/[^/]{36}")) {
      copy(samples.current().resolve("n2"), data);
      apply(FileFault.EMPTY, "state", "n2");
      apply(FileFault.MISSING, lost, "n2");

      assertThat(Recovery.run(data, null, Set.of(), ENGINES).notes())
          .singleElement()
          .asString()
          .startsWith("The log is");
    }
  }

  @Test
  void a_recovery_replaces_corrupt_tables_with_the_checkpoint_and_the_log() throws IOException {
    copy(samples.current().resolve("n2"), data);
    apply(FileFault.FLIPPED_BIT, "state/.*[.]sst", "n2");

    Recovery.run(data, null, Set.of(), ENGINES);

    try (Tables tables = ENGINES.openTables(data.resolve("state"))) {
      assertThat(countDocuments(tables)).isEqualTo(DOCUMENTS);
    }
  }

  @Test
  void a_recovery_without_intact_tables_changes_nothing() throws IOException {
    var files = new MembershipFiles(copy(samples.current().resolve("n2"), data));
    Membership before = files.read();
    apply(FileFault.FLIPPED_BIT, "state/.*[.]blob", "n2");
    apply(FileFault.FLIPPED_BIT, "checkpoints/.*[.]blob", "n2");

    assertThatThrownBy(() -> Recovery.run(data, null, Set.of(), ENGINES))
        .hasMessageContaining("Nothing was changed");

    assertThat(files.read()).isEqualTo(before);
  }

  @Test
  void a_recovery_names_the_members_that_the_configuration_omits() throws IOException {
    Membership membership = new MembershipFiles(copy(samples.current().resolve("n2"), data)).read();
    Map<String, InetSocketAddress> listed = requireNonNull(membership).roster().addresses();
    listed.remove("n3");

    var target = new Recovery.Target("n2", Roster.ofFounders(listed));

    assertThat(Recovery.run(data, target, Set.of(), ENGINES).omitted()).containsExactly("n3");
  }

  @Test
  void a_member_of_version_1_2_with_only_its_tables_is_mistaken_for_a_single_node()
      throws IOException {
    new MembershipFiles(copy(samples.current().resolve("n2"), data)).deleteCopy();

    apply(FileFault.MISSING, "log", "n2");
    apply(FileFault.MISSING, "checkpoints", "n2");

    assertThat(inspect()).isEqualTo(Verdict.intact(null, -1));
  }

  private interface Outcome {
    char get() throws IOException;
  }

  private void check(String rows, Path original) throws IOException {
    check(rows, original, this::outcome);
  }

  private void check(String rows, Path original, Outcome outcome) throws IOException {
    var found = new StringBuilder();
    for (String row : rows.lines().toList()) {
      String pattern = row.split(" ", 2)[1];
      for (FileFault fault : FileFault.values()) {
        found.append(outcome(fault, pattern, original, outcome));
      }
      found.append(' ').append(pattern).append('\n');
    }
    assertThat(found.toString()).isEqualTo(rows);
  }

  private char outcome(FileFault fault, String pattern, Path original, Outcome outcome)
      throws IOException {
    Path path = target(copy(original, data), pattern);
    if (!fault.appliesTo(path)) {
      return '-';
    }
    apply(fault, pattern, original.getFileName().toString());
    if (fault != FileFault.UNREADABLE) {
      return outcome.get();
    }
    Verdict first = inspect();
    Files.delete(path);
    copy(original.resolve(data.relativize(path)), path);
    assertThat(outcome.get()).as("after %s was unreadable", pattern).isEqualTo('i');
    return letter(first);
  }

  private void apply(FileFault fault, String pattern, String node) throws IOException {
    fault.apply(target(data, pattern), target(samples.older().resolve(node), pattern));
  }

  /// Returns the matching path with the longest name. Among the log's closed files, that is the
  /// newest file.
  private static Path target(Path root, String pattern) throws IOException {
    return find(root, pattern).stream()
        .sorted(Comparator.comparingInt(path -> path.toString().length()))
        .toList()
        .getLast();
  }

  private Verdict inspect() {
    return inspect(false);
  }

  private Verdict inspect(boolean hasExternalLog) {
    try (var _ = DataDirectory.open(data, ENGINES.tables())) {
      return DataInspection.inspect(data, ENGINES, hasExternalLog);
    } catch (IOException e) {
      return new Verdict(Verdict.Kind.UNUSABLE, null, -1, e.toString(), false);
    }
  }

  private static char letter(Verdict verdict) {
    return verdict.isReadError() ? 'e' : Character.toLowerCase(verdict.kind().name().charAt(0));
  }

  private char outcome() throws IOException {
    Verdict verdict = inspect();
    if (verdict.needsCopy() || verdict.kind() == Verdict.Kind.UNUSABLE) {
      return letter(verdict);
    }
    try {
      return countDocuments(verdict) == DOCUMENTS ? letter(verdict) : 'X';
    } catch (StoreException e) {
      assertThat(e.isDamage()).as(e.getMessage()).isTrue();
      return 's';
    }
  }

  private int countDocuments(Verdict verdict) throws IOException {
    Membership membership = verdict.membership();
    if (membership == null) {
      try (Tables tables = ENGINES.openTables(data.resolve("state"))) {
        return countDocuments(tables);
      }
    }
    assertThat(membership).isEqualTo(new MembershipFiles(samples.current().resolve("n2")).read());
    assertThat(new ClusterHints(data).readAddresses()).isIn(SampleDirectories.ADDRESSES, Map.of());
    var files = new NodeFiles(data, ENGINES);
    files.follow(verdict);
    try (EntryApplier entries = files.open(membership, Clock.SYSTEM);
        Tables tables = entries.nodeState.tables) {
      var log = ENGINES.consensus().stored(files.logFolder, membership.cluster());
      log.read(entries.last().index(), Long.MAX_VALUE, entries::replay);
      return countDocuments(tables);
    }
  }

  private static int countDocuments(Tables tables) {
    tables.verify();
    return Documents.kept(tables, StoreCluster.COLLECTION).size();
  }
}
