package io.relais.broker.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.jwk.OctetSequenceKey;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.Base64URL;
import io.relais.protocol.ReasonCode;
import io.relais.runtime.FakeHttpServer;
import io.relais.runtime.FakeHttpServer.Response;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests tokens from an issuer that publishes its keys over HTTP and rotates them.
class JwkSetTest {
  private static final Duration HOUR = Duration.ofHours(1);

  @TempDir Path folder;
  private volatile String published = "";
  private volatile int status = 200;

  @AutoClose
  private final FakeHttpServer issuer =
      new FakeHttpServer().on("/keys", _ -> new Response(status, published));

  private URI url() {
    return URI.create(issuer.url() + "/keys");
  }

  private JwtSource source(Duration refresh, Duration unknownKeyPause) {
    return source(JwkSet.at(url(), refresh, unknownKeyPause));
  }

  private static JwtSource source(JwkSet keys) {
    return new JwtSource(
        keys, Tokens.checks(builder -> builder.meantFor("mqtt")), InstantSource.fixed(Tokens.NOW));
  }

  private static String token(JWSAlgorithm algorithm, PrivateKey key, @Nullable String kid)
      throws JOSEException, GeneralSecurityException {
    return Tokens.signed(algorithm, key, kid, Tokens.claims().audience("mqtt").build());
  }

  private static String set(JWK... keys) {
    return new JWKSet(Arrays.asList(keys)).toString(false);
  }

  private static JWK rsa(KeyPair pair, String kid) {
    return new RSAKey.Builder((RSAPublicKey) pair.getPublic()).keyID(kid).build();
  }

  private static JWK ec(KeyPair pair, String kid) {
    return new ECKey.Builder(Curve.P_256, (ECPublicKey) pair.getPublic()).keyID(kid).build();
  }

  @Test
  void keys_of_each_kind_are_found_by_their_ids() throws Exception {
    KeyPair rsa = Tokens.rsa(2048);
    KeyPair ec = Tokens.ec("secp256r1");
    KeyPair edwards = Tokens.ed25519();
    byte[] encoded = edwards.getPublic().getEncoded();
    var x = Base64URL.encode(Arrays.copyOfRange(encoded, encoded.length - 32, encoded.length));
    published =
        set(
            rsa(rsa, "one"),
            ec(ec, "two"),
            new OctetKeyPair.Builder(Curve.Ed25519, x).keyID("three").build());
    try (JwtSource source = source(HOUR, HOUR)) {
      String rsaToken = token(JWSAlgorithm.RS256, rsa.getPrivate(), "one");
      String ecToken = token(JWSAlgorithm.ES256, ec.getPrivate(), "two");
      String edwardsToken = token(JWSAlgorithm.EdDSA, edwards.getPrivate(), "three");
      String unnamed = token(JWSAlgorithm.ES256, ec.getPrivate(), null);
      String misnamed = token(JWSAlgorithm.ES256, ec.getPrivate(), "one");

      for (String token : List.of(rsaToken, ecToken, edwardsToken, unnamed)) {
        assertThat(Tokens.authenticateWith(source, null, token)).isInstanceOf(Answer.Accept.class);
      }
      assertThat(Tokens.refusal(source, misnamed)).contains("no key matches");
    }
  }

  @Test
  void keys_for_other_purposes_and_published_secrets_do_not_verify_tokens() throws Exception {
    KeyPair rsa = Tokens.rsa(2048);
    byte[] secret = new byte[32];
    published =
        set(
            new OctetSequenceKey.Builder(secret).keyID("secret").build(),
            new RSAKey.Builder((RSAPublicKey) rsa.getPublic())
                .keyUse(KeyUse.ENCRYPTION)
                .keyID("encrypts")
                .build(),
            new RSAKey.Builder((RSAPublicKey) rsa.getPublic())
                .algorithm(JWSAlgorithm.PS256)
                .keyID("ps256")
                .build());
    // Insert the secret key by hand, because a public key set omits an OctetSequenceKey.
    published =
        published.replace(
            "{\"keys\":[", "{\"keys\":[{\"kty\":\"oct\",\"k\":\"" + "A".repeat(43) + "\"},");
    try (JwtSource source = source(HOUR, HOUR)) {
      String hmac = Tokens.hmac(JWSAlgorithm.HS256, secret, Tokens.claims().build());
      String encrypts = token(JWSAlgorithm.RS256, rsa.getPrivate(), "encrypts");
      String other = token(JWSAlgorithm.RS256, rsa.getPrivate(), "ps256");
      String right = token(JWSAlgorithm.PS256, rsa.getPrivate(), "ps256");

      assertThat(Tokens.authenticateWith(source, null, right)).isInstanceOf(Answer.Accept.class);
      for (String token : List.of(hmac, encrypts, other)) {
        assertThat(Tokens.refusal(source, token)).contains("no key matches");
      }
    }
  }

  @Test
  void an_unknown_key_triggers_a_rate_limited_refetch() throws Exception {
    KeyPair before = Tokens.ec("secp256r1");
    KeyPair after = Tokens.ec("secp256r1");
    String old = token(JWSAlgorithm.ES256, before.getPrivate(), "before");
    String fresh = token(JWSAlgorithm.ES256, after.getPrivate(), "after");
    published = set(ec(before, "before"));

    try (JwtSource eager = source(HOUR, Duration.ZERO)) {
      assertThat(Tokens.authenticateWith(eager, null, old)).isInstanceOf(Answer.Accept.class);
      published = set(ec(after, "after"));
      assertThat(Tokens.authenticateWith(eager, null, fresh)).isInstanceOf(Answer.Accept.class);
      assertThat(Tokens.refusal(eager, old)).contains("no key matches");
    }
    int requestsBefore = issuer.requests().size();
    try (JwtSource throttled = source(HOUR, HOUR)) {
      for (int i = 0; i < 5; i++) {
        assertThat(Tokens.refusal(throttled, old)).contains("no key matches");
      }
    }

    assertThat(issuer.requests().size() - requestsBefore).isEqualTo(1);
  }

  @Test
  void the_set_is_refreshed_periodically() throws Exception {
    KeyPair before = Tokens.ec("secp256r1");
    String old = token(JWSAlgorithm.ES256, before.getPrivate(), "before");
    published = set(ec(before, "before"));

    try (JwtSource source = source(Duration.ofMillis(50), HOUR)) {
      assertThat(Tokens.authenticateWith(source, null, old)).isInstanceOf(Answer.Accept.class);
      published = set();

      Awaitility.await().until(() -> Tokens.refusal(source, old) != null);
    }
  }

  @Test
  void cached_keys_stay_valid_while_the_issuer_fails_or_is_down() throws Exception {
    KeyPair pair = Tokens.ec("secp256r1");
    String token = token(JWSAlgorithm.ES256, pair.getPrivate(), "k");
    String unknown = token(JWSAlgorithm.ES256, pair.getPrivate(), "other");
    published = set(ec(pair, "k"));

    try (JwtSource source = source(HOUR, Duration.ZERO)) {
      Answer before = Tokens.authenticateWith(source, null, token);
      status = 500;
      String failing = Tokens.refusal(source, unknown);
      issuer.close();
      String down = Tokens.refusal(source, unknown);
      Answer after = Tokens.authenticateWith(source, null, token);

      assertThat(before).isInstanceOf(Answer.Accept.class);
      assertThat(failing).contains("no key matches");
      assertThat(down).contains("no key matches");
      assertThat(after).isInstanceOf(Answer.Accept.class);
    }
  }

  @Test
  void tokens_are_refused_as_unavailable_if_the_issuer_was_never_reachable() throws Exception {
    issuer.close();
    String token = token(JWSAlgorithm.ES256, Tokens.ec("secp256r1").getPrivate(), "k");

    try (JwtSource source = source(HOUR, HOUR)) {
      Answer answer = Tokens.authenticateWith(source, null, token);

      assertThat(answer)
          .isEqualTo(
              new Answer.Refuse(
                  ReasonCode.SERVER_UNAVAILABLE,
                  "cannot fetch the token signing keys from " + url()));
    }
  }

  @Test
  void an_oversized_or_malformed_set_is_rejected() throws Exception {
    KeyPair pair = Tokens.ec("secp256r1");
    String token = token(JWSAlgorithm.ES256, pair.getPrivate(), "k");
    String right = set(ec(pair, "k"));

    try (JwtSource source = source(HOUR, Duration.ZERO)) {
      for (String wrong : List.of("", "[]", "{", right + " ".repeat(JwkSet.BYTES_MAX))) {
        published = wrong;
        assertThat(Tokens.authenticateWith(source, null, token))
            .isInstanceOfSatisfying(
                Answer.Refuse.class,
                refuse -> assertThat(refuse.reason()).isEqualTo(ReasonCode.SERVER_UNAVAILABLE));
      }
      published = right;
      assertThat(Tokens.authenticateWith(source, null, token)).isInstanceOf(Answer.Accept.class);
    }
  }

  @Test
  void a_set_can_be_read_from_a_file() throws Exception {
    KeyPair pair = Tokens.ec("secp256r1");
    Path file = Files.writeString(folder.resolve("keys.json"), set());
    String token = token(JWSAlgorithm.ES256, pair.getPrivate(), "k");

    try (JwtSource source = source(JwkSet.in(file, HOUR, Duration.ZERO))) {
      String before = Tokens.refusal(source, token);
      Files.writeString(file, set(ec(pair, "k")));

      assertThat(before).contains("no key matches");
      assertThat(Tokens.authenticateWith(source, null, token)).isInstanceOf(Answer.Accept.class);
    }
  }
}
