package io.relais.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.protocol.Mount;
import io.relais.storage.Command.Due;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.Cursor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The retained messages, one for each topic. They are kept in the key-value store, sorted by
/// topic, so neither startup time nor memory use depends on their number. A search with wildcards
/// skips topics that cannot match.
///
/// Owner: the applier. Limits: [#CACHE_BYTES_MAX] for the cached details of recent topics. A page
/// of search results ends after [#STEPS_MAX] topics or [#PAGE_BYTES_MAX].
public final class RetainedMessages {
  private static final long CACHE_BYTES_MAX = 8 << 20;
  private static final int CACHE_OVERHEAD_BYTES = 100; // per cache entry, excluding the topic
  private static final int STEPS_MAX = 20_000;
  private static final long PAGE_BYTES_MAX = 8 << 20;

  /// The size limit of a page that covers several filters. It is smaller than [#PAGE_BYTES_MAX]
  /// because a subscriber may have to read the page again.
  private static final long SHARED_PAGE_BYTES_MAX = 1 << 20;

  /// The remaining capacity of a page.
  private static final class Room {
    int messages;
    long bytes;
    int steps = STEPS_MAX;

    Room(int messages, long bytes) {
      this.messages = messages;
      this.bytes = bytes;
    }

    boolean isFull() {
      return messages <= 0 || bytes <= 0;
    }
  }

  /// The details of a retained message.
  ///
  /// @param expiryNumber the number of the expiry event in the [Schedule], or 0 if the message does
  ///   not expire
  /// @param pooledId the ID in the [MessagePool], or 0 if the message is stored in the record
  record Held(int bytes, long expiresAtMillis, long expiryNumber, long pooledId) {}

  /// A page of search results.
  ///
  /// @param next the value of `after` for the next page, or null if this is the last page
  record Page(List<Found> messages, @Nullable String next) {}

  /// A retained message that a search has found.
  ///
  /// @param expiryNumber the number of the expiry event in the [Schedule], or 0 if the message does
  ///   not expire
  /// @param pooledId the ID in the [MessagePool], or 0 if the message is stored in the record
  record Found(Message message, long expiryNumber, long pooledId, long storedAtMillis) {}

  private final Batch batch;
  private final Progress progress;
  private final Usage usage;
  private final MessagePool pool;
  private final Schedule schedule;
  private final Map<String, Held> cache =
      // Caches the details of recently used topics, including all topics that the current batch has
      // changed.
      new LinkedHashMap<>();
  private long cacheBytes;
  private int count;
  private long bytes;

  RetainedMessages(
      Batch batch, Progress progress, Usage usage, MessagePool pool, Schedule schedule) {
    this.batch = batch;
    this.progress = progress;
    this.usage = usage;
    this.pool = pool;
    this.schedule = schedule;
  }

  void restore(Meta meta) {
    count = meta.retainedMessages();
    bytes = meta.retainedBytes();
  }

  int count() {
    return count;
  }

  long bytes() {
    return bytes;
  }

  /// The approximate size of [#cache].
  long cacheBytes() {
    return cacheBytes;
  }

  private static final Held NOTHING = new Held(0, 0, 0, -1);

  /// @return the details of the topic's retained message, or null if there is none
  @Nullable Held held(String topic, byte[] topicBytes) {
    Held held = cache.get(topic);
    if (held == null) {
      Keys.retained(batch.key, topicBytes);
      byte[] stored = batch.get();
      held = stored == null ? NOTHING : decodeHeld(stored);
      putInCache(topic, held);
    }
    return held == NOTHING ? null : held;
  }

  private static Held decodeHeld(byte[] stored) {
    Records.RetainedHead head = Records.readRetainedHead(new ByteReader(stored));
    return new Held(
        head.messageBytes(), head.expiresAtMillis(), head.expiryNumber(), head.pooledId());
  }

  private void putInCache(String topic, Held held) {
    if (cache.put(topic, held) == null) {
      cacheBytes += cacheBytes(topic);
    }
  }

  private static long cacheBytes(String topic) {
    return CACHE_OVERHEAD_BYTES + 2L * topic.length();
  }

  /// Whether there is room for a retained message.
  ///
  /// @param before the topic's current retained message, or null if there is none
  boolean hasRoomFor(Message message, @Nullable Held before) {
    return (before != null || count < usage.limits().retainedMessages())
        && usage.hasRoomFor(message);
  }

  /// Whether there is room for a will or a derived message on a new topic. They may exceed the
  /// number of retained messages by a sixteenth.
  boolean hasReserve() {
    long max = usage.limits().retainedMessages();
    return count < max + max / 16;
  }

  /// Stores the retained message of a topic. If the payload is empty, only deletes the old message.
  ///
  /// @param pooledId the ID in the [MessagePool], or 0 to store the message in the record
  /// @param before the topic's current retained message, or null if there is none
  void put(Message message, long pooledId, @Nullable Held before) {
    if (before != null) {
      pool.release(before.pooledId, before.bytes);
      if (before.expiryNumber != 0) {
        schedule.remove(before.expiresAtMillis, before.expiryNumber);
      }
    }
    if (message.payload().length == 0) { // [MQTT-3.3.1-6] [MQTT-3.3.1-7]
      if (before != null) {
        remove(message.topic(), message.topicBytes(), before);
      }
      return;
    }
    long expiresAt = message.expiresAtMillis();
    long expiryNumber = expiresAt == 0 ? 0 : progress.newNumber();
    write(message, expiryNumber, pooledId, progress.nowMillis());
    pool.refer(pooledId, message);
    count += before == null ? 1 : 0;
    addBytes(message.topic(), message.bytes() - (before == null ? 0 : before.bytes));
    if (expiryNumber != 0) {
      schedule.add(
          expiresAt,
          expiryNumber,
          new Due.RetainedExpired(message.topic(), expiresAt, expiryNumber));
    }
  }

  private void write(Message message, long expiryNumber, long pooledId, long storedAtMillis) {
    Keys.retained(batch.key, message.topicBytes());
    Records.writeRetained(batch.value.clear(), message, storedAtMillis, expiryNumber, pooledId);
    batch.put();
    putInCache(
        message.topic(),
        new Held(message.bytes(), message.expiresAtMillis(), expiryNumber, pooledId));
  }

  /// The ID of a message in the [MessagePool]. Moves the message there if necessary.
  long pooled(Found found) {
    if (found.pooledId != 0) {
      return found.pooledId;
    }
    long id = pool.takeOver(found.message);
    write(found.message, found.expiryNumber, id, found.storedAtMillis);
    return id;
  }

  /// Deletes an expired message.
  ///
  /// @return false if the topic has another message by now, or none
  boolean expire(Due.RetainedExpired due) {
    schedule.remove(due.atMillis(), due.number());
    byte[] topicBytes = due.topic().getBytes(UTF_8);
    Held held = held(due.topic(), topicBytes);
    if (held == null || held.expiryNumber != due.number()) {
      return false;
    }
    pool.release(held.pooledId, held.bytes);
    remove(due.topic(), topicBytes, held);
    return true;
  }

  private void remove(String topic, byte[] topicBytes, Held before) {
    Keys.retained(batch.key, topicBytes);
    batch.delete();
    putInCache(topic, NOTHING);
    count--;
    addBytes(topic, -before.bytes);
  }

  private void addBytes(String topic, int deltaBytes) {
    bytes += deltaBytes;
    usage.mounts.onBytes(topic, deltaBytes);
  }

  void countFor(MountUsages mounts) {
    for (String prefix : mounts.byPrefix.keySet()) {
      for (String beginning : List.of(prefix, Mount.RESERVED + prefix)) {
        byte[] from = Keys.retained(batch.key, beginning.getBytes(UTF_8)).copy();
        byte[] endKey = from.clone();
        endKey[endKey.length - 1]++;
        try (Cursor cursor = batch.cursor(from, endKey)) {
          for (; cursor.isValid(); cursor.next()) {
            mounts.onBytes(prefix, decodeHeld(cursor.value()).bytes);
          }
        }
      }
    }
  }

  /// Evicts the oldest topics until the cache is within its limit. Call this after the batch has
  /// been written.
  void trim() {
    Iterator<String> oldest = cache.keySet().iterator();
    while (cacheBytes > CACHE_BYTES_MAX) {
      cacheBytes -= cacheBytes(oldest.next());
      oldest.remove();
    }
  }

  /// Finds messages whose topics match a filter, in topic order. Changes in the current batch are
  /// not visible, unless [Batch#makeChangesVisible] was called.
  ///
  /// @param after the last topic of the previous page, or null for the first page
  Page match(String filter, @Nullable String after, int limit) {
    return match(filter, after, new Room(limit, PAGE_BYTES_MAX));
  }

  private Page match(String filter, @Nullable String after, Room room) {
    var keyFilter = RetainedFilter.of(filter);
    List<Found> found = new ArrayList<>();
    byte[] from =
        after == null
            ? keyFilter.first()
            : Keys.retained(batch.key, after.getBytes(UTF_8)).u1(0).copy();
    // On a later page, `from` is the key of `after` plus a zero byte, so the cursor starts at the
    // next topic. Limit the cursor to the keys that can match, or it might have to step over many
    // deleted keys beyond them.
    try (Cursor cursor = batch.cursor(from, keyFilter.behind())) {
      byte[] nextKey = keyOf(cursor);
      while (nextKey != null) {
        byte[] key = nextKey;
        byte[] seekKey = keyFilter.match(key);
        if (seekKey == RetainedFilter.END) {
          return new Page(found, null);
        }
        if (seekKey == null) {
          if (room.isFull()) {
            return new Page(found, found.getLast().message.topic());
          }
          Found match = decode(cursor.value());
          if (!match.message.isExpired(progress.nowMillis())) {
            found.add(match);
            room.messages--;
            room.bytes -=
                progress.format() < ClusterFormats.NINTH
                    ? match.message.bytes()
                    : match.message.heapBytes();
          }
        }
        // The next key is often the one to seek, and a step costs a fraction of a seek.
        cursor.next();
        nextKey = keyOf(cursor);
        if (seekKey != null && nextKey != null && Arrays.compareUnsigned(nextKey, seekKey) < 0) {
          cursor.seek(seekKey);
          nextKey = keyOf(cursor);
        }
        if (--room.steps <= 0) {
          return new Page(found, topic(key));
        }
      }
    }
    return new Page(found, null);
  }

  private static byte @Nullable [] keyOf(Cursor cursor) {
    return cursor.isValid() ? cursor.key() : null;
  }

  /// See [KeptState#unlessOutdated].
  Message unlessOutdated(Message message) {
    if (!message.retain()) {
      return message;
    }
    batch.makeChangesVisible();
    Keys.retained(batch.key, message.topicBytes());
    byte[] stored = batch.get();
    byte[] current = stored == null ? new byte[0] : decode(stored).message.payload();
    return Arrays.equals(current, message.payload()) ? message : message.withoutRetain();
  }

  /// Reads a page of the retained messages that match a filter.
  State.RetainedPage read(String filter, @Nullable String after, int limit) {
    return withoutDetails(match(filter, after, limit));
  }

  /// Reads the retained messages of several filters, and returns one page per query. The pages
  /// share one limit on their size and number of messages, and the remaining queries are skipped
  /// when it is reached.
  List<State.RetainedPage> read(List<RetainedQuery> queries, int limit) {
    // Return early, because opening a cursor for each filter would cost more than the subscription
    // itself.
    if (count == 0) {
      return Collections.nCopies(queries.size(), State.RetainedPage.EMPTY);
    }
    var room = new Room(limit, SHARED_PAGE_BYTES_MAX);
    List<State.RetainedPage> pages = new ArrayList<>();
    for (RetainedQuery query : queries) {
      pages.add(withoutDetails(match(query.filter(), query.after(), room)));
      if (room.isFull() || room.steps <= 0) {
        break;
      }
    }
    return pages;
  }

  private static State.RetainedPage withoutDetails(Page page) {
    List<Message> messages = new ArrayList<>(page.messages.size());
    long[] storedAtMillis = new long[page.messages.size()];
    for (Found found : page.messages) {
      storedAtMillis[messages.size()] = found.storedAtMillis;
      messages.add(found.message);
    }
    return new State.RetainedPage(messages, storedAtMillis, page.next);
  }

  /// Extracts the topic from the key of a [Keys#RETAINED] record.
  public static String topic(byte[] key) {
    byte[] topic = Arrays.copyOfRange(key, 1, key.length);
    for (int i = 0; i < topic.length; i++) {
      topic[i] = topic[i] == 0 ? (byte) '/' : topic[i];
    }
    return new String(topic, UTF_8);
  }

  private Found decode(byte[] stored) {
    var record = new ByteReader(stored);
    Records.RetainedHead head = Records.readRetainedHead(record);
    Message message =
        head.pooledId() == 0 ? Records.readMessage(record) : pool.read(head.pooledId());
    return new Found(message, head.expiryNumber(), head.pooledId(), head.storedAtMillis());
  }
}
