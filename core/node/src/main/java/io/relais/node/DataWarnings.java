package io.relais.node;

import static java.util.stream.Collectors.toSet;

import io.relais.server.config.Configuration;
import io.relais.server.config.QueueConfiguration;
import io.relais.server.config.StreamConfiguration;
import io.relais.server.config.TenantConfiguration;
import io.relais.spi.Units;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Says which stored data a change of the configuration deletes, or leaves without its clients.
/// Relais knows entries only by name, so a renamed entry counts as removed. Features add their own
/// [Feature#dataWarnings].
///
/// Owner: one comparison.
final class DataWarnings {
  private final Configuration from;
  private final Configuration to;
  private final List<String> warnings = new ArrayList<>();

  private DataWarnings(Configuration from, Configuration to) {
    this.from = from;
    this.to = to;
  }

  static List<String> of(Configuration from, Configuration to) {
    var comparison = new DataWarnings(from, to);
    from.streams().forEach(comparison::compareStream);
    from.queues().forEach(comparison::compareQueue);
    comparison.compareTenants();
    return comparison.warnings;
  }

  private void compareStream(String name, StreamConfiguration before) {
    StreamConfiguration after = to.streams().get(name);
    if (after == null) {
      warnings.add("Removing or renaming the stream %s deletes its messages".formatted(name));
    } else if (after.retention().compareTo(before.retention()) < 0) {
      warnings.add(
          "The shorter retention of the stream %s deletes its messages older than %s"
              .formatted(name, Units.duration(after.retention())));
    }
  }

  private void compareQueue(String name, QueueConfiguration before) {
    QueueConfiguration after = to.queues().get(name);
    if (after == null || !after.filter().equals(before.filter())) {
      warnings.add(
          ("The queue %1$s with the filter %2$s keeps its messages and collects more, until you run"
                  + " 'relais ctl queues delete %1$s'")
              .formatted(name, before.filter()));
    }
  }

  private void compareTenants() {
    Set<String> kept =
        to.tenants().entrySet().stream()
            .map(tenant -> mountPoint(tenant.getKey(), tenant.getValue()))
            .collect(toSet());
    from.tenants()
        .forEach(
            (name, tenant) -> {
              String mountPoint = mountPoint(name, tenant);
              if (!kept.contains(mountPoint)) {
                warnings.add(
                    ("The sessions, queues and retained messages of the tenant %1$s stay under %2$s,"
                            + " where no tenant can reach them. To keep them in a renamed tenant,"
                            + " give it mount-point: %2$s")
                        .formatted(name, mountPoint));
              }
            });
  }

  private static String mountPoint(String name, TenantConfiguration tenant) {
    return tenant.settings(name).mount().prefix();
  }
}
