package io.relais.systemtests.mosquitto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.systemtests.api.Api;
import io.relais.testkit.RelaisProcess;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that each kind of failure before CONNACK is reported with its own cause and fix, both in
/// the log and on the dashboard page for the device.
@Tag("servers")
class ConnectFailuresTest {
  private static final String UNNAMED = "(no%20client%20ID)";
  private static final String PUB = "mosquitto_pub -h 127.0.0.1 -i lamp -t t -m m ";
  private static final String SSL = "openssl s_client -quiet -connect 127.0.0.1:$tls ";
  private static final String CURL = "curl --noproxy '*' -m 9 ";

  private record Case(String command, String device, String cause, String cure) {}

  private static Case unnamed(String command, String cause, String cure) {
    return new Case(command, UNNAMED, cause, cure);
  }

  private static String bytes(String escaped) {
    return "bash -c \"exec 3<>/dev/tcp/127.0.0.1/$tcp; printf '%s' >&3; cat <&3 >answer\""
        .formatted(escaped);
  }

  private static final List<Case> CASES =
      List.of(
          new Case(
              bytes("\\x10\\x10\\0\\4MQTT\\4\\x0a\\0\\x3c\\0\\4plug"),
              "plug",
              "without a will",
              "MQTT library"),
          new Case(PUB + "-p $tls", "lamp", "plain MQTT to a listener with TLS", "Turn on TLS"),
          new Case(PUB + "-p $ws", "lamp", "plain MQTT to a listener with WebSocket", "ws://"),
          unnamed(
              PUB + "-p $tcp --cafile root.crt",
              "TLS to a listener with plain MQTT",
              "Turn off TLS"),
          unnamed(
              CURL + "https://127.0.0.1:$ws", "TLS to a listener with WebSocket", "Turn off TLS"),
          unnamed(
              CURL + "http://127.0.0.1:$tcp",
              "HTTP or WebSocket to a listener with plain MQTT",
              "port"),
          unnamed(CURL + "http://127.0.0.1:$ws/other", "404", "path"),
          unnamed(bytes("PROXY UNKNOWN\\r\\n"), "a PROXY header", "proxy-protocol"),
          unnamed(SSL + "-tls1 -cipher DEFAULT@SECLEVEL=0", "TLS 1.0", "1.2"),
          unnamed(SSL + "-tls1_2 -cipher AES128-SHA", "no cipher suite", "tls.ciphers"),
          unnamed(SSL + "-tls1_2 -verify_return_error", "does not trust the CA", "CA file"),
          unnamed(SSL + "-tls1_3", "no client certificate", "tls.client-certificate"),
          unnamed(PUB + "-p $tls --cafile other.crt", "does not trust the CA", "CA file"),
          unnamed(SSL + "-cert stranger.crt -key stranger.key", "an unknown CA", "tls.ca"),
          unnamed(SSL + "-cert revoked.crt -key revoked.key", "revoked", "new certificate"),
          unnamed(
              SSL + "-cert expired.crt -key expired.key -cert_chain middle.crt",
              "expired",
              "Renew"),
          unnamed(
              SSL + "-CAfile root.crt -verify_return_error -verify_hostname other",
              "refused this listener's certificate",
              "host name"));

  @Test
  void each_failure_is_reported_with_its_own_cause_and_fix(@TempDir Path folder)
      throws IOException {
    var files = OpenSslFiles.in(folder);
    Object[] ports = Stream.generate(ServerProcess::freePort).limit(4).toArray();
    Files.writeString(
        folder.resolve("relais.yaml"),
        """
        store: memory
        log: {refusals: true}
        listeners:
          - {bind: "127.0.0.1:%d"}
          - {bind: "127.0.0.1:%d", transport: websocket}
          - bind: 127.0.0.1:%d
            transport: tls
            tls: {certificate: fullchain.crt, key: server.key, ca: root.crt, crl: [root.crl], client-certificate: required}
        admin: {bind: "127.0.0.1:%d"}
        """
            .formatted(ports));
    List<String> start = RelaisProcess.command(List.of(), "start", "--config", "relais.yaml");
    try (var node =
        ServerProcess.start(
            "Relais",
            start,
            folder,
            Map.of("RELAIS_ADMIN_PASSWORD", Api.PASSWORD),
            line -> line.contains("Relais is ready"))) {
      node.awaitReady();
      try (Api api =
          Api.ready(new InetSocketAddress(InetAddress.getLoopbackAddress(), (int) ports[3]))) {
        for (Case testCase : CASES) {
          files.run(
              "tcp=%d ws=%d tls=%d; ".formatted(ports) + testCase.command + " </dev/null || true");

          await(testCase.command)
              .pollDelay(Duration.ZERO)
              .untilAsserted(
                  () -> {
                    assertThat(api.get("/api/v1/devices/" + testCase.device).body())
                        .contains(testCase.cause, testCase.cure);
                    assertThat(node.output().lines())
                        .anyMatch(
                            line -> line.contains(testCase.cause) && line.contains(testCase.cure));
                  });
        }
      }
      assertThat(node.output()).contains("Refused 'plug' from 127.0.0.1");
    }
  }
}
