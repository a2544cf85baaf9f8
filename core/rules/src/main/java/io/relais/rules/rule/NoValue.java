package io.relais.rules.rule;

import io.relais.spi.Point.Field;

/// A word like `none` or `unavailable` in a field whose type the rule does not specify. It is a
/// state if the field holds text, as in `fault: none`, and a missing value if the field holds
/// numbers. Only the destination knows which applies.
public record NoValue(String word) {
  /// Returns a string field that [#is] recognizes by its otherwise unused number.
  public Field toField(String name) {
    return new Field(name, Double.NaN, word);
  }

  public static boolean is(Field field) {
    return Double.isNaN(field.number());
  }

  /// Returns the word as an ordinary string field.
  public static Field asText(Field word) {
    return new Field(word.name(), 0, word.text());
  }
}
