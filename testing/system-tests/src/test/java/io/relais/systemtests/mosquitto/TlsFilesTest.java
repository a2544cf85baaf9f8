package io.relais.systemtests.mosquitto;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.relais.node.FileCheck;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.node.loader.ConfigurationLoader.Sources;
import io.relais.node.loader.InvalidConfiguration;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Link;
import io.relais.testkit.RelaisProcess;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that a listener accepts the same file formats, host names and cipher suites as OpenSSL.
@Tag("servers")
class TlsFilesTest {
  @TempDir static Path folder;
  private static OpenSslFiles files;

  @BeforeAll
  static void makeFiles() {
    files = OpenSslFiles.in(folder);
    files.run(
        """
        printf 'open sesame\\r\\n' >password
        echo guess >wrong
        secret='pass:open sesame'
        cat root.crt other.crt middle.crt server.crt >reversed.crt
        cat server.key fullchain.crt >both.pem
        iconv -t UTF-16 fullchain.crt >utf16.crt
        openssl x509 -in server.crt -outform DER -out server.der
        openssl ec -in server.key -outform DER -out sec1.der
        openssl rsa -in rsa.key -traditional -outform DER -out pkcs1.der
        openssl pkcs8 -topk8 -in server.key -nocrypt -outform DER -out pkcs8.der
        openssl pkcs8 -topk8 -in server.key -passout "$secret" -out aes.key
        openssl pkcs8 -topk8 -in server.key -passout "$secret" -v2 des3 -outform DER -out des3.der
        openssl rsa -in rsa.key -traditional -aes256 -passout "$secret" -out old.key
        export12() { openssl pkcs12 -export -in fullchain.crt -inkey server.key -passout "$1" -out $2; }
        export12 "$secret" secret.p12
        export12 pass: open.p12
        openssl pkcs12 -export -in fullchain.crt -inkey server.key -passout pass: \\
          -keypbe NONE -certpbe NONE -nomac -out bare.p12
        selfSigned() { name=$1; shift; openssl req -x509 -nodes -subj /CN=a -keyout $name.key -out $name.crt "$@"; }
        selfSigned brainpool -newkey ec -pkeyopt ec_paramgen_curve:brainpoolP256r1
        selfSigned explicit -newkey ec -pkeyopt ec_paramgen_curve:P-256 -pkeyopt ec_param_enc:explicit
        selfSigned primes -newkey rsa:2048 -pkeyopt rsa_keygen_primes:3
        """);
  }

  /// @param keys the TLS file settings, separated by spaces, such as `certificate=a.crt key=a.key`
  private static String[] listener(String keys, String... more) {
    List<String> settings =
        new ArrayList<>(List.of("listeners.1.bind=127.0.0.1:0", "listeners.1.transport=tls"));
    for (String key : keys.split(" ", -1)) {
      settings.add("listeners.1.tls." + key.replace("=", "=" + folder + "/"));
    }
    settings.addAll(List.of(more));
    return settings.toArray(String[]::new);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "certificate=reversed.crt key=server.key",
        "certificate=both.pem",
        "certificate=utf16.crt key=server.key",
        "certificate=server.der key=sec1.der ca=middle.crt",
        "certificate=fullchain.crt key=pkcs8.der",
        "certificate=rsa.crt key=pkcs1.der ca=middle.crt",
        "certificate=fullchain.crt key=aes.key key-password-file=password",
        "certificate=fullchain.crt key=des3.der key-password-file=password",
        "certificate=rsa.crt key=old.key ca=middle.crt key-password-file=password",
        "certificate=secret.p12 key-password-file=password",
        "certificate=open.p12"
      })
  void a_client_that_knows_only_the_root_connects(String keys) throws IOException {
    try (var relais = EmbeddedRelais.start(listener(keys))) {
      var client = relais.clients().over(Link.tls(relais.listener(1), files.client(null)), MQTT_5);

      assertThat(client.connect("a").reason().isError()).isFalse();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "certificate=fullchain.crt key=aes.key, the private key is encrypted",
    "certificate=fullchain.crt key=aes.key key-password-file=wrong, the password is wrong",
    "certificate=rsa.crt key=old.key key-password-file=wrong, the password is wrong",
    "certificate=secret.p12, this PKCS#12 file needs a password",
    "certificate=fullchain.crt key=ann.key, matches none of the 2 certificates",
    "certificate=fullchain.crt, contains no private key",
    "certificate=brainpool.crt key=brainpool.key, 'curve is not supported; use P-256, P-384 or'",
    "certificate=explicit.crt key=explicit.key, has explicit curve parameters",
    "certificate=primes.crt key=primes.key, more than two primes",
    "certificate=bare.p12, -keypbe NONE",
    "certificate=fullchain.crt key=open.p12, is a PKCS#12 file; name it as the certificate",
    "certificate=server.key key=server.key, contains no certificate",
    "certificate=both.pem ca=password, contains no certificate",
    "certificate=both.pem ca-directory=nowhere, nowhere: not found"
  })
  void the_configuration_check_reports_tls_files_that_would_prevent_startup(
      String keys, String cause) {
    var sources = new Sources(null, Map.of(), List.of(), List.of(listener(keys)));

    assertThatThrownBy(() -> FileCheck.of(ConfigurationLoader.load(sources)))
        .isInstanceOf(InvalidConfiguration.class)
        .hasMessageContainingAll("listeners.1.tls", cause);
  }

  @Test
  void a_node_with_an_expired_certificate_starts_and_raises_the_alarm() {
    try (var relais = EmbeddedRelais.start(listener("certificate=expired.crt key=expired.key"))) {
      Api api = Api.ready(relais);

      relais.clients().connected(MQTT_5).expectSilence();

      await()
          .untilAsserted(
              () ->
                  assertThat(api.get("/api/v1/alarms").body())
                      .contains("certificate-expires", "CN=expired expired at"));
    }
  }

  private static String handshake(int port, String options) {
    return files.run(
        "openssl s_client -brief -connect 127.0.0.1:%d %s </dev/null || true"
            .formatted(port, options));
  }

  @Test
  void all_suites_with_forward_secrecy_are_offered_unless_ciphers_are_configured() {
    String keys = "certificate=rsa.crt key=rsa.key";
    try (var all = EmbeddedRelais.start(listener(keys));
        var restricted =
            EmbeddedRelais.start(listener(keys, "listeners.1.tls.ciphers=ECDHE-RSA-AES128-SHA"))) {
      for (String suite :
          List.of(
              "ECDHE-RSA-CHACHA20-POLY1305",
              "ECDHE-RSA-AES256-SHA384",
              "ECDHE-RSA-AES128-SHA256",
              "ECDHE-RSA-AES256-GCM-SHA384")) {
        assertThat(handshake(all.listener(1).getPort(), "-tls1_2 -cipher " + suite))
            .contains("Ciphersuite: " + suite);
      }

      assertThat(handshake(all.listener(1).getPort(), "-tls1_2 -cipher AES128-GCM-SHA256"))
          .doesNotContain("ESTABLISHED");
      assertThat(handshake(restricted.listener(1).getPort(), "-tls1_2"))
          .contains("Ciphersuite: ECDHE-RSA-AES128-SHA\n");
      assertThat(handshake(restricted.listener(1).getPort(), "-tls1_3")).contains("ESTABLISHED");
    }
  }

  @Test
  void a_client_may_send_any_server_name() {
    int port = ServerProcess.freePort();
    try (var _ =
        RelaisProcess.start(
            listener("certificate=both.pem", "listeners.1.bind=127.0.0.1:" + port))) {
      for (String name : List.of("mqtt_broker", "broker.lan.", "::1", "-x-")) {
        assertThat(handshake(port, "-servername " + name)).as(name).contains("ESTABLISHED");
      }
    }
  }

  @Test
  void relais_as_a_client_checks_a_name_with_an_underscore() throws IOException {
    try (var relais = EmbeddedRelais.start(listener("certificate=both.pem"))) {
      int port = relais.listener(1).getPort();
      byte[] loopback = {127, 0, 0, 1};
      var right = new InetSocketAddress(InetAddress.getByAddress("mqtt_broker", loopback), port);
      var wrong = new InetSocketAddress(InetAddress.getByAddress("other_broker", loopback), port);

      relais.clients().over(Link.tls(right, files.client(null)), MQTT_5).connect("a");

      assertThatThrownBy(() -> Link.tls(wrong, files.client(null)))
          .isInstanceOf(SSLHandshakeException.class)
          .hasMessageContaining("other_broker");
    }
  }
}
