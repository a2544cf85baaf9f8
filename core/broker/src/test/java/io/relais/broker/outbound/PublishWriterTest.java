package io.relais.broker.outbound;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.OneLoop;
import io.relais.broker.routing.DeliveryOutcome;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ProtocolVersion;
import io.relais.storage.Message;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PublishWriterTest {
  private final OneLoop node = new OneLoop();

  @AfterEach
  void close() {
    node.close();
  }

  private OneLoop.Connected withOneAliasAnd50Bytes() {
    Properties limits =
        Properties.builder()
            .add(Property.TOPIC_ALIAS_MAXIMUM, 1)
            .add(Property.MAXIMUM_PACKET_SIZE, 50)
            .build();
    return node.connect("c", ProtocolVersion.MQTT_5, false, limits);
  }

  private static Message message(String topic, int payloadBytes) {
    return Message.of(topic, new byte[payloadBytes], 1, false);
  }

  private static DeliveryOutcome send(OneLoop.Connected to, Message message, int... ids) {
    return to.outbound.writer().send(to.outbound.deliveryOf(message), 1, false, false, 1, ids);
  }

  @ParameterizedTest
  @CsvSource({"36, true, SENT", "39, true, SENT", "40, false, DROPPED"})
  void the_packet_size_check_is_exact_to_the_byte(
      int payloadBytes, boolean fits, DeliveryOutcome outcome) {
    var client = withOneAliasAnd50Bytes();
    PublishWriter writer = client.outbound.writer();
    Message message = message("t", payloadBytes);

    assertThat(writer.fits(message, 1, new int[] {128})).isEqualTo(fits);
    assertThat(send(client, message, 128)).isEqualTo(outcome);
  }

  @ParameterizedTest
  @CsvSource({"32, true", "33, false"})
  void a_topic_of_more_than_64_bytes_gets_no_alias(int chars, boolean hasAlias)
      throws MalformedPacket {
    var client =
        node.connect(
            "zephyr",
            ProtocolVersion.MQTT_5,
            false,
            Properties.builder().add(Property.TOPIC_ALIAS_MAXIMUM, 5).build());

    send(client, message("é".repeat(chars), 1));

    assertThat(
            ((Packet.Publish) client.received().getFirst()).properties().has(Property.TOPIC_ALIAS))
        .isEqualTo(hasAlias);
  }

  @Test
  void only_the_first_topic_that_is_sent_gets_the_alias() throws MalformedPacket {
    var client = withOneAliasAnd50Bytes();

    send(client, message("dropped", 50));
    send(client, message("a", 1));
    send(client, message("b", 1));
    send(client, message("a", 1));
    send(client, message("b", 1));

    assertThat(client.received())
        .extracting(packet -> ((Packet.Publish) packet).topic())
        .containsExactly("a", "b", "", "b");
  }

  @ParameterizedTest
  @CsvSource({"nodered1, 16, 16", "nodered1, 17, 1", "other, 2, 1"})
  void node_red_gets_up_to_16_copies_of_which_only_the_last_has_qos_1(
      String clientId, int ids, int copies) throws MalformedPacket {
    var client = node.connect(clientId, ProtocolVersion.MQTT_5, false, Properties.NONE);

    send(client, message("t", 1), IntStream.rangeClosed(1, ids).toArray());

    assertThat(client.received())
        .extracting(packet -> ((Packet.Publish) packet).qos())
        .hasSize(copies)
        .containsOnlyOnce(1)
        .endsWith(1);
  }
}
