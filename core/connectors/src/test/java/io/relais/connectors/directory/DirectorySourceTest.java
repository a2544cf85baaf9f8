package io.relais.connectors.directory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.access.Answer;
import io.relais.broker.access.Authentication;
import io.relais.broker.access.Client;
import io.relais.broker.access.Passwords;
import io.relais.connectors.Remote;
import io.relais.connectors.ServerUrl;
import io.relais.connectors.directory.Directory.Finding;
import io.relais.formats.tls.ClientTls;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.spi.toolkit.Secret;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DirectorySourceTest {
  private static final HashFormat AUTO =
      new HashFormat(HashFormat.Algorithm.AUTO, HashFormat.SaltPosition.SUFFIX, 1);
  private static final HashFormat PLAIN =
      new HashFormat(HashFormat.Algorithm.PLAIN, HashFormat.SaltPosition.SUFFIX, 1);

  @AutoClose private final Passwords passwords = new Passwords("test-", 1);
  private final AtomicInteger connections = new AtomicInteger();

  private record Fake(Remote remote, AtomicInteger connections, Function<String, Finding> users)
      implements Directory {
    @Override
    public String name() {
      return "fake";
    }

    @Override
    public Link connect(Remote remote) {
      connections.incrementAndGet();
      return new Link() {
        @Override
        public Finding ask(String username, String clientId, String password) {
          return users.apply(username);
        }

        @Override
        public void close() {}
      };
    }
  }

  private DirectorySource source(Function<String, Finding> users) {
    var remote =
        new Remote(
            ServerUrl.parse("fake://localhost", "fake", 1, 1),
            null,
            new Secret(null, null),
            new ClientTls(null, null, null),
            Duration.ofMinutes(1));
    return DirectorySource.start(new Fake(remote, connections, users), passwords, 3);
  }

  private static CompletableFuture<Answer> login(
      DirectorySource source, String address, String username, String password) {
    var client =
        new Client(
            "c",
            null,
            ProtocolVersion.MQTT_5,
            new InetSocketAddress(address, 1),
            null,
            "tcp",
            true);
    var answer = new CompletableFuture<Answer>();
    new Authentication(List.of(source))
        .authenticate(client, username, password.getBytes(UTF_8), answer::complete);
    return answer.orTimeout(2, MINUTES);
  }

  private static ReasonCode reason(CompletableFuture<Answer> answer) {
    return answer.join() instanceof Answer.Refuse refuse ? refuse.reason() : ReasonCode.SUCCESS;
  }

  @Test
  void a_login_flood_uses_few_connections_and_does_not_block_other_addresses() {
    var serverResponse = new CompletableFuture<Finding>();
    try (var source = source(_ -> serverResponse.join())) {
      List<CompletableFuture<Answer>> flood = new ArrayList<>();

      for (int i = 0; i < 600; i++) {
        flood.add(login(source, "192.0.2.1", "ann", "secret"));
      }
      var other = login(source, "192.0.2.2", "ann", "secret");
      serverResponse.complete(new Finding.Right());

      assertThat(reason(other)).isEqualTo(ReasonCode.SUCCESS);
      assertThat(flood.subList(0, 500)).allMatch(login -> reason(login) == ReasonCode.SUCCESS);
      assertThat(flood.subList(500, 600))
          .allMatch(login -> reason(login) == ReasonCode.SERVER_BUSY);
      assertThat(connections).hasValueLessThanOrEqualTo(9);
      assertThat(reason(login(source, "192.0.2.1", "ann", "secret"))).isEqualTo(ReasonCode.SUCCESS);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"stored", "bound", "unknown"})
  void guesses_are_limited_whether_or_not_the_user_exists(String name) {
    Finding found =
        switch (name) {
          case "stored" -> new Finding.Stored(PLAIN, "secret", "");
          case "bound" -> new Finding.Wrong("wrong password");
          default -> new Finding.Unknown();
        };
    try (var source = source(_ -> found)) {
      for (String guess : List.of("a", "a", "a", "a", "b", "c")) {
        assertThat(reason(login(source, "192.0.2.1", name, guess)))
            .isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
      }

      assertThat(reason(login(source, "192.0.2.1", name, "secret")))
          .isEqualTo(ReasonCode.CONNECTION_RATE_EXCEEDED);
      assertThat(reason(login(source, "192.0.2.1", name + "\u0301 ", "d")))
          .isEqualTo(ReasonCode.CONNECTION_RATE_EXCEEDED);
      assertThat(reason(login(source, "192.0.2.2", name, "d")))
          .isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    }
  }

  @Test
  void guesses_for_many_other_names_do_not_reset_the_limit() {
    try (var source = source(_ -> new Finding.Wrong("wrong password"))) {
      List.of("a", "b", "c").forEach(guess -> login(source, "192.0.2.1", "ann", guess).join());

      for (int i = 0; i < 125; i++) {
        IntStream.range(400 * i, 400 * (i + 1))
            .mapToObj(name -> login(source, "192.0.2.2", "u" + name, "a"))
            .toList()
            .forEach(CompletableFuture::join);
      }

      assertThat(reason(login(source, "192.0.2.1", "ann", "d")))
          .isEqualTo(ReasonCode.CONNECTION_RATE_EXCEEDED);
      assertThat(reason(login(source, "192.0.2.3", "ann", "d")))
          .isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    }
  }

  @Test
  void a_correct_password_is_hashed_once_and_a_wrong_one_each_time() {
    var ann = new Finding.Stored(AUTO, Passwords.hash("secret"), "");
    try (var source = source(_ -> ann)) {
      List<Boolean> accepted =
          Stream.of("secret", "secret", "wrong", "wrong", "secret")
              .map(given -> reason(login(source, "192.0.2.1", "ann", given)) == ReasonCode.SUCCESS)
              .toList();

      assertThat(accepted).containsExactly(true, true, false, false, true);
      assertThat(passwords.checks()).isEqualTo(3);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"hash", "salt", "user"})
  void a_cached_password_is_invalidated_when_the_directory_changes(String changed) {
    var ann = new AtomicReference<Finding>(new Finding.Stored(PLAIN, "secret1", "1"));
    try (var source = source(_ -> Objects.requireNonNull(ann.get()))) {
      assertThat(reason(login(source, "192.0.2.1", "ann", "secret"))).isEqualTo(ReasonCode.SUCCESS);

      ann.set(
          switch (changed) {
            case "hash" -> new Finding.Stored(PLAIN, "other1", "1");
            case "salt" -> new Finding.Stored(PLAIN, "secret1", "2");
            default -> new Finding.Unknown();
          });

      assertThat(reason(login(source, "192.0.2.1", "ann", "secret")))
          .isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    }
  }

  @Test
  void an_unknown_user_also_costs_a_hash_check_but_is_refused() {
    var ann = new Finding.Stored(AUTO, Passwords.hash("secret"), "");
    try (var source = source(name -> name.equals("ann") ? ann : new Finding.Unknown())) {
      assertThat(reason(login(source, "192.0.2.1", "ann", "secret"))).isEqualTo(ReasonCode.SUCCESS);

      ReasonCode reason = reason(login(source, "192.0.2.1", "nobody", "secret"));

      assertThat(reason).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
      assertThat(passwords.checks()).isEqualTo(2);
    }
  }
}
