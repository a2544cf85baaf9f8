package io.relais.lab;

import io.relais.lab.Event.Kind;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.ReasonCode;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.function.BooleanSupplier;

/// A subscriber with a persistent session that receives all messages and wills, alone or in a
/// shared group.
///
/// Owner: the subscriber's thread. Any thread may call [#isSubscribed].
final class Subscriber {
  private static final long CHECK_INTERVAL_NANOS = 100_000_000;

  private final Client client;
  private final List<String> filters;
  private final BooleanSupplier staysOffline;
  private final BitSet unreleased = new BitSet(); // packet IDs of QoS 2 messages that await PUBREL
  private volatile boolean subscribed;

  /// @param prefix the prefix for each topic filter, such as `$share/group/`
  Subscriber(Client client, String prefix, BooleanSupplier staysOffline) {
    this.client = client;
    this.filters = List.of(prefix + Topics.DATA + "#", prefix + Topics.WILLS);
    this.staysOffline = staysOffline;
  }

  boolean isSubscribed() {
    return subscribed;
  }

  void visit() throws IOException {
    if (staysOffline.getAsBoolean()) {
      return;
    }
    try (Connection connection = client.resume()) {
      if (!subscribed) {
        connection.subscribe(2, filters);
      }
      long disconnectNanos = Client.randomDisconnectNanos();
      while (System.nanoTime() < disconnectNanos && !staysOffline.getAsBoolean()) {
        Packet packet = connection.receive(System.nanoTime() + CHECK_INTERVAL_NANOS);
        if (packet != null) {
          onPacket(connection, packet);
        }
      }
    }
  }

  private void onPacket(Connection connection, Packet packet) throws IOException {
    switch (packet) {
      case Packet.Suback(int _, Properties _, List<ReasonCode> reasons) -> {
        if (!reasons.stream().allMatch(ReasonCode.granted(2)::equals)) {
          throw new IOException(
              "%s answers %s with %s".formatted(connection.node(), filters, reasons));
        }
        client.record(Kind.SUBSCRIBED, 0, "");
        subscribed = true;
      }
      case Packet.Publish message when message.qos() == Topics.qos(message.topic()) -> {
        int id = message.packetId();
        if (message.qos() == 1 || !unreleased.get(id)) {
          client.record(
              Kind.RECEIVED, Topics.number(message.topic(), message.payload()), message.topic());
        }
        if (message.qos() == 1) {
          connection.send(new Packet.Puback(id, ReasonCode.SUCCESS, Properties.NONE));
        } else {
          unreleased.set(id);
          connection.send(new Packet.Pubrec(id, ReasonCode.SUCCESS, Properties.NONE));
        }
      }
      case Packet.Pubrel(int id, ReasonCode _, Properties _) -> {
        unreleased.clear(id);
        connection.send(new Packet.Pubcomp(id, ReasonCode.SUCCESS, Properties.NONE));
      }
      default -> throw connection.unexpected(packet);
    }
  }
}
