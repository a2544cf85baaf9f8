package io.relais.plugins.raft;

import io.relais.storage.PrivateFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes the incomplete data that a crash has left at the end of a segment, because Ratis rejects
/// such a file. After a power failure, any part of the data written since the last sync may remain.
/// The node has not confirmed these entries to anyone, so it can drop them.
///
/// Corruption can look exactly like the result of a power failure, so the log must pass the
/// [LogInspection] first.
final class LogTail {
  private static final Logger LOG = LoggerFactory.getLogger(LogTail.class);

  private LogTail() {}

  /// Truncates a segment to its intact entries. Each change is synced, because otherwise the next
  /// power failure could mix the removed data with new entries.
  static void repair(Segment.Contents intact) throws IOException {
    Segment segment = intact.segment();
    Path file = segment.file();
    if (intact.hasRest()) {
      LOG.warn(
          "The log is incomplete after entry {}, which can happen after a power failure. Dropping the rest"
              + " of {} from byte {}",
          intact.last(),
          file,
          intact.bytes());
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
        channel.truncate(intact.bytes()).force(true);
      }
    }
    if (intact.last() < segment.first()) {
      Files.delete(file);
      PrivateFiles.sync(file.resolveSibling("."));
    } else if (segment.last() != Segment.OPEN && intact.last() < segment.last()) {
      String name = RaftLog.SEGMENT + segment.first() + "-" + intact.last();
      Files.move(file, file.resolveSibling(name), StandardCopyOption.ATOMIC_MOVE);
      PrivateFiles.sync(file.resolveSibling("."));
    }
  }
}
