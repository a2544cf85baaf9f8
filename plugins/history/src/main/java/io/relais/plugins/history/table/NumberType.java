package io.relais.plugins.history.table;

import static io.relais.rules.rule.PlainValue.EXACT_MAX;

import io.relais.rules.history.Column;
import io.relais.rules.history.ValueType;
import io.relais.spi.Point;
import java.util.Locale;

/// The narrowest type that holds all numbers of a field exactly.
public enum NumberType {
  BOOLEAN,
  INTEGER,
  /// Integers, some of which are beyond 2^53. A double rounds them, or is printed with other
  /// digits.
  LARGE_INTEGER,
  FLOAT;

  public static NumberType of(Point.Field number) {
    Long integer = number.integer();
    if (integer == null) {
      return FLOAT;
    }
    if (number.isBoolean()) {
      return BOOLEAN;
    }
    return -EXACT_MAX <= integer && integer <= EXACT_MAX ? INTEGER : LARGE_INTEGER;
  }

  /// Whether a field of this type can take a number without rounding that number or earlier ones.
  public boolean takesExactly(Point.Field number) {
    return switch (this) {
      case BOOLEAN, INTEGER -> true;
      case LARGE_INTEGER -> isWhole(number);
      case FLOAT -> of(number) != LARGE_INTEGER;
    };
  }

  /// Returns the type after a number that this type [#takesExactly].
  ///
  /// @param isTyped whether `1.0` is a float, as in a database. Data rules read every number as one
  public NumberType with(Point.Field number, boolean isTyped) {
    NumberType added =
        number.integer() == null && isWhole(number) && (!isTyped || this == LARGE_INTEGER)
            ? INTEGER
            : of(number);
    return compareTo(added) < 0 ? added : this;
  }

  private static boolean isWhole(Point.Field number) {
    return number.integer() != null
        || (Math.abs(number.number()) < 0x1p63 && number.number() == Math.rint(number.number()));
  }

  public ValueType valueType(Column field) {
    if (field.kind() != Column.Kind.NUMBER) {
      return ValueType.STRING;
    }
    return this == FLOAT ? ValueType.FLOAT : ValueType.INTEGER;
  }

  /// The name of the type in InfluxDB.
  public String influxName() {
    return (this == LARGE_INTEGER ? INTEGER : this).name().toLowerCase(Locale.ROOT);
  }
}
