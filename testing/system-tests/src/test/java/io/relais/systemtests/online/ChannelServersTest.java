package io.relais.systemtests.online;

import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.telemetry.Asking.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.clients.Certificates;
import io.relais.systemtests.packages.CondaTool;
import io.relais.testkit.Commands;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Checks that an alarm reaches ntfy and Mailpit, whose certificates are issued by a private CA.
@Tag("servers")
class ChannelServersTest {
  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  @TempDir private Path folder;

  private void serve(String program, String arguments, String ready) {
    List<String> command =
        Stream.concat(
                Stream.of(CondaTool.require(program).toString()), Stream.of(arguments.split(" ")))
            .toList();
    relais
        .closing(ServerProcess.start(program, command, folder, line -> line.contains(ready)))
        .awaitReady();
  }

  private static String address() {
    return "127.0.0.1:" + ServerProcess.freePort();
  }

  @Test
  void ntfy_and_mailpit_receive_title_priority_and_link_once_their_ca_is_trusted()
      throws IOException {
    Certificates certificates = Certificates.make(folder);
    String ntfy = address();
    String feed = address();
    String smtp = address();
    String inbox = address();
    serve(
        "ntfy",
        "serve --listen-http %s --listen-https %s --cert-file %s --key-file %s"
            .formatted(feed, ntfy, certificates.certificate(), certificates.key()),
        "Listening on");
    serve(
        "mailpit",
        "--disable-version-check --smtp-disable-rdns --listen %s --smtp %s --smtp-tls-cert %s --smtp-tls-key %s --smtp-require-starttls --smtp-auth-accept-any"
            .formatted(inbox, smtp, certificates.certificate(), certificates.key()),
        "accessible via");
    Api api = Api.ready(relais);
    Path otherCa = Certificates.make(Files.createDirectory(folder.resolve("other"))).authority();
    Map.of(
            "phone",
            "'type': 'ntfy', 'to': 'home', 'url': 'https://" + ntfy,
            "mail",
            "'type': 'email', 'to': 'ann@example.com', 'username': 'ann', 'secret': 'hush', 'ehloName': 'mqtt.example.com', 'url': 'smtp://"
                + smtp)
        .forEach(
            (name, keys) -> {
              String channel =
                  json(
                      "{"
                          + keys
                          + "', 'language': 'fr', 'dashboardUrl': 'https://mqtt.example.com', 'ca': '%s'}");
              soon(
                  () ->
                      assertThat(
                              api.post("/api/v1/channels/x/test", channel.formatted(otherCa))
                                  .text("problem"))
                          .containsIgnoringCase("certif"));
              api.put("/api/v1/channels/" + name, channel.formatted(certificates.authority()))
                  .is(204);
            });
    api.put(
            "/api/v1/rules/freezer",
            json(
                "{'filter': 'freezer', 'alarms': [{'name': 'Dégel', 'field': 'value', 'above': -12, 'hysteresis': 2, 'channels': ['phone', 'mail']}]}"))
        .is(204);

    api.post("/api/v1/publish", json("{'topic': 'freezer', 'qos': 1, 'payload': '-4.5'}")).is(200);

    soon(
        () ->
            assertThat(Commands.run("curl", "-s", feed + "/home/json?poll=1"))
                .contains(
                    json(
                        "'title':'Dégel','message':'Dégel: -4,5','priority':4,'click':'https://mqtt.example.com/alarms'")));
    soon(
        () ->
            assertThat(Commands.run("curl", "-s", inbox + "/api/v1/message/latest/raw"))
                .contains(
                    "from mqtt.example.com",
                    "Importance: high",
                    "https://mqtt.example.com/alarms"));
  }
}
