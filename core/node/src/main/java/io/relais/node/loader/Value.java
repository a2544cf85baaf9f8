package io.relais.node.loader;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// A raw configuration value, before it is bound to a type.
///
/// Owner: the load that created the value. Tables and lists are modified while the sources are
/// merged.
public sealed interface Value {
  Origin origin();

  /// A scalar of any type, as a string.
  record Text(String text, Origin origin) implements Value {}

  /// A key without a value.
  record Nothing(Origin origin) implements Value {}

  record Items(List<Value> values, Origin origin) implements Value {}

  /// A map of keys to values. `origin` is the position of the table, and each key has its own
  /// origin.
  record Table(Map<String, Named> entries, Origin origin) implements Value {
    static Table empty(Origin origin) {
      return new Table(new LinkedHashMap<>(), origin);
    }

    Table copy() {
      Table copy = empty(origin);
      entries.forEach(
          (name, named) -> copy.entries.put(name, new Named(named.keyOrigin, copyOf(named.value))));
      return copy;
    }

    private static Value copyOf(Value value) {
      return switch (value) {
        case Table table -> table.copy();
        case Items items ->
            new Items(
                new ArrayList<>(items.values.stream().map(Table::copyOf).toList()), items.origin);
        case Text unused -> value;
        case Nothing unused -> value;
      };
    }
  }

  record Named(Origin keyOrigin, Value value) {}
}
