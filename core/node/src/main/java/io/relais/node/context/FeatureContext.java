package io.relais.node.context;

import io.relais.broker.Broker;
import io.relais.broker.administration.Administration;
import io.relais.broker.control.DocumentStore;
import io.relais.node.FeatureFactory;
import io.relais.node.config.Configuration;
import io.relais.node.configuration.RunningConfiguration;
import io.relais.node.declared.Declarable;
import io.relais.node.extension.RunningPlugins;
import io.relais.node.feature.AlarmKind;
import io.relais.node.feature.AlarmSource;
import io.relais.node.feature.Feature;
import io.relais.node.feature.Features;
import io.relais.node.feature.LimitCount;
import io.relais.node.feature.Meters;
import io.relais.node.feature.Stage;
import io.relais.node.feature.Taps;
import io.relais.node.feature.Trouble;
import io.relais.node.listener.ListenerStatus;
import io.relais.node.secrets.Secrets;
import io.relais.node.store.Backups;
import io.relais.rest.Operations;
import io.relais.runtime.Clock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Gives a [Feature] access to its node. A feature should pass its own classes only the parts that
/// they need, not the whole context, so that they can be tested without a node.
///
/// Owner: any thread.
public final class FeatureContext {
  private final FeatureHost node;
  private final Features features;
  private final Map<Class<?>, Feature> byFactory = new HashMap<>(); // used only during startup

  public FeatureContext(FeatureHost node, Features features) {
    this.node = node;
    this.features = features;
  }

  public Administration broker() {
    return node.broker().administration();
  }

  /// Returns the whole MQTT broker, for features that attach their own clients or move clients to
  /// other nodes. Other features need only [#broker].
  public Broker mqttBroker() {
    return node.broker();
  }

  public ListenerStatus listeners() {
    return node;
  }

  public RunningConfiguration running() {
    return node.running();
  }

  public Configuration configuration() {
    return running().configuration();
  }

  public Clock clock() {
    return node.clock();
  }

  public DocumentStore documents() {
    return DocumentStore.of(broker());
  }

  /// Returns the storage for data that contains passwords, tokens or private keys.
  public Secrets secrets() {
    return node.secrets();
  }

  public Taps taps() {
    return Taps.of(broker().messages());
  }

  public ApiParts api() {
    return node.api();
  }

  public RunningPlugins plugins() {
    return node.plugins();
  }

  public Backups backups() {
    return node.backups();
  }

  /// The data directory, or null if the store is in memory.
  public @Nullable Path data() {
    return node.data();
  }

  /// How much of the heap the node may use.
  public long memoryBytes() {
    return node.memoryBytes();
  }

  /// Whether the node serves the dashboard and the REST API.
  public boolean hasAdmin() {
    return node.hasAdmin();
  }

  /// Whether the node runs an isolated copy of a backup, so that features must not contact other
  /// systems. See `Isolation`.
  public boolean isIsolated() {
    return node.isIsolated();
  }

  public List<AlarmSource> registeredAlarms() {
    return features.alarmSources();
  }

  public List<LimitCount> registeredLimits() {
    return features.limits();
  }

  /// Returns what [#setsAside] has registered, by kind.
  public Map<String, Supplier<Collection<String>>> registeredDestinations() {
    return features.destinations;
  }

  /// Registers the destinations of one kind, such as `sink`, whose set-aside messages the feature
  /// can retry.
  ///
  /// @param names supplies the stored name of each configured destination. It must not block
  public void setsAside(String kind, Supplier<Collection<String>> names) {
    features.destinations.put(kind, names);
  }

  /// @param routes adds endpoints to the REST API, if the node serves the API
  public void routes(Consumer<Operations> routes) {
    features.routes.add(routes);
  }

  /// @param troubles supplies the problems that should currently raise an alarm. It is polled every
  ///   second, and must not block
  public void alarms(List<AlarmKind> kinds, Supplier<List<Trouble>> troubles) {
    features.alarms.add(new AlarmSource(kinds, troubles));
  }

  /// @param metrics reports all current values whenever the metrics are read
  public void metrics(Consumer<Meters> metrics) {
    features.metrics.add(metrics);
  }

  /// @param counts supplies the counters of the feature's limits. It is polled every second, and
  ///   must not block
  public void limits(Supplier<List<LimitCount>> counts) {
    features.limits.add(counts);
  }

  /// Lets `relais ctl apply` manage a feature's stored entries, as one section of the files that it
  /// applies.
  public void declares(Declarable section) {
    features.declarable.add(section);
  }

  public void on(Stage stage, Runnable action) {
    features.on(stage, action);
  }

  /// Returns the feature that a factory creates, and starts it unless it is already running. If
  /// feature A requires feature B while A starts, then A is closed before B.
  public <F extends Feature> F require(FeatureFactory<F> factory) throws IOException {
    // safe, because features are stored by the class of their factory
    @SuppressWarnings("unchecked")
    F feature = (F) byFactory.get(factory.getClass());
    if (feature == null) {
      feature = factory.start(this);
      byFactory.put(factory.getClass(), feature);
      features.add(feature);
    }
    return feature;
  }
}
