package io.relais.storage.tools;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command;
import io.relais.storage.DataDirectory;
import io.relais.storage.EntryCursor;
import io.relais.storage.ExclusiveHolder;
import io.relais.storage.Keys;
import io.relais.storage.Message;
import io.relais.storage.Meta;
import io.relais.storage.Queue;
import io.relais.storage.Queues;
import io.relais.storage.Records;
import io.relais.storage.RetainedMessages;
import io.relais.storage.SetAsideList;
import io.relais.storage.SetAsideMessage;
import io.relais.storage.SharedQueue;
import io.relais.storage.StoredSession;
import io.relais.storage.StreamBlock;
import io.relais.storage.StreamState;
import io.relais.storage.Streams;
import io.relais.storage.Users;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.Cursor;
import io.relais.storage.table.StoreException;
import io.relais.storage.table.Tables;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads the contents of a store as a sequence of [StoredItem]s. It omits the leftover entries of
/// deleted queues, and the backlogs in which no message waits. It also omits the store's limits,
/// because a node sets them when it starts.
///
/// Owner: one thread, while nothing is written. Limits: one session or entry at a time is in
/// memory, in addition to the IDs of deleted queues and what [PoolReferences] needs.
public final class StoreReader {
  private final Tables tables;
  private final Consumer<StoredItem> items;
  private final Set<Long> gone = new HashSet<>();
  private final ByteWriter key = new ByteWriter(64);

  private StoreReader(Tables tables, Consumer<StoredItem> items) {
    this.tables = tables;
    this.items = items;
  }

  /// @throws StoreException if the tables contain a record that cannot be read
  public static void read(Tables tables, Consumer<StoredItem> items) {
    new StoreReader(tables, items).run();
  }

  private void run() {
    byte[] stored = tables.get(Keys.first(Keys.META));
    Meta meta = stored == null ? Meta.EMPTY : Meta.read(new ByteReader(stored));
    items.accept(
        new StoredItem.Header(
            DataDirectory.FORMAT,
            meta.position(),
            meta.logTimeMillis(),
            meta.wallMillis(),
            meta.lastNumber()));
    each(
        Keys.NODE,
        (at, value) ->
            items.accept(new StoredItem.Node(text(at), new ByteReader(value).variable())));
    each(
        Keys.USER,
        (at, value) -> {
          Users.Kept user = Records.user(new ByteReader(value));
          items.accept(new StoredItem.User(text(at), user.passwordHash(), user.groups()));
        });
    each(
        Keys.DOCUMENT,
        (at, value) -> {
          var parts = new ByteReader(at, 1);
          items.accept(
              new StoredItem.Document(
                  parts.string(), new String(parts.rest(), UTF_8), new ByteReader(value).string()));
        });
    each(Keys.GARBAGE, (at, value) -> gone.add(new ByteReader(at, 1).u8()));
    messages();
    try (var queues = new Entries()) {
      each(Keys.SESSION, (at, value) -> session(text(at), value, queues));
      each(Keys.GROUP, (at, value) -> group(text(at), value, queues));
    }
    each(
        Keys.WILL_TOPIC,
        (at, value) ->
            items.accept(new StoredItem.WillTopic(text(at), new ByteReader(value).variable())));
    each(Keys.RETAINED, this::retained);
    each(Keys.DELAYED, this::delayed);
    each(Keys.STREAM, this::stream);
    each(Keys.SET_ASIDE_LIST, this::setAside);
    each(
        Keys.EXCLUSIVE,
        (at, value) -> {
          ExclusiveHolder holder = ExclusiveHolder.read(new ByteReader(value));
          items.accept(
              new StoredItem.Exclusive(
                  text(at), holder.clientId(), holder.node(), holder.incarnation()));
        });
  }

  private void stream(byte[] at, byte[] value) {
    long id = new ByteReader(at, 1).u8();
    if (id <= Streams.LIMIT_ID) {
      return;
    }
    StreamState stream = StreamState.read(id, new ByteReader(value));
    if (stream.followers().containsKey(Streams.REPLAY)) {
      items.accept(
          new StoredItem.Stream(
              id,
              stream.name().substring(Streams.REPLAY.length()),
              stream.filter(),
              stream.first(),
              List.copyOf(stream.wanted().keySet())));
    } else if (stream.followers().keySet().stream().anyMatch(name -> stream.waiting(name) > 0)) {
      items.accept(backlog(stream));
    } else {
      return;
    }
    byte[] blocks = Keys.number(new ByteWriter(16), Keys.BLOCK, id).copy();
    try (Cursor cursor = tables.cursor(blocks, Keys.behind(blocks))) {
      for (; cursor.isValid(); cursor.next()) {
        long storedAtMillis = StreamBlock.Key.read(cursor.key()).atMillis();
        for (StreamBlock.Entry entry : new StreamBlock(cursor.value()).entries()) {
          items.accept(
              new StoredItem.Recorded(storedAtMillis, entry.arrivalMillis(), entry.message()));
        }
      }
    }
  }

  private static StoredItem.Backlog backlog(StreamState stream) {
    List<StoredItem.Follower> followers = new ArrayList<>();
    stream
        .followers()
        .forEach(
            (name, at) -> {
              List<String> nodes =
                  stream.wanted().entrySet().stream()
                      .filter(request -> request.getValue().contains(name))
                      .map(Map.Entry::getKey)
                      .toList();
              followers.add(
                  new StoredItem.Follower(name, at.offset(), nodes, stream.skippedBy(name)));
            });
    return new StoredItem.Backlog(
        stream.id(),
        stream.name(),
        stream.filter(),
        stream.first(),
        stream.next(),
        stream.gaps(),
        followers);
  }

  private void setAside(byte[] at, byte[] value) {
    SetAsideList list = SetAsideList.read(text(at), new ByteReader(value));
    byte[] from = Keys.setAside(key, list.destination(), list.first()).copy();
    try (Cursor cursor =
        tables.cursor(from, Keys.setAside(key, list.destination(), list.next()).copy())) {
      for (; cursor.isValid(); cursor.next()) {
        SetAsideMessage message =
            SetAsideMessage.read(Keys.setAsideId(cursor.key()), new ByteReader(cursor.value()));
        items.accept(new StoredItem.SetAside(list.destination(), list.mountPoint(), message));
      }
    }
  }

  private void each(char table, BiConsumer<byte[], byte[]> record) {
    try (Cursor cursor = tables.cursor(Keys.first(table), Keys.behind(table))) {
      for (; cursor.isValid(); cursor.next()) {
        record.accept(cursor.key(), cursor.value());
      }
    }
  }

  private static String text(byte[] key) {
    return new String(key, 1, key.length - 1, UTF_8);
  }

  /// Reads the pooled messages, which are stored once and shared by reference. Skips those that
  /// only deleted queues refer to.
  private void messages() {
    new PoolReferences(tables, PoolReferences.WINDOW, queue -> !gone.contains(queue))
        .count(
            new PoolReferences.Found() {
              @Override
              public void message(long id, int references) {
                if (references > 0) {
                  items.accept(new StoredItem.PooledMessage(id, pooled(id)));
                }
              }

              @Override
              public void missing(byte[] from, long id) {
                throw missingMessage(id);
              }
            });
  }

  private Message pooled(long id) {
    byte[] stored = tables.get(Keys.number(key, Keys.POOLED, id).copy());
    if (stored == null) {
      throw missingMessage(id);
    }
    return Records.readMessage(new ByteReader(stored));
  }

  private static StoreException missingMessage(long id) {
    return new StoreException("Message " + id + " is referenced but missing");
  }

  private void session(String clientId, byte[] value, Entries entries) {
    StoredSession session = StoredSession.read(clientId, new ByteReader(value), this::queue);
    long queue = session.queue.id;
    List<StoredItem.Subscription> subscriptions = new ArrayList<>();
    byte[] prefix = Keys.subscription(key, clientId, "").copy();
    try (Cursor cursor = tables.cursor(prefix, Keys.behind(prefix))) {
      for (; cursor.isValid(); cursor.next()) {
        var record = new ByteReader(cursor.key(), prefix.length);
        subscriptions.add(
            new StoredItem.Subscription(
                Records.readSubscription(
                    new String(record.rest(), UTF_8), new ByteReader(cursor.value())),
                Records.readOwed(cursor.value())));
      }
    }
    List<Integer> received = new ArrayList<>();
    byte[] first = Keys.number(key, Keys.RECEIVED, queue).copy();
    try (Cursor cursor = tables.cursor(first, Keys.behind(first))) {
      for (; cursor.isValid(); cursor.next()) {
        received.add(new ByteReader(cursor.key(), first.length).u2());
      }
    }
    items.accept(
        new StoredItem.Session(
            clientId,
            session.persistent,
            bounds(session.queue),
            session.epoch,
            session.owner,
            session.incarnation,
            session.expirySeconds,
            session.window,
            session.sentBelow,
            session.deferred,
            session.ended,
            will(session),
            scheduled(session.willAt),
            scheduled(session.endAt),
            subscriptions,
            received,
            session.willDueMillis,
            session.separateCopies,
            session.user,
            session.rights()));
    if (!gone.contains(queue)) {
      entries.read(queue);
    }
  }

  private Command.@Nullable StoredWill will(StoredSession session) {
    if (session.willBytes == 0) {
      return null;
    }
    byte[] stored = tables.get(Keys.text(key, Keys.WILL, session.clientId).copy());
    if (stored == null) {
      throw new StoreException("The will of client '" + session.clientId + "' is missing");
    }
    return Records.readWill(new ByteReader(stored));
  }

  private Queue queue(long id) {
    return queue(id, 0);
  }

  private Queue queue(long id, long firstSequence) {
    byte[] at = Keys.number(key, Keys.QUEUE, id).copy();
    byte[] stored = gone.contains(id) ? null : tables.get(at);
    return stored == null ? new Queue(id, firstSequence) : Queues.decode(at, stored);
  }

  private static StoredItem.QueueBounds bounds(Queue queue) {
    return new StoredItem.QueueBounds(queue.id, queue.head(), queue.next());
  }

  private static StoredItem.@Nullable Scheduled scheduled(StoredSession.At at) {
    return at.isSet() ? new StoredItem.Scheduled(at.millis(), at.number()) : null;
  }

  private void group(String filter, byte[] value, Entries entries) {
    var record = new ByteReader(value);
    Queue queue = queue(record.u8(), SharedQueue.FIRST_SEQUENCE);
    items.accept(new StoredItem.Group(Records.filter(filter), bounds(queue), !record.isAtEnd()));
    entries.read(queue.id);
  }

  /// Reads the entries of one queue at a time, reusing the same cursors.
  private final class Entries implements AutoCloseable {
    private final Cursor entries = EntryCursor.of(tables);
    private final Cursor released = cursor(Keys.RELEASED);
    private final Cursor packetIds = cursor(Keys.PACKET_ID);
    private final Cursor origins = cursor(Keys.ORIGIN);

    private Cursor cursor(char table) {
      return tables.cursor(Keys.first(table), Keys.behind(table));
    }

    private static long queue(Cursor cursor) {
      return new ByteReader(cursor.key(), 1).u8();
    }

    private static long sequence(Cursor cursor) {
      return new ByteReader(cursor.key(), 9).u8();
    }

    void read(long queue) {
      Set<Long> releasedSequences = new HashSet<>();
      Map<Long, SubscriptionFilter> from = new HashMap<>();
      released.seek(Keys.number(key, Keys.RELEASED, queue).copy());
      for (; released.isValid() && queue(released) == queue; released.next()) {
        releasedSequences.add(sequence(released));
      }
      Map<Long, Integer> otherIds = new HashMap<>();
      packetIds.seek(Keys.number(key, Keys.PACKET_ID, queue).copy());
      for (; packetIds.isValid() && queue(packetIds) == queue; packetIds.next()) {
        otherIds.put(sequence(packetIds), new ByteReader(packetIds.value()).u2());
      }
      origins.seek(Keys.number(key, Keys.ORIGIN, queue).copy());
      for (; origins.isValid() && queue(origins) == queue; origins.next()) {
        from.put(sequence(origins), Records.filter(new ByteReader(origins.value()).string()));
      }
      entries.seek(Keys.number(key, Keys.ENTRY, queue).copy());
      for (; entries.isValid() && queue(entries) == queue; entries.next()) {
        long sequence = sequence(entries);
        var record = new ByteReader(entries.value());
        Records.EntryHead head = Records.readEntryHead(record);
        items.accept(
            new StoredItem.Entry(
                queue,
                sequence,
                head.qos(),
                head.retain(),
                head.ids(),
                releasedSequences.contains(sequence),
                otherIds.getOrDefault(sequence, 0),
                from.get(sequence),
                head.pooledId(),
                head.pooledId() == 0 ? Records.readMessage(record) : null));
      }
    }

    @Override
    public void close() {
      entries.close();
      released.close();
      packetIds.close();
      origins.close();
    }
  }

  private void retained(byte[] at, byte[] value) {
    var record = new ByteReader(value);
    Records.RetainedHead head = Records.readRetainedHead(record);
    String topic = RetainedMessages.topic(at);
    items.accept(
        new StoredItem.Retained(
            topic,
            head.storedAtMillis(),
            head.pooledId(),
            head.pooledId() == 0 ? Records.readMessage(record) : null,
            head.expiryNumber()));
  }

  private void delayed(byte[] at, byte[] value) {
    var record = new ByteReader(value);
    long due = record.u8();
    items.accept(
        new StoredItem.Delayed(new ByteReader(at, 1).u8(), due, Records.readMessage(record)));
  }
}
