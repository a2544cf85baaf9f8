package io.relais.plugins.history.file;

import static java.util.Objects.requireNonNull;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.duckdb.Failures;
import io.relais.plugins.history.retention.RetentionClock;
import io.relais.plugins.history.write.Catalog;
import io.relais.storage.Backup;
import io.relais.storage.DataDirectory;
import io.relais.storage.FolderChanges;
import io.relais.storage.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens the database on demand, and reopens it after a failure. If proven damage prevents the
/// database from opening or stops it from working twice in a row, this class sets the file aside
/// and creates a new one. A single unreadable block is only reported, because all other data is
/// still usable.
///
/// Owner: any thread. One thread at a time writes, while others read.
public final class HistoryFile implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryFile.class);
  static final String NAME = "history.duckdb";
  static final String LOG_NAME = NAME + ".wal";
  private static final String COPY = "copy";
  private static final Duration WAIT_FOR_QUERIES = Duration.ofSeconds(5);

  public interface Writing<T> {
    T write(Catalog catalog) throws IOException, SQLException;
  }

  public interface Reading<T> {
    T read(Database database) throws SQLException;
  }

  public final Path exports;
  public final long memoryBytes;
  public final DamageRecords damageRecords;
  private final @Nullable Path folder;
  private final @Nullable FolderChanges folderChanges;
  private final RetentionClock clock;
  private final ReentrantLock writing = new ReentrantLock(true);
  private final ReentrantReadWriteLock using =
      new ReentrantReadWriteLock(); // readers take the read lock, and closing takes the write lock
  private final Set<Database> readers = ConcurrentHashMap.newKeySet();
  private volatile @Nullable Database database;
  private volatile @Nullable Catalog catalog;
  // the number of failures that prove a damaged file, since the last successful write of points
  private int damages;
  // The folder with a copy of the damaged WAL, if the WAL was found damaged when the database was
  // opened.
  private @Nullable Path recoveredLog;
  private volatile BooleanSupplier keepsOldFormat = () -> false;
  private boolean isClockRestored;
  private boolean closed;

  /// @param folder the history's folder, or null to keep everything in memory
  public HistoryFile(@Nullable Path folder, long memoryBytes, RetentionClock clock) {
    this.clock = clock;
    this.folder = folder;
    this.folderChanges =
        folder == null
            ? null
            : new FolderChanges(folder, () -> TimeUnit.MILLISECONDS.toNanos(clock.steadyMillis()));
    this.damageRecords = new DamageRecords(folder);
    this.memoryBytes = memoryBytes;
    exports =
        folder == null
            ? Path.of(
                System.getProperty("java.io.tmpdir"),
                "relais-export-" + Long.toHexString(ThreadLocalRandom.current().nextLong()))
            : folder.resolve("export");
  }

  public void keepOldFormatWhile(BooleanSupplier condition) {
    keepsOldFormat = condition;
  }

  /// A file that cannot be reached counts as existing, so that reading it fails instead of finding
  /// no points.
  public boolean exists() {
    return database != null || folder != null && !Files.notExists(folder.resolve(NAME));
  }

  public boolean isOnDisk() {
    return folder != null;
  }

  /// Returns the size of the database file and its WAL.
  public long bytes() {
    return folder == null
        ? 0
        : files(folder).stream().mapToLong(file -> file.toFile().length()).sum();
  }

  public boolean isOpen() {
    return database != null;
  }

  /// Returns the catalog, or null if the database is not open.
  public @Nullable Catalog current() {
    return catalog;
  }

  public Catalog catalog() throws IOException {
    Catalog open = catalog;
    return open == null ? write(opened -> opened) : open;
  }

  public <T> T write(Writing<T> work) throws IOException {
    boolean isOpen = false;
    writing.lock();
    try {
      Catalog open = open();
      isOpen = true;
      clock.update();
      T result = work.write(open);
      syncFolderIfChanged();
      return result;
    } catch (SQLException | RuntimeException e) {
      recover(e, isOpen);
      throw new IOException(Database.problem(e), e);
    } finally {
      writing.unlock();
    }
  }

  /// Syncs the database's folder if files were created or removed in it. After each checkpoint,
  /// DuckDB creates a new WAL and fsyncs the file, but not its folder. A power failure could
  /// otherwise lose the WAL, including points whose messages the store has already deleted.
  private void syncFolderIfChanged() throws IOException {
    if (folderChanges != null) {
      folderChanges.ifChanged(() -> PrivateFiles.sync(requireNonNull(folder)));
    }
  }

  /// Lets a backup read the database files. Nothing is written until the reader returns. Queries
  /// keep running, except on Windows, where DuckDB denies all other access to an open database, so
  /// the database is closed during the backup.
  public void lend(Backup.Reader to) throws IOException {
    writing.lock();
    try {
      if (folder != null && database != null && Files.notExists(folder.resolve(NAME))) {
        throw new IOException(
            folder.resolve(NAME) + " was moved or deleted while the node was running");
      }
      boolean mustClose = folder != null && database != null && !PrivateFiles.isPosix(folder);
      if (mustClose) {
        closeCatalog();
        closeDatabase(); // if the backup fails, the next write or query reopens the database
      }
      to.read(folder == null ? List.of() : files(folder));
      if (mustClose) {
        var unused = catalog();
      }
    } finally {
      writing.unlock();
    }
  }

  /// Returns the database file followed by its WAL, omitting files that do not exist.
  private static List<Path> files(Path in) {
    return Stream.of(NAME, LOG_NAME)
        .map(in::resolve)
        .filter(file -> !Files.notExists(file))
        .toList();
  }

  /// Creates an empty folder for the files that [#replaceByCopy] will use.
  public Path beginCopy() throws IOException {
    Path copy = requireNonNull(folder).resolve(COPY);
    PrivateFiles.createFolder(folder);
    DataDirectory.delete(copy);
    PrivateFiles.createFolder(copy);
    return copy;
  }

  /// Replaces the database with the files that were copied from another node. The switch is atomic:
  /// after a crash, this node has either its own database or the copy.
  public void replaceByCopy() throws IOException {
    Path copy = requireNonNull(folder).resolve(COPY);
    try (Database other = Database.open(copy.resolve(NAME), List.of(), memoryBytes)) {
      other.run("CHECKPOINT"); // merges the WAL into the database file
    } catch (SQLException e) {
      throw new IOException("The copy cannot be read: " + Database.problem(e), e);
    }
    PrivateFiles.syncAll(copy);
    writing.lock();
    try {
      isClockRestored = false;
      switchTo(copy);
    } finally {
      writing.unlock();
    }
  }

  private void switchTo(Path copy) throws IOException {
    closeCatalog();
    closeDatabase(); // closing empties the WAL
    Files.deleteIfExists(requireNonNull(folder).resolve(LOG_NAME));
    PrivateFiles.sync(folder);
    PrivateFiles.move(copy.resolve(NAME), folder.resolve(NAME));
    damageRecords.onNewFile();
    PrivateFiles.sync(folder);
    var unused = catalog();
  }

  /// Replaces the database with a copy that has no free blocks. Must be called at the end of a
  /// [#write].
  ///
  /// @return false if the database was not replaced, because running queries did not finish in time
  public boolean compact(Catalog open) throws IOException, SQLException {
    long bytes = Files.size(requireNonNull(folder).resolve(NAME));
    try {
      Path copy = beginCopy();
      Compaction.copy(open.database, copy.resolve(NAME));
      PrivateFiles.syncAll(copy);
      if (!using.writeLock().tryLock(WAIT_FOR_QUERIES.toMillis(), TimeUnit.MILLISECONDS)) {
        return false;
      }
      try {
        switchTo(copy);
      } finally {
        using.writeLock().unlock();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } finally {
      deleteCopy();
    }
    LOG.info(
        "Compacted the history from {} MiB to {} MiB",
        bytes >> 20,
        Files.size(folder.resolve(NAME)) >> 20);
    return true;
  }

  /// Runs a checkpoint while no query takes memory. Must be called within a [#write].
  ///
  /// @return false if running queries did not finish in time
  boolean checkpointWithoutQueries(Database open) throws SQLException {
    try {
      if (!using.writeLock().tryLock(WAIT_FOR_QUERIES.toMillis(), TimeUnit.MILLISECONDS)) {
        return false;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
    try {
      open.run("CHECKPOINT");
      return true;
    } finally {
      using.writeLock().unlock();
    }
  }

  public void deleteCopy() throws IOException {
    DataDirectory.delete(requireNonNull(folder).resolve(COPY));
  }

  /// Call this within [#write] if committed points turn out to be missing from the database. If a
  /// damaged WAL was found when the database was opened, its saved copy is marked as the cause of
  /// the loss.
  public void onLostPoints() throws IOException {
    if (recoveredLog != null) {
      LogRecovery.markAsLoss(recoveredLog);
      recoveredLog = null;
    }
  }

  /// Resets the count of failures that prove damage. Call this within [#write] after points were
  /// stored.
  public void onWritten() {
    damages = 0;
  }

  private Catalog open() throws IOException, SQLException {
    if (closed) {
      throw new IOException("The node is stopping");
    }
    Database root = database;
    if (root == null) {
      LogRecovery.Opened opened = openDatabase();
      recoveredLog = opened.copy();
      root = opened.database();
      database = root;
    }
    Catalog open = catalog;
    if (open != null && open.hasOldFormat && !keepsOldFormat.getAsBoolean()) {
      closeCatalog();
      open = null;
    }
    if (open == null) {
      open = Catalog.open(root.another(), keepsOldFormat.getAsBoolean());
      catalog = open;
    }
    if (!isClockRestored) {
      clock.restore(open.database);
      isClockRestored = true;
    }
    return open;
  }

  private LogRecovery.Opened openDatabase() throws IOException, SQLException {
    if (folder == null) {
      return new LogRecovery.Opened(Database.open(null, List.of(exports), memoryBytes), null);
    }
    if (!Files.isDirectory(folder)) {
      PrivateFiles.createFolder(folder);
    }
    Path log = folder.resolve(LOG_NAME);
    if (!Files.notExists(log) && !Files.isReadable(log)) { // DuckDB would open without it
      throw new IOException(log + " cannot be read; check the disk and the permissions");
    }
    List<Path> reachable = List.of(exports, folder.resolve(COPY));
    return LogRecovery.open(
        () -> Database.open(folder.resolve(NAME), reachable, memoryBytes), log, clock.wallMillis());
  }

  /// @param wasOpen whether the failure came after the database was opened
  private void recover(Exception failure, boolean wasOpen) throws IOException {
    String message = Database.problem(failure);
    closeCatalog();
    if (wasOpen && Failures.isUnreadableBlock(message)) {
      damageRecords.onUnreadableBlock(message);
      return;
    }
    if (!Failures.mayHaveStopped(message)) {
      return;
    }
    closeDatabase();
    if (Failures.provesDamage(message, folder)
        && ++damages >= 2
        && damageRecords.setAside(message, clock.wallMillis())) {
      damages = 0;
    }
  }

  /// Runs the work in its own read-only transaction.
  public <T> T read(Reading<T> work) throws IOException, SQLException {
    try {
      return readOpen(work);
    } catch (SQLException e) {
      String problem = Database.problem(e);
      if (Failures.isUnreadableBlock(problem)) {
        damageRecords.onUnreadableBlock(problem);
      }
      if (Failures.mayHaveStopped(problem)) {
        // Try a write. If the database has stopped working, the write fails and triggers recovery.
        write(Catalog::check);
      }
      throw e;
    }
  }

  private <T> T readOpen(Reading<T> work) throws IOException, SQLException {
    using.readLock().lock();
    try {
      Database root = database;
      if (root == null) {
        throw new IOException("The history is being reopened after a failure; try again");
      }
      Database connection = root.another();
      try (connection) {
        readers.add(connection);
        connection.run("BEGIN TRANSACTION READ ONLY");
        return work.read(connection);
      } finally {
        readers.remove(connection);
      }
    } finally {
      using.readLock().unlock();
    }
  }

  private void closeCatalog() {
    Catalog open = catalog;
    catalog = null;
    if (open != null) {
      open.close();
    }
  }

  private void closeDatabase() {
    Database root = database;
    database = null;
    readers.forEach(Database::cancel);
    using.writeLock().lock();
    try {
      if (root != null) {
        root.close();
      }
    } finally {
      using.writeLock().unlock();
    }
  }

  private void storeClock() {
    Catalog open = catalog;
    try {
      if (open != null) {
        clock.update();
        clock.store(open.database);
      }
    } catch (SQLException e) {
      LOG.warn("The history could not store the time: {}", Database.problem(e));
    }
  }

  @Override
  public void close() {
    writing.lock();
    try {
      closed = true;
      storeClock();
      closeCatalog();
      closeDatabase();
    } finally {
      writing.unlock();
    }
  }
}
