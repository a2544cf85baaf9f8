package io.relais.features.influxql;

import static java.util.stream.Collectors.joining;

import io.relais.features.influxql.Expression.Binary;
import io.relais.features.influxql.Expression.Call;
import io.relais.features.influxql.Expression.Cast;
import io.relais.features.influxql.Expression.Reference;
import io.relais.features.influxql.Expression.Regex;
import io.relais.features.influxql.Expression.Wildcard;
import io.relais.features.influxql.Statement.Field;
import io.relais.rules.history.QueryException;
import io.relais.rules.history.ValueType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The columns and the grouping of a `SELECT`, with wildcards and regular expressions expanded.
///
/// Owner: the query thread. Limits: [#COLUMNS_MAX].
final class SelectList {
  private static final int COLUMNS_MAX = 1_000;

  /// The tag keys of `GROUP BY`.
  final NavigableSet<String> groupKeys = new TreeSet<>(Schema.ORDER);

  /// All columns except the time.
  final List<Field> columns = new ArrayList<>();

  private final Statement.GroupBy groupBy;
  private final Schema schema;
  private String timeName = "time";

  SelectList(Statement.Select statement, Schema schema) {
    this.groupBy = statement.groupBy();
    this.schema = schema;
    for (NameFilter filter : groupBy.tags()) {
      groupKeys.addAll(
          filter instanceof NameFilter.OneOf(Set<String> names)
              ? names
              : schema.tagKeys.stream().filter(key -> schema.matches(filter, key)).toList());
    }
    if (statement.fields().stream().allMatch(field -> field.expression().isTime())) {
      throw new QueryException("at least 1 non-time field must be queried");
    }
    for (Field field : statement.fields()) {
      expand(field);
      if (columns.size() + groupKeys.size() > COLUMNS_MAX) {
        throw new QueryException(
            "the statement exceeds the limit of " + COLUMNS_MAX + " columns; select fewer fields");
      }
    }
  }

  private void expand(Field field) {
    Expression expression = field.expression();
    Expression innermost = innermostArgument(expression);
    if (expression.isTime()) {
      timeName = Objects.requireNonNullElse(field.alias(), timeName);
    } else if (!(innermost instanceof Wildcard || innermost instanceof Regex)) {
      columns.add(field);
      if (expression instanceof Call call && Set.of("top", "bottom").contains(call.name())) {
        FieldFunction.of(call, groupBy.intervalNanos())
            .tags()
            .forEach(tag -> columns.add(new Field(tag, null)));
      }
    } else if (expression instanceof Call call) {
      FieldFunction function =
          MathFunction.named(call.name()) == null
              ? FieldFunction.of(
                  withField(call, new Reference("", Cast.FIELD)), groupBy.intervalNanos())
              : null;
      boolean acceptsStrings = function != null && function.acceptsStrings();
      boolean acceptsBooleans = acceptsStrings || call.name().matches("(?i)min|max");
      for (Reference reference : matching(innermost)) {
        if (schema.isField(reference)
            && (acceptsStrings || schema.typeOf(reference) != ValueType.STRING)
            && (acceptsBooleans || !schema.isBoolean(reference))) {
          columns.add(
              new Field(
                  withField(call, reference),
                  Objects.requireNonNullElse(field.alias(), call.name()) + "_" + reference.name()));
        }
      }
    } else {
      matching(expression).forEach(reference -> columns.add(new Field(reference, null)));
    }
  }

  private static Expression innermostArgument(Expression expression) {
    return expression instanceof Call call && !call.arguments().isEmpty()
        ? innermostArgument(call.arguments().getFirst())
        : expression;
  }

  private static Call withField(Call call, Reference field) {
    List<Expression> arguments = new ArrayList<>(call.arguments());
    arguments.set(0, arguments.getFirst() instanceof Call inner ? withField(inner, field) : field);
    return new Call(call.name(), arguments);
  }

  /// Returns the fields and tags that match a wildcard or a regular expression. As in InfluxDB, no
  /// tags match if `GROUP BY` also contains a wildcard or a regular expression.
  private List<Reference> matching(Expression pattern) {
    boolean includesTags = groupBy.tags().stream().allMatch(NameFilter.OneOf.class::isInstance);
    Cast cast = pattern instanceof Wildcard wildcard ? wildcard.cast() : Cast.NONE;
    NameFilter names =
        pattern instanceof Regex regex
            ? new NameFilter.Matching(regex.pattern())
            : new NameFilter.All();
    return Stream.concat(
            schema.fieldTypes.keySet().stream().map(name -> new Reference(name, Cast.LISTED_FIELD)),
            schema.tagKeys.stream()
                .filter(key -> includesTags && !groupKeys.contains(key))
                .map(key -> new Reference(key, Cast.TAG)))
        .filter(
            reference -> cast == Cast.NONE || (cast == Cast.TAG) == (reference.cast() == Cast.TAG))
        .filter(reference -> schema.matches(names, reference.name()))
        .sorted(Comparator.comparing(Reference::name, Schema.ORDER))
        .toList();
  }

  /// Returns the names of all columns. A duplicate name gets a suffix, as in `mean` and `mean_1`.
  List<String> names() {
    Set<String> taken = new HashSet<>();
    columns.stream().flatMap(column -> Stream.ofNullable(column.alias())).forEach(taken::add);
    List<String> names = new ArrayList<>(List.of(timeName));
    for (Field column : columns) {
      String name = column.alias();
      if (name == null) {
        String base = nameParts(column.expression()).collect(joining("_"));
        name = base;
        for (int suffix = 1; !taken.add(name); suffix++) {
          name = base + "_" + suffix;
        }
      }
      names.add(name);
    }
    return names;
  }

  private static Stream<String> nameParts(Expression expression) {
    if (expression instanceof Binary binary) {
      return Stream.concat(nameParts(binary.left()), nameParts(binary.right()));
    } else if (expression instanceof Call call) {
      return Stream.of(call.name());
    }
    return expression instanceof Reference reference ? Stream.of(reference.name()) : Stream.of();
  }
}
