package io.relais.features.webhooks;

import io.relais.node.config.TenantConfiguration;
import io.relais.node.config.WebhookConfiguration;
import io.relais.node.config.WebhookEvent;
import io.relais.node.config.WebhookHeaderConfiguration;
import io.relais.node.feature.Taps;
import io.relais.runtime.Clock;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The webhooks of a node.
///
/// Owner: its lock guards changes. Query methods may be called from any thread.
final class Webhooks implements AutoCloseable {
  /// How long a stopping node waits for its webhooks to send the events that are in memory.
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

  private static final Duration STOP_POLL = Duration.ofMillis(5);

  private final Taps taps;
  private final DropAlarm drops;
  private final Clock clock;
  private volatile List<Webhook> running = List.of();
  private boolean closed;

  Webhooks(Taps taps, DropAlarm drops, Clock clock) {
    this.drops = drops;
    this.clock = clock;
    this.taps = taps;
  }

  /// @param configured the webhooks returned by `create`. A running webhook with the same name
  ///   keeps running with the new settings. If the scope has changed, it is replaced instead,
  ///   because its queued events are not meant for the new tenant
  synchronized void change(List<Webhook> configured) {
    if (closed) {
      return;
    }
    Map<String, Webhook> before = new HashMap<>();
    running.forEach(webhook -> before.put(webhook.settings().name(), webhook));
    List<Webhook> next = new ArrayList<>();
    for (Webhook webhook : configured) {
      Webhook old = before.remove(webhook.settings().name());
      if (old != null && !old.canBecome(webhook)) {
        remove(old);
        old = null;
      }
      if (old == null) {
        webhook.start(taps::tap);
      } else {
        old.change(webhook.settings(), taps::tap, taps::untap);
      }
      next.add(old == null ? webhook : old);
    }
    before.values().forEach(this::remove);
    running = List.copyOf(next);
  }

  private void remove(Webhook webhook) {
    webhook.remove(taps::untap);
    webhook.reportDrops(drops);
    drops.onDropped(
        webhook.settings().name(),
        webhook.eventsInMemory(),
        "it was removed, renamed or replaced, or its tenant has changed");
  }

  Optional<Webhook> find(String name) {
    return running.stream().filter(webhook -> webhook.settings().name().equals(name)).findFirst();
  }

  List<Webhook> all() {
    return running;
  }

  @Override
  public synchronized void close() {
    closed = true;
    awaitLastEvents();
    running.forEach(Webhook::close);
    drops.onStop(
        running.stream()
            .filter(webhook -> webhook.eventsInMemory() > 0)
            .collect(
                Collectors.toMap(webhook -> webhook.settings().name(), Webhook::eventsInMemory)));
  }

  private void awaitLastEvents() {
    long start = clock.nanos();
    try {
      while (clock.nanos() - start < STOP_TIMEOUT.toNanos()
          && running.stream()
              .anyMatch(webhook -> webhook.eventsInMemory() > 0 && webhook.problem() == null)) {
        Thread.sleep(STOP_POLL);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Creates the webhooks without starting them. They do not need to be closed unless they are
  /// started.
  ///
  /// @throws IOException if a file cannot be used. The message names the file
  static List<Webhook> create(
      List<WebhookConfiguration> configured,
      Map<String, TenantConfiguration> tenants,
      Function<WebhookSettings, Backlog> backlogs,
      Clock clock)
      throws IOException {
    List<Webhook> webhooks = new ArrayList<>();
    for (WebhookConfiguration configuration : configured) {
      WebhookSettings settings =
          settings(configuration, WebhookScope.of(configuration.tenant(), tenants));
      webhooks.add(new Webhook(settings, backlogs.apply(settings), clock));
    }
    return webhooks;
  }

  private static WebhookSettings settings(WebhookConfiguration configuration, WebhookScope scope)
      throws IOException {
    List<WebhookSettings.Header> headers = new ArrayList<>();
    for (WebhookHeaderConfiguration header : configuration.headers()) {
      headers.add(new WebhookSettings.Header(header.name(), header.read()));
    }
    return new WebhookSettings(
        configuration.name(),
        configuration.uri(),
        configuration.events().stream()
            .distinct()
            .map(WebhookEvent::of)
            .filter(Objects::nonNull)
            .toList(),
        configuration.topics(),
        headers,
        configuration.batchEvents(),
        configuration.batchTime(),
        configuration.queueEvents(),
        configuration.timeout(),
        configuration.attempts(),
        configuration.retryWait(),
        configuration.ca(),
        scope);
  }
}
