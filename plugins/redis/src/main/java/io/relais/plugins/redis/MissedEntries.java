package io.relais.plugins.redis;

import io.relais.spi.Source;
import java.io.IOException;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.exceptions.JedisDataException;

/// Counts the Redis stream entries that were trimmed or deleted before Relais read them. Entry IDs
/// have gaps, so this class compares the number of entries that Relais has read with the number
/// ever added to the stream. Redis reports that total since version 7.
///
/// Owner: one run of the source.
final class MissedEntries {
  private static final Logger LOG = LoggerFactory.getLogger(MissedEntries.class);

  private final Jedis redis;
  private final String stream;
  private final String prefix;
  private final Source.Context context;
  private final boolean hasReadBefore;
  private boolean canCount = true;
  // the number of entries that were read, were counted as missed, or were added before the source
  // started
  private long accounted = Long.MAX_VALUE;
  private long added;
  private long removed;

  MissedEntries(Jedis redis, String stream, String group, Source.Context context) {
    this.redis = redis;
    this.stream = stream;
    this.context = context;
    prefix = stream + "\n" + group + "\n";
    String saved = context.position();
    hasReadBefore = saved != null && saved.startsWith(prefix);
    if (saved != null && hasReadBefore) {
      accounted = Long.parseLong(saved.substring(prefix.length()));
    }
  }

  /// Whether the source had this consumer group in an earlier run, on any node.
  boolean hasReadBefore() {
    return hasReadBefore;
  }

  /// Sets the starting count for a new consumer group. A group that reads from the beginning is
  /// expected to read all entries that are currently in the stream.
  void onNewGroup(boolean fromBeginning) {
    beforeRead();
    accounted = fromBeginning ? removed : added;
  }

  void beforeRead() {
    if (!canCount) {
      return;
    }
    try {
      Map<String, Object> now =
          Redis.fields(redis.sendCommand(Protocol.Command.XINFO, "STREAM", stream));
      if (now.get("entries-added") instanceof Long ever
          && now.get("length") instanceof Long length) {
        added = ever;
        removed = ever - length;
        accounted = Math.min(accounted, added);
      } else {
        giveUp("that needs Redis 7");
      }
    } catch (JedisDataException e) {
      if (!String.valueOf(e.getMessage()).matches("(NOPERM|ERR unknown).*")) {
        throw e;
      }
      giveUp("its user needs the +xinfo permission");
    }
  }

  private void giveUp(String reason) {
    canCount = false;
    LOG.warn(
        "The source {} cannot count entries that Redis trims before they are read: {}",
        context.name(),
        reason);
  }

  /// @param isAtEnd whether Redis had no further entries
  void afterRead(int entries, boolean isAtEnd) throws IOException, InterruptedException {
    if (!canCount) {
      context.savePosition(prefix + Long.MAX_VALUE); // for hasReadBefore
      return;
    }
    long missed = Math.max(0, Math.max(removed, isAtEnd ? added - entries : 0) - accounted);
    if (missed > 0) {
      context.onLost(
          missed,
          "%d entries of %s were trimmed, deleted or skipped before Relais could read them"
              .formatted(missed, stream));
    }
    accounted += missed + entries;
    context.savePosition(prefix + accounted);
  }
}
