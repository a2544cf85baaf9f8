package io.relais.systemtests.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.testkit.RelaisProcess;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the initial password of a node that systemd or the image starts, with its API on loopback.
@Tag("tools")
class ServicePasswordTest {
  private static final String SESSION = "/api/v1/session";

  @TempDir private Path folder;
  private final InetSocketAddress address =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), ServerProcess.freePort());

  @ParameterizedTest
  @ValueSource(strings = {"NOTIFY_SOCKET", "HEARTBEAT_OF_RELAIS"})
  void a_service_replaces_the_password_public_with_a_generated_one(String variable)
      throws IOException {
    Path file = folder.resolve("data/admin-password");
    String earlierToken;
    try (var _ = start(Map.of());
        Api api = Api.at(address, null)) {
      earlierToken = api.post(SESSION, Api.signIn("admin", "public")).is(200).text("token");
      assertThat(file).doesNotExist();
    }

    try (RelaisProcess service = start(Map.of(variable, folder.resolve("ready").toString()));
        Api api = Api.at(address, null);
        Api earlierSession = api.as(earlierToken)) {
      api.post(SESSION, Api.signIn("admin", "public")).is(401);
      earlierSession.get(SESSION).is(401);
      api.post(SESSION, Api.signIn("admin", Files.readString(file).strip())).is(200);
      await().untilAsserted(() -> assertThat(service.output()).contains("is in " + file));
    }
  }

  private RelaisProcess start(Map<String, String> environment) {
    return RelaisProcess.start(
        environment,
        "store=disk",
        "data=" + folder.resolve("data"),
        "admin.bind=127.0.0.1:" + address.getPort());
  }
}
