package io.relais.node.configuration;

import static java.util.stream.Collectors.toSet;

import io.relais.broker.tenant.TenantSettings;
import io.relais.node.config.Configuration;
import io.relais.node.config.QueueConfiguration;
import io.relais.node.config.StreamConfiguration;
import io.relais.node.settings.TenancySettings;
import io.relais.protocol.Mount;
import io.relais.spi.Units;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;

/// Warns about stored data that a configuration change would delete or leave without clients.
/// Relais identifies configuration entries, such as streams and tenants, only by name, so a renamed
/// entry counts as removed. Features add their own warnings in `Feature.dataWarnings`.
///
/// Owner: one comparison of two configurations.
final class DataWarnings {
  private final Configuration to;
  private final ToLongFunction<String> streamMessages;
  private final List<String> warnings = new ArrayList<>();

  private DataWarnings(Configuration to, ToLongFunction<String> streamMessages) {
    this.streamMessages = streamMessages;
    this.to = to;
  }

  /// @param tenantsWithData the tenants in `from` that have sessions, queues or stored messages
  /// @param streamMessages counts the messages of the stream with a name
  static List<String> of(
      Configuration from,
      Configuration to,
      List<TenantSettings> tenantsWithData,
      ToLongFunction<String> streamMessages) {
    var comparison = new DataWarnings(to, streamMessages);
    from.streams().forEach(comparison::compareStream);
    from.queues().forEach(comparison::compareQueue);
    comparison.compareTenants(tenantsWithData);
    return comparison.warnings;
  }

  private void compareStream(String name, StreamConfiguration before) {
    StreamConfiguration after = to.streams().get(name);
    if (after == null) {
      warnings.add(
          "Removing or renaming the stream %s pauses it until it returns or you run 'relais ctl backlogs delete'"
              .formatted(name));
    } else if (after.retention().compareTo(before.retention()) < 0) {
      warnings.add(
          "The shorter retention of the stream %s deletes its messages older than %s. The stream holds %s in all"
              .formatted(
                  name, Units.duration(after.retention()), streamMessages.applyAsLong(name)));
    }
  }

  private void compareQueue(String name, QueueConfiguration before) {
    QueueConfiguration after = to.queues().get(name);
    if (after == null || !after.filter().equals(before.filter())) {
      warnings.add(
          ("The queue %1$s with the filter %2$s keeps its messages until you run"
                  + " 'relais ctl queues delete %1$s', but collects more only if a client subscribes to it")
              .formatted(name, before.filter()));
    }
  }

  private void compareTenants(List<TenantSettings> tenantsWithData) {
    Set<Mount> remainingMounts =
        TenancySettings.tenants(to, false).stream().map(TenantSettings::mount).collect(toSet());
    for (TenantSettings tenant : tenantsWithData) {
      if (!remainingMounts.contains(tenant.mount())) {
        warnings.add(
            ("The sessions, queues and retained messages of the tenant %1$s stay under %2$s, and"
                    + " the next tenant with that mount point gets them. To keep them in a renamed"
                    + " tenant, give it mount-point: %2$s")
                .formatted(tenant.name(), tenant.mount().prefix()));
      }
    }
  }
}
