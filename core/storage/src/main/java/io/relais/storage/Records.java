package io.relais.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.protocol.MalformedPacket;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.StoreException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes the values of the records in the key-value store. Any change to the encoding
/// changes the on-disk format; see docs/internals/store-format.md.
public final class Records {
  private static final int OWED = 64;

  private Records() {}

  /// @throws StoreException if the text is not a valid filter
  public static SubscriptionFilter filter(String text) {
    try {
      return SubscriptionFilter.parse(text);
    } catch (MalformedPacket e) {
      throw new StoreException("The store has the invalid filter '" + text + "'", e);
    }
  }

  private static int qos(int flags) {
    int qos = flags & 3;
    if (qos == 3) {
      throw new StoreException("A record has QoS 3, which does not exist");
    }
    return qos;
  }

  public static void writeMessage(ByteWriter to, Message message) {
    boolean expires = message.expiresAtMillis() != 0;
    String publisher = message.publisher();
    to.u1(
        message.qos()
            | (message.retain() ? 4 : 0)
            | (expires ? 8 : 0)
            | (publisher != null ? 16 : 0));
    to.sized(message.topicBytes()).sized(message.payload()).sized(message.properties());
    if (expires) {
      to.u8(message.expiresAtMillis());
    }
    if (publisher != null) {
      to.sized(publisher);
    }
  }

  public static Message readMessage(ByteReader from) {
    int flags = from.u1();
    byte[] topic = from.sized();
    byte[] payload = from.sized();
    byte[] properties = from.sized();
    long expires = (flags & 8) != 0 ? from.u8() : 0;
    String publisher = (flags & 16) != 0 ? from.string() : null;
    return new Message(
        new String(topic, UTF_8),
        topic,
        payload,
        properties,
        qos(flags),
        (flags & 4) != 0,
        expires,
        publisher);
  }

  // ---- users

  /// If a user has no groups, the record contains only the hash.
  public static void user(ByteWriter to, Users.Kept user) {
    to.sized(user.passwordHash());
    if (!user.groups().isEmpty()) {
      to.variable(user.groups().size());
      user.groups().forEach(to::sized);
    }
  }

  public static Users.Kept user(ByteReader from) {
    String passwordHash = from.string();
    List<String> groups = new ArrayList<>();
    if (!from.isAtEnd()) {
      for (int left = from.variableInt(); left > 0; left--) {
        groups.add(from.string());
      }
    }
    return new Users.Kept(passwordHash, groups);
  }

  // ---- queue entries

  private static final int QOS = 3;
  private static final int RETAIN = 4;
  private static final int IDS = 8;
  // flag: the message is stored in the queue entry, not in the message pool
  private static final int IN_PLACE = 16;

  /// The part of a stored queue entry that precedes its message.
  ///
  /// @param messageBytes see [Message#bytes]
  /// @param pooledId the ID in the [MessagePool], or 0 if the message follows inline
  public record EntryHead(int qos, boolean retain, int messageBytes, long pooledId, int[] ids) {}

  /// @param message the message to store inline, or null if it is in the pool
  public static void writeEntry(ByteWriter to, EntryHead head, @Nullable Message message) {
    int[] ids = head.ids();
    to.u1(
        head.qos()
            | (head.retain() ? RETAIN : 0)
            | (ids.length > 0 ? IDS : 0)
            | (message != null ? IN_PLACE : 0));
    to.variable(head.messageBytes());
    if (message == null) {
      to.u8(head.pooledId());
    }
    if (ids.length > 0) {
      to.variable(ids.length);
      for (int id : ids) {
        to.variable(id);
      }
    }
    if (message != null) {
      writeMessage(to, message);
    }
  }

  public static EntryHead readEntryHead(ByteReader from) {
    int flags = from.u1();
    int messageBytes = from.variableInt();
    long pooledId = (flags & IN_PLACE) == 0 ? from.u8() : 0;
    int[] ids = QueueEntry.NO_IDS;
    if ((flags & IDS) != 0) {
      int count = from.variableInt();
      if (count > from.left()) { // Validate the count before allocating an array of that size.
        throw new StoreException(
            "An entry has %d subscription identifiers in %d bytes".formatted(count, from.left()));
      }
      ids = new int[count];
      for (int i = 0; i < ids.length; i++) {
        ids[i] = from.variableInt();
      }
    }
    return new EntryHead(flags & QOS, (flags & RETAIN) != 0, messageBytes, pooledId, ids);
  }

  // ---- retained messages

  // flag: the retained message is stored in its record, not in the message pool
  private static final int HERE = 1;

  /// The part of a retained message's record that precedes the message.
  ///
  /// @param expiryNumber the number of the expiry event in the [Schedule], or 0 if the message does
  ///   not expire
  /// @param pooledId the ID in the [MessagePool], or 0 if the message follows inline
  public record RetainedHead(
      long storedAtMillis,
      int messageBytes,
      long expiresAtMillis,
      long expiryNumber,
      long pooledId) {}

  /// @param pooledId the ID in the [MessagePool], or 0 to store the message in the record
  public static void writeRetained(
      ByteWriter to, Message message, long storedAtMillis, long expiryNumber, long pooledId) {
    to.u1(pooledId == 0 ? HERE : 0)
        .u8(storedAtMillis)
        .variable(message.bytes())
        .u8(message.expiresAtMillis())
        .variable(expiryNumber);
    if (pooledId == 0) {
      writeMessage(to, message);
    } else {
      to.u8(pooledId);
    }
  }

  public static RetainedHead readRetainedHead(ByteReader from) {
    int flags = from.u1();
    return new RetainedHead(
        from.u8(),
        from.variableInt(),
        from.u8(),
        from.variable(),
        (flags & HERE) == 0 ? from.u8() : 0);
  }

  public static void writeWill(ByteWriter to, Command.StoredWill will) {
    to.u8(will.delaySeconds()).u8(will.expirySeconds());
    writeMessage(to, will.message());
  }

  public static Command.StoredWill readWill(ByteReader from) {
    long delay = from.u8();
    long expiry = from.u8();
    return new Command.StoredWill(readMessage(from), delay, expiry);
  }

  /// Encodes a subscription.
  ///
  /// @param owed where to resume sending retained or `$replay` messages to the subscription, or
  ///   null if none are pending; see [StoredSession#owed]
  public static void writeSubscription(
      ByteWriter to, StoredSubscription subscription, @Nullable String owed) {
    to.u1(
        subscription.qos()
            | (subscription.noLocal() ? 4 : 0)
            | (subscription.retainAsPublished() ? 8 : 0)
            | subscription.retainHandling() << 4
            | (owed != null ? OWED : 0));
    to.variable(subscription.id());
    if (owed != null) {
      to.sized(owed);
    }
  }

  /// Reads the last field of a subscription's record, which says where to resume sending retained
  /// or `$replay` messages to the subscription; see [StoredSession#owed].
  ///
  /// @return null if none are pending
  public static @Nullable String readOwed(byte[] subscription) {
    var record = new ByteReader(subscription);
    boolean isOwed = (record.u1() & OWED) != 0;
    record.variable();
    return isOwed ? record.string() : null;
  }

  public static StoredSubscription readSubscription(String filter, ByteReader from) {
    int flags = from.u1();
    return new StoredSubscription(
        filter(filter),
        qos(flags),
        (flags & 4) != 0,
        (flags & 8) != 0,
        flags >> 4 & 3,
        from.variableInt());
  }

  public static void writeDue(ByteWriter to, Command.Due due) {
    switch (due) {
      case Command.Due.WillDue(String clientId, long epoch) -> to.u1('w').u8(epoch).sized(clientId);
      case Command.Due.SessionExpired(String clientId, long epoch) ->
          to.u1('s').u8(epoch).sized(clientId);
      case Command.Due.DelayedDue(long at, long id) -> to.u1('y');
      case Command.Due.RetainedExpired(String topic, long at, long number) ->
          to.u1('r').sized(topic);
    }
  }

  public static Command.Due readDue(long at, long number, ByteReader from) {
    int kind = from.u1();
    return switch (kind) {
      case 'w' -> {
        long epoch = from.u8();
        yield new Command.Due.WillDue(from.string(), epoch);
      }
      case 's' -> {
        long epoch = from.u8();
        yield new Command.Due.SessionExpired(from.string(), epoch);
      }
      case 'y' -> new Command.Due.DelayedDue(at, number);
      case 'r' -> new Command.Due.RetainedExpired(from.string(), at, number);
      default -> throw new StoreException("Unknown type of scheduled event: " + kind);
    };
  }
}
