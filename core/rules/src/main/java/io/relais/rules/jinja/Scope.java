package io.relais.rules.jinja;

import static io.relais.rules.jinja.TemplateException.require;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The variables of one rendering of a template, and its remaining work budget.
///
/// Owner: the rendering thread. Limits: [#UNITS_MAX] units of work. Processing one character of a
/// string costs one unit, and any other evaluation step costs [#STEP] units.
final class Scope {
  static final long STEP = 40;
  private static final long UNITS_MAX = 1_000_000;

  final long nowMillis;
  final Function<String, @Nullable Object> json;
  String jump = ""; // a pending "break" or "continue", until the enclosing loop handles it
  private final Map<String, ?> given;
  private Map<String, Object> assigned = new HashMap<>();
  private long spent;

  Scope(Map<String, ?> given, long nowMillis, Function<String, @Nullable Object> json) {
    this.json = json;
    this.given = given;
    this.nowMillis = nowMillis;
  }

  void spend(long units) {
    spent += Math.clamp(units, 0, UNITS_MAX + 1);
    require(spent <= UNITS_MAX, "needs too many steps or too much memory");
  }

  /// Charges for a substring search that compares `part` at each position of `text`.
  void spendSearch(String text, String part) {
    spend(text.length() * (1L + part.length() / 16));
  }

  Object get(String name) {
    Object assignedValue = assigned.get(name);
    if (assignedValue != null) {
      return assignedValue;
    }
    if (name.equals("this") || name.equals("states")) {
      throw TemplateException.unknown("Home Assistant states");
    }
    return given.containsKey(name) ? Python.of(given.get(name)) : new Python.Undefined(name);
  }

  void set(String name, Object value) {
    assigned.put(name, value);
  }

  /// Runs a part of the template in a nested scope. Its assignments are discarded when it finishes.
  void nested(Runnable part) {
    spend(STEP * (1 + assigned.size()));
    Map<String, Object> outer = assigned;
    assigned = new HashMap<>(outer);
    part.run();
    assigned = outer;
  }
}
