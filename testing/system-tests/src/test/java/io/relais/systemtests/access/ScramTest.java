package io.relais.systemtests.access;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.protocol.ReasonCode.BAD_AUTHENTICATION_METHOD;
import static io.relais.protocol.ReasonCode.BAD_USER_NAME_OR_PASSWORD;
import static io.relais.protocol.ReasonCode.BANNED;
import static io.relais.protocol.ReasonCode.CONNECTION_RATE_EXCEEDED;
import static io.relais.protocol.ReasonCode.CONTINUE_AUTHENTICATION;
import static io.relais.protocol.ReasonCode.NOT_AUTHORIZED;
import static io.relais.protocol.ReasonCode.REAUTHENTICATE;
import static io.relais.protocol.ReasonCode.SUCCESS;
import static io.relais.systemtests.api.Api.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.ongres.scram.client.ScramClient;
import com.ongres.scram.common.exception.ScramException;
import io.relais.broker.access.Passwords;
import io.relais.broker.count.Counter;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.server.store.StoreFiles;
import io.relais.storage.Command;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.clients.Certificates;
import io.relais.systemtests.cluster.MemoryCluster;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.RelaisProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Tests logins with SCRAM-SHA-256, using the SCRAM client of the PostgreSQL driver.
class ScramTest {
  private static final String METHOD = "SCRAM-SHA-256";
  private static final String USERS = "/api/v1/users";
  private static final String PASSWORD = "the right one";
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /// A verifier that PostgreSQL generated for the password `from postgres`.
  private static final String POSTGRES_VERIFIER =
      "SCRAM-SHA-256$4096:aCSu4p8ptCKPuFrEiX5DHw==$5Pckc16xGfD1Y988684iDYs5NfB7zqKqycjRp27SbI4=:EHYDpnwLUPFYPgqo4Imsw6xNWWdXsZ8gErMg8T7cF9A=";

  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();

  @TempDir private Path folder;

  /// The client side of one SCRAM exchange.
  private record Login(MqttSocket socket, ScramClient scram) {
    static Login of(MqttSocket socket, String username, String password) {
      return new Login(
          socket.timeout(TIMEOUT),
          ScramClient.builder()
              .advertisedMechanisms(List.of(METHOD))
              .username(username)
              .password(password.toCharArray())
              .build());
    }

    Login connect(UnaryOperator<Connecting> customizer) {
      byte[] first = scram.clientFirstMessage().toString().getBytes(UTF_8);
      socket.sendConnect(
          UUID.randomUUID().toString(),
          options ->
              customizer
                  .apply(options)
                  .property(Property.AUTHENTICATION_METHOD, METHOD)
                  .property(Property.AUTHENTICATION_DATA, first));
      return this;
    }

    Login again() {
      send(REAUTHENTICATE, scram.clientFirstMessage());
      return this;
    }

    /// Answers the challenge.
    MqttSocket prove() throws ScramException {
      scram.serverFirstMessage(data(socket.expect(Packet.Auth.class).properties()));
      send(CONTINUE_AUTHENTICATION, scram.clientFinalMessage());
      return socket;
    }

    /// Completes the login and verifies the server's signature.
    MqttSocket accepted() throws ScramException {
      Packet.Connack connack = prove().expect(Packet.Connack.class);
      assertThat(connack.reason()).isEqualTo(SUCCESS);
      scram.serverFinalMessage(data(connack.properties()));
      return socket;
    }

    void acceptedAgain() throws ScramException {
      Packet.Auth done = prove().expect(Packet.Auth.class);
      assertThat(done.reason()).isEqualTo(SUCCESS);
      scram.serverFinalMessage(data(done.properties()));
    }

    ReasonCode refusal() throws ScramException {
      return prove().expect(Packet.Connack.class).reason();
    }

    private void send(ReasonCode reason, Object message) {
      socket.send(
          new Packet.Auth(
              reason,
              Properties.builder()
                  .add(Property.AUTHENTICATION_METHOD, METHOD)
                  .add(Property.AUTHENTICATION_DATA, message.toString().getBytes(UTF_8))
                  .build()));
    }
  }

  private static String data(Properties properties) {
    return new String(requireNonNull(properties.binary(Property.AUTHENTICATION_DATA)), UTF_8);
  }

  private static Login login(EmbeddedRelais node, String username, String password) {
    return Login.of(node.clients().open(MQTT_5), username, password).connect(options -> options);
  }

  private Login login(String username, UnaryOperator<Connecting> customizer) {
    return Login.of(relais.clients().open(MQTT_5), username, PASSWORD).connect(customizer);
  }

  private static void add(EmbeddedRelais node, String username) {
    node.administration()
        .submit(new Command.PutUser(username, Passwords.hash(PASSWORD, true)))
        .join();
  }

  private ReasonCode withPassword(String username, String password) {
    MqttSocket socket = relais.clients().open(MQTT_5).timeout(TIMEOUT);
    socket.sendConnect("plain", options -> options.username(username).password(password));
    return socket.expect(Packet.Connack.class).reason();
  }

  private static String saltOf(EmbeddedRelais node, String username) {
    String challenge =
        data(login(node, username, "x").socket.expect(Packet.Auth.class).properties());
    assertThat(challenge).matches("r=[^,]+,s=.{22}==,i=4096");
    return challenge.split(",", -1)[1];
  }

  @Test
  void only_users_that_the_operator_chose_have_a_verifier() throws Exception {
    Api api = relais.closing(Api.ready(relais));
    String password = "'password': '" + PASSWORD + "'";
    api.post(USERS, json("{'username': 'a,n=2Cé', 'scram': true, " + password + "}")).is(201);
    api.post(USERS, json("{'username': 'bob', " + password + "}")).is(201);

    login(relais, "a,n=2Cé", PASSWORD).accepted();
    assertThat(withPassword("a,n=2Cé", PASSWORD)).isEqualTo(SUCCESS);
    assertThat(withPassword("a,n=2Cé", "wrong")).isEqualTo(BAD_USER_NAME_OR_PASSWORD);
    assertThat(login(relais, "bob", PASSWORD).refusal()).isEqualTo(BAD_USER_NAME_OR_PASSWORD);
    assertThat(api.get(USERS).get("items").findValuesAsString("scram"))
        .containsExactly("true", "false");

    api.put(USERS + "/bob", json("{'scram': true, 'groups': []}")).is(400);
    api.put(USERS + "/bob", json("{'scram': true, " + password + "}")).is(204);
    api.put(USERS + "/bob", json("{'password': 'another one'}")).is(204);
    login(relais, "bob", "another one").accepted();
    api.put(USERS + "/bob", json("{'scram': false, " + password + "}")).is(204);
    assertThat(login(relais, "bob", PASSWORD).refusal()).isEqualTo(BAD_USER_NAME_OR_PASSWORD);
    assertThat(api.get(USERS).body() + api.get("/api/v1/audit").is(200).body())
        .doesNotContain("4096:");
  }

  @Test
  void verifiers_come_from_imports_and_from_the_password_file() throws Exception {
    login(relais, "nobody", "yet").socket.expectRefused(BAD_AUTHENTICATION_METHOD);
    Path file = Files.writeString(folder.resolve("users"), "filed:" + POSTGRES_VERIFIER + "\n");
    relais.restart("authentication.password-file=" + file);
    Api api = relais.closing(Api.ready(relais));

    api.post(USERS + "/import?format=mosquitto", "pg:" + POSTGRES_VERIFIER).is(200);
    api.post(USERS + "/import?format=csv&scram=true", "username,password\ncsv," + PASSWORD).is(200);

    assertThat(withPassword("pg", "from postgres")).isEqualTo(SUCCESS);
    login(relais, "csv", PASSWORD).accepted();
    login(relais, "pg", "from postgres").accepted();
    MqttSocket filed = login(relais, "filed", "from postgres").accepted();
    Files.writeString(file, "");
    assertThat(filed.expectRefused(NOT_AUTHORIZED)).isNotNull();
  }

  @Test
  void rules_groups_bans_and_removal_apply_to_the_name_in_scram() throws Exception {
    List.of("ann", "bob", "root").forEach(name -> add(relais, name));
    Api api = relais.closing(Api.ready(relais));
    api.put(USERS + "/ann", json("{'groups': ['night']}")).is(204);
    api.put(
        "/api/v1/authorization/rules",
        json(
            "[{'effect': 'allow', 'action': 'connect', 'clientId': '%u'},"
                + " {'effect': 'allow', 'filter': 'night', 'group': 'night'},"
                + " {'effect': 'allow', 'filter': '#', 'username': 'root'}]"));

    assertThat(login("ann", options -> options.id("root").username("root")).refusal())
        .isEqualTo(NOT_AUTHORIZED);
    MqttSocket ann = login("ann", options -> options.id("ann").username("root")).accepted();
    Login.of(ann, "ann", PASSWORD).again().acceptedAgain();
    ann.subscribe("night", 1);
    assertThat(
            ann.suback(Properties.builder().build(), MqttSocket.subscription("other", 1)).reasons())
        .containsExactly(NOT_AUTHORIZED);

    api.post("/api/v1/bans", json("{'kind': 'user', 'value': 'bob'}")).is(201);
    assertThat(login("bob", options -> options.id("bob").username("ann")).refusal())
        .isEqualTo(BANNED);
    api.delete(USERS + "/ann").is(204);
    assertThat(ann.expectRefused(NOT_AUTHORIZED)).isNotNull();
  }

  @Test
  void wrong_password_limits_rate_limits_and_the_connect_timeout_apply_to_scram() throws Exception {
    relais.restart(
        "authentication.wrong-passwords=2",
        "limits.rates.user.connections=1",
        "listeners.0.connect-timeout=4s");
    List.of("ann", "bob").forEach(name -> add(relais, name));
    MqttSocket silent = login(relais, "ann", PASSWORD).socket;
    silent.expect(Packet.Auth.class);

    for (String name : List.of("ann", "unknown")) {
      assertThat(withPassword(name, "one")).isEqualTo(BAD_USER_NAME_OR_PASSWORD);
      assertThat(login(relais, name, "two").refusal()).isEqualTo(BAD_USER_NAME_OR_PASSWORD);
      assertThat(login(relais, name, PASSWORD).refusal()).isEqualTo(CONNECTION_RATE_EXCEEDED);
      assertThat(withPassword(name, PASSWORD)).isEqualTo(CONNECTION_RATE_EXCEEDED);
    }
    assertThat(relais.count(Counter.LOGINS_GUESSING)).isEqualTo(4);
    await().until(() -> login(relais, "bob", PASSWORD).refusal() == CONNECTION_RATE_EXCEEDED);
    assertThat(relais.count(Counter.RATE_LIMITED_CONNECTS)).isEqualTo(1);
    silent.expectClosed();
  }

  @Test
  void authenticating_again_needs_the_same_user_and_its_current_password() throws Exception {
    List.of("ann", "bob").forEach(name -> add(relais, name));
    MqttSocket earlier = login(relais, "ann", PASSWORD).accepted();

    relais
        .administration()
        .submit(new Command.ChangeUser("ann", null, Passwords.hash("new", true), null))
        .join();

    earlier.expectRefused(NOT_AUTHORIZED);
    MqttSocket stale = login(relais, "ann", "new").accepted();
    MqttSocket current = login(relais, "ann", "new").accepted();
    MqttSocket switching = login(relais, "ann", "new").accepted();
    assertThat(Login.of(stale, "ann", PASSWORD).again().prove().expectRefused(NOT_AUTHORIZED))
        .isNotNull();
    assertThat(Login.of(switching, "bob", PASSWORD).again().socket.expectRefused(NOT_AUTHORIZED))
        .isNotNull();
    Login.of(current, "ann", "new").again().acceptedAgain();
    current.publish("still/here", "yes", 1);
  }

  @Test
  void all_nodes_accept_the_user_and_return_the_same_fake_salts() throws Exception {
    try (var cluster = new MemoryCluster(1)) {
      add(cluster.node(0), "ann");
      List<String> salts = new ArrayList<>();

      for (int i = 0; i < 3; i++) {
        EmbeddedRelais node = cluster.node(i);
        await().until(() -> !node.administration().store().users().isEmpty());
        salts.add(saltOf(node, "unknown"));
        login(node, "ann", PASSWORD).accepted();
      }

      assertThat(salts).containsOnly(salts.getFirst());
      assertThat(saltOf(cluster.node(0), "other")).isNotIn(salts);
      add(relais, "ann");
      assertThat(saltOf(relais, "unknown")).as("of another installation").isNotIn(salts);
    }
  }

  @Test
  void verifiers_and_fake_salts_survive_a_restart_and_an_export() throws Exception {
    Path data = folder.resolve("data");
    String salt;
    try (var node = EmbeddedRelais.start("store=disk", "data=" + data)) {
      add(node, "ann");
      salt = saltOf(node, "unknown");
    }

    Path export = folder.resolve("export");
    try (var to = Files.newBufferedWriter(export)) {
      StoreFiles.export(data, to, "test");
    }
    try (var lines = Files.newBufferedReader(export)) {
      StoreFiles.importLines(folder.resolve("copy"), lines, "export");
    }

    for (Path directory : List.of(data, folder.resolve("copy"))) {
      try (var node = EmbeddedRelais.start("store=disk", "data=" + directory)) {
        assertThat(saltOf(node, "unknown")).isEqualTo(salt);
        login(node, "ann", PASSWORD).accepted();
      }
    }
  }

  @Test
  @Tag("tools")
  void the_cli_adds_a_user_and_publishes_as_that_user() throws Exception {
    Api.ready(relais).close();
    MqttSocket watcher = relais.clients().connected(MQTT_5).subscribe("t", 1);

    run(0, "ctl users add ann");
    run(0, "ctl users password ann --scram");
    run(0, "pub --scram -u ann -t t -m hello -q 1 -h 127.0.0.1 -p " + relais.tcp().getPort());

    assertThat(MqttSocket.text(watcher.receive())).isEqualTo("hello");
  }

  @Test
  @Tag("tools")
  void a_certificate_that_gives_the_user_name_allows_no_other_user() throws Exception {
    // the client reuses the server's certificate
    Certificates certificates = Certificates.make(folder);
    relais.restart(
        "listeners.0.transport=tls",
        "listeners.0.tls.certificate=" + certificates.certificate(),
        "listeners.0.tls.key=" + certificates.key(),
        "listeners.0.tls.ca=" + certificates.authority(),
        "listeners.0.tls.client-certificate=required",
        "listeners.0.tls.username-from=cn");
    for (String name : List.of("localhost", "ann")) {
      String verifier = Passwords.hash(Api.PASSWORD, true);
      relais.administration().submit(new Command.PutUser(name, verifier)).join();
    }
    String pub =
        "pub --scram -t t -n -h 127.0.0.1 -p %d --cafile %s --cert %s --key %s -u "
            .formatted(
                relais.listener(0).getPort(),
                certificates.authority(),
                certificates.certificate(),
                certificates.key());

    run(0, pub + "localhost");
    run(0x86, pub + "ann");
  }

  /// Runs a `relais` command and checks its exit code. A user that the command creates or changes
  /// gets the same password as the administrator.
  private void run(int exitCode, String arguments) throws Exception {
    Path output = folder.resolve("output");
    var builder =
        new ProcessBuilder(RelaisProcess.command(List.of(), arguments.split(" ")))
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.environment().put("RELAIS_URL", "http://127.0.0.1:" + relais.api().getPort());
    builder.environment().put("RELAIS_PASSWORD", Api.PASSWORD);
    builder.environment().put("RELAIS_NEW_PASSWORD", Api.PASSWORD);
    Process process = builder.start();
    try {
      assertThat(process.waitFor(60, TimeUnit.SECONDS)).as("ends within a minute").isTrue();
      assertThat(process.exitValue()).as(Files.readString(output)).isEqualTo(exitCode);
    } finally {
      process.destroyForcibly();
    }
  }
}
