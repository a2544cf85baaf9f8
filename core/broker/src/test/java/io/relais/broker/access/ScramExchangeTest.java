package io.relais.broker.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.broker.access.AuthenticationSource.Exchange;
import io.relais.broker.access.AuthenticationSource.Step;
import io.relais.protocol.ReasonCode;
import io.relais.storage.Command;
import io.relais.storage.Outcome;
import io.relais.storage.State;
import io.relais.storage.table.HeapTables;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The messages come from the example in RFC 7677, section 3.
class ScramExchangeTest {
  private static final String SERVER_NONCE = "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
  private static final String NONCE = "rOprNGfwEbeRWgbNEkqO" + SERVER_NONCE;
  private static final String BARE = "n=user,r=rOprNGfwEbeRWgbNEkqO";
  private static final String FIRST = "n,," + BARE;
  private static final String CHALLENGE = "r=" + NONCE + ",s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096";
  private static final String PROOF = ",p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=";
  private static final String LAST = "c=biws,r=" + NONCE + PROOF;
  private static final byte[] SALT = Base64.getDecoder().decode("W22ZaJ0SNY7soEsUEjb6gQ==");
  private static final String VERIFIER = ScramVerifier.of("pencil", SALT, 4096).text();

  private final State state = State.open(new HeapTables(), new NoEffects(), restored -> {});
  private final Passwords passwords = new Passwords("test-", 1);
  private final BuiltInUsers users = new BuiltInUsers(null, state.users(), passwords);
  private DecoySalts salts =
      new DecoySalts(
          state.documents(), command -> CompletableFuture.completedFuture(state.apply(command, 1)));

  ScramExchangeTest() {
    state.apply(new Command.PutUser("user", VERIFIER), 1);
  }

  @AfterEach
  void close() {
    passwords.close();
  }

  private Exchange exchange() {
    return new ScramExchange(users, salts, Tokens.client(), SERVER_NONCE);
  }

  private static Step step(Exchange exchange, byte @Nullable [] data) {
    var next = new CompletableFuture<Step>();
    exchange.step(data, next::complete);
    return next.orTimeout(20, TimeUnit.SECONDS).join();
  }

  /// Sends a message, and returns the server's response or the reason for its refusal.
  private static String send(Exchange exchange, String message) {
    return switch (step(exchange, message.getBytes(UTF_8))) {
      case Step.Continue(byte[] data) -> new String(data, UTF_8);
      case Step.Accept(String name, Grant _, byte[] data) -> name + " " + new String(data, UTF_8);
      case Step.Refuse(ReasonCode reason, String explanation) -> reason + ": " + explanation;
    };
  }

  private String logIn(String first, String last) {
    Exchange exchange = exchange();
    assertThat(send(exchange, first)).startsWith("r=" + NONCE);
    return send(exchange, last);
  }

  /// Appends the correct SCRAM proof (`p=`) to the client's final message, so that only the rest of
  /// the message can be wrong.
  private static String withProof(String last) throws Exception {
    byte[] salted =
        SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
            .generateSecret(new PBEKeySpec("pencil".toCharArray(), SALT, 4096, 256))
            .getEncoded();
    byte[] key = ScramVerifier.hmac(salted, "Client Key");
    byte[] proof =
        ScramVerifier.hmac(
            MessageDigest.getInstance("SHA-256").digest(key), BARE + "," + CHALLENGE + "," + last);
    for (int i = 0; i < proof.length; i++) {
      proof[i] ^= key[i];
    }
    return last + ",p=" + ScramVerifier.base64(proof);
  }

  @Test
  void the_responses_match_the_example_in_the_rfc() {
    Exchange exchange = exchange();

    assertThat(send(exchange, FIRST)).isEqualTo(CHALLENGE);
    assertThat(send(exchange, LAST))
        .isEqualTo("user v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=");
  }

  @Test
  void the_header_may_vary_but_must_be_repeated() throws Exception {
    assertThat(logIn("y,," + BARE, withProof("c=eSws,r=" + NONCE))).startsWith("user v=");
    assertThat(logIn("n,a=user," + BARE, withProof("c=bixhPXVzZXIs,r=" + NONCE + ",x=ignored")))
        .startsWith("user v=");

    assertThat(logIn("y,," + BARE, LAST)).contains("does not repeat");
    assertThat(logIn(FIRST, withProof("c=biws,r=" + NONCE + "x"))).contains("does not repeat");
    assertThat(logIn(FIRST, withProof("c=biws,r=" + NONCE + ",m=x")))
        .contains("is not of the form");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "n,,",
        "p=tls-exporter,," + BARE,
        "x,," + BARE,
        "n,a=admin," + BARE,
        "n,,m=required," + BARE,
        FIRST + ",m=required",
        FIRST + ",",
        FIRST + "\n",
        "n,,r=abc,n=user",
        "n,,n=,r=abc",
        "n,,n=user,r=",
        "n,,n=us=er,r=abc",
        "n,,n=user\0,r=abc",
        "n,,n=user,r=a b",
        LAST
      })
  void a_malformed_first_message_is_refused(String first) {
    assertThat(send(exchange(), first)).startsWith("BAD_USER_NAME_OR_PASSWORD");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        PROOF,
        FIRST,
        LAST + "\n",
        LAST + ",x=after",
        LAST + PROOF,
        "c=biws,r=" + NONCE,
        "c=biws,r=" + NONCE + ",p=",
        "c=biws,r=" + NONCE + ",p=dHzb",
        "c=biws,r=" + NONCE + ",p=AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=",
        "r=" + NONCE + ",c=biws" + PROOF
      })
  void a_malformed_or_wrong_last_message_is_refused(String last) {
    assertThat(logIn(FIRST, last)).startsWith("BAD_USER_NAME_OR_PASSWORD");
  }

  @Test
  void a_message_must_be_utf8_and_within_the_size_limit() {
    byte[] notText = FIRST.getBytes(UTF_8);
    notText[6] = (byte) 0xFF;
    String longest = "n,,n=" + "=2C".repeat(679) + "x,r=ab";

    assertThat(step(exchange(), null)).isInstanceOf(Step.Refuse.class);
    assertThat(step(exchange(), notText)).isInstanceOf(Step.Refuse.class);
    assertThat(longest).hasSize(ScramExchange.MESSAGE_BYTES_MAX);
    assertThat(send(exchange(), longest)).startsWith("r=ab");
    assertThat(send(exchange(), longest + "c")).contains("up to 2048 bytes");
  }

  @Test
  void a_recorded_login_cannot_be_replayed() {
    Exchange exchange = new ScramExchange(users, salts, Tokens.client());
    Exchange other = new ScramExchange(users, salts, Tokens.client());

    assertThat(send(exchange, FIRST)).isNotEqualTo(send(other, FIRST));
    assertThat(send(exchange, LAST)).startsWith("BAD_USER_NAME_OR_PASSWORD");
  }

  @Test
  void the_login_fails_if_the_user_is_changed_or_removed_during_the_exchange() {
    Exchange changed = exchange();
    Exchange removed = exchange();
    send(changed, FIRST);
    send(removed, FIRST);

    state.apply(new Command.ChangeUser("user", null, Passwords.hash("pen", true), null), 1);
    assertThat(send(changed, LAST)).contains("changed or removed");
    state.apply(new Command.DropUser("user"), 1);
    assertThat(send(removed, LAST)).contains("changed or removed");
  }

  @Test
  void users_without_a_usable_verifier_are_challenged_and_then_refused() {
    state.apply(new Command.PutUser("argon", "$argon2id$of-another-kind"), 1);
    state.apply(new Command.PutUser("damaged", "SCRAM-SHA-256$1"), 1);

    assertThat(logIn(FIRST.replace("user", "nobody"), LAST)).endsWith("unknown user");
    assertThat(logIn(FIRST.replace("user", "argon"), LAST)).endsWith("with the --scram option");
    assertThat(logIn(FIRST.replace("user", "damaged"), LAST)).endsWith("wrong password");
  }

  @Test
  void without_the_key_for_salts_all_names_are_refused_alike_until_the_store_works() {
    List<Command> commands = new ArrayList<>();
    var failing = new CompletableFuture<Outcome>();
    salts =
        new DecoySalts(
            state.documents(),
            command -> {
              commands.add(command);
              return commands.size() == 1
                  ? failing
                  : CompletableFuture.completedFuture(state.apply(command, 1));
            });
    List<Step> steps = new ArrayList<>();

    exchange().step(FIRST.getBytes(UTF_8), steps::add);
    exchange().step("n,,n=nobody,r=a".getBytes(UTF_8), steps::add);
    failing.completeExceptionally(new IllegalStateException("no majority"));

    assertThat(commands).hasSize(1);
    assertThat(steps)
        .extracting(step -> ((Step.Refuse) step).reason())
        .containsExactly(ReasonCode.SERVER_UNAVAILABLE, ReasonCode.SERVER_UNAVAILABLE);
    assertThat(send(exchange(), FIRST)).isEqualTo(CHALLENGE);
  }

  /// These verifiers were generated by PostgreSQL. SASLprep changes the first password and forbids
  /// the second.
  @Test
  void passwords_are_normalized_as_in_postgresql() {
    String changed =
        "SCRAM-SHA-256$4096:vlBX7Ehc9LhbvWCvhCWKww==$85dyk1OVBZvhSf3+o3zZSANptHNEnkS1L0eu3eUBGSQ=:zHG4sQRhOtxLvP+WiaEARPkytMayniKBO2ADG+Rr1KI=";
    String forbidden =
        "SCRAM-SHA-256$4096:vJ2rsipuMQ+h9MEJREb0nA==$RXxQ6jhPYzDXdXxI2g9jIq/KwmRi8366AsUZQzRimDA=:1hKsECNBX0q+ATfpPnuRVmlC40PomzSxCg4oiEgB0CM=";

    assertThat(passwords.matches("a", "I\u00ADX \u2168 cafe\u0301", changed)).isTrue();
    assertThat(passwords.matches("a", "smile 😀 \u2168", forbidden)).isTrue();
    assertThat(passwords.matches("a", "smile 😀 IX", forbidden)).isFalse();
    assertThat(ScramVerifier.of("\u00AD").matches("")).isFalse();
  }

  @Test
  void a_weak_or_damaged_verifier_is_not_imported(@TempDir Path folder) throws Exception {
    Path file = Files.writeString(folder.resolve("users"), "ann:" + VERIFIER + "x\n");

    assertThat(Passwords.problemWithHash(VERIFIER)).isNull();
    assertThat(Passwords.problemWithHash(VERIFIER.replace("4096", "4095"))).contains("iterations");
    assertThat(Passwords.problemWithHash(VERIFIER.replace("4096", "1000001"))).isNotNull();
    assertThatThrownBy(() -> new PasswordFile(file).close())
        .hasMessageContaining("line 1: the SCRAM verifier is not");
  }
}
