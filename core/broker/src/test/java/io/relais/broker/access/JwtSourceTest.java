package io.relais.broker.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import io.relais.broker.access.Policy.Verdict;
import io.relais.broker.access.Tokens.ChecksBuilder;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class JwtSourceTest {
  private static final byte[] SECRET =
      "a secret of sixty-four bytes, as HS512 would have it, and a bit.".getBytes(UTF_8);
  private static final InstantSource CLOCK = InstantSource.fixed(Tokens.NOW);

  @TempDir Path folder;
  private final List<JwtSource> open = new ArrayList<>();

  @AfterEach
  void close() {
    open.forEach(JwtSource::close);
  }

  private JwtSource secret(UnaryOperator<ChecksBuilder> configure) throws IOException {
    Path file = Files.write(folder.resolve("secret"), SECRET);
    JwtSource source = JwtSource.withSecret(file, Tokens.checks(configure), CLOCK);
    open.add(source);
    return source;
  }

  private JwtSource publicKey(KeyPair pair) throws IOException {
    Path file = Files.writeString(folder.resolve("key.pem"), Tokens.pem(pair.getPublic()));
    JwtSource source = JwtSource.withPublicKey(file, Tokens.checks(builder -> builder), CLOCK);
    open.add(source);
    return source;
  }

  private static String token(JWTClaimsSet.Builder claims) throws Exception {
    return Tokens.hmac(JWSAlgorithm.HS256, SECRET, claims.build());
  }

  private static Answer accepted() {
    return new Answer.Accept("ann", new Grant(Tokens.millis(3600), null));
  }

  record Signing(KeyPair pair, KeyPair other, List<JWSAlgorithm> algorithms) {
    @Override
    public String toString() {
      return algorithms.toString();
    }
  }

  static Stream<Signing> signings() throws Exception {
    return Stream.of(
        new Signing(
            Tokens.rsa(2048),
            Tokens.rsa(2048),
            List.of(
                JWSAlgorithm.RS256,
                JWSAlgorithm.RS384,
                JWSAlgorithm.RS512,
                JWSAlgorithm.PS256,
                JWSAlgorithm.PS384,
                JWSAlgorithm.PS512)),
        new Signing(Tokens.ec("secp256r1"), Tokens.ec("secp256r1"), List.of(JWSAlgorithm.ES256)),
        new Signing(Tokens.ec("secp384r1"), Tokens.ec("secp384r1"), List.of(JWSAlgorithm.ES384)),
        new Signing(Tokens.ec("secp521r1"), Tokens.ec("secp521r1"), List.of(JWSAlgorithm.ES512)),
        new Signing(
            Tokens.ed25519(), Tokens.ed25519(), List.of(JWSAlgorithm.EdDSA, JWSAlgorithm.Ed25519)));
  }

  @ParameterizedTest
  @MethodSource("signings")
  void a_public_key_accepts_only_tokens_signed_with_its_private_key(Signing signing)
      throws Exception {
    JwtSource source = publicKey(signing.pair());

    for (JWSAlgorithm algorithm : signing.algorithms()) {
      String right = Tokens.signed(algorithm, signing.pair().getPrivate(), "any");
      String wrong = Tokens.signed(algorithm, signing.other().getPrivate(), "any");
      int dot = right.indexOf('.');
      String changed =
          right.substring(0, dot + 1)
              + Base64URL.encode(Tokens.claims().subject("bob").build().toString())
              + right.substring(right.lastIndexOf('.'));
      String unsigned = right.substring(0, right.lastIndexOf('.') + 1);

      assertThat(Tokens.authenticateWith(source, "other", right)).isEqualTo(accepted());
      assertThat(Tokens.refusal(source, wrong)).contains("signature");
      assertThat(Tokens.refusal(source, changed)).contains("signature");
      assertThat(Tokens.refusal(source, unsigned)).isNotNull();
    }
  }

  @Test
  void a_secret_accepts_each_hmac_and_no_other_secret() throws Exception {
    JwtSource source = secret(builder -> builder);
    byte[] other = SECRET.clone();
    other[0]++;

    for (JWSAlgorithm algorithm :
        List.of(JWSAlgorithm.HS256, JWSAlgorithm.HS384, JWSAlgorithm.HS512)) {
      String right = Tokens.hmac(algorithm, SECRET, Tokens.claims().build());
      String wrong = Tokens.hmac(algorithm, other, Tokens.claims().build());

      assertThat(Tokens.authenticateWith(source, null, right)).isEqualTo(accepted());
      assertThat(Tokens.refusal(source, wrong)).contains("signature");
    }
  }

  @Test
  void an_algorithm_that_does_not_fit_the_key_is_refused_whatever_it_is_signed_with()
      throws Exception {
    KeyPair rsa = Tokens.rsa(2048);
    JwtSource source = publicKey(rsa);
    byte[] encoded = rsa.getPublic().getEncoded();
    byte[] pem = Tokens.pem(rsa.getPublic()).getBytes(UTF_8);
    String claims = Base64URL.encode(Tokens.claims().build().toString()).toString();
    String none = Base64URL.encode("{\"alg\":\"none\"}") + "." + claims + ".";

    assertThat(
            Tokens.refusal(
                source, Tokens.hmac(JWSAlgorithm.HS256, encoded, Tokens.claims().build())))
        .contains("no key matches the algorithm");
    assertThat(
            Tokens.refusal(source, Tokens.hmac(JWSAlgorithm.HS256, pem, Tokens.claims().build())))
        .contains("no key matches the algorithm");
    assertThat(
            Tokens.refusal(
                source,
                Tokens.signed(JWSAlgorithm.ES256, Tokens.ec("secp256r1").getPrivate(), null)))
        .contains("no key matches the algorithm");
    assertThat(Tokens.refusal(source, none)).isNotNull();
    assertThat(Tokens.refusal(source, none.replace("none", "None"))).isNotNull();
  }

  @Test
  void a_token_is_valid_from_nbf_to_exp_with_half_a_minute_of_leeway() throws Exception {
    JwtSource source = secret(builder -> builder);

    assertThat(Tokens.refusal(source, token(Tokens.claims().expirationTime(Tokens.at(-30)))))
        .contains("expired");
    assertThat(
            Tokens.authenticateWith(
                source, null, token(Tokens.claims().expirationTime(Tokens.at(-29)))))
        .isEqualTo(new Answer.Accept("ann", new Grant(Tokens.millis(1), null)));
    assertThat(Tokens.refusal(source, token(Tokens.claims().notBeforeTime(Tokens.at(31)))))
        .contains("not valid yet");
    assertThat(
            Tokens.authenticateWith(
                source, null, token(Tokens.claims().notBeforeTime(Tokens.at(30)))))
        .isEqualTo(accepted());
  }

  @Test
  void a_token_without_expiry_is_accepted_only_if_configured() throws Exception {
    String eternal = token(new JWTClaimsSet.Builder().subject("ann"));

    assertThat(Tokens.refusal(secret(builder -> builder), eternal)).contains("never expires");
    assertThat(Tokens.authenticateWith(secret(ChecksBuilder::eternal), null, eternal))
        .isEqualTo(new Answer.Accept("ann"));
  }

  @Test
  void issuer_and_audience_are_checked_where_they_are_configured() throws Exception {
    JwtSource source = secret(builder -> builder.from("https://issuer").meantFor("mqtt"));
    JWTClaimsSet.Builder right =
        Tokens.claims().issuer("https://issuer").audience(List.of("web", "mqtt"));

    assertThat(Tokens.authenticateWith(source, null, token(right))).isEqualTo(accepted());
    assertThat(Tokens.refusal(source, token(right.issuer("https://issuer/")))).contains("issuer");
    assertThat(Tokens.refusal(source, token(right.issuer(null)))).contains("issuer");
    right.issuer("https://issuer");
    assertThat(Tokens.refusal(source, token(right.audience("web")))).contains("not for mqtt");
    assertThat(Tokens.refusal(source, token(right.audience((String) null))))
        .contains("not for mqtt");
  }

  @Test
  void a_token_with_an_audience_is_refused_if_none_is_configured() throws Exception {
    JwtSource source = secret(builder -> builder);

    for (Object audience : List.of("web", "", List.of("web", "mqtt"))) {
      assertThat(Tokens.refusal(source, token(Tokens.claims().claim("aud", audience))))
          .contains("authentication.jwt.audience");
    }
    assertThat(Tokens.authenticateWith(source, null, token(Tokens.claims()))).isEqualTo(accepted());
  }

  @Test
  void a_key_set_without_an_audience_accepts_no_token() throws Exception {
    var key = new ECKeyGenerator(Curve.P_256).generate();
    Path file = Files.writeString(folder.resolve("keys"), new JWKSet(key).toString());
    JwtSource source =
        JwtSource.withKeysIn(file, Duration.ofHours(1), Tokens.checks(builder -> builder), CLOCK);
    open.add(source);

    String token = Tokens.signed(JWSAlgorithm.ES256, key.toPrivateKey(), null);

    assertThat(Tokens.refusal(source, token)).contains("authentication.jwt.audience");
    assertThat(source.problem()).contains("authentication.jwt.audience");
  }

  @Test
  void an_empty_or_missing_subject_is_refused() throws Exception {
    JwtSource source = secret(builder -> builder);

    assertThat(Tokens.refusal(source, token(Tokens.claims().subject("")))).contains("claim sub");
    assertThat(Tokens.refusal(source, token(Tokens.claims().subject(null)))).contains("claim sub");
  }

  @Test
  void the_source_abstains_if_the_password_is_not_a_token() throws Exception {
    JwtSource source = secret(builder -> builder);

    for (String password :
        new String[] {"", "word", "a.b", "a.b.c", "my.pass.word", "a.b.c.d.e", "....", "eyJ.a.b"}) {
      assertThat(Tokens.authenticateWith(source, "ann", password))
          .as(password)
          .isEqualTo(Answer.ABSTAIN);
    }
    assertThat(Tokens.authenticateWith(source, "ann", null)).isEqualTo(Answer.ABSTAIN);
  }

  @Test
  void the_token_can_be_sent_as_the_username() throws Exception {
    JwtSource source = secret(ChecksBuilder::fromUsername);

    assertThat(Tokens.authenticateWith(source, token(Tokens.claims()), null)).isEqualTo(accepted());
    assertThat(Tokens.authenticateWith(source, "ann", token(Tokens.claims())))
        .isEqualTo(Answer.ABSTAIN);
  }

  @Test
  void a_token_that_is_too_long_is_refused() throws Exception {
    JwtSource source = secret(builder -> builder);
    String large = token(Tokens.claims().claim("x", "x".repeat(JwtSource.TOKEN_BYTES_MAX)));

    assertThat(Tokens.refusal(source, large)).contains("16384 bytes");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "eyJ9.e30.x",
        "eyJhbGciOiJIUzI1NiJ9.e30.x",
        "eyJhbGciOiJIUzI1NiJ9..",
        "eyJhbGciOiJIUzI1NiJ9.\u0000.\u00ff",
        "eyJhbGciOjF9.e30.x",
        "e30=.e30.x",
        "e30x.e30.x"
      })
  void a_malformed_token_is_refused_and_not_quoted(String broken) throws Exception {
    String reason = Tokens.refusal(secret(builder -> builder), broken);

    assertThat(reason).startsWith("the token").doesNotContain("eyJ").doesNotContain("e30");
  }

  @Test
  void a_token_that_demands_extensions_is_refused() throws Exception {
    String right = token(Tokens.claims());
    String header = Base64URL.encode("{\"alg\":\"HS256\",\"crit\":[\"x\"],\"x\":1}").toString();

    assertThat(
            Tokens.refusal(
                secret(builder -> builder), header + right.substring(right.indexOf('.'))))
        .contains("crit");
  }

  @Test
  void the_acl_claim_allows_what_it_names_and_nothing_else() throws Exception {
    String token =
        token(
            Tokens.claims()
                .claim(
                    "acl",
                    Map.of("pub", List.of("a/#"), "sub", List.of("b/+"), "all", List.of("c/%u"))));

    Answer.Accept accept =
        (Answer.Accept) Tokens.authenticateWith(secret(builder -> builder), null, token);

    Client client = Tokens.client().with(accept.username(), accept.grant());
    Policy policy = new LivePolicy(Policy.OPEN).forClient(client);
    assertThat(policy.isOpen()).isFalse();
    assertThat(policy.mayPublish(client, "a/x", 2, true, later -> {})).isEqualTo(Verdict.ALLOW);
    assertThat(policy.mayPublish(client, "b/x", 0, false, later -> {})).isEqualTo(Verdict.DENY);
    assertThat(policy.maySubscribe(client, "b/x", 0, later -> {})).isEqualTo(Verdict.ALLOW);
    assertThat(policy.maySubscribe(client, "b/#", 0, later -> {})).isEqualTo(Verdict.DENY);
    assertThat(policy.maySubscribe(client, "a/x", 0, later -> {})).isEqualTo(Verdict.DENY);
    assertThat(policy.maySubscribe(client, "$SYS/#", 0, later -> {})).isEqualTo(Verdict.DENY);
    assertThat(policy.maySubscribe(client, "c/ann", 0, later -> {})).isEqualTo(Verdict.ALLOW);
    assertThat(policy.checksDelivery(client, "b/x")).isFalse();
  }

  @Test
  void an_empty_acl_claim_allows_nothing() throws Exception {
    String token = token(Tokens.claims().claim("acl", Map.of()));

    Answer.Accept accept =
        (Answer.Accept) Tokens.authenticateWith(secret(builder -> builder), null, token);

    Client client = Tokens.client().with(accept.username(), accept.grant());
    Policy policy = new LivePolicy(Policy.OPEN).forClient(client);
    assertThat(policy.isOpen()).isFalse();
    assertThat(policy.mayPublish(client, "a", 0, false, later -> {})).isEqualTo(Verdict.DENY);
    assertThat(policy.maySubscribe(client, "a", 0, later -> {})).isEqualTo(Verdict.DENY);
  }

  @Test
  void a_token_with_a_malformed_acl_claim_is_refused() throws Exception {
    JwtSource source = secret(builder -> builder);

    for (Object acl :
        List.of(
            "pub",
            List.of("a"),
            Map.of("pub", "a"),
            Map.of("pub", List.of(1)),
            Map.of("pub", List.of("a/#/b")),
            Map.of("publish", List.of("a")))) {
      assertThat(Tokens.refusal(source, token(Tokens.claims().claim("acl", acl))))
          .as("%s", acl)
          .startsWith("the token's claim acl cannot be used");
    }
  }

  @Test
  void a_token_is_refused_unless_its_groups_claim_is_a_list_or_a_single_name() throws Exception {
    JwtSource source = secret(builder -> builder);

    for (Object groups :
        List.of(
            "staff",
            List.of("staff"),
            List.of("staff", "staff"),
            List.of("", "staff", Map.of("a", "b")))) {
      String token = token(Tokens.claims().claim("groups", groups));
      Answer.Accept accept = (Answer.Accept) Tokens.authenticateWith(source, null, token);
      assertThat(accept.grant().groups()).containsExactly("staff");
    }
    for (Object groups :
        List.of(true, Map.of("a", "b"), List.of(Map.of("a", "b")), List.of(""), "a\u0007b")) {
      assertThat(Tokens.refusal(source, token(Tokens.claims().claim("groups", groups))))
          .as("%s", groups)
          .startsWith("the token's claim groups cannot be used");
    }
  }

  @Test
  void a_token_bound_to_client_ids_is_accepted_only_for_those_ids() throws Exception {
    JwtSource source = secret(builder -> builder.boundBy("cid")); // the client's ID is "c"

    for (Object named : List.of("c", "c*", List.of("b", "c"))) {
      Grant grant = new Grant(Tokens.millis(3600), null).binding(named.equals("c*") ? null : "c");
      assertThat(Tokens.authenticateWith(source, null, token(Tokens.claims().claim("cid", named))))
          .as("%s", named)
          .isEqualTo(new Answer.Accept("ann", grant));
    }
    for (Object named : List.of("b", "%u", "", List.of(), 7, Map.of("c", "c"), "*c")) {
      assertThat(Tokens.refusal(source, token(Tokens.claims().claim("cid", named))))
          .as("%s", named)
          .isEqualTo("the token's claim cid does not allow this client ID");
    }
    assertThat(Tokens.refusal(source, token(Tokens.claims()))).contains("claim cid");
  }

  @Test
  void a_public_key_may_be_saved_as_utf_16() throws Exception {
    String pem = Tokens.pem(Tokens.rsa(2048).getPublic());
    Path file = Files.writeString(folder.resolve("key.pem"), pem, StandardCharsets.UTF_16);

    assertThat(TokenKey.readPublic(file).algorithms()).contains(JWSAlgorithm.RS256);
  }

  @Test
  void weak_or_invalid_keys_are_rejected_with_the_reason() throws Exception {
    Path secret = Files.writeString(folder.resolve("short"), "only a few bytes\n");
    Path pem = Files.writeString(folder.resolve("none.pem"), "no key");
    Path weak =
        Files.writeString(folder.resolve("weak.pem"), Tokens.pem(Tokens.rsa(1024).getPublic()));

    assertThatThrownBy(() -> TokenKey.readSecret(secret))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("short contains a secret of 16 bytes")
        .hasMessageContaining("at least 32");
    assertThatThrownBy(() -> TokenKey.readPublic(pem))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("-----BEGIN PUBLIC KEY-----");
    assertThatThrownBy(() -> TokenKey.readPublic(weak))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("1024 bits");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void a_secret_stays_bytes_and_a_refusal_names_its_byte_order_mark(Charset charset)
      throws Exception {
    byte[] saved = ("\uFEFF" + new String(SECRET, UTF_8)).getBytes(charset);
    Path file = Files.write(folder.resolve("secret"), saved);
    JwtSource source = JwtSource.withSecret(file, Tokens.checks(builder -> builder), CLOCK);
    open.add(source);

    String ofBytes = Tokens.hmac(JWSAlgorithm.HS256, saved, Tokens.claims().build());

    assertThat(Tokens.refusal(source, ofBytes)).isNull();
    assertThat(Tokens.refusal(source, token(Tokens.claims())))
        .contains("invalid signature", "begins with a byte order mark", "UTF-8");
  }
}
