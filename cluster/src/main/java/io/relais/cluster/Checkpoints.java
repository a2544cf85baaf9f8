package io.relais.cluster;

import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.storage.DataDirectory;
import io.relais.storage.PrivateFiles;
import io.relais.storage.table.RocksTables;
import io.relais.storage.table.Tables;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Copies of a node's tables, each made after a certain entry of the log. When a node of a cluster
/// starts, it takes its newest checkpoint and applies the entries after it. It does not use the
/// tables from before the stop: after a crash, they may contain entries that the majority never
/// got.
///
/// Two checkpoints are kept, so there is always one while the next is being created. Each is a
/// folder, named after the entry.
///
/// Owner: any thread. The lock of this object protects the folder.
final class Checkpoints {
  private static final int KEPT = 2;
  private static final String DOWNLOADED = ".downloaded";

  private final Path folder;
  private final Path unfinished;
  private final Path held;

  /// Deletes what an earlier process has left incomplete.
  Checkpoints(Path folder) throws IOException {
    this.folder = folder;
    this.unfinished = folder.resolveSibling("checkpoint.new");
    this.held = folder.resolveSibling("checkpoints.sent");
    DataDirectory.delete(unfinished);
    DataDirectory.delete(held);
    PrivateFiles.createFolder(folder);
    PrivateFiles.createFolder(held);
  }

  /// Returns [Position#NONE] if there is none.
  synchronized Position newest() {
    List<Path> all = all();
    return all.isEmpty() ? Position.NONE : position(all.getLast());
  }

  synchronized List<Position> newestFirst() {
    return all().reversed().stream().map(one -> position(one)).toList();
  }

  /// Makes this checkpoint the newest one.
  synchronized void deleteAfter(Position kept) throws IOException {
    for (Path one : all().reversed()) {
      if (position(one).equals(kept)) {
        return;
      }
      delete(one);
    }
  }

  /// Renames it first, so that a crash cannot leave half a checkpoint.
  private void delete(Path checkpoint) throws IOException {
    Path doomed = Files.createTempDirectory(held, "old").resolve("checkpoint");
    Files.move(checkpoint, doomed, StandardCopyOption.ATOMIC_MOVE);
    release(doomed);
  }

  synchronized Position oldest() {
    List<Path> all = all();
    return all.isEmpty() ? Position.NONE : position(all.getFirst());
  }

  /// Creates a checkpoint of the tables.
  ///
  /// @param at the last entry that the tables contain
  synchronized void make(Tables tables, Position at) {
    Path to = path(at);
    if (Files.exists(to)) {
      return;
    }
    try {
      DataDirectory.delete(unfinished);
      tables.checkpoint(unfinished);
      finish(to);
    } catch (IOException e) {
      throw new UncheckedIOException("The checkpoint " + to + " cannot be made", e);
    }
  }

  /// Starts a checkpoint that is downloaded from another node.
  ///
  /// @return the folder for its files. Call [#accept] when it is complete
  synchronized Path begin() throws IOException {
    DataDirectory.delete(unfinished);
    PrivateFiles.createFolder(unfinished);
    return unfinished;
  }

  /// Completes a downloaded checkpoint. Before it is used, the log must be emptied, because the
  /// entries between its end and the checkpoint are missing. See [#useDownloaded].
  ///
  /// @param name as [#hold] has returned it on the other node
  synchronized void accept(String name) throws IOException {
    Path to = folder.resolve(name + DOWNLOADED);
    position(to); // a wrong name ends here
    DataDirectory.delete(to);
    finish(to);
  }

  synchronized boolean isNewestDownloaded() {
    List<Path> all = all();
    return !all.isEmpty() && all.getLast().toString().endsWith(DOWNLOADED);
  }

  /// The log has been emptied, so the newest checkpoint is like one of this node.
  synchronized void useDownloaded() throws IOException {
    Path newest = all().getLast();
    Files.move(newest, path(position(newest)), StandardCopyOption.ATOMIC_MOVE);
    PrivateFiles.sync(folder);
  }

  synchronized void clear() throws IOException {
    for (Path one : all()) {
      delete(one);
    }
  }

  private void finish(Path to) throws IOException {
    PrivateFiles.syncAll(unfinished);
    Files.move(unfinished, to, StandardCopyOption.ATOMIC_MOVE);
    PrivateFiles.sync(folder);
    List<Path> all = all();
    for (Path old : all.subList(0, Math.max(0, all.size() - KEPT))) {
      delete(old);
    }
  }

  /// Replaces a folder of tables with the newest checkpoint.
  synchronized void restoreInto(Path tables) throws IOException {
    List<Path> all = all();
    if (all.isEmpty()) {
      throw new IllegalStateException("There is no checkpoint in " + folder);
    }
    DataDirectory.delete(tables);
    PrivateFiles.createFolder(tables);
    RocksTables.copy(all.getLast(), tables);
  }

  /// Keeps the newest checkpoint until [#release], so that somebody can read its files.
  ///
  /// @return null if there is none
  synchronized @Nullable Path hold() throws IOException {
    List<Path> all = all();
    if (all.isEmpty()) {
      return null;
    }
    Path reader = Files.createTempDirectory(held, "to");
    Path copy = Files.createDirectory(reader.resolve(all.getLast().getFileName()));
    RocksTables.copy(all.getLast(), copy);
    return copy;
  }

  synchronized void release(Path copy) throws IOException {
    Path reader = copy.getParent();
    if (reader != null) {
      DataDirectory.delete(reader);
    }
  }

  private List<Path> all() {
    try (Stream<Path> all = Files.list(folder)) {
      return all.sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException("The checkpoints in " + folder + " cannot be listed", e);
    }
  }

  /// The names have the same order as the positions.
  private Path path(Position at) {
    return folder.resolve("%019d-%d".formatted(at.index(), at.term()));
  }

  private static Position position(Path checkpoint) {
    return position(checkpoint.getFileName().toString());
  }

  /// @param folderName as [#hold] has returned it
  static Position position(String folderName) {
    String name = folderName.replace(DOWNLOADED, "");
    int dash = name.indexOf('-');
    try {
      return new Position(
          Long.parseLong(name.substring(dash + 1)), Long.parseLong(name.substring(0, dash)));
    } catch (RuntimeException e) {
      throw new IllegalArgumentException("'" + name + "' is no name of a checkpoint", e);
    }
  }
}
