package io.relais.storage;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.storage.table.StoreException;
import io.relais.storage.table.TableEngine;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;

/// A copy of a store as one zip file, with these entries:
///
/// - `relais-backup`: the format version
/// - `secrets`: what a restore must know about the stored secrets
/// - `history/`: the files of the history
/// - `history/incomplete.txt`: what the history lacks, if it is known to be incomplete. Earlier
///   versions restore it as a file, which does no harm
/// - `state/`: the files of the key-value store (sessions, messages, users and so on)
/// - `end`: a marker that shows that the backup is complete
public final class Backup {
  public static final String INCOMPLETE = "The backup is incomplete: its end is missing";

  private static final String HEAD = "relais-backup";
  private static final String HEAD_TEXT = StoreFormat.line(DataDirectory.FORMAT);
  private static final String STATE = "state/";
  private static final String HISTORY = DataDirectory.HISTORY + "/";
  private static final String SECRETS = "secrets";
  private static final String HISTORY_WARNING = HISTORY + "incomplete.txt";
  private static final int WARNING_BYTES_MAX = 4_096;
  private static final int SECRETS_BYTES_MAX = 1 << 20;
  private static final String END = "end";
  private static final int HEAD_BYTES_MAX = 200;
  private static final Pattern FILE = Pattern.compile("[A-Za-z0-9._-]+");

  /// A source of files that normally change, but stay unchanged while they are lent to a reader.
  public interface Lender {
    void lend(Reader to) throws IOException;
  }

  /// Reads the files that a [Lender] provides.
  public interface Reader {
    void read(List<Path> files) throws IOException;
  }

  /// Reads the `secrets` entry, which backups contain since version 1.1.0. The reader can reject
  /// the restore by throwing.
  public interface SecretsReader {
    void read(byte[] entry) throws IOException;
  }

  private Backup() {}

  /// Writes a backup of a running node.
  ///
  /// @param folder a temporary folder in the data directory. It is deleted afterwards
  /// @param checkpoint creates the folder that is passed to it, with a copy of the key-value
  ///   store's files
  /// @param historyWarning what the history lacks, or null if it is complete
  public static void write(
      Path folder,
      Consumer<Path> checkpoint,
      Lender history,
      @Nullable String historyWarning,
      Supplier<byte[]> secrets,
      OutputStream to)
      throws IOException {
    try {
      // Make the folder private, because the copied table files in it are readable by all users.
      PrivateFiles.createFolder(folder);
      Path copy = Files.createTempDirectory(folder, "copy").resolve("state"); // see deleteCopies
      var zip = new ZipOutputStream(to);
      zip.setLevel(Deflater.BEST_SPEED);
      history.lend(
          files -> {
            // Copy the key-value store while the files of the history cannot change.
            // Then every message that is missing from the copied time series is still waiting in
            // the copied store.
            checkpoint.accept(copy);
            requireReadable(files);
            // This stores the time in UTC, which the manager shows as the date of the backup.
            var head = new ZipEntry(HEAD).setLastModifiedTime(Files.getLastModifiedTime(copy));
            zip.putNextEntry(head);
            zip.write(HEAD_TEXT.getBytes(US_ASCII));
            zip.closeEntry();
            zip.putNextEntry(new ZipEntry(SECRETS));
            zip.write(secrets.get());
            zip.closeEntry();
            add(files, HISTORY, zip);
          });
      if (historyWarning != null) {
        zip.putNextEntry(new ZipEntry(HISTORY_WARNING));
        zip.write(historyWarning.getBytes(UTF_8));
        zip.closeEntry();
      }
      try (Stream<Path> files = Files.list(copy)) {
        add(files.sorted().toList(), STATE, zip);
      }
      // This marker comes last, so that a restore can detect a truncated backup.
      zip.putNextEntry(new ZipEntry(END));
      zip.closeEntry();
      zip.finish();
      zip.flush();
    } finally {
      deleteCopies(folder);
    }
  }

  /// Deletes the folder of a backup. On Windows, hard links to files that the store has open can
  /// remain. They need no space, and a later backup or the next start deletes them.
  private static void deleteCopies(Path path) throws IOException {
    if (PrivateFiles.isPosix(path)) {
      DataDirectory.delete(path);
      return;
    }
    try {
      if (Files.isDirectory(path)) {
        try (Stream<Path> files = Files.list(path)) {
          for (Path file : files.toList()) {
            deleteCopies(file);
          }
        }
      }
      Files.deleteIfExists(path);
    } catch (FileSystemException stillOpen) {
      // The backup is complete, so a file that stays is not an error.
      System.getLogger(Backup.class.getName())
          .log(
              System.Logger.Level.DEBUG,
              "A copy for a backup will be deleted later: " + stillOpen.getMessage());
    }
  }

  /// Fails before the first byte is written, while the caller can still report an error.
  private static void requireReadable(List<Path> files) throws IOException {
    for (Path file : files) {
      if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
        throw new IOException(file + " is not a readable file");
      }
    }
  }

  private static void add(List<Path> files, String prefix, ZipOutputStream zip) throws IOException {
    for (Path file : files) {
      zip.putNextEntry(new ZipEntry(prefix + file.getFileName()));
      Files.copy(file, zip);
      zip.closeEntry();
    }
  }

  /// Restores a backup into an empty or missing directory, either completely or not at all.
  ///
  /// @param historyWarning is told what the history of the backup lacks, if it is incomplete
  /// @throws IOException if the restore fails. The message is a complete sentence that explains why
  public static void restore(
      InputStream from,
      Path into,
      TableEngine engine,
      SecretsReader secrets,
      Consumer<String> historyWarning)
      throws IOException {
    try (DataDirectory directory = DataDirectory.openToFill(into, engine)) {
      try {
        directory.complete(extract(from, directory.importing(), secrets, historyWarning));
      } catch (EOFException e) {
        directory.deleteImport();
        throw new IOException(INCOMPLETE, e);
      } catch (ZipException e) {
        directory.deleteImport();
        throw new IOException("The backup is damaged: " + e.getMessage(), e);
      } catch (IOException | StoreException e) {
        directory.deleteImport();
        throw e;
      }
    }
  }

  /// @return the version number of the backup's store format
  private static int extract(
      InputStream from, Path folder, SecretsReader secrets, Consumer<String> historyWarning)
      throws IOException {
    PrivateFiles.createFolder(folder);
    Path history = folder.resolve(DataDirectory.HISTORY);
    OptionalInt format;
    try (var zip = new ZipInputStream(from)) {
      ZipEntry head = zip.getNextEntry();
      if (head == null || !head.getName().equals(HEAD)) {
        throw new IOException("This is not a Relais backup: it does not begin with " + HEAD);
      }
      String header = new String(zip.readNBytes(HEAD_BYTES_MAX), US_ASCII);
      format = StoreFormat.parse(header);
      if (format.isEmpty()) {
        throw new IOException(
            "The backup has the format '%s', but this version of Relais supports '%s'"
                .formatted(header.strip(), HEAD_TEXT.strip()));
      }
      boolean isComplete = false;
      for (ZipEntry entry; (entry = zip.getNextEntry()) != null; ) {
        String name = entry.getName();
        if (name.equals(END)) {
          isComplete = true;
          break;
        }
        if (name.equals(SECRETS)) {
          secrets.read(zip.readNBytes(SECRETS_BYTES_MAX));
          continue;
        }
        if (name.equals(HISTORY_WARNING)) {
          historyWarning.accept(new String(zip.readNBytes(WARNING_BYTES_MAX), UTF_8));
          continue;
        }
        boolean isHistory = name.startsWith(HISTORY);
        String file =
            isHistory || name.startsWith(STATE) ? name.substring(name.indexOf('/') + 1) : "";
        if (!FILE.matcher(file).matches() || file.startsWith("..")) {
          throw new IOException(
              "The backup contains a file that does not belong to a store: " + name);
        }
        Path into = isHistory ? history : folder;
        PrivateFiles.createFolder(into);
        try (FileChannel out =
            PrivateFiles.open(
                into.resolve(file), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
          zip.transferTo(Channels.newOutputStream(out));
        }
      }
      // Read the input to its end. If it is a pipe, the process that writes to it would otherwise
      // fail.
      from.transferTo(OutputStream.nullOutputStream());
      if (!isComplete) {
        throw new IOException(INCOMPLETE);
      }
    }
    if (Files.exists(history)) {
      PrivateFiles.syncAll(history);
    }
    PrivateFiles.syncAll(folder);
    return format.getAsInt();
  }
}
