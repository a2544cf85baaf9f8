package io.relais.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Debian's InfluxDB 1 on a free loopback port, with password authentication enabled.
///
/// Owner: the test thread.
public final class InfluxProcess implements AutoCloseable {
  public static final String USER = "admin";
  public static final String PASSWORD = "secret-of-the-test";

  private final Path directory;
  private final int port = ServerProcess.freePort();
  private ServerProcess process;

  /// @param directory the directory for InfluxDB's data
  /// @param dataOptions more lines for the `[data]` section of the configuration
  public InfluxProcess(Path directory, String... dataOptions)
      throws IOException, InterruptedException {
    this.directory = directory;
    Files.writeString(
        directory.resolve("influxdb.conf"),
        """
        reporting-disabled = true
        bind-address = "127.0.0.1:0"
        [meta]
        dir = "%1$s/meta"
        [data]
        dir = "%1$s/data"
        wal-dir = "%1$s/wal"
        %3$s
        [monitor]
        store-enabled = false
        [http]
        bind-address = "127.0.0.1:%2$s"
        auth-enabled = true
        log-enabled = false
        """
            .formatted(directory, port, String.join("\n", dataOptions)));
    process = launch(directory);
    query("", "CREATE USER %s WITH PASSWORD '%s' WITH ALL PRIVILEGES".formatted(USER, PASSWORD));
  }

  private static ServerProcess launch(Path directory) {
    ServerProcess started =
        ServerProcess.start(
            "influxd",
            List.of("influxd", "-config", "influxdb.conf"),
            directory,
            line -> line.contains("Listening for signals"));
    started.awaitReady();
    return started;
  }

  public String url() {
    return "http://127.0.0.1:" + port;
  }

  /// @return the response as JSON, with times in nanoseconds
  public String query(String database, String statement) throws IOException, InterruptedException {
    URI uri =
        URI.create(
            "%s/query?epoch=ns&u=%s&p=%s&db=%s&q=%s"
                .formatted(
                    url(),
                    USER,
                    PASSWORD,
                    URLEncoder.encode(database, UTF_8),
                    URLEncoder.encode(statement, UTF_8)));
    HttpRequest request =
        HttpRequest.newBuilder(uri)
            .timeout(Duration.ofMinutes(1))
            .POST(HttpRequest.BodyPublishers.noBody())
            .build();
    try (HttpClient http = HttpClient.newHttpClient()) {
      HttpResponse<String> answer = http.send(request, HttpResponse.BodyHandlers.ofString());
      if (answer.statusCode() != 200) {
        throw new IOException(statement + ": " + answer.body());
      }
      return answer.body();
    }
  }

  /// Sends SIGKILL and waits for the process to exit.
  public void kill() {
    process.kill();
    process.awaitEnd(Duration.ofMinutes(1));
    process.close();
  }

  /// Restarts the server after [#kill], with the same port and data.
  public void startAgain() {
    process = launch(directory);
  }

  @Override
  public void close() {
    kill();
  }
}
