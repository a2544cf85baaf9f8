package io.relais.node.configuration;

import static java.util.Objects.requireNonNull;

import io.relais.api.ConfigurationChange;
import io.relais.api.ConfigurationRevision;
import io.relais.broker.administration.Administration;
import io.relais.broker.control.BrokerAnswers;
import io.relais.broker.control.DocumentCollection;
import io.relais.broker.control.Revisions;
import io.relais.cluster.Store;
import io.relais.cluster.state.Generation;
import io.relais.node.loader.Stored;
import io.relais.runtime.problem.ApiException;
import io.relais.runtime.settings.Effect;
import io.relais.storage.Command;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;

/// Stores `mqtt.any-origin-with-password: false` once, as if the API had set it, in an installation
/// that 1.3.0 or earlier created. Such an installation refuses web pages of foreign origins, and an
/// upgrade must not start to admit them.
///
/// Owner: the thread that starts the node. Several nodes may migrate at the same time.
public final class OriginMigration {
  private static final String KEY = "mqtt.any-origin-with-password";

  /// The ID of the document that marks the migration as done, and holds the number of the newest
  /// revision at that time. Raising the [Generation] instead would change other defaults on the
  /// nodes that still run 1.4.0.
  private static final String DONE = "origin-migrated";

  private OriginMigration() {}

  /// Returns the values that will be stored after [#store]. A node needs its configuration before
  /// it can write to the store.
  public static Stored addTo(Stored stored, Store store) {
    return isDue(store) && !stored.values().containsKey(KEY)
        ? new Stored(stored.revision() + 1, withSetting(stored.values()))
        : stored;
  }

  /// Stores the setting unless it has a stored value. The other sources of the configuration need
  /// no check, because they take precedence, and can differ between nodes.
  public static void store(Administration broker) throws IOException {
    Store store = broker.store();
    if (!isDue(store)) {
      return;
    }
    // This collection does not decrypt, so the new revision gets the secrets as they are stored.
    var revisions =
        new Revisions(
            new DocumentCollection<>(broker, Revisions.COLLECTION, ConfigurationRevision.class));
    try {
      // If another node takes the revision number first, the command has no effect.
      for (ConfigurationRevision last = revisions.newest();
          isDue(store) && (last == null || !Revisions.values(last).containsKey(KEY));
          last = revisions.newest()) {
        var revision =
            new ConfigurationRevision(
                last == null ? 1 : last.number() + 1,
                store.calendar().now(),
                "upgrade",
                "",
                null,
                List.of(new ConfigurationChange(KEY, null, "false", Effect.CONNECT.word())),
                withSetting(last == null ? Map.of() : Revisions.values(last)));
        BrokerAnswers.found(broker.submit(revisions.creation(revision)));
      }
      String newest = Long.toString(requireNonNull(revisions.newest()).number());
      BrokerAnswers.found(
          broker.submit(new Command.PutDocument(Generation.COLLECTION, DONE, true, newest)));
      revisions.trim();
    } catch (ApiException e) {
      throw new IOException(
          "Cannot store %s: false, which this installation keeps after the upgrade: %s"
              .formatted(KEY, e.getMessage()),
          e);
    }
  }

  /// Returns the values that give a revision its original meaning. Before the migration, a revision
  /// without the setting refused foreign origins.
  static Map<String, JsonNode> valuesOf(long revision, Map<String, JsonNode> values, Store store) {
    String done = store.documents().get(Generation.COLLECTION, DONE);
    return done != null && revision <= Long.parseLong(done) && !values.containsKey(KEY)
        ? withSetting(values)
        : values;
  }

  private static boolean isDue(Store store) {
    return store.generation() < Generation.AFTER_1_3
        && store.documents().get(Generation.COLLECTION, DONE) == null;
  }

  private static Map<String, JsonNode> withSetting(Map<String, JsonNode> values) {
    Map<String, JsonNode> all = new TreeMap<>(values);
    all.put(KEY, BooleanNode.FALSE);
    return all;
  }
}
