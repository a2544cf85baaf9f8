package io.relais.node.loader;

import io.relais.broker.settings.HostPort;
import io.relais.node.config.Member;
import io.relais.node.extension.Plugins;
import io.relais.runtime.settings.Applies;
import io.relais.runtime.settings.Derived;
import io.relais.runtime.settings.Effect;
import io.relais.runtime.settings.NewKey;
import io.relais.runtime.settings.Spelling;
import io.relais.runtime.settings.StoresSecrets;
import io.relais.spi.Embedded;
import io.relais.spi.Extension;
import io.relais.spi.Key;
import io.relais.spi.SetBy;
import io.relais.storage.ClusterFormats;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Builds the [Schema] from the configuration records of the core modules and the plugins.
///
/// A record component whose type is an interface is an extension point for plugins. The component
/// becomes a section with the settings of the single extension that implements the interface. If
/// the component is marked [Embedded], the `type` key of the enclosing section selects the
/// extension instead.
final class SchemaReader {
  private static final Set<Class<?>> SINGLE_VALUES =
      Set.of(
          String.class,
          boolean.class,
          Boolean.class,
          int.class,
          Integer.class,
          long.class,
          Long.class,
          double.class,
          Double.class,
          Duration.class,
          Path.class,
          HostPort.class,
          Member.class);

  /// Caches the components of each record, because the JDK would parse their annotations again on
  /// every call.
  private static final ClassValue<List<RecordComponent>> COMPONENTS =
      new ClassValue<>() {
        @Override
        protected List<RecordComponent> computeValue(Class<?> type) {
          return List.of(type.getRecordComponents());
        }
      };

  /// The attributes that a key inherits from its enclosing sections.
  private record Around(Effect effect, boolean isFileOnly, boolean storesSecrets, int format) {
    Around with(AnnotatedElement element) {
      Applies applies = element.getAnnotation(Applies.class);
      Embedded embedded = element.getAnnotation(Embedded.class);
      NewKey added = element.getAnnotation(NewKey.class);
      Key key = element.getAnnotation(Key.class);
      return new Around(
          applies == null ? effect : applies.value(),
          isFileOnly
              || embedded != null && embedded.fileOnly()
              || key != null && key.setBy() == SetBy.FILE,
          storesSecrets || element.isAnnotationPresent(StoresSecrets.class),
          added == null ? format : Math.max(format, added.value()));
    }
  }

  private final Plugins plugins;

  SchemaReader(Plugins plugins) {
    this.plugins = plugins;
  }

  /// @throws IllegalArgumentException if a record cannot be part of a configuration
  Schema.Section read(Class<? extends Record> type) {
    return section(type, new Around(Effect.RESTART, false, false, 1));
  }

  private Schema.Section section(Class<? extends Record> type, Around around) {
    Class<?> point = null;
    for (RecordComponent component : components(type)) {
      if (component.isAnnotationPresent(Embedded.class)
          && component.getType().isInterface()
          && component.getType() != Map.class) {
        point = component.getType();
      }
    }
    Map<String, Schema.Section> variants = new LinkedHashMap<>();
    Map<String, Schema.Entry> all = new LinkedHashMap<>();
    entries(type, around, null).forEach(entry -> all.put(entry.name(), entry));
    for (Extension extension : point == null ? List.<Extension>of() : plugins.extensions(point)) {
      var variant =
          new Schema.Section(type, entries(type, around, extension), false, Map.of(), extension);
      variants.put(extension.name(), variant);
      variant.entries().forEach(entry -> all.putIfAbsent(entry.name(), entry));
    }
    return new Schema.Section(type, List.copyOf(all.values()), point != null, variants, null);
  }

  /// Returns the configuration keys that the record `type` defines.
  ///
  /// @param chosen the plugin extension, such as a sink type, whose keys are inserted where the
  ///   record has an [Embedded] component of an interface type. Null to insert no keys there
  private List<Schema.Entry> entries(Class<?> type, Around around, @Nullable Extension chosen) {
    List<Schema.Entry> entries = new ArrayList<>();
    collect(type, around, chosen, false, entries);
    Set<String> names = new HashSet<>();
    for (Schema.Entry entry : entries) {
      if (!names.add(entry.name())) {
        throw new IllegalArgumentException(
            "A plugin uses the name '%s' in a section that already has a setting with that name; rename it"
                .formatted(entry.name()));
      }
    }
    return entries;
  }

  private void collect(
      Class<?> type,
      Around around,
      @Nullable Extension chosen,
      boolean isEmbedded,
      List<Schema.Entry> entries) {
    for (RecordComponent component : components(type)) {
      Around here = around.with(component);
      Key key = component.getAnnotation(Key.class);
      if (key != null) {
        entries.add(entry(component, key, here));
      } else if (!component.isAnnotationPresent(Embedded.class)) {
        if (!isEmbedded) {
          throw new IllegalArgumentException(name(component) + " needs the @Key annotation");
        }
      } else if (component.getType() == Map.class) {
        plugins
            .extensions(valueType(component))
            .forEach(extension -> entries.add(entry(extension, here)));
      } else if (component.getType().isRecord()) {
        collect(component.getType(), here, null, true, entries);
      } else if (chosen != null) {
        collect(chosen.settings(), within(chosen, here), null, false, entries);
      }
    }
  }

  private Around within(Extension extension, Around around) {
    Around inherited = around.with(extension.settings());
    boolean isBuiltIn = plugins.ownerOf(extension.settings()).isBuiltIn();
    return new Around(
        inherited.effect,
        inherited.isFileOnly,
        inherited.storesSecrets && isBuiltIn,
        isBuiltIn ? inherited.format : 3);
  }

  static List<RecordComponent> components(Class<?> record) {
    return COMPONENTS.get(record);
  }

  static Class<?> valueType(RecordComponent map) {
    return (Class<?>) ((ParameterizedType) map.getGenericType()).getActualTypeArguments()[1];
  }

  private Schema.Entry entry(Extension extension, Around around) {
    Around here = within(extension, around);
    return new Schema.Entry(
        extension.name(),
        extension.title() + ".",
        "",
        "",
        "",
        false,
        false,
        here.isFileOnly ? SetBy.FILE : SetBy.ADMINISTRATOR,
        here.effect,
        here.format,
        true,
        new Schema.Section(
            extension.settings(),
            entries(extension.settings(), here, null),
            false,
            Map.of(),
            extension));
  }

  private Schema.Entry entry(RecordComponent component, Key key, Around here) {
    String name = Spelling.kebab(component.getName());
    Derived derived = component.getAnnotation(Derived.class);
    Schema schema = schema(component, component.getGenericType(), name.endsWith("-bytes"), here);
    // If a plugin implements the component's interface, its section is always present. The
    // component is `@Nullable` only for nodes without such a plugin.
    boolean isOptional =
        component.getAnnotatedType().isAnnotationPresent(Nullable.class)
            && !(component.getType().isInterface() && schema instanceof Schema.Section);
    if (schema instanceof Schema.One scalar && !key.defaultValue().isEmpty()) {
      try {
        var unused = scalar.parse(key.defaultValue());
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(
            "The default of " + name(component) + " " + e.getMessage(), e);
      }
    }
    return new Schema.Entry(
        name,
        key.value(),
        key.defaultValue(),
        derived == null ? "" : derived.value(),
        key.example(),
        key.secret(),
        key.mustExist(),
        here.isFileOnly || (key.secret() && !here.storesSecrets) ? SetBy.FILE : key.setBy(),
        here.effect,
        key.secret() && here.storesSecrets ? ClusterFormats.FOURTH : here.format,
        isOptional,
        schema);
  }

  private Schema schema(RecordComponent component, Type type, boolean sized, Around around) {
    return switch (type) {
      case ParameterizedType list when list.getRawType() == List.class ->
          new Schema.Many(schema(component, list.getActualTypeArguments()[0], sized, around));
      case ParameterizedType map
          when map.getRawType() == Map.class && !SINGLE_VALUES.contains(valueType(component)) ->
          schema(component, valueType(component), false, around) instanceof Schema.Section element
              ? new Schema.Named(element)
              : new Schema.Missing();
      case Class<?> scalarType when SINGLE_VALUES.contains(scalarType) || scalarType.isEnum() ->
          new Schema.One(scalarType, sized);
      case Class<?> recordType when recordType.isRecord() ->
          section(recordType.asSubclass(Record.class), around);
      case Class<?> point when point.isInterface() ->
          plugins.extensions(point).stream()
              .findFirst()
              .<Schema>map(extension -> section(extension.settings(), around))
              .orElseGet(Schema.Missing::new);
      default ->
          throw new IllegalArgumentException(
              "%s has the type %s, which is not supported for settings"
                  .formatted(name(component), type.getTypeName()));
    };
  }

  private static String name(RecordComponent component) {
    return component.getDeclaringRecord().getName() + "." + component.getName();
  }
}
