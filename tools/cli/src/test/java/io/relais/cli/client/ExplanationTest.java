package io.relais.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.hivemq.client.mqtt.MqttClient;
import com.hivemq.client.mqtt.exceptions.ConnectionClosedException;
import com.hivemq.client.mqtt.exceptions.MqttEncodeException;
import com.hivemq.client.mqtt.exceptions.MqttSessionExpiredException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExplanationTest {
  private static final Explanation HERE = new Explanation("localhost", 8083, false, false);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_server_of_another_protocol_is_reported_as_not_speaking_mqtt(boolean v5)
      throws IOException {
    try (ServerSocket web = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Thread.ofPlatform().daemon().start(() -> refuse(web));
      var builder = MqttClient.builder().serverHost("127.0.0.1").serverPort(web.getLocalPort());
      Throwable thrown =
          (v5
                  ? builder.useMqttVersion5().buildAsync().connect()
                  : builder.useMqttVersion3().buildAsync().connect())
              .handle((_, wrong) -> wrong)
              .join();

      assertThat(HERE.of(new CompletionException(thrown)))
          .hasMessage(
              "localhost:8083 accepted the connection but sent an unexpected response: it does not"
                  + " seem to speak MQTT here. Is the port right (-p)?");
    }
  }

  private static void refuse(ServerSocket web) {
    try (var connection = web.accept()) {
      connection.getInputStream().read();
      connection
          .getOutputStream()
          .write(
              ("HTTP/1.1 400 Bad Request\r\n\r\n" + "?".repeat(100))
                  .getBytes(StandardCharsets.US_ASCII));
      connection.getInputStream().readAllBytes();
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  @Test
  void a_connack_timeout_is_explained() {
    var thrown = new IOException("Timeout while waiting for CONNACK");

    assertThat(HERE.of(new CompletionException(thrown)))
        .hasMessageContaining("did not respond within 10 s")
        .hasMessageContaining("(-p)");
  }

  @Test
  void a_message_above_the_announced_size_names_the_setting() {
    var thrown = new MqttEncodeException("PUBLISH exceeded maximum packet size, minimal possible");

    assertThat(HERE.of(new CompletionException(thrown)))
        .hasMessageContainingAll("was not sent", "limits.payload-bytes");
  }

  @Test
  void a_close_without_a_reason_points_to_mqtt_5() {
    var closed = new ConnectionClosedException("Server closed connection without DISCONNECT.");
    var thrown = new MqttSessionExpiredException("Session expired", closed);

    assertThat(HERE.of(new CompletionException(thrown)))
        .hasMessageContainingAll("too large", "-V 5")
        .hasMessageNotContaining("hivemq");
  }
}
