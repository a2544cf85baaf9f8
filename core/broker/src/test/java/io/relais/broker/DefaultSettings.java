package io.relais.broker;

import io.relais.spi.Key;
import io.relais.spi.Units;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Creates a settings record from the defaults in its [Key] annotations, because the configuration
/// loader is in a higher module.
final class DefaultSettings {
  private DefaultSettings() {}

  /// @param changed the values that differ from the defaults, keyed by component name
  static <T> T of(Class<T> type, Map<String, Object> changed) {
    RecordComponent[] components = type.getRecordComponents();
    Class<?>[] types = Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
    Object[] values =
        Stream.of(components)
            .map(
                part ->
                    changed.containsKey(part.getName())
                        ? changed.get(part.getName())
                        : defaultOf(part))
            .toArray();
    try {
      return type.getConstructor(types).newInstance(values);
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException("Cannot create " + type, e);
    }
  }

  private static @Nullable Object defaultOf(RecordComponent component) {
    Class<?> type = component.getType();
    String text = component.getAnnotation(Key.class).defaultValue();
    if (type == List.class) {
      return List.of();
    } else if (component.getAnnotatedType().isAnnotationPresent(Nullable.class)) {
      return null;
    } else if (type.isRecord()) {
      return of(type, Map.of());
    } else if (type.isEnum()) {
      String name = text.toUpperCase(Locale.ROOT).replace('-', '_');
      return Stream.of(type.getEnumConstants())
          .filter(constant -> constant.toString().equals(name))
          .findAny()
          .orElseThrow();
    } else if (type == Duration.class) {
      return text.equals("never") ? Units.NEVER : Units.parseDuration(text);
    } else if (type == boolean.class) {
      return Boolean.valueOf(text);
    } else if (type == int.class) {
      return Math.toIntExact(Units.parseSize(text));
    }
    return Units.parseSize(text);
  }
}
