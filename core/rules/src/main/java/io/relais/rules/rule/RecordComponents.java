package io.relais.rules.rule;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Copies values between records, such as the settings of a data rule and the rule itself.
/// Components of records and constants of enums are matched by name.
public final class RecordComponents {
  private RecordComponents() {}

  private static <T> T to(Class<T> type, Object value) {
    return type.cast(requireNonNull(convert(type, value)));
  }

  private static <T> List<T> each(Class<T> type, List<?> values) {
    return values.stream().map(value -> to(type, value)).toList();
  }

  private static @Nullable Object convert(Type targetType, @Nullable Object value) {
    if (targetType instanceof ParameterizedType list && value instanceof List<?> items) {
      return each((Class<?>) list.getActualTypeArguments()[0], items);
    }
    if (!(targetType instanceof Class<?> type) || type.isInstance(value)) {
      return value;
    }
    return switch (value) {
      case Enum<?> constant ->
          Stream.of(type.getEnumConstants())
              .filter(other -> ((Enum<?>) other).name().equals(constant.name()))
              .findFirst()
              .orElseThrow(() -> new IllegalArgumentException(type + " has no " + constant));
      case Record parts -> {
        Map<String, Object> components = of(parts);
        yield construct(type, component -> components.get(component.getName()));
      }
      case null, default -> value;
    };
  }

  /// Returns the non-null components of a record, keyed by name. For any other object, returns an
  /// empty map.
  public static Map<String, Object> of(Object value) {
    Map<String, Object> components = new HashMap<>();
    if (value instanceof Record) {
      for (RecordComponent component : value.getClass().getRecordComponents()) {
        var accessor = component.getAccessor();
        accessor.setAccessible(true); // the record of a plugin need not be public
        try {
          Object present = accessor.invoke(value);
          if (present != null) {
            components.put(component.getName(), present);
          }
        } catch (ReflectiveOperationException e) {
          throw new IllegalStateException("Cannot read " + accessor, e);
        }
      }
    }
    return components;
  }

  /// Creates a record from the values of its components. A runtime exception from its constructor
  /// is rethrown unwrapped.
  public static <T> T construct(Class<T> type, Function<RecordComponent, @Nullable Object> values) {
    List<Class<?>> types = new ArrayList<>();
    List<@Nullable Object> arguments = new ArrayList<>();
    for (RecordComponent component : type.getRecordComponents()) {
      types.add(component.getType());
      arguments.add(convert(component.getGenericType(), values.apply(component)));
    }
    try {
      return type.getConstructor(types.toArray(Class<?>[]::new)).newInstance(arguments.toArray());
    } catch (ReflectiveOperationException e) {
      throw e.getCause() instanceof RuntimeException refusal
          ? refusal
          : new IllegalStateException("Cannot make " + type, e);
    }
  }
}
