package io.relais.connectors;

import io.relais.broker.Broker;
import io.relais.protocol.Topics;
import io.relais.telemetry.Failures;
import io.relais.telemetry.LastError;
import io.relais.telemetry.OutageLog;
import io.relais.telemetry.Retry;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs one bridge or source while this node leads, starts it again after failures, and counts for
/// it.
///
/// Owner: its thread. Any thread may call the methods that are not private.
public final class ConnectorThread {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectorThread.class);
  private static final long IDLE_MILLIS = 100;
  private static final Duration PATIENCE = Duration.ofSeconds(3);

  /// A connection that ends sooner does not count as a success, so the pauses keep growing.
  private static final long STABLE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Connector.Id id;
  private final Connector connector;
  private final Broker broker;
  private final int payloadBytesMax;
  private final Thread thread;
  private final Retry retry = new Retry();
  private final Failures failures = new Failures();
  private final OutageLog delays;
  private final CountDownLatch prepared = new CountDownLatch(1);
  private final AtomicLong received = new AtomicLong();
  private final AtomicLong sent = new AtomicLong();
  private final AtomicLong rejected = new AtomicLong();
  private volatile @Nullable String delay;
  private volatile @Nullable LastError lastError;
  private volatile @Nullable LastError rejection;
  private volatile long connectedNanos;
  private volatile boolean connected;
  private volatile boolean hasConnected;
  private volatile boolean stopped;

  ConnectorThread(Connector.Id id, Connector connector, Broker broker, int payloadBytesMax) {
    this.id = id;
    this.delays = new OutageLog(LOG, id.toString());
    this.connector = connector;
    this.broker = broker;
    this.payloadBytesMax = payloadBytesMax;
    thread =
        Thread.ofPlatform()
            .daemon()
            .name("relais-" + id.kind().word() + "-" + id.name())
            .unstarted(this::run);
  }

  /// Returns when the connector is prepared, unless the store takes long.
  void start() throws InterruptedException {
    thread.start();
    if (isActive() && !prepared.await(10, TimeUnit.SECONDS)) {
      LOG.warn("The {} starts when the store answers again", id);
    }
  }

  private void run() {
    Connector.Attempts attempts = connector.open(this);
    try {
      while (!stopped) {
        if (!isActive()) {
          retry.onSuccess();
        } else if (retry.isDue()) {
          attempt(attempts);
        }
        TimeUnit.MILLISECONDS.sleep(IDLE_MILLIS);
      }
    } catch (InterruptedException _) {
      LOG.debug("The {} stops", id);
    }
  }

  private void attempt(Connector.Attempts attempts) throws InterruptedException {
    try {
      connector.prepare(this);
      prepared.countDown();
      attempts.run();
    } catch (IOException e) {
      onFailure(String.valueOf(e.getMessage()));
    } catch (RuntimeException e) {
      if (!stopped) {
        LOG.error("The {} fails because of an internal error", id, e);
      }
      onFailure("An internal error occurred; see the log");
    } finally {
      prepared.countDown();
      connected = false;
      delay = null;
    }
  }

  private void onFailure(String problem) {
    if ((connected || !problem.equals(retry.problem())) && isActive()) {
      LOG.warn("The {} fails, and will try again: {}", id, problem);
    }
    if (isStable()) {
      retry.onSuccess();
    }
    lastError = LastError.now(problem);
    retry.onFailure(problem);
  }

  private boolean isStable() {
    return connected && System.nanoTime() - connectedNanos > STABLE_NANOS;
  }

  // ---- for the connector

  public String name() {
    return id.name();
  }

  public Broker broker() {
    return broker;
  }

  public int payloadBytesMax() {
    return payloadBytesMax;
  }

  /// Whether the connector should go on.
  public boolean isActive() {
    return !stopped && broker.administration().store().leads();
  }

  /// Why this node does not take a message; null: it does.
  public @Nullable String problemWith(String topic, int payloadBytes) {
    int levelsMax = broker.settings().limits().topicLevels();
    if (payloadBytes > payloadBytesMax) {
      return "The payload has more than %d bytes (limits.payload-bytes)".formatted(payloadBytesMax);
    }
    if (broker.settings().mqtt().refusesControlCharacters() && !Topics.isPortable(topic)) {
      return "The topic contains control characters (mqtt.control-characters)";
    }
    return Topics.levels(topic) > levelsMax
        ? "The topic has more than %d levels (limits.topic-levels)".formatted(levelsMax)
        : Topics.problemWithName(topic);
  }

  public void onConnected() {
    if (!connected) {
      connectedNanos = System.nanoTime();
      connected = true;
      hasConnected = true;
      LOG.info("The {} is connected to {}", id, connector.address());
    }
  }

  /// Whether it was ever connected, since it started on this node.
  public boolean hasConnected() {
    return hasConnected;
  }

  public void onReceived() {
    received.incrementAndGet();
  }

  public void onSent() {
    sent.incrementAndGet();
  }

  /// A message will never arrive.
  public void onRejected(String topic, byte[] payload, String why) {
    failures.onRefused(topic, payload, Remote.oneLine(why));
    count(1, why);
  }

  /// The same for messages that Relais could not read.
  public void onLost(long messages, String why) {
    failures.onLost(Remote.oneLine(why));
    count(messages, why);
  }

  public void onSkipped(String topic, byte[] payload, String why) {
    failures.onSkipped(topic, payload, why);
    rejected.incrementAndGet();
  }

  public Failures failures() {
    return failures;
  }

  private void count(long messages, String why) {
    rejected.addAndGet(messages);
    LastError before = rejection;
    LastError now = LastError.now(Remote.oneLine(why));
    if (before == null || before.at().isBefore(now.at().minusSeconds(60))) {
      LOG.warn("The {} rejects a message: {}", id, now.message());
    }
    rejection = now;
    lastError = now;
  }

  /// @param why messages wait although there is a connection; null: they flow again
  public synchronized void onDelay(@Nullable String why) {
    delays.see(why);
    delay = why;
    if (why != null) {
      lastError = LastError.now(why);
    }
  }

  // ---- for Connectors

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
        lastError,
        rejection);
  }

  /// Lets the connector acknowledge what it has stored, so that a planned stop causes no
  /// duplicates.
  void stop() {
    stopped = true;
    if (!connected) {
      thread.interrupt();
    }
  }

  void awaitEnd() throws InterruptedException {
    if (!thread.join(PATIENCE)) {
      thread.interrupt();
    }
  }
}
