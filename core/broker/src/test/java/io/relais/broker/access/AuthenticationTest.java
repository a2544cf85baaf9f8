package io.relais.broker.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.password4j.Argon2Function;
import com.password4j.Password;
import com.password4j.types.Argon2;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.storage.Command;
import io.relais.storage.State;
import io.relais.storage.table.HeapTables;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.Assertions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuthenticationTest {
  @TempDir Path folder;

  @Test
  void without_sources_credentials_are_ignored_and_the_client_is_anonymous() throws Exception {
    var none = new Authentication(List.of());

    assertThat(logIn(none, true, "ann", "anything")).isEqualTo(new Answer.Accept(null));
    assertThat(logIn(none, true, null, null)).isEqualTo(new Answer.Accept(null));
  }

  @Test
  void a_listener_whose_sources_are_not_ready_refuses_for_maintenance() throws Exception {
    var chain = new Authentication(List.of());
    chain.change(List.of(), Map.of("older", List.of()));

    assertThat(logIn(chain, true, "ann", "x")).isSameAs(Answer.LISTENER_OPENING);
    assertThat(chain.isOpening("newer")).isTrue();
    assertThat(chain.isOpening("older")).isFalse();
  }

  @Test
  void a_refusal_with_the_same_text_does_not_count_as_a_maintenance_refusal() {
    Answer.Refuse opening = Answer.LISTENER_OPENING;

    assertThat(opening.isForMaintenance()).isTrue();
    assertThat(new Answer.Refuse(opening.reason(), opening.why()).isForMaintenance()).isFalse();
  }

  @Test
  void anonymous_clients_are_not_authorized_if_the_listener_forbids_them() throws Exception {
    assertThat(reason(logIn(new Authentication(List.of()), false, null, null)))
        .isEqualTo(ReasonCode.NOT_AUTHORIZED);
    assertThat(reason(logIn(new Authentication(List.of()), false, "ann", "x")))
        .isEqualTo(ReasonCode.NOT_AUTHORIZED);
  }

  @Test
  void only_the_correct_password_is_accepted_even_if_anonymous_clients_are_allowed()
      throws Exception {
    try (var passwords = new Passwords("test-", 1)) {
      BuiltInUsers file = users("ann", "secret", passwords);
      var chain = new Authentication(List.of(file));

      assertAccepted(logIn(chain, true, "ann", "secret"), "ann", Grant.Origin.FILE_USER);
      for (String[] wrong :
          new String[][] {{"ann", "Secret"}, {"ann", ""}, {"bob", "secret"}, {"ann", null}}) {
        assertThat(reason(logIn(chain, true, wrong[0], wrong[1])))
            .isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
      }
      assertThat(logIn(chain, true, null, null)).isEqualTo(new Answer.Accept(null));
      assertThat(reason(logIn(chain, false, null, null))).isEqualTo(ReasonCode.NOT_AUTHORIZED);
    }
  }

  @Test
  void a_changed_password_file_applies_to_later_logins() throws Exception {
    try (var passwords = new Passwords("test-", 1)) {
      BuiltInUsers file = users("ann", "secret", passwords);
      var chain = new Authentication(List.of(file));
      logIn(chain, true, "ann", "secret");

      write("bob", "word");

      long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
      Answer answer = logIn(chain, true, "bob", "word");
      while (!(answer instanceof Answer.Accept) && System.nanoTime() < deadline) {
        answer = logIn(chain, true, "bob", "word");
      }
      assertAccepted(answer, "bob", Grant.Origin.FILE_USER);
      assertThat(reason(logIn(chain, true, "ann", "secret")))
          .isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    }
  }

  @Test
  void an_invalid_line_is_reported_with_its_number() throws Exception {
    Path file = folder.resolve("users");
    Files.writeString(file, "# users\nann:plain\n");

    Assertions.assertThatThrownBy(() -> new PasswordFile(file))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("users line 2")
        .hasMessageContaining("relais passwd")
        .hasMessageNotContaining("plain");
  }

  @Test
  void wrong_credentials_are_refused_from_the_first_stored_user_on() throws Exception {
    State state = State.open(new HeapTables(), new NoEffects(), restored -> {});
    try (var passwords = new Passwords("test-", 1)) {
      var users = new BuiltInUsers(null, state.users(), passwords);
      var chain = new Authentication(List.of(users));
      Answer before = logIn(chain, true, "bob", "any");
      state.apply(new Command.PutUser("ann", hash("secret")), 1);

      Answer right = logIn(chain, true, "ann", "secret");
      Answer wrong = logIn(chain, true, "ann", "any");
      Answer unknown = logIn(chain, true, "bob", "any");
      Answer anonymous = logIn(chain, true, null, null);
      users.checkWithoutUsers(() -> true);
      state.apply(new Command.DropUser("ann"), 1);

      assertThat(before).isEqualTo(new Answer.Accept(null));
      assertAccepted(right, "ann", Grant.Origin.STORED_USER);
      assertThat(reason(wrong)).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
      assertThat(reason(unknown)).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
      assertThat(anonymous).isEqualTo(new Answer.Accept(null));
      assertThat(reason(logIn(chain, true, "ann", "any")))
          .isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
      assertThat(logIn(chain, true, null, null)).isEqualTo(new Answer.Accept(null));
    }
  }

  @Test
  void file_users_and_stored_users_can_both_log_in_and_the_file_takes_precedence()
      throws Exception {
    State state = State.open(new HeapTables(), new NoEffects(), restored -> {});
    state.apply(new Command.PutUser("ann", hash("stored")), 1);
    state.apply(new Command.PutUser("bob", hash("bobs")), 1);
    try (var passwords = new Passwords("test-", 1)) {
      var file = new PasswordFile(write("ann", "filed"));
      var users = new BuiltInUsers(file, state.users(), passwords);
      var chain = new Authentication(List.of(users));

      assertAccepted(logIn(chain, true, "bob", "bobs"), "bob", Grant.Origin.STORED_USER);
      assertAccepted(logIn(chain, true, "ann", "filed"), "ann", Grant.Origin.FILE_USER);
      assertThat(reason(logIn(chain, true, "ann", "stored")))
          .isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    }
  }

  @Test
  void an_unreadable_stored_hash_refuses_the_login() throws Exception {
    State state = State.open(new HeapTables(), new NoEffects(), restored -> {});
    state.apply(new Command.PutUser("ann", "plain"), 1);
    try (var passwords = new Passwords("test-", 1)) {
      var users = new BuiltInUsers(null, state.users(), passwords);
      var chain = new Authentication(List.of(users));

      assertThat(reason(logIn(chain, true, "ann", "plain")))
          .isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    }
  }

  /// Hashes generated by `mosquitto_passwd -H sha512` and by plain `mosquitto_passwd`, version
  /// 2.0.11.
  private static final String SHA_512 =
      "$6$PGdZcGsxTLCTTda2$DK9TTb/RBZWWLycaL8AxGmrpkIEfazK4v6DbMEI9X+lLtjN73jNqnR7S/ev2Gl6UMpiCZp3mg+YkCuMRTTsqMg==";

  private static final String PBKDF2 =
      "$7$101$F3xSHEw7lodzapnk$AkZC9jcab42hhEhLVApMWFBMySKk8vakI47SqOiGDqGCw9hb7OlQh0J9bvFStgJXpylDQnkcwDwaUOragZZD9g==";

  @Test
  void stored_mosquitto_hashes_are_verified_and_rehashed_after_a_successful_login()
      throws Exception {
    State state = State.open(new HeapTables(), new NoEffects(), restored -> {});
    state.apply(new Command.PutUser("ann", SHA_512), 1);
    state.apply(new Command.PutUser("bob", PBKDF2), 1);
    var renewed = new LinkedBlockingQueue<Command.ChangeUser>();
    try (var passwords = new Passwords("test-", 1);
        var rehashing = new Rehashing(renewed::add)) {
      var users = new BuiltInUsers(null, state.users(), passwords);
      users.hashWith(HashAlgorithm.ARGON2ID, rehashing);
      var chain = new Authentication(List.of(users));

      assertThat(reason(logIn(chain, true, "ann", "bobspass")))
          .isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
      assertThat(renewed).isEmpty();
      for (String name : List.of("ann", "bob")) {
        assertThat(logIn(chain, true, name, name + "spass")).isInstanceOf(Answer.Accept.class);
        Command.ChangeUser change =
            Objects.requireNonNull(renewed.poll(20, TimeUnit.SECONDS), "no new hash");
        assertThat(change.username()).isEqualTo(name);
        assertThat(change.passwordHash()).startsWith("$argon2id$");
        state.apply(change, 1);
        assertThat(logIn(chain, true, name, name + "spass")).isInstanceOf(Answer.Accept.class);
        assertThat(reason(logIn(chain, true, name, "other")))
            .isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
      }
    }
    assertThat(renewed).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "plain|does not begin with $argon2id$, $7$ or $6$",
        "$6$c2FsdA==|is not $6$SALT$HASH",
        "$7$c2FsdA==$eA==|is not $7$ITERATIONS$SALT$HASH",
        "$7$0$c2FsdA==$eA==|needs an iteration count from 1 to 1000000",
        "$7$999999999$c2FsdA==$eA==|needs an iteration count from 1 to 1000000",
        "$6$c2FsdA==$eA==|contains a hash of 1 bytes, but SHA-512 produces 64",
        "$6$?$eA==|contains a part that is not Base64",
        "$argon2id$nonsense|is not an Argon2id hash",
        "$argon2id$v=19$m=4194304,t=2,p=1$c2FsdHNhbHQ$aGFzaGhhc2g|needs more than 262144 KiB",
      })
  void an_invalid_hash_is_detected_without_a_password(String hash, String problem) {
    assertThat(Passwords.problemWithHash(hash)).startsWith(problem);
  }

  @Test
  void a_password_file_may_contain_mosquitto_hashes() throws Exception {
    Path file = Files.writeString(folder.resolve("mosquitto"), "bob:" + PBKDF2 + "\n");
    State empty = State.open(new HeapTables(), new NoEffects(), restored -> {});
    try (var passwords = new Passwords("test-", 1)) {
      var users = new BuiltInUsers(new PasswordFile(file), empty.users(), passwords);

      assertAccepted(
          logIn(new Authentication(List.of(users)), true, "bob", "bobspass"),
          "bob",
          Grant.Origin.FILE_USER);
    }
  }

  private static void assertAccepted(Answer answer, String username, Grant.Origin origin) {
    assertThat(answer)
        .isInstanceOfSatisfying(
            Answer.Accept.class,
            accept -> {
              assertThat(accept.username()).isEqualTo(username);
              assertThat(accept.grant().origin()).isEqualTo(origin);
            });
  }

  private BuiltInUsers users(String user, String password, Passwords passwords) throws IOException {
    State empty = State.open(new HeapTables(), new NoEffects(), restored -> {});
    var file = new PasswordFile(write(user, password));
    file.watch(() -> {});
    return new BuiltInUsers(file, empty.users(), passwords);
  }

  private Path write(String user, String password) throws IOException {
    return Files.writeString(folder.resolve("passwords"), user + ":" + hash(password) + "\n");
  }

  private static String hash(String password) {
    return Password.hash(password)
        .addRandomSalt(16)
        .with(Argon2Function.getInstance(19_456, 2, 1, 32, Argon2.ID))
        .getResult();
  }

  private static @Nullable ReasonCode reason(Answer answer) {
    return answer instanceof Answer.Refuse(ReasonCode reason, String _) ? reason : null;
  }

  private static Answer logIn(
      Authentication chain,
      boolean anonymousAllowed,
      @Nullable String username,
      @Nullable String password)
      throws Exception {
    var client =
        new Client(
            "c",
            null,
            ProtocolVersion.MQTT_5,
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
            null,
            "test",
            anonymousAllowed);
    var answer = new CompletableFuture<Answer>();
    chain.authenticate(
        client,
        username,
        password == null ? null : password.getBytes(StandardCharsets.UTF_8),
        answer::complete);
    return answer.get(10, TimeUnit.SECONDS);
  }
}
