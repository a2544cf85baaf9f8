package io.relais.broker.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.password4j.Argon2Function;
import com.password4j.Password;
import com.password4j.types.Argon2;
import io.relais.protocol.ReasonCode;
import io.relais.storage.Command;
import io.relais.storage.State;
import io.relais.storage.table.HeapTables;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the limits on the memory and CPU time that unauthenticated clients can consume by logging
/// in.
class LoginFloodTest {
  private final Passwords passwords = new Passwords("test-", 2);
  private State state;

  @BeforeEach
  void open() {
    state = State.open(new HeapTables(), new NoEffects(), restored -> {});
    String cheap =
        Password.hash("secret")
            .addRandomSalt(16)
            .with(Argon2Function.getInstance(64, 1, 1, 32, Argon2.ID))
            .getResult();
    state.apply(new Command.PutUser("ann", cheap), 1);
  }

  @AfterEach
  void close() {
    passwords.close();
  }

  /// Simulates a slow service by leaving all requests pending.
  private static final class Slow implements AuthenticationSource {
    final List<Reply> pending = new ArrayList<>();

    @Override
    public String name() {
      return "slow";
    }

    @Override
    public void authenticate(
        Client client, @Nullable String username, byte @Nullable [] password, Reply reply) {
      pending.add(reply);
    }
  }

  @Test
  void pending_logins_are_limited_in_bytes_and_one_address_cannot_crowd_out_others() {
    var slow = new Slow();
    var chain = new Authentication(List.of(slow));
    byte[] password = new byte[65_535];
    var answers = new ArrayList<Answer>();

    int attempts = 0;
    while (answers.isEmpty() && attempts < 12_000) {
      attempts++;
      chain.authenticate(Tokens.clientAt("192.0.2.1"), "n".repeat(65_535), password, answers::add);
    }

    assertThat(answers).singleElement().isEqualTo(busy());
    assertThat(slow.pending.size() * 131_070L).isLessThan(Authentication.WAITING_BYTES_MAX / 2);
    chain.authenticate(Tokens.clientAt("192.0.2.2"), "ann", password, answers::add);
    assertThat(answers).hasSize(1);

    slow.pending.forEach(reply -> reply.accept(Answer.LEFT));
    answers.clear();
    slow.pending.clear();
    for (int i = 1; i < attempts; i++) {
      chain.authenticate(Tokens.clientAt("192.0.2.1"), "n".repeat(65_535), password, answers::add);
    }
    // no login is refused, so the earlier logins have released their memory
    assertThat(answers).isEmpty();
  }

  private static Answer busy() {
    return new Answer.Refuse(ReasonCode.SERVER_BUSY, "too many logins are waiting");
  }

  @Test
  void exchange_data_has_the_same_byte_limit_until_the_client_is_connected() {
    var held = new ArrayList<AuthenticationSource.Step>();
    var received = new ArrayList<byte[]>();
    AuthenticationSource source =
        new AuthenticationSource() {
          @Override
          public String name() {
            return "exchange";
          }

          @Override
          public void authenticate(
              Client client, @Nullable String username, byte @Nullable [] password, Reply reply) {
            reply.accept(Answer.ABSTAIN);
          }

          @Override
          public Exchange begin(String method, Client client) {
            return (data, next) -> received.add(data);
          }
        };
    var chain = new Authentication(List.of(source));
    byte[] data = new byte[65_535];

    for (int i = 0; i < 1_000; i++) {
      requireNonNull(chain.begin("m", Tokens.client())).step(data, held::add);
    }
    int waiting = received.size();
    requireNonNull(chain.beginAgain("m", Tokens.client())).step(data, held::add);

    assertThat(waiting * 65_535L).isLessThan(Authentication.WAITING_BYTES_MAX / 2);
    assertThat(held).hasSize(1_000 - waiting);
    assertThat(received).hasSize(waiting + 1);
  }

  @Test
  void no_hash_is_computed_for_overlong_passwords_or_disconnected_clients() throws Exception {
    var chain = new Authentication(List.of(new BuiltInUsers(null, state.users(), passwords)));
    var left = new CompletableFuture<Answer>();
    Reply disconnected =
        new Reply() {
          @Override
          public void accept(Answer answer) {
            left.complete(answer);
          }

          @Override
          public boolean isWanted() {
            return false;
          }
        };

    Answer tooLong = logIn(chain, "ann", "x".repeat(Passwords.LENGTH_MAX + 1));
    chain.authenticate(Tokens.client(), "ann", "secret".getBytes(UTF_8), disconnected);

    assertThat(reason(tooLong)).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    assertThat(left.get(20, TimeUnit.SECONDS)).isEqualTo(Answer.LEFT);
    assertThat(passwords.checks()).isZero();
    assertThat(logIn(chain, "ann", "secret")).isInstanceOf(Answer.Accept.class);
  }

  @Test
  void parallel_guesses_are_limited_and_the_user_can_still_log_in_from_another_address()
      throws Exception {
    var users = new BuiltInUsers(null, state.users(), passwords);
    users.limitWrongPasswords(5);
    var chain = new Authentication(List.of(users));
    List<CompletableFuture<Answer>> guesses = new ArrayList<>();

    for (int i = 0; i < 50; i++) {
      var answer = new CompletableFuture<Answer>();
      chain.authenticate(Tokens.client(), "ann", ("guess" + i).getBytes(UTF_8), answer::complete);
      guesses.add(answer);
    }

    List<ReasonCode> reasons = new ArrayList<>();
    for (CompletableFuture<Answer> guess : guesses) {
      reasons.add(reason(guess.get(20, TimeUnit.SECONDS)));
    }
    assertThat(reasons).filteredOn(ReasonCode.BAD_USER_NAME_OR_PASSWORD::equals).hasSize(5);
    assertThat(reasons).filteredOn(ReasonCode.CONNECTION_RATE_EXCEEDED::equals).hasSize(45);
    assertThat(passwords.checks()).isEqualTo(5);
    var elsewhere = new CompletableFuture<Answer>();
    chain.authenticate(
        Tokens.clientAt("192.0.2.9"), "ann", "secret".getBytes(UTF_8), elsewhere::complete);
    assertThat(elsewhere.get(20, TimeUnit.SECONDS)).isInstanceOf(Answer.Accept.class);
  }

  @Test
  void a_refusal_costs_the_same_for_known_and_unknown_users_even_with_further_sources()
      throws Exception {
    AuthenticationSource next =
        new AuthenticationSource() {
          @Override
          public String name() {
            return "next";
          }

          @Override
          public void authenticate(
              Client client, @Nullable String username, byte @Nullable [] password, Reply reply) {
            reply.accept("tom".equals(username) ? new Answer.Accept("tom") : Answer.ABSTAIN);
          }
        };
    var chain =
        new Authentication(List.of(new BuiltInUsers(null, state.users(), passwords, true), next));

    Answer known = logIn(chain, "ann", "wrong");
    long knownUserChecks = passwords.checks();
    Answer unknown = logIn(chain, "bob", "wrong");
    long unknownUserChecks = passwords.checks() - knownUserChecks;
    Answer elsewhere = logIn(chain, "tom", "right");

    assertThat(reason(unknown)).isEqualTo(reason(known));
    assertThat(knownUserChecks).isEqualTo(1);
    assertThat(unknownUserChecks).isEqualTo(1);
    assertThat(elsewhere)
        .isEqualTo(
            new Answer.Accept("tom", Grant.NONE.dependingOn(new Credential.AcceptedBy("next"))));
    // still 2, because tom's successful login computed no hash
    assertThat(passwords.checks()).isEqualTo(2);
  }

  private static @Nullable ReasonCode reason(Answer answer) {
    return answer instanceof Answer.Refuse(ReasonCode reason, String _) ? reason : null;
  }

  private static Answer logIn(Authentication chain, String username, String password)
      throws Exception {
    var answer = new CompletableFuture<Answer>();
    chain.authenticate(Tokens.client(), username, password.getBytes(UTF_8), answer::complete);
    return answer.get(20, TimeUnit.SECONDS);
  }
}
