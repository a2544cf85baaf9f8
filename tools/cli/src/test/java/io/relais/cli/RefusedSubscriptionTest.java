package io.relais.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.PacketDecoder;
import io.relais.protocol.PacketEncoder;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ProtocolVersion;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests `relais sub` against a server that refuses the filter `no`.
class RefusedSubscriptionTest {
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

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "MQTT_5|-V 5 -t no|1|topic filter invalid (0x8F). It says: no stream",
        "MQTT_5|-V 5 -t yes -t no|0|topic filter invalid (0x8F). It says: no stream",
        "MQTT_3_1_1|-t no|1|failure (0x80). With -V 5",
        "MQTT_3_1_1|-t yes -t no|0|failure (0x80). With -V 5"
      })
  void sub_says_why_and_fails_only_if_all_filters_are_refused(
      ProtocolVersion version, String options, int exitCode, String expectedReason)
      throws Exception {
    try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      server.setSoTimeout(30_000);
      String command = "sub -E -h 127.0.0.1 -p %d %s".formatted(server.getLocalPort(), options);
      var result = CompletableFuture.supplyAsync(() -> Ran.relais(command.split(" ")));

      try (Socket client = server.accept()) {
        client.setSoTimeout(30_000);
        read(client, version);
        Properties id = Properties.builder().add(Property.ASSIGNED_CLIENT_IDENTIFIER, "c").build();
        write(client, version, new Packet.Connack(false, ReasonCode.SUCCESS, id));
        write(client, version, subackFor((Packet.Subscribe) read(client, version)));
        assertThat(read(client, version)).isInstanceOf(Packet.Disconnect.class);
      }

      assertThat(result.get(30, TimeUnit.SECONDS).code()).isEqualTo(exitCode);
      assertThat(errors.toString(UTF_8))
          .contains("refused the subscription to 'no': " + expectedReason);
    }
  }

  private static Packet subackFor(Packet.Subscribe subscribe) {
    return new Packet.Suback(
        subscribe.packetId(),
        Properties.builder().add(Property.REASON_STRING, "no stream").build(),
        subscribe.subscriptions().stream()
            .map(
                subscription ->
                    subscription.filter().equals("no")
                        ? ReasonCode.TOPIC_FILTER_INVALID
                        : ReasonCode.granted(0))
            .toList());
  }

  private static Packet read(Socket client, ProtocolVersion version) throws Exception {
    byte[] bytes = new byte[1_024];
    int end = 0;
    do {
      assertThat(client.getInputStream().readNBytes(bytes, end++, 1)).isOne();
    } while (PacketDecoder.frameLength(version, bytes, 0, end, bytes.length) != end);
    return PacketDecoder.decode(version, Sender.CLIENT, bytes, 0, end);
  }

  private static void write(Socket client, ProtocolVersion version, Packet packet)
      throws IOException {
    byte[] bytes = new byte[PacketEncoder.size(packet, version)];
    PacketEncoder.write(packet, version, bytes, 0);
    client.getOutputStream().write(bytes);
  }
}
