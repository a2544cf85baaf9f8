package io.relais.features.webhooks;

import io.relais.node.FeatureFactory;
import io.relais.node.FileCheck;
import io.relais.node.context.FeatureContext;
import io.relais.node.feature.AlarmKind;
import io.relais.node.feature.EntryTester;
import io.relais.node.feature.Feature;
import io.relais.node.feature.Meters;
import io.relais.node.feature.Stage;
import io.relais.node.feature.Trouble;
import io.relais.runtime.Clock;
import io.relais.server.config.Configuration;
import io.relais.server.config.WebhookConfiguration;
import java.io.IOException;
import java.util.ArrayList;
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
          () -> Webhooks.create(configuration.webhooks(), configuration.tenants(), Clock.SYSTEM));
    }
  }

  private final Clock clock;
  private final boolean isIsolated;
  private final Webhooks webhooks;

  private WebhooksFeature(FeatureContext context) throws IOException {
    clock = context.clock();
    isIsolated = context.isIsolated();
    webhooks = new Webhooks(context.taps());
    reconfigure(context.configuration()).run();
    context.on(Stage.STOPPED, webhooks::close);
    context.routes(
        new WebhookEndpoints(webhooks, context.documents().node(), context.api().audit(), clock)
            ::addTo);
    context.alarms(List.of(FAILING), this::troubles);
    context.metrics(this::measure);
  }

  @Override
  public Runnable reconfigure(Configuration next) throws IOException {
    List<Webhook> configured =
        isIsolated ? List.of() : Webhooks.create(next.webhooks(), next.tenants(), clock);
    return () -> webhooks.change(configured);
  }

  @Override
  public List<String> dataWarnings(Configuration from, Configuration to) {
    return to.webhooks().stream()
        .filter(webhook -> webhook.tenant() != null && !to.tenants().containsKey(webhook.tenant()))
        .map(
            webhook ->
                "The webhook %s sends nothing, because its tenant %s does not exist"
                    .formatted(webhook.name(), webhook.tenant()))
        .toList();
  }

  @Override
  public @Nullable String test(Object entry) throws IOException, InterruptedException {
    return entry instanceof WebhookConfiguration keys
        ? Webhooks.create(List.of(keys), Map.of(), clock).getFirst().test()
        : null;
  }

  private List<Trouble> troubles() {
    List<Trouble> found = new ArrayList<>();
    for (Webhook webhook : webhooks.all()) {
      String problem = webhook.problem();
      if (problem != null) {
        found.add(new Trouble(FAILING, webhook.settings().name(), problem));
      }
    }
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
