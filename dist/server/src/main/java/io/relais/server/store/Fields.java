package io.relais.server.store;

import io.relais.storage.tools.InvalidItemException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Reads the fields of a JSON object by name and expected type. [#end] then rejects any field that
/// was not requested.
///
/// Owner: one thread.
final class Fields {
  private final ObjectNode object;
  private final String path;
  private final Set<String> requested = new HashSet<>();

  /// @param path the prefix of field names in error messages, ending in a dot, or an empty string
  ///   for the top-level object
  Fields(ObjectNode object, String path) {
    this.object = object;
    this.path = path;
  }

  /// @return null if the field is missing or is JSON `null`
  private @Nullable JsonNode get(String name) {
    requested.add(name);
    JsonNode field = object.get(name);
    return field == null || field.isNull() ? null : field;
  }

  private InvalidItemException invalid(String name, String expected) {
    JsonNode field = object.get(name);
    return new InvalidItemException(
        field == null
            ? "%s%s is missing; it must be %s".formatted(path, name, expected)
            : "%s%s is invalid; it must be %s".formatted(path, name, expected));
  }

  boolean has(String name) {
    return get(name) != null;
  }

  @Nullable String textOrNull(String name) throws InvalidItemException {
    JsonNode field = get(name);
    if (field == null) {
      return null;
    }
    if (!field.isString()) {
      throw invalid(name, "a string");
    }
    return field.stringValue();
  }

  String text(String name) throws InvalidItemException {
    String text = textOrNull(name);
    if (text == null) {
      throw invalid(name, "a string");
    }
    return text;
  }

  /// @return false if the field is missing
  boolean is(String name) throws InvalidItemException {
    JsonNode field = get(name);
    if (field != null && !field.isBoolean()) {
      throw invalid(name, "true or false");
    }
    return field != null && field.booleanValue();
  }

  long number(String name, long min) throws InvalidItemException {
    JsonNode field = get(name);
    if (field == null
        || !field.isIntegralNumber()
        || !field.canConvertToLong()
        || field.longValue() < min) {
      throw invalid(name, "a whole number of at least " + min);
    }
    return field.longValue();
  }

  long numberOr(String name, long otherwise) throws InvalidItemException {
    return has(name) ? number(name, 0) : otherwise;
  }

  int intInRange(String name, int min, int max) throws InvalidItemException {
    JsonNode field = get(name);
    if (field == null || !isWithin(field, min, max)) {
      throw invalid(name, "a whole number from %d to %d".formatted(min, max));
    }
    return field.intValue();
  }

  private static boolean isWithin(JsonNode field, int min, int max) {
    return field.isIntegralNumber()
        && field.canConvertToInt()
        && field.intValue() >= min
        && field.intValue() <= max;
  }

  /// @return 0 if the field is missing
  int intOrZero(String name, int max) throws InvalidItemException {
    return has(name) ? intInRange(name, 0, max) : 0;
  }

  /// @return an empty list if the field is missing
  List<Integer> positiveInts(String name, int max) throws InvalidItemException {
    List<Integer> numbers = new ArrayList<>();
    for (JsonNode element : elements(name)) {
      if (!isWithin(element, 1, max)) {
        throw invalid(name, "a list of whole numbers from 1 to " + max);
      }
      numbers.add(element.intValue());
    }
    return numbers;
  }

  /// @return an empty list if the field is missing
  List<String> strings(String name) throws InvalidItemException {
    List<String> strings = new ArrayList<>();
    for (JsonNode element : elements(name)) {
      if (!element.isString()) {
        throw invalid(name, "a list of strings");
      }
      strings.add(element.stringValue());
    }
    return strings;
  }

  private List<JsonNode> elements(String name) throws InvalidItemException {
    JsonNode field = get(name);
    if (field == null) {
      return List.of();
    }
    if (!field.isArray()) {
      throw invalid(name, "a list");
    }
    List<JsonNode> elements = new ArrayList<>();
    field.forEach(elements::add);
    return elements;
  }

  @Nullable Fields objectOrNull(String name) throws InvalidItemException {
    JsonNode field = get(name);
    if (field == null) {
      return null;
    }
    if (!(field instanceof ObjectNode inner)) {
      throw invalid(name, "an object");
    }
    return new Fields(inner, path + name + ".");
  }

  /// @return an empty list if the field is missing
  List<Fields> objects(String name) throws InvalidItemException {
    List<Fields> all = new ArrayList<>();
    for (JsonNode element : elements(name)) {
      if (!(element instanceof ObjectNode inner)) {
        throw invalid(name, "a list of objects");
      }
      all.add(new Fields(inner, "%s%s[%d].".formatted(path, name, all.size())));
    }
    return all;
  }

  /// @throws InvalidItemException if the object has a field that was never requested
  void end() throws InvalidItemException {
    for (String name : object.propertyNames()) {
      if (!requested.contains(name)) {
        throw new InvalidItemException(
            "%s%s is not a known field; valid fields here are %s"
                .formatted(path, name, String.join(", ", requested.stream().sorted().toList())));
      }
    }
  }
}
