package io.relais.features.webhooks;

import io.relais.broker.routing.Tap;
import io.relais.connectors.aside.SetAsideStore;
import io.relais.formats.tls.ClientTls;
import io.relais.node.config.WebhookEvent;
import io.relais.rules.Failures;
import io.relais.rules.LastError;
import io.relais.runtime.Clock;
import io.relais.runtime.OutageLog;
import io.relais.runtime.Worker;
import io.relais.spi.toolkit.Bisector;
import io.relais.storage.Message;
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
/// topics of its events, so the broker does not create events that nobody needs. QoS 1 and 2
/// messages come from its [Backlog] instead.
///
/// Owner: event loops add events, and the `relais-webhook-NAME` thread sends them. Only one thread
/// at a time may start or change the webhook. Limits: see [EventQueue].
public final class Webhook implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Webhook.class);

  /// How often an idle webhook checks whether its node has become the one that sends the backlog,
  /// and whether an operator has requested a retry.
  private static final Duration DUTY_POLL = Duration.ofSeconds(1);

  /// Collects the messages that match a filter, on the node to which their publisher is connected.
  private record Tapped(
      Webhook webhook,
      String filter,
      WebhookEvent event,
      List<String> earlierFilters,
      boolean isRecordable)
      implements Tap {
    @Override
    public void offer(Message message) {
      if (message.qos() > 0 && isRecordable && webhook.backlog.isRecording(filter)) {
        return;
      }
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
  private final Backlog backlog;
  private final EventQueue queue;
  private final WebhookSender.Tally tally;
  private final AtomicLong queueFull = new AtomicLong();
  private final List<Tapped> taps = new ArrayList<>();
  private volatile WebhookSettings settings;
  private volatile WebhookSender sender;
  private WebhookClient client;
  private volatile @Nullable EventRetries retries;
  private long reportedQueueFull; // this and the next field: guarded by this object's lock
  private long reportedGivenUp;
  private long announcedBelow; // owned by the applier

  /// Creates a webhook that keeps all events in memory.
  ///
  /// @throws IOException if the CA file cannot be used
  public Webhook(WebhookSettings settings, Clock clock) throws IOException {
    this(settings, Backlog.NONE, clock);
  }

  Webhook(WebhookSettings settings, Backlog backlog, Clock clock) throws IOException {
    this.backlog = backlog;
    queue = new EventQueue(backlog);
    this.settings = settings;
    this.clock = clock;
    if (settings.ca() != null) {
      var unused = new ClientTls(settings.ca(), null, null).trust();
    }
    tally = new WebhookSender.Tally(backlog, clock);
    String unknownTenant = settings.scope().problem();
    if (unknownTenant != null) {
      tally.lastError = new LastError(unknownTenant, Instant.ofEpochMilli(clock.millis()));
    }
    open(settings);
    worker = Worker.platform("webhook-" + settings.name(), new Sending());
  }

  /// Whether this webhook can take the settings of another, and keep its own events.
  boolean canBecome(Webhook other) {
    return settings.scope().equals(other.settings.scope())
        && backlog.name().equals(other.backlog.name());
  }

  /// Starts collecting events.
  ///
  /// @param tap subscribes a [Tap] (a message receiver without a session) to a topic filter
  public void start(BiConsumer<String, Tap> tap) {
    backlog.refresh();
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
        boolean isRecordable = topic == null && WebhookStreams.canRecord(filters.get(i));
        desiredTaps.add(
            new Tapped(this, filters.get(i), event, filters.subList(0, i), isRecordable));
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
    worker.wake();
  }

  /// Unsubscribes and stops a webhook that is no longer configured.
  public void remove(BiConsumer<String, Tap> untap) {
    taps.forEach(tapped -> untap.accept(tapped.filter, tapped));
    close();
  }

  /// Runs on the applier, after any stream has changed.
  void onStreamsChanged() {
    Backlog.Waiting waiting = backlog.waiting();
    if (waiting != null && waiting.below() != announcedBelow) {
      announcedBelow = waiting.below();
      worker.wake();
    }
  }

  /// Leaves the backlog in the store, and sends the events in memory without waiting for more.
  void onStopping() {
    backlog.close();
    sender.onStopping();
    worker.wake();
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
      backlog.refresh();
      Duration pause = sender.step();
      outage.update(problem());
      EventRetries current = retries;
      if (current != null && backlog.retriesSetAside() && !sender.isPaused() && current.step()) {
        String failure = current.problem();
        if (failure != null) {
          tally.lastError = new LastError(failure, clock.instant());
        }
        return Duration.ZERO;
      }
      return pause.compareTo(DUTY_POLL) < 0 ? pause : DUTY_POLL;
    }

    @Override
    public void onStop() {
      client.close();
    }
  }

  private void open(WebhookSettings newSettings) {
    client = new WebhookClient(newSettings);
    sender = new WebhookSender(newSettings, queue, tally, client::post, clock);
    SetAsideStore setAside = backlog.setAsideEvents();
    retries =
        setAside == null
            ? null
            : new EventRetries(newSettings, setAside, client::post, tally.sent, clock);
  }

  // ---- may be called from any thread

  public WebhookSettings settings() {
    return settings;
  }

  public WebhookState state() {
    LastError error = tally.lastError;
    Backlog.Waiting stored = backlog.waitingNow();
    return new WebhookState(
        queue.sizeInMemory() + (stored == null ? 0 : stored.below() - stored.from()),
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
    String problem = unknownTenant == null ? sender.problem() : unknownTenant;
    EventRetries current = retries;
    return problem == null && current != null && backlog.retriesSetAside()
        ? current.problem()
        : problem;
  }

  /// Returns the number of events that a stop would lose.
  long eventsInMemory() {
    return queue.sizeInMemory();
  }

  /// Reports the events that were dropped since the last call.
  synchronized void reportDrops(DropAlarm alarm) {
    long full = queueFull.get();
    long givenUp = tally.failed.get() + tally.refused.get();
    alarm.onDropped(
        settings.name(), full - reportedQueueFull, "its queue is full (queue-events, or 64 MiB)");
    alarm.onDropped(settings.name(), givenUp - reportedGivenUp, tally.givenUp.dropReason());
    reportedQueueFull = full;
    reportedGivenUp = givenUp;
  }

  public Failures failures() {
    return tally.failures;
  }

  /// Events that are still in memory are lost.
  @Override
  public void close() {
    if (!worker.isStopped() && queue.sizeInMemory() > 0) {
      LOG.warn(
          "The webhook {} is stopping, so its {} waiting events are lost",
          settings.name(),
          queue.sizeInMemory());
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
