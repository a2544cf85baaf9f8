package io.relais.features.connectors;

import io.relais.connectors.Connector;
import io.relais.connectors.ConnectorStatus;
import io.relais.connectors.Connectors;
import io.relais.connectors.Destination;
import io.relais.connectors.message.SourceConnector;
import io.relais.connectors.message.SourcePublisher;
import io.relais.node.FeatureFactory;
import io.relais.node.config.Configuration;
import io.relais.node.config.SourceSection;
import io.relais.node.context.FeatureContext;
import io.relais.node.extension.RunningPlugins;
import io.relais.node.feature.EntryTester;
import io.relais.node.feature.Feature;
import io.relais.node.feature.Meters;
import io.relais.node.feature.Stage;
import io.relais.node.feature.Trouble;
import io.relais.spi.toolkit.Template;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Runs the connectors that are configured in the `bridges` and `telemetry.sources` settings.
public final class ConnectorsFeature implements Feature, EntryTester {
  public static final class Factory implements FeatureFactory<ConnectorsFeature> {
    @Override
    public ConnectorsFeature start(FeatureContext context) {
      return new ConnectorsFeature(context);
    }
  }

  private final FeatureContext context;
  private final Connectors connectors;
  private final BacklogWatch backlogs;

  private ConnectorsFeature(FeatureContext context) {
    this.context = context;
    connectors = new Connectors(context.mqttBroker(), context.clock());
    backlogs = new BacklogWatch(connectors::queues, context.clock());
    context.on(Stage.OPENING, this::open);
    context.on(Stage.DRAINING, connectors::close);
    context.routes(
        new ConnectorEndpoints(
                connectors,
                backlogs,
                context.broker().store(),
                context.running(),
                context.api().audit(),
                context.clock())
            ::addTo);
    context.alarms(ConnectorHealth.ALARMS, this::troubles);
    context.metrics(this::measure);
    context.setsAside(Destination.BRIDGE, () -> connectors.backlogNames().values());
  }

  private void open() {
    if (context.running().rejectionReason() == null) {
      reconfigure(context.configuration()).run();
    }
  }

  @Override
  public Runnable reconfigure(Configuration next) {
    if (context.isIsolated()) {
      return () -> {};
    }
    return () ->
        connectors.change(connectors(next, context.plugins()), next.limits().payloadBytes());
  }

  @Override
  public List<String> dataWarnings(Configuration from, Configuration to) {
    return from.bridges().keySet().stream()
        .filter(name -> !to.bridges().containsKey(name))
        .map(
            "Removing or renaming the bridge %s pauses its backlog until it returns or you run 'relais ctl backlogs delete'"
                ::formatted)
        .toList();
  }

  @Override
  public boolean isSource() {
    return true;
  }

  @Override
  public @Nullable String test(Object entry) throws IOException, InterruptedException {
    return entry instanceof Connector.Settings bridge ? bridge.test() : null;
  }

  /// Runs once per second, so it also follows the age of the backlogs.
  private List<Trouble> troubles() {
    if (context.broker().store().sizes().queuedMessages() > 0) {
      backlogs.sample();
    }
    return ConnectorHealth.troubles(connectors.all(), context.clock().instant());
  }

  /// Reports the metrics. The backlog lookup has a timeout, so that a hung store does not delay the
  /// other metrics.
  private void measure(Meters meters) {
    List<ConnectorStatus> running =
        connectors.all().stream().filter(ConnectorStatus::isOnDuty).toList();
    if (!running.isEmpty()) {
      var measured = backlogs.measure().completeOnTimeout(Map.of(), 1, TimeUnit.SECONDS).join();
      running.forEach(status -> ConnectorHealth.measure(status, measured, meters));
    }
  }

  private static Map<Connector.Id, Connector> connectors(
      Configuration configuration, RunningPlugins plugins) {
    Map<Connector.Id, Connector> all = new HashMap<>();
    configuration
        .bridges()
        .forEach(
            (name, settings) ->
                all.put(new Connector.Id(Connector.Kind.BRIDGE, name), settings.connector()));
    configuration
        .telemetry()
        .sources()
        .forEach(
            (name, settings) ->
                all.put(new Connector.Id(Connector.Kind.SOURCE, name), source(settings, plugins)));
    return all;
  }

  private static Connector source(SourceSection source, RunningPlugins plugins) {
    var inlet = new SourcePublisher(new Template(source.to()), source.qos(), source.retain());
    return new SourceConnector(source.type(), plugins.guarded(source.settings()), inlet);
  }
}
