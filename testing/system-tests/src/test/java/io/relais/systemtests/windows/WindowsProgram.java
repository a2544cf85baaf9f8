package io.relais.systemtests.windows;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.api.ApiClient;
import io.relais.broker.access.Policy;
import io.relais.node.Node;
import io.relais.node.NodeOptions;
import io.relais.node.extension.HostExtensions;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.runtime.Clock;
import io.relais.server.store.StoreFiles;
import io.relais.spi.Message;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Starts, backs up, restarts and restores embedded brokers in the working directory. This program
/// needs its own JVM, because the default file system cannot be changed after the JVM has started.
final class WindowsProgram {
  static final String FINISHED = "All steps have passed";

  private static final String PASSWORD = "a password of tests";
  private static final String HISTORY = "telemetry.rules.plant.filter=plant/{site}";

  private WindowsProgram() {}

  /// @param arguments a free port
  public static void main(String[] arguments) throws Exception {
    assertThat(FileSystems.getDefault().provider()).isInstanceOf(WindowsFiles.class);
    try (Node node = start("store=memory")) {
      publish(node, "1");
      assertRetained(node, "1");
    }

    Path backup = Path.of("backup.zip");
    try (Node node = start("data=data", HISTORY);
        ApiClient api = signedIn(node)) {
      publish(node, "21.5");
      awaitInHistory(api, "21.5");
      var _ = api.call("POST", "/api/v1/traces", Map.of("name", "con", "topic", "#"));
      api.download("/api/v1/store/backup", backup);
      publish(node, "22.5");
      awaitInHistory(api, "22.5");
    }
    // After a restart, the store has table files, and a backup makes hard links to them.
    try (Node node = start("data=data", HISTORY);
        ApiClient api = signedIn(node)) {
      api.download("/api/v1/store/backup", Path.of("second.zip"));
      api.download("/api/v1/store/backup", Path.of("second.zip"));
      api.download("/api/v1/traces/con/download", Path.of("trace.txt"));
      assertThat(Files.readString(Path.of("trace.txt"))).contains("plant/lyon");
    }
    assertStored("data", "22.5");
    assertThat(StoreFiles.restore(backup, Path.of("restored")).isSound()).isTrue();
    assertStored("restored", "21.5");

    String members = "cluster.members=n1=127.0.0.1:" + arguments[0];
    try (Node node = start("data=member", "node.id=n1", members)) {
      publish(node, "3");
    }
    try (Node node = start("data=member", "node.id=n1", members)) {
      assertRetained(node, "3");
    }
    System.out.println(FINISHED);
  }

  /// Starts a node the way `RelaisBuilder` does. `RelaisBuilder` itself is in a shaded jar, which
  /// cannot be on the class path of these tests.
  private static Node start(String... settings) throws IOException {
    List<String> all = new ArrayList<>(List.of(settings));
    all.add("admin.password=" + PASSWORD);
    var sources =
        new ConfigurationLoader.Sources(null, Map.of(), List.of(), all, false, null, true);
    return Node.start(
        ConfigurationLoader.load(sources),
        Clock.SYSTEM,
        new NodeOptions(
            "test",
            failure -> System.out.println("The node has failed: " + failure),
            List.of(),
            Policy.OPEN,
            null,
            HostExtensions.NONE,
            true,
            false,
            256 << 20,
            false,
            _ -> {},
            Node::handle));
  }

  private static ApiClient signedIn(Node node) throws IOException {
    int port = requireNonNull(node.admin()).bound().getPort();
    var api = new ApiClient(URI.create("http://127.0.0.1:" + port));
    var _ = api.signIn("admin", PASSWORD);
    return api;
  }

  private static void publish(Node node, String value) {
    node.handle().publish(Message.of("plant/lyon", value).withQos(1).withRetain(true));
  }

  private static void assertStored(String data, String value) throws Exception {
    try (Node node = start("data=" + data, HISTORY);
        ApiClient api = signedIn(node)) {
      assertRetained(node, value);
      awaitInHistory(api, value);
    }
  }

  private static void assertRetained(Node node, String value) throws Exception {
    var received = new CompletableFuture<Message>();
    var _ = node.handle().subscribe("plant/#", received::complete);
    assertThat(received.get(1, TimeUnit.MINUTES).text()).isEqualTo(value);
  }

  private static void awaitInHistory(ApiClient api, String value) {
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(
            () ->
                assertThat(String.valueOf(api.call("GET", "/api/v1/history/latest", null)))
                    .contains(":" + value));
  }
}
