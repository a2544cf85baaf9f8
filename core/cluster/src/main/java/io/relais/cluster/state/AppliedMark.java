package io.relais.cluster.state;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.storage.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A file that records which log entry was last applied to the node's tables, so that the node can
/// resume from those tables at the next start. The file identifies the last two entries, each with
/// the total number of commands that had been applied after that entry.
///
/// The file is never synced, so after a crash the tables may have stopped at some other entry. That
/// is safe: each entry increases the command count, so neither recorded count then matches the
/// tables, and the node starts from its checkpoint.
///
/// Owner: the thread that applies entries.
public final class AppliedMark implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AppliedMark.class);
  private static final String FILE = "tables";
  private static final int CHECKED_BYTES = 6 * Long.BYTES;

  /// @param commands the total number of commands applied up to and including this log entry, or -1
  ///   while the entry is being applied
  public record Point(Position entry, long commands) {
    static final Point NONE = new Point(Position.NONE, -1);
  }

  /// The last two log entries that the node's previous run recorded in the file.
  public record Left(Point before, Point last) {
    public static final Left NOTHING = new Left(Point.NONE, Point.NONE);

    /// Returns the log entry after which exactly `commands` commands had been applied in total, or
    /// null if neither recorded entry matches.
    public @Nullable Position entryAt(long commands) {
      return commands == last.commands
          ? last.entry
          : commands == before.commands ? before.entry : null;
    }

    /// Returns the index of the log entry that was being applied when the node last stopped, or -1
    /// if there was none.
    public long unfinished() {
      return last.commands < 0 ? last.entry.index() : -1;
    }
  }

  private final FileChannel file;
  private final ByteBuffer bytes = ByteBuffer.allocate(CHECKED_BYTES + Long.BYTES);

  public AppliedMark(Path logFolder) throws IOException {
    file = PrivateFiles.open(logFolder.resolve(FILE), CREATE, WRITE);
  }

  public static boolean isIn(Path logFolder) {
    return Files.exists(logFolder.resolve(FILE));
  }

  public static Left read(Path logFolder) throws IOException {
    Path path = logFolder.resolve(FILE);
    if (Files.notExists(path) || Files.size(path) != CHECKED_BYTES + Long.BYTES) {
      return Left.NOTHING;
    }
    ByteBuffer from = ByteBuffer.wrap(Files.readAllBytes(path));
    var left = new Left(point(from), point(from));
    return from.getLong() == checksum(from) ? left : Left.NOTHING;
  }

  public static void delete(Path logFolder) throws IOException {
    if (Files.deleteIfExists(logFolder.resolve(FILE))) {
      PrivateFiles.sync(logFolder);
    }
  }

  private static Point point(ByteBuffer from) {
    return new Point(new Position(from.getLong(), from.getLong()), from.getLong());
  }

  public void write(Point before, Point last) {
    bytes.clear();
    put(before);
    put(last);
    bytes.putLong(checksum(bytes)).flip();
    try {
      file.write(bytes, 0);
    } catch (IOException e) { // an outdated file only slows down the next start
      LOG.debug("The last applied entry cannot be recorded: {}", e.toString());
    }
  }

  private void put(Point point) {
    bytes.putLong(point.entry.term()).putLong(point.entry.index()).putLong(point.commands);
  }

  private static long checksum(ByteBuffer of) {
    var checksum = new CRC32C();
    checksum.update(of.slice(0, CHECKED_BYTES));
    return checksum.getValue();
  }

  @Override
  public void close() {
    try {
      file.close();
    } catch (IOException e) {
      LOG.debug(
          "The file that records the last applied entry did not close cleanly: {}", e.toString());
    }
  }
}
