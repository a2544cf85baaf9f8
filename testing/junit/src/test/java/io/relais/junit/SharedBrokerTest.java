package io.relais.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.HexFormat;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SharedBrokerTest {
  @RegisterExtension static final RelaisExtension relais = RelaisExtension.broker();

  @RepeatedTest(20)
  void a_test_gets_no_messages_from_the_previous_test() throws IOException {
    relais.expectNoMessage("#", Duration.ofMillis(1));

    try (var socket = new Socket(relais.uri().getHost(), relais.port())) {
      socket.getOutputStream().write(HexFormat.of().parseHex("100c00044d515454040200000000"));
      assertThat(socket.getInputStream().readNBytes(4)).endsWith(0);
      socket
          .getOutputStream()
          .write(HexFormat.of().parseHex("3003000161".repeat(3_000) + "32050001610001"));
      assertThat(socket.getInputStream().readNBytes(4)).as("PUBACK").startsWith(0x40);
    }
  }
}
