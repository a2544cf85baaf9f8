package io.relais.broker.outbound;

import io.relais.broker.access.Policy.Verdict;
import io.relais.broker.client.SessionStatus;
import io.relais.broker.loop.Loop;
import io.relais.broker.loop.Outbox;
import io.relais.broker.outbound.Window.Sent;
import io.relais.broker.outbound.Window.State;
import io.relais.broker.routing.DeliveryOutcome;
import io.relais.broker.settings.LimitsConfiguration;
import io.relais.protocol.PacketType;
import io.relais.storage.Command;
import io.relais.storage.DropReason;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.QueueEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Sends the entries of a persistent session's queue to the client, and reports finished entries to
/// the store. The store pushes each new entry to this sender. If the client is not ready for the
/// entry, it is read again later, as part of a page.
///
/// A client usually accepts a whole page at once. If it does not, the rest of the page is discarded
/// and read again later, so no entries wait in memory.
///
/// Owner: the session's loop. Limits: one page of at most [#PAGE_ENTRIES] entries and [#PAGE_BYTES]
/// bytes, held only during one event loop iteration.
final class QueueSender implements Loop.Buffered {
  private static final int PAGE_ENTRIES = 128;
  // a larger page could make `Outbox.isBlocked` return true before the whole page is sent
  private static final long PAGE_BYTES = Outbox.ARRAY_MAX / 2;
  private static final long AHEAD_BYTES_PACED = 4 << 20;

  private final SessionStatus session;
  private final Loop loop;
  private final Outbound outbound;
  private final Outbox out;
  private final Window window;
  private final SendTimer timer;
  private final long aheadBytesMax;
  private long next; // sequence of the entry that is sent next
  private long knownEnd; // one past the newest known entry
  private long sentBelow; // an earlier connection sent the entries below this sequence
  // `wokenEpoch` and `wokenSequence` record queue entries that the store announced before it
  // confirmed that this connection owns the session
  private long wokenEpoch;
  private long wokenSequence;
  private boolean busy; // waiting for a page, a new packet ID or an authorization decision
  private boolean isReading; // busy because of a page
  private int awaitedId; // the next entry needs this packet ID to be free; 0 if none
  private long inheritedBelow; // entries below this sequence were queued before this connection
  private long aheadBytes; // size of the entries in flight
  private long acknowledgedBelow; // one past the newest entry that the client has finished with
  // the in-flight window's records of the messages in `done`. Their packet IDs are freed once the
  // store confirms the acknowledgements
  private List<Sent> finished = List.of();
  private List<QueueEntry> denied = List.of(); // collected for `returnDenied`
  private long[] done = {};
  private int doneCount;

  QueueSender(
      SessionStatus session,
      Outbound outbound,
      Outbox out,
      Window window,
      SendTimer timer,
      LimitsConfiguration limits) {
    this.session = session;
    this.loop = session.loop();
    this.outbound = outbound;
    this.out = out;
    this.window = window;
    this.timer = timer;
    this.aheadBytesMax =
        limits.inflightPacing()
            ? AHEAD_BYTES_PACED
            : Math.max(AHEAD_BYTES_PACED, limits.queueBytes() / 2);
  }

  /// Starts at the head of the queue, as reported by the store.
  void open(Outcome.Claimed claimed) {
    next = claimed.headSequence();
    knownEnd = claimed.nextSequence();
    if (wokenEpoch == claimed.epoch()) {
      knownEnd = Math.max(knownEnd, wokenSequence);
    }
    sentBelow = claimed.sentBelow();
    inheritedBelow = claimed.nextSequence();
  }

  void end() {
    flush();
  }

  /// Returns the queue sequence below which every entry has already been sent to the client, on
  /// this connection or an earlier one.
  long sentBelow() {
    return Math.max(sentBelow, next);
  }

  /// Whether entries that an earlier connection sent are waiting for redelivery.
  boolean isRedelivering() {
    return next < Math.min(sentBelow, knownEnd);
  }

  /// The sequence of the entry that is sent next.
  long next() {
    return next;
  }

  /// Returns the number of waiting entries. The count may include entries that have since been
  /// dropped.
  long waiting() {
    return Math.max(0, knownEnd - next);
  }

  /// Whether so many bytes are in flight that `$replay` subscriptions must pause. Such a
  /// subscription copies stored messages into the session's queue, and must leave room there for
  /// other messages. The pause ends when the client has acknowledged the replay's own messages,
  /// because other subscriptions can keep that many bytes in flight for ever.
  ///
  /// @param addedBelow the end of the queue after the replay's last messages
  boolean isFarAhead(long addedBelow) {
    return aheadBytes >= aheadBytesMax && acknowledgedBelow < addedBelow;
  }

  // ---- new entries

  /// Called when the store announces a new queue entry before it has confirmed that this connection
  /// owns the session.
  void onEarlyWake(long epoch, long sequence) {
    wokenEpoch = epoch;
    wokenSequence = sequence + 1;
  }

  /// Called when the store has added an entry to the queue.
  void onQueued(QueueEntry entry) {
    long sequence = entry.sequence();
    if (sequence < knownEnd) {
      return;
    }
    boolean caughtUp = next == knownEnd && !busy;
    knownEnd = sequence + 1;
    timer.onSent(sequence, loop.nowMillis(), entry.message().topic());
    if (!caughtUp || !canSend() || !send(entry)) {
      timer.onLag();
      outbound.groupMember().updateLoad();
    }
  }

  /// Reads the next page if an entry can be sent.
  void drain() {
    if (busy || !canSend()) {
      return;
    }
    int maxEntries = Math.min(PAGE_ENTRIES, outbound.flow().roomInWindow());
    if (maxEntries > 0) {
      busy = true;
      isReading = true;
      long known = knownEnd;
      loop.lane()
          .readQueue(session.clientId(), next, maxEntries, PAGE_BYTES, page -> onPage(page, known));
    }
  }

  /// Whether the next entry waits neither for the window nor for a packet ID or a decision.
  boolean canAdvance() {
    return next < knownEnd
        && (!busy || isReading)
        && (awaitedId == 0 || window.get(awaitedId) == null)
        && outbound.flow().hasRoom();
  }

  /// Whether an entry is next in the line, and the window and the socket have room for it.
  private boolean canSend() {
    return canAdvance() && !outbound.isBlocked() && !outbound.hasQos0Ahead();
  }

  /// @param known the end of the queue when the page was requested
  private void onPage(List<QueueEntry> page, long known) {
    busy = false;
    isReading = false;
    if (!session.isOpen()) {
      return;
    }
    for (QueueEntry entry : page) {
      // this skips any gap in the sequences, which belongs to entries that the store has dropped
      next = entry.sequence();
      outbound.drainQos0();
      if (!canSend() || !send(entry)) {
        break;
      }
    }
    if (page.isEmpty()) { // all waiting entries were dropped
      next = Math.max(next, known);
      timer.onAllDropped();
      outbound.groupMember().updateLoad();
    }
    outbound.drain();
  }

  // ---- sending

  /// @return false if the entry must wait, in which case it is read again later
  private boolean send(QueueEntry entry) {
    long sequence = entry.sequence();
    Message message = entry.message();
    int packetId = entry.otherPacketId() != 0 ? entry.otherPacketId() : Window.usualId(sequence);
    Sent holder = window.get(packetId);
    awaitedId = holder == null ? 0 : packetId;
    if (holder != null) {
      if (!holder.is(State.DONE)) {
        renumber(sequence);
      }
      return false;
    }
    if (entry.released()) {
      next = sequence + 1;
      outbound.flow().onSent(sequence, packetId, State.RELEASED, message.payload().length, null);
      out.writeAck(PacketType.PUBREL, packetId, 0, session.client().version()); // [MQTT-4.3.3-6]
      return true;
    }
    Verdict verdict = outbound.rights().authorizeQueued(message.topic(), sequence < inheritedBelow);
    if (verdict == Verdict.LATER || verdict == Verdict.FAILED) {
      busy = true;
      if (verdict == Verdict.LATER) {
        outbound.rights().queryPolicies(message.topic(), entry.qos(), this::resumeSending);
      }
      return false;
    }
    if (verdict != Verdict.DENY && !outbound.hasMemoryFor(message)) {
      return false;
    }
    next = sequence + 1;
    if (verdict == Verdict.DENY) {
      timer.onDropped(sequence);
      onDenied(entry);
    } else if (outbound.retained().isOutdatedSnapshot(message, sequence)
        || !write(entry, packetId)) {
      timer.onDropped(sequence);
      acknowledge(sequence);
    } else {
      outbound.retained().repeatNewer(message, sequence, entry.retain(), entry.subscriptionIds());
    }
    outbound.groupMember().updateLoad();
    return true;
  }

  /// Drops an entry that the client may not read, unless it comes from the queue of a shared
  /// subscription, which only the store knows.
  private void onDenied(QueueEntry entry) {
    if (!outbound.groupMember().hasJoined()) {
      dropDenied(entry);
      return;
    }
    if (denied.isEmpty()) {
      denied = new ArrayList<>();
      loop.eventLoop().execute(this::returnDenied);
    }
    denied.add(entry);
  }

  private void returnDenied() {
    List<QueueEntry> entries = denied;
    denied = List.of();
    if (!session.isOpen()) {
      return; // the store returns the entries when it releases the session
    }
    long[] sequences = entries.stream().mapToLong(QueueEntry::sequence).toArray();
    loop.lane()
        .submit(
            new Command.ReturnShared(session.clientId(), session.epoch(), sequences),
            outcome -> {
              // The store refuses the command until the upgrade of a cluster is finalized.
              for (int i = 0; i < entries.size() && session.isOpen(); i++) {
                if (!(outcome instanceof Outcome.SharedRemoved(List<Boolean> returned)
                    && returned.get(i))) {
                  dropDenied(entries.get(i));
                }
              }
            });
  }

  private void dropDenied(QueueEntry entry) {
    loop.dropped(DropReason.NOT_AUTHORIZED, session.clientId(), entry.message(), entry.qos());
    acknowledge(entry.sequence());
  }

  /// @return false if the message was dropped
  private boolean write(QueueEntry entry, int packetId) {
    Message message = entry.message();
    boolean again = entry.sequence() < sentBelow; // [MQTT-3.3.1-1]
    boolean mayExpire = !again || entry.qos() < 2; // [MQTT-4.3.3-7]
    if (mayExpire && outbound.dropIfExpired(message)
        || outbound
                .writer()
                .send(
                    outbound.deliveryOf(message),
                    entry.qos(),
                    entry.retain(),
                    again,
                    packetId,
                    entry.subscriptionIds())
            == DeliveryOutcome.DROPPED) {
      return false;
    }
    State state = entry.qos() == 1 ? State.SENT_QOS_1 : State.SENT_QOS_2;
    Sent sent =
        outbound.flow().onSent(entry.sequence(), packetId, state, message.payload().length, null);
    sent.storedBytes = message.bytes();
    aheadBytes += sent.storedBytes;
    return true;
  }

  /// Assigns a new packet ID to an entry whose ID is held by an earlier message, which may never be
  /// acknowledged. The new ID is stored before the client sees it, so that it survives a reconnect.
  /// While the upgrade of a cluster is not finalized, the store refuses `Command.Renumber`, and the
  /// entry keeps waiting for its usual ID.
  private void renumber(long sequence) {
    busy = true;
    // Choose an ID that is half the ID range ahead, so that the following entries will not need it
    // soon.
    int packetId = Window.usualId(window.firstFree(sequence + Window.IDS / 2));
    loop.lane()
        .submit(
            new Command.Renumber(session.clientId(), session.epoch(), sequence, packetId),
            outcome -> {
              if (outcome instanceof Outcome.Found) {
                awaitedId = 0;
              }
              resumeSending();
            });
  }

  private void resumeSending() {
    busy = false;
    outbound.drain();
  }

  // ---- finished entries

  void onAcknowledged(Sent sent) {
    aheadBytes -= sent.storedBytes;
    if (finished.isEmpty()) {
      finished = new ArrayList<>();
    }
    finished.add(sent);
    acknowledge(sent.sequence);
  }

  /// Records that the client has finished with a queue entry. The store is notified at the end of
  /// the event loop iteration.
  void acknowledge(long sequence) {
    acknowledgedBelow = Math.max(acknowledgedBelow, sequence + 1);
    if (doneCount == 0) {
      loop.markAcknowledging(this);
    }
    if (doneCount == done.length) {
      done = Arrays.copyOf(done, Math.max(8, doneCount * 2));
    }
    done[doneCount++] = sequence;
  }

  /// Reports the finished queue entries to the store. Called at the end of an event loop iteration.
  @Override
  public void flush() {
    if (doneCount == 0) {
      return;
    }
    long[] sequences = Arrays.copyOf(done, doneCount);
    doneCount = 0;
    List<Sent> withIds = finished;
    finished = List.of();
    // This command need not be synced at once. If it is lost, the client gets the messages again
    // with the DUP flag. Their packet IDs are not reused until the store confirms the command.
    loop.lane()
        .submitLater(
            new Command.Acknowledge(session.clientId(), session.epoch(), sequences),
            outcome -> {
              withIds.forEach(window::free);
              outbound.drain();
            });
  }

  @Override
  public void cutBecauseOf(RuntimeException error) {
    out.cutBecauseOf(error);
  }
}
