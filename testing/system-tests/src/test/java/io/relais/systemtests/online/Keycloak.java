package io.relais.systemtests.online;

import static io.relais.systemtests.api.Api.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Json;
import io.relais.testkit.Commands;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// A Keycloak server process. Keycloak advertises a public address (`outer`) on which nothing
/// listens, so requests must go to its internal address (`inner`).
final class Keycloak implements AutoCloseable {
  private static final String VERSION = "26.7.3";

  final String outer = "http://localhost:" + ServerProcess.freePort();
  private final int port = ServerProcess.freePort();
  final String inner = "http://127.0.0.1:" + port;
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final ServerProcess process;

  Keycloak(Path folder) {
    Commands.run(
        "sh",
        "-c",
        "cd \"$0\" && ./mvnw -B -q -N dependency:unpack \"$@\"",
        Commands.inRepository(".").toString(),
        "-Dartifact=org.keycloak:keycloak-quarkus-dist:" + VERSION + ":zip",
        "-DoutputDirectory=" + folder,
        "-DmarkersDirectory=" + folder);
    process =
        ServerProcess.start(
            "Keycloak",
            List.of(
                "sh",
                "bin/kc.sh",
                "start-dev",
                "--db=dev-mem",
                "--http-host=127.0.0.1",
                "--http-port=" + port,
                "--hostname=" + outer),
            folder.resolve("keycloak-" + VERSION),
            Map.of(
                "JAVA_HOME",
                System.getProperty("java.home"),
                "JAVA_OPTS",
                "-Xms512m -Xmx1g -XX:MetaspaceSize=256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote",
                "KC_BOOTSTRAP_ADMIN_USERNAME",
                "admin",
                "KC_BOOTSTRAP_ADMIN_PASSWORD",
                "admin"),
            line -> line.contains("Listening on"));
    process.awaitReady();
  }

  private HttpResponse<String> send(HttpRequest.Builder request)
      throws IOException, InterruptedException {
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private HttpRequest.Builder to(String url) {
    return HttpRequest.newBuilder(URI.create(url.replace(outer, inner)));
  }

  private HttpRequest.Builder form(String url, String fields) {
    return to(url)
        .header("Content-Type", "application/x-www-form-urlencoded")
        .POST(HttpRequest.BodyPublishers.ofString(fields));
  }

  /// @param path the path relative to `/admin/realms`
  void administer(String method, String path, String body)
      throws IOException, InterruptedException {
    String token =
        Json.MAPPER
            .readTree(
                send(form(
                        inner + "/realms/master/protocol/openid-connect/token",
                        "grant_type=password&client_id=admin-cli&username=admin&password=admin"))
                    .body())
            .get("access_token")
            .asString();
    var answer =
        send(
            to(inner + "/admin/realms" + path)
                .headers("Authorization", "Bearer " + token, "Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(json(body))));
    assertThat(answer.statusCode()).as(answer.body()).isBetween(200, 204);
  }

  /// Fills in Keycloak's login form, as a browser would.
  ///
  /// @return the authorization code
  String logIn(String url, String user) throws IOException, InterruptedException {
    var page = send(to(url));
    assertThat(page.statusCode()).as("%s", page.headers()).isEqualTo(200);
    String cookies =
        page.headers().allValues("Set-Cookie").stream()
            .map(cookie -> cookie.split(";", 2)[0])
            .collect(Collectors.joining("; "));
    String action =
        page.body().replaceFirst("(?s).*? action=\"([^\"]+).*", "$1").replace("&amp;", "&");
    var answer = send(form(action, "password=secret&username=" + user).header("Cookie", cookies));
    return answer
        .headers()
        .firstValue("Location")
        .orElseThrow()
        .replaceFirst(".*[?&]code=([^&]+).*", "$1");
  }

  @Override
  public void close() {
    http.close();
    process.kill();
    process.close();
  }
}
