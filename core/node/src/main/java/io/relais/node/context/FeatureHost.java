package io.relais.node.context;

import io.relais.broker.Broker;
import io.relais.node.configuration.RunningConfiguration;
import io.relais.node.extension.RunningPlugins;
import io.relais.node.listener.ListenerStatus;
import io.relais.node.secrets.Secrets;
import io.relais.node.store.Backups;
import io.relais.runtime.Clock;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The parts of a node that a [FeatureContext] passes on to features. The node implements this
/// interface, so that features do not depend on the class that starts them.
///
/// Owner: any thread.
public interface FeatureHost extends ListenerStatus {
  Broker broker();

  RunningConfiguration running();

  Clock clock();

  Secrets secrets();

  ApiParts api();

  RunningPlugins plugins();

  Backups backups();

  /// The data directory, or null if the store is in memory.
  @Nullable Path data();

  /// How much of the heap the node may use.
  long memoryBytes();

  /// Whether the node serves the dashboard and the REST API.
  boolean hasAdmin();

  /// Whether the node runs an isolated copy of a backup, and must not contact other systems.
  boolean isIsolated();
}
