package io.relais.features.influxql;

import io.relais.features.influxql.Expression.Binary;
import io.relais.features.influxql.Expression.Call;
import io.relais.features.influxql.Expression.Literal;
import io.relais.features.influxql.Expression.Reference;
import io.relais.rules.history.QueryException;
import io.relais.rules.history.ValueType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Computes the columns of a result row from the values that were read. These input values are the
/// results of the [#functions], followed by the fields and tags in [#references].
///
/// Owner: the query thread.
final class Projection {
  final List<FieldFunction> functions = new ArrayList<>();

  /// The fields and tags that appear outside functions.
  final List<Reference> references = new ArrayList<>();

  private interface Formula {
    @Nullable Object evaluate(@Nullable Object[] inputs);
  }

  private final Statement.Select statement;
  private final Schema schema;
  private final List<Formula> formulas = new ArrayList<>();
  // for each column, the field whose stored values it returns unchanged, or null
  private final List<@Nullable Reference> storedFields = new ArrayList<>();

  Projection(Statement.Select statement, SelectList list, Schema schema) {
    this.statement = statement;
    this.schema = schema;
    list.columns.forEach(
        column -> {
          formulas.add(compile(column.expression(), false));
          storedFields.add(storedField(column.expression()));
        });
    if (formulas.isEmpty()) {
      return;
    }
    if (functions.isEmpty() && references.isEmpty()) {
      throw new QueryException(
          "the statement selects only constants; put the names of fields in double quotes");
    }
    if (functions.isEmpty() && statement.groupBy().hasInterval()) {
      throw new QueryException("GROUP BY requires at least one aggregate function");
    }
    if (functions.size() > 1 && functions.stream().anyMatch(FieldFunction::returnsSeveralRows)) {
      throw new QueryException(
          "distinct(), top() and bottom() cannot be combined with other functions");
    }
    if (!functions.isEmpty() && !references.isEmpty() && !hasSingleSelector()) {
      throw new QueryException("mixing aggregate and non-aggregate queries is not supported");
    }
  }

  /// Whether the statement has exactly one function, and that function selects a point, as `max()`
  /// or `last()` does. Such a statement returns individual points, with their timestamps and their
  /// other values.
  boolean hasSingleSelector() {
    return functions.size() == 1 && functions.getFirst().isSelector();
  }

  /// A number other than 0 and 1 comes from `fill()`, and stays a number, so that it marks the gap.
  private static @Nullable Object asBoolean(@Nullable Object value) {
    return value instanceof Number number
            && (number.doubleValue() == 0 || number.doubleValue() == 1)
        ? (Object) (number.doubleValue() == 1)
        : value;
  }

  private @Nullable Reference storedField(Expression expression) {
    if (expression instanceof Call call && MathFunction.named(call.name()) == null) {
      FieldFunction function = FieldFunction.of(call, statement.groupBy().intervalNanos());
      return function.returnsStoredValues() ? function.field() : null;
    }
    return expression instanceof Reference reference ? reference : null;
  }

  /// Returns the indexes of the columns that have booleans in a measurement.
  BitSet booleanColumns(Schema.Table table) {
    var found = new BitSet();
    for (int i = 0; i < storedFields.size(); i++) {
      Reference field = storedFields.get(i);
      found.set(i, field != null && schema.isBoolean(table, field));
    }
    return found;
  }

  private Formula compile(Expression expression, boolean needsNumber) {
    if (expression instanceof Literal(Number number)) {
      return inputs -> number;
    } else if (expression instanceof Reference reference && !reference.isTime()) {
      requireNumber(needsNumber, schema.typeOf(reference), reference, "arithmetic");
      int index = indexOf(references, reference);
      return inputs -> inputs[functions.size() + index];
    } else if (expression instanceof Call call) {
      MathFunction math = MathFunction.named(call.name());
      if (math != null) {
        return compileMath(math, call.arguments());
      }
      FieldFunction function = FieldFunction.of(call, statement.groupBy().intervalNanos());
      Reference field = function.field();
      requireNumber(
          !function.acceptsStrings() && schema.isField(field),
          schema.typeOf(field),
          field,
          call.name() + "()");
      requireNumber(needsNumber, typeOf(function), field, "arithmetic");
      int index = indexOf(functions, function);
      return inputs -> inputs[index];
    } else if (expression instanceof Binary binary && binary.operator().isArithmetic()) {
      Formula left = compile(binary.left(), true);
      Formula right = compile(binary.right(), true);
      return inputs ->
          left.evaluate(inputs) instanceof Number a && right.evaluate(inputs) instanceof Number b
              ? Arithmetic.apply(a, binary.operator(), b)
              : null;
    }
    throw new QueryException(
        "SELECT supports only fields, tags, functions, and arithmetic on numbers; put names in double quotes, and comparisons in WHERE");
  }

  private Formula compileMath(MathFunction function, List<Expression> arguments) {
    if (arguments.size() != function.arguments()) {
      throw new QueryException(
          "invalid number of arguments for %s, expected %s, got %s"
              .formatted(function.functionName(), function.arguments(), arguments.size()));
    }
    Formula first = compile(arguments.getFirst(), true);
    Formula second = arguments.size() == 1 ? inputs -> 0L : compile(arguments.getLast(), true);
    return inputs ->
        first.evaluate(inputs) instanceof Number a && second.evaluate(inputs) instanceof Number b
            ? function.apply(a, b)
            : null;
  }

  private static void requireNumber(
      boolean isRequired, @Nullable ValueType type, Reference field, String user) {
    if (isRequired && type == ValueType.STRING) {
      throw new QueryException(
          "%s needs numbers, but \"%s\" has strings".formatted(user, field.name()));
    }
  }

  private static <T> int indexOf(List<T> items, T item) {
    if (!items.contains(item)) {
      items.add(item);
    }
    return items.indexOf(item);
  }

  private @Nullable ValueType typeOf(FieldFunction function) {
    ValueType type = schema.typeOf(function.field());
    if (type != null) {
      return function.resultType(type);
    }
    // The field is unknown. The result type is still known if it does not depend on the field's
    // type, as with mean().
    ValueType ofFloats = function.resultType(ValueType.FLOAT);
    return ofFloats == function.resultType(ValueType.INTEGER) ? ofFloats : null;
  }

  /// Returns the default for each function result, field and tag, which is used in a row where that
  /// value is missing. The default is the number given to `fill()`, or null.
  @Nullable Object[] defaults(Schema.Table table) {
    Number number = statement.fill().number();
    @Nullable Object[] defaults = new Object[functions.size() + references.size()];
    for (int i = 0; i < defaults.length; i++) {
      ValueType type =
          i < functions.size()
              ? typeOf(functions.get(i))
              : schema.typeOf(references.get(i - functions.size()));
      boolean isBoolean =
          i < functions.size()
              ? functions.get(i).returnsStoredValues()
                  && schema.isBoolean(table, functions.get(i).field())
              : schema.isBoolean(table, references.get(i - functions.size()));
      defaults[i] = type == null ? null : isBoolean ? number : type.convert(number);
    }
    return defaults;
  }

  @Nullable Object[] evaluate(@Nullable Object[] inputs, BitSet booleanColumns) {
    @Nullable Object[] values = new Object[formulas.size()];
    for (int i = 0; i < values.length; i++) {
      Object value = formulas.get(i).evaluate(inputs);
      values[i] = booleanColumns.get(i) ? asBoolean(value) : value;
    }
    return values;
  }
}
