package io.relais.plugins.bridge;

import io.relais.connectors.ConnectorThread;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// One direction of a bridge. A message keeps its packet ID, and is acknowledged to its sender only
/// after the receiver has acknowledged it. The sessions on the two brokers therefore hold all the
/// state, including the QoS 2 state, and the bridge can stop at any moment.
///
/// Owner: the thread that reads from the sender.
final class Relay {

  /// Returns why the receiver would close the connection because of a message, or null if it would
  /// not.
  interface Check {
    @Nullable String problem(Packet.Publish message);
  }

  private final MqttLink from;
  private final Routes routes;
  private final Check check;
  private final BiPredicate<String, Packet.Publish> isNew;
  private final Flow flow;
  private final ConnectorThread thread;
  private volatile boolean stopped;

  /// @param isNew takes the receiver's topic and the sender's message, and returns false for a
  ///   duplicate, which is then acknowledged but not forwarded
  Relay(
      MqttLink from,
      Routes routes,
      Check check,
      BiPredicate<String, Packet.Publish> isNew,
      Flow flow,
      ConnectorThread thread) {
    this.from = from;
    this.routes = routes;
    this.check = check;
    this.isNew = isNew;
    this.flow = flow;
    this.thread = thread;
  }

  /// Returns the handler for all packets from this relay's source broker. That broker also
  /// acknowledges the messages of the opposite direction, so those acknowledgements go to
  /// `opposite`.
  MqttLink.Receiver receiver(Flow opposite) {
    return new MqttLink.Receiver() {
      @Override
      public void accept(Packet packet) throws InterruptedException {
        onPacket(packet, opposite);
      }

      @Override
      public void onInvalid(int qos, int packetId, String reason) throws InterruptedException {
        if (!stopped) {
          thread.onLost(1, reason);
          if (qos > 0) {
            flow.dismiss(qos, packetId);
          }
        }
      }
    };
  }

  private void onPacket(Packet packet, Flow opposite) throws InterruptedException {
    switch (packet) {
      case Packet.Publish message -> onPublish(message);
      case Packet.Puback ack -> opposite.onAnswer(ack.packetId(), ack.reason(), ack.properties());
      case Packet.Pubrec ack -> opposite.onAnswer(ack.packetId(), ack.reason(), ack.properties());
      case Packet.Pubrel release -> flow.onRelease(release.packetId());
      case Packet.Pubcomp ack -> opposite.onComplete(ack.packetId());
      default -> from.fail("it sent an unexpected " + packet.type());
    }
  }

  private void onPublish(Packet.Publish original) throws InterruptedException {
    if (stopped && original.qos() > 0) {
      return; // the relay has stopped; without an ack, the sender keeps the message
    }

    Packet.Publish message = mapped(original);
    String problem =
        message == null ? "No entry in the bridge's topics matches" : check.problem(message);
    if (problem != null) {
      flow.giveUp(original, problem);
    } else if (message != null && isNew.test(message.topic(), original)) {
      flow.offer(message, original);
    } else if (original.qos() > 0) {
      flow.dismiss(original.qos(), original.packetId());
    }
  }

  private Packet.@Nullable Publish mapped(Packet.Publish original) {
    String topic = routes.map(original.topic(), original.qos());
    return topic == null
        ? null
        : new Packet.Publish(
            original.dup(),
            original.qos(),
            original.retain(),
            topic,
            original.packetId(),
            forwardable(original.properties()),
            original.payload());
  }

  static Properties forwardable(Properties all) {
    return all.isEmpty()
        ? all
        : Properties.of(
            all.entries().stream()
                .filter(
                    entry ->
                        entry.property() != Property.SUBSCRIPTION_IDENTIFIER
                            && entry.property() != Property.TOPIC_ALIAS)
                .toList());
  }

  /// Stops accepting messages, but completes the messages that are in flight.
  void stop() {
    stopped = true;
  }
}
