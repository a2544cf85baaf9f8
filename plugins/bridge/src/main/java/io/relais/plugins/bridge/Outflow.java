package io.relais.plugins.bridge;

import static java.util.Objects.requireNonNullElse;

import io.relais.connectors.ConnectorThread;
import io.relais.connectors.Remote;
import io.relais.protocol.Packet;
import io.relais.protocol.PacketEncoder;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.telemetry.Courier;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The messages that go to the other broker. As for a sink ([Courier]), a refusal is final only
/// after a later message was taken. Until then the message is held, and stays in the local session.
///
/// This node takes acknowledgements in any order, so a message that has crossed behind a held one
/// is not sent again.
///
/// Owner: its lock. Limits: a window of unanswered messages. Behind held ones, [#FAR_MESSAGES] and
/// [#BYTES_MAX].
final class Outflow implements Flow {
  static final int FAR_MESSAGES = 30_000;

  private static final long BYTES_MAX = 64 << 20;
  private static final long QOS_0_BYTES_MAX = 4 << 20;
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

  /// A broker closes the connection within this time, if it does so because of a message.
  static final long REACTION_NANOS = 5 * SECOND;

  private static final Set<ReasonCode> PASSING =
      Set.of(
          ReasonCode.QUOTA_EXCEEDED,
          ReasonCode.PACKET_IDENTIFIER_IN_USE,
          ReasonCode.SERVER_BUSY,
          ReasonCode.MESSAGE_RATE_TOO_HIGH);

  private static final class Pending {
    final Packet.Publish message;
    final long number;
    final int bytes;
    Packet.Publish sent;
    long sentAs; // its number at the link
    boolean isOutdated; // a later retained message of its topic has crossed
    String refusal = "it was not acknowledged";

    Pending(Packet.Publish message, long number) {
      this.message = message;
      this.sent = message;
      this.number = number;
      this.bytes = 256 + PacketEncoder.size(message, ProtocolVersion.MQTT_5);
    }

    /// The same on each connection.
    String name() {
      return "the message %d to %s".formatted(message.packetId(), Remote.oneLine(message.topic()));
    }
  }

  final Crossed crossed = new Crossed();
  private final MqttLink from;
  private final MqttLink to;
  private final Bridge bridge;
  private final int window;
  private final boolean looksFar;
  private final Lessons lessons;
  private final ConnectorThread thread;
  private final TreeMap<Long, Pending> unsent = new TreeMap<>(); // these three by number
  private final TreeMap<Long, Pending> held = new TreeMap<>();
  private final TreeMap<Long, Pending> postponed = new TreeMap<>();
  private final SequencedMap<Integer, Pending> unanswered = new LinkedHashMap<>();
  private final Set<Integer> uncompleted = new HashSet<>(); // of QoS 2; they count for the window
  private final ArrayDeque<Pending> atMostOnce = new ArrayDeque<>();
  private long numbers;
  private long bytes;
  private long atMostOnceBytes;
  private int largestTaken;
  private boolean isPaused = true;
  private boolean hasOverflown;
  private boolean isAlone; // the unanswered message
  private boolean mayLookAhead; // the first held message has just been refused again
  private double tokens;
  private long filledNanos = System.nanoTime();
  private long retriedNanos = filledNanos;
  private long answeredNanos;
  private long heldNanos;
  private @Nullable Pending untested; // of QoS 0, with the first retain flag
  private long untestedNanos;

  Outflow(
      MqttLink from,
      MqttLink to,
      Bridge bridge,
      int window,
      Lessons lessons,
      ConnectorThread thread) {
    this.from = from;
    this.to = to;
    this.bridge = bridge;
    this.window = window;
    this.lessons = lessons;
    this.looksFar = lessons.looksFar;
    this.thread = thread;
  }

  @Override
  public void offer(Packet.Publish message) throws InterruptedException {
    boolean isAtMostOnce = Math.min(message.qos(), qosMax()) == 0;
    if (!isAtMostOnce) {
      add(message);
      return;
    }
    if (!to.awaitRoom() || !addAtMostOnce(message)) {
      Flow.reject(thread, message, to.name + " is too slow for QoS 0");
    }
    if (message.qos() > 0) {
      dismiss(message.qos(), message.packetId());
    }
  }

  private synchronized void add(Packet.Publish message) {
    hasOverflown |= looksFar && bytes > BYTES_MAX;
    if (!hasOverflown) { // else it comes again on the next connection
      var one = new Pending(message, numbers++);
      bytes += one.bytes;
      unsent.put(one.number, one);
      pump();
    }
  }

  private synchronized boolean addAtMostOnce(Packet.Publish message) {
    if (atMostOnceBytes > QOS_0_BYTES_MAX) {
      return false;
    }
    atMostOnce.add(new Pending(message, numbers++));
    atMostOnceBytes += atMostOnce.getLast().bytes;
    pump();
    return true;
  }

  @Override
  public void dismiss(int qos, int packetId) {
    from.send(Flow.acknowledgement(qos, packetId));
  }

  // ---- sending

  private int qosMax() {
    return Math.min(to.limit(Property.MAXIMUM_QOS, 2), lessons.refuses(Lessons.QOS_2) ? 1 : 2);
  }

  boolean retains() {
    return bridge.outgoingRetain()
        && to.limit(Property.RETAIN_AVAILABLE, 1) == 1
        && !lessons.refuses(Lessons.RETAIN);
  }

  private void pump() {
    if (isPaused) {
      return;
    }
    if (postponed.isEmpty()) {
      if (held.isEmpty() || mayLookAhead) {
        sendUnsent();
      } else if (unanswered.isEmpty()) {
        repeatFirstHeld();
      }
    }
    while (!atMostOnce.isEmpty() && !(lessons.isWary() && !unanswered.isEmpty()) && takeToken()) {
      Pending one = atMostOnce.remove();
      atMostOnceBytes -= one.bytes;
      send(one);
      thread.onSent();

      if (untested == null && one.sent.retain() && isUntested(Lessons.RETAIN)) {
        untested = one;
        untestedNanos = System.nanoTime();
      }
    }
  }

  /// It goes before any later message, so that the order holds if the cause is gone.
  private void repeatFirstHeld() {
    Pending first = held.firstEntry().getValue();
    boolean hangsUp = lessons.refuses(first.name());
    boolean isDue = System.nanoTime() - retriedNanos > (hangsUp ? 30 : 1) * SECOND;
    if (hangsUp && !isDue) {
      sendUnsent();
    } else if ((isDue || !unsent.isEmpty()) && takeToken()) {
      retriedNanos = System.nanoTime();
      sendAndAwait(first, true);
    }
  }

  private void sendUnsent() {
    while (!unsent.isEmpty() && unanswered.size() + uncompleted.size() < window) {
      Pending one = unsent.firstEntry().getValue();
      boolean hangsUp = !lessons.isEmpty() && lessons.refuses(one.name());
      if (hangsUp && !lessons.isLastTry(one.name())) {
        unsent.remove(one.number);
        hold(one, hangUpAt(one));
        continue;
      }
      boolean goesAlone =
          hangsUp
              || lessons.isWary()
              || newFeature(one) != null
              || !to.version.isV5() && one.bytes > largestTaken;
      if (!unanswered.isEmpty() && (isAlone || goesAlone) || !takeToken()) {
        return;
      }
      unsent.remove(one.number);
      mayLookAhead = false;
      sendAndAwait(one, goesAlone);
    }
    mayLookAhead = false;
  }

  /// A broker of MQTT 5 says in its CONNACK what it has.
  private boolean isUntested(String feature) {
    return !to.version.isV5() && !lessons.isProven(feature);
  }

  private @Nullable String newFeature(Pending one) {
    if (one.message.retain() && retains() && isUntested(Lessons.RETAIN)) {
      return Lessons.RETAIN;
    }
    return one.message.qos() == 2 && qosMax() == 2 && isUntested(Lessons.QOS_2)
        ? Lessons.QOS_2
        : null;
  }

  private boolean takeToken() {
    if (bridge.rate() == 0) {
      return true;
    }
    long now = System.nanoTime();
    tokens =
        Math.min(
            1 + bridge.rate() / 10.0,
            tokens + (double) bridge.rate() * (now - filledNanos) / SECOND);
    filledNanos = now;
    if (tokens < 1) {
      return false;
    }
    tokens--;
    return true;
  }

  private void sendAndAwait(Pending one, boolean alone) {
    if (unanswered.isEmpty()) {
      answeredNanos = System.nanoTime();
    }
    unanswered.put(one.message.packetId(), one);
    isAlone = alone;
    send(one);
  }

  private void send(Pending one) {
    Packet.Publish message = one.message;
    int qos = Math.min(message.qos(), qosMax());
    if (one.sentAs == 0) {
      crossed.add(message.topic(), message);
    }
    one.sent =
        new Packet.Publish(
            message.dup() && qos > 0,
            qos,
            message.retain() && retains() && !one.isOutdated,
            message.topic(),
            qos == 0 ? 0 : message.packetId(),
            message.properties(),
            message.payload());
    one.sentAs = to.send(one.sent);
  }

  // ---- answers

  @Override
  public synchronized void onAnswer(int packetId, ReasonCode reason, Properties properties) {
    Pending one = unanswered.get(packetId);
    // Some brokers repeat PUBREC after a reconnect. One that never reads must not fill the memory.
    if (one == null || !to.hasLeft(one.sentAs)) {
      return;
    }
    unanswered.remove(packetId);
    answeredNanos = System.nanoTime();
    if (PASSING.contains(reason)) {
      one.refusal = to.name + " has no room for messages: " + MqttLink.describe(reason, properties);
      held.remove(one.number);
      postponed.put(one.number, one);
    } else if (reason.isError()) {
      onRefused(one, to.name + " refused it: " + MqttLink.describe(reason, properties));
    } else {
      onTaken(one);
    }
    pump();
  }

  private void onRefused(Pending one, String why) {
    if (lessons.isLastTry(one.name())) {
      Flow.reject(thread, one.message, why);
      finish(one);
    } else {
      mayLookAhead = held.containsKey(one.number);
      hold(one, why);
    }
  }

  private String hangUpAt(Pending one) {
    return "%s closes the connection at a message of %d bytes"
        .formatted(to.name, one.message.payload().length);
  }

  private void hold(Pending one, String why) {
    if (held.isEmpty()) {
      heldNanos = System.nanoTime();
    }
    one.refusal = why;
    postponed.remove(one.number);
    held.put(one.number, one);
  }

  private void onTaken(Pending one) {
    thread.onSent();
    thread.failures().cancelSkip();
    lessons.onMessageTaken();
    largestTaken = Math.max(largestTaken, one.bytes);
    if (one.sent.retain() || untested != null && untested.sentAs < one.sentAs) {
      onRetainTaken();
    }
    if (one.sent.qos() == 2) {
      lessons.onFeatureTaken(Lessons.QOS_2);
      uncompleted.add(one.message.packetId());
    }
    finish(one);
    for (Pending earlier : held.headMap(one.number).values()) {
      lessons.allowLastTry(earlier.name());
      earlier.isOutdated |=
          one.message.retain() && one.message.topic().equals(earlier.message.topic());
    }
    held.values().removeIf(unanswered::containsValue);
    unsent.putAll(held);
    held.clear();
  }

  private void onRetainTaken() {
    lessons.onFeatureTaken(Lessons.RETAIN);
    untested = null;
  }

  private void finish(Pending one) {
    held.remove(one.number);
    postponed.remove(one.number);
    if (!lessons.isEmpty()) {
      lessons.forget(one.name());
    }
    bytes -= one.bytes;
    dismiss(one.message.qos(), one.message.packetId());
  }

  @Override
  public synchronized void onRelease(int packetId) {
    if (qosMax() < 2) {
      onComplete(packetId);
    } else {
      uncompleted.add(packetId);
      to.send(new Packet.Pubrel(packetId, ReasonCode.SUCCESS, Properties.NONE));
    }
  }

  @Override
  public synchronized void onComplete(int packetId) {
    from.send(new Packet.Pubcomp(packetId, ReasonCode.SUCCESS, Properties.NONE));
    uncompleted.remove(packetId);
    pump();
  }

  /// The other broker has closed the connection.
  ///
  /// @param request what else was alone on its way
  /// @return whether to connect again at once
  synchronized boolean onHangUp(@Nullable String request) {
    isPaused = true;
    if (untested != null) {
      lessons.hasSentRetained = false; // they must cross again, to test the flag
      return lessons.onHangUp(Lessons.RETAIN, unanswered.size());
    }
    if (unanswered.size() != 1 || request != null) {
      return lessons.onHangUp(request, unanswered.size())
          && (request != null || !unanswered.isEmpty());
    }
    Pending one = unanswered.firstEntry().getValue();
    if (lessons.refuses(one.name())) {
      onRefused(one, hangUpAt(one));
      return lessons.onHangUp(null, 1);
    }
    boolean returns = lessons.onHangUp(requireNonNullElse(newFeature(one), one.name()), 1);
    if (lessons.refuses(one.name())) { // so doing without them has not helped
      if (one.message.retain()) {
        lessons.forget(Lessons.RETAIN);
      }
      if (one.message.qos() == 2) {
        lessons.forget(Lessons.QOS_2);
      }
    }
    return returns;
  }

  // ---- for the thread of the bridge

  @Override
  public synchronized @Nullable String tick(long patienceMillis) {
    long now = System.nanoTime();
    if (!unanswered.isEmpty()
        && now - answeredNanos > TimeUnit.MILLISECONDS.toNanos(patienceMillis)) {
      to.fail("it did not acknowledge a message in time");
    }
    if (untested != null && now - untestedNanos > REACTION_NANOS) {
      onRetainTaken();
    }
    Pending first = firstWaiting();
    for (; first != null && thread.failures().takeSkip(); first = firstWaiting()) {
      thread.onSkipped(first.message.topic(), first.message.payload(), first.refusal);
      unanswered.remove(first.message.packetId());
      finish(first);
    }
    thread.failures().setWaiting(first != null);
    if (!postponed.isEmpty() && !isPaused && unanswered.isEmpty() && now - retriedNanos > SECOND) {
      retriedNanos = now;
      postponed.values().forEach(one -> sendAndAwait(one, false));
    }
    pump();
    boolean isOutage =
        !postponed.isEmpty()
            || !held.isEmpty() && now - heldNanos > Courier.REFUSAL_PATIENCE.toNanos();
    return first != null && isOutage
        ? first.refusal + "; its topic is " + Remote.oneLine(first.message.topic())
        : null;
  }

  private @Nullable Pending firstWaiting() {
    if (!postponed.isEmpty() || !held.isEmpty()) {
      return (postponed.isEmpty() ? held : postponed).firstEntry().getValue();
    }
    return !unanswered.isEmpty() && System.nanoTime() - answeredNanos > REACTION_NANOS
        ? unanswered.firstEntry().getValue()
        : null;
  }

  /// Whether the local connection must hand over more messages at once, or fewer.
  synchronized boolean needsOtherWindow() {
    return looksFar ? hasOverflown && held.isEmpty() && unsent.isEmpty() : held.size() >= window;
  }

  synchronized void setPaused(boolean paused) {
    isPaused = paused;
    pump();
  }

  @Override
  public synchronized boolean isIdle() {
    return unanswered.isEmpty();
  }

  /// Whether everything that has arrived was sent, and more may come.
  synchronized boolean hasRoom() {
    return unsent.isEmpty()
        && atMostOnce.isEmpty()
        && unanswered.size() + uncompleted.size() < window;
  }
}
