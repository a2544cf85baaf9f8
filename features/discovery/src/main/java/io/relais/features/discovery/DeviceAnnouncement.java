package io.relais.features.discovery;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What discovery messages say about a device. If several messages describe a device, each yields a
/// partial announcement, and [#joined] merges them.
///
/// @param name the device's name. May be empty in a partial announcement
/// @param room the room that the device suggests, or an empty string
/// @param configs the topics of the discovery messages
/// @param availability the availability checks. The device is online if any of them reports online
/// @param commandTopics all command topics, including those of entities that Relais cannot control,
///   such as a lock
record DeviceAnnouncement(
    String id,
    String name,
    String model,
    String room,
    List<String> configs,
    List<Entity> entities,
    List<Liveness> availability,
    List<String> commandTopics) {
  static final int ENTITIES_MAX = 200;

  /// The start of the ID of a custom device, which no discovery message can produce.
  static final String CUSTOM_PREFIX = "custom:";

  boolean isCustom() {
    return id.startsWith(CUSTOM_PREFIX);
  }

  /// Returns the key of a custom device.
  String key() {
    return id.substring(CUSTOM_PREFIX.length());
  }

  static DeviceAnnouncement joined(List<DeviceAnnouncement> parts) {
    String id = parts.getFirst().id;
    return new DeviceAnnouncement(
        id,
        first(parts, DeviceAnnouncement::name, id.substring(id.indexOf(':') + 1)),
        first(parts, DeviceAnnouncement::model, ""),
        first(parts, DeviceAnnouncement::room, ""),
        parts.stream().flatMap(part -> part.configs.stream()).distinct().toList(),
        withUniqueNames(
            parts.stream()
                .flatMap(part -> part.entities.stream())
                .sorted(Entity.MOST_IMPORTANT_FIRST)
                .limit(ENTITIES_MAX)
                .toList()),
        parts.stream()
            .flatMap(part -> part.availability.stream())
            .filter(liveness -> !liveness.signals().isEmpty())
            .distinct()
            .limit(ENTITIES_MAX)
            .toList(),
        parts.stream()
            .flatMap(
                part ->
                    Stream.concat(
                        part.commandTopics.stream(),
                        part.entities.stream()
                            .flatMap(entity -> entity.commands().stream())
                            .map(DeviceCommand::topic)))
            .distinct()
            .toList());
  }

  private static List<Entity> withUniqueNames(List<Entity> all) {
    Map<String, Entity> renamed = new HashMap<>();
    for (List<Entity> same : all.stream().collect(Collectors.groupingBy(Entity::name)).values()) {
      if (same.size() > 1) {
        boolean byPath = same.stream().map(Entity::pathWords).distinct().count() == same.size();
        for (int i = 0; i < same.size(); i++) {
          renamed.put(same.get(i).id(), same.get(i).renamed(i + 1, byPath));
        }
      }
    }
    return all.stream().map(entity -> renamed.getOrDefault(entity.id(), entity)).toList();
  }

  private static String first(
      List<DeviceAnnouncement> parts, Function<DeviceAnnouncement, String> text, String otherwise) {
    return Entity.label(
        parts.stream().map(text).filter(value -> !value.isBlank()).findFirst().orElse(otherwise));
  }

  Stream<String> stateTopics() {
    return stateSources().map(ValueSource::topic).distinct();
  }

  Stream<String> availabilityTopics() {
    return availabilitySources().map(ValueSource::topic).distinct();
  }

  Stream<String> followedTopics() {
    return Stream.concat(stateSources(), availabilitySources())
        .filter(ValueSource::isFollowed)
        .map(ValueSource::topic)
        .distinct();
  }

  private Stream<ValueSource> stateSources() {
    return entities.stream().flatMap(entity -> entity.sources().stream());
  }

  private Stream<ValueSource> availabilitySources() {
    return availability.stream()
        .flatMap(liveness -> liveness.signals().stream())
        .map(Liveness.Signal::source);
  }

  /// Whether the device's name, model or ID matches a pattern, ignoring case.
  ///
  /// @param pattern a pattern in which `*` matches any text
  boolean fits(String pattern) {
    String[] parts = ("\n" + pattern + "\n").toLowerCase(Locale.ROOT).split("\\*", -1);
    return Stream.of(name, model, id.substring(id.indexOf(':') + 1), id)
        .anyMatch(text -> hasInOrder(("\n" + text + "\n").toLowerCase(Locale.ROOT), parts));
  }

  private static boolean hasInOrder(String text, String[] parts) {
    int at = 0;
    for (String part : parts) {
      at = text.indexOf(part, at);
      if (at < 0) {
        return false;
      }
      at += part.length();
    }
    return true;
  }
}
