package io.relais.plugins.raft;

import io.relais.storage.FolderChanges;
import io.relais.storage.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

/// The folder in which Ratis keeps the log files. Ratis syncs the files but not their directory
/// entries, so on some file systems a power failure could remove a whole file of acknowledged
/// entries. Ratis also does not sync a file that it has truncated, or that it finds at startup.
///
/// Owner: the thread that opens the log, then the thread that writes the log.
final class LogFolder {
  private final Path folder;
  private final FolderChanges changes;
  private boolean areParentsSynced;
  private Set<Path> synced = Set.of();

  LogFolder(Path folder) {
    this.folder = folder;
    this.changes = new FolderChanges(folder, System::nanoTime);
  }

  /// Syncs the directory if it may contain new files. Otherwise, the only cost is one check of the
  /// directory for changes.
  void sync() throws IOException {
    if (!areParentsSynced) {
      // Sync the two parent directories once, because Ratis has created this folder and its parent
      // without syncing their directory entries.
      PrivateFiles.sync(folder.resolve("../.."));
      PrivateFiles.sync(folder.resolve(".."));
      areParentsSynced = true;
    }
    changes.ifChanged(
        () -> {
          // Sync the directory before the files. Otherwise, a power failure could keep the
          // truncation of one segment but undo the deletion of the later segments, and the log
          // would have a gap.
          PrivateFiles.sync(folder);
          syncNewFiles();
        });
  }

  /// Syncs the segment files that have not been synced under their current name. A killed process
  /// can leave entries that it wrote but never synced. The next process reads them from the page
  /// cache and confirms them to the leader, so they must be on disk by then. A truncated file gets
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
