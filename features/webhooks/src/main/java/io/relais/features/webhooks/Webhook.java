package io.relais.features.webhooks;

import io.relais.broker.Tap;
import io.relais.formats.tls.ClientTls;
import io.relais.runtime.Clock;
import io.relais.runtime.OutageLog;
import io.relais.runtime.Worker;
import io.relais.server.config.WebhookEvent;
import io.relais.spi.toolkit.Bisector;
import io.relais.storage.Message;
import io.relais.telemetry.Failures;
import io.relais.telemetry.LastError;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends events and messages to an HTTP service in JSON batches. The webhook subscribes to the
/// topics of its events, so the broker does not create events that nobody needs.
///
/// Owner: event loops add events, and the `relais-webhook-NAME` thread sends them. Only one thread
/// at a time may start or change the webhook. Limits: see [EventQueue].
public final class Webhook implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Webhook.class);

  /// Collects the messages that match a filter, on the node to which their publisher is connected.
  private record Tapped(
      Webhook webhook, String filter, WebhookEvent event, List<String> earlierFilters)
      implements Tap {
    @Override
    public void offer(Message message) {
      WebhookScope scope = webhook.settings.scope();
      if (scope.contains(message.topic())) {
        webhook.offer(
            new Occurrence(event, earlierFilters, scope, message, webhook.clock.millis()));
      }
    }

    @Override
    public boolean isOncePerCluster() {
      return true;
    }
  }

  private final Clock clock;
  private final Worker worker;
  private final EventQueue queue = new EventQueue();
  private final WebhookSender.Tally tally;
  private final AtomicLong queueFull = new AtomicLong();
  private final List<Tapped> taps = new ArrayList<>();
  private volatile WebhookSettings settings;
  private volatile WebhookSender sender;
  private WebhookClient client;

  /// @throws IOException if the CA file cannot be used
  public Webhook(WebhookSettings settings, Clock clock) throws IOException {
    this.settings = settings;
    this.clock = clock;
    if (settings.ca() != null) {
      var unused = new ClientTls(settings.ca(), null, null).trust();
    }
    tally = new WebhookSender.Tally(clock);
    String unknownTenant = settings.scope().problem();
    if (unknownTenant != null) {
      tally.lastError = new LastError(unknownTenant, Instant.ofEpochMilli(clock.millis()));
    }
    open(settings);
    worker = Worker.platform("webhook-" + settings.name(), new Sending());
  }

  /// Starts collecting events.
  ///
  /// @param tap subscribes a [Tap] (a message receiver without a session) to a topic filter
  public void start(BiConsumer<String, Tap> tap) {
    worker.start();
    change(settings, tap, (unused, unused2) -> {});
  }

  /// Applies new settings. The counters and the queued events are kept.
  public void change(
      WebhookSettings next, BiConsumer<String, Tap> tap, BiConsumer<String, Tap> untap) {
    settings = next;
    List<Tapped> desiredTaps = new ArrayList<>();
    for (WebhookEvent event : next.events()) {
      String topic = event.topic();
      List<String> filters =
          next.scope().brokerFilters(topic == null ? next.topics() : List.of(topic));
      for (int i = 0; i < filters.size(); i++) {
        desiredTaps.add(new Tapped(this, filters.get(i), event, filters.subList(0, i)));
      }
    }
    for (Tapped tapped : desiredTaps) {
      if (!taps.contains(tapped)) {
        taps.add(tapped);
        tap.accept(tapped.filter, tapped);
      }
    }
    taps.stream()
        .filter(tapped -> !desiredTaps.contains(tapped))
        .forEach(tapped -> untap.accept(tapped.filter, tapped));
    taps.retainAll(desiredTaps);
  }

  /// Unsubscribes and stops a webhook that is no longer configured.
  public void remove(BiConsumer<String, Tap> untap) {
    taps.forEach(tapped -> untap.accept(tapped.filter, tapped));
    close();
  }

  /// Runs on an event loop.
  private void offer(Occurrence occurrence) {
    if (!queue.offer(occurrence, settings.queueEvents())) {
      queueFull.incrementAndGet();
    } else {
      worker.wake();
    }
  }

  private final class Sending implements Worker.Task {
    private final OutageLog outage = new OutageLog(LOG, "webhook " + settings.name());

    @Override
    public Duration step() throws InterruptedException {
      WebhookSettings latestSettings = settings;
      if (!sender.settings.equals(latestSettings)) {
        client.close();
        open(latestSettings);
      }
      Duration pause = sender.step();
      outage.update(problem());
      return pause;
    }

    @Override
    public void onStop() {
      client.close();
    }
  }

  private void open(WebhookSettings newSettings) {
    client = new WebhookClient(newSettings);
    sender = new WebhookSender(newSettings, queue, tally, client::post, clock);
  }

  // ---- may be called from any thread

  public WebhookSettings settings() {
    return settings;
  }

  public WebhookState state() {
    LastError error = tally.lastError;
    return new WebhookState(
        queue.size(),
        tally.sent.get(),
        tally.retries.get(),
        queueFull.get(),
        tally.failed.get(),
        tally.refused.get(),
        error == null ? null : error.message(),
        error == null ? 0 : error.at().toEpochMilli());
  }

  /// Returns why the webhook sends nothing or why its events are delayed, or null if it is working.
  public @Nullable String problem() {
    String unknownTenant = settings.scope().problem();
    return unknownTenant == null ? sender.problem() : unknownTenant;
  }

  public Failures failures() {
    return tally.failures;
  }

  /// Events that are still in the queue are lost.
  @Override
  public void close() {
    if (!worker.isStopped() && queue.size() > 0) {
      LOG.warn(
          "The webhook {} is stopping, so its {} waiting events are lost",
          settings.name(),
          queue.size());
    }
    worker.close();
  }

  /// Posts an empty batch on a separate connection. May be called from any thread, and may block.
  ///
  /// @return a description of the response
  /// @throws IOException if the test fails, with a message for operators
  public String test() throws IOException, InterruptedException {
    try (var testClient = new WebhookClient(settings)) {
      if (testClient.post(List.of()) instanceof Bisector.Refused refused) {
        throw new IOException(refused.reason());
      }
      return "The service accepts an empty list of events";
    }
  }
}
