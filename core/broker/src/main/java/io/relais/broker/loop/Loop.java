package io.relais.broker.loop;

import static java.util.Objects.requireNonNull;

import io.netty.channel.EventLoop;
import io.relais.broker.count.Counter;
import io.relais.broker.count.Counters;
import io.relais.broker.count.Drops;
import io.relais.broker.tenant.MessageCopier;
import io.relais.broker.tenant.Tenancy;
import io.relais.broker.tenant.Tenant;
import io.relais.broker.view.ControlCharacterUse;
import io.relais.cluster.ordering.Lane;
import io.relais.cluster.state.TimeCounts;
import io.relais.storage.Command;
import io.relais.storage.DropReason;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An event loop: its thread, its time, its counters, and its channel to the store ([Lane]).
///
/// In each iteration, the loop reads from its sockets and handles all packets. Then [#turn] sends
/// everything at once: commands to the store, messages to other loops, and bytes to clients.
///
/// Owner: its event loop. Any thread may call [#waitsForRelief] and [#controlCharacters].
public final class Loop {
  private static final Logger LOG = LoggerFactory.getLogger(Loop.class);
  private static final long RELIEF_MILLIS = 2; // how often to check whether the overload has ended
  public static final int TICK_MILLIS = 250;
  private static final int TIMED_ACKS_PER_TICK = 64;

  /// The maximum number of paused connections that are resumed at a time after an overload. Each
  /// reads at least once before it can be paused again, so resuming all of them could overload the
  /// loop again.
  private static final int RESUMED_AT_ONCE_MAX = 256;

  /// Collects the output of one client during an event loop iteration.
  public interface Buffered {
    void flush();

    /// Ends the client's connection, because [#flush] has failed.
    void cutBecauseOf(RuntimeException error);
  }

  /// Collects the messages for other loops and nodes during an event loop iteration.
  public interface HandOffs {
    /// Passes the pending retained messages to the other loops. Called just before the commands of
    /// this loop iteration are sent to the store, so that subscribers and the store get retained
    /// messages in the same order.
    void sendRetained();

    /// Delivers the messages that this loop has queued for its own subscribers.
    void deliverOwn();

    void endTurn();

    /// Whether too many messages are in flight between loops.
    boolean isAhead();
  }

  private final int index;
  private final String node;
  private final EventLoop eventLoop;
  private final Lane lane;
  private final LongSupplier clock;
  private final Drops drops;
  private final ObjIntConsumer<String> meterDrop;
  private final Supplier<Tenancy> tenancy;
  private final LoopBudgets budgets;
  private final Inbox inbox;
  private final Counters counters = new Counters();
  private final ArrayDeque<Buffered> dirty = new ArrayDeque<>();
  private final ArrayDeque<Buffered> acknowledging = new ArrayDeque<>();
  private final ArrayDeque<Runnable> held = new ArrayDeque<>();
  private final Runnable turn = this::turn;
  private final TimeCounts ackTimes = new TimeCounts();
  private List<Loop> all = List.of();
  private @Nullable HandOffs handOffs; // set by start()
  private @Nullable DropReason lastDrop;
  private volatile @Nullable ControlCharacterUse controlCharacters;
  private boolean armed;
  private volatile boolean hasRetainedInTurn;
  private volatile boolean waitsForRelief;
  private boolean isReliefScheduled;
  private int acksToTime;
  private long nowMillis;

  /// @param node the name of this node
  /// @param clock returns the time on the store's clock, in milliseconds
  /// @param meterDrop receives the topic of each dropped message, and the index of the loop
  public Loop(
      int index,
      String node,
      EventLoop eventLoop,
      Lane lane,
      NodeBudgets budgets,
      LongSupplier clock,
      Drops drops,
      ObjIntConsumer<String> meterDrop,
      Supplier<Tenancy> tenancy) {
    this.index = index;
    this.node = node;
    this.eventLoop = eventLoop;
    this.lane = lane;
    this.budgets = new LoopBudgets(budgets, eventLoop);
    this.inbox = new Inbox(eventLoop);
    this.clock = clock;
    this.drops = drops;
    this.meterDrop = meterDrop;
    this.tenancy = tenancy;
    this.nowMillis = clock.getAsLong();
  }

  /// Called once, before the loop gets any task.
  ///
  /// @param loops all loops of the node
  public void start(List<Loop> loops, HandOffs loopHandOffs) {
    all = loops;
    handOffs = loopHandOffs;
  }

  public int index() {
    return index;
  }

  /// The name of this node.
  public String node() {
    return node;
  }

  public EventLoop eventLoop() {
    return eventLoop;
  }

  /// Whether the caller runs on this loop's thread. Objects owned by the loop assert this.
  public boolean inEventLoop() {
    return eventLoop.inEventLoop();
  }

  public Lane lane() {
    assert inEventLoop();
    arm();
    return lane;
  }

  /// Sends the commands of this loop iteration to the store now. Use this method instead of
  /// [Lane#flush], because it first passes the pending retained messages to the other loops.
  public void flushLane() {
    requireNonNull(handOffs).sendRetained();
    lane.flush();
  }

  public LoopBudgets budgets() {
    return budgets;
  }

  /// May be called from any thread.
  public Inbox inbox() {
    return inbox;
  }

  public Counters counters() {
    return counters;
  }

  /// Appends a QoS 0 message to the streams (stored message logs) that match its topic. No client
  /// waits for this write.
  public void record(Message message) {
    Consumer<Outcome> stored =
        outcome -> {
          if (outcome instanceof Outcome.Refused refused) {
            dropped(refused.cause(), null, message, 0);
          }
        };
    if (!lane().offer(new Command.RecordMessage(message, System.currentTimeMillis()), stored)) {
      dropped(DropReason.NOT_RECORDED, null, message, 0);
    }
  }

  /// Lets `copier` create a copy of a message, and submits the copy to the store without waiting
  /// for the result.
  ///
  /// @param mayRetain whether the publisher would have been allowed to retain the original
  /// @param tenant the publisher's tenant, or null. A copy that exceeds the tenant's `stored-bytes`
  ///   is neither retained nor queued, unless it is empty and so deletes an earlier copy
  public void storeCopy(
      MessageCopier copier, Message original, boolean mayRetain, @Nullable Tenant tenant) {
    Message copy = copier.copy(original, tenancy.get().splitTopic(original.topic()), mayRetain);
    if (copy == null) {
      return;
    }
    if (tenant == null || tenant.settings().storedBytes() == 0) {
      submitCopy(copier, original, copy);
      return;
    }
    if (copy.retain() || copy.qos() > 0) {
      tenant.makeRoom(copy.bytes(), lane());
      if (tenant.submit(copy.bytes(), false) == null) {
        // Not `submitLater`, because the tenant counts the copy twice until the outcome arrives.
        lane()
            .submit(
                copier.command(original, copy),
                outcome -> {
                  tenant.onStored(copy.bytes());
                  onCopied(copy, outcome);
                });
        return;
      }
      dropped(DropReason.TENANT_FULL, null, copy, copy.qos());
    }
    boolean isDeletion = copy.retain() && copy.payload().length == 0;
    submitCopy(copier, original, Message.of(copy.topic(), copy.payload(), 0, isDeletion));
  }

  private void submitCopy(MessageCopier copier, Message original, Message copy) {
    lane().submitLater(copier.command(original, copy), outcome -> onCopied(copy, outcome));
  }

  private void onCopied(Message copy, Outcome outcome) {
    if (outcome instanceof Outcome.Refused refused) {
      dropped(refused.cause(), null, copy, copy.qos());
    }
  }

  /// Counts a message that was not delivered.
  ///
  /// @param clientId the client that did not get the message, or null if the message was not
  ///   dropped for a specific client
  public void dropped(DropReason reason, @Nullable String clientId, Message message, int qos) {
    dropped(reason, clientId, message.topic(), message.publisher(), qos, message.payload().length);
  }

  public void dropped(
      DropReason reason,
      @Nullable String clientId,
      String topic,
      @Nullable String publisher,
      int qos,
      int payloadBytes) {
    assert inEventLoop();
    lastDrop = reason;
    Counter counter = Counter.of(reason);
    counters.increment(counter);
    drops.note(counter, nowMillis, topic, clientId, publisher, qos, payloadBytes);
    meterDrop.accept(topic, index);
  }

  public void onControlCharacters(String clientId, String topic) {
    assert inEventLoop();
    controlCharacters = new ControlCharacterUse(clientId, topic, nowMillis);
  }

  /// The latest use of control characters in a topic; null if there was none.
  public @Nullable ControlCharacterUse controlCharacters() {
    return controlCharacters;
  }

  /// Returns the reason for the most recent drop.
  public @Nullable DropReason lastDrop() {
    return lastDrop;
  }

  /// Returns the start time for measuring acknowledgement latency, or 0 to skip the measurement. To
  /// save time, the loop measures only the first few acknowledgements in each period of
  /// [#TICK_MILLIS].
  public long ackSinceNanos() {
    if (acksToTime == 0) {
      return 0;
    }
    acksToTime--;
    return System.nanoTime();
  }

  /// @param sinceNanos the result of [#ackSinceNanos]
  public void onAck(long sinceNanos) {
    if (sinceNanos != 0) {
      ackTimes.add(System.nanoTime() - sinceNanos);
    }
  }

  public TimeCounts ackTimes() {
    return ackTimes;
  }

  public long nowMillis() {
    return nowMillis;
  }

  public void updateTime() {
    assert inEventLoop();
    nowMillis = clock.getAsLong();
  }

  /// Called every [#TICK_MILLIS].
  public void onTick() {
    updateTime();
    acksToTime = TIMED_ACKS_PER_TICK;
    budgets.onTick(nowMillis);
  }

  /// Schedules [#turn], which flushes all pending output, to run after the current socket reads.
  public void arm() {
    assert inEventLoop();
    if (!armed) {
      armed = true;
      eventLoop.execute(turn);
    }
  }

  /// Runs a task on this loop after the loop has read its sockets once more and has flushed the
  /// resulting output. May be called from any thread.
  public void afterTurn(Runnable task) {
    // Netty runs a scheduled task after its next socket reads. Queuing `task` only then puts it
    // behind the call of turn() that those reads have queued.
    var unused = eventLoop.schedule(() -> eventLoop.execute(task), 0, TimeUnit.NANOSECONDS);
  }

  /// Runs a task on this loop after every loop has read its sockets and flushed its output.
  public void afterAllTurns(Runnable task) {
    var left = new AtomicInteger(all.size());
    for (Loop loop : all) {
      loop.afterTurn(
          () -> {
            if (left.decrementAndGet() == 0) {
              eventLoop.execute(task);
            }
          });
    }
  }

  /// Announces that this loop is routing a retained message in the current iteration. Must be
  /// called before the last check that the topic's cached subscribers are up to date. If another
  /// loop adds a subscription at the same time, either that check sees the subscription, or the
  /// other loop waits in [#afterRetainedSubmitted] and then finds the message in the store.
  public void onRetained() {
    if (!hasRetainedInTurn) {
      hasRetainedInTurn = true;
      arm();
    }
  }

  /// Runs a task on this loop once the other loops have submitted to the store all retained
  /// messages that they have routed so far. If a retained message was routed just before a new
  /// subscription and so missed it, the task can then read the message from the store. Loops
  /// without such messages are not woken.
  public void afterRetainedSubmitted(Runnable task) {
    List<Loop> routing = new ArrayList<>(0);
    for (Loop other : all) {
      if (other != this && other.hasRetainedInTurn) {
        routing.add(other);
      }
    }
    if (routing.isEmpty()) {
      task.run();
      return;
    }
    var left = new AtomicInteger(routing.size());
    for (Loop other : routing) {
      other
          .eventLoop()
          .execute(
              () -> {
                other.flushLane();
                if (left.decrementAndGet() == 0) {
                  eventLoop.execute(task);
                }
              });
    }
  }

  void markDirty(Buffered outbox) {
    dirty.add(outbox);
    arm();
  }

  public void markAcknowledging(Buffered queue) {
    acknowledging.add(queue);
    arm();
  }

  private void turn() {
    boolean failed = false;
    try {
      requireNonNull(handOffs).deliverOwn();
      flush(acknowledging);
      flushLane();
      // an unconditional volatile write would cost a memory fence in each loop iteration
      if (hasRetainedInTurn) {
        hasRetainedInTurn = false;
      }
      requireNonNull(handOffs).endTurn();
    } catch (RuntimeException e) { // a failure must not skip the rest of this method
      LOG.error("Messages from one event loop iteration were lost because of an internal error", e);
      failed = true;
    }
    // reset before flushing the output, which may create work that needs another call of `turn`
    armed = false;
    if (failed) {
      arm(); // run again for the work that was not flushed
    }
    flush(dirty);
  }

  private static void flush(ArrayDeque<Buffered> waiting) {
    for (Buffered buffered; (buffered = waiting.poll()) != null; ) {
      try {
        buffered.flush();
      } catch (RuntimeException e) { // one failure must not block the remaining clients
        buffered.cutBecauseOf(e);
      }
    }
  }

  /// Whether the store or another loop cannot keep up, or messages that wait for slow clients are
  /// being dropped to free memory. If so, connections should stop reading from publishers.
  public boolean isOverloaded() {
    return lane.isCongested() || isAhead() || budgets.messages().isEvicting();
  }

  /// Whether too many messages are in flight between loops.
  public boolean isAhead() {
    return requireNonNull(handOffs).isAhead();
  }

  /// Runs a task when the loop is no longer overloaded.
  public void hold(Runnable resume) {
    assert inEventLoop();
    held.add(resume);
    waitsForRelief = true;
    checkForRelief();
  }

  private void checkForRelief() {
    if (isReliefScheduled || !waitsForRelief) {
      return;
    }
    isReliefScheduled = true;
    var unused =
        eventLoop.schedule(
            () -> {
              isReliefScheduled = false;
              relieve();
              checkForRelief();
            },
            RELIEF_MILLIS,
            TimeUnit.MILLISECONDS);
  }

  public boolean waitsForRelief() {
    return waitsForRelief;
  }

  public void relieve() {
    assert inEventLoop();
    for (int n = Math.min(held.size(), RESUMED_AT_ONCE_MAX); n > 0 && !isOverloaded(); n--) {
      held.remove().run();
    }
    waitsForRelief = !held.isEmpty();
  }
}
