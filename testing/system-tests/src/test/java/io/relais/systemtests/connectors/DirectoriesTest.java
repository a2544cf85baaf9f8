package io.relais.systemtests.connectors;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.protocol.ReasonCode.BAD_USER_NAME_OR_PASSWORD;
import static io.relais.protocol.ReasonCode.SERVER_UNAVAILABLE;
import static io.relais.protocol.ReasonCode.SUCCESS;
import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static io.relais.systemtests.telemetry.Asking.soon;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.connectors.Remote;
import io.relais.connectors.directory.HashFormat;
import io.relais.formats.tls.ClientTls;
import io.relais.plugins.sql.SqlDirectory;
import io.relais.plugins.sql.SqlQuery;
import io.relais.protocol.Packet;
import io.relais.protocol.ReasonCode;
import io.relais.runtime.FakeHttpServer;
import io.relais.runtime.FakeHttpServer.Response;
import io.relais.spi.toolkit.Secret;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.clients.Certificates;
import io.relais.testkit.Link;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.PostgresProcess;
import io.relais.testkit.RealServer;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import redis.clients.jedis.Jedis;

/// Tests logins against real PostgreSQL, MariaDB, Redis and OpenLDAP servers. All test users have
/// the password `secret`.
@Tag("servers")
class DirectoriesTest {
  /// The SHA-256 hash of the password with the salt `pepper`.
  private static final String HASH =
      "37ed63206cdbaf3f6675549dadf40ba61f411d59ec57ec7c12e439a317d5d39b";

  /// A user name with characters that are special in SQL, LDAP DNs and LDAP filters.
  private static final String SPECIAL_NAME = "o'd\\d,(*)+é";

  private static final String QUERY = "SELECT username, password_hash, salt FROM mqtt_user WHERE ";
  private static final AtomicInteger IDS = new AtomicInteger();

  @TempDir private static Path folder;
  @TempDir private static Path postgresFolder;
  private static Certificates certificates;
  private static int redisTlsPort;
  private static int ldapTlsPort;
  @AutoClose private static PostgresProcess postgres;
  @AutoClose private static RealServer mariaDb;
  @AutoClose private static RealServer redis;
  @AutoClose private static RealServer slapd;

  /// The socket that an LDAP referral points to. Relais must never connect to it.
  @AutoClose private static ServerSocket elsewhere;

  enum Kind {
    POSTGRESQL,
    MARIADB,
    REDIS,
    LDAP_SEARCH,
    LDAP_DIRECT
  }

  @BeforeAll
  static void start() throws Exception {
    certificates = Certificates.make(folder);
    Files.copy(certificates.certificate(), postgresFolder.resolve("server.crt"));
    Files.copy(certificates.key(), postgresFolder.resolve("server.key"));
    postgres = new PostgresProcess(postgresFolder);
    postgres.query(
        "CREATE EXTENSION citext; CREATE TABLE mqtt_user (username citext, password_hash text, salt text, clientid text);"
            + rows(SPECIAL_NAME));
    mariaDb =
        RealServer.mariaDb(
            Files.createDirectory(folder.resolve("mariadb")),
            """
            SET NAMES utf8mb4;
            CREATE DATABASE IF NOT EXISTS mqtt CHARACTER SET utf8mb4;
            USE mqtt;
            CREATE OR REPLACE TABLE mqtt_user (username text, password_hash text, salt text, clientid text);
            %s
            CREATE OR REPLACE USER relais IDENTIFIED BY '%s';
            GRANT SELECT ON mqtt.* TO relais;
            CREATE OR REPLACE USER strict IDENTIFIED BY 'strict' REQUIRE SSL;
            GRANT SELECT ON mqtt.* TO strict;
            """
                .formatted(rows(SPECIAL_NAME.replace("\\", "\\\\")), PostgresProcess.PASSWORD),
            "ssl-cert=" + certificates.certificate(),
            "ssl-key=" + certificates.key());
    startRedis();
    startSlapd();
  }

  private static String rows(String specialName) {
    return "INSERT INTO mqtt_user VALUES ('ann', %1$s), ('%2$s', %1$s), ('twin', %1$s), ('twin', %1$s), ('locked', NULL, NULL, NULL), ('damaged', 'secret', NULL, NULL);"
        .formatted("'" + HASH + "', 'pepper', 'phone'", specialName.replace("'", "''"));
  }

  private static void startRedis() throws IOException {
    redisTlsPort = ServerProcess.freePort();
    redis =
        RealServer.redis(
            Files.createDirectory(folder.resolve("redis")),
            "bind 127.0.0.1 127.0.0.2",
            "user relais on >%s ~mqtt_user:* +hmget +get".formatted(PostgresProcess.PASSWORD),
            "tls-port " + redisTlsPort,
            "tls-auth-clients no",
            "tls-cert-file " + certificates.certificate(),
            "tls-key-file " + certificates.key());
    try (var jedis = new Jedis("127.0.0.1", redis.port())) {
      for (String name : List.of("ann", SPECIAL_NAME)) {
        jedis.hset("mqtt_user:" + name, Map.of("password_hash", HASH, "salt", "pepper"));
      }
    }
  }

  private static void startSlapd() throws IOException {
    ldapTlsPort = ServerProcess.freePort();
    elsewhere = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    String entries =
        """
        dn: dc=example
        objectClass: domain
        dc: example

        dn: uid=away,dc=example
        objectClass: referral
        objectClass: extensibleObject
        uid: away
        ref: ldap://127.0.0.1:%d/uid=away,dc=example

        """
                .formatted(elsewhere.getLocalPort())
            + account("relais", "relais", "services", PostgresProcess.PASSWORD)
            + "dn: cn=night,dc=example\nobjectClass: groupOfNames\ncn: night\nmember: uid=ann,dc=example\n\n"
            + account("ann", "ann", "mqtt", "secret")
            + account("o'd\\5Cd\\2C(*)\\2Bé", SPECIAL_NAME, "mqtt", "secret")
            + account("outsider", "outsider", "sales", "secret")
            + account("twin1", "twin1\nuid: twin", "mqtt", "secret")
            + account("twin2", "twin2\nuid: twin", "mqtt", "secret");
    // GnuTLS cannot read the private key in the format that Java writes.
    List<String> convert = List.of("openssl", "ec", "-in", "server.key", "-out", "slapd.key");
    try (var openssl = ServerProcess.start("openssl", convert, folder, _ -> true)) {
      assertThat(openssl.awaitEnd(TIMEOUT)).as(openssl.output()).isZero();
    }
    slapd =
        RealServer.slapd(
            Files.createDirectory(folder.resolve("slapd")),
            ldapTlsPort,
            entries,
            "allow bind_anon_dn", // a bind with an empty password succeeds, as in Active Directory
            "TLSCertificateFile " + certificates.certificate(),
            "TLSCertificateKeyFile " + folder.resolve("slapd.key"));
  }

  private static String account(String inDn, String uid, String unit, String password) {
    return "dn: uid=%s,dc=example\nobjectClass: account\nobjectClass: simpleSecurityObject\nuid: %s\nou: %s\nuserPassword: %s\n\n"
        .formatted(inDn, uid, unit, password);
  }

  private static String url(Kind kind) {
    return switch (kind) {
      case POSTGRESQL -> "postgresql://127.0.0.1:" + postgres.port() + "/postgres";
      case MARIADB -> mariaDb.url() + "/mqtt";
      case REDIS -> redis.url();
      case LDAP_SEARCH, LDAP_DIRECT -> slapd.url();
    };
  }

  /// @param extraSettings additional settings, relative to the configuration section for `kind`, or
  ///   with their full names if they start with `auth`
  private static EmbeddedRelais relais(Kind kind, String... extraSettings) {
    String password = "password=" + PostgresProcess.PASSWORD;
    List<String> keys =
        switch (kind) {
          case POSTGRESQL, MARIADB ->
              List.of(
                  "username=relais",
                  password,
                  "hash.algorithm=sha256",
                  "query=" + QUERY + "username = ${username}");
          case REDIS -> List.of("username=relais", password, "hash.algorithm=sha256");
          case LDAP_SEARCH ->
              List.of(
                  "username=uid=relais,dc=example",
                  password,
                  "base-dn=dc=example",
                  "filter=(&(uid=${username})(ou=mqtt))");
          case LDAP_DIRECT -> List.of("user-dn=uid=${username},dc=example");
        };
    String section =
        switch (kind) {
          case POSTGRESQL, MARIADB -> "authentication.sql.";
          case REDIS -> "authentication.redis.";
          case LDAP_SEARCH, LDAP_DIRECT -> "authentication.ldap.";
        };
    return EmbeddedRelais.start(
        Stream.of(List.of("url=" + url(kind), "timeout=30s"), keys, List.of(extraSettings))
            .flatMap(List::stream)
            .map(key -> key.startsWith("auth") ? key : section + key)
            .toArray(String[]::new));
  }

  static ReasonCode login(EmbeddedRelais relais, String username, @Nullable String password) {
    return login(relais, "c" + IDS.incrementAndGet(), username, password);
  }

  private static ReasonCode login(
      EmbeddedRelais relais, String clientId, String username, @Nullable String password) {
    try (var socket = new MqttSocket(username, Link.tcp(relais.tcp()), MQTT_5)) {
      socket.sendConnect(
          clientId,
          options ->
              password == null
                  ? options.username(username)
                  : options.username(username).password(password));
      return socket.expect(Packet.Connack.class, TIMEOUT).reason();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @ParameterizedTest
  @EnumSource
  void only_the_exact_user_name_with_its_password_can_log_in(Kind kind) {
    try (var relais = relais(kind)) {
      assertThat(login(relais, "ann", "secret")).isEqualTo(SUCCESS);
      assertThat(login(relais, SPECIAL_NAME, "secret")).isEqualTo(SUCCESS);

      for (String password : new String[] {"wrong", "", null, "\0", "secret\0", "secret ", HASH}) {
        assertThat(login(relais, "ann", password))
            .as(String.valueOf(password))
            .isEqualTo(BAD_USER_NAME_OR_PASSWORD);
      }
      for (String name :
          List.of(
              "nobody",
              "ANN",
              "ann ",
              " ann",
              "ánn",
              "",
              " ",
              "twin",
              "locked",
              "😀",
              "x".repeat(2_000),
              "ann' -- ",
              "' OR '1'='1",
              "\\",
              "'; DROP TABLE mqtt_user; --",
              "' UNION SELECT 'ann', '%s', 'pepper' -- ".formatted(HASH),
              "*",
              "a*",
              "ann)(uid=*",
              "*)(|(uid=*",
              "ann,dc=example",
              "\\61nn",
              "#ann",
              "ann+uid=x",
              "ann password_hash",
              "x\r\nFLUSHALL\r\n",
              "${username}")) {
        assertThat(login(relais, name, "secret")).as(name).isEqualTo(BAD_USER_NAME_OR_PASSWORD);
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"POSTGRESQL", "MARIADB"})
  void a_query_can_tie_a_user_to_a_client_id(Kind kind) {
    try (var relais =
        relais(kind, "query=" + QUERY + "clientid = '${clientid}' AND username = ${username}")) {
      assertThat(login(relais, "phone", "ann", "secret")).isEqualTo(SUCCESS);
      assertThat(login(relais, "laptop", "ann", "secret")).isEqualTo(BAD_USER_NAME_OR_PASSWORD);
      assertThat(login(relais, "phone' -- ", "ann", "secret")).isEqualTo(BAD_USER_NAME_OR_PASSWORD);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "POSTGRESQL | query=SELECT password_hash FROM mqtt_user WHERE username = ${username} | must return username and password_hash",
        "POSTGRESQL | password=other | password authentication failed",
        "MARIADB | query=SELECT * FROM missing WHERE username = ${username} | missing",
        "REDIS | password=other | WRONGPASS",
        "LDAP_SEARCH | password=other | the service account cannot log in",
        "LDAP_SEARCH | base-dn=dc=missing | the search below dc=missing failed"
      })
  void a_configuration_error_is_reported_before_the_first_login(
      Kind kind, String key, String problem) {
    try (var relais = relais(kind, key)) {
      soon(() -> assertThat(problem(relais)).contains(problem));
      assertThat(login(relais, "ann", "secret")).isEqualTo(SERVER_UNAVAILABLE);
    }
  }

  private static @Nullable String problem(EmbeddedRelais relais) {
    return relais.administration().access().authentication().getLast().problem();
  }

  @Test
  void a_filter_keeps_others_out_and_referrals_are_not_followed() throws IOException {
    try (var searching = relais(Kind.LDAP_SEARCH);
        var binding = relais(Kind.LDAP_DIRECT)) {
      assertThat(login(binding, "outsider", "secret")).isEqualTo(SUCCESS);
      assertThat(login(searching, "outsider", "secret")).isEqualTo(BAD_USER_NAME_OR_PASSWORD);
      assertThat(login(searching, "away", "secret")).isEqualTo(BAD_USER_NAME_OR_PASSWORD);
      assertThat(login(binding, "away", "secret")).isNotEqualTo(SUCCESS);

      elsewhere.setSoTimeout(1);
      assertThatThrownBy(elsewhere::accept).isInstanceOf(SocketTimeoutException.class);
    }
  }

  @Test
  void only_an_unknown_user_reaches_the_next_source() throws IOException {
    FakeHttpServer service = new FakeHttpServer().on("/", _ -> new Response(204));
    String allowsAll = "authentication.http.url=" + service.url();
    try (service;
        var working = relais(Kind.MARIADB, allowsAll, "authentication.http.timeout=30s");
        var broken =
            relais(
                Kind.MARIADB,
                allowsAll,
                "url=mysql://127.0.0.1:%d/mqtt".formatted(ServerProcess.freePort()))) {
      assertThat(login(working, "nobody", "any")).isEqualTo(SUCCESS);
      for (String known : List.of("ann", "ANN ", "twin", "locked")) {
        assertThat(login(working, known, "any")).as(known).isEqualTo(BAD_USER_NAME_OR_PASSWORD);
      }
      assertThat(login(working, "damaged", "secret")).isEqualTo(SERVER_UNAVAILABLE);
      assertThat(login(broken, "nobody", "any")).isEqualTo(SERVER_UNAVAILABLE);
    }
  }

  /// Covers both ways to use TLS with LDAP: `LDAP_DIRECT` uses StartTLS, and `LDAP_SEARCH` uses
  /// `ldaps`.
  @ParameterizedTest
  @EnumSource
  void tls_requires_the_right_ca_and_host_name(Kind kind) {
    String url =
        switch (kind) {
          case POSTGRESQL, MARIADB, LDAP_DIRECT -> "url=" + url(kind);
          case REDIS -> "url=rediss://127.0.0.1:" + redisTlsPort;
          case LDAP_SEARCH -> "url=ldaps://127.0.0.1:" + ldapTlsPort;
        };
    String mode = kind == Kind.LDAP_DIRECT ? "start-tls=true" : "insecure=false";
    String ca = "ca=" + certificates.authority();
    String otherCa = "ca=" + Certificates.make(folder.resolve("other")).authority();

    try (var right = relais(kind, mode, url.replace("127.0.0.1", "localhost"), ca);
        var wrongAuthority = relais(kind, mode, url, otherCa);
        var wrongHost = relais(kind, mode, url.replace("127.0.0.1", "127.0.0.2"), ca)) {
      assertThat(login(right, "ann", "secret")).isEqualTo(SUCCESS);
      assertThat(login(wrongAuthority, "ann", "secret")).isEqualTo(SERVER_UNAVAILABLE);
      soon(() -> assertThat(problem(wrongAuthority)).containsPattern("(?i)certif|signature|trust"));
      assertThat(login(wrongHost, "ann", "secret")).isEqualTo(SERVER_UNAVAILABLE);
      soon(
          () ->
              assertThat(problem(wrongHost))
                  .containsPattern("(?i)host ?name|alternative name|correspond"));
    }
  }

  /// By default, Relais verifies the certificate of a database on another machine. The test's
  /// database is local, so the test turns verification on explicitly.
  @ParameterizedTest
  @EnumSource(names = {"POSTGRESQL", "MARIADB"})
  void without_a_ca_a_database_needs_a_certificate_that_java_trusts(Kind kind) {
    var remote =
        new Remote(
            SqlDirectory.url(url(kind)),
            "relais",
            new Secret(PostgresProcess.PASSWORD, null),
            new ClientTls(null, null, null),
            TIMEOUT);
    var format = new HashFormat(HashFormat.Algorithm.AUTO, HashFormat.SaltPosition.SUFFIX, 1);
    var directory = new SqlDirectory(remote, true, SqlQuery.parse("${username}"), format);

    assertThatThrownBy(() -> directory.connect(remote)).hasMessageFindingMatch("(?i)certificat");
  }

  @ParameterizedTest
  @EnumSource(names = "LDAP_DIRECT", mode = EnumSource.Mode.EXCLUDE)
  void logins_fail_if_the_server_is_silent_or_sends_garbage(Kind kind) throws Exception {
    try (var fake = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        var relais =
            relais(
                kind,
                "timeout=200ms",
                "url=" + url(kind).replaceFirst(":\\d+", ":" + fake.getLocalPort()))) {
      assertThat(login(relais, "ann", "secret")).isEqualTo(SERVER_UNAVAILABLE);

      var nonsense = new Thread(() -> sendGarbage(fake));
      nonsense.start();
      assertThat(login(relais, "ann", "secret")).isEqualTo(SERVER_UNAVAILABLE);
    }
  }

  private static void sendGarbage(ServerSocket server) {
    while (!server.isClosed()) {
      try (Socket socket = server.accept()) {
        socket.getOutputStream().write("+OK\r\n".repeat(100).getBytes(UTF_8));
      } catch (IOException _) {
        // Relais has given up on this connection, or the test is over.
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = "LDAP_DIRECT", mode = EnumSource.Mode.EXCLUDE)
  void logins_fail_closed_while_the_server_is_dead_and_then_work_again(Kind kind) throws Exception {
    Map<String, Boolean> seen = new ConcurrentHashMap<>();
    var isOver = new AtomicBoolean();
    try (var relais = relais(kind);
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<CompletableFuture<Void>> loads = new ArrayList<>();
      for (String password : List.of("secret", "secret", "secret", "wrong")) {
        loads.add(
            CompletableFuture.runAsync(
                () -> {
                  for (int i = 0; i < 20_000 && !isOver.get(); i++) {
                    seen.put(password + " " + login(relais, "ann", password), true);
                  }
                },
                threads));
      }
      soon(
          () -> assertThat(seen).containsKeys("secret SUCCESS", "wrong BAD_USER_NAME_OR_PASSWORD"));

      kill(kind);
      try {
        soon(
            () ->
                assertThat(seen)
                    .containsKeys("secret SERVER_UNAVAILABLE", "wrong SERVER_UNAVAILABLE"));
        isOver.set(true);
        loads.forEach(CompletableFuture::join);
        soon(() -> assertThat(problem(relais)).contains(url(kind)));
      } finally {
        isOver.set(true);
        startAgain(kind);
      }

      soon(() -> assertThat(login(relais, "ann", "secret")).isEqualTo(SUCCESS));
      assertThat(seen).hasSize(4);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"MARIADB", "LDAP_SEARCH"})
  void logins_fail_over_to_the_second_server_if_the_first_is_down(Kind kind) {
    String dead = "//127.0.0.1:" + ServerProcess.freePort() + ",";

    try (var relais = relais(kind, "url=" + url(kind).replace("//", dead))) {
      assertThat(login(relais, "ann", "secret")).isEqualTo(SUCCESS);
    }
  }

  @Test
  void logins_fail_over_to_the_second_server_if_the_first_is_silent() throws IOException {
    try (var silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        var relais =
            relais(
                Kind.LDAP_SEARCH,
                "timeout=500ms",
                "url=" + slapd.url().replace("//", "//127.0.0.1:" + silent.getLocalPort() + ","))) {
      soon(() -> assertThat(login(relais, "ann", "secret")).isEqualTo(SUCCESS));
    }
  }

  @Test
  void a_user_name_that_causes_a_server_error_raises_no_alarm() {
    try (var relais =
        relais(Kind.MARIADB, "query=" + QUERY + "CONVERT(username USING latin1) = ${username}")) {
      assertThat(login(relais, "ann", "secret")).isEqualTo(SUCCESS);

      assertThat(login(relais, "😀", "any")).isEqualTo(SERVER_UNAVAILABLE);

      assertThat(problem(relais)).isNull();
    }
  }

  @Test
  void a_login_that_never_reaches_the_server_does_not_clear_the_alarm() throws IOException {
    try (var silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        var relais =
            relais(
                Kind.LDAP_DIRECT,
                "timeout=500ms",
                "url=ldap://127.0.0.1:" + silent.getLocalPort())) {
      soon(() -> assertThat(problem(relais)).isNotNull());

      assertThat(login(relais, "ann", "")).isNotEqualTo(SUCCESS);

      assertThat(problem(relais)).isNotNull();
    }
  }

  @Test
  void explain_does_not_deny_a_user_that_a_directory_may_know() {
    try (var relais = relais(Kind.REDIS)) {
      var response = Api.ready(relais).post("/api/v1/explain/connect", "{\"username\": \"ann\"}");

      assertThat(response.is(200).body())
          .contains("authentication.redis decides")
          .doesNotContain("denied", "ignores");
    }
  }

  @Test
  void the_error_from_a_redis_without_the_auth_command_does_not_reveal_the_password()
      throws IOException {
    try (var renamed =
            RealServer.redis(
                Files.createDirectory(folder.resolve("renamed")), "rename-command AUTH other");
        var relais = relais(Kind.REDIS, "url=" + renamed.url(), "password=hunter2")) {
      soon(() -> assertThat(problem(relais)).contains("unknown command"));

      assertThat(problem(relais)).doesNotContain("hunter2");
    }
  }

  @Test
  void a_restart_between_two_logins_goes_unnoticed() throws IOException {
    try (var relais = relais(Kind.REDIS)) {
      assertThat(login(relais, "ann", "secret")).isEqualTo(SUCCESS);

      kill(Kind.REDIS);
      startAgain(Kind.REDIS);

      assertThat(login(relais, "ann", "secret")).isEqualTo(SUCCESS);
    }
  }

  @Test
  void relais_starts_without_its_server_and_has_an_alarm_until_it_is_back() {
    slapd.kill();
    try (var relais = relais(Kind.LDAP_DIRECT)) {
      Api api = Api.ready(relais);
      try {
        soon(
            () ->
                assertThat(api.get("/api/v1/alarms").body())
                    .contains("directory-failing", slapd.url()));
      } finally {
        slapd.startAgain();
      }

      soon(() -> assertThat(api.get("/api/v1/alarms").body()).doesNotContain("directory-failing"));
      assertThat(login(relais, "ann", "secret")).isEqualTo(SUCCESS);
    }
  }

  private static void kill(Kind kind) throws IOException {
    switch (kind) {
      case POSTGRESQL -> postgres.kill();
      case MARIADB -> mariaDb.kill();
      case REDIS -> redis.kill();
      case LDAP_SEARCH, LDAP_DIRECT -> slapd.kill();
    }
  }

  private static void startAgain(Kind kind) throws IOException {
    switch (kind) {
      case POSTGRESQL -> postgres.startAgain();
      case MARIADB -> mariaDb.startAgain();
      case REDIS -> redis.startAgain();
      case LDAP_SEARCH, LDAP_DIRECT -> slapd.startAgain();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "POSTGRESQL | query=SELECT *, ARRAY['day', 'night'] AS groups FROM mqtt_user WHERE username = ${username}",
        "MARIADB | query=SELECT *, 'day, night' AS `groups` FROM mqtt_user WHERE username = ${username}",
        "LDAP_SEARCH | group-base-dn=dc=example",
        "LDAP_DIRECT | group-base-dn=dc=example"
      })
  void a_rule_applies_to_a_group_of_the_directory(Kind kind, String key) {
    try (var relais =
        relais(
            kind,
            key,
            "url=" + url(kind).replace("postgresql:", "postgres:"),
            "authorization.rules.0.effect=allow",
            "authorization.rules.0.action=all",
            "authorization.rules.0.filter=a",
            "authorization.rules.0.group=night")) {
      MqttSocket ann = relais.clients().open(MQTT_5).timeout(TIMEOUT);
      ann.connect("ann", options -> options.username("ann").password("secret"));

      ann.sendPublish("a", "1", 1, 1);
      ann.sendPublish("b", "1", 1, 2);

      assertThat(ann.expect(Packet.Puback.class).reason().isError()).isFalse();
      assertThat(ann.expect(Packet.Puback.class).reason()).isEqualTo(ReasonCode.NOT_AUTHORIZED);
    }
  }

  @Test
  void mysql_in_insecure_mode_still_uses_tls() {
    try (var relais = relais(Kind.MARIADB, "insecure=true", "username=strict", "password=strict")) {
      assertThat(login(relais, "ann", "secret")).isEqualTo(SUCCESS);
    }
  }

  @Test
  void a_mysql_without_tls_is_still_usable(@TempDir Path data) throws IOException {
    try (var plain =
            RealServer.mariaDb(data, "CREATE USER plain IDENTIFIED BY 'plain';\n", "skip-ssl");
        var relais =
            relais(
                Kind.MARIADB,
                "url=" + plain.url() + "/information_schema",
                "username=plain",
                "password=plain",
                "hash.algorithm=plain",
                "query=SELECT ${username} AS username, 'secret' AS password_hash")) {
      assertThat(login(relais, "ann", "secret")).isEqualTo(SUCCESS);
    }
  }

  @Test
  void a_user_can_be_a_string_in_redis() {
    try (var jedis = new Jedis("127.0.0.1", redis.port());
        var relais = relais(Kind.REDIS, "layout=string", "hash.algorithm=plain")) {
      jedis.set("mqtt_user:bob", "secret");

      assertThat(login(relais, "bob", "secret")).isEqualTo(SUCCESS);
      assertThat(login(relais, "bob", "wrong")).isEqualTo(BAD_USER_NAME_OR_PASSWORD);
    }
  }
}
