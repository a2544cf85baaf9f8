package io.relais.features.discovery;

import io.relais.broker.tenant.LocalName;
import io.relais.broker.tenant.Tenancy;
import io.relais.protocol.Mount;
import io.relais.protocol.Topics;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The topics on which discovery messages are published, for Home Assistant, Tasmota and Homie.
/// They exist both outside tenants and inside each tenant.
///
/// Owner: immutable. Limits: five filters per tenant.
final class DiscoveryTopics {
  /// Relais listens to this filter from the start, because Zigbee2MQTT publishes the states of its
  /// devices before it announces the devices.
  private static final String EARLY_STATES = "zigbee2mqtt/#";

  private final Tenancy tenancy;
  private final int prefixLevels;
  private final List<String> brokerFilters;
  private final List<String> tenantFilters;

  /// If the Home Assistant discovery prefix lies within a tenant's topics, that tenant's topic
  /// prefix, such as `acme/` for `acme/homeassistant`. Otherwise empty.
  private final String prefixMountPoint;

  /// @param prefix the Home Assistant discovery prefix. Normally it applies to the topics outside
  ///   tenants and to the topics of each tenant. If it starts with a tenant's topic prefix, it
  ///   applies only to that tenant
  DiscoveryTopics(String prefix, Tenancy tenancy) {
    this.tenancy = tenancy;
    prefixLevels = Topics.levels(prefix);
    prefixMountPoint = tenancy.splitTopic(prefix + "/config").mountPoint();
    List<String> fixedFilters = List.of(Tasmota.PREFIX + "+/+", Homie.PREFIX + "#");
    brokerFilters =
        Stream.concat(
                Stream.of(prefix + "/+/+/config", prefix + "/+/+/+/config"), fixedFilters.stream())
            .toList();
    tenantFilters = prefixMountPoint.isEmpty() ? brokerFilters : fixedFilters;
  }

  boolean isFor(Tenancy current) {
    return tenancy == current;
  }

  /// The filters that match all discovery messages.
  List<String> configFilters() {
    return Stream.concat(brokerFilters.stream(), inEachTenant(tenantFilters)).toList();
  }

  /// The filters to listen to before any device is known.
  Set<String> tappedFilters() {
    return Stream.of(
            configFilters().stream(), Stream.of(EARLY_STATES), inEachTenant(List.of(EARLY_STATES)))
        .flatMap(Function.identity())
        .collect(Collectors.toSet());
  }

  private Stream<String> inEachTenant(List<String> filters) {
    return tenancy.all().stream()
        .flatMap(tenant -> filters.stream().map(tenant.settings().mount()::mounted));
  }

  boolean isConfig(String topic) {
    return namespaceOf(topic) != null;
  }

  /// @return null if the topic is not a discovery topic
  @Nullable Namespace namespaceOf(String topic) {
    LocalName local = tenancy.splitTopic(topic);
    Mount mount = local.tenant() == null ? null : local.tenant().mount();
    if (mount != null && isConfig(local.name(), tenantFilters)) {
      return new Namespace(mount, true, true);
    }
    return isConfig(topic, brokerFilters)
        ? new Namespace(mount, false, !local.mountPoint().equals(prefixMountPoint))
        : null;
  }

  private static boolean isConfig(String topic, List<String> filters) {
    return Homie.isConfig(topic)
        || ((topic.endsWith("/config") || topic.endsWith("/sensors"))
            && !topic.startsWith(Homie.PREFIX)
            && filters.stream().anyMatch(filter -> Topics.matches(filter, topic)));
  }

  /// Returns the levels that follow the prefix in a Home Assistant discovery topic.
  List<String> levelsAfterPrefix(String topic) {
    List<String> levels = List.of(topic.split("/", -1));
    return levels.subList(prefixLevels, levels.size());
  }
}
