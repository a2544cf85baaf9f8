package io.relais.plugins.raft;

import io.relais.cluster.log.Consensus.Expected;
import io.relais.cluster.log.LogException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/// Checks that a closed Raft log has lost nothing, without modifying its files. Ratis decides how
/// to vote based on the log's last entry, so a node that has lost confirmed entries could elect a
/// leader that lacks them. A node that has lost the file with its term and vote could vote twice in
/// a term. Each check throws a [LogException] if it finds damage.
///
/// Owner: the thread that starts the node.
final class LogInspection {
  private final Path folder;
  private long stored; // index of the last entry that is known to have been synced and committed
  private long storedTerm;
  private boolean hasSegments;
  private final Map<Long, List<String>> votersByIndex = new HashMap<>();

  /// @param root the folder that is named after the cluster
  LogInspection(Path root) throws IOException {
    folder = root.resolve("current");
    stored = SyncedMark.read(root);
  }

  /// @return the intact part of each segment
  List<Segment.Contents> checkEntries(Expected expected) throws IOException {
    stored = Math.max(stored, Math.max(expected.checkpoint(), expected.applied()));
    List<Segment> segments = Segment.allIn(folder);
    hasSegments = !segments.isEmpty();
    long needed = expected.resumesAfter() + 1;
    long first = hasSegments ? Math.min(segments.getFirst().first(), needed) : needed;
    long next = first;
    List<Segment.Contents> intact = new ArrayList<>();
    for (Segment segment : segments) {
      if (segment.first() != next) {
        throw damage(
            "entry %d must follow, but the next file is %s".formatted(next, segment.file()));
      }
      intact.add(checkSegment(segment, segment.equals(segments.getLast())));
      next = intact.getLast().last() + 1;
    }
    long last = next == first ? expected.checkpoint() : next - 1;
    if (last < stored) {
      throw damage(
          "the log ends at entry %d, but this node had stored entries up to %d"
              .formatted(last, stored));
    }
    return intact;
  }

  private Segment.Contents checkSegment(Segment segment, boolean isLast) throws IOException {
    Segment.Contents contents = segment.read(this::onEntry);
    boolean isTorn = segment.last() == Segment.OPEN && contents.last() >= stored;
    // The last segment may end earlier than its name says. To drop a former leader's entries, Ratis
    // first truncates the file and then renames it, and a crash can happen in between.
    boolean mayEndEarly = isLast && (isTorn || !contents.hasRest());
    if (contents.last() < segment.last() && !mayEndEarly) {
      throw damage(
          "entry %d at byte %d of %s is corrupt or missing"
              .formatted(contents.last() + 1, contents.bytes(), segment.file()));
    }
    return contents;
  }

  private void onEntry(LogEntryProto entry) {
    if (entry.getIndex() <= stored) {
      storedTerm = entry.getTerm();
    }
    if (entry.hasConfigurationEntry()) {
      votersByIndex.put(entry.getIndex(), voters(entry));
    }
  }

  /// Checks the file with the node's term and vote.
  void checkVotes(boolean hasJoined) throws IOException {
    Path file = folder.resolve("raft-meta");
    if (Files.notExists(file)) {
      // The file must exist if the node has ever taken part in the Raft log. A new cluster starts
      // with a snapshot at index 0, so only a `stored` index above 0 proves that the node has taken
      // part.
      if (hasJoined || hasSegments || stored > 0) {
        throw damage("the record of its votes, %s, is missing".formatted(file));
      }
    } else if (termIn(file) < storedTerm) {
      throw damage("the record of its votes, %s, is corrupt or outdated".formatted(file));
    }
  }

  /// @return -1 if the file is corrupt
  private static long termIn(Path file) throws IOException {
    var votes = new Properties();
    try (InputStream in = Files.newInputStream(file)) {
      votes.load(in);
      return votes.containsKey("votedFor") ? Long.parseLong(votes.getProperty("term", "")) : -1;
    } catch (IllegalArgumentException corrupt) {
      return -1;
    }
  }

  /// Checks the file that lists the voters. Ratis needs this file once compaction has removed the
  /// configuration entry from the log.
  void checkVoters(boolean hasJoined) throws IOException {
    Path file = folder.resolve("raft-meta.conf");
    boolean isIntact =
        Files.notExists(file) ? !hasJoined || !votersByIndex.isEmpty() : matchesLog(file);
    if (!isIntact) {
      throw damage("the list of voters, %s, is corrupt or missing".formatted(file));
    }
  }

  private boolean matchesLog(Path file) throws IOException {
    LogEntryProto entry;
    try {
      entry = LogEntryProto.parseFrom(Files.readAllBytes(file));
    } catch (InvalidProtocolBufferException corrupt) {
      return false;
    }
    List<String> logged = entry.getIndex() <= stored ? votersByIndex.get(entry.getIndex()) : null;
    return entry.hasConfigurationEntry() && (logged == null || logged.equals(voters(entry)));
  }

  private static List<String> voters(LogEntryProto entry) {
    return entry.getConfigurationEntry().getPeersList().stream()
        .map(peer -> peer.getId().toStringUtf8())
        .sorted()
        .toList();
  }

  private static LogException damage(String detail) {
    return new LogException("The cluster log is incomplete: " + detail, null, true);
  }
}
