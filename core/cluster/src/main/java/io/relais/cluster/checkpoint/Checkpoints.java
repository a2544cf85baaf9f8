package io.relais.cluster.checkpoint;

import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.storage.DataDirectory;
import io.relais.storage.PrivateFiles;
import io.relais.storage.table.TableEngine;
import io.relais.storage.table.Tables;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Copies of a node's tables, each taken after a specific log entry. The log continues after the
/// newest checkpoint, and other nodes download that checkpoint. A node also starts from it if the
/// log position of its own tables is unknown, for example after a power cut.
///
/// Two checkpoints are kept, so one always exists while the next is being created. Each checkpoint
/// is a folder that is named after its log entry.
///
/// Owner: any thread. The lock of this object protects the folder. [#newest] does not take the
/// lock.
public final class Checkpoints {
  private static final int KEPT = 2;
  private static final String DOWNLOADED = ".downloaded";

  private final TableEngine engine;
  private final Path folder;
  private final Path unfinished;
  private final Path held;
  private final Path download;
  private volatile Position newest = Position.NONE;

  /// Deletes any incomplete checkpoints that an earlier process has left behind.
  public Checkpoints(Path folder, TableEngine engine) throws IOException {
    this.engine = engine;
    this.folder = folder;
    this.unfinished = folder.resolveSibling("checkpoint.new");
    this.held = folder.resolveSibling("checkpoints.sent");
    this.download = held.resolve("download");
    DataDirectory.delete(unfinished);
    DataDirectory.delete(held);
    PrivateFiles.createFolder(folder);
    PrivateFiles.createFolder(held);
    refreshNewest();
  }

  /// Returns the log position of the newest checkpoint, or [Position#NONE] if there is no
  /// checkpoint.
  public Position newest() {
    return newest;
  }

  private void refreshNewest() {
    List<Path> all = all();
    newest = all.isEmpty() ? Position.NONE : position(all.getLast());
  }

  public synchronized List<Position> newestFirst() {
    return all().reversed().stream().map(checkpoint -> position(checkpoint)).toList();
  }

  /// Deletes all checkpoints that are newer than the given one.
  public synchronized void deleteAfter(Position newestToKeep) throws IOException {
    for (Path checkpoint : all().reversed()) {
      if (position(checkpoint).equals(newestToKeep)) {
        return;
      }
      delete(checkpoint);
    }
  }

  /// Deletes a checkpoint. Renames the folder first, so that a crash cannot leave a partial
  /// checkpoint.
  private void delete(Path checkpoint) throws IOException {
    Path doomed = Files.createTempDirectory(held, "old").resolve("checkpoint");
    Files.move(checkpoint, doomed, StandardCopyOption.ATOMIC_MOVE);
    refreshNewest();
    release(doomed);
  }

  /// Creates a checkpoint of the store's tables.
  ///
  /// @param at the last log entry that was applied to the tables
  public void make(Tables tables, Position at) throws IOException {
    begin(tables);
    finish(at);
  }

  /// Copies the tables, which must not change during the call. This is the quick first part of
  /// [#make]. Only one checkpoint may be in progress at a time.
  void begin(Tables tables) throws IOException {
    DataDirectory.delete(unfinished);
    tables.checkpoint(unfinished);
  }

  /// Performs the second part of [#make], which makes the copy from [#begin] durable.
  void finish(Position at) throws IOException {
    finish(unfinished, path(at));
  }

  /// Returns the folder to download a checkpoint into. Call [#accept] when the download is
  /// complete.
  Path download() {
    return download;
  }

  /// @throws StoreException if the files in this folder are damaged
  void verify(Path checkpoint) throws IOException {
    engine.verify(checkpoint);
  }

  /// Adds a completely downloaded checkpoint to this node's checkpoints. The log must be emptied
  /// before the checkpoint is used, because the entries between the end of the log and the
  /// checkpoint are missing. See [#useDownloaded].
  ///
  /// @param name the checkpoint's folder name on the other node, which encodes its log position
  public synchronized void accept(String name) throws IOException {
    Path to = folder.resolve(name + DOWNLOADED);
    position(to); // throws if the name is invalid
    DataDirectory.delete(to);
    finish(download, to);
  }

  public synchronized boolean isNewestDownloaded() {
    List<Path> all = all();
    return !all.isEmpty() && all.getLast().toString().endsWith(DOWNLOADED);
  }

  /// Removes the `.downloaded` suffix from the newest checkpoint, which makes it an ordinary
  /// checkpoint. Call this after the log has been emptied.
  public synchronized void useDownloaded() throws IOException {
    Path newest = all().getLast();
    Files.move(newest, path(position(newest)), StandardCopyOption.ATOMIC_MOVE);
    PrivateFiles.sync(folder);
  }

  /// Moves all checkpoints into a folder that does not exist yet.
  public synchronized void moveTo(Path target) throws IOException {
    Files.move(folder, target, StandardCopyOption.ATOMIC_MOVE);
    PrivateFiles.createFolder(folder);
    refreshNewest();
  }

  public synchronized void clear() throws IOException {
    for (Path checkpoint : all()) {
      delete(checkpoint);
    }
  }

  private synchronized void finish(Path from, Path to) throws IOException {
    PrivateFiles.syncAll(from);
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    PrivateFiles.sync(folder);
    refreshNewest();
    List<Path> all = all();
    for (Path old : all.subList(0, Math.max(0, all.size() - KEPT))) {
      delete(old);
    }
  }

  /// Returns the folder of the newest checkpoint, or null if there is no checkpoint.
  public synchronized @Nullable Path newestFolder() {
    List<Path> all = all();
    return all.isEmpty() ? null : all.getLast();
  }

  /// Copies the newest checkpoint into an empty folder. Does nothing if there is no checkpoint.
  ///
  /// @throws StoreException if a part of the checkpoint is missing
  public synchronized void copyNewest(Path into) throws IOException {
    Path checkpoint = newestFolder();
    if (checkpoint != null) {
      engine.checkCheckpoint(checkpoint);
      engine.copy(checkpoint, into);
    }
  }

  /// Keeps a copy of the newest checkpoint until [#release], so that the caller can read its files.
  ///
  /// @return the folder of the copy, or null if there is no checkpoint
  synchronized @Nullable Path hold() throws IOException {
    List<Path> all = all();
    if (all.isEmpty()) {
      return null;
    }
    Path reader = Files.createTempDirectory(held, "to");
    Path copy = Files.createDirectory(reader.resolve(all.getLast().getFileName()));
    engine.copy(all.getLast(), copy);
    return copy;
  }

  void release(Path copy) throws IOException {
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

  /// Returns the folder of the checkpoint at a log position. The folder names sort in the same
  /// order as the positions.
  private Path path(Position at) {
    return folder.resolve("%019d-%d".formatted(at.index(), at.term()));
  }

  private static Position position(Path checkpoint) {
    return position(checkpoint.getFileName().toString());
  }

  /// Parses the log position (index and term) in a checkpoint's name.
  ///
  /// @param folderName the name of the folder that [#hold] returned
  public static Position position(String folderName) {
    String name = folderName.replace(DOWNLOADED, "");
    int dash = name.indexOf('-');
    try {
      return new Position(
          Long.parseLong(name.substring(dash + 1)), Long.parseLong(name.substring(0, dash)));
    } catch (RuntimeException e) {
      throw new IllegalArgumentException("'" + name + "' is not a valid checkpoint name", e);
    }
  }
}
