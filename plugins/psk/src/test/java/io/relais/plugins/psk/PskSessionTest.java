package io.relais.plugins.psk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.relais.broker.listener.PskEngine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.Map;
import org.bouncycastle.tls.BasicTlsPSKIdentity;
import org.bouncycastle.tls.CipherSuite;
import org.bouncycastle.tls.PSKTlsClient;
import org.bouncycastle.tls.ProtocolVersion;
import org.bouncycastle.tls.TlsClientProtocol;
import org.bouncycastle.tls.crypto.TlsCrypto;
import org.bouncycastle.tls.crypto.impl.bc.BcTlsCrypto;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PskSessionTest {
  private static final TlsCrypto CRYPTO = new BcTlsCrypto(new SecureRandom());
  private static final int GCM = CipherSuite.TLS_PSK_WITH_AES_128_GCM_SHA256;

  private final Map<String, byte[]> keys = new HashMap<>(Map.of("pump", new byte[] {1, 2, 3}));

  /// A client and a session that exchange their records in memory.
  private final class Pair {
    final TlsClientProtocol client = new TlsClientProtocol();
    final PskSession server = new PskSession(new Negotiation(CRYPTO, "plant", keys::get));

    Pair(String identity, int lastKeyByte, int suite, ProtocolVersion version) throws IOException {
      client.connect(
          new PSKTlsClient(
              CRYPTO, new BasicTlsPSKIdentity(identity, new byte[] {1, 2, (byte) lastKeyByte})) {
            @Override
            protected int[] getSupportedCipherSuites() {
              return new int[] {suite};
            }

            @Override
            protected ProtocolVersion[] getSupportedVersions() {
              return version.only();
            }
          });
    }

    Pair(String identity, int lastKeyByte, int suite) throws IOException {
      this(identity, lastKeyByte, suite, ProtocolVersion.TLSv12);
    }

    /// Returns the data of the client's last record.
    byte[] exchange() throws IOException {
      byte[] data = {};
      while (client.getAvailableOutputBytes() > 0) {
        byte[] record = new byte[client.previewOutputRecord()];
        client.readOutput(record, 0, record.length);
        data = server.receive(record);
        byte[] response = server.output().array();
        if (response.length > 0 && !client.isClosed()) {
          client.offerInput(response);
        }
      }
      return data;
    }

    PskEngine.Failure failure() {
      return catchThrowableOfType(PskEngine.Failure.class, this::exchange);
    }
  }

  @Test
  void a_session_is_revoked_when_its_key_is_changed_or_removed() throws IOException {
    var pair = new Pair("pump", 3, GCM);
    pair.exchange();

    keys.put("pump", new byte[] {1, 2, 3});
    assertThat(pair.server.isRevoked()).isFalse();
    keys.put("pump", new byte[] {1, 2, 4});
    assertThat(pair.server.isRevoked()).isTrue();
    keys.remove("pump");
    assertThat(pair.server.isRevoked()).isTrue();
  }

  @Test
  void a_key_works_for_one_connection_after_another() throws IOException {
    for (int connection = 0; connection < 2; connection++) {
      var pair = new Pair("pump", 3, GCM);
      assertThat(pair.server.identity()).isNull();
      pair.exchange();
      assertThat(pair.server.identity()).isEqualTo("pump");

      pair.client.writeApplicationData(new byte[] {7}, 0, 1);
      assertThat(pair.exchange()).containsExactly(7);
      pair.client.close();
      pair.exchange();
      assertThat(pair.server.isClosed()).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {GCM, CipherSuite.TLS_ECDHE_PSK_WITH_AES_128_CBC_SHA256})
  void an_unknown_identity_looks_like_a_wrong_key(int suite) throws IOException {
    var wrongKey = new Pair("pump", 4, suite);
    var unknown = new Pair("valve", 3, suite);

    assertThat(wrongKey.failure().explanation()).isEqualTo(PskSession.WRONG_KEY);
    assertThat(unknown.failure().explanation()).isEqualTo(PskSession.WRONG_KEY);
    ByteBuffer alert = wrongKey.server.output();
    assertThat(alert.remaining()).isPositive();
    assertThat(unknown.server.output()).isEqualTo(alert);
    assertThat(wrongKey.server.identity()).isNull();
    assertThat(unknown.server.identity()).isNull();
  }

  @Test
  void weak_suites_and_old_versions_are_refused_with_a_reason() throws IOException {
    assertThat(new Pair("pump", 3, CipherSuite.TLS_PSK_WITH_NULL_SHA256).failure().explanation())
        .isEqualTo(PskSession.NO_SUITE);
    assertThat(
            new Pair("pump", 3, CipherSuite.TLS_PSK_WITH_AES_128_CBC_SHA, ProtocolVersion.TLSv11)
                .failure()
                .explanation())
        .isEqualTo(PskSession.VERSION);
  }
}
