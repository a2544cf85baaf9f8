package io.relais.plugins.bridge;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.relais.broker.settings.BridgeWindow;
import io.relais.connectors.ConnectorThread;
import io.relais.connectors.Remote;
import io.relais.protocol.Packet;
import io.relais.protocol.PacketEncoder;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.rules.Failures;
import io.relais.runtime.Backoff;
import io.relais.runtime.Clock;
import io.relais.runtime.Interval;
import io.relais.runtime.TokenBucket;
import io.relais.runtime.delivery.Action;
import io.relais.runtime.delivery.Answer;
import io.relais.runtime.delivery.DeliveryMachine;
import io.relais.runtime.delivery.Verdict;
import io.relais.storage.SetAsideLists;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Handles the messages that go to the remote broker. A [DeliveryMachine] decides which message is
/// sent next and which is given up. A message stays in the local session until it is delivered or
/// set aside. This class adds the MQTT specifics: the in-flight window, QoS 0 and 2, and brokers
/// that refuse a message by closing the connection.
///
/// The local broker accepts acknowledgements in any order. So a later message can be delivered and
/// acknowledged while an earlier, refused message is still waiting, and the later message is not
/// sent again.
///
/// Owner: its lock. Limits: the [BridgeWindow], which the local session observes. If refused
/// messages fill that window, this class holds up to [#LARGE_WINDOW_MESSAGES] messages and
/// [#BYTES_MAX], so that it can try later messages.
final class Outflow implements Flow {
  static final int LARGE_WINDOW_MESSAGES = 30_000;

  private static final long BYTES_MAX = 64 << 20;
  private static final long QOS_0_BYTES_MAX = 4 << 20;
  private static final Duration RETRY = Duration.ofSeconds(1);

  /// The retry interval for a message that makes the remote broker close the connection.
  private static final Duration HANG_UP_RETRY = Duration.ofSeconds(30);

  /// If a broker closes the connection because of a message, it does so within this time.
  static final long REACTION_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final Set<ReasonCode> TRANSIENT_REASONS =
      Set.of(
          ReasonCode.QUOTA_EXCEEDED,
          ReasonCode.PACKET_IDENTIFIER_IN_USE,
          ReasonCode.SERVER_BUSY,
          ReasonCode.MESSAGE_RATE_TOO_HIGH);

  /// The refusals that concern a message's topic, and so apply to other messages too.
  private static final Set<ReasonCode> TOPIC_REASONS =
      Set.of(ReasonCode.NOT_AUTHORIZED, ReasonCode.TOPIC_NAME_INVALID);

  private record DeniedTopic(String topic, String reason) {}

  /// The callbacks that are notified of each message's outcome.
  record Counters(
      Runnable sent,
      BiConsumer<Packet.Publish, String> rejected,
      BiConsumer<Packet.Publish, String> skipped,
      Failures failures) {
    static Counters of(ConnectorThread thread) {
      return new Counters(
          thread::onSent,
          (message, reason) -> Flow.reject(thread, message, reason),
          (message, reason) -> thread.onSkipped(message.topic(), message.payload(), reason),
          thread.failures());
    }
  }

  /// The bridge's set-aside messages. [GivenUpMessages] describes the threads.
  interface SetAside {
    /// @param onStored runs when the message may leave the local session
    void add(Packet.Publish message, String reason, Runnable onStored);

    /// Whether the message is still the retained value of its local topic. Blocks.
    boolean isStillRetained(Packet.Publish message) throws IOException, InterruptedException;

    /// Returns why messages cannot be set aside, or null.
    @Nullable String problem();
  }

  private static final class Pending {
    final Packet.Publish message;
    final Packet.Publish original;
    final boolean isRetry;
    final Suspect id;
    final int bytes;
    Packet.Publish sent;
    long sentAs; // the sequence number from Link.send, or 0 if not sent yet
    boolean isOutdated; // a later retained message on the same topic has been forwarded
    @Nullable String refusal;

    Pending(Packet.Publish message, Packet.Publish original) {
      this.message = message;
      this.original = original;
      this.isRetry = isRetry(original);
      this.id = Suspect.of(message);
      this.sent = message;
      this.bytes = 256 + PacketEncoder.size(message, ProtocolVersion.MQTT_5);
    }

    boolean wasTried() {
      return sentAs > 0 || refusal != null;
    }
  }

  final Crossed crossed;
  private final Link from;
  private final Link to;
  private final Bridge bridge;
  private final Clock clock;
  private final int window;
  private final boolean usesLargeWindow;
  private final BrokerQuirks quirks;
  private final Counters counters;
  private final SetAside setAside;
  private final DeliveryMachine delivery;
  private final @Nullable TokenBucket rate;
  private final Interval hangUpRetry;
  // the messages that are not yet delivered or given up, by sequence number; includes those in
  // flight
  private final TreeMap<Long, Pending> waiting = new TreeMap<>();
  private final SequencedMap<Integer, Action.Send> inFlight = new LinkedHashMap<>();
  // QoS 2 packet IDs awaiting PUBCOMP; they count toward the window
  private final Set<Integer> uncompleted = new HashSet<>();
  private final ArrayDeque<Pending> atMostOnce = new ArrayDeque<>();
  private final Set<Pending> retainedRetries = new HashSet<>(); // a part of `waiting`
  private long numbers;
  private long bytes;
  private long atMostOnceBytes;
  private int unstored; // the messages that are given up, but not set aside yet
  private int largestAccepted;
  private boolean isPaused = true;
  private boolean hasOverflowed;
  private boolean isAlone; // nothing else may be sent while the current message is in flight
  private long answeredNanos;
  private @Nullable DeniedTopic denied; // set if the last acknowledgement has denied a topic
  private long deniedNanos;
  // A retained QoS 0 message that was sent before the broker was known to support the retain flag.
  // If the broker closes the connection soon afterwards, that flag is assumed to be the cause.
  private @Nullable Pending untested;
  private long untestedNanos;

  Outflow(
      Link from,
      Link to,
      Bridge bridge,
      int window,
      BrokerQuirks quirks,
      Counters counters,
      SetAside setAside) {
    this.setAside = setAside;
    this.from = from;
    this.to = to;
    this.bridge = bridge;
    this.window = window;
    this.quirks = quirks;
    this.counters = counters;
    clock = bridge.clock();
    usesLargeWindow = quirks.usesLargeWindow;
    crossed = new Crossed(clock);
    delivery =
        new DeliveryMachine(clock, new Backoff(RETRY, RETRY), Duration.ZERO, Backoff.jitter(clock));
    // enough tokens for the messages of one tick (100 ms)
    int burst = 1 + Math.ceilDiv(bridge.rate(), 10);
    rate =
        bridge.rate() == 0
            ? null
            : new TokenBucket(clock, burst, Duration.ofSeconds(1).dividedBy(bridge.rate()));
    hangUpRetry = new Interval(clock, HANG_UP_RETRY);
    hangUpRetry.endAfter(HANG_UP_RETRY);
  }

  /// Whether an operator has moved the message from the set-aside messages to the queue.
  static boolean isRetry(Packet.Publish original) {
    return original.properties().intValue(Property.SUBSCRIPTION_IDENTIFIER, 0)
        == SetAsideLists.RETRY_MARK;
  }

  @Override
  public void offer(Packet.Publish message, Packet.Publish original) throws InterruptedException {
    var pending = new Pending(message, original);
    if (pending.isRetry) {
      quirks.deniedTopics.onRetry();
    }
    if (message.retain() && mayBeOvertaken(pending)) {
      try {
        pending.isOutdated = !setAside.isStillRetained(original);
      } catch (IOException e) {
        from.fail(String.valueOf(e.getMessage()));
        return;
      }
    }
    if (Math.min(message.qos(), qosMax()) > 0) {
      add(pending);
    } else if (!to.awaitRoom() || !addAtMostOnce(pending)) {
      giveUp(original, to.name() + " is too slow for QoS 0");
    } else if (message.qos() > 0) {
      dismiss(message.qos(), message.packetId());
    }
  }

  /// Whether a newer value can have crossed in either direction since the message was first tried.
  private boolean mayBeOvertaken(Pending pending) {
    return isOnLastTry(pending) || pending.original.dup() && !bridge.in().isEmpty();
  }

  /// Called for each message from the remote broker, with the topic that it has there.
  void onIncoming(Packet.Publish message) {
    if (message.retain() && delivery.problem() != null) {
      markRefusedAsOutdated(message.topic());
    }
  }

  private synchronized void markRefusedAsOutdated(String topic) {
    for (Pending pending : waiting.values()) {
      pending.isOutdated |= pending.refusal != null && pending.message.topic().equals(topic);
    }
  }

  @Override
  public synchronized void giveUp(Packet.Publish original, String reason) {
    var pending = new Pending(original, original);
    if (original.qos() == 0) {
      counters.rejected.accept(original, reason);
    } else if (admit(pending)) {
      setAside(pending, reason, counters.rejected);
    }
  }

  private synchronized void add(Pending pending) {
    if (admit(pending)) {
      waiting.put(numbers++, pending);
      if (pending.isRetry && pending.message.retain()) {
        retainedRetries.add(pending);
      }
      delivery.onQueued(0, numbers);
      pump();
    }
  }

  /// Once the size limit has been exceeded, further messages are ignored. The local session resends
  /// them on the next connection.
  private boolean admit(Pending pending) {
    hasOverflowed |= usesLargeWindow && bytes > BYTES_MAX;
    bytes += hasOverflowed ? 0 : pending.bytes;
    return !hasOverflowed;
  }

  private synchronized boolean addAtMostOnce(Pending pending) {
    if (atMostOnceBytes > QOS_0_BYTES_MAX) {
      return false;
    }
    if (pending.message.retain()) { // it can overtake the waiting messages
      for (Pending retry : retainedRetries) {
        retry.isOutdated |= retry.message.topic().equals(pending.message.topic());
      }
    }
    atMostOnce.add(pending);
    atMostOnceBytes += pending.bytes;
    pump();
    return true;
  }

  @Override
  public void dismiss(int qos, int packetId) {
    from.send(Flow.acknowledgement(qos, packetId));
  }

  // ---- sending

  private int qosMax() {
    return Math.min(to.limit(Property.MAXIMUM_QOS, 2), quirks.refuses(Suspect.QOS_2) ? 1 : 2);
  }

  boolean retains() {
    return bridge.outgoingRetain()
        && to.limit(Property.RETAIN_AVAILABLE, 1) == 1
        && !quirks.refuses(Suspect.RETAIN);
  }

  private void pump() {
    if (isPaused) {
      return;
    }
    sendWaiting();
    while (!atMostOnce.isEmpty()
        && !(quirks.sendsOneAtATime() && !inFlight.isEmpty())
        && hasToken()) {
      Pending pending = atMostOnce.remove();
      atMostOnceBytes -= pending.bytes;
      send(pending);
      counters.sent.run();

      if (untested == null && pending.sent.retain() && isUntested(Suspect.RETAIN)) {
        untested = pending;
        untestedNanos = clock.nanos();
      }
    }
  }

  private void sendWaiting() {
    while (inFlight.size() + uncompleted.size() < window
        && hasToken()
        && delivery.next() instanceof Action.Send next) {
      Action.Send attempt = next.limit(1);
      Pending pending = pending(attempt);
      if (isOnLastTry(pending)) {
        attempt = attempt.asLastTry();
      }
      boolean hangsUp = quirks.refuses(pending.id) || denialOf(pending) != null;
      if (hangsUp && !isWorthAHangUp(attempt, pending)) {
        delivery.onSent(attempt);
        onFailure(attempt, hangUpAt(pending));
        continue;
      }
      boolean goesAlone =
          hangsUp
              || quirks.sendsOneAtATime()
              || newFeature(pending) != null
              || !to.version().isV5() && pending.bytes > largestAccepted;
      if (inFlight.isEmpty()) {
        answeredNanos = clock.nanos();
      } else if (isAlone || goesAlone) {
        return;
      }
      isAlone = goesAlone;
      inFlight.put(pending.message.packetId(), attempt);
      delivery.onSent(attempt);
      send(pending);
    }
  }

  private boolean isOnLastTry(Pending pending) {
    return pending.isRetry || quirks.isLastTry(pending.id);
  }

  private boolean isWorthAHangUp(Action.Send attempt, Pending pending) {
    return switch (attempt.purpose()) {
      case LAST_TRY -> denialOf(pending) == null || hangUpRetry.tryStart();
      case REPEAT -> hangUpRetry.tryStart();
      case NORMAL, PROBE, ISOLATE -> false;
    };
  }

  private @Nullable String denialOf(Pending pending) {
    return quirks.deniedTopics.reasonFor(pending.message.topic());
  }

  private Pending pending(Action.Send attempt) {
    return requireNonNull(waiting.get(attempt.from()));
  }

  /// Whether the broker's support for a feature, such as QoS 2, is still unknown. This is never the
  /// case in MQTT 5, because the broker announces its features in its CONNACK.
  private boolean isUntested(Suspect feature) {
    return !to.version().isV5() && !quirks.isProven(feature);
  }

  private @Nullable Suspect newFeature(Pending pending) {
    if (pending.message.retain() && retains() && isUntested(Suspect.RETAIN)) {
      return Suspect.RETAIN;
    }
    return pending.message.qos() == 2 && qosMax() == 2 && isUntested(Suspect.QOS_2)
        ? Suspect.QOS_2
        : null;
  }

  private boolean hasToken() {
    return rate == null || rate.hasToken();
  }

  private void send(Pending pending) {
    if (rate != null) {
      rate.take();
    }
    Packet.Publish message = pending.message;
    int qos = Math.min(message.qos(), qosMax());
    if (pending.sentAs == 0) {
      crossed.add(message.topic(), message);
    }
    pending.sent =
        new Packet.Publish(
            message.dup() && qos > 0,
            qos,
            message.retain() && retains() && !pending.isOutdated,
            message.topic(),
            qos == 0 ? 0 : message.packetId(),
            message.properties(),
            message.payload());
    pending.sentAs = to.send(pending.sent);
  }

  // ---- acknowledgements

  @Override
  public synchronized void onAnswer(int packetId, ReasonCode reason, Properties properties) {
    Action.Send attempt = inFlight.get(packetId);
    // Ignore an unexpected ack, because some brokers resend PUBREC after a reconnect. Also ignore
    // an ack for a message that has not been written to the socket yet, or a broker that acks
    // without reading could fill the memory.
    if (attempt == null || !to.hasLeft(pending(attempt).sentAs)) {
      return;
    }
    inFlight.remove(packetId);
    answeredNanos = clock.nanos();
    denied = null;
    if (TRANSIENT_REASONS.contains(reason)) {
      String refusal =
          to.name() + " has no room for messages: " + MqttLink.describe(reason, properties);
      onFailure(attempt, new Answer.NotNow(refusal, RETRY));
    } else if (reason.isError()) {
      String refusal = to.name() + " refused it: " + MqttLink.describe(reason, properties);
      if (TOPIC_REASONS.contains(reason)) {
        denied = new DeniedTopic(pending(attempt).message.topic(), refusal);
        deniedNanos = answeredNanos;
      }
      onFailure(attempt, new Answer.Refused(refusal));
    } else {
      onAccepted(attempt);
    }
    pump();
  }

  private void onFailure(Action.Send attempt, Answer.Failure answer) {
    Pending pending = pending(attempt);
    pending.refusal = answer.reason();
    if (delivery.onAnswer(attempt, answer) == Verdict.SETTLE) {
      setAside(remove(attempt.from()), answer.reason(), counters.rejected);
    }
  }

  private Answer.Refused hangUpAt(Pending pending) {
    String denial = denialOf(pending);
    if (denial != null) {
      return new Answer.Refused(denial);
    }
    return new Answer.Refused(
        "%s closes the connection when sent a message of %d bytes"
            .formatted(to.name(), pending.message.payload().length));
  }

  private void onAccepted(Action.Send attempt) {
    Pending pending = pending(attempt);
    delivery.onAnswer(attempt, Answer.TAKEN);
    counters.sent.run();
    counters.failures.cancelSkip();
    quirks.onMessageAccepted();
    quirks.deniedTopics.onAccepted(pending.message.topic());
    largestAccepted = Math.max(largestAccepted, pending.bytes);
    if (pending.sent.retain() || untested != null && untested.sentAs < pending.sentAs) {
      onRetainAccepted();
    }
    if (pending.sent.qos() == 2) {
      quirks.onFeatureAccepted(Suspect.QOS_2);
      uncompleted.add(pending.message.packetId());
    }
    finish(remove(attempt.from()));
    for (Pending earlier : waiting.headMap(attempt.from()).values()) {
      if (earlier.refusal != null) {
        quirks.allowLastTry(earlier.id); // give up if it is refused again, even after a reconnect
        earlier.isOutdated |=
            pending.message.retain() && pending.message.topic().equals(earlier.message.topic());
      }
    }
  }

  private void onRetainAccepted() {
    quirks.onFeatureAccepted(Suspect.RETAIN);
    untested = null;
  }

  private Pending remove(long number) {
    Pending pending = requireNonNull(waiting.remove(number));
    quirks.forget(pending.id);
    retainedRetries.remove(pending);
    return pending;
  }

  private void setAside(
      Pending pending, String reason, BiConsumer<Packet.Publish, String> counter) {
    unstored++;
    setAside.add(
        pending.original,
        reason,
        () -> {
          counter.accept(pending.message, reason);
          onSetAside(pending);
        });
  }

  private synchronized void onSetAside(Pending pending) {
    unstored--;
    finish(pending);
  }

  private synchronized void finish(Pending pending) {
    bytes -= pending.bytes;
    dismiss(pending.message.qos(), pending.message.packetId());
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

  /// Called when the remote broker has closed the connection.
  ///
  /// @param request the request, other than a message, that was in flight, or null if there was
  ///   none
  /// @return whether to reconnect immediately
  synchronized boolean onHangUp(@Nullable Suspect request) {
    isPaused = true;
    DeniedTopic cause = recentDenial();
    if (cause != null) {
      return quirks.deniedTopics.add(cause.topic, cause.reason)
          || quirks.onHangUp(null, inFlight.size());
    }
    if (untested != null) {
      // retained messages must be sent again, to test the retain flag
      quirks.hasSentRetained = false;
      return quirks.onHangUp(Suspect.RETAIN, inFlight.size());
    }
    if (inFlight.size() != 1 || request != null) {
      return quirks.onHangUp(request, inFlight.size()) && (request != null || !inFlight.isEmpty());
    }
    Action.Send attempt = inFlight.firstEntry().getValue();
    Pending pending = pending(attempt);
    if (quirks.refuses(pending.id)) {
      inFlight.clear();
      onFailure(attempt, hangUpAt(pending));
      return quirks.onHangUp(null, 1);
    }
    boolean reconnectsNow = quirks.onHangUp(requireNonNullElse(newFeature(pending), pending.id), 1);
    // The broker refuses this particular message, so stop suspecting the retain flag and QoS 2 of
    // making it close the connection.
    if (quirks.refuses(pending.id)) {
      if (pending.message.retain()) {
        quirks.forget(Suspect.RETAIN);
      }
      if (pending.message.qos() == 2) {
        quirks.forget(Suspect.QOS_2);
      }
    }
    return reconnectsNow;
  }

  private @Nullable DeniedTopic recentDenial() {
    return clock.nanos() - deniedNanos < REACTION_NANOS ? denied : null;
  }

  /// Returns the refusal that has preceded a hang-up, or null.
  synchronized @Nullable String causeOfHangUp() {
    DeniedTopic cause = recentDenial();
    return cause == null ? null : withTopic(cause.reason, cause.topic);
  }

  private static String withTopic(String refusal, String topic) {
    return refusal + "; its topic is " + Remote.oneLine(topic);
  }

  // ---- called from the bridge's thread

  @Override
  public synchronized @Nullable String tick(long timeoutMillis) {
    long now = clock.nanos();
    if (!inFlight.isEmpty() && now - answeredNanos > TimeUnit.MILLISECONDS.toNanos(timeoutMillis)) {
      to.fail("it did not acknowledge a message in time");
    }
    if (untested != null && now - untestedNanos > REACTION_NANOS) {
      onRetainAccepted();
    }
    for (Pending first = blocker();
        first != null && counters.failures.takeSkip();
        first = blocker()) {
      inFlight.remove(first.message.packetId());
      delivery.onRemoved(waiting.firstKey() + 1);
      String reason = requireNonNullElse(first.refusal, "it was not acknowledged");
      setAside(remove(waiting.firstKey()), reason, counters.skipped);
    }
    pump();
    Pending first = blocker();
    counters.failures.setWaiting(first != null, setAside.problem());
    if (first == null || first.refusal == null || delivery.outage() == null) {
      return setAside.problem();
    }
    return withTopic(first.refusal, first.message.topic());
  }

  /// Returns the oldest message if it was refused or its acknowledgement is overdue, and otherwise
  /// null.
  private @Nullable Pending blocker() {
    if (waiting.isEmpty()) {
      return null;
    }
    Pending first = waiting.firstEntry().getValue();
    boolean isRefused = first.refusal != null && delivery.problem() != null;
    boolean isOverdue =
        inFlight.containsKey(first.message.packetId())
            && clock.nanos() - answeredNanos > REACTION_NANOS;
    return isRefused || isOverdue ? first : null;
  }

  /// Whether the bridge must reconnect to the local broker with a different receive window (the
  /// limit on unacknowledged messages). It needs the large window if messages that the remote
  /// broker refuses fill the normal one, so that later messages can arrive. It returns to the
  /// normal window once the waiting messages have exceeded [#BYTES_MAX] and then all been delivered
  /// or set aside.
  synchronized boolean needsOtherWindow() {
    if (usesLargeWindow) {
      return hasOverflowed && bytes == 0;
    }
    int held = waiting.size() + (setAside.problem() == null ? 0 : unstored);
    return (held >= window || BridgeWindow.isFull(held, bytes))
        && (waiting.isEmpty() || delivery.state() == DeliveryMachine.State.REFUSED)
        && waiting.values().stream().allMatch(pending -> pending.refusal != null);
  }

  synchronized void setPaused(boolean paused) {
    isPaused = paused;
    pump();
  }

  @Override
  public synchronized boolean isIdle() {
    return inFlight.isEmpty();
  }

  /// Whether every message that has arrived was sent, and the window has room for more.
  synchronized boolean hasRoom() {
    return !(delivery.next() instanceof Action.Send)
        && (waiting.isEmpty() || waiting.lastEntry().getValue().wasTried())
        && atMostOnce.isEmpty()
        && inFlight.size() + uncompleted.size() < window;
  }
}
