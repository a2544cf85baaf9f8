package io.relais.broker.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.ReasonCode;
import io.relais.storage.Command;
import io.relais.storage.State;
import io.relais.storage.table.HeapTables;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests logins that need no slow hash, and checks that they do not make guessing passwords easier.
class QuickLoginsTest {
  private final Passwords passwords = new Passwords("test-", 1);
  private final State state = State.open(new HeapTables(), new NoEffects(), restored -> {});
  private final BuiltInUsers users = new BuiltInUsers(null, state.users(), passwords);
  private final CompletableFuture<Boolean> slowThreadIsFree = new CompletableFuture<>();

  @AfterEach
  void close() {
    slowThreadIsFree.complete(true);
    passwords.close();
  }

  private void put(String username, String hash) {
    state.apply(new Command.PutUser(username, hash), 1);
  }

  private void occupySlowThread() {
    assertThat(passwords.execute("another address", slowThreadIsFree::join)).isTrue();
  }

  /// Starts a login. Cancelling the returned future simulates a client that disconnects.
  private CompletableFuture<Answer> send(String username, String password) {
    var answer = new CompletableFuture<Answer>();
    users.authenticate(
        Tokens.client(),
        username,
        password.getBytes(UTF_8),
        new Reply() {
          @Override
          public void accept(Answer response) {
            answer.complete(response);
          }

          @Override
          public boolean isWanted() {
            return !answer.isCancelled();
          }
        });
    return answer;
  }

  private ReasonCode logIn(String username, String password) throws Exception {
    return send(username, password).get(30, TimeUnit.SECONDS) instanceof Answer.Refuse refusal
        ? refusal.reason()
        : ReasonCode.SUCCESS;
  }

  @Test
  void cached_passwords_and_quick_hashes_do_not_wait_for_slow_hashes() throws Exception {
    GeneratedPassword generated = GeneratedPassword.next();
    put("ann", Passwords.hash("secret"));
    put("bob", HashAlgorithm.SHA512_PBKDF2.hash("secret"));
    put("cat", generated.hash());
    assertThat(logIn("ann", "secret")).isEqualTo(ReasonCode.SUCCESS);

    occupySlowThread();

    assertThat(logIn("ann", "secret")).isEqualTo(ReasonCode.SUCCESS);
    assertThat(logIn("bob", "secret")).isEqualTo(ReasonCode.SUCCESS);
    assertThat(logIn("cat", generated.password())).isEqualTo(ReasonCode.SUCCESS);
    assertThat(passwords.checks()).isOne();
  }

  @Test
  void a_cached_password_is_invalidated_when_its_user_changes() throws Exception {
    put("ann", Passwords.hash("secret"));
    assertThat(logIn("ann", "secret")).isEqualTo(ReasonCode.SUCCESS);

    put("ann", Passwords.hash("another"));
    assertThat(logIn("ann", "secret")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    assertThat(logIn("ann", "another")).isEqualTo(ReasonCode.SUCCESS);

    put("bob", GeneratedPassword.next().hash());
    state.apply(new Command.DropUser("ann"), 1);
    assertThat(logIn("ann", "another")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
  }

  @Test
  void devices_that_share_a_user_share_one_slow_hash() throws Exception {
    put("fleet", Passwords.hash("secret"));
    users.limitWrongPasswords(2);
    List<CompletableFuture<Answer>> right = new ArrayList<>();
    List<CompletableFuture<Answer>> outdated = new ArrayList<>();

    for (int i = 0; i < 50; i++) {
      right.add(send("fleet", "secret"));
      outdated.add(send("fleet", "an old secret"));
    }

    for (int i = 0; i < 50; i++) {
      assertThat(right.get(i).get(30, TimeUnit.SECONDS)).isInstanceOf(Answer.Accept.class);
      assertThat(outdated.get(i).get(30, TimeUnit.SECONDS)).isInstanceOf(Answer.Refuse.class);
    }
    assertThat(passwords.checks()).isEqualTo(2);
  }

  @Test
  void guesses_count_although_the_guesser_does_not_wait_and_whether_or_not_the_user_exists()
      throws Exception {
    put("ann", HashAlgorithm.SHA512_PBKDF2.hash("secret"));
    users.limitWrongPasswords(3);
    occupySlowThread();
    List<CompletableFuture<Answer>> guesses = new ArrayList<>();
    for (String name : List.of("ann", "nobody")) {
      for (int i = 0; i < 3; i++) {
        guesses.add(send(name, "guess " + i));
      }
      assertThat(logIn(name, "secret")).isEqualTo(ReasonCode.CONNECTION_RATE_EXCEEDED);
    }

    guesses.forEach(guess -> guess.cancel(false));
    slowThreadIsFree.complete(true);

    assertThat(logIn("somebody", "who waits")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    assertThat(logIn("ann", "secret")).isEqualTo(ReasonCode.CONNECTION_RATE_EXCEEDED);
    assertThat(logIn("nobody", "secret")).isEqualTo(ReasonCode.CONNECTION_RATE_EXCEEDED);
    assertThat(passwords.checks()).isOne();
  }

  @Test
  void a_device_that_gave_up_gets_in_at_its_next_attempt() throws Exception {
    GeneratedPassword quick = GeneratedPassword.next();
    put("ann", Passwords.hash("secret"));
    put("bob", quick.hash());
    users.limitWrongPasswords(1);
    occupySlowThread();
    CompletableFuture<Answer> first = send("ann", "secret");
    // bob's login is checked after ann's, so its success proves that ann's login is now waiting
    assertThat(logIn("bob", quick.password())).isEqualTo(ReasonCode.SUCCESS);

    first.cancel(false);
    slowThreadIsFree.complete(true);

    assertThat(logIn("ann", "secret")).isEqualTo(ReasonCode.SUCCESS);
    assertThat(logIn("ann", "wrong")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
  }

  @Test
  void a_wrong_password_costs_a_slow_hash_even_if_the_user_has_a_quick_hash() throws Exception {
    put("ann", GeneratedPassword.next().hash());

    assertThat(logIn("ann", "wrong")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);

    assertThat(passwords.checks()).isOne();
  }

  @Test
  void the_least_recently_used_password_is_evicted() {
    var remembered = new RememberedPasswords(2);
    remembered.add("ann", "hash", "a");
    remembered.add("bob", "hash", "b");
    assertThat(remembered.has("ann", "hash", "a")).isTrue();

    remembered.add("cat", "hash", "c");

    assertThat(remembered.has("bob", "hash", "b")).isFalse();
    assertThat(remembered.has("ann", "hash", "a")).isTrue();
    assertThat(remembered.has("ann", "hash", "c")).isFalse();
  }
}
