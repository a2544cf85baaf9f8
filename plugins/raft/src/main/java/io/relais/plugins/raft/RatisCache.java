package io.relais.plugins.raft;

import static io.relais.plugins.raft.RatisInternals.call;
import static io.relais.plugins.raft.RatisInternals.get;
import static java.util.Objects.requireNonNull;

import java.io.File;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.jspecify.annotations.Nullable;

/// Accesses Ratis's segment cache and segment index through reflection, because Ratis has no public
/// methods for them. If a Ratis version lacks one of the fields or methods, opening the log fails.
///
/// Owner: any thread.
final class RatisCache {
  private final Field cache;
  private final Method segmentOf;
  private final Method isFull;
  private final Method evict;
  private final Field writer;
  private final Method lastEvictable;
  private final Method recordOf;
  private final Method cachedEntry;
  private final Method file;
  private final Field firstIndex;
  private final Method termIndex;
  private final Field offset;

  RatisCache() throws ReflectiveOperationException {
    cache = accessible(SegmentedRaftLog.class.getDeclaredField("cache"));
    Class<?> type = cache.getType();
    segmentOf = accessible(type.getDeclaredMethod("getSegment", long.class));
    isFull = accessible(type.getDeclaredMethod("shouldEvict"));
    evict = accessible(type.getDeclaredMethod("evictCache", long[].class, long.class, long.class));
    writer = accessible(SegmentedRaftLog.class.getDeclaredField("fileLogWorker"));
    lastEvictable = accessible(writer.getType().getDeclaredMethod("getSafeCacheEvictIndex"));
    type = LogSegment.class;
    recordOf = accessible(type.getDeclaredMethod("getLogRecord", long.class));
    cachedEntry = accessible(type.getDeclaredMethod("getEntryFromCache", TermIndex.class));
    file = accessible(type.getDeclaredMethod("getFile"));
    firstIndex = accessible(type.getDeclaredField("startIndex"));
    termIndex = accessible(recordOf.getReturnType().getDeclaredMethod("getTermIndex"));
    offset = accessible(recordOf.getReturnType().getDeclaredField("offset"));
  }

  private static <T extends AccessibleObject> T accessible(T member) {
    member.setAccessible(true);
    return member;
  }

  /// @return null if the log has no entry with this index
  EntryReader.@Nullable Location locate(RaftServer.Division division, long index) {
    var log = (SegmentedRaftLog) division.getRaftLog();
    log.checkLogState();
    try (var unused = log.readLock()) {
      Object segment = call(segmentOf, get(cache, log), index);
      Object record = segment == null ? null : call(recordOf, segment, index);
      if (segment == null || record == null) {
        return null;
      }
      var entry = (TermIndex) requireNonNull(call(termIndex, record));
      return call(cachedEntry, segment, entry) instanceof LogEntryProto cached
          ? new EntryReader.Cached(cached)
          : new EntryReader.OnDisk(
              entry,
              ((File) requireNonNull(call(file, segment))).toPath(),
              (long) get(firstIndex, segment),
              (long) get(offset, record));
    }
  }

  /// If the cache is too large, evicts the closed segments that this node has applied. Ratis itself
  /// would keep one segment for each follower and the newest closed segment, regardless of their
  /// size.
  ///
  /// Called by the thread that writes the log. This method must not take the log's lock, because
  /// the lock's holder may be waiting for this thread.
  void trim(RaftServer.Division division) {
    Object log = division.getRaftLog();
    Object segments = get(cache, log);
    if (Boolean.TRUE.equals(call(isFull, segments))) {
      Object lastOnDisk = requireNonNull(call(lastEvictable, get(writer, log)));
      call(evict, segments, new long[0], lastOnDisk, division.getInfo().getLastAppliedIndex());
    }
  }
}
