package io.relais.storage;

import io.relais.storage.table.StoreException;
import io.relais.storage.table.TableEngine;
import io.relais.storage.table.Tables;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The data directory of a node. While it is open, no other process can use it. It contains the
/// `lock` and `format` files, and the key-value store in the `state` folder. Only the user who owns
/// the directory can read it, or a group that this user has chosen.
///
/// Owner: the caller that opened it, which must close it after closing the key-value store.
public final class DataDirectory implements AutoCloseable {
  /// The version of the data on disk, see docs/store.md.
  public static final int FORMAT = 11;

  /// The content of the `format` file while migrated tables replace the old tables. Earlier
  /// versions of Relais do not know this content, so they refuse to open the half-replaced
  /// directory.
  private static final String REPLACING = "relais store format 1, being replaced by format 5\n";

  private static final int FORMAT_BYTES_MAX = 200;
  private static final String LOCK = "lock";

  /// The offset at which the locked region of the lock file starts. The file begins with the
  /// owner's process ID, which stays outside the region because on Windows other processes cannot
  /// read locked bytes. Earlier versions of Relais lock the whole file, so their lock still
  /// conflicts with this one.
  private static final long LOCKED_FROM = 64;

  /// The folder in which an import builds the key-value store.
  private static final String IMPORTING = "state.importing";

  /// A folder that a newly created file system already contains.
  private static final String LOST_AND_FOUND = "lost+found";

  /// The folder in which a backup is created.
  public static final String BACKUP = "backup";

  /// The folder of the history.
  public static final String HISTORY = "history";

  /// The file with the certificate from an ACME CA, and its private key.
  public static final String ACME = "acme.pem";

  /// The file with the keys that encrypt stored secrets.
  public static final String SECRET_KEY = "secret.key";

  /// The marker file of a data directory that is a copy of another installation. A node that finds
  /// this file must not connect to other systems.
  public static final String ISOLATED = "isolated";

  /// The folder to which a cluster member's data is moved during a repair. It is kept until the
  /// member has a verified copy from another node.
  public static final String BEFORE_REPAIR = "before-repair";

  /// The file with the last known IP addresses of the cluster members.
  public static final String ADDRESSES = "addresses";

  /// The file with a second copy of this node's cluster ID and member list. The first copy is in
  /// the `log` folder, which a repair moves away.
  public static final String MEMBERSHIP = "membership";

  /// The file in which a stopping node notes how many events its webhooks have lost.
  public static final String LOST_EVENTS = "lost-events";

  /// The names of the node's own files, as regular expressions.
  private static final List<String> OWN_FILE_PATTERNS =
      List.of(
          LOCK,
          Pattern.quote(LOST_AND_FOUND),
          "format(\\.new)?",
          "state",
          Pattern.quote(Migration.COPY),
          BACKUP,
          "app-backup\\.(request|new|zip)",
          "traces",
          HISTORY,
          "admin-password",
          ".+\\.password-reset",
          "password-refused",
          Pattern.quote(ACME),
          Pattern.quote(SECRET_KEY),
          ISOLATED,
          LOST_EVENTS,
          "log",
          "checkpoints(\\.sent)?",
          "checkpoint\\.new",
          "cluster-[0-9a-f-]{36}",
          BEFORE_REPAIR,
          ADDRESSES,
          MEMBERSHIP + "(\\.new)?",
          "recovery(\\.new)?",
          "before-(recovery|restore)-.+");

  private final Path path;
  private final TableEngine engine;
  private final FileChannel channel;
  private final @Nullable String notice;
  private final Migration migration;

  private DataDirectory(
      Path path, TableEngine engine, FileChannel channel, @Nullable String notice) {
    this.path = path;
    this.engine = engine;
    this.channel = channel;
    this.notice = notice;
    this.migration = new Migration(path);
  }

  /// Opens a data directory, and creates it if necessary.
  ///
  /// @throws IOException if another process uses it, if it has an unknown format, or if it cannot
  ///   be read or written. The message says why
  public static DataDirectory open(Path path, TableEngine engine) throws IOException {
    PrivateFiles.createFolder(path);
    return open(path, engine, "give this node a different directory with --set data=DIR");
  }

  /// Prevents earlier versions from opening a data directory. Call this before storing records that
  /// they cannot read.
  public static void raiseFormat(Path path) throws IOException {
    raiseFormat(path, ClusterFormats.OWN.newest());
  }

  /// Like [#raiseFormat(Path)], but raises the format only as far as the records of the given
  /// cluster format require.
  public static void raiseFormat(Path path, int clusterFormat) throws IOException {
    int needed = StoreFormat.of(clusterFormat);
    Path file = path.resolve("format");
    if (!Files.exists(file) || StoreFormat.parse(Files.readString(file)).orElse(0) < needed) {
      PrivateFiles.write(file, StoreFormat.line(needed));
    }
  }

  /// Whether a node has stored data in a directory. A new directory gets the format
  /// [StoreFormat#OLDEST], and a node raises the format when it first uses the directory, so a
  /// higher format means that it was used.
  public static boolean wasUsed(Path path) throws IOException {
    return format(path) > StoreFormat.OLDEST;
  }

  /// @param advice the advice for the user in the error message if the directory is in use
  private static DataDirectory open(Path path, TableEngine engine, String advice)
      throws IOException {
    FileChannel channel = lock(path, advice);
    String notice;
    try {
      if (Files.exists(path.resolve(IMPORTING))) {
        throw new IOException(
            "An import into the data directory %s was interrupted; run it again, or remove the directory"
                .formatted(path.toAbsolutePath().normalize()));
      }
      var unused = format(path);
      new Migration(path).discard(); // left over from an interrupted migration
      delete(path.resolve(BACKUP)); // left over from an interrupted backup
      // The storage engine syncs the `state` folder but not its parent, so create `state` and sync
      // the data directory here.
      PrivateFiles.createFolder(path.resolve("state"));
      notice = close(path);
      PrivateFiles.sync(path);
      Path parent = path.toAbsolutePath().getParent();
      if (parent != null) {
        PrivateFiles.sync(parent);
      }
    } catch (IOException e) {
      channel.close();
      throw e;
    }
    return new DataDirectory(path, engine, channel, notice);
  }

  /// Opens an existing data directory.
  ///
  /// @throws IOException if it does not exist, or for the same reasons as [#open]
  public static DataDirectory openExisting(Path path, TableEngine engine) throws IOException {
    boolean isData =
        Stream.of("format", "state", IMPORTING).anyMatch(name -> Files.exists(path.resolve(name)));
    if (!isData) {
      throw new IOException("There is no Relais data in " + path.toAbsolutePath().normalize());
    }
    return open(path, engine, "stop it first");
  }

  /// Opens a missing or empty directory for an import, and deletes the leftovers of an interrupted
  /// import. The directory cannot be opened normally until [#complete] is called.
  ///
  /// @throws IOException if the directory is not empty, or if another process uses it. The message
  ///   says why
  public static DataDirectory openToFill(Path path, TableEngine engine) throws IOException {
    PrivateFiles.createFolder(path);
    requireEmpty(path);
    FileChannel channel = lock(path, "stop it first");
    var directory = new DataDirectory(path, engine, channel, null);
    try {
      requireEmpty(path);
      directory.deleteImport();
    } catch (IOException e) {
      directory.close();
      throw e;
    }
    return directory;
  }

  private static void requireEmpty(Path path) throws IOException {
    try (Stream<Path> files = Files.list(path)) {
      for (Path file : files.toList()) {
        String name = file.getFileName().toString();
        boolean isImported = name.equals(HISTORY) && Files.exists(path.resolve(IMPORTING));
        if (!isImported && !Set.of(LOCK, IMPORTING, LOST_AND_FOUND).contains(name)) {
          throw new IOException(
              "The directory %s is not empty (it contains %s); an import or restore needs a new or empty directory"
                  .formatted(path.toAbsolutePath().normalize(), name));
        }
      }
    }
  }

  /// The folder in which an import builds the key-value store. It can also contain the imported
  /// history in a `history` folder, which [#complete] moves to its usual place.
  public Path importing() {
    return path.resolve(IMPORTING);
  }

  /// Finishes an import. The imported key-value store must be closed first.
  public void complete(int format) throws IOException {
    Path history = importing().resolve(HISTORY);
    if (Files.exists(history)) {
      PrivateFiles.move(history, path.resolve(HISTORY));
      PrivateFiles.sync(importing());
    }
    PrivateFiles.move(importing(), state());
    PrivateFiles.write(path.resolve("format"), StoreFormat.line(format));
  }

  /// Deletes everything that a failed import has created.
  public void deleteImport() throws IOException {
    delete(path.resolve(HISTORY));
    delete(importing());
  }

  /// Deletes a folder and its contents, if it exists.
  public static void delete(Path folder) throws IOException {
    if (Files.exists(folder)) {
      try (Stream<Path> files = Files.walk(folder)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          PrivateFiles.delete(file);
        }
      }
    }
  }

  /// Makes the data directory and its `state` folder unreadable for other users, because the data
  /// contains messages and password hashes. If the data directory also contains files that are not
  /// the node's, only `state` is changed.
  ///
  /// @return a notice for the log about what was changed, or null if nothing was
  private static @Nullable String close(Path path) {
    try {
      boolean isOurs;
      try (Stream<Path> files = Files.list(path)) {
        isOurs =
            files
                .map(file -> file.getFileName().toString())
                .allMatch(Pattern.compile(String.join("|", OWN_FILE_PATTERNS)).asMatchPredicate());
      }
      // On Windows, a change of the data directory includes `state`.
      boolean wasOpen =
          (!isOurs || PrivateFiles.isPosix(path))
              && PrivateFiles.makePrivate(path.resolve("state"));
      return isOurs && PrivateFiles.makePrivate(path) || wasOpen
          ? "All users of this machine could read the data directory %s. Now only its owner can. To let a group read it, %s"
              .formatted(
                  path.toAbsolutePath().normalize(),
                  PrivateFiles.isPosix(path)
                      ? "run chmod 750 on the directory and on 'state'"
                      : "use icacls with a group that has no access to the parent directory")
          : null;
    } catch (IOException e) {
      // the directory belongs to another user, for example on a mounted volume
      return "Others may be able to read the data directory %s, and its mode cannot be changed: %s"
          .formatted(path.toAbsolutePath().normalize(), e);
    }
  }

  private static FileChannel lock(Path path, String advice) throws IOException {
    Path file = path.resolve(LOCK);
    FileChannel channel =
        PrivateFiles.open(
            file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    try {
      FileLock lock = channel.tryLock(LOCKED_FROM, Long.MAX_VALUE - LOCKED_FROM, false);
      if (lock != null) {
        channel.truncate(0);
        channel.write(
            ByteBuffer.wrap(
                (ProcessHandle.current().pid() + "\n").getBytes(StandardCharsets.US_ASCII)));
        return channel;
      }
    } catch (OverlappingFileLockException e) {
      channel.close();
      throw new IOException(inUse(path, "this process", advice), e);
    } catch (IOException e) {
      channel.close();
      throw new IOException(
          "Cannot write to the data directory %s: %s; check its disk"
              .formatted(path.toAbsolutePath().normalize(), e.getMessage()),
          e);
    }
    String holder = Files.readString(file).strip();
    channel.close();
    String by = holder.isEmpty() ? "another process" : "process " + holder;
    throw new IOException(inUse(path, by, advice));
  }

  private static String inUse(Path path, String by, String advice) {
    return "The data directory %s is in use by %s; %s"
        .formatted(path.toAbsolutePath().normalize(), by, advice);
  }

  /// Reads the format. Also finishes an interrupted migration if its new tables were already
  /// complete.
  private static int format(Path path) throws IOException {
    Path file = path.resolve("format");
    if (!Files.exists(file)) {
      if (Files.exists(path.resolve("state/CURRENT"))) {
        throw new IOException(
            "The data directory %s has a store but no 'format' file to identify it; restore it from a backup"
                .formatted(path.toAbsolutePath().normalize()));
      }
      // Start with the oldest format. `raiseFormat` raises it before newer records are stored.
      PrivateFiles.write(file, StoreFormat.line(StoreFormat.OLDEST));
      return StoreFormat.OLDEST;
    }
    String content = Files.size(file) > FORMAT_BYTES_MAX ? "?" : Files.readString(file);
    if (content.equals(REPLACING)) {
      finishMigration(path);
      return StoreFormat.OLDEST;
    }
    OptionalInt format = StoreFormat.parse(content);
    if (format.isEmpty()) {
      throw new IOException(
          "The data directory %s has the format '%s', but this version of Relais supports '%s'; start it with the version that wrote it"
              .formatted(
                  path.toAbsolutePath().normalize(),
                  content.strip(),
                  StoreFormat.line(FORMAT).strip()));
    }
    return format.getAsInt();
  }

  public int format() throws IOException {
    return format(path);
  }

  /// Whether the stored data has an old format, so that a node must call [#migrate] before using
  /// it.
  public boolean needsMigration() throws IOException {
    return format() == StoreFormat.FIRST;
  }

  /// Migrates the tables if necessary. A crash or an error loses nothing: the next call either
  /// restarts or finishes the migration.
  ///
  /// @throws IOException if the disk is full or the tables are damaged. The message says why
  public void migrate() throws IOException {
    if (!needsMigration()) {
      return;
    }
    if (hasTables()) {
      try {
        migration.prepare(engine);
      } catch (StoreException e) {
        throw damaged(String.valueOf(e.getMessage()));
      }
    }
    PrivateFiles.write(path.resolve("format"), REPLACING);
    finishMigration(path);
  }

  private static void finishMigration(Path path) throws IOException {
    new Migration(path).replace();
    PrivateFiles.write(path.resolve("format"), StoreFormat.line(StoreFormat.OLDEST));
  }

  public TableEngine engine() {
    return engine;
  }

  public Path path() {
    return path;
  }

  /// A warning for the log, if other users could read the data; otherwise null.
  public @Nullable String notice() {
    return notice;
  }

  /// The folder of the key-value store, which holds sessions, messages, users and so on.
  public Path state() {
    return path.resolve("state");
  }

  /// Whether a node has stored data here.
  public boolean hasTables() {
    return engine.hasTables(state());
  }

  /// Opens the tables, and migrates them first if necessary.
  ///
  /// @param cacheBytes the size of the cache
  /// @throws IOException if the write-ahead log is damaged anywhere but at its end. The message
  ///   says where
  public Tables openTables(long cacheBytes) throws IOException {
    migrate();
    List<TableEngine.Damage> damages = engine.checkAndCutLog(state());
    if (!damages.isEmpty()) {
      throw damaged(damages.getFirst().toString());
    }
    return engine.open(state(), cacheBytes);
  }

  private static IOException damaged(String where) {
    return new IOException(
        "The store is damaged: " + where + "; see 'relais store check', or restore a backup");
  }

  /// Opens existing tables read-only. If they need a migration, this opens a migrated copy instead,
  /// which [#close] deletes.
  ///
  /// @throws StoreException if the tables are damaged
  public Tables openTablesToRead(long cacheBytes) throws IOException {
    return engine.openToRead(needsMigration() ? migration.prepare(engine) : state(), cacheBytes);
  }

  @Override
  public void close() throws IOException {
    try (channel) {
      if (Files.exists(path.resolve(Migration.COPY)) && needsMigration()) {
        migration.discard();
      }
    }
  }
}
