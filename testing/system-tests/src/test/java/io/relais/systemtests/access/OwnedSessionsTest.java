package io.relais.systemtests.access;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.protocol.ReasonCode.NOT_AUTHORIZED;
import static io.relais.protocol.ReasonCode.SESSION_TAKEN_OVER;
import static io.relais.protocol.ReasonCode.SUCCESS;
import static io.relais.systemtests.api.Api.json;
import static io.relais.testkit.MqttSocket.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.broker.access.Passwords;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.ProtocolVersion;
import io.relais.runtime.FakeHttpServer;
import io.relais.runtime.FakeHttpServer.Response;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Clients;
import io.relais.testkit.Connecting;
import io.relais.testkit.EachVersion;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.List;
import java.util.function.UnaryOperator;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that a persistent session belongs to the user who logged in. The HTTP service accepts
/// every login that is not in the password file or the store.
class OwnedSessionsTest {
  private static final String PASSWORD = "a long password";
  private static final String SECRET = "a secret of more than thirty-two bytes";
  private static final UnaryOperator<Connecting> CLEAN = UnaryOperator.identity();

  @TempDir private static Path folder;
  private static FakeHttpServer service;
  private static EmbeddedRelais relais;
  private static Api api;

  private Clients clients;
  private String id;
  private String topic;

  private static Connecting resume(Connecting options) {
    return options.persistent().resuming();
  }

  @BeforeEach
  void chooseNames() {
    clients = new Clients(relais);
    id = clients.id();
    topic = clients.topic();
  }

  @BeforeAll
  static void start() throws IOException {
    service = new FakeHttpServer().on("/login", _ -> new Response(204));
    relais =
        EmbeddedRelais.start(
            "authentication.password-file=" + Files.writeString(folder.resolve("users"), ""),
            "authentication.jwt.hmac-secret-file=" + Files.writeString(folder.resolve("k"), SECRET),
            "authentication.jwt.client-id-claim=ids",
            "authentication.http.url=" + service.url() + "/login");
    api = Api.ready(relais);
  }

  @AfterAll
  static void stop() {
    api.close();
    relais.close();
    service.close();
  }

  @AfterEach
  void end() {
    clients.close();
  }

  private static UnaryOperator<Connecting> as(String username, UnaryOperator<Connecting> options) {
    return c -> options.apply(c).username(username).password(PASSWORD);
  }

  private MqttSocket connect(String clientId, UnaryOperator<Connecting> options) {
    MqttSocket socket = clients.open(MQTT_5);
    socket.connect(clientId, options);
    return socket;
  }

  private void assertRefused(String clientId, UnaryOperator<Connecting> options) {
    assertThat(clients.open(MQTT_5).sendConnect(clientId, options).expectRefused(NOT_AUTHORIZED))
        .isEqualTo(NOT_AUTHORIZED);
  }

  private void queueCommand(String clientId, UnaryOperator<Connecting> options) {
    connect(clientId, options).subscribe(topic, 1).disconnect();
    clients.connected(MQTT_5).publish(topic, "command", 1);
  }

  private void assertGetsCommand(String clientId, UnaryOperator<Connecting> options) {
    assertThat(text(connect(clientId, options).receive())).isEqualTo("command");
  }

  private static @Nullable String ownerOf(String clientId) {
    return api.get("/api/v1/sessions?filter=" + clientId)
        .get("items")
        .get(0)
        .get("owner")
        .stringValue(null);
  }

  @EachVersion
  void others_can_neither_take_nor_delete_an_offline_session(ProtocolVersion version) {
    queueCommand(id, as("ann", OwnedSessionsTest::resume));

    for (UnaryOperator<Connecting> other :
        List.of(
            as("bob", OwnedSessionsTest::resume),
            as("bob", CLEAN),
            OwnedSessionsTest::resume,
            CLEAN)) {
      assertThat(clients.open(version).sendConnect(id, other).expectRefused(NOT_AUTHORIZED))
          .isEqualTo(NOT_AUTHORIZED);
    }

    assertGetsCommand(id, as("ann", OwnedSessionsTest::resume));
  }

  @Test
  void the_owner_stays_connected_and_its_will_is_not_published() {
    MqttSocket watcher = clients.connected(MQTT_5).subscribe(topic, 1);
    MqttSocket owner = connect(id, as("ann", c -> c.persistent().will(topic, "will", 1, false)));

    assertRefused(id, as("bob", OwnedSessionsTest::resume));
    assertRefused(id, as("bob", CLEAN));
    assertRefused(id, CLEAN);

    owner.publish(topic, "alive", 1);
    assertThat(text(watcher.receive())).isEqualTo("alive");
  }

  @Test
  void operators_see_why_the_login_was_refused() {
    queueCommand(id, as("ann", OwnedSessionsTest::resume));

    assertRefused(id, as("bob", OwnedSessionsTest::resume));

    assertThat(ownerOf(id)).isEqualTo("ann");
    assertThat(api.get("/api/v1/devices/" + id).get("refusedLogin").get("detail").asString())
        .contains("belongs to another user", "relais ctl sessions release");
    String explain = "/api/v1/explain/connect";
    assertThat(api.post(explain, json("{'clientId':'%s','username':'bob'}").formatted(id)).body())
        .contains("\"denied\"", "belongs to the user 'ann'");
    assertThat(api.post(explain, json("{'clientId':'%s','username':'ann'}").formatted(id)).body())
        .doesNotContain("\"denied\"");
  }

  @Test
  void a_session_without_an_owner_gets_one_at_the_next_login() {
    queueCommand(id, OwnedSessionsTest::resume);
    assertThat(ownerOf(id)).isNull();

    assertGetsCommand(id, as("ann", OwnedSessionsTest::resume));

    assertRefused(id, OwnedSessionsTest::resume);
  }

  @Test
  void only_a_clean_login_displaces_the_clean_client_of_another_user() {
    MqttSocket device = connect(id, as("ann", CLEAN));

    assertRefused(id, as("bob", OwnedSessionsTest::resume));
    device.publish(topic, "alive", 1);

    connect(id, as("bob", CLEAN));
    device.expectRefused(SESSION_TAKEN_OVER);
  }

  @EachVersion
  void a_persistent_login_does_not_displace_a_nameless_client(ProtocolVersion version) {
    List<UnaryOperator<Connecting>> devices =
        List.of(
            CLEAN,
            OwnedSessionsTest::resume,
            c -> c.username("token"),
            c -> resume(c).username("token"));
    for (UnaryOperator<Connecting> options : devices) {
      String clientId = clients.id();
      MqttSocket device = connect(clientId, options);

      MqttSocket other =
          clients.open(version).sendConnect(clientId, as("bob", OwnedSessionsTest::resume));

      assertThat(other.expectRefused(NOT_AUTHORIZED)).isEqualTo(NOT_AUTHORIZED);
      device.publish(topic, "alive", 1);
      connect(clientId, options);
      device.expectRefused(SESSION_TAKEN_OVER);
    }
  }

  @Test
  void a_client_id_that_is_bound_to_a_user_displaces_an_anonymous_client() throws Exception {
    MqttSocket first = connect("hal:1", OwnedSessionsTest::resume);
    MqttSocket second = connect("ivy-1", OwnedSessionsTest::resume);
    String prefix = token("{\"sub\":\"ivy\",\"exp\":4000000000,\"ids\":\"%u*\"}");
    String rules = "/api/v1/authorization/rules";

    connect("ivy-1", c -> resume(c).username("x").password(prefix));
    second.expectRefused(SESSION_TAKEN_OVER);
    try {
      api.put(
              rules,
              json(
                  "[{'effect':'allow','action':'connect','clientId':'%u*'},{'effect':'allow','action':'connect'}]"))
          .is(204);

      connect("hal:1", as("hal", OwnedSessionsTest::resume));

      first.expectRefused(SESSION_TAKEN_OVER);
    } finally {
      api.put(rules, "[]").is(204);
    }
  }

  @Test
  void a_client_that_has_just_left_does_not_hold_its_client_id() {
    for (int round = 0; round < 30; round++) {
      String clientId = id + round;
      MqttSocket first = connect(clientId, as("ann", c -> c.will(topic, "will", 1, false)));
      MqttSocket second = clients.open(MQTT_5);

      first.send(new Packet.Disconnect(SUCCESS, Properties.NONE));

      second.connect(clientId, as("bob", OwnedSessionsTest::resume));
    }
  }

  @Test
  void an_operator_releases_one_session_or_all_of_a_user() {
    queueCommand(id + "a", as("cy", OwnedSessionsTest::resume));
    connect(id + "b", as("cy", OwnedSessionsTest::resume)).disconnect();
    connect(id + "c", as("cy", OwnedSessionsTest::resume)).disconnect();

    api.delete("/api/v1/sessions/" + id + "a/owner").is(204);
    assertGetsCommand(id + "a", as("bob", OwnedSessionsTest::resume));
    assertRefused(id + "b", as("bob", OwnedSessionsTest::resume));
    Api.Answer all = api.post("/api/v1/sessions/release", json("{'owner':'cy'}")).is(200);

    assertThat(all.get("sessions").asInt()).isEqualTo(2);
    assertThat(
            clients
                .open(MQTT_5)
                .connect(id + "b", as("bob", OwnedSessionsTest::resume))
                .sessionPresent())
        .isTrue();
    api.delete("/api/v1/sessions/nobody/owner").is(404);
  }

  @Test
  void removing_a_stored_user_releases_the_session() {
    api.post("/api/v1/users", json("{'username':'dee','password':'%s'}").formatted(PASSWORD))
        .is(201);
    queueCommand(id, as("dee", OwnedSessionsTest::resume));

    api.delete("/api/v1/users/dee").is(204);

    assertGetsCommand(id, as("bob", OwnedSessionsTest::resume));
  }

  @Test
  void removing_a_user_from_the_password_file_releases_the_session() throws IOException {
    String hash = Passwords.hash(PASSWORD);
    Files.writeString(folder.resolve("users"), "eve:%s\nfay:%s\n".formatted(hash, hash));
    await().until(() -> api.get("/api/v1/users").body().contains("fay"));
    queueCommand(id + "e", as("eve", OwnedSessionsTest::resume));
    connect(id + "f", as("fay", OwnedSessionsTest::resume)).disconnect();

    Files.writeString(folder.resolve("users"), "fay:%s\n".formatted(hash));

    await().until(() -> ownerOf(id + "e") == null);
    assertGetsCommand(id + "e", as("bob", OwnedSessionsTest::resume));
    assertThat(ownerOf(id + "f")).isEqualTo("fay");
  }

  @Test
  void a_connect_rule_that_binds_the_client_id_overrides_the_owner() {
    MqttSocket squatter = connect("gil", as("bob", OwnedSessionsTest::resume));
    String rules = "/api/v1/authorization/rules";
    try {
      api.put(
              rules,
              json(
                  "[{'effect':'allow','action':'connect','clientId':'%u'},{'effect':'allow','action':'connect'}]"))
          .is(204);

      connect("gil", as("gil", OwnedSessionsTest::resume));

      squatter.expectRefused(SESSION_TAKEN_OVER);
      assertRefused("gil", as("bob", OwnedSessionsTest::resume));
    } finally {
      api.put(rules, "[]").is(204);
    }
  }

  @Test
  void a_token_overrides_the_owner_only_if_it_binds_the_client_id() throws Exception {
    connect(id, as("bob", OwnedSessionsTest::resume)).disconnect();
    String anyId = token("{\"sub\":\"ann\",\"exp\":4000000000,\"ids\":\"*\"}");
    String thisId = token("{\"sub\":\"ann\",\"exp\":4000000000,\"ids\":[\"" + id + "\"]}");

    assertRefused(id, c -> resume(c).username("x").password(anyId));
    connect(id, c -> resume(c).username("y").password(thisId)).disconnect();

    assertThat(ownerOf(id)).isEqualTo("ann");
    connect(id, c -> resume(c).username("z").password(anyId));
  }

  @Test
  void a_device_whose_user_name_is_a_changing_token_keeps_its_session() {
    queueCommand(id, c -> resume(c).username("token-1"));

    assertGetsCommand(id, c -> resume(c).username("token-2"));
    connect(id, c -> resume(c).username("token-3").password("token-3"));
    connect(id, c -> resume(c).username("eyJhIjoxfQ.one.x").password("unused"));
    connect(id, c -> resume(c).username("eyJhIjoxfQ.two.x").password("unused"));

    assertThat(ownerOf(id)).isNull();
  }

  @Test
  void a_user_name_that_is_not_verified_owns_nothing() {
    try (EmbeddedRelais open = EmbeddedRelais.start();
        Clients others = new Clients(open)) {
      others.open(MQTT_5).connect("c", as("ann", OwnedSessionsTest::resume));

      assertThat(
              others
                  .open(MQTT_5)
                  .connect("c", as("bob", OwnedSessionsTest::resume))
                  .sessionPresent())
          .isTrue();
    }
  }

  private static String token(String claims) throws GeneralSecurityException {
    Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
    String signed =
        base64.encodeToString("{\"alg\":\"HS256\"}".getBytes(UTF_8))
            + "."
            + base64.encodeToString(claims.getBytes(UTF_8));
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(new SecretKeySpec(SECRET.getBytes(UTF_8), "HmacSHA256"));
    return signed + "." + base64.encodeToString(mac.doFinal(signed.getBytes(UTF_8)));
  }
}
