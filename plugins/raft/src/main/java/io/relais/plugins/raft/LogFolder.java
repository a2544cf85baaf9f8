package io.relais.plugins.raft;

import io.relais.storage.FolderChanges;
import io.relais.storage.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

/// The folder in which Ratis keeps the files of the log. Ratis syncs the files, but not their
/// names: on some file systems, a power cut could remove a whole file of acknowledged entries. It
/// also does not sync a file that it has shortened, or that it finds at a start.
///
/// Owner: the thread that opens the log, then the one that writes it.
final class LogFolder {
  private final Path folder;
  private final FolderChanges changes;
  private boolean areParentsSynced;
  private Set<Path> synced = Set.of();

  LogFolder(Path folder) {
    this.folder = folder;
    this.changes = new FolderChanges(folder, System::nanoTime);
  }

  /// Syncs the names of the files if there may be new ones. Costs one look at the folder otherwise.
  void sync() throws IOException {
    if (!areParentsSynced) {
      // It is two levels below the folder of the log, and Ratis has created both.
      PrivateFiles.sync(folder.resolve("../.."));
      PrivateFiles.sync(folder.resolve(".."));
      areParentsSynced = true;
    }
    changes.ifChanged(
        () -> {
          // First the names. A truncated file next to its deleted successors would look like a gap.
          PrivateFiles.sync(folder);
          syncNewFiles();
        });
  }

  /// A process that was killed can leave entries that it wrote and never synced. The next one reads
  /// them from the cache of the system, and tells the leader that it has them. A shortened file has
  /// a new name, so it is synced here too.
  private void syncNewFiles() throws IOException {
    Set<Path> now = new HashSet<>();
    try (var files = Files.newDirectoryStream(folder, RaftLog.SEGMENT + "*")) {
      files.forEach(now::add);
    }
    for (Path file : now) {
      if (!synced.contains(file)) {
        PrivateFiles.sync(file);
      }
    }
    synced = now;
  }
}
