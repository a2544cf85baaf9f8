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
/// Owner: its lock for changes. Any thread may ask.
final class Webhooks implements AutoCloseable {
  private final Taps taps;
  private volatile List<Webhook> running = List.of();
  private boolean closed;

  Webhooks(Taps taps) {
    this.taps = taps;
  }

  /// @param wanted from [#make]. One that runs under the same name takes over its settings, unless
  ///   its scope changes, because its waiting events are not meant for the new tenant
  synchronized void change(List<Webhook> wanted) {
    if (closed) {
      return;
    }
    Map<String, Webhook> before = new HashMap<>();
    running.forEach(one -> before.put(one.settings().name(), one));
    List<Webhook> next = new ArrayList<>();
    for (Webhook one : wanted) {
      Webhook old = before.remove(one.settings().name());
      if (old != null && !old.settings().scope().equals(one.settings().scope())) {
        old.remove(taps::untap);
        old = null;
      }
      if (old == null) {
        one.start(taps::tap);
      } else {
        old.change(one.settings(), taps::tap, taps::untap);
      }
      next.add(old == null ? one : old);
    }
    before.values().forEach(one -> one.remove(taps::untap));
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

  /// They hold nothing that must be closed until they start.
  ///
  /// @throws IOException with the file that causes the problem
  static List<Webhook> make(
      List<WebhookConfiguration> configured, Map<String, TenantConfiguration> tenants, Clock clock)
      throws IOException {
    List<Webhook> made = new ArrayList<>();
    for (WebhookConfiguration one : configured) {
      made.add(new Webhook(settings(one, WebhookScope.of(one.tenant(), tenants)), clock));
    }
    return made;
  }

  private static WebhookSettings settings(WebhookConfiguration one, WebhookScope scope)
      throws IOException {
    List<WebhookSettings.Header> headers = new ArrayList<>();
    for (WebhookHeaderConfiguration header : one.headers()) {
      headers.add(new WebhookSettings.Header(header.name(), header.read()));
    }
    return new WebhookSettings(
        one.name(),
        one.uri(),
        one.events().stream().distinct().map(WebhookEvent::of).filter(Objects::nonNull).toList(),
        one.topics(),
        headers,
        one.batchEvents(),
        one.batchTime(),
        one.queueEvents(),
        one.timeout(),
        one.attempts(),
        one.retryWait(),
        one.ca(),
        scope);
  }
}
