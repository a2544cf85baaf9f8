package io.relais.rules.jinja;

import static io.relais.rules.jinja.TemplateException.require;
import static java.util.Objects.requireNonNullElse;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The arguments of a call to a Jinja filter, test, method or function.
record Arguments(List<Object> listed, Map<String, Object> named, Scope scope) {
  @Nullable Object find(int position, String name) {
    return position < listed.size() ? listed.get(position) : named.get(name);
  }

  Object get(int position, String name, Object otherwise) {
    return requireNonNullElse(find(position, name), otherwise);
  }

  Object get(int position) {
    require(position < listed.size(), "is missing an argument");
    return listed.get(position);
  }

  String text(int position) {
    return textOf(get(position));
  }

  String textOf(Object value) {
    return Printer.text(value, scope);
  }

  int integer(int position, String name, long otherwise) {
    return Math.toIntExact(Python.integer(get(position, name, otherwise)));
  }

  /// Returns these arguments without the first positional argument.
  Arguments rest() {
    return new Arguments(listed.subList(Math.min(1, listed.size()), listed.size()), named, scope);
  }

  /// Returns the result of a conversion, or the `default` argument if the conversion failed. As in
  /// Home Assistant, a failed conversion without a `default` is an error.
  ///
  /// @param result the converted value, or null if the value could not be converted
  Object orDefault(@Nullable Object result, int position, Object value, String expectedType) {
    Object found = result == null ? find(position, "default") : result;
    if (found == null) {
      throw Python.typeMismatch(value, expectedType);
    }
    return found;
  }
}
