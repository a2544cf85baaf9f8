package io.relais.storage.tools;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.storage.Command;
import io.relais.storage.Command.Due;
import io.relais.storage.ExclusiveHolder;
import io.relais.storage.Keys;
import io.relais.storage.Message;
import io.relais.storage.Meta;
import io.relais.storage.Queue;
import io.relais.storage.QueueEntry;
import io.relais.storage.Queues;
import io.relais.storage.Records;
import io.relais.storage.SharedQueue;
import io.relais.storage.StoreFormat;
import io.relais.storage.StoredSession;
import io.relais.storage.StreamState;
import io.relais.storage.Users;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.Tables;
import io.relais.storage.table.Writes;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Fills an empty store with [StoredItem]s, which must arrive in the order in which [StoreReader]
/// reads them. The writer derives the totals, the reference counts of messages that several records
/// share, and the schedule of timed events from the items. A node cannot open the store until
/// [#finish] has completed.
///
/// Owner: one thread. Limits: a batch of [#BATCH_BYTES], in addition to what [PoolReferences]
/// needs.
public final class StoreWriter {
  private static final int BATCH_BYTES = 1 << 20;

  private final Tables tables;
  private final Writes writes = new Writes();
  private final StreamWriter streams = new StreamWriter(writes);
  private final SetAsideWriter setAside = new SetAsideWriter(writes);
  private final Set<ByteBuffer> pending = new HashSet<>(); // keys in `writes`
  private final Set<Long> queues = new HashSet<>();
  private final ByteWriter key = new ByteWriter(256);
  private final ByteWriter value = new ByteWriter(4096);
  private StoredItem.@Nullable Header header;
  private StoredItem.@Nullable QueueBounds queue; // the queue that the next entries belong to
  private boolean isGroup;
  private long lastSequence; // the sequence number of the last queue entry
  private int queueCount;
  private long queueBytes;
  private long lastNumber; // highest ID of a queue, message or scheduled event
  private long queuedCount;
  private long bytes;
  private int retainedCount;
  private long retainedBytes;
  private int delayedCount;

  /// @param tables empty tables, which are filled in batches
  public StoreWriter(Tables tables) {
    this.tables = tables;
  }

  /// @throws InvalidItemException with a message for the user. In that case, nothing of the item
  ///   has been written
  public void put(StoredItem item) throws InvalidItemException {
    if ((header == null) != (item instanceof StoredItem.Header)) {
      throw new InvalidItemException(
          header == null
              ? "the header must come first"
              : "only one header is allowed, at the beginning");
    }
    switch (item) {
      case StoredItem.Header h -> header(h);
      case StoredItem.Node n -> {
        value.clear().variable(n.incarnation());
        putOnce(Keys.text(key, Keys.NODE, n.node()), "node '" + n.node() + "'");
      }
      case StoredItem.User u -> {
        Records.user(value.clear(), new Users.Kept(u.passwordHash(), u.groups()));
        putOnce(Keys.text(key, Keys.USER, u.username()), "user '" + u.username() + "'");
      }
      case StoredItem.Document d -> {
        value.clear().sized(d.content());
        putOnce(
            Keys.document(key, d.collection(), d.id()),
            "document '%s' of '%s'".formatted(d.id(), d.collection()));
      }
      case StoredItem.PooledMessage m -> message(m);
      case StoredItem.Session s -> session(s);
      case StoredItem.WillTopic t -> {
        value.clear().variable(t.publishedMillis());
        putOnce(Keys.text(key, Keys.WILL_TOPIC, t.name()), "will topic '" + t.name() + "'");
      }
      case StoredItem.Group g -> group(g);
      case StoredItem.Entry e -> entry(e);
      case StoredItem.Retained r -> retained(r);
      case StoredItem.Delayed d -> delayed(d);
      case StoredItem.Stream s -> beginStream(streams.begin(s));
      case StoredItem.Backlog b -> beginStream(streams.begin(b));
      case StoredItem.Recorded r -> streams.add(r);
      case StoredItem.SetAside s -> setAside.add(s);
      case StoredItem.Exclusive e -> {
        new ExclusiveHolder(e.clientId(), e.node(), e.incarnation()).write(value.clear());
        putOnce(Keys.text(key, Keys.EXCLUSIVE, e.filter()), "exclusive filter " + e.filter());
      }
    }
    if (writes.length() > BATCH_BYTES) {
      flush(false);
    }
  }

  private void flush(boolean sync) {
    tables.write(writes, sync);
    pending.clear();
  }

  /// Writes [#value] under the key `at`, and fails if the key already exists.
  ///
  /// @param label names the record in the error message
  private void putOnce(ByteWriter at, String label) throws InvalidItemException {
    byte[] bytes = at.copy();
    if (pending.contains(ByteBuffer.wrap(bytes)) || tables.get(bytes) != null) {
      throw new InvalidItemException(label + " appears more than once");
    }
    pending.add(ByteBuffer.wrap(bytes));
    writes.put(at, value);
  }

  private void header(StoredItem.Header h) throws InvalidItemException {
    if (!StoreFormat.KNOWN.contains(h.format())) {
      throw new InvalidItemException(
          "the format is %d, but this version of Relais reads %s; import it with the version that wrote it"
              .formatted(h.format(), StoreFormat.KNOWN));
    }
    header = h;
    lastNumber = h.lastNumber();
  }

  private StoredItem.Header header() {
    StoredItem.Header known = header;
    if (known == null) {
      throw new IllegalStateException("There is no header");
    }
    return known;
  }

  private long number(long number, String label) throws InvalidItemException {
    if (number < 1 || number > header().lastNumber()) {
      throw new InvalidItemException(
          "the number of %s is %d, but must be from 1 to the header's lastNumber, %d"
              .formatted(label, number, header().lastNumber()));
    }
    return number;
  }

  private void message(StoredItem.PooledMessage m) throws InvalidItemException {
    number(m.id(), "a message");
    Records.writeMessage(value.clear(), m.message());
    putOnce(Keys.number(key, Keys.POOLED, m.id()), "message " + m.id());
    value.clear().variable(0).variable(m.message().bytes());
    writes.put(
        Keys.number(key, Keys.REFERENCES, m.id()), value); // references are counted at the end
    bytes += m.message().bytes();
  }

  private void session(StoredItem.Session s) throws InvalidItemException {
    if (s.epoch() > header().position()) {
      throw new InvalidItemException(
          "the epoch of the session is %d, but must be at most the header's position, %d"
              .formatted(s.epoch(), header().position()));
    }
    var session = new StoredSession(s.clientId(), s.persistent(), new Queue(s.queue().queue()));
    session.epoch = s.epoch();
    session.owner = s.owner();
    session.incarnation = s.incarnation();
    session.expirySeconds = s.expirySeconds();
    session.window = s.window();
    session.sentBelow = s.sentBelow();
    session.deferred = s.deferred();
    session.ended = s.ended();
    session.willDueMillis = s.willDueMillis();
    session.separateCopies = s.separateCopies();
    session.user = s.user();
    session.setRights(s.rights());
    Command.StoredWill will = s.will();
    if (will != null) {
      session.willBytes = will.message().bytes();
      session.willDelaySeconds = will.delaySeconds();
    }
    session.willAt = at(s.willAt());
    session.endAt = at(s.endAt());
    begin(s.queue(), false);
    session.write(value.clear());
    putOnce(Keys.text(key, Keys.SESSION, s.clientId()), "session '" + s.clientId() + "'");
    if (will != null) {
      Records.writeWill(value.clear(), will);
      writes.put(Keys.text(key, Keys.WILL, s.clientId()), value);
      bytes += session.willBytes;
    }
    if (session.willAt.isSet()) {
      due(session.willAt, new Due.WillDue(s.clientId(), s.epoch()));
    }
    if (session.endAt.isSet()) {
      due(session.endAt, new Due.SessionExpired(s.clientId(), s.epoch()));
    }
    for (StoredItem.Subscription subscription : s.subscriptions()) {
      String filter = subscription.options().filter().text();
      Records.writeSubscription(value.clear(), subscription.options(), subscription.owedAfter());
      putOnce(
          Keys.subscription(key, s.clientId(), filter),
          "subscription '%s' of '%s'".formatted(filter, s.clientId()));
    }
    for (int id : s.receivedIds()) {
      value.clear();
      putOnce(
          Keys.number(key, Keys.RECEIVED, s.queue().queue()).u2(id),
          "packet ID %d of '%s'".formatted(id, s.clientId()));
    }
  }

  private StoredSession.At at(StoredItem.@Nullable Scheduled scheduled)
      throws InvalidItemException {
    return scheduled == null
        ? StoredSession.At.NEVER
        : new StoredSession.At(
            scheduled.atMillis(), number(scheduled.number(), "a scheduled session event"));
  }

  private void due(StoredSession.At at, Due event) throws InvalidItemException {
    Records.writeDue(value.clear(), event);
    putOnce(
        Keys.pair(key, Keys.DUE, at.millis(), at.number()),
        "the event scheduled at %d with number %d".formatted(at.millis(), at.number()));
  }

  private void group(StoredItem.Group g) throws InvalidItemException {
    if (!g.filter().isShared()) {
      throw new InvalidItemException(
          "the group has the filter '%s'; expected $share/GROUP/FILTER or $queue/NAME/FILTER"
              .formatted(g.filter().text()));
    }
    begin(g.queue(), true);
    value.clear().u8(g.queue().queue());
    if (g.paused()) {
      value.u1(1);
    }
    putOnce(Keys.text(key, Keys.GROUP, g.filter().text()), "group '" + g.filter().text() + "'");
  }

  // ---- queues

  private void begin(StoredItem.QueueBounds bounds, boolean ofGroup) throws InvalidItemException {
    number(bounds.queue(), "a queue");
    if (bounds.head() < 0 || bounds.next() < bounds.head()) {
      throw new InvalidItemException(
          "the queue has head %d and next %d; head must be 0 or more, and next must not be less than head"
              .formatted(bounds.head(), bounds.next()));
    }
    endQueue();
    if (!queues.add(bounds.queue())) {
      throw new InvalidItemException("queue " + bounds.queue() + " appears more than once");
    }
    queue = bounds;
    isGroup = ofGroup;
    lastSequence = bounds.head() - 1;
    queueCount = 0;
    queueBytes = 0;
  }

  private void endQueue() {
    StoredItem.QueueBounds ended = queue;
    queue = null;
    long first = isGroup ? SharedQueue.FIRST_SEQUENCE : 0;
    if (ended == null || ended.head() == first && ended.next() == first) {
      return; // the queue never had an entry
    }
    Queues.encode(value.clear(), ended.head(), ended.next(), queueCount, queueBytes);
    writes.put(Keys.number(key, Keys.QUEUE, ended.queue()), value);
  }

  private void entry(StoredItem.Entry e) throws InvalidItemException {
    StoredItem.QueueBounds bounds = queue;
    if (bounds == null || e.queue() != bounds.queue()) {
      throw new InvalidItemException(
          "the entry belongs to queue %d; entries must follow the session or group that owns their queue, but the current queue is %s"
              .formatted(e.queue(), bounds == null ? "none" : Long.toString(bounds.queue())));
    }
    if (e.sequence() <= lastSequence || e.sequence() >= bounds.next()) {
      throw new InvalidItemException(
          "the sequence of the entry is %d, but must be at least %d and less than the queue's next, %d"
              .formatted(e.sequence(), lastSequence + 1, bounds.next()));
    }
    if (e.qos() < 1 || e.qos() > 2) {
      throw new InvalidItemException("the qos of an entry must be 1 or 2, not " + e.qos());
    }
    int messageBytes = e.message() == null ? pooledBytes(e.pooledId()) : e.message().bytes();
    Records.writeEntry(
        value.clear(),
        new Records.EntryHead(e.qos(), e.retain(), messageBytes, e.pooledId(), e.subscriptionIds()),
        e.message());
    writes.put(Keys.pair(key, Keys.ENTRY, e.queue(), e.sequence()), value);
    if (e.released()) {
      writes.put(Keys.pair(key, Keys.RELEASED, e.queue(), e.sequence()), value.clear());
    }
    if (e.otherPacketId() != 0) {
      value.clear().u2(e.otherPacketId());
      writes.put(Keys.pair(key, Keys.PACKET_ID, e.queue(), e.sequence()), value);
    }
    if (e.from() != null) {
      value.clear().sized(e.from().text());
      writes.put(Keys.pair(key, Keys.ORIGIN, e.queue(), e.sequence()), value);
    }
    lastSequence = e.sequence();
    queueCount++;
    queueBytes += messageBytes + QueueEntry.OVERHEAD_BYTES;
    queuedCount++;
    bytes += e.message() == null ? 0 : messageBytes;
  }

  private int pooledBytes(long id) throws InvalidItemException {
    var count = new ByteReader(pooled(Keys.REFERENCES, id));
    count.variable();
    return count.variableInt();
  }

  private byte[] pooled(char table, long id) throws InvalidItemException {
    if (pending.contains(ByteBuffer.wrap(Keys.number(key, Keys.POOLED, id).copy()))) {
      flush(false);
    }
    byte[] stored = tables.get(Keys.number(key, table, id).copy());
    if (stored == null) {
      throw new InvalidItemException("message " + id + " must be defined before it is referenced");
    }
    return stored;
  }

  // ---- retained and delayed messages

  private void retained(StoredItem.Retained r) throws InvalidItemException {
    Message message =
        r.message() == null
            ? Records.readMessage(new ByteReader(pooled(Keys.POOLED, r.pooledId())))
            : r.message();
    if (!message.topic().equals(r.topic())) {
      throw new InvalidItemException(
          "topic '%s' cannot retain a message published to '%s'"
              .formatted(r.topic(), message.topic()));
    }
    if (message.payload().length == 0) {
      throw new InvalidItemException(
          "a retained message must have a payload; without one nothing is retained");
    }
    long at = message.expiresAtMillis();
    long number = 0;
    if (at != 0) {
      number =
          r.expiryNumber() == 0 ? ++lastNumber : number(r.expiryNumber(), "a message that expires");
    }
    Records.writeRetained(value.clear(), message, r.storedAtMillis(), number, r.pooledId());
    putOnce(
        Keys.retained(key, message.topicBytes()), "the retained message of '" + r.topic() + "'");
    if (number != 0) {
      due(new StoredSession.At(at, number), new Due.RetainedExpired(r.topic(), at, number));
    }
    retainedCount++;
    retainedBytes += message.bytes();
    bytes += r.message() == null ? 0 : message.bytes();
  }

  private void delayed(StoredItem.Delayed d) throws InvalidItemException {
    number(d.number(), "a delayed message");
    value.clear().u8(d.dueAtMillis());
    Records.writeMessage(value, d.message());
    putOnce(Keys.number(key, Keys.DELAYED, d.number()), "delayed message " + d.number());
    due(
        new StoredSession.At(d.dueAtMillis(), d.number()),
        new Due.DelayedDue(d.dueAtMillis(), d.number()));
    delayedCount++;
    bytes += d.message().bytes();
  }

  // ---- streams

  private void beginStream(StreamState stream) throws InvalidItemException {
    stream.write(value.clear());
    putOnce(Keys.number(key, Keys.STREAM, stream.id()), "stream " + stream.id());
  }

  /// Counts the references to each message, and completes the store on disk.
  ///
  /// @throws InvalidItemException if there was no header, or nothing refers to a
  ///   [StoredItem.PooledMessage]
  public void finish() throws InvalidItemException {
    if (header == null) {
      throw new InvalidItemException("the input is empty; the first line must be the header");
    }
    endQueue();
    streams.end();
    setAside.end();
    flush(false);
    countReferences();
    // Write the metadata in two batches. The second batch records that the first one was synced. A
    // check of the write-ahead log can then tell a damaged first batch from one that was never
    // written.
    for (long synced : new long[] {0, header().position()}) {
      writes.head(meta(synced).numbers());
      flush(true);
    }
  }

  private Meta meta(long syncedPosition) {
    return new Meta(
        header().position(),
        syncedPosition,
        header().logTimeMillis(),
        header().wallMillis(),
        lastNumber,
        queuedCount,
        bytes,
        retainedCount,
        retainedBytes,
        delayedCount);
  }

  private void countReferences() throws InvalidItemException {
    long[] unused = {0};
    new PoolReferences(tables, PoolReferences.WINDOW, queue -> true)
        .count(
            new PoolReferences.Found() {
              @Override
              public void message(long id, int references) {
                if (references == 0) {
                  unused[0] = id;
                  return;
                }
                byte[] stored = tables.get(Keys.number(key, Keys.REFERENCES, id).copy());
                var count = new ByteReader(java.util.Objects.requireNonNull(stored));
                count.variable();
                value.clear().variable(references).variable(count.variable());
                writes.put(Keys.number(key, Keys.REFERENCES, id), value);
                if (writes.length() > BATCH_BYTES) {
                  flush(false);
                }
              }

              @Override
              public void missing(byte[] from, long id) {
                throw new IllegalStateException(
                    "Message " + id + " was there for " + new String(from, UTF_8));
              }
            });
    if (unused[0] != 0) {
      throw new InvalidItemException(
          "message " + unused[0] + " is never referenced; remove it, or add a reference to it");
    }
  }
}
