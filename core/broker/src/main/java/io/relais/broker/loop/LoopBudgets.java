package io.relais.broker.loop;

import io.relais.broker.access.ByteBudget;
import io.relais.broker.access.HeldMemory;
import io.relais.broker.loop.SharedBudget.Share;
import java.util.List;
import java.util.concurrent.Executor;

/// One loop's view of the [NodeBudgets].
///
/// Owner: the loop.
public final class LoopBudgets {
  private final NodeBudgets node;
  private final HeldMemory strangers;
  private final HeldMemory unfinished;
  private final MessageMemory messages;
  private final DirectMemory directMemory;
  private final Share windows;
  private final Share readAhead;
  private final Share spareWindowEntries;
  private final Share outputArrays;
  private final Share spareArrays;
  private final List<Share> shares;

  /// @param loop runs tasks on the owning loop
  public LoopBudgets(NodeBudgets node, Executor loop) {
    this.node = node;
    strangers = new HeldMemory(node.strangers, System::nanoTime);
    unfinished = new HeldMemory(node.unfinished, System::nanoTime);
    windows = node.windows.newShare();
    readAhead = node.readAhead.newShare();
    spareWindowEntries = node.spareWindowEntries.newShare();
    outputArrays = node.outputArrays.newShare();
    spareArrays = node.spareArrays.newShare();
    Share waiting = node.messages.newShare();
    Share unsent = node.unsent.newShare();
    messages = new MessageMemory(waiting, node.payloads, node.eviction, loop);
    directMemory = new DirectMemory(unsent, messages, loop);
    shares =
        List.of(windows, readAhead, spareWindowEntries, outputArrays, spareArrays, waiting, unsent);
  }

  /// Called every [Loop#TICK_MILLIS].
  void onTick(long nowMillis) {
    strangers.makeRoomForOtherLoops();
    unfinished.makeRoomForOtherLoops();
    directMemory.onTick(nowMillis);
    shares.forEach(Share::returnUnused);
    messages.onTick(nowMillis);
  }

  public NodeBudgets ofNode() {
    return node;
  }

  /// Memory of clients that are not logged in yet.
  public HeldMemory strangers() {
    return strangers;
  }

  /// Memory for incomplete packets.
  public HeldMemory unfinished() {
    return unfinished;
  }

  /// Memory for retained QoS 0 messages that have overtaken older waiting messages. `RetainedOrder`
  /// keeps them so that it can send the newer value again.
  public ByteBudget newerRetained() {
    return node.newerRetained;
  }

  public MessageMemory messages() {
    return messages;
  }

  /// Memory for queued messages of shared subscriptions that are cached until a subscriber has room
  /// for them.
  public Share readAhead() {
    return readAhead;
  }

  DirectMemory directMemory() {
    return directMemory;
  }

  /// Memory for the arrays that buffer each client's outgoing packets during an event loop
  /// iteration.
  Share outputArrays() {
    return outputArrays;
  }

  /// Memory for arrays that are kept for reuse.
  public Share spareArrays() {
    return spareArrays;
  }

  /// Whether memory is left for in-flight windows. If not, each client's in-flight messages are
  /// limited to the number that the client has been observed to acknowledge.
  public boolean hasWindowRoom() {
    return !windows.isFull();
  }

  /// @param bytes the bytes to charge, negative if a message leaves a `Window`
  public void chargeWindow(int bytes) {
    windows.charge(bytes);
  }

  /// Reserves memory for a tracking object that a client's in-flight `Window` keeps to reuse for a
  /// later message. Returns false if there is no room.
  public boolean takeSpare(int bytes) {
    return spareWindowEntries.tryCharge(bytes);
  }

  public void returnSpare(int bytes) {
    spareWindowEntries.charge(-bytes);
  }
}
