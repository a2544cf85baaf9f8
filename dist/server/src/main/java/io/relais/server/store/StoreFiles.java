package io.relais.server.store;

import static java.util.Objects.requireNonNull;

import io.relais.formats.SavedText;
import io.relais.node.builtin.Isolation;
import io.relais.node.config.SecretsConfiguration;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.node.secrets.BackupSecrets;
import io.relais.node.secrets.Keyring;
import io.relais.plugins.rocksdb.RocksEngine;
import io.relais.rules.history.History;
import io.relais.storage.Backup;
import io.relais.storage.DataDirectory;
import io.relais.storage.Documents;
import io.relais.storage.PrivateFiles;
import io.relais.storage.table.HeapTables;
import io.relais.storage.table.StoreException;
import io.relais.storage.table.TableEngine;
import io.relais.storage.table.Tables;
import io.relais.storage.tools.InvalidItemException;
import io.relais.storage.tools.StoreCheck;
import io.relais.storage.tools.StoreImport;
import io.relais.storage.tools.StoreReader;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Offline operations on a data directory: check it, restore it from a backup, and export or import
/// it as JSON lines. Each call locks the directory while it runs.
public final class StoreFiles {
  private static final long CACHE_BYTES = 32 << 20;

  private StoreFiles() {}

  /// @param where names a file and a position in it, or a record
  /// @param what a description of the problem
  public record Damage(String where, String what) {}

  /// A summary of a store's contents. The fields correspond to those of [StoreCheck.Report].
  public record Contents(
      int format,
      long position,
      long logTimeMillis,
      long wallMillis,
      int sessions,
      int subscriptions,
      int queues,
      long queuedMessages,
      int retainedMessages,
      int delayedMessages,
      int users,
      long messageBytes,
      long diskBytes) {}

  /// Whether a check has covered the history.
  public enum HistoryCheck {
    NONE,
    CHECKED,
    /// The slim distribution cannot check the history, because it does not include the history
    /// plugin.
    SKIPPED
  }

  /// @param damages the problems in the history, followed by the first [StoreCheck#DAMAGES_MAX]
  ///   problems in the store
  /// @param damageCount the total number of problems
  public record Checked(
      Contents contents, HistoryCheck history, List<Damage> damages, int damageCount) {
    public boolean isSound() {
      return damageCount == 0;
    }
  }

  /// Verifies all files and records.
  ///
  /// @throws IOException with a message for the user, if there is no store or it is in use
  public static Checked check(Path path) throws IOException {
    try (var held = DataDirectory.openExisting(path, new RocksEngine())) {
      StoreCheck.Report report = StoreCheck.check(held);
      List<Damage> damages = new ArrayList<>();
      HistoryCheck history = checkHistory(path, damages);
      int historyDamageCount = damages.size();
      report.damages().forEach(damage -> damages.add(new Damage(damage.where(), damage.what())));
      return new Checked(
          contents(report), history, damages, historyDamageCount + report.damageCount());
    }
  }

  private static HistoryCheck checkHistory(Path path, List<Damage> damages) throws IOException {
    if (Files.notExists(path.resolve(DataDirectory.HISTORY))) {
      return HistoryCheck.NONE;
    }
    History.Settings history = defaultHistory();
    if (history == null) {
      return HistoryCheck.SKIPPED;
    }
    history
        .check(path.resolve(DataDirectory.HISTORY))
        .forEach(
            damage ->
                damages.add(
                    new Damage(DataDirectory.HISTORY + "/" + damage.subject(), damage.message())));
    return HistoryCheck.CHECKED;
  }

  private static History.@Nullable Settings defaultHistory() {
    return ConfigurationLoader.load(ConfigurationLoader.Sources.none())
        .configuration()
        .telemetry()
        .history();
  }

  /// Counts the points in the history of a data directory for which [#check] has reported
  /// [HistoryCheck#CHECKED].
  public static long countPoints(Path path) throws IOException {
    return requireNonNull(defaultHistory()).countPoints(path.resolve(DataDirectory.HISTORY));
  }

  private static Contents contents(StoreCheck.Report report) {
    return new Contents(
        report.format(),
        report.position(),
        report.logTimeMillis(),
        report.wallMillis(),
        report.sessions(),
        report.subscriptions(),
        report.queues(),
        report.queuedMessages(),
        report.retainedMessages(),
        report.delayedMessages(),
        report.users(),
        report.bytes(),
        report.diskBytes());
  }

  /// Restores a backup into an empty or missing directory, and verifies the result.
  ///
  /// @throws IOException with a message for the user. Nothing is restored in that case
  public static Checked restore(Path file, Path into) throws IOException {
    return restore(file, into, List.of(), null).checked();
  }

  /// @param hasAllKeys whether the new directory has the encryption keys for all its secrets
  /// @param missing the secrets whose keys are missing, which a user must enter again
  /// @param hasPassphrase whether the backup contains encryption keys that are protected by a
  ///   passphrase
  /// @param historyWarning what the history of the backup lacks, or null if it is complete
  public record Restored(
      Checked checked,
      boolean hasAllKeys,
      List<String> missing,
      boolean hasPassphrase,
      @Nullable String historyWarning) {}

  /// Like [#restore(Path, Path)], but also installs the encryption keys for the secrets: the
  /// `given` keys, and the keys in the backup that `passphrase` decrypts.
  public static Restored restore(
      Path file, Path into, List<String> given, @Nullable String passphrase) throws IOException {
    return restore(Files.newInputStream(file), into, given, passphrase, false);
  }

  /// Restores a backup into a new folder within `scratch`, checks it, and deletes that folder.
  public static Restored verify(
      InputStream backup, Path scratch, List<String> given, @Nullable String passphrase)
      throws IOException {
    Path into = Files.createTempDirectory(scratch, "relais-verify");
    try (backup) {
      var ending = new BackupEnding(OutputStream.nullOutputStream());
      Restored restored = restore(ending.reading(backup), into, given, passphrase, true);
      ending.require();
      return restored;
    } finally {
      DataDirectory.delete(into);
    }
  }

  /// Lists the items in the store's configuration that contact other systems, such as bridges,
  /// sinks and webhooks; see [Isolation#outgoingIn].
  public static List<String> outgoing(Path path) throws IOException {
    try (var held = DataDirectory.openExisting(path, new RocksEngine());
        Tables tables = held.openTablesToRead(CACHE_BYTES)) {
      return Isolation.outgoingIn(collection -> Documents.kept(tables, collection));
    }
  }

  /// Restores a backup from a stream.
  ///
  /// @param isIsolated whether to mark the directory as a trial copy, so that a node that runs on
  ///   it contacts no other systems; see [Isolation]
  public static Restored restore(
      InputStream backup,
      Path into,
      List<String> given,
      @Nullable String passphrase,
      boolean isIsolated)
      throws IOException {
    List<String> keys = new ArrayList<>(given);
    var found = new AtomicReference<>(BackupSecrets.NONE);
    var historyWarning = new AtomicReference<@Nullable String>();
    try (InputStream from = new BufferedInputStream(backup)) {
      Backup.restore(
          from,
          into,
          new RocksEngine(),
          entry -> {
            BackupSecrets read = BackupSecrets.parse(entry);
            keys.addAll(passphrase == null ? List.of() : read.decryptKeys(passphrase));
            found.set(read);
          },
          historyWarning::set);
    }
    if (isIsolated) {
      Isolation.mark(into);
    }
    Keyring.open(SecretsConfiguration.DEFAULT, into).add(keys);
    BackupSecrets secrets = requireNonNull(found.get());
    Map<String, List<String>> missing = secrets.missingWith(keys);
    return new Restored(
        check(into),
        missing.isEmpty(),
        missing.values().stream().flatMap(List::stream).sorted().toList(),
        secrets.keys() != null,
        historyWarning.get());
  }

  /// Makes a new, empty file private on Windows, which has no POSIX permissions.
  public static void restrictOnWindows(Path file) throws IOException {
    PrivateFiles.restrictOnWindows(file);
  }

  /// Whether a node has generated an encryption key for its secrets in this directory. An export
  /// does not include that key.
  public static boolean hasSecretKey(Path path) {
    return Files.exists(path.resolve(DataDirectory.SECRET_KEY));
  }

  /// Writes the store's contents as JSON lines. Writes nothing if the store cannot be opened.
  ///
  /// @param version the Relais version, which is written to the header
  /// @throws IOException with a message for the user, if the store is missing, damaged or in use
  public static void export(Path path, Writer to, String version) throws IOException {
    try (var held = DataDirectory.openExisting(path, new RocksEngine())) {
      List<TableEngine.Damage> damages = held.engine().checkLog(held.state());
      if (!damages.isEmpty()) {
        throw new IOException("The store is damaged: " + damages.getFirst());
      }
      try (Tables tables =
          held.hasTables() ? held.openTablesToRead(CACHE_BYTES) : new HeapTables()) {
        StoreReader.read(
            tables,
            item -> {
              try {
                to.write(ItemLine.write(item, version));
                to.write('\n');
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            });
      } catch (StoreException e) {
        throw new IOException(e.getMessage() + "; run 'relais store check' for details", e);
      } catch (UncheckedIOException e) {
        throw new IOException(requireNonNull(e.getCause()).getMessage(), e);
      }
      to.flush();
    }
  }

  /// Imports JSON lines into an empty or missing directory. Either all lines are imported, or none.
  ///
  /// @param name the name of the input, for error messages
  /// @throws IOException with a message that names the line, and says what is wrong and what is
  ///   expected
  public static Contents importLines(Path path, BufferedReader lines, String name)
      throws IOException {
    // Reading a line and parsing its JSON takes up to six bytes per character.
    long charsMax = Math.min(ItemLine.LINE_MAX, Runtime.getRuntime().maxMemory() / 6);
    var bounded = new BufferedReader(new LineLimit(lines, charsMax));
    try (StoreImport to = StoreImport.into(path, new RocksEngine())) {
      long number = 0;
      try {
        for (String line; (line = bounded.readLine()) != null; ) {
          number++;
          if (!line.isBlank()) {
            to.put(ItemLine.read(line));
          }
        }
      } catch (InvalidItemException e) {
        throw importFailure(name + " line " + number, String.valueOf(e.getMessage()));
      } catch (LineLimit.LineTooLongException e) {
        throw importFailure(name + " line " + (number + 1), String.valueOf(e.getMessage()));
      } catch (SavedText.UndecodableTextException e) {
        throw importFailure(
            name, "it " + e.getMessage() + " (for a backup, use 'relais store restore')");
      }
      try {
        return contents(to.finish());
      } catch (InvalidItemException e) {
        throw importFailure(name, String.valueOf(e.getMessage()));
      }
    } catch (StoreException e) {
      throw new IOException(e.getMessage() + "; nothing was imported", e);
    }
  }

  private static IOException importFailure(String where, String reason) {
    return new IOException("%s: %s; nothing was imported".formatted(where, reason));
  }

  /// Whether secrets in the store are encrypted with a key that the directory does not contain.
  public static boolean lacksSecretKey(Path path) throws IOException {
    try (var held = DataDirectory.openExisting(path, new RocksEngine());
        Tables tables = held.openTablesToRead(CACHE_BYTES)) {
      return Keyring.open(SecretsConfiguration.DEFAULT, path)
          .lacksKeyOf(collection -> Documents.kept(tables, collection));
    }
  }
}
