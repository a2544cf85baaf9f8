package io.relais.broker.routing;

import io.relais.broker.loop.Loop;
import io.relais.broker.trace.MessageTrace;
import io.relais.protocol.PublishView;
import io.relais.storage.Message;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends messages from one loop to another. The messages of one event loop iteration are collected
/// in a batch and sent with a single task. Small messages are copied into the batch as bytes. Large
/// messages are passed as objects that the loops share.
///
/// Owner: the source loop collects a batch, and the target loop delivers it. Limits: if too many
/// bytes are in flight between all loops, the loops stop reading from their publishers. At most one
/// spare batch is kept for reuse, and it is charged to the node's budget for spare arrays.
final class HandOff {
  private static final Logger LOG = LoggerFactory.getLogger(HandOff.class);
  private static final int COPIED_MAX = 4096;

  /// The largest packet that is copied into a batch if several loops get the message. This is lower
  /// than [#COPIED_MAX], because each loop would keep its own copy.
  private static final int COPIED_FOR_SEVERAL_MAX = 512;

  // the memory that one message takes up in the parallel arrays of a `Batch`
  private static final int SLOT_BYTES = 32;

  /// A message that is being traced.
  private record TracedMessage(Message message, MessageTrace trace) {}

  /// The messages that the source loop collects for the target loop during one iteration.
  private final class Batch implements Runnable {
    byte[] bytes;
    int used;
    int count;
    long charged;
    @Nullable Object[] objects; // a Message, a TracedMessage, or null if copied as bytes
    Route[] routes;
    @Nullable Subscription[] members; // the chosen shared subscription member, or null
    @Nullable String[] publishers;
    int[] ends;
    byte[] flags;
    long[] expiries;

    Batch(int messages, int copiedBytes) {
      bytes = new byte[copiedBytes];
      objects = new Object[messages];
      routes = new Route[messages];
      members = new Subscription[messages];
      publishers = new String[messages];
      ends = new int[messages];
      flags = new byte[messages];
      expiries = new long[messages];
    }

    void grow() {
      int more = count * 2;
      objects = Arrays.copyOf(objects, more);
      routes = Arrays.copyOf(routes, more);
      members = Arrays.copyOf(members, more);
      publishers = Arrays.copyOf(publishers, more);
      ends = Arrays.copyOf(ends, more);
      flags = Arrays.copyOf(flags, more);
      expiries = Arrays.copyOf(expiries, more);
    }

    long heapBytes() {
      return bytes.length + (long) SLOT_BYTES * ends.length;
    }

    /// Runs on the target loop.
    @Override
    public void run() {
      to.loop().updateTime();
      int start = 0;
      for (int i = 0; i < count; i++) {
        try {
          deliver(i, start);
        } catch (RuntimeException e) { // an error must not hold up later messages
          LOG.error("A message is lost because of an internal error", e);
        }
        if (objects[i] == null) {
          start = ends[i];
        }
      }
      to.loop().budgets().ofNode().chargeHandOff(-charged);
      Arrays.fill(objects, 0, count, null);
      Arrays.fill(members, 0, count, null);
      used = 0;
      count = 0;
      charged = 0;
      if (from == to.loop()) {
        undelivered--;
      }
      // Check-then-set is safe, because only the target loop stores a spare batch.
      if (spare.get() == null && to.loop().budgets().spareArrays().tryCharge(heapBytes())) {
        spare.set(this);
      }
      if (from.waitsForRelief()) {
        from.eventLoop().execute(from::relieve);
      }
    }

    /// @param start the message's offset in `bytes`, if it was copied as bytes
    private void deliver(int i, int start) {
      Delivery delivery = to.delivery();
      Object item = objects[i];
      if (item instanceof Message message) {
        delivery.begin(message, to.loop().nowMillis());
      } else if (item instanceof TracedMessage(Message message, MessageTrace trace)) {
        delivery.begin(message, to.loop().nowMillis());
        delivery.follow(trace);
      } else {
        boolean v5 = (flags[i] & V5) != 0;
        PublishView view = to.frame(bytes, start, ends[i], v5);
        delivery.begin(view, true, routes[i], publishers[i], expiries[i], to.loop().nowMillis());
      }
      Subscription member = members[i];
      if (member != null) {
        to.deliverToMember(member, (flags[i] & RETURNED) != 0);
      } else if ((flags[i] & UNQUEUED) != 0) {
        to.deliverUnqueued(routes[i]);
      } else {
        to.deliver(routes[i], (flags[i] & STORED) != 0);
      }
      delivery.end();
    }
  }

  // flag: the message is stored, so persistent sessions get it from their queues and are skipped
  static final byte STORED = 1;
  private static final byte V5 = 2;
  // flag: another member of the shared subscription has left the message behind
  static final byte RETURNED = 4;
  // flag: see `Distributor.distributeUnqueued`
  static final byte UNQUEUED = 8;

  private final Loop from;
  private final Distributor to;
  private final AtomicReference<@Nullable Batch> spare = new AtomicReference<>();
  private @Nullable Batch currentBatch;
  private int lastCount; // sizes of the last batch, used to size a new batch
  private int lastBytes;
  // batches that have not been delivered yet; counted only if source and target are the same loop
  private int undelivered;

  HandOff(Loop from, Distributor to) {
    this.from = from;
    this.to = to;
  }

  /// Whether messages that a loop has queued for its own subscribers are still undelivered. A
  /// direct delivery would overtake them.
  boolean hasMessages() {
    return undelivered > 0;
  }

  /// Adds a message to the current batch. Called on the source loop.
  ///
  /// @param flags [#STORED], [#RETURNED], [#UNQUEUED] or 0
  /// @param member the chosen member of a shared subscription, or null for all subscribers on the
  ///   target loop
  /// @param isForSeveral whether other loops get the message too
  /// @return the number of bytes that the message adds to the batch
  int add(
      Delivery delivery,
      Route route,
      byte flags,
      @Nullable Subscription member,
      boolean isForSeveral) {
    Batch batch = currentBatch;
    if (batch == null) {
      batch = takeSpare();
      if (batch == null) {
        batch = new Batch(Math.clamp(lastCount, 16, 1024), Math.clamp(lastBytes, 1024, 64 * 1024));
      }
      currentBatch = batch;
      undelivered += from == to.loop() ? 1 : 0;
      from.arm();
    }
    if (batch.count == batch.ends.length) {
      batch.grow();
    }
    int i = batch.count++;
    batch.routes[i] = route;
    batch.members[i] = member;
    batch.flags[i] = flags;
    PublishView view = delivery.frame();
    int length = view == null ? 0 : view.end() - view.start();
    MessageTrace trace = delivery.trace();
    if (view == null
        || length > (isForSeveral ? COPIED_FOR_SEVERAL_MAX : COPIED_MAX)
        || trace != null) {
      Message message = delivery.message();
      batch.objects[i] = trace == null ? message : new TracedMessage(message, trace);
      batch.charged += message.heapBytes();
      return message.heapBytes();
    }
    if (batch.used + length > batch.bytes.length) {
      batch.bytes =
          Arrays.copyOf(batch.bytes, Math.max(batch.bytes.length * 2, batch.used + length));
    }
    System.arraycopy(view.array(), view.start(), batch.bytes, batch.used, length);
    batch.used += length;
    batch.charged += length;
    batch.ends[i] = batch.used;
    batch.publishers[i] = delivery.publisher();
    batch.expiries[i] = delivery.expiresAtMillis();
    if (view.version().isV5()) {
      batch.flags[i] |= V5;
    }
    return length;
  }

  private @Nullable Batch takeSpare() {
    Batch batch = spare.getAndSet(null);
    if (batch != null) {
      from.budgets().spareArrays().charge(-batch.heapBytes());
    }
    return batch;
  }

  void dropSpare() {
    var unused = takeSpare();
  }

  /// Puts the current batch into the inbox of the target loop.
  ///
  /// @return whether there was a batch. If so, the caller must [#wake] the target loop
  boolean post() {
    Batch batch = currentBatch;
    if (batch == null) {
      return false;
    }
    currentBatch = null;
    lastCount = batch.count;
    lastBytes = batch.used;
    to.loop().inbox().add(batch);
    return true;
  }

  void wake() {
    to.loop().inbox().wake();
  }
}
