package io.relais.features.webhooks;

import io.relais.node.feature.Taps;
import io.relais.runtime.Clock;
import io.relais.server.config.TenantConfiguration;
import io.relais.server.config.WebhookConfiguration;
import io.relais.server.config.WebhookEvent;
import io.relais.server.config.WebhookHeaderConfiguration;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// The webhooks of a node.
///
/// Owner: its lock guards changes. Query methods may be called from any thread.
final class Webhooks implements AutoCloseable {
  private final Taps taps;
  private volatile List<Webhook> running = List.of();
  private boolean closed;

  Webhooks(Taps taps) {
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
      if (old != null && !old.settings().scope().equals(webhook.settings().scope())) {
        old.remove(taps::untap);
        old = null;
      }
      if (old == null) {
        webhook.start(taps::tap);
      } else {
        old.change(webhook.settings(), taps::tap, taps::untap);
      }
      next.add(old == null ? webhook : old);
    }
    before.values().forEach(webhook -> webhook.remove(taps::untap));
    running = List.copyOf(next);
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
    running.forEach(Webhook::close);
  }

  /// Creates the webhooks without starting them. They do not need to be closed unless they are
  /// started.
  ///
  /// @throws IOException if a file cannot be used. The message names the file
  static List<Webhook> create(
      List<WebhookConfiguration> configured, Map<String, TenantConfiguration> tenants, Clock clock)
      throws IOException {
    List<Webhook> webhooks = new ArrayList<>();
    for (WebhookConfiguration configuration : configured) {
      webhooks.add(
          new Webhook(
              settings(configuration, WebhookScope.of(configuration.tenant(), tenants)), clock));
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
