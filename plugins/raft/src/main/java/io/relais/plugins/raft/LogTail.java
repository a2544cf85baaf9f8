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

/// Removes what a crash has left at the end of a segment, because Ratis refuses such a file. A
/// power cut can leave any part of what was written after the last sync. The node has not confirmed
/// these entries to anyone, so it can drop them.
///
/// Damage can look exactly like a power cut, so the log must pass the [LogInspection] first.
final class LogTail {
  private static final Logger LOG = LoggerFactory.getLogger(LogTail.class);

  private LogTail() {}

  /// Syncs each change, or the next power cut could mix the old rest with new entries.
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
