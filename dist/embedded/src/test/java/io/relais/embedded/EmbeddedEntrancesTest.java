package io.relais.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.relais.protocol.Packet;
import io.relais.protocol.ReasonCode;
import io.relais.spi.Message;
import io.relais.testkit.MqttSocket;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tries each way in which Java code can bring in a message against each limit on a single message.
class EmbeddedEntrancesTest {
  private static final Message FITS = message("in/2/3/4/5/6/7/8", 100);

  @RegisterExtension final Running running = new Running();

  enum Limit {
    PAYLOAD_BYTES("limits.payload-bytes"),
    TOPIC_LEVELS("limits.topic-levels"),
    CONTROL_CHARACTERS("mqtt.control-characters");

    final String setting;

    Limit(String setting) {
      this.setting = setting;
    }

    Message exceeded() {
      return switch (this) {
        case PAYLOAD_BYTES -> message("in/a", 101);
        case TOPIC_LEVELS -> message("in/2/3/4/5/6/7/8/9", 1);
        case CONTROL_CHARACTERS -> message("in/a", 1).withContentType("\u0001");
      };
    }
  }

  private static Message message(String topic, int payloadBytes) {
    return Message.of(topic, "x".repeat(payloadBytes).getBytes(UTF_8));
  }

  private static RelaisBuilder limited() {
    return Relais.builder()
        .maxPayloadBytes(100)
        .set("limits.topic-levels", 8)
        .set("mqtt.control-characters", "refuse");
  }

  @ParameterizedTest
  @EnumSource
  void the_publish_methods_name_the_limit_that_refuses_a_message(Limit limit) {
    Relais broker = running.start(limited());
    MqttSocket subscriber = running.connected("a").subscribe("in/#", 1);
    Message message = limit.exceeded();

    assertThatIllegalArgumentException()
        .isThrownBy(() -> broker.publish(message))
        .withMessageContaining(limit.setting);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> broker.publishAsync(message).join())
        .withMessageContaining(limit.setting);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> broker.publishTo("a", message))
        .withMessageContaining(limit.setting);

    broker.publish(FITS);
    assertThat(subscriber.receive().topic()).isEqualTo(FITS.topic());
  }

  @ParameterizedTest
  @EnumSource
  void an_interceptor_cannot_take_a_message_or_a_will_beyond_a_limit(Limit limit) {
    running.start(
        limited()
            .interceptor(
                (client, message) -> message.topic().equals("fits") ? FITS : limit.exceeded()));
    MqttSocket subscriber = running.connected("a").subscribe("in/#", 1);

    Packet answer = running.connected("b").sendPublish("a", "", 1, 1).expectPacket();
    ReasonCode connack = running.responseTo(options -> options.will("a", "", 1, false));
    running.connected("c").publish("fits", "", 1);

    assertThat(answer).isInstanceOf(Packet.Disconnect.class);
    assertThat(connack.isError()).isTrue();
    assertThat(subscriber.receive().topic()).isEqualTo(FITS.topic());
  }
}
