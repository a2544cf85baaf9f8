package io.relais.plugins.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.broker.settings.BrokerSettings;
import io.relais.connectors.Remote;
import io.relais.connectors.message.SourceRecords;
import io.relais.formats.PayloadText;
import io.relais.spi.Source;
import io.relais.spi.SourceRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;
import tools.jackson.databind.json.JsonMapper;

/// Reads a Redis stream in a consumer group, and acknowledges entries after Relais has accepted
/// them.
///
/// @param fromEarliest whether a new group also receives the entries that are already in the stream
record RedisSource(Remote remote, String stream, String group, boolean fromEarliest)
    implements Source {
  /// The consumer name. All nodes use the same name, so that each node finds the entries that
  /// another has left unacknowledged.
  private static final String CONSUMER = "relais";

  private static final int BATCH_ENTRIES = 64;
  private static final int BATCH_BYTES = 64 << 20;
  private static final int READS_PER_CHECK = 10;
  private static final String UNACKNOWLEDGED = "0";
  private static final String NEW = ">";

  @Override
  public void run(Context context) throws IOException, InterruptedException {
    long entryBytesMax = (long) context.payloadBytesMax() + BrokerSettings.PACKET_OVERHEAD_BYTES;
    int count = Math.clamp(BATCH_BYTES / entryBytesMax, 1, BATCH_ENTRIES);
    try (Jedis redis =
        Redis.connect(
            remote,
            (address, config) ->
                new Jedis(new BoundedConnection(address, config, entryBytesMax)))) {
      var missed = new MissedEntries(redis, stream, group, context);
      if (hasGroup(redis)) {
        missed.beforeRead();
      } else {
        // If the source has connected before, a missing group means that the stream was deleted and
        // recreated. The source has seen none of its entries, so read from the beginning.
        boolean fromBeginning = fromEarliest || context.hasConnected() || missed.hasReadBefore();
        createGroup(redis, fromBeginning ? "0" : "$");
        missed.onNewGroup(fromBeginning);
      }
      missed.afterRead(0, false);
      context.onConnected();
      String from = UNACKNOWLEDGED;
      for (long reads = 1; context.isActive(); reads++) {
        if (reads % READS_PER_CHECK == 0) {
          // check again for unacknowledged entries, because the former cluster leader may have read
          // some after this node took over
          from = UNACKNOWLEDGED;
        }
        List<?> entries =
            from.equals(NEW) ? readNew(redis, count, missed) : read(redis, from, count);
        if (entries.isEmpty()) {
          from = NEW;
        } else {
          publish(redis, entries, context);
        }
      }
    } catch (JedisException e) {
      throw remote.failure(e);
    }
  }

  /// Whether the consumer group exists. Checks by reading, because Redis still allows reads when it
  /// is out of memory, but rejects creating a group even if the group exists.
  private boolean hasGroup(Jedis redis) {
    try {
      read(redis, UNACKNOWLEDGED, 1);
      return true;
    } catch (JedisDataException e) {
      if (!String.valueOf(e.getMessage()).startsWith("NOGROUP")) {
        throw e;
      }
      return false;
    }
  }

  private List<?> readNew(Jedis redis, int count, MissedEntries missed)
      throws IOException, InterruptedException {
    missed.beforeRead();
    List<?> entries = read(redis, NEW, count);
    missed.afterRead(entries.size(), entries.size() < count);
    return entries;
  }

  private void createGroup(Jedis redis, String after) {
    try {
      redis.sendCommand(Protocol.Command.XGROUP, "CREATE", stream, group, after, "MKSTREAM");
    } catch (JedisDataException e) {
      if (!String.valueOf(e.getMessage()).startsWith("BUSYGROUP")) {
        throw e;
      }
    }
  }

  /// Reads entries, each consisting of an ID and a list of alternating names and values. Uses a raw
  /// command, because the typed Jedis commands cannot return binary or deleted entries.
  private List<?> read(Jedis redis, String from, int count) {
    String millis = String.valueOf(Math.min(250, remote.timeoutMillis() / 4));
    Object streams =
        redis.sendCommand(
            Protocol.Command.XREADGROUP,
            "GROUP",
            group,
            CONSUMER,
            "COUNT",
            String.valueOf(count),
            "BLOCK",
            millis,
            "STREAMS",
            stream,
            from);
    return streams instanceof List<?> all ? (List<?>) ((List<?>) all.getFirst()).get(1) : List.of();
  }

  private void publish(Jedis redis, List<?> entries, Context context)
      throws IOException, InterruptedException {
    List<SourceRecord> records = new ArrayList<>();
    byte[][] ids = new byte[entries.size()][];
    for (int i = 0; i < ids.length; i++) {
      List<?> entry = (List<?>) entries.get(i);
      ids[i] = (byte[]) entry.getFirst();
      if (entry.get(1) instanceof List<?> fields) {
        records.add(toRecord(fields, context.payloadBytesMax()));
      } else if (entry.get(1) == BoundedConnection.Skipped.TOO_LARGE) {
        context.onRejected(
            "An entry has more than %d bytes (limits.payload-bytes)"
                .formatted(context.payloadBytesMax()));
      } else {
        context.onRejected("Redis deleted an entry before Relais had acknowledged it");
      }
    }
    context.publish(records);
    redis.xack(stream.getBytes(UTF_8), group.getBytes(UTF_8), ids);
  }

  /// Converts an entry into a record. If the entry has no `payload` field, the payload is a JSON
  /// object of all fields.
  private static SourceRecord toRecord(List<?> fields, int payloadBytesMax) {
    Map<String, String> textFields = new LinkedHashMap<>();
    byte[] payload = null;
    for (int i = 0; i < fields.size(); i += 2) {
      String name = new String((byte[]) fields.get(i), UTF_8);
      byte[] value = (byte[]) fields.get(i + 1);
      if (name.equals(RedisSink.PAYLOAD)) {
        payload = value;
      } else {
        textFields.put(name, PayloadText.of(value).value());
      }
    }
    byte[] whole = payload == null ? JsonMapper.shared().writeValueAsBytes(textFields) : payload;
    return new SourceRecord(null, textFields, SourceRecords.cut(whole, payloadBytesMax));
  }
}
