package io.relais.plugins.bridge;

import io.relais.connectors.ConnectorThread;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.ReasonCode;
import io.relais.runtime.Clock;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Handles the messages that arrive from the remote broker.
///
/// Owner: its lock. Limits: a window of unacknowledged messages.
final class Inflow implements Flow {
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// A message whose sender is waiting for the acknowledgement.
  private static final class Pending {
    final int qos;
    Packet.@Nullable Publish message; // null once the receiver has responded
    @Nullable String refusal;
    long sentAs; // the number from Link.send, or 0 while the message waits for a retry

    Pending(int qos, Packet.@Nullable Publish message) {
      this.qos = qos;
      this.message = message;
    }
  }

  private final MqttLink from;
  private final MqttLink to;
  private final int window;
  private final ConnectorThread thread;
  private final SequencedMap<Integer, Pending> pending = new LinkedHashMap<>();
  private final Clock clock;
  private long retriedNanos;
  // time of the last response, or when the first pending message arrived
  private long answeredNanos;

  Inflow(MqttLink from, MqttLink to, int window, ConnectorThread thread, Clock clock) {
    this.clock = clock;
    this.retriedNanos = clock.nanos();
    this.from = from;
    this.to = to;
    this.window = window;
    this.thread = thread;
  }

  @Override
  public void offer(Packet.Publish message, Packet.Publish original) throws InterruptedException {
    if (message.qos() > 0) {
      track(message.packetId(), new Pending(message.qos(), message));
    } else if (to.awaitRoom()) {
      to.send(message);
      thread.onReceived();
    } else {
      Flow.reject(thread, message, to.name + " is too slow for QoS 0");
    }
  }

  @Override
  public void giveUp(Packet.Publish original, String reason) throws InterruptedException {
    Flow.reject(thread, original, reason);
    if (original.qos() > 0) {
      dismiss(original.qos(), original.packetId());
    }
  }

  @Override
  public void dismiss(int qos, int packetId) throws InterruptedException {
    track(packetId, new Pending(qos, null));
  }

  @Override
  public void onRelease(int packetId) {
    to.send(new Packet.Pubrel(packetId, ReasonCode.SUCCESS, Properties.NONE));
  }

  @Override
  public void onComplete(int packetId) {
    from.send(new Packet.Pubcomp(packetId, ReasonCode.SUCCESS, Properties.NONE));
  }

  private synchronized void track(int packetId, Pending entry) throws InterruptedException {
    while (pending.size() >= window) {
      wait(); // block the reader, because an MQTT 3 sender cannot be told the window size
    }
    if (pending.isEmpty()) {
      answeredNanos = clock.nanos();
    }
    if (pending.putIfAbsent(packetId, entry) == null && entry.message != null) {
      entry.sentAs = to.send(entry.message);
    }
    acknowledge();
  }

  @Override
  public synchronized void onAnswer(int packetId, ReasonCode reason, Properties properties) {
    Pending entry = pending.get(packetId);
    if (entry == null || entry.message == null) {
      return; // some brokers resend PUBREC after a reconnect
    }
    if (!to.hasLeft(entry.sentAs)) {
      // Ignore an ack for a message that has not been written to the socket yet. Otherwise, a
      // broker that acks without reading could fill the memory with unsent messages.
      return;
    }
    answeredNanos = clock.nanos();
    if (reason == ReasonCode.QUOTA_EXCEEDED) {
      entry.refusal =
          to.name + " has no room for messages: " + MqttLink.describe(reason, properties);
      entry.sentAs = 0;
      return;
    }
    if (reason.isError()) {
      Flow.reject(
          thread, entry.message, to.name + " refused it: " + MqttLink.describe(reason, properties));
    } else {
      thread.onReceived();
    }
    entry.message = null;
    acknowledge();
  }

  /// Sends the acknowledgements in the order in which the messages arrived. [MQTT-4.6.0-2]
  private void acknowledge() {
    while (!pending.isEmpty() && pending.firstEntry().getValue().message == null) {
      Map.Entry<Integer, Pending> done = pending.pollFirstEntry();
      from.send(Flow.acknowledgement(done.getValue().qos, done.getKey()));
      notifyAll();
    }
  }

  /// Once per second, resends the messages for which the receiver had no room.
  @Override
  public synchronized @Nullable String tick(long timeoutMillis) {
    if (!pending.isEmpty()
        && clock.nanos() - answeredNanos > TimeUnit.MILLISECONDS.toNanos(timeoutMillis)) {
      to.fail("it did not acknowledge a message in time");
    }
    boolean isDue = clock.nanos() - retriedNanos > RETRY_NANOS;
    String problem = null;
    for (Pending entry : pending.values()) {
      if (entry.message != null && entry.refusal != null) {
        problem = entry.refusal;
        if (isDue && entry.sentAs == 0) {
          retriedNanos = clock.nanos();
          entry.sentAs = to.send(entry.message);
        }
      }
    }
    return problem;
  }

  @Override
  public synchronized boolean isIdle() {
    return pending.isEmpty();
  }
}
