package io.relais.storage;

import io.relais.protocol.ReasonCode;
import io.relais.storage.SetAsideList.Request;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.Cursor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The messages that sinks, bridges and webhooks have given up on. Each stays until a retry has
/// delivered it, or an operator discards it.
///
/// Owner: the applier. Any thread may call the public methods, which can show a change before it is
/// synced. Limits: a list is full by the same rule as a backlog. One command removes at most
/// [#REMOVED_MAX] messages, or about [#PAGE_BYTES].
public final class SetAsideLists {
  /// The subscription identifier of a queue entry that [Command.RequeueSetAside] has added.
  public static final int RETRY_MARK = 1;

  private static final int REMOVED_MAX = 1_000;
  private static final long PAGE_BYTES = 1 << 20;

  private static final Outcome FULL =
      new Outcome.Refused(
          ReasonCode.QUOTA_EXCEEDED,
          DropReason.NO_ROOM,
          "the store has no room for more; retry or discard the messages that are set aside");

  private static final Outcome BUSY =
      new Outcome.Refused(
          ReasonCode.QUOTA_EXCEEDED,
          DropReason.NO_ROOM,
          "An earlier retry is not finished; wait for it, or retry all messages");

  private static final Outcome QUEUE_FULL =
      new Outcome.Refused(
          ReasonCode.QUOTA_EXCEEDED,
          DropReason.QUEUE_FULL,
          "the queue of the bridge is at half of its limit; retry the rest when it has drained");

  private final Batch batch;
  private final Usage usage;
  private final Streams streams;
  private final Sessions sessions;
  private final Messages messages;
  private final Map<String, SetAsideList> lists = new ConcurrentSkipListMap<>();

  SetAsideLists(Batch batch, Usage usage, Streams streams, Sessions sessions, Messages messages) {
    this.batch = batch;
    this.usage = usage;
    this.streams = streams;
    this.sessions = sessions;
    this.messages = messages;
  }

  /// The lists that have messages, sorted by destination.
  public List<SetAsideList> all() {
    return lists.values().stream().filter(list -> list.messages() > 0).toList();
  }

  /// Returns an empty list for a destination that has never set a message aside.
  public SetAsideList get(String destination) {
    SetAsideList list = lists.get(destination);
    return list == null ? SetAsideList.empty(destination) : list;
  }

  void restore(Restoration from) {
    from.each(
        Keys.SET_ASIDE_LIST,
        "lists of set-aside messages",
        (key, value) -> keep(SetAsideList.read(Restoration.text(key), new ByteReader(value))));
  }

  void countFor(MountUsages added) {
    lists.values().forEach(list -> count(added, list, 1));
  }

  // ---- commands

  Outcome add(Command.SetAside c) {
    SetAsideList list = get(c.destination());
    boolean isFull =
        list.bytes() >= streams.reserveBytes()
            && StateSizes.isFull(list.bytes(), usage.roomBytes());
    if (isFull || !usage.haveTablesReserve()) {
      return FULL;
    }
    Command.Followed followed = c.followed();
    long passed = followed == null ? 0 : streams.offsetOf(followed.stream(), followed.follower());
    var change = new Change(list);
    change.mountPoint = c.mountPoint();
    for (SetAsideMessage message : c.messages()) {
      if (message.origin().offset() >= passed) {
        change.put(change.next++, message);
      }
    }
    change.save();
    return followed == null ? Outcome.DONE : streams.onFollowed(followed);
  }

  Outcome requestRetry(Command.RetrySetAside c) {
    SetAsideList list = get(c.destination());
    if (list.messages() == 0) {
      return new Outcome.Found(false);
    }
    Request before = list.request();
    var request = new Request(before.number() + 1, c.from(), Math.min(c.below(), list.next()));
    // A single range that covered both requests could include messages that nobody has chosen.
    if (list.isRetrying() && (request.from() > before.from() || request.below() < before.below())) {
      return BUSY;
    }
    var change = new Change(list);
    change.request = request;
    change.save();
    return new Outcome.Found(true);
  }

  Outcome settle(Command.SettleSetAside c) {
    batch.makeChangesVisible();
    var change = new Change(get(c.destination()));
    for (long id : c.delivered()) {
      change.remove(id);
    }
    for (SetAsideMessage.Refusal refusal : c.refused()) {
      SetAsideMessage old = change.remove(refusal.id());
      if (old != null) { // otherwise, an operator has discarded it during the retry
        change.put(
            old.id(),
            new SetAsideMessage(
                old.id(),
                old.atMillis(),
                refusal.reason(),
                old.origin(),
                old.message(),
                refusal.retryState()));
      }
    }
    Request request = change.request;
    if (request.number() == c.request()) {
      change.request = new Request(request.number(), c.triedBelow(), request.below());
    }
    change.save();
    c.written().forEach(streams::onWritten);
    return Outcome.DONE;
  }

  Outcome discard(Command.DiscardSetAside c) {
    return removePage(c.destination(), c.from(), c.below(), unused -> true);
  }

  Outcome requeue(Command.RequeueSetAside c) {
    StoredSession session = sessions.get(c.clientId());
    if (session == null || session.ended || !session.persistent) {
      return new Outcome.Found(false);
    }
    if (!usage.haveTablesReserve()) {
      return Usage.TABLES_FULL;
    }
    return removePage(
        c.destination(),
        c.from(),
        c.below(),
        message -> messages.queueAgain(session, message, new int[] {RETRY_MARK}));
  }

  /// @param takes gets each message before it is removed, and returns false if it has no room
  private Outcome removePage(String destination, long from, long below, Predicate<Message> takes) {
    batch.makeChangesVisible();
    List<SetAsideMessage> page = read(destination, from, below, REMOVED_MAX);
    var change = new Change(get(destination));
    int removed = 0;
    while (removed < page.size() && takes.test(page.get(removed).message())) {
      change.remove(page.get(removed++).id());
    }
    if (removed > 0) {
      change.save();
    }
    return removed == 0 && !page.isEmpty() ? QUEUE_FULL : new Outcome.Discarded(removed);
  }

  /// Reads the messages of a range of IDs, in order, until a limit or [#PAGE_BYTES] is reached.
  List<SetAsideMessage> read(String destination, long from, long below, int limit) {
    SetAsideList list = get(destination);
    List<SetAsideMessage> page = new ArrayList<>();
    if (Math.max(from, list.first()) >= Math.min(below, list.next())) {
      return page;
    }
    try (Cursor cursor =
        cursor(destination, Math.max(from, list.first()), Math.min(below, list.next()))) {
      for (long bytes = 0; cursor.isValid() && page.size() < limit && bytes < PAGE_BYTES; ) {
        byte[] value = cursor.value();
        page.add(SetAsideMessage.read(Keys.setAsideId(cursor.key()), new ByteReader(value)));
        bytes += value.length;
        cursor.next();
      }
    }
    return page;
  }

  private Cursor cursor(String destination, long from, long below) {
    return batch.cursor(
        Keys.setAside(batch.key, destination, from).copy(),
        Keys.setAside(batch.key, destination, below).copy());
  }

  private void keep(SetAsideList list) {
    SetAsideList before = lists.put(list.destination(), list);
    if (before != null) {
      usage.addSetAside(-before.bytes());
      count(usage.mounts, before, -1);
    }
    usage.addSetAside(list.bytes());
    count(usage.mounts, list, 1);
  }

  private static void count(MountUsages mounts, SetAsideList list, int sign) {
    MountUsage tenant = mounts.byPrefix.get(list.mountPoint());
    if (tenant != null) {
      tenant.add(sign * list.bytes(), false);
    }
  }

  /// The changes that one command makes to a list.
  private final class Change {
    private final SetAsideList before;
    String mountPoint;
    long next;
    Request request;
    private long count;
    private long bytes;
    private String reason;
    private boolean hasRemovedFirst;

    Change(SetAsideList before) {
      this.before = before;
      mountPoint = before.mountPoint();
      next = before.next();
      request = before.request();
      count = before.messages();
      bytes = before.bytes();
      reason = before.reason();
    }

    void put(long id, SetAsideMessage message) {
      Keys.setAside(batch.key, before.destination(), id);
      message.write(batch.value.clear());
      batch.put();
      count++;
      bytes += SetAsideList.bytesOf(batch.value.length());
      reason = message.reason();
    }

    /// Call this at most once for each ID.
    ///
    /// @return null if there is no such message
    @Nullable SetAsideMessage remove(long id) {
      Keys.setAside(batch.key, before.destination(), id);
      byte[] stored = batch.get();
      if (stored == null) {
        return null;
      }
      batch.delete();
      count--;
      bytes -= SetAsideList.bytesOf(stored.length);
      hasRemovedFirst |= id == before.first();
      return SetAsideMessage.read(id, new ByteReader(stored));
    }

    void save() {
      var list =
          new SetAsideList(
              before.destination(),
              mountPoint,
              first(),
              next,
              count,
              bytes,
              count == 0 ? "" : reason,
              request);
      keep(list);
      Keys.text(batch.key, Keys.SET_ASIDE_LIST, list.destination());
      list.write(batch.value.clear());
      batch.put();
    }

    private long first() {
      if (count == 0) {
        return next;
      }
      if (!hasRemovedFirst) {
        return before.first();
      }
      batch.makeChangesVisible();
      try (Cursor cursor = cursor(before.destination(), before.first(), next)) {
        return Keys.setAsideId(cursor.key());
      }
    }
  }
}
