package io.relais.node.builtin;

import io.relais.api.ConfigurationRevision;
import io.relais.broker.control.Revisions;
import io.relais.connectors.BridgeRecord;
import io.relais.node.context.FeatureContext;
import io.relais.node.feature.AlarmKind;
import io.relais.node.feature.Feature;
import io.relais.node.feature.Trouble;
import io.relais.storage.DataDirectory;
import io.relais.storage.PrivateFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/// Isolates a node that runs a trial copy of a backup. The copy must not contact other systems,
/// because it would use the same names and read positions there as the real node. Each feature that
/// would do so checks `Node.isIsolated`.
public final class Isolation implements Feature {
  private static final AlarmKind ISOLATED = AlarmKind.warning("isolated");
  private static final String MEANING =
      "This copy of a backup runs no bridge, source, sink, webhook, channel or ACME, and joins no cluster. To make it the real node, delete the file 'isolated' in its data directory, and restart it";

  public Isolation(FeatureContext context) {
    List<Trouble> troubles =
        context.isIsolated() ? List.of(new Trouble(ISOLATED, null, MEANING)) : List.of();
    context.alarms(List.of(ISOLATED), () -> troubles);
  }

  public static void mark(Path data) throws IOException {
    PrivateFiles.write(data.resolve(DataDirectory.ISOLATED), MEANING + ".\n");
  }

  /// Returns the names of the webhooks, bridges, sinks and other items that contact other systems.
  /// It reads only the store, so it can miss items that are defined in the configuration file.
  public static List<String> outgoingIn(Function<String, NavigableMap<String, String>> documents) {
    Set<String> names = new TreeSet<>();
    ConfigurationRevision newest = Revisions.newest(documents.apply(Revisions.COLLECTION));
    if (newest != null) {
      Revisions.values(newest)
          .forEach(
              (key, value) -> {
                if (key.equals("webhooks")) {
                  value.forEach(
                      webhook -> names.add("webhook " + webhook.path("name").asString("")));
                } else if (key.matches(
                    "(bridges|telemetry\\.(sinks|sources))\\..*|.*\\.(url|jwks)")) {
                  names.add(key);
                }
              });
    }
    documents.apply(BridgeRecord.COLLECTION).keySet().forEach(name -> names.add("bridges." + name));
    documents.apply("channels").keySet().forEach(name -> names.add("channel " + name));
    if (!documents.apply("acme-certificates").isEmpty()) {
      names.add("acme");
    }
    return List.copyOf(names);
  }
}
