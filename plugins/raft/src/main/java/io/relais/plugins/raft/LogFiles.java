package io.relais.plugins.raft;

import io.relais.cluster.log.Consensus;
import io.relais.cluster.log.ReplicatedLog.Position;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;

/// Reads the files of a [RaftLog] that is not open. That needs no leader, and changes nothing.
public final class LogFiles implements Consensus.StoredLog {
  private static final Pattern NAME =
      Pattern.compile(RaftLog.SEGMENT + "(?:inprogress_)?(\\d+)(?:-\\d+)?");

  private final Path root;

  /// @param folder as in [Consensus.Settings]
  public LogFiles(Path folder, UUID cluster) {
    this.root = folder.resolve(cluster.toString());
  }

  @Override
  public long committed() throws IOException {
    return SyncedMark.read(root);
  }

  @Override
  public long read(long after, long last, BiConsumer<Position, byte[]> each) throws IOException {
    long reached = after;
    NavigableMap<Long, Path> files = last > after ? files() : new TreeMap<>();
    while (reached < last) {
      Map.Entry<Long, Path> file = files.floorEntry(reached + 1);
      if (file == null) {
        break;
      }
      files.headMap(file.getKey(), true).clear();
      byte[] bytes = Files.readAllBytes(file.getValue());
      int at = LogTail.HEADER.length;
      for (long index = file.getKey(); index <= last && at < bytes.length; index++) {
        int size = LogTail.entrySize(bytes, at);
        if (size == 0) {
          break;
        }
        if (index > reached) {
          pass(CodedInputStream.newInstance(bytes, at, size), each);
          reached = index;
        }
        at += size;
      }
    }
    return reached;
  }

  private static void pass(CodedInputStream from, BiConsumer<Position, byte[]> to)
      throws IOException {
    LogEntryProto entry = LogEntryProto.parseFrom(from.readByteArray());
    if (entry.hasStateMachineLogEntry()) {
      to.accept(
          new Position(entry.getTerm(), entry.getIndex()),
          entry.getStateMachineLogEntry().getLogData().toByteArray());
    }
  }

  /// By the index of their first entry.
  private NavigableMap<Long, Path> files() throws IOException {
    NavigableMap<Long, Path> found = new TreeMap<>();
    Path folder = root.resolve("current");
    if (Files.isDirectory(folder)) {
      try (Stream<Path> files = Files.list(folder)) {
        for (Path file : files.toList()) {
          Matcher name = NAME.matcher(file.getFileName().toString());
          if (name.matches()) {
            found.put(Long.parseLong(name.group(1)), file);
          }
        }
      }
    }
    return found;
  }
}
