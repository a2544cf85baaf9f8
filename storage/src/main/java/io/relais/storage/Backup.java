package io.relais.storage;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.relais.storage.table.StoreFailure;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/// A copy of a store as one zip file: `relais-backup` with the version of the format, the files of
/// the tables below `state/`, and `end`.
public final class Backup {
  private static final String HEAD = "relais-backup";
  private static final String HEAD_TEXT = StoreFormat.line(DataDirectory.FORMAT);
  private static final String STATE = "state/";
  private static final String END = "end";
  private static final int HEAD_BYTES_MAX = 200;
  private static final Pattern FILE = Pattern.compile("[A-Za-z0-9._-]+");

  private Backup() {}

  /// Writes a backup of a running node.
  ///
  /// @param folder in the data directory, not there; gone afterwards
  /// @param checkpoint makes it with the files of the tables in it
  public static void write(Path folder, Consumer<Path> checkpoint, OutputStream to)
      throws IOException {
    try {
      PrivateFiles.createFolder(folder); // what the checkpoint makes in it, everybody may read
      Path copy = folder.resolve("state");
      checkpoint.accept(copy);
      var zip = new ZipOutputStream(to);
      zip.setLevel(Deflater.BEST_SPEED);
      zip.putNextEntry(new ZipEntry(HEAD));
      zip.write(HEAD_TEXT.getBytes(US_ASCII));
      zip.closeEntry();
      try (Stream<Path> files = Files.list(copy)) {
        for (Path file : files.sorted().toList()) {
          zip.putNextEntry(new ZipEntry(STATE + file.getFileName()));
          Files.copy(file, zip);
          zip.closeEntry();
        }
      }
      zip.putNextEntry(new ZipEntry(END)); // a file that is cut short has none
      zip.closeEntry();
      zip.finish();
      zip.flush();
    } finally {
      DataDirectory.delete(folder);
    }
  }

  /// Fills a directory that is empty or missing with what a backup has, all of it or nothing.
  ///
  /// @throws IOException with a sentence
  public static void restore(InputStream from, Path into) throws IOException {
    try (DataDirectory directory = DataDirectory.openToFill(into)) {
      try {
        directory.complete(extract(from, directory.importing()));
      } catch (ZipException e) {
        directory.deleteImport();
        throw new IOException("The backup is damaged: " + e.getMessage(), e);
      } catch (IOException | StoreFailure e) {
        directory.deleteImport();
        throw e;
      }
    }
  }

  /// @return the format of the tables
  private static int extract(InputStream from, Path folder) throws IOException {
    PrivateFiles.createFolder(folder);
    OptionalInt format;
    try (var zip = new ZipInputStream(from)) {
      ZipEntry head = zip.getNextEntry();
      if (head == null || !head.getName().equals(HEAD)) {
        throw new IOException("This is not a backup of Relais: it does not begin with " + HEAD);
      }
      String said = new String(zip.readNBytes(HEAD_BYTES_MAX), US_ASCII);
      format = StoreFormat.parse(said);
      if (format.isEmpty()) {
        throw new IOException(
            "The backup has the format '%s', this version of Relais knows '%s'"
                .formatted(said.strip(), HEAD_TEXT.strip()));
      }
      boolean whole = false;
      for (ZipEntry entry; (entry = zip.getNextEntry()) != null; ) {
        String name = entry.getName();
        if (name.equals(END)) {
          whole = true;
          break;
        }
        String file = name.startsWith(STATE) ? name.substring(STATE.length()) : "";
        if (!FILE.matcher(file).matches() || file.startsWith("..")) {
          throw new IOException(
              "The backup contains a file that does not belong to a store: " + name);
        }
        try (FileChannel out =
            PrivateFiles.open(
                folder.resolve(file), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
          zip.transferTo(Channels.newOutputStream(out));
        }
      }
      if (!whole) {
        throw new IOException("The backup is incomplete: its end is missing");
      }
    }
    PrivateFiles.syncAll(folder);
    return format.getAsInt();
  }
}
