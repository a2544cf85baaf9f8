package io.relais.systemtests.packages;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.marcnuri.helm.Helm;
import com.marcnuri.helm.LintResult;
import io.relais.runtime.FakeHttpServer;
import io.relais.runtime.FakeHttpServer.Response;
import io.relais.testkit.Commands;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/// Renders and lints the chart with the real Helm.
///
/// Helm runs in a separate JVM, because it is a Go library and would otherwise take over the signal
/// handlers for all later tests. That JVM serves all calls of [#render], because starting it costs
/// far more than rendering.
///
/// Owner: the test thread.
///
/// Limits: five minutes per call.
final class Chart implements AutoCloseable {
  private static final Path SOURCE = Path.of("../../dist/deploy/helm/relais");
  private static final String SUCCEEDED = "\0succeeded";
  private static final String FAILED = "\0failed";
  private static final int MINUTES_MAX = 5;

  private final Path folder;
  private final Process helm;

  /// @param folder the folder for Helm's files, which must exist until [#close()] has returned
  Chart(Path folder) throws IOException {
    this.folder = folder;
    Path options =
        Files.writeString(
            folder.resolve("options"), "-cp '" + System.getProperty("java.class.path") + "'");
    helm =
        new ProcessBuilder(
                "env",
                "-i",
                "HOME=" + folder,
                "KUBECONFIG=" + folder.resolve("kubeconfig"),
                System.getProperty("java.home") + "/bin/java",
                "--enable-native-access=ALL-UNNAMED",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + folder,
                "@" + options,
                Chart.class.getName())
            .redirectErrorStream(true)
            .start();
  }

  /// Returns the manifests of the release `relais` in the namespace `relais`.
  ///
  /// @param secrets the Kubernetes Secrets that already exist
  String render(String values, JsonNode... secrets) throws IOException {
    // The Java binding for Helm cannot pass values to the linter, so write them as the defaults of
    // a copy of the chart.
    Path copy = Files.createTempDirectory(folder, "chart").resolve("relais");
    Commands.run("cp", "-rT", SOURCE.toString(), copy.toString());
    var yaml = new YAMLMapper();
    JsonNode merged = yaml.readTree(SOURCE.resolve("values.yaml"));
    merged.withObject("image").put("repository", "registry.example.com/relais");
    yaml.writeValue(
        copy.resolve("values.yaml"),
        withoutNulls(yaml.readerForUpdating(merged).readValue(values)));
    try (FakeHttpServer api = api(secrets)) {
      String kubeconfig =
          """
          current-context: a
          contexts: [{ name: a, context: { cluster: a } }]
          clusters: [{ name: a, cluster: { server: "http://127.0.0.1:%d" } }]
          """
              .formatted(api.port());
      Files.writeString(folder.resolve("kubeconfig"), kubeconfig);
      runHelm(copy);
    }
    return Files.readString(manifestsOf(copy));
  }

  /// Removes all null values, because in Helm a null deletes the value.
  private static JsonNode withoutNulls(JsonNode values) {
    if (values instanceof ObjectNode section) {
      section.removeNulls().forEach(Chart::withoutNulls);
    }
    return values;
  }

  /// Starts a fake Kubernetes API for the chart's `lookup` calls, which would otherwise query the
  /// developer's cluster.
  private static FakeHttpServer api(JsonNode... secrets) {
    var json = Map.of("Content-Type", "application/json");
    String kinds =
        """
        {"resources": [{"name": "secrets", "kind": "Secret", "namespaced": true}]}
        """;
    var api = new FakeHttpServer();
    api.on("/api/v1", _ -> new Response(200, kinds, json));
    api.on("/api/v1/namespaces", _ -> new Response(404));
    for (JsonNode secret : secrets) {
      api.on(
          "/api/v1/namespaces/relais/secrets/" + secret.at("/metadata/name").asString(),
          _ -> new Response(200, secret.toString(), json));
    }
    return api;
  }

  private void runHelm(Path chart) throws IOException {
    helm.outputWriter(UTF_8).append(chart + "\n").flush();
    CompletableFuture<Void> timeout =
        CompletableFuture.runAsync(
            helm.toHandle()::destroyForcibly,
            CompletableFuture.delayedExecutor(MINUTES_MAX, TimeUnit.MINUTES));
    try {
      var output = new StringJoiner("\n");
      BufferedReader lines = helm.inputReader(UTF_8);
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.equals(SUCCEEDED)) {
          return;
        }
        if (line.equals(FAILED)) {
          throw new AssertionError("Helm rejected the chart:\n" + output);
        }
        output.add(line);
      }
      throw new AssertionError("Helm exited or timed out; its output:\n" + output);
    } finally {
      timeout.cancel(false);
    }
  }

  private static Path manifestsOf(Path chart) {
    return chart.resolveSibling("manifests.yaml");
  }

  @Override
  public void close() {
    helm.destroyForcibly().onExit().join();
  }

  /// The entry point of the JVM that runs Helm. Each line of standard input names the folder of a
  /// chart.
  public static void main(String[] arguments) throws IOException {
    var lines = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      try {
        renderAndLint(Path.of(line));
        System.out.println("\n" + SUCCEEDED);
      } catch (RuntimeException e) {
        e.printStackTrace(System.out);
        System.out.println(FAILED);
      }
    }
  }

  private static void renderAndLint(Path chart) throws IOException {
    var helm = new Helm(chart);
    Files.writeString(
        manifestsOf(chart),
        helm.template()
            .withName("relais")
            .withNamespace("relais")
            .withKubeVersion("1.30.0")
            .call());
    LintResult lint = helm.lint().strict().call();
    if (lint.isFailed()) {
      throw new IllegalArgumentException(String.join("\n", lint.getMessages()));
    }
  }
}
