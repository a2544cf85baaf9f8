package io.relais.systemtests.api;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static io.relais.testkit.MqttSocket.text;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.relais.broker.access.Passwords;
import io.relais.node.Node;
import io.relais.protocol.Packet;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.clients.Tool;
import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/// Tests user groups and the import of users from files.
class UsersApiTest {
  private static final String RULES = "/api/v1/authorization/rules";
  private static final String USERS = "/api/v1/users";

  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  private final Clients clients = relais.clients();
  private Api api = Api.ready(relais);

  @TempDir private Path folder;

  private ReasonCode connect(String username, String password) {
    // password hashing is slow
    MqttSocket client = clients.open(MQTT_5).timeout(Duration.ofSeconds(20));
    client.sendConnect(clients.id(), options -> options.username(username).password(password));
    return client.expect(Packet.Connack.class).reason();
  }

  private void createAnn(String groups) {
    api.post(USERS, json("{'username': 'ann', 'password': 'anns password'" + groups + "}")).is(201);
  }

  private static List<String> groups(JsonNode user) {
    List<String> groups = new ArrayList<>();
    user.get("groups").forEach(group -> groups.add(group.stringValue()));
    return groups;
  }

  @Test
  void a_node_without_users_warns_of_listeners_that_nobody_can_use() throws IOException {
    String users = "authentication.password-file=" + Files.createFile(folder.resolve("users"));
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    Logger logger = (Logger) LoggerFactory.getLogger(Node.class);
    log.start();
    logger.addAppender(log);

    String closed = "listeners.1.allow-anonymous=false";
    EmbeddedRelais.start(closed, "listeners.1.path=/nobody").close();
    EmbeddedRelais.start(closed, "listeners.1.path=/users", users).close();
    logger.detachAppender(log);

    assertThat(log.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .filteredOn(line -> line.startsWith("Nobody can connect to websocket:"))
        .containsExactly(
            "Nobody can connect to websocket://127.0.0.1:0/nobody yet, because there are no users"
                + " and anonymous clients are refused. Add a user with `relais ctl users add`.");
  }

  @Test
  void users_are_found_by_a_part_of_their_name_and_come_in_pages() {
    for (String name : List.of("press-1", "Press-2", "boiler-1", "press-3")) {
      api.post(USERS, json("{'username': '" + name + "', 'password': 'a password'}")).is(201);
    }

    JsonNode first = api.get(USERS + "?filter=PRESS&limit=2").is(200).content();
    JsonNode second =
        api.get(USERS + "?filter=PRESS&limit=2&cursor=" + first.get("next").stringValue())
            .is(200)
            .content();

    assertThat(names(first)).containsExactly("Press-2", "press-1");
    assertThat(names(second)).containsExactly("press-3");
    assertThat(second.get("next").isNull()).isTrue();
  }

  private static List<String> names(JsonNode page) {
    List<String> names = new ArrayList<>();
    page.get("items").forEach(user -> names.add(user.get("username").stringValue()));
    return names;
  }

  // ---- deleted users

  private MqttSocket connected(ProtocolVersion version, String username, String password) {
    MqttSocket client = clients.open(version).timeout(Duration.ofSeconds(20));
    client.connect(clients.id(), options -> options.username(username).password(password));
    return client;
  }

  @Test
  void removing_a_user_disconnects_its_clients() {
    createAnn("");
    api.post(USERS, json("{'username': 'bob', 'password': 'bobs password'}")).is(201);
    MqttSocket ann = connected(MQTT_5, "ann", "anns password");
    MqttSocket older = connected(MQTT_3_1_1, "ann", "anns password");
    MqttSocket bob = connected(MQTT_5, "bob", "bobs password");

    api.delete(USERS + "/ann").is(204);

    assertThat(ann.expect(Packet.Disconnect.class).reason()).isEqualTo(ReasonCode.NOT_AUTHORIZED);
    ann.expectClosed();
    older.expectClosed();
    bob.expectSilence();
  }

  @Test
  void removing_a_user_from_the_password_file_disconnects_its_clients() throws IOException {
    String ann = "ann:" + Passwords.hash("anns password") + "\n";
    String bob = "bob:" + Passwords.hash("bobs password") + "\n";
    Path file = Files.writeString(folder.resolve("users"), ann + bob);
    relais.restart("authentication.password-file=" + file);
    MqttSocket anns = connected(MQTT_5, "ann", "anns password");
    MqttSocket bobs = connected(MQTT_5, "bob", "bobs password");

    Files.writeString(file, bob);

    anns.timeout(Duration.ofSeconds(20));
    assertThat(anns.expect(Packet.Disconnect.class).reason()).isEqualTo(ReasonCode.NOT_AUTHORIZED);
    bobs.expectSilence();
  }

  // ---- groups

  @Test
  void a_change_of_groups_applies_at_once_to_connected_clients() {
    createAnn(", 'groups': ['night']");
    api.put(
            RULES,
            json(
                "[{'effect': 'allow', 'action': 'subscribe', 'filter': 'shift/#', 'group': 'day'},"
                    + " {'effect': 'allow', 'action': 'publish', 'filter': '#'}]"))
        .is(204);
    MqttSocket ann = clients.open(MQTT_5);
    ann.connect("anns", options -> options.username("ann").password("anns password"));
    MqttSocket publisher = clients.open(MQTT_5);
    publisher.connect("other", options -> options.username("ann").password("anns password"));
    assertThat(reasons(ann, "shift/1")).containsExactly(ReasonCode.NOT_AUTHORIZED);

    api.put(USERS + "/ann", json("{'groups': ['day', 'night', 'day']}")).is(204);

    assertThat(reasons(ann, "shift/1")).containsExactly(ReasonCode.granted(1));
    publisher.publish("shift/1", "seen", 1);
    assertThat(text(ann.receive())).isEqualTo("seen");
    api.put(USERS + "/ann", json("{'groups': []}")).is(204);
    publisher.publish("shift/1", "hidden", 1);
    ann.expectSilence();
    assertThat(connect("ann", "anns password")).isEqualTo(ReasonCode.SUCCESS);
  }

  private static List<ReasonCode> reasons(MqttSocket client, String filter) {
    return client
        .suback(io.relais.protocol.Properties.NONE, MqttSocket.subscription(filter, 1))
        .reasons();
  }

  @Test
  void explain_shows_the_groups_of_a_connected_client_and_of_a_user() {
    createAnn(", 'groups': ['day', 'crew']");
    api.put(RULES, json("[{'effect': 'allow', 'filter': 'a', 'group': 'crew'}]")).is(204);
    MqttSocket ann = clients.open(MQTT_5);
    ann.connect("anns", options -> options.username("ann").password("anns password"));

    for (String identity : List.of("'clientId': 'anns'", "'username': 'ann'")) {
      Api.Answer explanation =
          api.post("/api/v1/explain/publish", json("{" + identity + ", 'topic': 'a'}")).is(200);

      assertThat(explanation.text("outcome")).isEqualTo("no-subscriber");
      assertThat(explanation.body()).contains("in crew, day").contains("rule 1 of 1 decides");
    }
    assertThat(
            api.post("/api/v1/explain/publish", json("{'username': 'bob', 'topic': 'a'}"))
                .is(200)
                .text("outcome"))
        .isEqualTo("denied");
  }

  @Test
  void password_and_groups_change_independently_and_survive_a_restart(@TempDir Path data) {
    String[] onDisk = {"store=disk", "data=" + data};
    relais.restart(onDisk);
    api = Api.ready(relais);
    String token = String.valueOf(api.token());
    createAnn(", 'groups': ['day']");
    api.put(USERS + "/ann", json("{'password': 'another one'}")).is(204);

    relais.restart(onDisk);
    api = new Api(relais.api()).as(token);

    assertThat(groups(api.get(USERS).is(200).get("items").get(0))).containsExactly("day");
    api.put(USERS + "/ann", json("{'groups': ['night']}")).is(204);
    assertThat(connect("ann", "another one")).isEqualTo(ReasonCode.SUCCESS);
    assertThat(groups(api.get(USERS).is(200).get("items").get(0))).containsExactly("night");
    Api.Answer log = api.get("/api/v1/audit?limit=1").is(200);
    JsonNode change = log.get("items").get(0);
    assertThat(groups(change.get("before"))).containsExactly("day");
    assertThat(groups(change.get("after"))).containsExactly("night");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{'groups': ['']}|groups",
        "{'groups': [null]}|groups",
        "{'groups': ['a\\u0007']}|groups",
        "{'group': ['a']}|group",
        "{}|password",
      })
  void invalid_groups_are_rejected_and_the_error_names_the_field(String body, String field) {
    createAnn("");

    api.put(USERS + "/ann", json(body)).isWrongAt(field);

    api.put(RULES, json("[{'effect': 'allow', 'filter': '#', 'group': ' '}]"))
        .isWrongAt("[0].group");
  }

  // ---- import

  private Api.Answer importUsers(String query, String file) {
    return api.post(USERS + "/import?" + query, file);
  }

  private static List<String> refusals(Api.Answer answer) {
    List<String> refusals = new ArrayList<>();
    for (JsonNode refusal : answer.get("refusals")) {
      refusals.add(
          "%d %s %s"
              .formatted(
                  refusal.get("line").intValue(),
                  refusal.get("username").isNull() ? "-" : refusal.get("username").stringValue(),
                  refusal.get("reason").stringValue()));
    }
    return refusals;
  }

  private static String counts(Api.Answer answer) {
    return "%d %d %d"
        .formatted(
            answer.get("added").intValue(),
            answer.get("replaced").intValue(),
            answer.get("refused").intValue());
  }

  @Test
  void a_csv_import_creates_users_and_gives_a_reason_for_each_refused_line() {
    createAnn("");
    String file =
        """
        username,password,groups
        ann,a new password,day

        bob,bobs password,day;night
        "eve, the ""first""
        of two",eves password,
        cat,short,
        bob,again and again,
        ,has no name,
        dan,one value too many,a,b
        """;

    Api.Answer dry = importUsers("format=csv&dryRun=true", file).is(200);
    assertThat(connect("bob", "bobs password")).isNotEqualTo(ReasonCode.SUCCESS);
    Api.Answer done = importUsers("format=csv", file).is(200);

    assertThat(counts(dry)).isEqualTo("1 0 6");
    assertThat(dry.get("dryRun").booleanValue()).isTrue();
    assertThat(counts(done)).isEqualTo("1 0 6");
    assertThat(refusals(done))
        .containsExactly(
            "2 ann already exists; to replace it, use the 'replace' option",
            "5 eve, the \"first\"\nof two username contains a control character",
            "7 cat password has fewer than 8 characters",
            "8 bob is the same user as in line 4",
            "9  username is missing",
            "10 dan has 4 values, but the header has 3");
    assertThat(refusals(dry)).isEqualTo(refusals(done));
    assertThat(connect("bob", "bobs password")).isEqualTo(ReasonCode.SUCCESS);
    assertThat(connect("ann", "anns password")).isEqualTo(ReasonCode.SUCCESS);
  }

  @Test
  void existing_users_are_replaced_on_request_and_keep_their_groups_if_the_file_has_none() {
    createAnn(", 'groups': ['day']");

    Api.Answer done =
        importUsers("format=csv&replace=true", "username,password\nann,a new password\n").is(200);

    assertThat(counts(done)).isEqualTo("0 1 0");
    assertThat(connect("ann", "a new password")).isEqualTo(ReasonCode.SUCCESS);
    assertThat(groups(api.get(USERS).get("items").get(0))).containsExactly("day");
  }

  @Test
  void a_json_import_creates_users_with_passwords_or_hashes() {
    String hash =
        "$7$101$F3xSHEw7lodzapnk$AkZC9jcab42hhEhLVApMWFBMySKk8vakI47SqOiGDqGCw9hb7OlQh0J9bvFStgJXpylDQnkcwDwaUOragZZD9g==";
    String file =
        json(
            "[{'username': 'bob', 'passwordHash': '"
                + hash
                + "', 'groups': ['day']},"
                + "{'username': 'cat', 'password': 'cats password'},"
                + "{'username': 'dan', 'password': 'x', 'passwordHash': '"
                + hash
                + "'},"
                + "{'username': 'eve', 'hash': 'x'}, 7, null,"
                + "{'username': 'fay', 'passwordHash': '$1$x'}]");

    Api.Answer done = importUsers("format=json", file).is(200);

    assertThat(counts(done)).isEqualTo("2 0 5");
    assertThat(refusals(done).get(0))
        .isEqualTo("3 dan password is set together with passwordHash; use only one of them");
    assertThat(refusals(done).get(1)).startsWith("4 eve has an unknown field");
    assertThat(refusals(done).subList(2, 4))
        .containsExactly("5 - is not an object", "6 - is not an object");
    assertThat(refusals(done).get(4)).startsWith("7 fay hash does not begin with");
    assertThat(done.body()).doesNotContain("AkZC9").doesNotContain("cats password");
    assertThat(connect("bob", "bobspass")).isEqualTo(ReasonCode.SUCCESS);
    assertThat(connect("cat", "cats password")).isEqualTo(ReasonCode.SUCCESS);
    assertThat(api.get("/api/v1/audit").body())
        .contains("\"cat\"")
        .doesNotContain("AkZC9")
        .doesNotContain("cats password");
  }

  @Test
  @Tag("servers")
  void mosquitto_passwd_hashes_work_unchanged_and_are_rehashed_only_on_request()
      throws IOException, InterruptedException {
    Path file = folder.resolve("passwords");
    passwd("-c", "-b", "-H", "sha512", file.toString(), "ann", "anns password");
    passwd("-b", "-H", "sha512-pbkdf2", file.toString(), "bob", "bobs: é");
    Files.writeString(file, Files.readString(file) + "# a comment\ncat:plain\n");

    Api.Answer done = importUsers("format=mosquitto", Files.readString(file)).is(200);

    assertThat(counts(done)).isEqualTo("2 0 1");
    assertThat(refusals(done))
        .containsExactly(
            "4 cat hash does not begin with $argon2id$, $7$ or $6$, and is not a SCRAM verifier");
    passwd("-c", "-b", "-H", "sha512", file.toString(), "early", "its password");
    importUsers("format=mosquitto", Files.readString(file)).is(200);
    assertThat(connect("early", "its password")).isEqualTo(ReasonCode.SUCCESS);
    String generated = requireNonNull(generate("'usernames': ['sensor']").get("sensor"));

    configure("'authentication.rehash': true");

    assertThat(connect("ann", "bobs: é")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    assertThat(hash("ann")).startsWith("$6$");
    assertThat(connect("sensor", generated)).isEqualTo(ReasonCode.SUCCESS);
    assertThat(connect("ann", "anns password")).isEqualTo(ReasonCode.SUCCESS);
    assertThat(connect("bob", "bobs: é")).isEqualTo(ReasonCode.SUCCESS);
    for (String name : List.of("ann", "bob")) {
      org.awaitility.Awaitility.await()
          .atMost(10, TimeUnit.SECONDS)
          .until(() -> hash(name).startsWith("$argon2id$"));
    }
    assertThat(connect("ann", "anns password")).isEqualTo(ReasonCode.SUCCESS);
    assertThat(connect("bob", "bobs: é")).isEqualTo(ReasonCode.SUCCESS);
    assertThat(connect("bob", "anns password")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    assertThat(List.of(hash("early"), hash("sensor"))).allMatch(hash -> hash.startsWith("$6$"));
  }

  private void configure(String changes) {
    api.send("PATCH", "/api/v1/configuration", json("{'changes': {" + changes + "}}")).is(200);
  }

  /// Generates users through the API, and returns their passwords by user name.
  private Map<String, String> generate(String fields) {
    Map<String, String> passwords = new HashMap<>();
    api.post(USERS + "/generate", json("{" + fields + "}"))
        .is(200)
        .get("users")
        .forEach(
            user ->
                passwords.put(
                    user.get("username").stringValue(), user.get("password").stringValue()));
    return passwords;
  }

  @Test
  void the_configured_hash_is_used_for_new_passwords_and_for_rehashing_at_login() {
    createAnn("");
    assertThat(api.get(USERS + "/login%2Dtime").is(404).body()).contains("login-time");
    assertThat(api.get(USERS + "/login-time").is(200).body())
        .contains(json("'users':1,'slowUsers':1"));

    configure("'authentication.password-hash': 'sha512-pbkdf2', 'authentication.rehash': true");
    api.post(USERS, json("{'username': 'bob', 'password': 'bobs password'}")).is(201);

    assertThat(hash("bob")).startsWith("$7$1000$");
    assertThat(connect("bob", "bobs password")).isEqualTo(ReasonCode.SUCCESS);
    assertThat(connect("ann", "anns password")).isEqualTo(ReasonCode.SUCCESS);
    org.awaitility.Awaitility.await().until(() -> hash("ann").startsWith("$7$1000$"));
    assertThat(connect("ann", "anns password")).isEqualTo(ReasonCode.SUCCESS);
    assertThat(api.get(USERS + "/login-time").body()).contains(json("'users':2,'slowUsers':0"));
  }

  @Test
  void passwords_are_generated_in_bulk_and_shown_only_once() {
    createAnn(", 'groups': ['crew']");

    Map<String, String> passwords =
        generate("'usernames': ['a', 'ann', '', null, 'a', 'generate'], 'groups': ['fleet']");

    assertThat(passwords).containsOnlyKeys("a", "generate");
    assertThat(passwords.values())
        .doesNotHaveDuplicates()
        .allMatch(password -> password.matches("\\w{29}"));
    passwords.forEach(
        (name, secret) -> assertThat(connect(name, secret)).isEqualTo(ReasonCode.SUCCESS));
    assertThat(connect("ann", "anns password")).isEqualTo(ReasonCode.SUCCESS);
    assertThat(api.get("/api/v1/audit").body()).doesNotContain(passwords.values());

    String replaced = requireNonNull(generate("'usernames': ['ann'], 'replace': true").get("ann"));
    assertThat(connect("ann", "anns password")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    assertThat(connect("ann", replaced)).isEqualTo(ReasonCode.SUCCESS);
    assertThat(api.get(USERS).get("items").valueStream().flatMap(user -> groups(user).stream()))
        .containsExactly("fleet", "crew", "fleet");
    api.delete(USERS + "/generate").is(204);
    api.post(USERS + "/generate", "{}").isWrongAt("usernames");
    api.post(USERS + "/generate", json("{'usernames': [" + "'a',".repeat(10_000) + "'a']}"))
        .isWrongAt("usernames");
  }

  private String hash(String username) {
    return String.valueOf(relais.administration().store().users().passwordHash(username));
  }

  private static void passwd(String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Tool.require("mosquitto_passwd", "mosquitto").toString());
    command.addAll(List.of(arguments));
    Process process = new ProcessBuilder(command).inheritIO().start();
    assertThat(process.waitFor(20, TimeUnit.SECONDS)).isTrue();
    assertThat(process.exitValue()).isZero();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "format=yaml|x|format",
        "dryRun=true|x|format",
        "format=csv&dryRun=yes|x|dryRun",
        "format=csv|name,password|body",
        "format=csv|''|body",
        "format=csv|username,password,password|body",
        "format=csv|username,password\\n\"ann,x|body",
        "format=json|{'username': 'ann'}|body",
        "format=json|[{'username': |body",
      })
  void a_malformed_file_is_refused_as_a_whole(String query, String file, String field) {
    importUsers(query, json(file).replace("\\n", "\n")).isWrongAt(field);

    assertThat(api.get(USERS).get("items")).isEmpty();
  }

  @Test
  void an_import_is_limited_in_size_and_requires_an_administrator() {
    var file = new StringBuilder("username,password\n");
    for (int i = 0; i < 1_001; i++) {
      file.append("u").append(i).append(",long enough\n");
    }

    importUsers("format=csv", file.toString()).isWrongAt("body");
    importUsers("format=mosquitto", "u:x\n".repeat(10_001)).isWrongAt("body");
    assertThat(importUsers("format=mosquitto", "u".repeat(2 << 20)).status()).isEqualTo(413);
    String key =
        api.post("/api/v1/keys", json("{'name': 'k', 'role': 'operator'}")).is(201).text("key");
    api.as(key).post(USERS + "/import?format=csv", "username,password\n").is(403);
    assertThat(api.get(USERS).get("items")).isEmpty();
  }
}
