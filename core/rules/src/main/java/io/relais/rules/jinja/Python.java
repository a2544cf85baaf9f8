package io.relais.rules.jinja;

import static io.relais.rules.jinja.TemplateException.require;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The values of a template, which behave as in Python: `String`, `Long`, `Double`, `Boolean`,
/// `List` (also for a tuple), `Map`, `OffsetDateTime`, `Duration`, and the types below.
final class Python {
  static final Object NONE = None.NONE;
  static final int DEPTH_MAX = 100;

  enum None {
    NONE
  }

  record Undefined(String name) {}

  /// A Jinja `namespace()` object, which is the only kind of value that a template can modify.
  ///
  /// Owner: the [Scope] of the rendering.
  static final class Namespace {
    final Map<String, Object> members;

    Namespace(Map<String, Object> members) {
      this.members = members;
    }
  }

  private Python() {}

  /// Converts a Java value to a template value.
  ///
  /// @param value a value from a payload, or an element of a list or map
  static Object of(@Nullable Object value) {
    return switch (value) {
      case null -> NONE;
      case Integer number -> (Object) number.longValue();
      case BigDecimal number -> (Object) number.doubleValue();
      default -> value;
    };
  }

  static Object defined(Object value) {
    if (value instanceof Undefined) {
      throw typeMismatch(value, "a value");
    }
    return value;
  }

  static TemplateException typeMismatch(Object value, String expectedType) {
    if (value instanceof Undefined(String name)) {
      return new TemplateException("cannot find " + shortened(name), true);
    }
    String found =
        switch (value) {
          case String text -> shortened(text);
          case None unused -> "null";
          case Number unused -> value.toString();
          case Boolean unused -> value.toString();
          case List<?> unused -> "a list";
          default -> "an object";
        };
    return new TemplateException("needs " + expectedType + ", but gets " + found);
  }

  private static String shortened(String text) {
    return "'" + text.substring(0, Math.min(40, text.length())) + "'";
  }

  static boolean isTrue(Object value) {
    return switch (value) {
      case Boolean flag -> flag;
      case Number number -> number.doubleValue() != 0;
      case String text -> !text.isEmpty();
      case List<?> list -> !list.isEmpty();
      case Map<?, ?> map -> !map.isEmpty();
      case None unused -> false;
      case Undefined unused -> false;
      default -> true;
    };
  }

  static boolean isNumber(Object value) {
    return value instanceof Number || value instanceof Boolean;
  }

  static Number number(Object value) {
    return switch (value) {
      case Number number -> number;
      case Boolean flag -> flag ? 1L : 0L;
      default -> throw typeMismatch(value, "a number");
    };
  }

  static long integer(Object value) {
    if (number(value) instanceof Long whole) {
      return whole;
    }
    throw typeMismatch(value, "an integer");
  }

  /// Normalizes a map key, so that 1, 1.0 and true are the same key.
  static Object key(Object value, Scope scope) {
    require(!(value instanceof List || value instanceof Map), "uses a list or an object as a key");
    scope.spend(value instanceof String text ? text.length() : 0);
    if (value instanceof Double number && number == Math.rint(number)) {
      return number.longValue();
    }
    return value instanceof Boolean ? number(value) : value;
  }

  static Object item(Object of, Object key, Scope scope) {
    if ((of instanceof Namespace namespace ? namespace.members : defined(of))
        instanceof Map<?, ?> map) {
      Object plain = key(key, scope);
      if (map.containsKey(plain)) {
        return of(map.get(plain));
      }
    } else if ((key instanceof Long || key instanceof Boolean)
        && (of instanceof List || of instanceof String)) {
      List<?> list = of instanceof List<?> sourceList ? sourceList : elements(of, scope);
      long position = integer(key);
      if (position >= -list.size() && position < list.size()) {
        return of(list.get(Math.floorMod(position, list.size())));
      }
    } else if (of instanceof OffsetDateTime || of instanceof Duration) {
      throw TemplateException.unknown("an attribute of a time value");
    }
    return key instanceof Undefined ? key : new Undefined(Printer.text(key, scope));
  }

  static Object slice(Object of, Object from, Object to, Scope scope) {
    require(
        defined(of) instanceof String || of instanceof List,
        "slices a value that is not a string or list");
    int length = length(of, scope);
    int start = bound(from, 0, length);
    int end = Math.max(start, bound(to, length, length));
    return of instanceof String text
        ? text.substring(text.offsetByCodePoints(0, start), text.offsetByCodePoints(0, end))
        : elements(of, scope).subList(start, end);
  }

  private static int bound(Object given, int otherwise, int length) {
    long position = given instanceof None ? otherwise : integer(given);
    return Math.clamp(position < 0 ? position + length : position, 0, length);
  }

  static int length(Object of, Scope scope) {
    return of instanceof String text
        ? Printer.text(text, scope).codePointCount(0, text.length())
        : elements(of, scope).size();
  }

  static List<Object> elements(Object of, Scope scope) {
    Stream<?> all =
        switch (of) {
          case List<?> list -> list.stream();
          case Map<?, ?> map -> map.keySet().stream();
          case String text -> text.codePoints().mapToObj(Character::toString);
          case Undefined unused -> Stream.empty();
          default -> throw typeMismatch(of, "a list");
        };
    List<Object> elements = new ArrayList<>();
    all.forEach(
        element -> {
          scope.spend(Scope.STEP);
          elements.add(of(element));
        });
    return elements;
  }
}
