package io.relais.features.discovery;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What discovery messages say about a device, or about a part of it.
///
/// @param name empty: another part may have it
/// @param configs the topics of these messages
/// @param availability it is online if one of these lists says so in all its topics
record Announced(
    String id,
    String name,
    String model,
    List<String> configs,
    List<Entity> entities,
    List<List<Signal>> availability) {
  static final int ENTITIES_MAX = 200;
  static final int SIGNALS_MAX = 16;

  /// The payloads of an availability topic.
  record Signal(ValueSource source, List<String> online, List<String> offline) {}

  static Announced joined(List<Announced> parts) {
    String id = parts.getFirst().id;
    Map<String, Long> names =
        parts.stream()
            .flatMap(one -> one.entities.stream())
            .collect(Collectors.groupingBy(Entity::name, Collectors.counting()));
    return new Announced(
        id,
        first(parts, Announced::name, id.substring(id.indexOf(':') + 1)),
        first(parts, Announced::model, ""),
        parts.stream().flatMap(one -> one.configs.stream()).distinct().toList(),
        parts.stream()
            .flatMap(one -> one.entities.stream())
            .map(one -> names.getOrDefault(one.name(), 0L) > 1 ? one.renamed() : one)
            .sorted(Entity.MOST_TELLING_FIRST)
            .limit(ENTITIES_MAX)
            .toList(),
        parts.stream()
            .flatMap(one -> one.availability.stream())
            .filter(all -> !all.isEmpty())
            .distinct()
            .limit(SIGNALS_MAX)
            .toList());
  }

  private static String first(
      List<Announced> parts, Function<Announced, String> text, String otherwise) {
    return Entity.label(
        parts.stream().map(text).filter(one -> !one.isBlank()).findFirst().orElse(otherwise));
  }

  Stream<String> stateTopics() {
    return entities.stream()
        .flatMap(one -> one.sources().stream())
        .map(ValueSource::topic)
        .distinct();
  }

  Stream<String> availabilityTopics() {
    return availability.stream().flatMap(List::stream).map(one -> one.source.topic()).distinct();
  }
}
