package io.relais.features.discovery;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// An immutable snapshot of everything that the discovery messages announce.
///
/// @param invalid the reason why each invalid message was rejected, by topic
/// @param topics the topics that carry values or availability, each with the number of devices that
///   use it
/// @param sharedSources the sources in which several entities look for different payloads
/// @param ignored the topics of the discovery messages of ignored devices
/// @param isCut whether anything was left out because of [#ENTITIES_MAX], [#DEVICES_MAX] or the
///   entity limit per device
record Inventory(
    Map<String, DeviceAnnouncement> devices,
    Map<String, String> invalid,
    Map<String, Long> topics,
    Map<String, List<DeviceAnnouncement>> byCommandTopic,
    Set<ValueSource> sharedSources,
    Set<String> ignored,
    boolean isCut) {
  static final Inventory EMPTY =
      new Inventory(Map.of(), Map.of(), Map.of(), Map.of(), Set.of(), Set.of(), false);
  static final int DEVICES_MAX = 5_000;
  static final int ENTITIES_MAX = 60_000;

  static Inventory of(DiscoveryTopics discoveryTopics, SortedMap<String, String> payloads) {
    return of(discoveryTopics, payloads, List.copyOf(payloads.keySet()), Selection.NONE, List.of());
  }

  /// @param payloads the payloads by topic, which must all be discovery messages
  /// @param order the topics of `payloads` in order of priority. If a limit is reached, the last
  ///   topics are left out
  /// @param custom the devices that operators have defined, which come before all others
  static Inventory of(
      DiscoveryTopics discoveryTopics,
      SortedMap<String, String> payloads,
      List<String> order,
      Selection selection,
      List<DeviceAnnouncement> custom) {
    // Group the messages by tenant. A parser such as Homie's combines several related messages, and
    // must not combine messages of different tenants.
    Map<Namespace, SortedMap<String, String>> byNamespace = new HashMap<>();
    payloads.forEach(
        (topic, payload) -> {
          Namespace namespace = requireNonNull(discoveryTopics.namespaceOf(topic));
          byNamespace
              .computeIfAbsent(namespace, unused -> new TreeMap<>())
              .put(namespace.conventionTopic(topic), payload);
        });
    Set<String> ignored = new HashSet<>();
    Set<String> ignoredIds = new HashSet<>();
    Map<String, List<DeviceAnnouncement>> parts = new HashMap<>();
    Map<String, String> invalid = new TreeMap<>();
    int entities = 0;
    for (DeviceAnnouncement device : custom) {
      parts.put(device.id(), new ArrayList<>(List.of(device)));
      entities += device.entities().size();
    }
    boolean isCut = false;
    for (String topic : order) {
      Namespace namespace = requireNonNull(discoveryTopics.namespaceOf(topic));
      try {
        List<DeviceAnnouncement> announced =
            read(
                discoveryTopics,
                namespace.conventionTopic(topic),
                requireNonNull(byNamespace.get(namespace)));
        for (DeviceAnnouncement part : announced.stream().map(namespace::apply).toList()) {
          if (selection.ignores(part)) {
            ignoredIds.add(part.id());
            ignored.addAll(part.configs());
          } else if (entities < ENTITIES_MAX
              && (parts.size() < DEVICES_MAX || parts.containsKey(part.id()))) {
            parts.computeIfAbsent(part.id(), unused -> new ArrayList<>()).add(part);
            entities += Math.max(1, part.entities().size());
          } else {
            isCut = true;
          }
        }
      } catch (IllegalArgumentException e) {
        invalid.put(topic, String.valueOf(e.getMessage()));
      }
    }
    for (String id : ignoredIds) {
      requireNonNullElse(parts.remove(id), List.<DeviceAnnouncement>of())
          .forEach(part -> ignored.addAll(part.configs()));
    }
    isCut |=
        parts.values().stream()
            .anyMatch(
                all ->
                    all.stream().mapToInt(part -> part.entities().size()).sum()
                        > DeviceAnnouncement.ENTITIES_MAX);
    parts
        .values()
        .forEach(all -> all.sort(Comparator.comparing(part -> part.configs().getFirst())));
    Map<String, DeviceAnnouncement> devices =
        parts.values().stream()
            .map(DeviceAnnouncement::joined)
            .collect(Collectors.toMap(DeviceAnnouncement::id, device -> device));
    Map<String, Long> topics =
        devices.values().stream()
            .sorted(Comparator.comparing(device -> !selection.kept().contains(device.id())))
            .flatMap(DeviceAnnouncement::followedTopics)
            .limit(2L * ENTITIES_MAX)
            .collect(Collectors.groupingBy(topic -> topic, Collectors.counting()));
    Map<String, List<DeviceAnnouncement>> byCommandTopic = new HashMap<>();
    for (DeviceAnnouncement device : devices.values()) {
      device
          .commandTopics()
          .forEach(
              topic ->
                  byCommandTopic.computeIfAbsent(topic, unused -> new ArrayList<>(1)).add(device));
    }
    return new Inventory(
        devices, invalid, topics, byCommandTopic, sharedSources(devices.values()), ignored, isCut);
  }

  private static Set<ValueSource> sharedSources(Collection<DeviceAnnouncement> devices) {
    Map<ValueSource, Set<String>> firstPayloads = new HashMap<>();
    Set<ValueSource> found = new HashSet<>();
    for (DeviceAnnouncement device : devices) {
      for (Entity entity : device.entities()) {
        Set<String> payloads = Set.copyOf(entity.offAndOn());
        for (ValueSource source : payloads.isEmpty() ? List.<ValueSource>of() : entity.sources()) {
          if (!firstPayloads.computeIfAbsent(source, unused -> payloads).equals(payloads)) {
            found.add(source);
          }
        }
      }
    }
    return found;
  }

  private static List<DeviceAnnouncement> read(
      DiscoveryTopics discoveryTopics, String topic, SortedMap<String, String> payloads) {
    if (topic.startsWith(Tasmota.PREFIX)) {
      return topic.endsWith("/config") ? List.of(Tasmota.read(topic, payloads)) : List.of();
    }
    if (Homie.isConfig(topic)) {
      return Homie.ROOT.matcher(topic).matches() ? List.of(Homie.read(topic, payloads)) : List.of();
    }
    return HomeAssistant.read(
        topic, discoveryTopics.levelsAfterPrefix(topic), payloads.getOrDefault(topic, ""));
  }
}
