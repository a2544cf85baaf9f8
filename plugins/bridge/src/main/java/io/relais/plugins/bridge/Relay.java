package io.relais.plugins.bridge;

import io.relais.connectors.ConnectorThread;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One direction of a bridge. A message keeps its packet ID, and its sender gets the
/// acknowledgement only when the receiver has sent it. So the sessions at the two brokers hold all
/// the state, also that of QoS 2, and the bridge can end at any moment.
///
/// Owner: its lock. Limits: a window of unacknowledged messages.
final class Relay {
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// Says why the receiver would close the connection because of a message; null: it would not.
  interface Check {
    @Nullable String problem(Packet.Publish message);
  }

  /// A message whose sender waits for the acknowledgement.
  private static final class Pending {
    final int qos;
    Packet.@Nullable Publish message; // null: the receiver has answered
    @Nullable String refusal;
    long sentAs; // its number at the link; 0: it waits for a retry

    Pending(int qos, Packet.@Nullable Publish message) {
      this.qos = qos;
      this.message = message;
    }
  }

  private final MqttLink from;
  private final MqttLink to;
  private final List<TopicMap> maps;
  private final Check check;
  private final int window;
  private final int qosMax;
  private final boolean retains;
  private final ConnectorThread thread;
  private final Runnable delivered;
  private final SequencedMap<Integer, Pending> pending = new LinkedHashMap<>();
  private long retriedNanos = System.nanoTime();
  private long answeredNanos; // or when the first of the pending messages came
  private volatile long lastNanos = System.nanoTime();
  private volatile boolean stopped;

  Relay(
      MqttLink from,
      MqttLink to,
      List<TopicMap> maps,
      Check check,
      int window,
      ConnectorThread thread,
      Runnable delivered) {
    this.from = from;
    this.to = to;
    this.maps = maps;
    this.check = check;
    this.window = window;
    this.thread = thread;
    this.delivered = delivered;
    qosMax = to.limit(Property.MAXIMUM_QOS, 2);
    retains = to.limit(Property.RETAIN_AVAILABLE, 1) == 1;
  }

  /// Takes the packets of the broker that sends in this direction, and receives in the opposite
  /// one.
  MqttLink.Receiver receiver(Relay opposite) {
    return new MqttLink.Receiver() {
      @Override
      public void accept(Packet packet) throws InterruptedException {
        onPacket(packet, opposite);
      }

      @Override
      public void onInvalid(int qos, int packetId, String why) throws InterruptedException {
        if (!stopped) {
          thread.onRejected(why);
          if (qos > 0) {
            track(packetId, new Pending(qos, null));
          }
        }
      }
    };
  }

  private void onPacket(Packet packet, Relay opposite) throws InterruptedException {
    switch (packet) {
      case Packet.Publish message -> onPublish(message);
      case Packet.Puback ack -> opposite.onAnswer(ack.packetId(), ack.reason(), ack.properties());
      case Packet.Pubrec ack -> opposite.onAnswer(ack.packetId(), ack.reason(), ack.properties());
      case Packet.Pubrel release when qosMax < 2 ->
          from.send(new Packet.Pubcomp(release.packetId(), ReasonCode.SUCCESS, Properties.NONE));
      case Packet.Pubrel release ->
          to.send(new Packet.Pubrel(release.packetId(), ReasonCode.SUCCESS, Properties.NONE));
      case Packet.Pubcomp ack ->
          to.send(new Packet.Pubcomp(ack.packetId(), ReasonCode.SUCCESS, Properties.NONE));
      case Packet.Pingresp _ -> {}
      default -> from.fail("it sent an unexpected " + packet.type());
    }
  }

  private void onPublish(Packet.Publish original) throws InterruptedException {
    if (stopped && original.qos() > 0) {
      return; // its sender keeps it
    }
    lastNanos = System.nanoTime();
    Packet.Publish message = mapped(original);
    String problem =
        message == null ? "No entry of the bridge's topics applies" : check.problem(message);
    if (problem != null) {
      reject(original, problem);
      message = null;
    } else if (message != null && message.qos() == 0) {
      if (to.awaitRoom()) {
        to.send(message);
        delivered.run();
      } else {
        reject(original, to.name + " is too slow for QoS 0");
      }
      message = null;
    }
    if (original.qos() > 0) {
      track(original.packetId(), new Pending(original.qos(), message));
    }
  }

  private Packet.@Nullable Publish mapped(Packet.Publish original) {
    for (TopicMap map : maps) {
      String topic = map.apply(original.topic());
      if (topic != null) {
        int qos = Math.min(original.qos(), qosMax);
        return new Packet.Publish(
            original.dup() && qos > 0,
            qos,
            original.retain() && retains,
            topic,
            qos == 0 ? 0 : original.packetId(),
            forwardable(original.properties()),
            original.payload());
      }
    }
    return null;
  }

  private static Properties forwardable(Properties all) {
    return all.isEmpty()
        ? all
        : Properties.of(
            all.entries().stream()
                .filter(
                    one ->
                        one.property() != Property.SUBSCRIPTION_IDENTIFIER
                            && one.property() != Property.TOPIC_ALIAS)
                .toList());
  }

  private synchronized void track(int packetId, Pending one) throws InterruptedException {
    while (pending.size() >= window) {
      wait(); // MQTT 3 has no way to tell the sender about the window
    }
    if (pending.isEmpty()) {
      answeredNanos = System.nanoTime();
    }
    if (pending.putIfAbsent(packetId, one) == null && one.message != null) {
      one.sentAs = to.send(one.message);
    }
    acknowledge();
  }

  private synchronized void onAnswer(int packetId, ReasonCode reason, Properties properties) {
    Pending one = pending.get(packetId);
    if (one == null || one.message == null) {
      return; // some brokers repeat PUBREC after a reconnect
    }
    if (!to.hasLeft(one.sentAs)) {
      return; // or else a broker that never reads could fill the memory with unsent messages
    }
    answeredNanos = System.nanoTime();
    if (reason == ReasonCode.QUOTA_EXCEEDED) {
      one.refusal = to.name + " has no room for messages: " + MqttLink.describe(reason, properties);
      one.sentAs = 0;
      return;
    }
    if (reason.isError()) {
      reject(one.message, to.name + " refused it: " + MqttLink.describe(reason, properties));
    } else {
      delivered.run();
    }
    one.message = null;
    acknowledge();
  }

  /// In the order of the messages. [MQTT-4.6.0-2]
  private void acknowledge() {
    while (!pending.isEmpty() && pending.firstEntry().getValue().message == null) {
      Map.Entry<Integer, Pending> done = pending.pollFirstEntry();
      from.send(
          done.getValue().qos == 1
              ? new Packet.Puback(done.getKey(), ReasonCode.SUCCESS, Properties.NONE)
              : new Packet.Pubrec(done.getKey(), ReasonCode.SUCCESS, Properties.NONE));
      notifyAll();
    }
  }

  private void reject(Packet.Publish message, String why) {
    thread.onRejected(why + "; its topic is " + message.topic());
  }

  /// Once a second, sends the messages again for which the receiver had no room.
  ///
  /// @return why they wait; null: there are none
  synchronized @Nullable String retry() {
    boolean isDue = System.nanoTime() - retriedNanos > RETRY_NANOS;
    String why = null;
    for (Pending one : pending.values()) {
      if (one.message != null && one.refusal != null) {
        why = one.refusal;
        if (isDue && one.sentAs == 0) {
          retriedNanos = System.nanoTime();
          one.sentAs = to.send(one.message);
        }
      }
    }
    return why;
  }

  /// A message is repeated only on a new connection. So one missing answer would block all others,
  /// as long as the receiver answers pings.
  synchronized void failIfUnanswered(long millis) {
    if (!pending.isEmpty()
        && System.nanoTime() - answeredNanos > TimeUnit.MILLISECONDS.toNanos(millis)) {
      to.fail("it did not acknowledge a message in time");
    }
  }

  /// Whether all messages have arrived, and none has come for this time.
  synchronized boolean isIdle(long millis) {
    return pending.isEmpty()
        && System.nanoTime() - lastNanos >= TimeUnit.MILLISECONDS.toNanos(millis);
  }

  /// Takes no more messages, but finishes those that are on their way.
  void stop() {
    stopped = true;
  }
}
