package io.relais.cli;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.PacketDecoder;
import io.relais.protocol.PacketEncoder;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.protocol.Sender;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests `relais pub --scram` against a server that does not know the user but pretends that it
/// does.
class ScramOptionTest {
  private static final String PUB = "pub --scram -u ann -P secret -t t -m payload";
  private static final String SIGNATURE = "v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=";

  private final PrintStream standardError = System.err;
  private final ByteArrayOutputStream errors = new ByteArrayOutputStream();

  @BeforeEach
  void catchErrors() {
    System.setErr(new PrintStream(errors, true, UTF_8));
  }

  @AfterEach
  void releaseErrors() {
    System.setErr(standardError);
  }

  /// @param challenge the server's challenge, or an empty string if the server sends none
  /// @param signature the server's signature, or `-` if the server sends no CONNACK
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "r=NONCEx,s=c2FsdA==,i=4096|" + SIGNATURE + "|signature is wrong or missing",
        "r=NONCEx,s=c2FsdA==,i=4096|''|signature is wrong or missing",
        "''|" + SIGNATURE + "|signature is wrong or missing",
        "r=NONCEx,s=c2FsdA==,i=1|-|4096 to 1000000 iterations",
        "r=NONCEx,s=c2FsdA==,i=2000000000|-|4096 to 1000000 iterations",
        "r=other,s=c2FsdA==,i=4096|-|valid SCRAM challenge",
        "nonsense|-|valid SCRAM challenge"
      })
  void an_impostor_server_gets_neither_the_password_nor_the_message(
      String challenge, String signature, String error) throws Exception {
    try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      server.setSoTimeout(30_000);
      String command = PUB + " -h 127.0.0.1 -p " + server.getLocalPort();
      var result = CompletableFuture.supplyAsync(() -> Ran.relais(command.split(" ")));

      try (Socket client = server.accept()) {
        client.setSoTimeout(30_000);
        var connect = (Packet.Connect) read(client);
        assertThat(connect.password()).isNull();
        if (!challenge.isEmpty()) {
          byte[] first = requireNonNull(connect.properties().binary(Property.AUTHENTICATION_DATA));
          String nonce = new String(first, UTF_8).substring("n,,n=ann,r=".length());
          Properties data = scram(challenge.replace("NONCE", nonce));
          write(client, new Packet.Auth(ReasonCode.CONTINUE_AUTHENTICATION, data));
        }
        if (!signature.equals("-")) {
          if (!challenge.isEmpty()) {
            assertThat(read(client)).isInstanceOf(Packet.Auth.class);
          }
          write(client, new Packet.Connack(false, ReasonCode.SUCCESS, scram(signature)));
        }
        assertThat(new String(client.getInputStream().readAllBytes(), ISO_8859_1))
            .doesNotContain("payload", "p=");
      }

      assertThat(result.get(30, TimeUnit.SECONDS).code()).isEqualTo(1);
      assertThat(errors.toString(UTF_8)).contains(error);
    }
  }

  @ParameterizedTest
  @CsvSource({"BAD_AUTHENTICATION_METHOD", "BAD_USER_NAME_OR_PASSWORD"})
  void a_refusal_says_who_can_use_scram(ReasonCode reason) throws Exception {
    try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      server.setSoTimeout(30_000);
      String command = PUB + " -h 127.0.0.1 -p " + server.getLocalPort();
      var result = CompletableFuture.supplyAsync(() -> Ran.relais(command.split(" ")));

      try (Socket client = server.accept()) {
        client.setSoTimeout(30_000);
        read(client);
        write(client, new Packet.Connack(false, reason, Properties.NONE));
        assertThat(result.get(30, TimeUnit.SECONDS).code()).isNotZero();
      }

      assertThat(errors.toString(UTF_8)).contains("SQL, Redis or LDAP, leave out --scram");
    }
  }

  @Test
  void scram_needs_mqtt_5_and_a_user() {
    assertThat(Ran.relais((PUB + " -V 311").split(" ")).err()).contains("needs MQTT 5");
    assertThat(Ran.relais("sub", "--scram", "-t", "t").err()).contains("needs a user name");
  }

  private static Properties scram(String data) {
    return Properties.builder()
        .add(Property.AUTHENTICATION_METHOD, "SCRAM-SHA-256")
        .add(Property.AUTHENTICATION_DATA, data.getBytes(UTF_8))
        .build();
  }

  private static Packet read(Socket client) throws Exception {
    byte[] bytes = new byte[1_024];
    int end = 0;
    do {
      assertThat(client.getInputStream().readNBytes(bytes, end++, 1)).isOne();
    } while (PacketDecoder.frameLength(MQTT_5, bytes, 0, end, bytes.length) != end);
    return PacketDecoder.decode(MQTT_5, Sender.CLIENT, bytes, 0, end);
  }

  private static void write(Socket client, Packet packet) throws IOException {
    byte[] bytes = new byte[PacketEncoder.size(packet, MQTT_5)];
    PacketEncoder.write(packet, MQTT_5, bytes, 0);
    client.getOutputStream().write(bytes);
  }
}
