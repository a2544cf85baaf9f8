package io.relais.features.discovery;

import io.relais.broker.administration.Administration;
import io.relais.features.alarms.AlarmsFeature;
import io.relais.features.telemetry.TelemetryFeature;
import io.relais.node.FeatureFactory;
import io.relais.node.config.AdminConfiguration;
import io.relais.node.config.Configuration;
import io.relais.node.context.FeatureContext;
import io.relais.node.feature.Feature;
import io.relais.runtime.Worker;
import java.io.IOException;
import java.util.List;

/// Tracks the devices that announce themselves with discovery messages. It runs only on a node that
/// has a REST API to show them.
public final class DiscoveryFeature implements Feature {
  public static final class Factory implements FeatureFactory<DiscoveryFeature> {
    @Override
    public DiscoveryFeature start(FeatureContext context) throws IOException {
      return new DiscoveryFeature(context);
    }
  }

  private final Discovery discovery;
  private final Worker worker;
  private final Worker recording;
  private final Worker owning;

  private DiscoveryFeature(FeatureContext context) throws IOException {
    TelemetryFeature telemetry = context.require(new TelemetryFeature.Factory());
    Administration broker = context.broker();
    AdminConfiguration settings = context.configuration().admin();
    var choices = new DeviceChoices(context.documents(), telemetry::rules, telemetry::tiles);
    discovery =
        new Discovery(
            context.documents(),
            context.taps(),
            new EarlyValues(broker.devices(), this::lastMessages, context.api().questions())::of,
            choices::selection,
            broker.access()::tenancy,
            context.clock(),
            settings.discoveryPrefix(),
            context.memoryBytes());
    var states =
        new DeviceStates(
            discovery,
            broker.store()::logTimeMillis,
            client -> broker.clients().nodeOf(client) != null,
            settings.ghostAfter());
    var alarms = new DeviceAlarms(context.documents(), discovery, choices, context.clock());
    var views =
        new DeviceViews(
            context.documents(),
            discovery,
            states,
            choices,
            new DeviceControls(discovery, choices, context.taps(), context.clock()),
            alarms,
            context.require(new AlarmsFeature.Factory())::watches);
    var destinations =
        new DeviceDestinations(context.documents(), discovery, choices, telemetry.ruleChanges());
    var history =
        new DeviceHistory(destinations, new NodeRecorder(broker, telemetry, context.clock()));
    var ownership = new DeviceOwnership(destinations, alarms);
    context.routes(
        new DiscoveryEndpoints(
                new DiscoveredDevices(views, history, context.clock()),
                views,
                ownership,
                history,
                new RetainedCommands(context.taps(), context.documents()),
                settings.discoveryPrefix(),
                context.api().audit())
            ::addTo);
    context.routes(
        new CustomDeviceEndpoints(
                views,
                ownership,
                new SeenTopics(broker, discovery, context.api().questions()),
                context.api().audit(),
                settings.discovery())
            ::addTo);
    context.declares(new DeclaredDevices(discovery.custom, ownership));
    context.limits(history::limits);
    context.limits(discovery::limits);
    worker = Worker.virtual("discovery", discovery);
    recording = Worker.virtual("discovery-history", history);
    owning = Worker.virtual("discovery-ownership", ownership);
    if (settings.discovery() && context.hasAdmin()) {
      telemetry.showOnTiles(views::forCaller);
      telemetry.watchDevices(new RecordedDevices(discovery, states, choices));
      broker.documentChanges().follow(DeviceChoices.DEVICES, () -> discovery.onChosen(false));
      broker.documentChanges().follow(CustomDevices.COLLECTION, () -> discovery.onChosen(false));
      broker.documentChanges().follow(DeviceChoices.LISTS, () -> discovery.onChosen(true));
      discovery.listen(
          worker::wake,
          () -> {
            recording.wake();
            owning.wake();
          });
      worker.start();
      recording.start();
      owning.start();
    }
  }

  private List<EarlyValues.Value> lastMessages(String topic) {
    return discovery.lastMessages(topic);
  }

  /// Wakes the worker, because the tenants may have changed. The feature that manages tenants
  /// starts earlier, so it has already applied the change.
  @Override
  public Runnable reconfigure(Configuration next) {
    return worker::wake;
  }

  @Override
  public void close() {
    owning.close();
    recording.close();
    worker.close();
    discovery.saveLastValues();
  }
}
