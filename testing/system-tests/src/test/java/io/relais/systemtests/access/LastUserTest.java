package io.relais.systemtests.access;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.protocol.ReasonCode.BAD_USER_NAME_OR_PASSWORD;
import static io.relais.protocol.ReasonCode.SUCCESS;
import static io.relais.systemtests.access.HostingNode.user;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that a node keeps refusing wrong credentials after its last user or authentication source
/// is removed.
class LastUserTest {
  @TempDir private Path folder;

  @SuppressWarnings("NullAway.Init") // each test starts its own node
  @AutoClose
  private EmbeddedRelais relais;

  private String[] onDisk(String... settings) {
    return Stream.concat(
            Stream.of("store=disk", "data=" + folder.resolve("data")), Stream.of(settings))
        .toArray(String[]::new);
  }

  private ReasonCode logIn() {
    return relais
        .clients()
        .open(MQTT_5)
        .sendConnect("pump", options -> options.username("ann").password("any password"))
        .expect(Packet.Connack.class)
        .reason();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_removed_last_user_stays_out_until_the_listener_ignores_credentials(boolean isDeclared) {
    relais = EmbeddedRelais.start(onDisk());
    Api api = relais.closing(Api.ready(relais));
    assertThat(logIn()).isEqualTo(SUCCESS);

    if (isDeclared) {
      api.put("/api/v1/declaration", Api.json("{'users': {" + user("ann") + "}}")).is(200);
      api.put("/api/v1/declaration", "{}").is(200);
    } else {
      api.post("/api/v1/users", Api.json("{'username': 'ann', 'password': 'of ann, long'}"))
          .is(201);
      api.delete("/api/v1/users/ann").is(204);
    }

    assertThat(logIn()).isEqualTo(BAD_USER_NAME_OR_PASSWORD);
    assertThat(api.post("/api/v1/explain/connect", Api.json("{'username': 'ann'}")).is(200).body())
        .contains("denied", "there is no user 'ann'");
    relais.restart(onDisk());
    assertThat(logIn()).isEqualTo(BAD_USER_NAME_OR_PASSWORD);
    relais.clients().connected(MQTT_5);
    relais.restart(onDisk("listeners.0.user-sources=[]"));
    assertThat(logIn()).isEqualTo(SUCCESS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"authentication.password-file", "listeners.0.password-file"})
  void an_emptied_or_removed_password_file_admits_nobody(String setting) throws IOException {
    Path file = Files.writeString(folder.resolve("users"), "");
    relais = EmbeddedRelais.start(onDisk(setting + "=" + file));
    assertThat(logIn()).isEqualTo(BAD_USER_NAME_OR_PASSWORD);

    relais.restart(onDisk());

    assertThat(logIn()).isEqualTo(BAD_USER_NAME_OR_PASSWORD);
  }

  @Test
  void reverting_the_only_source_admits_nobody() throws IOException {
    Path secret = Files.writeString(folder.resolve("secret"), "0123456789abcdef".repeat(2));
    relais = EmbeddedRelais.start();
    Api api = relais.closing(Api.ready(relais));
    api.send(
            "PATCH",
            HostingNode.CONFIGURATION,
            Api.json(
                "{'changes': {'authentication.jwt.hmac-secret-file': '%s'}}"
                    .formatted(secret.toString().replace('\\', '/'))))
        .is(200);

    api.post(HostingNode.CONFIGURATION + "/revisions/0/revert", "").is(200);

    assertThat(logIn()).isEqualTo(BAD_USER_NAME_OR_PASSWORD);
  }

  @Test
  void a_listener_whose_only_source_is_not_configured_admits_nobody() {
    relais = EmbeddedRelais.start("listeners.0.user-sources=jwt");

    assertThat(logIn()).isEqualTo(BAD_USER_NAME_OR_PASSWORD);
  }
}
