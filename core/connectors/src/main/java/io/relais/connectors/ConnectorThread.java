package io.relais.connectors;

import static java.util.Objects.requireNonNullElseGet;

import io.relais.broker.Broker;
import io.relais.broker.limit.MessageLimits;
import io.relais.rules.Failures;
import io.relais.rules.LastError;
import io.relais.runtime.Backoff;
import io.relais.runtime.Clock;
import io.relais.runtime.Interval;
import io.relais.runtime.OutageLog;
import io.relais.runtime.Retry;
import io.relais.runtime.Worker;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs one bridge or source while this node is the leader, restarts it after failures, and keeps
/// its counters.
///
/// Owner: its thread. Any thread may call the methods that are not private.
public final class ConnectorThread {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectorThread.class);
  private static final Duration IDLE = Duration.ofMillis(100);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(3);

  /// A connection that lasts less than this does not count as a success, so the backoff keeps
  /// growing.
  private static final long STABLE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Connector.Id id;
  private final String backlogName;
  private final Connector connector;
  private final Broker broker;
  private final int payloadBytesMax;
  private final Clock clock;
  private final Worker worker;
  private final Retry retry;
  private final Failures failures;
  private final Interval rejectionLog;
  private final OutageLog delays;
  private final CountDownLatch prepared = new CountDownLatch(1);
  private final AtomicLong received = new AtomicLong();
  private final AtomicLong sent = new AtomicLong();
  private final AtomicLong rejected = new AtomicLong();
  private final LongSupplier lost;
  private volatile @Nullable String delay;
  private volatile @Nullable LastError lastError;
  private volatile @Nullable LastError rejection;
  private volatile @Nullable LastError sessionLoss;
  private volatile long connectedNanos;
  private volatile boolean connected;
  private volatile boolean hasConnected;
  private Connector.@Nullable Attempts attempts;

  ConnectorThread(
      Connector.Id id,
      String backlogName,
      Connector connector,
      Broker broker,
      int payloadBytesMax,
      Clock clock) {
    this.id = id;
    this.backlogName = backlogName;
    this.delays = new OutageLog(LOG, id.toString());
    this.connector = connector;
    this.broker = broker;
    this.payloadBytesMax = payloadBytesMax;
    this.clock = clock;
    retry = new Retry(clock, Backoff.DEFAULT);
    failures = new Failures(clock);
    rejectionLog = new Interval(clock, Duration.ofMinutes(1));
    lost =
        id.kind() == Connector.Kind.BRIDGE
            ? broker
                .administration()
                .history()
                .startCountingDrops(Broker.BRIDGE_PREFIX + backlogName)
            : () -> 0;
    worker = Worker.platform(id.kind().word() + "-" + id.name(), this::step);
  }

  /// Starts the thread, and waits until the connector is prepared. Stops waiting if the store is
  /// slow to respond.
  void start() throws InterruptedException {
    worker.start();
    if (isActive() && !prepared.await(10, TimeUnit.SECONDS)) {
      LOG.warn("The {} will start when the store responds again", id);
    }
  }

  private Duration step() throws InterruptedException {
    if (!isActive()) {
      retry.onSuccess();
    } else if (retry.isDue()) {
      attempt();
    }
    return IDLE;
  }

  private void attempt() throws InterruptedException {
    try {
      if (attempts == null) {
        attempts = connector.open(this);
      }
      connector.prepare(this);
      prepared.countDown();
      attempts.run();
      if (isStable()) {
        retry.onSuccess();
      }
    } catch (IOException e) {
      onFailure(requireNonNullElseGet(e.getMessage(), e::toString));
    } catch (InterruptedException e) {
      if (worker.isStopped()) {
        throw e;
      }
      onFailure("The thread was interrupted");
    } catch (RuntimeException e) {
      if (!worker.isStopped()) {
        LOG.error("The {} failed because of an internal error", id, e);
      }
      onFailure("An internal error occurred; see the log");
    } finally {
      if (!worker.isStopped()) {
        // A plugin may have left the interrupt flag set, which would end this thread for good.
        Thread.interrupted();
      }
      prepared.countDown();
      connected = false;
      delay = null;
    }
  }

  private void onFailure(String problem) {
    if ((connected || !problem.equals(retry.problem())) && isActive()) {
      LOG.warn("The {} failed and will try again: {}", id, problem);
    }
    if (isStable()) {
      retry.onSuccess();
    }
    lastError = new LastError(problem, clock.instant());
    retry.onFailure(problem);
  }

  private boolean isStable() {
    return connected && clock.nanos() - connectedNanos > STABLE_NANOS;
  }

  // ---- called by the connector

  public String name() {
    return id.name();
  }

  /// The name of a bridge's local session and [BridgeRecord]. It differs from [#name] if a removed
  /// bridge has left messages under that name.
  public String backlogName() {
    return backlogName;
  }

  public Broker broker() {
    return broker;
  }

  public int payloadBytesMax() {
    return payloadBytesMax;
  }

  /// Whether the connector should keep running.
  public boolean isActive() {
    return !worker.isStopped() && broker.administration().store().leads();
  }

  /// Returns why this node cannot accept a message with this topic and payload size, or null if it
  /// can.
  public @Nullable String problemWith(String topic, int payloadBytes) {
    if (payloadBytes > payloadBytesMax) {
      return "The payload has more than %d bytes (limits.payload-bytes)".formatted(payloadBytesMax);
    }
    MessageLimits.Violation violation = broker.settings().messageLimits().checkTopic(topic);
    return violation == null ? null : violation.detail();
  }

  public void onConnected() {
    if (!connected) {
      connectedNanos = clock.nanos();
      connected = true;
      hasConnected = true;
      LOG.info("The {} is connected to {}", id, connector.address());
    }
  }

  /// Whether the connector has connected at least once since it started on this node.
  public boolean hasConnected() {
    return hasConnected;
  }

  public void onReceived() {
    received.incrementAndGet();
  }

  public void onSent() {
    sent.incrementAndGet();
  }

  /// Records a message that was rejected and will never be delivered.
  public void onRejected(String topic, byte[] payload, String reason) {
    failures.onRefused(topic, payload, Remote.oneLine(reason));
    count(1, reason);
  }

  /// Records a rejected message whose content is unknown.
  public void onRejected(String reason) {
    onLost(1, reason);
  }

  /// Records messages that were lost before Relais could read them, for example because the remote
  /// server deleted them.
  public void onLost(long messages, String reason) {
    failures.onLost(Remote.oneLine(reason));
    count(messages, reason);
  }

  public void onSkipped(String topic, byte[] payload, String reason) {
    failures.onSkipped(topic, payload, reason);
    rejected.incrementAndGet();
  }

  /// Reports that the remote broker no longer has the session of this bridge.
  public void onSessionLost() {
    String message =
        connector.address()
            + " has lost the session of the bridge, and any messages that were waiting in it."
            + " Check that the remote broker stores sessions on disk, and does not let them expire";
    LOG.warn("The {} has reconnected, but {}", id, message);
    sessionLoss = new LastError(message, clock.instant());
    lastError = sessionLoss;
  }

  public Failures failures() {
    return failures;
  }

  private void count(long messages, String reason) {
    rejected.addAndGet(messages);
    LastError now = new LastError(Remote.oneLine(reason), clock.instant());
    if (rejectionLog.tryStart()) {
      LOG.warn("The {} rejected a message: {}", id, now.message());
    }
    rejection = now;
    lastError = now;
  }

  /// @param reason the reason why messages are delayed although the connector is connected, or null
  ///   when they flow again
  public synchronized void onDelay(@Nullable String reason) {
    delays.update(reason);
    delay = reason;
    if (reason != null) {
      lastError = new LastError(reason, clock.instant());
    }
  }

  // ---- called by Connectors

  boolean runs(@Nullable Connector other, int otherPayloadBytes) {
    return connector.equals(other) && payloadBytesMax == otherPayloadBytes;
  }

  ConnectorStatus status() {
    return new ConnectorStatus(
        id,
        connector.type(),
        connector.address(),
        isActive(),
        connected,
        delay != null || isStable() ? delay : retry.problem(),
        received.get(),
        sent.get(),
        rejected.get(),
        lost.getAsLong(),
        lastError,
        rejection,
        sessionLoss);
  }

  /// Requests a stop. A connected connector may first acknowledge the messages that it has stored,
  /// so that a planned stop causes no duplicates.
  void stop() {
    worker.stop();
    if (id.kind() == Connector.Kind.BRIDGE) {
      broker.administration().history().stopCountingDrops(Broker.BRIDGE_PREFIX + backlogName);
    }
    if (!connected) {
      worker.close();
    }
  }

  void awaitEnd() throws InterruptedException {
    if (!worker.awaitEnd(STOP_TIMEOUT)) {
      worker.close();
    }
  }
}
