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

/// One loop's view of the node's memory budget for messages. A message is charged once, however
/// many sessions hold it. The budget covers two uses:
///
/// - Messages that *wait* in backlogs. When the budget is full, [BacklogEviction] drops some of
///   them.
/// - Large payloads that are being *sent* in slices. These cannot be dropped, so while they use too
///   much of the budget, a session must wait before it starts to send another payload. Slow clients
///   can hold their payloads for a long time, so part of the budget is reserved for smaller
///   payloads and for fast clients.
///
/// Owner: the loop.
public final class MessageMemory {
  /// How long a request for memory stays valid. Loops repeat their requests on every tick.
  private static final long REQUEST_VALID_MILLIS = 4 * Loop.TICK_MILLIS;

  /// The messages that wait for one session.
  public interface Backlog {
    /// Returns the size of the waiting messages, including messages that other sessions also hold.
    long bytes();

    /// Drops the oldest messages until at most `bytesMax` bytes remain.
    void cutTo(long bytesMax);

    /// Called when the backlog has been unregistered because it is empty. The backlog must call
    /// [#register] again when it grows.
    void onUnregistered();
  }

  /// A session that sends large payloads.
  public interface Sender {
    /// Whether the socket would accept this many bytes at once, in which case they would not have
    /// to wait in the broker's memory.
    boolean socketTakes(int bytes);

    /// Called when there is memory for the payload that the session has been waiting to send.
    void onRoomToSend();
  }

  private final Share budget;
  private final LargePayloads payloads;
  private final BacklogEviction eviction;
  private final Executor loop;
  private final Set<Backlog> backlogs = new HashSet<>();
  // the sessions that are waiting for memory, each with the size of the payload that it wants to
  // send
  private final Map<Sender, Integer> waiters = new LinkedHashMap<>();

  // The last large payload that was passed to `holdPayload`, and the shared array that replaced it.
  // The references are weak, so that they do not keep a released payload in memory, where no budget
  // would account for it.
  private WeakReference<byte[]> lastGiven = new WeakReference<>(new byte[0]);
  private WeakReference<byte[]> lastHeld = lastGiven; // same contents as `lastGiven`

  MessageMemory(Share budget, LargePayloads payloads, BacklogEviction eviction, Executor loop) {
    this.budget = budget;
    this.payloads = payloads;
    this.eviction = eviction;
    this.loop = loop;
    eviction.add(this);
  }

  // ---- waiting messages

  /// Charges a waiting message to the budget, unless it is already held and therefore charged.
  /// Always charges `entryBytes`, the size of the caller's own backlog entry.
  ///
  /// @return the message that the caller must keep in place of the original, and later pass to
  ///   [#release]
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

  /// Charges a large payload, and returns the array that all holders of an equal payload share. The
  /// last result is cached, so if several subscribers get the same payload in a row, its contents
  /// are compared only once.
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
    return message.heapBytes() - (isLarge(message) ? message.payload().length : 0);
  }

  /// Decides whether a message that was just passed to [#hold] may be kept, and starts eviction if
  /// the budget is exceeded. While the largest backlogs are being trimmed, the budget may be
  /// exceeded by a quarter.
  public boolean makeRoomFor(Message held) {
    long excess = excessBytes();
    if (excess <= 0) {
      return true;
    }
    eviction.start();
    return excess - held.bytes() <= budget.bytesMax() / 4;
  }

  /// Whether there is enough free memory to also hold messages that could be read again later or
  /// are not essential.
  public boolean hasPlenty() {
    return budget.usedBytes() < budget.bytesMax() / 4;
  }

  public boolean isFull() {
    return excessBytes() > 0;
  }

  /// Returns the number of bytes by which the budget is exceeded. Waiting messages can always use
  /// an eighth of the budget, even while a huge payload is being sent.
  private long excessBytes() {
    long excess = budget.usedBytes() - budget.bytesMax();
    return excess <= 0
        ? excess
        : excess - Math.max(0, payloads.sendingBytes() - budget.bytesMax() / 8 * 7);
  }

  /// Registers a backlog, so that eviction can drop messages from it.
  public void register(Backlog backlog) {
    backlogs.add(backlog);
  }

  /// Whether an eviction is running. During an eviction, the loops must stop reading from
  /// publishers.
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

  /// Trims each of this loop's backlogs to at most `bytesMax` bytes.
  ///
  /// @return the size of the largest backlog afterwards
  long cutBacklogsTo(long bytesMax) {
    long largest = 0;
    // iterate over a copy, because a drop can publish an event, which can register another backlog
    for (Backlog backlog : List.copyOf(backlogs)) {
      if (backlog.bytes() > bytesMax) {
        backlog.cutTo(bytesMax);
      }
      largest = Math.max(largest, backlog.bytes());
    }
    return largest;
  }

  // ---- payloads that are sent in slices

  /// Whether there is enough memory to start sending a payload of this size, even to a slow client.
  public boolean hasRoomToSend(int payloadBytes) {
    return fits(payloadBytes, payloads.sendingBytes());
  }

  /// Once half of the budget is in use for sending, a payload fits only if there is room for eight
  /// times its size. So a flood of equally large payloads still leaves room for smaller payloads.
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

  /// Whether a session may start sending this payload. If not, [Sender#onRoomToSend] is called
  /// later.
  public boolean requestToSend(byte[] payload, Sender sender) {
    if (fits(payload.length, payloads.sendingBytes(), sender) || payloads.isBeingSent(payload)) {
      // If this sender is on the waiting list for this size, set the size to 0, so that the next
      // tick resumes it.
      waiters.replace(sender, payload.length, 0);
      return true;
    }
    waiters.merge(sender, payload.length, Math::min);
    return false;
  }

  /// Removes a sender from the waiting list, because its session has ended.
  public void forget(Sender sender) {
    waiters.remove(sender);
  }

  /// Signals that the caller needs memory to send a large payload. The caller gets no callback and
  /// must retry by itself. The signal matters because stalled clients are disconnected to free
  /// their payloads only while another sender needs the memory.
  public void onRoomWanted(long nowMillis) {
    payloads.onRoomWanted(nowMillis);
  }

  /// Whether a session on any loop is waiting for memory to send a payload.
  boolean isRoomWanted(long nowMillis) {
    return nowMillis - payloads.wantedAtMillis() < REQUEST_VALID_MILLIS
        && payloads.sendingBytes() >= budget.bytesMax() / 2;
  }

  /// Charges a payload that is about to be sent.
  ///
  /// @return the array that the caller must send in place of `payload`, and later pass to
  ///   [#endSending]
  public byte[] beginSending(byte[] payload) {
    return holdPayload(payload, true);
  }

  public void endSending(byte[] held) {
    payloads.release(held, true, budget);
  }

  void onTick(long nowMillis) {
    if (isFull() && !backlogs.isEmpty()) {
      eviction.start(); // the budget may have shrunk
    }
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
        backlog.onUnregistered();
      }
    }
  }

  /// Resumes only as many waiting sessions as fit in this loop's share of the free memory. Any
  /// further session would read its payload without being able to send it.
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
