package io.relais.plugins.history;

import static java.util.Objects.requireNonNull;

import io.relais.storage.Backup;
import io.relais.storage.DataDirectory;
import io.relais.storage.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens the database when it is needed, and again after a failure. If DuckDB reports damage twice
/// in a row, this sets the file aside and begins a new one.
///
/// Owner: any thread. One thread at a time writes, while others read. Limits: [#SET_ASIDE_MAX]
/// damaged files.
final class HistoryFile implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryFile.class);
  private static final String NAME = "history.duckdb";
  private static final String LOG_NAME = NAME + ".wal";
  private static final String COPY = "copy";
  private static final String DAMAGED = "damaged-";
  private static final int SET_ASIDE_MAX = 3;
  private static final Pattern DAMAGE =
      Pattern.compile(
          "FATAL|INTERNAL|Serialization Error|[Cc]orrupt|not a valid DuckDB|replaying WAL|Could not read enough bytes");

  /// A new file would not help with these. "Previous" errors can come from a query.
  private static final Pattern NO_DAMAGE =
      Pattern.compile(
          "(?i)no space|quota|memory|allocate|pin block|permission|read-only|too many open|too large|version|previous fatal");

  interface Writing<T> {
    T write(Catalog catalog) throws SQLException;
  }

  interface Reading<T> {
    T read(Database database) throws SQLException;
  }

  final Path exports;
  final long memoryBytes;
  private final @Nullable Path folder;
  private final ReentrantLock writing = new ReentrantLock(true);
  private final ReentrantReadWriteLock using =
      new ReentrantReadWriteLock(); // closing excludes readers
  private final Set<Database> readers = ConcurrentHashMap.newKeySet();
  private volatile @Nullable Database database;
  private volatile @Nullable Catalog catalog;
  private int damages; // since the last points were written
  private boolean closed;

  /// @param folder null: everything stays in memory
  HistoryFile(@Nullable Path folder, long memoryBytes) {
    this.folder = folder;
    this.memoryBytes = memoryBytes;
    exports =
        folder == null
            ? Path.of(
                System.getProperty("java.io.tmpdir"),
                "relais-export-" + Long.toHexString(ThreadLocalRandom.current().nextLong()))
            : folder.resolve("export");
  }

  boolean exists() {
    return database != null || folder != null && Files.exists(folder.resolve(NAME));
  }

  /// Null if the database is not open.
  @Nullable Catalog current() {
    return catalog;
  }

  Catalog catalog() throws IOException {
    Catalog open = catalog;
    return open == null ? write(opened -> opened) : open;
  }

  <T> T write(Writing<T> work) throws IOException {
    writing.lock();
    try {
      return work.write(open());
    } catch (SQLException | RuntimeException e) {
      recover(e);
      throw new IOException(Database.problem(e), e);
    } finally {
      writing.unlock();
    }
  }

  /// Nothing is written until the reader returns. Queries go on, except on Windows: there, DuckDB
  /// denies everyone access to an open database, so it is closed meanwhile.
  void lend(Backup.Reader to) throws IOException {
    writing.lock();
    try {
      boolean mustClose = folder != null && database != null && !PrivateFiles.isPosix(folder);
      if (mustClose) {
        closeCatalog();
        closeDatabase(); // if the reader fails, the next write or query opens it again
      }
      to.read(folder == null ? List.of() : files(folder));
      if (mustClose) {
        var unused = catalog();
      }
    } finally {
      writing.unlock();
    }
  }

  /// The database, and then its log, if they exist.
  private static List<Path> files(Path in) {
    return Stream.of(NAME, LOG_NAME).map(in::resolve).filter(Files::exists).toList();
  }

  /// An empty folder for [#replaceByCopy].
  Path beginCopy() throws IOException {
    Path copy = requireNonNull(folder).resolve(COPY);
    PrivateFiles.createFolder(folder);
    DataDirectory.delete(copy);
    PrivateFiles.createFolder(copy);
    return copy;
  }

  /// Continues with the files that another node has lent. After a crash, it has either its own
  /// database or the other one.
  void replaceByCopy() throws IOException {
    Path copy = requireNonNull(folder).resolve(COPY);
    try (Database other = Database.open(copy.resolve(NAME), exports, memoryBytes)) {
      other.run("CHECKPOINT"); // so that it is one file
    } catch (SQLException e) {
      throw new IOException("The copy cannot be read: " + Database.problem(e), e);
    }
    PrivateFiles.syncAll(copy);
    writing.lock();
    try {
      closeCatalog();
      closeDatabase(); // which empties its log
      Files.deleteIfExists(folder.resolve(LOG_NAME));
      PrivateFiles.sync(folder);
      Files.move(copy.resolve(NAME), folder.resolve(NAME), StandardCopyOption.ATOMIC_MOVE);
      PrivateFiles.sync(folder);
      var unused = catalog();
    } finally {
      writing.unlock();
    }
  }

  void deleteCopy() throws IOException {
    DataDirectory.delete(requireNonNull(folder).resolve(COPY));
  }

  /// Call this within [#write] after points were stored.
  void onWritten() {
    damages = 0;
  }

  private Catalog open() throws IOException, SQLException {
    if (closed) {
      throw new IOException("The node is stopping");
    }
    Database root = database;
    if (root == null) {
      if (folder != null && !Files.isDirectory(folder)) {
        PrivateFiles.createFolder(folder);
      }
      root = Database.open(folder == null ? null : folder.resolve(NAME), exports, memoryBytes);
      database = root;
    }
    Catalog open = catalog;
    if (open == null) {
      open = Catalog.open(root.another());
      catalog = open;
    }
    return open;
  }

  private void recover(Exception failure) throws IOException {
    String message = Database.problem(failure);
    closeCatalog();
    if (!DAMAGE.matcher(message).find()) {
      return;
    }
    closeDatabase();
    if (folder != null
        && !NO_DAMAGE.matcher(message.replace(folder.toString(), "")).find()
        && ++damages >= 2
        && damaged().size() < SET_ASIDE_MAX) {
      Path aside = Files.createDirectory(folder.resolve(DAMAGED + System.currentTimeMillis()));
      // The log goes first, so that a new file never meets an old log.
      for (Path file : list(folder, NAME).reversed()) {
        Files.move(file, aside.resolve(file.getFileName()));
      }
      damages = 0;
      LOG.error(
          "The history is damaged and begins again. Its files are now in {}: {}", aside, message);
    }
  }

  /// Reads in a transaction of its own.
  <T> T read(Reading<T> work) throws IOException, SQLException {
    try {
      return readOpen(work);
    } catch (SQLException e) {
      if (DAMAGE.matcher(Database.problem(e)).find()) {
        write(Catalog::check); // fails, and so recovers, if the database has stopped working
      }
      throw e;
    }
  }

  private <T> T readOpen(Reading<T> work) throws IOException, SQLException {
    using.readLock().lock();
    try {
      Database root = database;
      if (root == null) {
        throw new IOException("The history is being opened again after a failure; try again");
      }
      Database own = root.another();
      try (own) {
        readers.add(own);
        own.run("BEGIN TRANSACTION READ ONLY");
        return work.read(own);
      } finally {
        readers.remove(own);
      }
    } finally {
      using.readLock().unlock();
    }
  }

  /// The folders with files that were set aside.
  List<Path> damaged() throws IOException {
    return folder == null ? List.of() : list(folder, DAMAGED);
  }

  static List<Path> list(Path in, String prefix) throws IOException {
    if (!Files.isDirectory(in)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(in)) {
      return files
          .filter(file -> file.getFileName().toString().startsWith(prefix))
          .sorted()
          .toList();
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

  @Override
  public void close() {
    writing.lock();
    try {
      closed = true;
      closeCatalog();
      closeDatabase();
    } finally {
      writing.unlock();
    }
  }
}
