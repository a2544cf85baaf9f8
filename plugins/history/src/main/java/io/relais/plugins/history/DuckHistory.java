package io.relais.plugins.history;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.duckdb.Failures;
import io.relais.plugins.history.file.Compaction;
import io.relais.plugins.history.file.HistoryFile;
import io.relais.plugins.history.file.MemoryUse;
import io.relais.plugins.history.file.SizeLog;
import io.relais.plugins.history.query.DuckQueries;
import io.relais.plugins.history.retention.RetentionClock;
import io.relais.plugins.history.retention.RetentionPolicy;
import io.relais.plugins.history.table.CardinalityBudget;
import io.relais.plugins.history.write.Catalog;
import io.relais.plugins.history.write.DatabaseWriteCheck;
import io.relais.plugins.history.write.Deleter;
import io.relais.plugins.history.write.Maintenance;
import io.relais.plugins.history.write.MeasurementWriter;
import io.relais.plugins.history.write.Overwrite;
import io.relais.rules.history.Corrections;
import io.relais.rules.history.Coverage;
import io.relais.rules.history.Damage;
import io.relais.rules.history.Deletion;
import io.relais.rules.history.Growth;
import io.relais.rules.history.History;
import io.relais.rules.history.PendingDeletion;
import io.relais.rules.history.Series;
import io.relais.rules.history.Snapshot;
import io.relais.rules.history.WriteCheck;
import io.relais.rules.rule.Rule;
import io.relais.spi.Batch;
import io.relais.storage.Backup;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The history, stored in DuckDB. The DuckDB library is loaded only when it is needed.
///
/// Owner: see [History]. Limits: [HistorySettings]. The history stops writing before the disk is so
/// full that the broker refuses messages.
public final class DuckHistory implements History, Corrections {
  private static final long SPARE_BYTES_MIN = 128 << 20;

  /// How much of [#SPARE_BYTES_MIN] the history's own backlog may occupy. A full backlog leaves a
  /// fifth of the space free.
  private static final long BACKLOG_BYTES_MAX = SPARE_BYTES_MIN / 5 * 4;

  /// @param retentions the retention policies, by rule name
  private record Current(
      HistorySettings limits, Map<String, RetentionPolicy> retentions, Set<String> withOwnTimes) {}

  private final HistoryFile file;
  private final DuckQueries queries;
  private final LongSupplier spareBytes;
  private volatile LongSupplier backlogBytes = () -> 0;
  private final long heapBytes;
  private final RetentionClock clock;
  private final Maintenance maintenance;
  private final Compaction compaction = new Compaction();
  private final MemoryUse memory;
  private final SizeLog sizes = new SizeLog();
  private volatile Current settings;
  private volatile Set<String> smallRules = Set.of();

  /// @param folder the history's folder, or null to keep everything in memory
  /// @param spareBytes supplies the disk space that is still available
  public DuckHistory(
      @Nullable Path folder, HistorySettings limits, LongSupplier spareBytes, long heapBytes) {
    this(
        folder,
        limits,
        spareBytes,
        heapBytes,
        new RetentionClock(System::currentTimeMillis, () -> System.nanoTime() / 1_000_000));
  }

  DuckHistory(
      @Nullable Path folder,
      HistorySettings limits,
      LongSupplier spareBytes,
      long heapBytes,
      RetentionClock clock) {
    this.heapBytes = heapBytes;
    this.file =
        new HistoryFile(
            folder == null ? null : folder.toAbsolutePath().normalize(),
            limits.memoryBytes(),
            clock);
    this.memory = new MemoryUse(file);
    this.spareBytes = spareBytes;
    this.clock = clock;
    this.maintenance = new Maintenance(clock, () -> folder == null ? 0 : sortBytesMax());
    this.settings = new Current(limits, Map.of(), Set.of());
    this.queries =
        new DuckQueries(
            file,
            () -> settings.limits.queryTimeout(),
            spareBytes,
            clock::wallMillis,
            this::hasOwnTimes);
  }

  @Override
  public void change(History.Settings next, List<Rule> rules) {
    var limits = (HistorySettings) next;
    Map<String, RetentionPolicy> retentions = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    Set<String> withOwnTimes = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    for (Rule rule : rules) {
      if (rule.isDatabase() || rule.timeField() != null) {
        withOwnTimes.add(rule.name());
      }
      long points = Objects.requireNonNullElse(rule.retention(), limits.retention()).toMillis();
      long summaries = rule.summaryRetention() == null ? 0 : rule.summaryRetention().toMillis();
      retentions.put(
          rule.name(),
          new RetentionPolicy(
              points, Math.max(points, summaries), rule.layout().hasReadings(), rule.isDatabase()));
    }
    settings = new Current(limits, retentions, withOwnTimes);
  }

  @Override
  public boolean hasOwnTimes(String measurement) {
    Catalog catalog = file.current();
    MeasurementWriter writer = catalog == null ? null : catalog.find(measurement);
    return settings.withOwnTimes.contains(measurement)
        || (writer != null && writer.measurement.hasOwnTimes);
  }

  @Override
  public DuckQueries queries() {
    return queries;
  }

  @Override
  public <T> Optional<T> read(Function<Snapshot, T> query) throws IOException {
    return file.exists()
        ? Optional.of(queries.inSnapshot(this::isDatabase, query))
        : Optional.empty();
  }

  private boolean isDatabase(String rule) {
    RetentionPolicy policy = settings.retentions.get(rule);
    return policy != null && policy.isDatabase();
  }

  @Override
  public WriteCheck checkWrite(String database, boolean allowsMixedTypes) throws IOException {
    Catalog catalog = file.catalog();
    MeasurementWriter writer = catalog.find(database);
    return new DatabaseWriteCheck(
        writer == null ? null : writer.measurement,
        () ->
            writer == null
                ? room(catalog, settings).withGuaranteedShare(false)
                : room(catalog, settings).lendTo(writer.measurement),
        allowsMixedTypes);
  }

  @Override
  public long keptMillis(String rule) {
    RetentionPolicy policy = settings.retentions.get(rule);
    return policy == null ? 0 : policy.summaryMillis();
  }

  @Override
  public long keptPointsMillis(String rule) {
    RetentionPolicy policy = settings.retentions.get(rule);
    return policy == null ? 0 : policy.pointMillis();
  }

  @Override
  public boolean isUsed() {
    return !settings.retentions.isEmpty() || file.exists();
  }

  @Override
  public List<Path> damaged() throws IOException {
    return file.damageRecords.damaged();
  }

  @Override
  public List<Damage> damages() throws IOException {
    return file.damageRecords.all();
  }

  @Override
  public void keepOldFormatWhile(BooleanSupplier condition) {
    file.keepOldFormatWhile(condition);
  }

  @Override
  public void setBacklogBytes(LongSupplier bytes) {
    backlogBytes = bytes;
  }

  @Override
  public Coverage coverage() throws IOException {
    if (!file.exists()) {
      return Coverage.NONE;
    }
    var unused = file.catalog(); // opens the database
    try {
      return file.read(Catalog::coverage);
    } catch (SQLException e) {
      throw new IOException(Database.problem(e), e);
    }
  }

  @Override
  public void lend(Backup.Reader to) throws IOException {
    file.lend(to);
  }

  @Override
  public void replace(Download download) throws IOException {
    try {
      download.into(file.beginCopy());
      file.replaceByCopy();
    } finally {
      file.deleteCopy();
    }
  }

  @Override
  public boolean hasRoomFor(long bytes) {
    return spareBytes.getAsLong() - bytes >= SPARE_BYTES_MIN;
  }

  @Override
  public @Nullable Growth growth() {
    if (!file.isOnDisk() || !isUsed()) {
      return null;
    }
    long longestMillis =
        settings.retentions.values().stream()
            .mapToLong(RetentionPolicy::summaryMillis)
            .max()
            .orElse(0);
    return sizes.growth(
        file.bytes(),
        Math.max(0, spareBytes.getAsLong() - SPARE_BYTES_MIN),
        Duration.ofMillis(longestMillis));
  }

  @Override
  public double memoryShare() {
    return memory.share();
  }

  @Override
  public long offset(String measurement, long stream) throws IOException {
    return file.write(catalog -> catalog.offset(measurement, stream));
  }

  @Override
  public void expectSmall(Set<String> rules) {
    smallRules = rules;
  }

  @Override
  public boolean hasSeries(String measurement, SortedMap<String, String> tags) {
    Catalog catalog = file.current();
    MeasurementWriter writer = catalog == null ? null : catalog.find(measurement);
    return writer != null && writer.measurement.series.containsKey(Series.key(tags));
  }

  @Override
  public void write(Batch batch, Rejections rejections) throws IOException {
    write(List.of(new History.Write(batch, rejections)));
  }

  @Override
  public void write(List<History.Write> all) throws IOException {
    // A batch without points only records an offset, such as that of a deletion.
    if (all.stream().anyMatch(write -> !write.batch().points().isEmpty())) {
      requireSpace();
    }
    Current now = settings;
    file.write(
        catalog -> {
          CardinalityBudget room = room(catalog, now);
          List<MeasurementWriter.Admitted> admitted = new ArrayList<>();
          for (History.Write write : all) {
            MeasurementWriter.Admitted rows = admit(catalog, now, room, write);
            if (rows != null) {
              admitted.add(rows.writer().withoutRepeats(rows, write.rejections()));
            }
          }
          catalog.store(admitted);
          file.onWritten();
          onWritten(catalog);
          return true;
        });
  }

  @Override
  public void reportLoss(Batch emptyBatch) throws IOException {
    file.write(
        unused -> {
          file.onLostPoints();
          return true;
        });
    write(emptyBatch, (count, reason) -> {});
  }

  private void onWritten(Catalog catalog) throws SQLException {
    maintenance.onWritten();
    if (!file.isOnDisk()) {
      memory.measure(catalog.database);
    }
  }

  private void requireSpace() throws IOException {
    memory.requireRoom();
    long missingBytes = SPARE_BYTES_MIN - Math.max(0, spareBytes.getAsLong());
    if (missingBytes > 0 && missingBytes > Math.min(BACKLOG_BYTES_MAX, backlogBytes.getAsLong())) {
      throw new IOException(
          "The disk is nearly full; the history resumes when "
              + (SPARE_BYTES_MIN >> 20)
              + " MiB are free beyond limits.disk-reserve-bytes");
    }
  }

  /// A sort leaves half of the memory to queries, and needs disk space for a copy of its rows.
  private long sortBytesMax() {
    return hasRoomFor(file.memoryBytes) ? file.memoryBytes / 2 : 0;
  }

  private CardinalityBudget room(Catalog catalog, Current now) {
    return catalog.room(now.limits.series(), file.memoryBytes, heapBytes / 8);
  }

  /// @return null if the data rule that produced the batch was just deleted
  private MeasurementWriter.@Nullable Admitted admit(
      Catalog catalog, Current now, CardinalityBudget room, History.Write write)
      throws SQLException {
    String name = write.batch().measurement();
    RetentionPolicy retention = now.retentions.get(name);
    if (retention == null) {
      return null;
    }
    MeasurementWriter writer =
        catalog.findOrCreate(name, retention.pointMillis(), smallRules.contains(name));
    writer.setRetention(retention, clock);
    MeasurementWriter.Admitted admitted =
        writer.admit(write.batch(), clock, room.lendTo(writer.measurement), write.rejections());
    room.take(writer.measurement);
    return admitted;
  }

  // ---- corrections

  @Override
  public Corrections corrections() {
    return this;
  }

  @Override
  public Deletion.Extent preview(String measurement, Deletion deletion) throws IOException {
    return queries.preview(measurement, deletion);
  }

  @Override
  public void delete(String measurement, Deletion deletion) throws IOException {
    var unused =
        queries.change(
            catalog -> {
              MeasurementWriter writer = currentFormat(catalog).find(measurement);
              if (writer != null) {
                new Deleter(catalog.database, writer).delete(deletion);
              }
              return true;
            });
  }

  @Override
  public void overwrite(Batch batch, Rejections rejections) throws IOException {
    requireSpace();
    Current now = settings;
    file.write(
        catalog -> {
          MeasurementWriter.Admitted admitted =
              admit(
                  currentFormat(catalog),
                  now,
                  room(catalog, now),
                  new History.Write(batch, rejections));
          if (admitted != null && !new Overwrite(catalog.database, admitted).run(rejections)) {
            rejections.add(
                admitted.rows().size(),
                "Too many stored points with matching timestamps would have to be replaced; delete that"
                    + " range, and import again");
          }
          onWritten(catalog);
          return true;
        });
  }

  /// Returns the catalog, or fails if the database still has the format of version 1.1.0, which
  /// does not support deleting or replacing values. The thread that writes to the database then
  /// retries, and succeeds once this node knows that the rolling upgrade is finalized.
  private static Catalog currentFormat(Catalog catalog) throws SQLException {
    if (catalog.hasOldFormat) {
      throw new SQLException("The history accepts corrections only after the upgrade is finalized");
    }
    return catalog;
  }

  // ---- retention

  @Override
  public List<PendingDeletion> knownPendingDeletions() {
    Catalog catalog = file.current();
    return catalog == null
        ? List.of()
        : catalog.writers().values().stream()
            .flatMap(writer -> Stream.ofNullable(writer.expiry.knownPending()))
            .toList();
  }

  @Override
  public List<PendingDeletion> pendingDeletions() throws IOException {
    // Recount the expired data whose deletion is delayed only if the counts are outdated. A recount
    // needs the write lock, which a backup can hold for minutes.
    Catalog catalog = file.current();
    Map<String, RetentionPolicy> retentions = settings.retentions;
    if (catalog == null
        || !catalog.writers().values().stream()
            .allMatch(
                writer -> writer.expiry.hasCounted(retentions.get(writer.measurement.name())))) {
      changeRetention(unused -> {});
    }
    return knownPendingDeletions();
  }

  @Override
  public void applyRetention(@Nullable String measurement) throws IOException {
    changeRetention(
        writer -> {
          if (measurement == null || measurement.equalsIgnoreCase(writer.measurement.name())) {
            writer.retention.endHold();
          }
        });
  }

  @Override
  public void trustClock() throws IOException {
    changeRetention(unused -> clock.trustSystemClock());
  }

  private interface RetentionChange {
    void apply(MeasurementWriter writer) throws SQLException;
  }

  /// For each measurement, sets the retention period of its data rule and applies the change. Then
  /// recounts the expired data whose deletion is still delayed.
  private void changeRetention(RetentionChange change) throws IOException {
    if (!file.exists()) {
      return;
    }
    var unused =
        queries.change(
            catalog -> {
              for (MeasurementWriter writer : catalog.writers().values()) {
                RetentionPolicy ofRule = settings.retentions.get(writer.measurement.name());
                if (ofRule != null) {
                  writer.setRetention(ofRule, clock);
                }
                change.apply(writer);
                writer.expiry.countPending(clock);
              }
              return true;
            });
  }

  @Override
  public void maintain() throws IOException {
    var unused = maintainOnce();
  }

  /// Runs one round of maintenance.
  ///
  /// @return true if there is nothing more to do
  boolean maintainOnce() throws IOException {
    if (!isUsed()) {
      return true;
    }
    try {
      return file.write(this::maintain);
    } catch (IOException e) {
      if (file.isOpen() && Failures.isUnreadableBlock(String.valueOf(e.getMessage()))) {
        // Not a failure: an unreadable block has its own alarm, and new points can still be
        // written.
        return false;
      }
      throw e;
    }
  }

  private boolean maintain(Catalog catalog) throws IOException, SQLException {
    clock.storeIfDue(catalog.database);
    if (file.isOnDisk()) {
      sizes.update(catalog.database, clock.millis(), file::bytes);
    }
    boolean isIdle;
    try {
      Current current = settings;
      isIdle = maintenance.turn(catalog, current.retentions, current.limits.retention().toMillis());
    } catch (SQLException e) {
      if (Failures.isUnreadableBlock(Database.problem(e))) {
        maintenance.onDamage();
      }
      throw e;
    }
    long now = clock.steadyMillis();
    if (isIdle && !file.isOnDisk()) {
      memory.maintain(catalog.database, now);
    } else if (isIdle
        && compaction.isDue(catalog.database, spareBytes.getAsLong(), now)
        && !file.compact(catalog)) {
      compaction.tryAgainLater(now);
    }
    return isIdle;
  }

  @Override
  public void close() {
    queries.close();
    file.close();
  }
}
