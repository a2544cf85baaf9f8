package io.relais.broker.outbound;

import io.relais.broker.loop.Loop;
import io.relais.broker.loop.LoopBudgets;
import io.relais.broker.loop.Outbox;
import io.relais.broker.outbound.Window.Sent;
import io.relais.broker.outbound.Window.State;
import io.relais.broker.settings.BridgeWindow;
import io.relais.broker.view.InFlight;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Decides whether another QoS 1 or 2 message may be sent to a client, based on the client's
/// [Window] and [InFlightPacer]. Also detects *stuck* messages, which the client seems to ignore
/// instead of acknowledging them.
///
/// Owner: the session's loop.
public final class FlowControl {
  /// A message counts as stuck (ignored by the client) if it is still unacknowledged after
  /// `STUCK_MILLIS`, or after the client is known to have read `STUCK_MESSAGES` later messages.
  private static final long STUCK_MILLIS = 30_000;

  private static final int STUCK_MESSAGES = 100;

  private final Outbound outbound;
  private final Loop loop;
  private final Outbox out;
  private final LoopBudgets budgets;
  private final Window window;
  private final int windowMax;
  private final boolean isPaced;
  private final boolean limitsBytes;
  private final InFlightPacer pacer = new InFlightPacer();
  private boolean waitsForPace;

  FlowControl(
      Outbound outbound,
      Outbox out,
      LoopBudgets budgets,
      Window window,
      int windowMax,
      boolean isPaced,
      boolean isBridge) {
    // With a larger window, a bridge looks past refused messages, and limits the bytes itself.
    this.limitsBytes = isBridge && windowMax <= BridgeWindow.MESSAGES_MAX;
    this.outbound = outbound;
    this.loop = outbound.session().loop();
    this.out = out;
    this.budgets = budgets;
    this.window = window;
    this.windowMax = windowMax;
    this.isPaced = isPaced;
  }

  /// Whether a QoS 1 or 2 message may be sent. If the window has room but the [InFlightPacer]
  /// allows no more messages, this schedules a retry through [Outbound#drain].
  boolean hasRoom() {
    if (window.inFlight() >= windowMax || !window.hasFreeId() || isFullOfBytes()) {
      return false;
    }
    if (pacer.hasMeasuredRoom() || budgets.hasWindowRoom() && (!isPaced || pacer.room() > 0)) {
      return true;
    }
    if (!waitsForPace) {
      waitsForPace = true;
      var unused =
          loop.eventLoop()
              .schedule(this::onWaited, InFlightPacer.SILENCE_MILLIS, TimeUnit.MILLISECONDS);
    }
    return false;
  }

  private boolean isFullOfBytes() {
    return limitsBytes && BridgeWindow.isFull(window.inFlight(), window.inFlightBytes());
  }

  private void onWaited() {
    waitsForPace = false;
    loop.updateTime();
    if (out.isAllTaken()) {
      pacer.onWaited(loop.nowMillis());
    }
    outbound.drain();
  }

  public int windowMax() {
    return windowMax;
  }

  int roomInWindow() {
    int room = isFullOfBytes() ? 0 : windowMax - window.inFlight();
    return isPaced ? Math.min(room, pacer.room()) : room;
  }

  /// The number of free window slots that cannot be used because the [InFlightPacer] allows no more
  /// messages.
  int slotsWithheldByPace() {
    return pacer.hasMeasuredRoom() ? 0 : windowMax - window.inFlight();
  }

  /// Adds a message to the window.
  Sent onSent(long sequence, int packetId, State state, int payloadBytes, @Nullable String topic) {
    Sent sent = window.add(sequence, packetId, state, loop.nowMillis(), payloadBytes, topic);
    pacer.onSent(sent);
    return sent;
  }

  void onAcknowledged(Sent sent) {
    pacer.onAck(sent, loop.nowMillis());
    window.finish(sent);
  }

  public int inFlightMessages() {
    return window.inFlight();
  }

  /// Returns the unacknowledged messages, oldest first.
  public List<InFlight> inFlight(int maxMessages) {
    assert loop.inEventLoop();
    return window.unacknowledged().stream().limit(maxMessages).map(this::describe).toList();
  }

  /// Whether the window is full of messages that the client seems to ignore, see [#STUCK_MILLIS].
  public boolean isStalled() {
    return window.inFlight() >= windowMax && describe(window.unacknowledged().getLast()).stuck();
  }

  private InFlight describe(Sent sent) {
    boolean released = sent.is(State.RELEASED);
    boolean stuck =
        loop.nowMillis() - sent.millis >= STUCK_MILLIS
            || !released && pacer.readSince(sent) >= STUCK_MESSAGES;
    return new InFlight(
        sent.sequence,
        sent.packetId,
        sent.is(State.SENT_QOS_1) ? 1 : 2,
        released,
        sent.topic,
        sent.payloadBytes,
        stuck);
  }
}
