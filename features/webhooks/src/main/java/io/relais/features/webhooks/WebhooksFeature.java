package io.relais.features.webhooks;

import io.relais.cluster.Store;
import io.relais.connectors.Destination;
import io.relais.node.FeatureFactory;
import io.relais.node.FileCheck;
import io.relais.node.config.Configuration;
import io.relais.node.config.WebhookConfiguration;
import io.relais.node.context.FeatureContext;
import io.relais.node.feature.AlarmKind;
import io.relais.node.feature.EntryTester;
import io.relais.node.feature.Feature;
import io.relais.node.feature.Meters;
import io.relais.node.feature.Stage;
import io.relais.node.feature.Trouble;
import io.relais.runtime.Clock;
import io.relais.storage.DataDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Runs the webhooks in the `webhooks` setting. They stop after the broker, so that they can send
/// its last events.
public final class WebhooksFeature implements Feature, EntryTester {
  private static final AlarmKind FAILING = AlarmKind.outage("webhook-failing");

  public static final class Factory implements FeatureFactory<WebhooksFeature> {
    @Override
    public WebhooksFeature start(FeatureContext context) throws IOException {
      return new WebhooksFeature(context);
    }

    @Override
    public Map<String, FileCheck.Reading> files(Configuration configuration) {
      return Map.of(
          "webhooks",
          () ->
              Webhooks.create(
                  configuration.webhooks(),
                  configuration.tenants(),
                  unused -> Backlog.NONE,
                  Clock.SYSTEM));
    }
  }

  private final Clock clock;
  private final boolean isIsolated;
  private final Store store;
  private final DropAlarm drops;
  private final Webhooks webhooks;
  private final WebhookStreams streams;

  private WebhooksFeature(FeatureContext context) throws IOException {
    clock = context.clock();
    isIsolated = context.isIsolated();
    store = context.broker().store();
    Path data = context.data();
    drops = new DropAlarm(clock, data == null ? null : data.resolve(DataDirectory.LOST_EVENTS));
    drops.onStart();
    webhooks = new Webhooks(context.taps(), drops, clock);
    streams = new WebhookStreams(store);
    // A node that has rejected the settings of the API lacks their webhooks, so it must not pause
    // their streams.
    prepare(context.configuration(), context.running().rejectionReason() == null).run();
    store.streams().alsoWhenChanged(() -> webhooks.all().forEach(Webhook::onStreamsChanged));
    context.on(Stage.STOPPED, webhooks::close);
    context.routes(
        new WebhookEndpoints(webhooks, context.documents().node(), context.api().audit(), clock)
            ::addTo);
    context.alarms(List.of(FAILING, DropAlarm.KIND), this::troubles);
    context.metrics(this::measure);
    context.setsAside(Destination.WEBHOOK, streams::destinations);
  }

  @Override
  public Runnable reconfigure(Configuration next) throws IOException {
    return prepare(next, true);
  }

  private Runnable prepare(Configuration next, boolean isComplete) throws IOException {
    if (isIsolated) {
      return () -> {};
    }
    Map<String, WebhookSettings> byStream = new HashMap<>();
    List<Webhook> configured =
        Webhooks.create(
            next.webhooks(),
            next.tenants(),
            settings -> {
              String stream = streams.choose(settings);
              byStream.put(stream, settings);
              return new StreamBacklog(store, stream, settings.scope(), isComplete, clock);
            },
            clock);
    return () -> {
      streams.request(byStream, isComplete);
      webhooks.change(configured);
    };
  }

  @Override
  public void close() {
    streams.close();
    webhooks.all().forEach(Webhook::onStopping);
  }

  @Override
  public List<String> dataWarnings(Configuration from, Configuration to) {
    List<String> warnings = new ArrayList<>();
    for (WebhookConfiguration webhook : to.webhooks()) {
      if (webhook.tenant() != null && !to.tenants().containsKey(webhook.tenant())) {
        warnings.add(
            "The webhook %s sends nothing, because its tenant %s does not exist"
                .formatted(webhook.name(), webhook.tenant()));
      }
    }
    for (WebhookConfiguration webhook : from.webhooks()) {
      if (to.webhooks().stream().noneMatch(next -> next.name().equals(webhook.name()))
          && store.streams().all().stream()
              .anyMatch(stream -> WebhookStreams.hasMessagesOf(stream, webhook.name()))) {
        warnings.add(
            "Removing or renaming the webhook %s pauses its backlog until it returns or you run 'relais ctl backlogs delete'"
                .formatted(webhook.name()));
      }
    }
    return warnings;
  }

  @Override
  public @Nullable String test(Object entry) throws IOException, InterruptedException {
    return entry instanceof WebhookConfiguration keys
        ? Webhooks.create(List.of(keys), Map.of(), unused -> Backlog.NONE, clock).getFirst().test()
        : null;
  }

  private List<Trouble> troubles() {
    List<Trouble> found = new ArrayList<>();
    for (Webhook webhook : webhooks.all()) {
      webhook.reportDrops(drops);
      String problem = webhook.problem();
      if (problem != null) {
        found.add(new Trouble(FAILING, webhook.settings().name(), problem));
      }
    }
    found.addAll(drops.troubles());
    return found;
  }

  private void measure(Meters all) {
    for (Webhook webhook : webhooks.all()) {
      Meters meters = all.of("webhook", webhook.settings().name());
      WebhookState state = webhook.state();
      String dropped = "Events that a webhook has dropped";
      meters.counter("events.sent", "Events that a webhook has sent", state.sent());
      meters.counter("events.dropped", dropped, state.droppedQueueFull(), "reason", "queue-full");
      meters.counter("events.dropped", dropped, state.droppedFailed(), "reason", "failed");
      meters.counter("events.dropped", dropped, state.droppedRefused(), "reason", "refused");
      meters.gauge("events.queued", "Events queued for a webhook", state.queued());
    }
  }
}
