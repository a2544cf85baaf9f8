package io.relais.systemtests.releases;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.systemtests.api.Api;
import io.relais.systemtests.telemetry.Service;
import io.relais.testkit.Clients;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The part of a release's recorded test data ([Sample]) that needs version 9 of the cluster's data
/// format: a session that may not read all that it has subscribed to, a webhook's stream, and a
/// paused backlog of each kind.
final class Format9Data {
  static final String BACKLOGS = "/backlogs";

  private static final long HUNDRED_YEARS_SECONDS = 3_153_600_000L;
  private static final String NOWHERE = "http://127.0.0.1:1";

  /// The setting replaces all webhooks, so it repeats the one that [SampleWriter] sets.
  private static final String WEBHOOKS =
      """
      'webhooks': [
        {'name': 'pager', 'url': 'http://127.0.0.1:1', 'events': ['client.unsubscribed'],
         'headers': [{'name': 'X-Key', 'value': 'abc'}]},
        {'name': '%s', 'url': '%s', 'events': ['message.published'], 'topics': ['%s']}]
      """;

  private Format9Data() {}

  /// @return the API paths that return the data
  static List<String> write(Api api, Clients clients) {
    // An access rule of [DeclaredData] denies a part of this filter.
    clients
        .connected(MQTT_5, options -> options.id("reader").sessionExpiry(HUNDRED_YEARS_SECONDS))
        .timeout(TIMEOUT)
        .subscribe("mail/#", 1)
        .disconnect();

    SampleWriter.change(
        api,
        """
        'telemetry.sinks.removed': {'type': 'http', 'url': 'http://127.0.0.1:1'},
        'telemetry.rules.removed': {'filter': 'kept/+', 'to': ['removed']},
        'bridges.removed': {'url': 'mqtt://127.0.0.1:1', 'topics': [{'filter': 'kept/#'}]},
        'queues.removed': {'filter': 'kept/#'},
        'streams.removed': {'filter': 'kept/#', 'retention': '36500d'},
        """
            + WEBHOOKS.formatted("removed", NOWHERE, "kept/#"));
    SampleWriter.awaitResponse(api, "/subscriptions", "$bridge/removed");
    clients.connected(MQTT_5).timeout(TIMEOUT).publish("kept/1", "4711", 1).disconnect();
    SampleWriter.change(
        api,
        """
        'telemetry.sinks.removed': null, 'telemetry.rules.removed': null, 'bridges.removed': null,
        'queues.removed': null, 'streams.removed': null,
        """
            + WEBHOOKS.formatted("orders", NOWHERE, "orders/#"));
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(api.get("/api/v1" + BACKLOGS).content().findValuesAsString("kind"))
                    .containsExactly("bridge", "queue", "rule", "stream", "webhook"));
    return List.of(BACKLOGS);
  }

  /// Checks the data that no API path returns.
  static void assertExported(Path export) throws IOException {
    assertThat(Files.readString(export))
        .contains(
            "-mail/private/#", "\"paused\":true", "webhook-destinations", "configured-queues");
  }

  /// Asserts that a removed webhook gets its message when it returns.
  static void assertStillWorks(Api api) {
    try (var service = new Service()) {
      SampleWriter.change(api, WEBHOOKS.formatted("removed", service.url(), "kept/#"));

      await().atMost(TIMEOUT).until(() -> String.join("", service.bodies).contains("4711"));
    }
  }
}
