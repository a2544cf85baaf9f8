package io.relais.node.config;

import io.relais.protocol.Mount;
import io.relais.protocol.Topics;
import io.relais.runtime.settings.NewKey;
import io.relais.spi.Key;
import io.relais.spi.Violations;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A webhook: an HTTP service that receives events.
public record WebhookConfiguration(
    @Key("Name in logs, metrics and the API: letters, digits, `-` and `_`.") String name,
    @Key(
            "URL of the service: `https`, or `http` on this machine. Relais sends a POST request"
                + " for each batch, as [webhooks.md](webhooks.md) describes.")
        String url,
    @Key(
            "Events to send: `client.connected`, `client.disconnected`, `client.subscribed`,"
                + " `client.unsubscribed`, `message.dropped`, `message.published`,"
                + " `alarm.raised`, `alarm.cleared`.")
        List<String> events,
    @Key(value = "Topic filters for `message.published`.", defaultValue = "") List<String> topics,
    @Key("Headers to send with each request. They can contain secrets.")
        List<WebhookHeaderConfiguration> headers,
    @Key(value = "Events per request, 1 to 10000.", defaultValue = "100") int batchEvents,
    @Key(
            value =
                "How long Relais waits for more events before it sends a batch, up to 1 minute.",
            defaultValue = "100ms")
        Duration batchTime,
    @Key(
            value =
                "Maximum number of events in memory, 1 to 1000000. They are also limited to 64 MiB."
                    + " Relais drops excess events, and raises an alarm. QoS 1 and 2 messages are stored, and do not count.",
            defaultValue = "10000")
        int queueEvents,
    @Key(value = "How long Relais waits for a response, 10 ms to 1 minute.", defaultValue = "5s")
        Duration timeout,
    @Key(
            value =
                "How many times Relais tries to send a batch before it sets the events aside, up to 100. `0`:"
                    + " retry until it succeeds.",
            defaultValue = "0")
        int attempts,
    @Key(
            value =
                "Delay before the first retry, 1 ms to 1 minute. It doubles with each attempt, up to a minute.",
            defaultValue = "1s")
        Duration retryWait,
    @Key(
            value = "PEM file with the CA certificates to trust, instead of the JDK's trust store.",
            mustExist = true)
        @Nullable Path ca,
    @Key(
            value =
                "Allows `http` to another machine. Anyone on the network path can then read the data.",
            defaultValue = "false")
        boolean insecure,
    @Key(
            "Limits the webhook to the clients and messages of this [tenant](tenants.md). `topics` and the requests then use the tenant's own names, without the mount point.")
        @NewKey(5)
        @Nullable String tenant) {
  static final int TOPICS_MAX = 100;

  public WebhookConfiguration {
    events = List.copyOf(events);
    topics = List.copyOf(topics);
    headers = List.copyOf(headers);
    Violations violations = new Violations();
    violations.require(
        name.matches("[A-Za-z0-9_-]{1,64}"),
        "name",
        "is '%s'; use 1 to 64 letters, digits, - and _".formatted(name));
    String problem = WebAddress.problem(url, insecure);
    violations.require(problem == null, "url", String.valueOf(problem), "insecure");
    violations.require(
        !events.isEmpty(), "events", "is empty, so the webhook would receive nothing");
    for (String event : events) {
      violations.require(
          WebhookEvent.of(event) != null,
          "events",
          "contains '%s'; choose from %s"
              .formatted(event, String.join(", ", WebhookEvent.labels())));
      violations.require(
          tenant == null
              || event.startsWith("client.")
              || event.equals(WebhookEvent.MESSAGE_PUBLISHED.label()),
          "events",
          "contains '%s', but a webhook with a tenant can send only client events and message.published; use a webhook without a tenant for other events"
              .formatted(event),
          "tenant");
    }
    for (String topic : topics) {
      String wrong = Topics.problemWithFilter(topic);
      violations.require(wrong == null, "topics", "has '%s': %s".formatted(topic, wrong));
    }
    violations.require(
        topics.size() <= TOPICS_MAX,
        "topics",
        "has %d entries, more than %d".formatted(topics.size(), TOPICS_MAX));
    violations.require(
        topics.isEmpty() != events.contains(WebhookEvent.MESSAGE_PUBLISHED.label()),
        "topics",
        "needs the message.published event, and that event needs topics",
        "events");
    violations.range("batch-events", batchEvents, 1, 10_000);
    violations.range("batch-time", batchTime, Duration.ZERO, Duration.ofMinutes(1));
    violations.range("queue-events", queueEvents, 1, 1_000_000);
    violations.range("timeout", timeout, Duration.ofMillis(10), Duration.ofMinutes(1));
    violations.range("attempts", attempts, 0, 100);
    violations.range("retry-wait", retryWait, Duration.ofMillis(1), Duration.ofMinutes(1));
    violations.throwIfAny();
  }

  /// Whether this webhook sends any of the events that are published at `$events/...`.
  boolean needsEvents() {
    return events.stream()
        .anyMatch(event -> WebhookEvent.of(event) != WebhookEvent.MESSAGE_PUBLISHED);
  }

  /// Rejects topic filters that begin with the topic prefix of the webhook's tenant. The filters
  /// are relative to that prefix, so such a filter would silently match none of the intended
  /// topics. An unknown tenant is not an error here, because the API can add the tenant later.
  void checkTopics(String key, Map<String, TenantConfiguration> tenants, Violations violations) {
    TenantConfiguration owner = tenant == null ? null : tenants.get(tenant);
    if (tenant == null || owner == null) {
      return;
    }
    Mount mount = owner.settings(tenant).mount();
    for (String filter : topics) {
      violations.require(
          !mount.contains(filter),
          key + ".topics",
          "has '%s', but a webhook with a tenant takes filters without the mount point; write '%s'"
              .formatted(filter, mount.unmounted(filter)),
          key + ".tenant");
    }
  }

  public URI uri() {
    return URI.create(url);
  }
}
