package io.relais.storage.tools;

import static io.relais.storage.tools.CheckedTables.filter;
import static io.relais.storage.tools.CheckedTables.require;
import static io.relais.storage.tools.CheckedTables.text;
import static io.relais.storage.tools.CheckedTables.whole;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command;
import io.relais.storage.Command.Due;
import io.relais.storage.EntryCursor;
import io.relais.storage.ExclusiveHolder;
import io.relais.storage.Keys;
import io.relais.storage.Message;
import io.relais.storage.Meta;
import io.relais.storage.Nodes;
import io.relais.storage.Queue;
import io.relais.storage.Records;
import io.relais.storage.ReplayPosition;
import io.relais.storage.RetainedMessages;
import io.relais.storage.SessionUser;
import io.relais.storage.StoreLimits;
import io.relais.storage.StoredSession;
import io.relais.storage.StoredSubscription;
import io.relais.storage.Users;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.Tables;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Reads every record of a store and checks that it is consistent with the other records. Every
/// referenced record must exist, and all counts must be correct.
///
/// Owner: one thread, while nothing is written. Limits: the client IDs of all sessions are in
/// memory, in addition to what [QueueCheck] and [PoolReferences] need.
final class RecordCheck {
  private final CheckedTables tables;
  private final StoreCheck.Findings found;
  private final ByteWriter key = new ByteWriter(64);
  private final QueueCheck queues;
  private final Set<String> clients = new HashSet<>();
  // number of subscribers, keyed by the filter of the shared subscription
  private final Map<String, Integer> members = new HashMap<>();
  private Meta meta = Meta.EMPTY;

  RecordCheck(Tables tables, StoreCheck.Findings found) {
    this.tables = new CheckedTables(tables, found);
    this.found = found;
    this.queues = new QueueCheck(this.tables, found);
  }

  void run() {
    tables.findUnknown();
    byte[] stored = tables.get(Keys.start(key, Keys.META));
    if (stored == null) {
      tables.expectEmpty();
      return;
    }
    tables.attempt(
        "the store metadata record", () -> meta = whole(new ByteReader(stored), Meta::read));
    found.meta = meta;
    tables.each(Keys.LIMITS, "limits", this::limits);
    tables.each(Keys.NODE, "node", (at, value) -> whole(new ByteReader(value), Nodes.Last::read));
    tables.each(Keys.USER, "user", this::user);
    tables.each(Keys.DOCUMENT, "document", this::document);
    tables.each(Keys.GARBAGE, "queue marked for deletion", this::garbage);
    tables.each(Keys.SESSION, "session", this::session);
    tables.each(Keys.WILL, "will", this::will);
    tables.each(
        Keys.WILL_TOPIC,
        "will topic",
        (at, value) -> whole(new ByteReader(value), ByteReader::variable));
    tables.each(Keys.GROUP, "group", this::group);
    tables.each(Keys.SUBSCRIPTION, "subscription", this::subscription);
    tables.each(Keys.EXCLUSIVE, "exclusive filter", this::exclusive);
    tables.attempt("the queues", queues::run);
    members.forEach(this::checkGroupIsNeeded);
    tables.each(Keys.RELEASED, "PUBREC", this::released);
    tables.each(Keys.PACKET_ID, "alternate packet ID", this::otherPacketId);
    tables.each(Keys.RECEIVED, "packet ID", this::received);
    tables.each(Keys.ORIGIN, "origin", this::origin);
    tables.each(Keys.POOLED, "message", this::message);
    tables.each(Keys.REFERENCES, "reference count", this::count);
    tables.each(Keys.RETAINED, "retained message", this::retained);
    tables.each(Keys.DELAYED, "delayed message", this::delayed);
    tables.each(Keys.DUE, "due", this::due);
    new StreamCheck(tables).run();
    new SetAsideCheck(tables).run();
    tables.attempt("the references to messages", this::references);
    sums();
  }

  private void limits(byte[] at, byte[] value) {
    if (Arrays.equals(at, Keys.diskCapacity(key).copy())) {
      whole(
          new ByteReader(value), from -> from.variable() + (from.isAtEnd() ? 0 : from.variable()));
    } else {
      whole(new ByteReader(value), StoreLimits::read);
    }
  }

  private void checkNumber(long number, String label) {
    require(
        number > 0 && number <= meta.lastNumber(),
        "%s has the number %d, but the last number assigned is %d",
        label,
        number,
        meta.lastNumber());
  }

  // ---- users, sessions and subscriptions

  private void user(byte[] at, byte[] value) {
    Users.Kept user = whole(new ByteReader(value), Records::user);
    require(!user.passwordHash().isEmpty(), "it has no hash");
    require(!user.groups().contains(""), "it is in a group without a name");
    found.users++;
  }

  private void document(byte[] at, byte[] value) {
    var parts = new ByteReader(at, 1);
    require(!parts.string().isEmpty(), "it is in no collection");
    require(parts.left() > 0, "it has no ID");
    whole(new ByteReader(value), ByteReader::string);
  }

  private void garbage(byte[] at, byte[] value) {
    queues.addGarbage(whole(new ByteReader(at, 1), ByteReader::u8));
  }

  private void session(byte[] at, byte[] value) {
    String clientId = text(at);
    clients.add(clientId);
    found.sessions++;
    StoredSession session =
        whole(new ByteReader(value), from -> StoredSession.read(clientId, from, Queue::new));
    place(session.queue.id, new QueueCheck.Place("client '" + clientId + "'", true));
    require(
        session.epoch > 0 && session.epoch <= meta.position(),
        "its epoch is %d, but the position is %d",
        session.epoch,
        meta.position());
    require(session.window >= 1, "its window is 0");
    SessionUser user = session.user;
    if (user != null && user.isOwner()) {
      require(session.persistent && !session.ended, "a user owns it, but it is not persistent");
    } else if (user != null) {
      require(session.owner != null, "its user neither owns it nor is connected");
    }
    var willDue = new Due.WillDue(clientId, session.epoch);
    requireScheduled(session.willAt, willDue, "its will");
    requireScheduled(session.endAt, new Due.SessionExpired(clientId, session.epoch), "its expiry");
    require(
        session.owner != null || session.endAt.isSet() || session.expirySeconds == Command.NEVER,
        "no client is connected, but no expiry is scheduled");
    require(
        !session.willAt.isSet() || session.willBytes > 0,
        "a will is scheduled, but the session has no will");
    require(
        session.willBytes == 0 || tables.get(Keys.text(key, Keys.WILL, clientId)) != null,
        "its will is missing");
  }

  private void will(byte[] at, byte[] value) {
    String clientId = text(at);
    int size = whole(new ByteReader(value), Records::readWill).message().bytes();
    found.bytes += size;
    byte[] stored = tables.get(Keys.text(key, Keys.SESSION, clientId));
    require(stored != null, "the client has no session");
    if (stored != null) {
      StoredSession session = StoredSession.read(clientId, new ByteReader(stored), Queue::new);
      require(
          session.willBytes == size,
          "it has %d bytes, but its session says %d",
          size,
          session.willBytes);
    }
  }

  private void place(long queue, QueueCheck.Place place) {
    checkNumber(queue, "its queue");
    queues.add(queue, place);
  }

  private void requireScheduled(StoredSession.At scheduled, Due event, String label) {
    if (!scheduled.isSet()) {
      return;
    }
    require(
        isScheduled(event, scheduled.millis(), scheduled.number()),
        "%s is due at %d, but is not scheduled for that time",
        label,
        scheduled.millis());
  }

  private boolean isScheduled(Due event, long atMillis, long number) {
    byte[] due = tables.get(Keys.pair(key, Keys.DUE, atMillis, number));
    return due != null && Records.readDue(atMillis, number, new ByteReader(due)).equals(event);
  }

  private void group(byte[] at, byte[] value) {
    SubscriptionFilter filter = filter(text(at));
    require(filter.isShared(), "it is not a shared filter");
    members.put(filter.text(), 0);
    var record = new ByteReader(value);
    long queue = record.u8();
    require(
        record.isAtEnd() || whole(record, ByteReader::u1) == 1,
        "it has an unknown flag after the ID of its queue");
    place(queue, new QueueCheck.Place(filter.text(), false));
  }

  private void subscription(byte[] at, byte[] value) {
    found.subscriptions++;
    var parts = new ByteReader(at, 1);
    String clientId = parts.string();
    String text = new String(parts.rest(), UTF_8);
    SubscriptionFilter filter = filter(text);
    StoredSubscription subscription =
        whole(
            new ByteReader(value),
            from -> {
              StoredSubscription read = Records.readSubscription(text, from);
              if (Records.readOwed(value) != null) {
                from.string(); // skip the last topic checked for retained messages
              }
              return read;
            });
    require(clients.contains(clientId), "the client has no session");
    require(
        subscription.qos() <= 2 && subscription.retainHandling() <= 2, "its options are invalid");
    switch (filter.kind()) {
      case PLAIN -> {}
      case REPLAY -> {
        String position = Records.readOwed(value);
        require(
            position == null || ReplayPosition.parse(position).offset() >= 0,
            "its offset is negative");
      }
      case SHARED, QUEUE -> {
        if (subscription.qos() > 0) {
          require(members.containsKey(text), "its group has no queue");
          members.merge(text, 1, Integer::sum);
        }
      }
      case EXCLUSIVE -> {
        byte[] holder = tables.get(Keys.text(key, Keys.EXCLUSIVE, filter.filter()));
        require(
            holder != null
                && ExclusiveHolder.read(new ByteReader(holder)).clientId().equals(clientId),
            "the client does not hold this filter");
      }
    }
  }

  /// Checks that a stored shared subscription should still exist. One that no persistent session
  /// subscribes to is deleted when its queue is empty, unless its filter starts with `$queue`.
  private void checkGroupIsNeeded(String filter, int count) {
    tables.expect(
        "group '" + filter + "'",
        count > 0
            || queues.hasEntries(filter)
            || filter(filter).kind() == SubscriptionFilter.Kind.QUEUE,
        "it has no persistent member, and nothing in its queue");
  }

  private void exclusive(byte[] at, byte[] value) {
    String filter = text(at);
    ExclusiveHolder holder = whole(new ByteReader(value), ExclusiveHolder::read);
    if (holder.node() == null) {
      byte[] held =
          Keys.subscription(key, holder.clientId(), filter("$exclusive/" + filter).text()).copy();
      require(
          tables.get(held) != null,
          "client '%s' holds it, but does not subscribe to it",
          holder.clientId());
    }
  }

  // ---- records attached to queue entries

  private void released(byte[] at, byte[] value) {
    require(value.length == 0, "%d unexpected trailing bytes", value.length);
    requireEntry(at);
  }

  private void otherPacketId(byte[] at, byte[] value) {
    require(whole(new ByteReader(value), ByteReader::u2) > 0, "0 is not a valid packet ID");
    requireEntry(at);
  }

  private void requireEntry(byte[] at) {
    var parts = new ByteReader(at, 1);
    require(
        EntryCursor.exists(tables.tables(), parts.u8(), whole(parts, ByteReader::u8)),
        "its entry is missing");
  }

  private void received(byte[] at, byte[] value) {
    var parts = new ByteReader(at, 1);
    queues.requireSession(parts.u8());
    require(whole(parts, ByteReader::u2) > 0, "0 is not a valid packet ID");
  }

  private void origin(byte[] at, byte[] value) {
    var parts = new ByteReader(at, 1);
    long queue = parts.u8();
    queues.requireSession(queue);
    long sequence = whole(parts, ByteReader::u8);
    require(
        EntryCursor.exists(tables.tables(), queue, sequence),
        "its entry %d in queue %d is missing",
        sequence,
        queue);
    filter(whole(new ByteReader(value), ByteReader::string));
  }

  // ---- messages

  private void message(byte[] at, byte[] value) {
    long id = whole(new ByteReader(at, 1), ByteReader::u8);
    Message message = whole(new ByteReader(value), Records::readMessage);
    checkNumber(id, "it");
    found.bytes += message.bytes();
    byte[] counted = tables.get(Keys.number(key, Keys.REFERENCES, id));
    require(counted != null, "its reference count is missing");
    if (counted != null) {
      var count = new ByteReader(counted);
      count.variable();
      long recordedBytes = count.variable();
      require(
          recordedBytes == message.bytes(),
          "its reference count record says %d bytes, but the message has %d",
          recordedBytes,
          message.bytes());
    }
  }

  private void count(byte[] at, byte[] value) {
    whole(new ByteReader(value), from -> CheckedTables.numbers(from, 2));
    byte[] message = at.clone();
    message[0] = Keys.POOLED;
    require(tables.get(message) != null, "its message is missing");
  }

  private void references() {
    new PoolReferences(tables.tables(), PoolReferences.WINDOW, queue -> true)
        .count(
            new PoolReferences.Found() {
              @Override
              public void message(long id, int references) {
                byte[] stored = tables.get(Keys.number(key, Keys.REFERENCES, id));
                long counted = stored == null ? 0 : new ByteReader(stored).variable();
                tables.expect(
                    "message " + id,
                    counted == references,
                    "expected %d references, found %d",
                    counted,
                    references);
              }

              @Override
              public void missing(byte[] from, long id) {
                found.damage(
                    CheckedTables.name(
                        from[0] == Keys.RETAINED ? "retained message" : "entry", from),
                    "it refers to message " + id + ", which is missing");
              }
            });
  }

  private void retained(byte[] at, byte[] value) {
    found.retained++;
    var record = new ByteReader(value);
    Records.RetainedHead head = Records.readRetainedHead(record);
    found.retainedBytes += head.messageBytes();
    Message message;
    if (head.pooledId() == 0) {
      message = whole(record, Records::readMessage);
      found.bytes += message.bytes();
    } else {
      require(record.isAtEnd(), "%d unexpected trailing bytes", record.left());
      byte[] stored = tables.get(Keys.number(key, Keys.POOLED, head.pooledId()));
      if (stored == null) {
        return; // references() reports the missing message
      }
      message = Records.readMessage(new ByteReader(stored));
    }
    String topic = RetainedMessages.topic(at);
    require(message.topic().equals(topic), "its message has the topic '%s'", message.topic());
    require(
        message.bytes() == head.messageBytes(),
        "its message should have %d bytes, but has %d",
        head.messageBytes(),
        message.bytes());
    require(
        message.expiresAtMillis() == head.expiresAtMillis(),
        "its message should expire at %d, but expires at %d",
        head.expiresAtMillis(),
        message.expiresAtMillis());
    if (head.expiresAtMillis() != 0) {
      var expiry = new Due.RetainedExpired(topic, head.expiresAtMillis(), head.expiryNumber());
      require(
          isScheduled(expiry, head.expiresAtMillis(), head.expiryNumber()),
          "it expires at %d, but no expiry is scheduled for that time",
          head.expiresAtMillis());
    }
  }

  private void delayed(byte[] at, byte[] value) {
    found.delayed++;
    long id = whole(new ByteReader(at, 1), ByteReader::u8);
    var record = new ByteReader(value);
    long due = record.u8();
    found.bytes += whole(record, Records::readMessage).bytes();
    checkNumber(id, "it");
    byte[] scheduled = tables.get(Keys.pair(key, Keys.DUE, due, id));
    require(
        scheduled != null
            && Records.readDue(due, id, new ByteReader(scheduled)) instanceof Due.DelayedDue,
        "it is due at %d, but is not scheduled for that time",
        due);
  }

  private void due(byte[] at, byte[] value) {
    var parts = new ByteReader(at, 1);
    long millis = parts.u8();
    long number = whole(parts, ByteReader::u8);
    Due due = whole(new ByteReader(value), from -> Records.readDue(millis, number, from));
    checkNumber(number, "it");
    switch (due) {
      case Due.WillDue(String clientId, long epoch) ->
          checkSessionEvent(clientId, epoch, millis, number);
      case Due.SessionExpired(String clientId, long epoch) ->
          checkSessionEvent(clientId, epoch, millis, number);
      case Due.DelayedDue(long atMillis, long id) ->
          require(tables.get(Keys.number(key, Keys.DELAYED, id)) != null, "its message is missing");
      case Due.RetainedExpired(String topic, long atMillis, long expiryNumber) -> {
        byte[] retained = tables.get(Keys.retained(key, topic.getBytes(UTF_8)));
        require(
            retained != null
                && Records.readRetainedHead(new ByteReader(retained)).expiryNumber()
                    == expiryNumber,
            "the retained message of '%s' does not expect it",
            topic);
      }
    }
  }

  private void checkSessionEvent(String clientId, long epoch, long millis, long number) {
    byte[] stored = tables.get(Keys.text(key, Keys.SESSION, clientId));
    require(stored != null, "client '%s' has no session", clientId);
    if (stored != null) {
      StoredSession session = StoredSession.read(clientId, new ByteReader(stored), Queue::new);
      var here = new StoredSession.At(millis, number);
      require(
          session.epoch == epoch && (here.equals(session.willAt) || here.equals(session.endAt)),
          "the session of client '%s' does not expect it",
          clientId);
    }
  }

  private void sums() {
    sum("messages in queues", meta.queuedMessages(), found.queuedMessages);
    sum("message bytes in total", meta.bytes(), found.bytes);
    sum("retained messages", meta.retainedMessages(), found.retained);
    sum("bytes of retained messages", meta.retainedBytes(), found.retainedBytes);
    sum("delayed messages", meta.delayedMessages(), found.delayed);
  }

  private void sum(String label, long counted, long actual) {
    tables.expect(
        "the store metadata record",
        counted == actual,
        "expected %d %s, found %d",
        counted,
        label,
        actual);
  }
}
