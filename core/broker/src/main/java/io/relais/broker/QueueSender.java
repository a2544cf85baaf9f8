package io.relais.broker;

import io.relais.protocol.PacketType;
import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.QueueEntry;
import java.util.Arrays;
import java.util.List;

/// Sends the entries of a persistent session's queue to its client, and tells the store when they
/// are finished. The store passes on each new entry. If the client is not ready for it, the entry
/// is read later, as part of a page. Sessions take turns to read ([ReadingTurns]).
///
/// Usually a client accepts a whole page at once. If it does not, the rest of the page is forgotten
/// and read again later. So no entries wait in memory.
///
/// Owner: the session's loop. Limits: one page of [#PAGE_ENTRIES] and [#PAGE_BYTES], during a turn.
final class QueueSender implements Loop.Buffered {
  private static final int PAGE_ENTRIES = 128;
  private static final long PAGE_BYTES = Outbox.ARRAY_MAX / 2; // see Outbox.isBlocked
  private static final long AHEAD_BYTES = 4 << 20;

  private final SessionStatus session;
  private final Loop loop;
  private final Outbound outbound;
  private final Outbox out;
  private final ReadingTurns readingTurns;
  private final Window window;
  private final SendTimer timer;
  private long next; // sequence of the entry that is sent next
  private long knownEnd; // one past the newest entry that we know of
  private long sentBelow; // an earlier connection sent these
  private long wokenEpoch; // wakes that came before the claim's outcome
  private long wokenSequence;
  private boolean reading; // or waiting for its turn
  private long aheadBytes; // of the entries that [#isFarAhead] looks at
  private long aheadBelow; // the sequence after them
  private long[] done = {};
  private int doneCount;

  QueueSender(
      SessionStatus session,
      Outbound outbound,
      Outbox out,
      Window window,
      SendTimer timer,
      ReadingTurns readingTurns) {
    this.session = session;
    this.loop = session.loop();
    this.outbound = outbound;
    this.out = out;
    this.readingTurns = readingTurns;
    this.window = window;
    this.timer = timer;
  }

  /// Starts where the store says that the queue begins.
  void open(Outcome.Claimed claimed) {
    next = claimed.headSequence();
    knownEnd = claimed.nextSequence();
    if (wokenEpoch == claimed.epoch()) {
      knownEnd = Math.max(knownEnd, wokenSequence);
    }
    sentBelow = claimed.sentBelow();
    window.startAt(next);
  }

  void end() {
    flush();
  }

  /// Entries below this sequence have been sent before.
  long sentBelow() {
    return Math.max(sentBelow, next);
  }

  /// The number of entries that are waiting. Some of them may have been dropped.
  long waiting() {
    return Math.max(0, knownEnd - next);
  }

  /// Whether [#AHEAD_BYTES] were sent, and the client has not acknowledged all of them yet. Replays
  /// wait then, because each of them makes its own copies in the store.
  boolean isFarAhead() {
    if (window.inFlight() == 0 || window.base() >= aheadBelow) {
      aheadBytes = 0;
    }
    return aheadBytes >= AHEAD_BYTES;
  }

  // ---- new entries

  /// The store has added an entry before it answered the claim.
  void onEarlyWake(long epoch, long sequence) {
    wokenEpoch = epoch;
    wokenSequence = sequence + 1;
  }

  /// The store has added an entry.
  void onQueued(QueueEntry entry) {
    long sequence = entry.sequence();
    if (sequence < knownEnd) {
      return;
    }
    boolean caughtUp = next == knownEnd && !reading;
    knownEnd = sequence + 1;
    timer.onSent(sequence, loop.nowMillis(), entry.message().topic());
    if (caughtUp && outbound.hasRoomFor(sequence) && !out.isBlocked()) {
      send(entry);
    } else {
      timer.onLag();
      outbound.noteLoad();
    }
  }

  /// Reads the next page if an entry can be sent.
  void drain() {
    if (!reading && canSend()) {
      reading = true;
      readingTurns.await(this::read);
    }
  }

  /// Whether an entry is waiting, and the window and the socket have room for it.
  private boolean canSend() {
    return next < knownEnd && outbound.hasRoomFor(next) && !out.isBlocked();
  }

  /// Requests a page.
  ///
  /// @return the number of entries requested; 0: the session cannot use a page any more
  private int read() {
    int most = Math.min(PAGE_ENTRIES, outbound.roomInWindow());
    if (!session.isOpen() || most <= 0) {
      reading = false;
      return 0;
    }
    long known = knownEnd;
    loop.lane()
        .readQueue(session.clientId(), next, most, PAGE_BYTES, page -> onPage(page, most, known));
    return most;
  }

  /// @param requested the number of entries that were requested
  /// @param known the end of the queue when the page was requested
  private void onPage(List<QueueEntry> page, int requested, long known) {
    reading = false;
    readingTurns.end(requested);
    if (!session.isOpen()) {
      return;
    }
    for (QueueEntry entry : page) {
      next = entry.sequence(); // those before it were dropped
      if (!canSend()) {
        break;
      }
      send(entry);
    }
    if (page.isEmpty()) { // all of them were dropped
      next = Math.max(next, known);
      timer.onAllDropped();
      outbound.noteLoad();
    }
    outbound.drain();
  }

  // ---- sending

  private void send(QueueEntry entry) {
    long sequence = entry.sequence();
    next = sequence + 1;
    int packetId = Window.packetId(sequence);
    if (entry.released()) {
      window.sent(sequence, Window.RELEASED);
      out.writeAck(PacketType.PUBREL, packetId, 0, session.client().version()); // [MQTT-4.3.3-6]
      return;
    }
    Message message = entry.message();
    boolean again = sequence < sentBelow; // [MQTT-3.3.1-1]
    boolean mayExpire = !again || entry.qos() < 2; // [MQTT-4.3.3-7]
    if (mayExpire && outbound.dropIfExpired(message)
        || outbound.dropIfHeldBack(message, entry.qos())
        || outbound.send(
                outbound.deliveryOf(message),
                entry.qos(),
                entry.retain(),
                again,
                packetId,
                entry.subscriptionIds())
            == DeliveryOutcome.DROPPED) {
      timer.onDropped(sequence);
      acknowledge(sequence);
    } else {
      window.sent(sequence, entry.qos() == 1 ? Window.SENT_QOS_1 : Window.SENT_QOS_2);
      if (aheadBytes < AHEAD_BYTES) {
        aheadBytes += message.bytes();
        aheadBelow = next;
      }
    }
    outbound.noteLoad();
  }

  // ---- finished entries

  /// The client has finished with an entry. The store learns about it at the end of the turn.
  void acknowledge(long sequence) {
    if (doneCount == 0) {
      loop.markAcknowledging(this);
    }
    if (doneCount == done.length) {
      done = Arrays.copyOf(done, Math.max(8, doneCount * 2));
    }
    done[doneCount++] = sequence;
  }

  /// Called at the end of a turn.
  @Override
  public void flush() {
    if (doneCount == 0) {
      return;
    }
    long[] sequences = Arrays.copyOf(done, doneCount);
    doneCount = 0;
    long below = window.inFlight() == 0 ? next : window.base();
    // This need not be synced at once. If it is lost, the client gets the messages again with DUP.
    // Their packet IDs are not reused before the answer.
    loop.lane()
        .submitLater(
            new Command.Acknowledge(session.clientId(), session.epoch(), sequences),
            outcome -> {
              window.onFreed(below);
              outbound.drain();
            });
  }

  @Override
  public void cutBecauseOf(RuntimeException error) {
    out.cutBecauseOf(error);
  }
}
