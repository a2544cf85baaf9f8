package io.relais.node.builtin;

import io.relais.broker.control.Revisions;
import io.relais.cluster.Store;
import io.relais.cluster.state.Generation;
import io.relais.node.config.Configuration;
import io.relais.node.context.FeatureContext;
import io.relais.node.feature.Feature;
import io.relais.node.feature.Stage;
import io.relais.node.secrets.KeyExchange;
import io.relais.node.secrets.Keyring;
import io.relais.node.secrets.Secrets;
import io.relais.node.secrets.SecretsWatch;
import io.relais.runtime.Worker;
import io.relais.storage.ClusterFormats;
import java.time.Duration;
import java.util.List;

/// Manages the [Secrets] of a node. This feature starts before anything that could contain a secret
/// is stored.
///
/// Owner: the thread that starts and stops the node.
public final class SecretsFeature implements Feature {
  public final Secrets secrets;
  private final Worker worker;

  public SecretsFeature(FeatureContext context, Keyring keyring, KeyExchange exchange) {
    Store store = context.broker().store();
    // Nodes that use a log supplied by an embedding program have no cluster links over which to
    // exchange the encryption key. So they keep the key in the store, and therefore in backups.
    boolean lacksLinks = store.isShared() && store.transfers() == null;
    secrets =
        new Secrets(
            context.documents(),
            keyring,
            exchange,
            () -> lacksLinks ? Boolean.TRUE : context.configuration().secrets().keyInBackups());
    if (!lacksLinks
        && store.format() >= ClusterFormats.FOURTH
        && store.generation() > Generation.UP_TO_1_1) {
      secrets.onNewInstallation();
    }
    var watch =
        new SecretsWatch(
            secrets, () -> context.broker().documentChanges().note(Revisions.COLLECTION));
    worker = Worker.platform("secrets", watch);
    context.alarms(List.of(SecretsWatch.MISSING, SecretsWatch.NOT_COPIED), watch::troubles);
    context.on(Stage.OPENING, worker::start);
  }

  @Override
  public Runnable reconfigure(Configuration next) {
    return worker::wake;
  }

  @Override
  public void close() {
    worker.closeAndWait(Duration.ofSeconds(5));
  }
}
