package io.relais.node;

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
import java.util.List;
import java.util.Objects;

/// Creates the configured webhooks.
final class Webhooks {
  private Webhooks() {}

  /// @throws IOException with the file that causes the problem
  static List<Webhook> make(List<WebhookConfiguration> configured) throws IOException {
    List<Webhook> made = new ArrayList<>();
    try {
      for (WebhookConfiguration one : configured) {
        made.add(new Webhook(settings(one), InstantSource.system()));
      }
    } catch (IOException e) {
      made.forEach(Webhook::close);
      throw e;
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

  private static String value(WebhookHeaderConfiguration header) throws IOException {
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
