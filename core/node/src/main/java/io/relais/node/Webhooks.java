package io.relais.node;

import io.relais.broker.Administration;
import io.relais.broker.webhook.Webhook;
import io.relais.broker.webhook.WebhookEvent;
import io.relais.broker.webhook.WebhookSettings;
import io.relais.formats.SavedText;
import io.relais.server.config.WebhookConfiguration;
import io.relais.server.config.WebhookHeaderConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The webhooks of a node.
///
/// Owner: its lock for changes. Any thread may ask.
final class Webhooks implements AutoCloseable {
  private final Administration broker;
  private volatile List<Webhook> running = List.of();
  private boolean closed;

  Webhooks(Administration broker) {
    this.broker = broker;
  }

  /// @param wanted from [#make]. One that runs under the same name takes over its settings
  synchronized void change(List<Webhook> wanted) {
    if (closed) {
      return;
    }
    Map<String, Webhook> before = new HashMap<>();
    running.forEach(one -> before.put(one.settings().name(), one));
    List<Webhook> next = new ArrayList<>();
    for (Webhook one : wanted) {
      Webhook old = before.remove(one.settings().name());
      if (old == null) {
        one.start(broker.messages()::tap);
      } else {
        old.change(one.settings(), broker.messages()::tap, broker.messages()::untap);
      }
      next.add(old == null ? one : old);
    }
    before.values().forEach(one -> one.remove(broker.messages()::untap));
    running = List.copyOf(next);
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
  static List<Webhook> make(List<WebhookConfiguration> configured) throws IOException {
    List<Webhook> made = new ArrayList<>();
    for (WebhookConfiguration one : configured) {
      made.add(new Webhook(settings(one), InstantSource.system()));
    }
    return made;
  }

  private static WebhookSettings settings(WebhookConfiguration one) throws IOException {
    List<WebhookSettings.Header> headers = new ArrayList<>();
    for (WebhookHeaderConfiguration header : one.headers()) {
      headers.add(new WebhookSettings.Header(header.name(), value(header)));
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
        one.ca());
  }

  static String value(WebhookHeaderConfiguration header) throws IOException {
    Path file = header.valueFile();
    if (file == null) {
      return Objects.requireNonNull(header.value());
    }
    String value = SavedText.lenient(Files.readAllBytes(file)).strip();
    if (!WebhookHeaderConfiguration.isValue(value)) {
      throw new IOException(file + ": it contains characters that a header cannot have");
    }
    return value;
  }
}
