package io.relais.broker.loop;

import io.relais.broker.loop.SharedBudget.Share;
import io.relais.storage.Message;
import java.lang.ref.WeakReference;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;

/// The access of one loop to the node's memory for messages. A message counts once, however many
/// sessions hold it. The memory has two uses:
///
/// - Messages *wait* in backlogs. When the budget is full, [BacklogEviction] drops some.
/// - Large payloads are being *sent* in slices. These cannot be dropped, so a session must wait
///   before it begins another one while they use too much of the budget. Slow clients can hold
///   their payloads for long, so room is left for smaller payloads and for fast clients.
///
/// Owner: the loop.
public final class MessageMemory {
  /// How long a request for memory counts as current. Loops repeat it on every tick.
  private static final long WANTED_MILLIS = 4 * Loop.TICK_MILLIS;

  /// The messages that wait for one session.
  public interface Backlog {
    /// Includes the messages that other sessions hold too.
    long bytes();

    /// Drops the oldest messages until at most this much is left.
    void cutTo(long bytesMax);

    /// The backlog is empty, and has left the list. It must [#list] itself when it grows again.
    void onUnlisted();
  }

  /// A session that sends large payloads.
  public interface Sender {
    /// Whether the socket would accept this many bytes at once, so that they hold no memory.
    boolean socketTakes(int bytes);

    /// There is room for the payload that the session has been waiting to send.
    void onRoomToSend();
  }

  private final Share budget;
  private final LargePayloads payloads;
  private final BacklogEviction eviction;
  private final Executor loop;
  private final Set<Backlog> backlogs = new HashSet<>();
  private final Map<Sender, Integer> waiters = new LinkedHashMap<>(); // with the payload's size

  // Weak references, because no budget counts a released payload.
  private WeakReference<byte[]> lastGiven = new WeakReference<>(new byte[0]);
  private WeakReference<byte[]> lastHeld = lastGiven; // has the same contents

  MessageMemory(Share budget, LargePayloads payloads, BacklogEviction eviction, Executor loop) {
    this.budget = budget;
    this.payloads = payloads;
    this.eviction = eviction;
    this.loop = loop;
    eviction.add(this);
  }

  // ---- messages that wait

  /// Charges a message unless it is held already, and the caller's own bytes for it.
  ///
  /// @return the message that the caller must keep instead, and later [#release]
  public Message hold(Message message, long entryBytes) {
    Message held = message;
    if (isLarge(message)) {
      held = message.withPayload(holdPayload(message.payload(), false));
    }
    budget.charge(entryBytes + (held.addHolder() ? unsharedBytes(held) : 0));
    return held;
  }

  public void release(Message held, long entryBytes) {
    budget.charge(-entryBytes - (held.removeHolder() ? unsharedBytes(held) : 0));
    if (isLarge(held)) {
      payloads.release(held.payload(), false, budget);
    }
  }

  /// Compares a payload only once, however many subscribers get it in a row.
  private byte[] holdPayload(byte[] payload, boolean isSender) {
    byte[] known = lastGiven.refersTo(payload) ? lastHeld.get() : null;
    byte[] held = payloads.hold(known == null ? payload : known, isSender, budget);
    if (held != known) {
      lastGiven = new WeakReference<>(payload);
      lastHeld = new WeakReference<>(held);
    }
    return held;
  }

  private static boolean isLarge(Message message) {
    return message.payload().length >= LargePayloads.BYTES_MIN;
  }

  private static int unsharedBytes(Message message) {
    return message.bytes() - (isLarge(message) ? message.payload().length : 0);
  }

  /// Decides whether a message that was just held may stay. The budget can be exceeded by a quarter
  /// while the largest backlogs are being cut.
  public boolean makeRoomFor(Message held) {
    long excess = excessBytes();
    if (excess <= 0) {
      return true;
    }
    eviction.start();
    return excess - held.bytes() <= budget.bytesMax() / 4;
  }

  /// Whether messages that can be read again, or are not essential, may wait in memory.
  public boolean hasPlenty() {
    return budget.usedBytes() < budget.bytesMax() / 4;
  }

  public boolean isFull() {
    return excessBytes() > 0;
  }

  /// Waiting messages can always use an eighth of the budget, even next to a huge payload.
  private long excessBytes() {
    long excess = budget.usedBytes() - budget.bytesMax();
    return excess <= 0
        ? excess
        : excess - Math.max(0, payloads.sendingBytes() - budget.bytesMax() / 8 * 7);
  }

  /// Makes a backlog known to the eviction.
  public void list(Backlog backlog) {
    backlogs.add(backlog);
  }

  /// Whether the loops must stop reading from publishers.
  boolean isEvicting() {
    return eviction.isRunning();
  }

  /// The number of loops of the node.
  int loops() {
    return eviction.loops();
  }

  void execute(Runnable task) {
    loop.execute(task);
  }

  /// @return the size of the largest backlog afterwards
  long cutBacklogsTo(long bytesMax) {
    long largest = 0;
    for (Backlog backlog : List.copyOf(backlogs)) { // a drop can publish an event
      if (backlog.bytes() > bytesMax) {
        backlog.cutTo(bytesMax);
      }
      largest = Math.max(largest, backlog.bytes());
    }
    return largest;
  }

  // ---- payloads that are sent in slices

  /// Whether a payload of this size may begin to be sent to any client.
  public boolean hasRoomToSend(int payloadBytes) {
    return fits(payloadBytes, payloads.sendingBytes());
  }

  /// Beyond half of the budget, a payload needs room for eight of its size. So a flood of equally
  /// large payloads leaves room for smaller ones.
  private boolean fits(int payloadBytes, long sendingBytes) {
    return sendingBytes < budget.bytesMax() / 2
        || sendingBytes + 8L * payloadBytes <= budget.bytesMax() / 4 * 3;
  }

  private boolean fits(int payloadBytes, long sendingBytes, Sender sender) {
    return fits(payloadBytes, sendingBytes)
        || fitsBriefly(payloadBytes, sendingBytes) && sender.socketTakes(payloadBytes);
  }

  /// Whether a payload of this size may be sent to a client whose socket accepts it at once.
  public boolean hasRoomToSendBriefly(int payloadBytes) {
    return fitsBriefly(payloadBytes, payloads.sendingBytes());
  }

  private boolean fitsBriefly(int payloadBytes, long sendingBytes) {
    return sendingBytes + payloadBytes <= budget.bytesMax() / 8 * 7;
  }

  /// Whether a session may begin to send this payload. If not, it gets [Sender#onRoomToSend] later.
  public boolean requestToSend(byte[] payload, Sender sender) {
    if (fits(payload.length, payloads.sendingBytes(), sender) || payloads.isBeingSent(payload)) {
      waiters.replace(sender, payload.length, 0); // its wait ends with the next tick
      return true;
    }
    waiters.merge(sender, payload.length, Math::min);
    return false;
  }

  /// The session has ended.
  public void forget(Sender sender) {
    waiters.remove(sender);
  }

  /// For a sender that retries by itself. Stalled clients lose their payloads only on demand.
  public void onRoomWanted(long nowMillis) {
    payloads.onRoomWanted(nowMillis);
  }

  /// Whether any loop has a session that waits for its turn to send.
  boolean isRoomWanted(long nowMillis) {
    return nowMillis - payloads.wantedAtMillis() < WANTED_MILLIS
        && payloads.sendingBytes() >= budget.bytesMax() / 2;
  }

  /// @return the array that the caller must send instead, and later pass to [#endSending]
  public byte[] beginSending(byte[] payload) {
    return holdPayload(payload, true);
  }

  public void endSending(byte[] held) {
    payloads.release(held, true, budget);
  }

  void onTick(long nowMillis) {
    if (!waiters.isEmpty()) {
      resumeWaiters();
    }
    if (!waiters.isEmpty()) {
      payloads.onRoomWanted(nowMillis);
    }
    for (Iterator<Backlog> listed = backlogs.iterator(); listed.hasNext(); ) {
      Backlog backlog = listed.next();
      if (backlog.bytes() == 0) {
        listed.remove();
        backlog.onUnlisted();
      }
    }
  }

  /// Resumes only as many sessions as this loop's part of the room suffices for, because each of
  /// the others would read its payload in vain.
  private void resumeWaiters() {
    long sendingBytes = payloads.sendingBytes();
    for (Sender sender : List.copyOf(waiters.keySet())) {
      Integer bytes = waiters.get(sender);
      if (bytes != null && (bytes == 0 || fits(bytes, sendingBytes, sender))) {
        sendingBytes += (long) bytes * loops();
        waiters.remove(sender);
        sender.onRoomToSend();
      }
    }
  }
}
