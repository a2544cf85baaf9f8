package io.relais.plugins.history.file;

import static io.relais.plugins.history.file.HistoryFile.NAME;

import io.relais.rules.history.Damage;
import io.relais.storage.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Records database damage as files in the database's folder, so that the damage alarm stays raised
/// until an operator removes those files.
///
/// Owner: any thread. Limits: keeps at most [#SET_ASIDE_MAX] damaged databases.
public final class DamageRecords {
  private static final Logger LOG = LoggerFactory.getLogger(DamageRecords.class);
  private static final String DAMAGED = "damaged-";
  private static final int SET_ASIDE_MAX = 3;

  /// The name of the file that records why a block could not be read.
  private static final String UNREADABLE = "unreadable.txt";

  private final @Nullable Path folder;

  /// @param folder the history's folder, or null if the history is in memory, in which case nothing
  ///   is recorded
  DamageRecords(@Nullable Path folder) {
    this.folder = folder;
  }

  synchronized void onUnreadableBlock(String problem) throws IOException {
    if (folder != null && !Files.exists(folder.resolve(UNREADABLE))) {
      LOG.error("A part of the history cannot be read: {}", problem);
      PrivateFiles.write(folder.resolve(UNREADABLE), problem + "\n");
    }
  }

  /// Clears the record of an unreadable block, because the database now has a new file.
  synchronized void onNewFile() throws IOException {
    if (folder != null) {
      Files.deleteIfExists(folder.resolve(UNREADABLE));
    }
  }

  /// Moves the files of a closed database into a separate folder.
  ///
  /// @return false if there are too many such folders already
  boolean setAside(String problem, long nowMillis) throws IOException {
    if (folder == null || damaged().size() >= SET_ASIDE_MAX) {
      return false;
    }
    Path aside = Files.createDirectory(folder.resolve(DAMAGED + nowMillis));
    // Move the WAL first, so that a new database file is never paired with an old WAL.
    for (Path file : list(folder, NAME).reversed()) {
      Files.move(file, aside.resolve(file.getFileName()));
    }
    onNewFile();
    LOG.error(
        "The history is damaged, so Relais is starting a new one. The damaged files are now in {}: {}",
        aside,
        problem);
    return true;
  }

  /// Returns the folders of the damaged databases that were set aside.
  public List<Path> damaged() throws IOException {
    List<Path> found = new ArrayList<>(folder == null ? List.of() : list(folder, DAMAGED));
    found.removeIf(aside -> aside.getFileName().toString().startsWith(LogRecovery.DAMAGED));
    return found;
  }

  public List<Damage> all() throws IOException {
    List<Damage> found = new ArrayList<>();
    damaged().forEach(aside -> found.add(Damage.ofFilesSetAside(aside)));
    for (Path copy : folder == null ? List.<Path>of() : list(folder, LogRecovery.DAMAGED)) {
      found.add(
          new Damage(
              copy.getFileName().toString(),
              "the write-ahead log of the history was damaged, so the last points written before the restart are missing. Queries report the gap. Older points are intact. Move the copy of the log in %s elsewhere to clear this alarm"
                  .formatted(copy),
              false));
    }
    if (folder != null && Files.exists(folder.resolve(UNREADABLE))) {
      found.add(
          new Damage(
              NAME,
              "a part of the history cannot be read, so some queries fail. Check the disk, and restore a backup that 'relais store verify' accepts. To continue with the damaged file, delete %s, which describes the error"
                  .formatted(folder.resolve(UNREADABLE)),
              true));
    }
    return found;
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
}
