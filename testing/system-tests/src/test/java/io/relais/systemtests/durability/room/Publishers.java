package io.relais.systemtests.durability.room;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.api.Api;
import io.relais.testkit.MqttSocket;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;

/// Sends messages through each [Way], and records the acknowledged ones in the [Ledger].
///
/// Owner: the test's thread.
final class Publishers {
  private static final int WILL_BYTES_MAX = 60_000;
  private static final Properties EXPIRY =
      Properties.builder().add(Property.MESSAGE_EXPIRY_INTERVAL, 1L).build();

  private record Sample(Way way, Destination to, String leaf, String id, String payload) {
    String topic() {
      return switch (way) {
            case DELAYED -> "$delayed/1/to/";
            case REPUBLISHED -> "raw/";
            case BRIDGED -> "in/to/";
            default -> "to/";
          }
          + (to.id() + "/" + leaf);
    }
  }

  private final Site site;
  private final Outside outside;
  private final Ledger ledger;
  private final Random random;
  private final int payloadBytes;
  private long pointNanos = System.currentTimeMillis() * 1_000_000;

  Publishers(Site site, Outside outside, Ledger ledger, Random random, int payloadBytes) {
    this.site = site;
    this.outside = outside;
    this.ledger = ledger;
    this.random = random;
    this.payloadBytes = payloadBytes;
  }

  /// @return whether the message was acknowledged
  boolean send(Way way, Destination to) {
    return switch (way) {
      case QOS_1, QOS_2, RETAINED, EXPIRING, DELAYED, REPUBLISHED -> publish(way, to, MQTT_5, 1);
      case MQTT_3 -> publish(way, to, MQTT_3_1_1, 1);
      case BRIDGED -> publishRemotely(sample(way, to));
      case REST -> post(sample(way, to));
      case POINT -> write(sample(way, to));
      case WILL -> {
        try (MqttSocket client = site.open(MQTT_5)) {
          yield connectWithWill(client, to);
        }
      }
    };
  }

  /// Publishes several messages without waiting in between.
  ///
  /// @return whether all were acknowledged
  boolean burst(Destination to, int count) {
    return publish(Way.QOS_1, to, MQTT_5, count);
  }

  /// Runs `interruption` right after an acknowledgement, while more messages are in flight.
  void interruptBurst(Destination to, Runnable interruption) {
    try (MqttSocket client = site.connect(MQTT_5, "publisher", options -> options)) {
      for (Sample sample : send(client, Way.QOS_1, to, 6).subList(0, 3)) {
        note(sample, !response(client).isError());
      }
      interruption.run();
    }
  }

  private Sample sample(Way way, Destination to) {
    String id = ledger.nextId(way);
    // Random bytes, because the store would compress others.
    int bytesMax = way == Way.WILL ? Math.min(payloadBytes, WILL_BYTES_MAX) : payloadBytes;
    byte[] padding = new byte[1 + random.nextInt(bytesMax * 3 / 4)];
    random.nextBytes(padding);
    String payload =
        "{\"id\":\"%s\",\"pad\":\"%s\"}".formatted(id, Base64.getEncoder().encodeToString(padding));
    boolean isShared = way != Way.POINT && random.nextInt(100) == 0;
    String leaf = way == Way.RETAINED ? "retained" : isShared ? Destination.ALSO_ABANDONED : "x";
    return new Sample(way, to, leaf, id, payload);
  }

  private boolean note(Sample sample, boolean isAcknowledged) {
    if (isAcknowledged && sample.way != Way.EXPIRING) {
      ledger.onAcknowledged(sample.to, sample.id);
      if (sample.leaf.equals(Destination.ALSO_ABANDONED)) {
        ledger.onAcknowledged(Destination.ABANDONED, sample.id);
      }
    }
    return isAcknowledged;
  }

  private boolean publish(Way way, Destination to, ProtocolVersion version, int count) {
    try (MqttSocket client = site.connect(version, "publisher", options -> options)) {
      boolean areAllAcknowledged = true;
      for (Sample sample : send(client, way, to, count)) {
        ReasonCode reason = response(client);
        areAllAcknowledged &= note(sample, !reason.isError());
      }
      return areAllAcknowledged;
    }
  }

  private List<Sample> send(MqttSocket client, Way way, Destination to, int count) {
    List<Sample> sent = new ArrayList<>();
    for (int packetId = 1; packetId <= count; packetId++) {
      sent.add(sample(way, to));
      client.send(packet(sent.getLast(), packetId));
    }
    return sent;
  }

  private static Packet.Publish packet(Sample sample, int packetId) {
    return new Packet.Publish(
        false,
        sample.way == Way.QOS_2 ? 2 : 1,
        sample.way == Way.RETAINED,
        sample.topic(),
        packetId,
        sample.way == Way.EXPIRING ? EXPIRY : Properties.NONE,
        sample.payload.getBytes(UTF_8));
  }

  /// The node refuses a message of an MQTT 3 client by closing the connection.
  private static ReasonCode response(MqttSocket client) {
    Packet packet =
        client.version() == MQTT_5 ? client.expectPacket() : client.expectPacketOrClosed();
    ReasonCode reason =
        switch (packet) {
          case null -> ReasonCode.QUOTA_EXCEEDED;
          case Packet.Puback puback -> puback.reason();
          case Packet.Pubrec pubrec -> pubrec.reason();
          default -> throw new AssertionError("expected an acknowledgement, but got " + packet);
        };
    assertThat(reason)
        .isIn(ReasonCode.SUCCESS, ReasonCode.NO_MATCHING_SUBSCRIBERS, ReasonCode.QUOTA_EXCEEDED);
    return reason;
  }

  /// The remote broker has no matching subscriber until the bridge has connected for the first
  /// time.
  private boolean publishRemotely(Sample sample) {
    try (MqttSocket client = outside.connect("publisher", options -> options)) {
      return note(sample, response(client.send(packet(sample, 1))) == ReasonCode.SUCCESS);
    }
  }

  /// Connects a client whose will is published when the caller closes the connection.
  boolean connectWithWill(MqttSocket client, Destination to) {
    Sample sample = sample(Way.WILL, to);
    client.sendConnect(
        sample.id, options -> options.keepAlive(0).will(sample.topic(), sample.payload, 1, false));
    return note(
        sample,
        client.expectPacketOrClosed() instanceof Packet.Connack connack
            && !connack.reason().isError());
  }

  private boolean post(Sample sample) {
    String body =
        "{\"topic\": \"%s\", \"qos\": 1, \"payload\": \"%s\"}"
            .formatted(sample.topic(), sample.payload.replace("\"", "\\\""));
    return note(sample, isAccepted(site.api().post("/api/v1/publish", body)));
  }

  private boolean write(Sample sample) {
    String line = "m id=\"%s\" %d".formatted(sample.id, ++pointNanos);
    return note(sample, isAccepted(site.api().post("/write?db=home", line)));
  }

  private static boolean isAccepted(Api.Answer answer) {
    assertThat(answer.status()).as(answer.body()).isIn(200, 204, 429, 503, 507);
    return answer.status() < 300;
  }
}
