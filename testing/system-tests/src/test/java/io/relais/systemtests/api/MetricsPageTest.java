package io.relais.systemtests.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.clients.Certificates;
import io.relais.systemtests.plugins.PluginJar;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Generates `docs/metrics.md` from the Prometheus output of a test node. The node is configured
/// with every feature that produces metrics.
@Tag("repository")
class MetricsPageTest {
  private static final Path PAGE = Path.of("../../docs/metrics.md");
  private static final String WRITE = "./relais test MetricsPageTest -Drelais.write=true";
  private static final Pattern METRIC = Pattern.compile("# HELP (\\w+) (.*)\n# TYPE \\1 (\\w+)");
  private static final Pattern LABEL = Pattern.compile("(\\w+)=\"([^\"]*)\"");

  private static final String HEAD =
      """
      # Metrics

      This page lists all metrics that `GET /metrics` returns. See [monitoring.md](monitoring.md#prometheus) for how to scrape them, \
      and [dropped-messages.md](dropped-messages.md) for the reasons why messages are dropped.

      Each node reports its own metrics. Most counters reset to 0 when the node restarts, but data rule and sink counters keep their values. The `relais_cluster_*` metrics exist only in a cluster. \
      Each bridge, data rule, sink, source, webhook, plugin, tenant and queue has its own series.

      This page is generated. To change it, see [CONTRIBUTING.md](../CONTRIBUTING.md#docs).

      | metric | type | meaning | labels |
      |---|---|---|---|
      """;

  @Test
  void the_page_has_every_metric(@TempDir Path data) throws IOException {
    String generated = generate(scrape(data));
    if (Boolean.getBoolean("relais.write")) {
      Files.writeString(PAGE, generated);
    }

    assertThat(generated).contains("`relais_cluster_quorum`", "`queue-full`");
    assertThat(Files.readString(PAGE)).as("stale; run: " + WRITE).isEqualTo(generated);
  }

  private static String scrape(Path data) throws IOException {
    Certificates certificates = Certificates.make(Files.createDirectory(data.resolve("tls")));
    String dead = "127.0.0.1:" + ServerProcess.freePort();
    try (var relais =
            EmbeddedRelais.start(
                "store=disk",
                "plugins=" + PluginJar.odd("1.0"),
                "data=" + data,
                "node.id=a",
                "tenants.NAME.users=a",
                "queues.a.filter=q",
                "authorization.sources.0.type=http",
                "authorization.sources.0.url=http://" + dead,
                "listeners.1.transport=tls",
                "listeners.1.tls.certificate=" + certificates.certificate(),
                "listeners.1.tls.key=" + certificates.key(),
                "cluster.members=a=127.0.0.1:" + ServerProcess.freePort(),
                "webhooks.0.name=a",
                "webhooks.0.url=http://" + dead,
                "webhooks.0.events=alarm.cleared",
                "bridges.a.url=mqtt://" + dead,
                "bridges.a.topics.0.filter=a",
                "telemetry.rules.a.filter=a",
                "telemetry.sinks.a.type=http",
                "telemetry.sinks.a.url=http://" + dead,
                "telemetry.sources.a.type=redis",
                "telemetry.sources.a.url=redis://" + dead,
                "telemetry.sources.a.stream=a",
                "telemetry.sources.a.to=b");
        var api = Api.ready(relais)) {
      api.post("/api/v1/topic-metrics", Api.json("{'filter': 'a'}")).is(201);
      // These metrics appear a few seconds after startup.
      Set<String> late =
          Set.of("bridge_backlog", "rule_backlog", "sink_backlog", "source_messages_rejected");
      return await()
          .atMost(Duration.ofMinutes(1))
          .until(
              () -> api.get("/metrics").is(200).body(),
              all -> late.stream().allMatch(all::contains));
    }
  }

  private static String generate(String scraped) {
    return METRIC
        .matcher(scraped)
        .results()
        .map(
            match ->
                "| `%s` | %s | %s | %s |\n"
                    .formatted(
                        match.group(1),
                        match.group(3),
                        match.group(2),
                        labels(match.group(1), scraped)))
        .sorted()
        .collect(Collectors.joining("", HEAD, ""));
  }

  /// Lists the labels of `metric` with their values. A label that has only one value is listed
  /// without it, because such a value is a name or a version that is specific to this test node.
  private static String labels(String metric, String scraped) {
    Map<String, Set<String>> values = new TreeMap<>();
    scraped
        .lines()
        .filter(line -> line.startsWith(metric + "{"))
        .flatMap(line -> LABEL.matcher(line).results())
        .forEach(
            label ->
                values.computeIfAbsent(label.group(1), _ -> new TreeSet<>()).add(label.group(2)));
    return values.entrySet().stream()
        .map(
            label ->
                label.getValue().size() == 1
                    ? label.getKey()
                    : label.getKey() + ": `" + String.join("`, `", label.getValue()) + "`")
        .collect(Collectors.joining("; "));
  }
}
