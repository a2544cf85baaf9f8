package io.relais.broker.listener;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.HexFormat;
import javax.net.ssl.SSLException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CauseTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "101000044d5154540402003c0004706c7567",
        "101400044d5154540502003c032100010004706c7567"
      })
  void a_connect_at_another_listener_gives_its_client_id_once_that_has_arrived(String hex) {
    byte[] connect = HexFormat.of().parseHex(hex);

    for (int end = 1; end <= connect.length; end++) {
      assertThat(Cause.ofOtherProtocol(Cause.Protocol.TLS, Arrays.copyOf(connect, end), 0, end))
          .extracting(Cause::reason, Cause::clientId)
          .containsExactly(
              "it sent plain MQTT to a listener with TLS", end == connect.length ? "plug" : null);
    }
    assertThat(Cause.ofOtherProtocol(Cause.Protocol.MQTT, connect, 0, connect.length)).isNull();
  }

  @ParameterizedTest
  @CsvSource({
    "Client requested protocol TLSv1.1 is not enabled or supported in server context, TLS 1.1",
    "The client supported protocol versions [TLSv1.2] are not accepted by server preferences [TLS13], TLS 1.2",
    "Received fatal alert: certificate_expired, this listener's certificate expired",
    "error:10000415:SSL routines:OPENSSL_internal:SSLV3_ALERT_CERTIFICATE_EXPIRED, this listener's certificate expired",
    "PKIX path validation failed: Could not determine revocation status, no valid revocation list",
    "not an SSL/TLS record: secret, does not speak TLS",
    "something new about a secret, the TLS handshake failed"
  })
  void the_error_of_a_tls_engine_is_named_and_never_quoted(String error, String expected) {
    assertThat(TlsCauses.of(new SSLException("failed", new SSLException(error))).reason())
        .contains(expected)
        .doesNotContain("secret");
  }
}
