package io.relais.systemtests.clients;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.systemtests.api.Api;
import io.relais.testkit.RelaisProcess;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Connects to listeners with pre-shared keys, with the TLS libraries that devices use.
@Tag("clients")
class PreSharedKeysTest {
  /// The hexadecimal form of `a secret`.
  private static final String KEY = "6120736563726574";

  private static final int ADMIN = ServerProcess.freePort();
  private static final int NAMED = ServerProcess.freePort();
  private static final int WITH_LOGIN = ServerProcess.freePort();

  @TempDir static Path folder;
  private static RelaisProcess relais;

  @BeforeAll
  static void start() throws IOException {
    Files.writeString(folder.resolve("keys"), "pump:" + KEY + "\n");
    Path configuration =
        Files.writeString(
            folder.resolve("relais.yaml"),
            """
            listeners:
              - bind: 127.0.0.1:0
              - bind: 127.0.0.1:%d
                transport: tls
                handshake-timeout: 3s
                psk: { file: %3$s, hint: plant, identity-as-username: true }
              - bind: 127.0.0.1:%d
                transport: tls
                allow-anonymous: false
                psk: { file: %3$s }
            log: { levels: { listeners: debug } }
            authorization:
              rules:
                - { effect: allow, action: all, filter: "devices/%%u/#" }
                - { effect: allow, action: all, filter: t }
            """
                .formatted(NAMED, WITH_LOGIN, folder.resolve("keys")));
    relais =
        RelaisProcess.start(
            configuration,
            "listeners.0.transport=tcp",
            "admin.bind=127.0.0.1:" + ADMIN,
            "admin.password=" + Api.PASSWORD);
    Tool.require("mosquitto_pub", "mosquitto-clients");
    Tool.require("cc", "gcc");
    String source = Path.of("src/test/c/mbedtls_psk.c").toAbsolutePath().toString();
    assertThat(
            sh(
                "cc -Wall -Wextra -Werror '%s' -lmbedtls -lmbedx509 -lmbedcrypto -o mbedtls_psk"
                    .formatted(source)))
        .isEqualTo(new Tool.Outcome(0, ""));
  }

  @AfterAll
  static void stop() {
    relais.close();
    assertThat(relais.output()).doesNotContain(KEY, "a secret", "ERROR");
  }

  private static Tool.Outcome sh(String script) {
    return sh(script, "");
  }

  private static Tool.Outcome sh(String script, String input) {
    return Tool.run(
        List.of("sh", "-c", script), folder, input.getBytes(ISO_8859_1), Duration.ofMinutes(1));
  }

  private static Tool.Outcome mosquitto(String command, int port, String identity, String key) {
    return sh(
        "mosquitto_%s -h 127.0.0.1 -p %d --psk-identity %s --psk %s"
            .formatted(command, port, identity, key));
  }

  private static String openssl(String options) {
    return "openssl s_client -connect 127.0.0.1:%d -psk_identity pump -psk %s %s"
        .formatted(NAMED, KEY, options);
  }

  @Test
  void the_identity_is_the_user_name_in_access_rules() throws IOException {
    String payload = "0123456789".repeat(100_000);
    Files.writeString(folder.resolve("payload"), payload);

    assertThat(
            mosquitto("pub -u valve -q 1 -r -t devices/pump/a -f payload", NAMED, "pump", KEY)
                .exitCode())
        .isZero();

    assertThat(mosquitto("sub -t devices/pump/a -C 1 -N", NAMED, "pump", KEY).output())
        .isEqualTo(payload);
    assertThat(
            mosquitto("pub -V 5 -u valve -q 1 -t devices/valve/a -m x", NAMED, "pump", KEY)
                .output())
        .contains("Not authorized");
  }

  @Test
  void the_api_shows_and_explains_the_keys() {
    try (Api api = Api.ready(new InetSocketAddress(InetAddress.getLoopbackAddress(), ADMIN))) {
      assertThat(api.get("/api/v1/listeners").body())
          .contains("identity-as-username", "with-login");
      String request = "{'listener': 'tls://127.0.0.1:%d'%s}";
      assertThat(
              api.post(
                      "/api/v1/explain/connect",
                      Api.json(request.formatted(NAMED, ", 'username': 'pump'")))
                  .body())
          .contains("\"outcome\":\"allowed\"", "pre-shared key of the identity 'pump'");
      assertThat(
              api.post("/api/v1/explain/connect", Api.json(request.formatted(NAMED, "")))
                  .text("outcome"))
          .isEqualTo("denied");
    }
  }

  @Test
  void without_identity_as_username_the_client_must_also_log_in() {
    assertThat(mosquitto("pub -t t -m x", WITH_LOGIN, "pump", KEY).output())
        .contains("not authorised");
  }

  @Test
  void removing_a_key_disconnects_its_client() throws IOException {
    Path keys = folder.resolve("keys");
    String others = Files.readString(keys);
    Files.writeString(keys, "stolen:0badc0de\n", APPEND);
    await()
        .until(
            () ->
                mosquitto("pub -r -q 1 -t devices/stolen/x -m x", NAMED, "stolen", "0badc0de")
                        .exitCode()
                    == 0);
    Files.writeString(folder.resolve("others"), others);

    // The retained message shows that the client is connected, and triggers the removal.
    Tool.Outcome outcome =
        sh(
            ("stdbuf -oL mosquitto_sub -d -V 5 -W 30 -t devices/stolen/x -h 127.0.0.1 -p %d --psk-identity stolen --psk 0badc0de"
                    + " | while read -r line; do echo \"$line\"; if [ \"$line\" = x ]; then mv others keys; fi; done")
                .formatted(NAMED));

    assertThat(outcome.output()).contains("Received DISCONNECT (135)");
  }

  @Test
  void a_new_key_works_without_a_restart() throws IOException {
    assertThat(mosquitto("pub -t t -m x", NAMED, "valve", "00c0ffee").exitCode()).isNotZero();
    await().until(() -> relais.output().contains("its identity or its pre-shared key is wrong"));

    Files.writeString(folder.resolve("keys"), "valve:00c0ffee\n", APPEND);

    await()
        .until(() -> mosquitto("pub -q 1 -t t -m x", NAMED, "valve", "00c0ffee").exitCode() == 0);
  }

  @ParameterizedTest
  @CsvSource({
    "'', TLS-ECDHE-PSK-WITH-CHACHA20-POLY1305-SHA256",
    "TLS-PSK-WITH-AES-128-CCM-8, TLS-PSK-WITH-AES-128-CCM-8",
    "TLS-PSK-WITH-AES-128-CBC-SHA256, TLS-PSK-WITH-AES-128-CBC-SHA256",
    "TLS-PSK-WITH-AES-256-GCM-SHA384, TLS-PSK-WITH-AES-256-GCM-SHA384"
  })
  void mbed_tls_publishes_and_receives(String offered, String used) {
    assertThat(sh("./mbedtls_psk %d pump 'a secret' %s".formatted(NAMED, offered)).output())
        .isEqualTo("received with " + used + "\n");
  }

  @ParameterizedTest
  @CsvSource({
    "'', X25519",
    "-groups P-521:P-256, 256 bits",
    "-groups P-521, Cipher is PSK-AES128-GCM-SHA256"
  })
  void openssl_gets_the_hint_and_a_cheap_curve(String options, String expected) {
    assertThat(sh(openssl(options)).output()).contains("PSK identity hint: plant", expected);
  }

  @Test
  void packets_are_handled_although_the_client_closes_without_waiting() {
    String connect = "\u0010\f\0\4MQTT\4\2\0<\0\0";
    String retainedPublish = "1\u0014\0\u000edevices/pump/zlast";

    assertThat(sh(openssl("-nocommands"), connect + retainedPublish).exitCode()).isZero();

    assertThat(mosquitto("sub -t devices/pump/z -C 1 -N", NAMED, "pump", KEY).output())
        .isEqualTo("last");
  }

  @Test
  void a_client_that_stalls_in_the_handshake_is_disconnected() throws IOException {
    // a ClientHello for TLS 1.2 with only TLS_PSK_WITH_AES_128_GCM_SHA256, and without extensions
    String hello = "\u0016\3\3\0-\1\0\0)\3\3" + "r".repeat(32) + "\0\0\2\0\u00a8\1\0";
    try (var socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), NAMED)) {
      socket.setSoTimeout(30_000);
      socket.getOutputStream().write(hello.getBytes(ISO_8859_1));

      assertThat(new String(socket.getInputStream().readAllBytes(), ISO_8859_1)).contains("plant");
    }
    await().until(() -> relais.output().contains("the TLS handshake took too long"));
  }
}
