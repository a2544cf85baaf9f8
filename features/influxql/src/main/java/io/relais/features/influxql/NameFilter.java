package io.relais.features.influxql;

import com.google.re2j.Pattern;
import java.util.Set;

/// Selects measurements, fields or tag keys by name.
sealed interface NameFilter {
  record All() implements NameFilter {}

  record OneOf(Set<String> names) implements NameFilter {}

  record Matching(Pattern pattern) implements NameFilter {}

  record Not(NameFilter filter) implements NameFilter {}

  default boolean matches(String name) {
    return switch (this) {
      case All() -> true;
      case OneOf(Set<String> names) -> names.contains(name);
      case Matching(Pattern pattern) -> pattern.matcher(name).find();
      case Not(NameFilter filter) -> !filter.matches(name);
    };
  }

  /// Whether the name might match. This is a cheap test that runs no regular expression.
  default boolean mayMatch(String name) {
    return !(this instanceof OneOf) || matches(name);
  }
}
