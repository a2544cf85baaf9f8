package io.relais.server.config;

import io.relais.broker.released.Conversion;
import io.relais.connectors.directory.Directory;
import io.relais.node.extension.Plugins;
import io.relais.spi.Extension;
import io.relais.spi.Key;
import java.lang.reflect.RecordComponent;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Supports programs written for earlier releases, which read and pass settings that now belong to
/// plugins. The core modules do not know the plugins' settings records, so this class finds the
/// settings by name.
final class ReleasedKeys {
  private ReleasedKeys() {}

  static Configuration defaults() {
    return ConfigurationLoader.load(ConfigurationLoader.Sources.none()).configuration();
  }

  /// Returns the record component with this name, or null. Also searches the records nested in
  /// `settings`.
  static <T> @Nullable T get(Object settings, String name, Class<T> type) {
    Map<String, Object> topLevel = Conversion.components(settings);
    Map<String, Object> all = new HashMap<>();
    topLevel.values().forEach(part -> all.putAll(Conversion.components(part)));
    all.putAll(topLevel);
    return Conversion.orNull(type, all.get(name));
  }

  static <T> T getOr(Object settings, String name, Class<T> type, T otherwise) {
    return Objects.requireNonNullElse(get(settings, name, type), otherwise);
  }

  static <T> T require(Object settings, String name, Class<T> type) {
    T value = get(settings, name, type);
    if (value == null) {
      throw new UnsupportedOperationException(settings.getClass().getName() + " has no " + name);
    }
    return value;
  }

  static Map<String, Directory.Settings> directories(
      @Nullable SqlConfiguration sql,
      @Nullable RedisConfiguration redis,
      @Nullable LdapConfiguration ldap) {
    record Sections(@Nullable Record sql, @Nullable Record redis, @Nullable Record ldap) {}
    Map<String, Directory.Settings> all = new HashMap<>();
    Conversion.components(new Sections(sql, redis, ldap))
        .forEach((name, keys) -> all.put(name, ofPlugin(Directory.Settings.class, name, keys)));
    return Map.copyOf(all);
  }

  /// Creates the settings record of the plugin extension called `name`, such as `ldap`. Each record
  /// component is copied from the component with the same name in the record `keys`, or gets its
  /// default if there is none.
  static <T> T ofPlugin(Class<T> point, String name, Object keys) {
    Extension extension =
        Plugins.onClassPath().extensions(point).stream()
            .filter(candidate -> candidate.name().equals(name))
            .findFirst()
            .orElseThrow(() -> new IllegalArgumentException(name + " " + Schema.Missing.WHY));
    return point.cast(construct(extension.settings(), Conversion.components(keys)));
  }

  private static Object construct(Class<?> type, Map<String, Object> given) {
    return Conversion.construct(type, component -> value(component, given));
  }

  private static @Nullable Object value(RecordComponent component, Map<String, Object> given) {
    if (given.containsKey(component.getName())) {
      return given.get(component.getName());
    }
    if (component.getType().isRecord()) {
      return construct(component.getType(), given);
    }
    Key key = component.getAnnotation(Key.class);
    return key == null || key.defaultValue().isEmpty()
        ? null
        : new Schema.One(component.getType(), component.getName().endsWith("Bytes"))
            .parse(key.defaultValue());
  }
}
