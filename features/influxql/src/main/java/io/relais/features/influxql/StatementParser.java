package io.relais.features.influxql;

import io.relais.features.influxql.Expression.DurationLiteral;
import io.relais.features.influxql.Expression.Literal;
import io.relais.features.influxql.Statement.Field;
import io.relais.features.influxql.Statement.GroupBy;
import io.relais.features.influxql.Statement.Page;
import io.relais.features.influxql.Statement.Source;
import io.relais.features.influxql.Statement.Subject;
import io.relais.rules.history.QueryException;
import io.relais.rules.rule.Rule;
import io.relais.spi.Units;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Parses the supported InfluxQL statements. For any other statement, the error message names the
/// unsupported construct.
///
/// Owner: the request thread. Limits: [#CHARS_MAX], [#STATEMENTS_MAX] and [#NESTING_MAX].
final class StatementParser {
  private static final int CHARS_MAX = 65_536;
  private static final int STATEMENTS_MAX = 100;
  private static final int NESTING_MAX = 8;
  private static final Set<String> WRITING =
      Set.of("ALTER", "GRANT", "INSERT", "KILL", "REVOKE", "SET");

  private final Lexer lexer;
  private final ExpressionParser expressions;
  private final Namespace defaults;

  private StatementParser(String query, Namespace defaults, JsonNode parameters) {
    this.lexer = new Lexer(query);
    this.expressions = new ExpressionParser(lexer, parameters);
    this.defaults = defaults;
  }

  /// @param parameters the values for placeholders like `$name`
  /// @throws QueryException with the line and the column of the problem
  static List<Statement> parse(String query, Namespace defaults, JsonNode parameters) {
    if (query.length() > CHARS_MAX) {
      throw new QueryException(
          "the query has " + query.length() + " characters, and the limit is " + CHARS_MAX);
    }
    return new StatementParser(query, defaults, parameters).statements();
  }

  private List<Statement> statements() {
    List<Statement> statements = new ArrayList<>();
    while (!lexer.isAtEnd()) {
      if (lexer.accept(";")) {
        continue;
      }
      if (statements.size() == STATEMENTS_MAX) {
        throw lexer.error(
            "the query exceeds the limit of " + STATEMENTS_MAX + " statements", lexer.position());
      }
      statements.add(statement());
      if (!lexer.isAtEnd()) {
        lexer.expect(";");
      }
    }
    return statements;
  }

  private Statement statement() {
    if (lexer.accept("SELECT")) {
      return select(0);
    } else if (lexer.accept("SHOW")) {
      return show();
    } else if (lexer.accept("CREATE")) {
      return createDatabase();
    } else if (lexer.accept("DELETE")) {
      return delete();
    } else if (lexer.accept("DROP")) {
      return drop();
    } else if (WRITING.contains(nextKeyword())) {
      throw lexer.error(
          nextKeyword() + " is not supported; change data rules with the dashboard or relais ctl",
          lexer.position());
    } else if (lexer.isAt("from(")) {
      throw lexer.unsupported("Flux");
    }
    refuse("EXPLAIN");
    throw lexer.unexpected("SELECT, SHOW, CREATE, DELETE, DROP");
  }

  private String nextKeyword() {
    return lexer.peekWord().toUpperCase(Locale.ROOT);
  }

  private void refuse(String keyword) {
    if (nextKeyword().equals(keyword)) {
      throw lexer.unsupported(keyword);
    }
  }

  // ---- CREATE

  private Statement createDatabase() {
    if (!lexer.accept("DATABASE")) {
      throw switch (nextKeyword()) {
        case "CONTINUOUS" -> lexer.unsupported("a continuous query");
        case "RETENTION" -> lexer.unsupported("a second retention policy");
        default -> lexer.unsupported("CREATE " + nextKeyword());
      };
    }
    String name = lexer.identifier();
    Duration retention = Units.NEVER;
    String retentionPolicy = Rule.DEFAULT_RETENTION_POLICY;
    if (lexer.accept("WITH")) {
      if (lexer.accept("DURATION")) {
        retention = retention();
      }
      // Ignore these options, because Relais has no shards and every node has all points.
      var unusedReplication = count("REPLICATION");
      if (lexer.accept("SHARD")) {
        lexer.expect("DURATION");
        var unusedShardDuration = retention();
      }
      if (lexer.accept("NAME")) {
        retentionPolicy = lexer.identifier();
      }
    }
    return new Statement.CreateDatabase(name, retention, retentionPolicy);
  }

  private Duration retention() {
    int start = lexer.position();
    if (lexer.accept("INF")) {
      return Units.NEVER;
    }
    if (expressions.expression() instanceof DurationLiteral(long nanos)
        && (nanos == 0 || nanos >= TimeUnit.HOURS.toNanos(1))) {
      return nanos == 0
          ? Units.NEVER
          : Collections.min(
              List.of(Units.NEVER, Duration.ofSeconds(TimeUnit.NANOSECONDS.toSeconds(nanos))));
    }
    throw lexer.error("DURATION needs INF, or a duration of at least 1h", start);
  }

  // ---- DELETE and DROP

  private Statement drop() {
    int start = lexer.position();
    if (lexer.accept("MEASUREMENT")) {
      var name = new NameFilter.OneOf(Set.of(lexer.identifier()));
      return new Statement.Delete(List.of(new Source(defaults, name)), null);
    }
    if (!lexer.accept("SERIES")) {
      throw lexer.error(
          "DROP %s is not supported; use DROP SERIES or DROP MEASUREMENT, or remove data rules with the dashboard or relais ctl"
              .formatted(nextKeyword()),
          start);
    }
    Statement.Delete statement = delete();
    Expression condition = statement.condition();
    if (condition != null && condition.references().anyMatch(Expression::isTime)) {
      throw lexer.error("DROP SERIES doesn't support time in WHERE clause; use DELETE", start);
    }
    return statement;
  }

  private Statement.Delete delete() {
    List<Source> sources = List.of(new Source(defaults, new NameFilter.All()));
    if (lexer.accept("FROM")) {
      sources = list(this::deletedSource);
    } else if (!nextKeyword().equals("WHERE")) {
      throw lexer.unexpected("FROM, WHERE");
    }
    return new Statement.Delete(sources, condition());
  }

  private Source deletedSource() {
    int start = lexer.position();
    Source source = source(Namespace.DEFAULT);
    if (!source.namespace().equals(Namespace.DEFAULT)) {
      throw lexer.error(
          "a deletion cannot name a database or a retention policy; write only the measurement, in double quotes if it has a dot",
          start);
    }
    return new Source(defaults, source.measurements());
  }

  // ---- SELECT

  /// @param nesting how many statements enclose this one
  private Statement.Select select(int nesting) {
    List<Field> fields =
        list(
            () ->
                new Field(
                    expressions.expression(), lexer.accept("AS") ? lexer.identifier() : null));
    refuse("INTO");
    lexer.expect("FROM");
    boolean hasSubqueries = lexer.isAt("(");
    return new Statement.Select(
        fields,
        hasSubqueries ? List.of() : list(() -> source(defaults)),
        hasSubqueries ? list(() -> subquery(nesting + 1)) : List.of(),
        condition(),
        groupBy(),
        fill(),
        isDescending(),
        page("LIMIT", "OFFSET"),
        page("SLIMIT", "SOFFSET"),
        zone());
  }

  private Statement.Select subquery(int nesting) {
    if (nesting > NESTING_MAX) {
      throw lexer.error(
          "the statement exceeds the limit of " + NESTING_MAX + " nested subqueries",
          lexer.position());
    }
    if (!lexer.accept("(")) {
      throw lexer.unsupported("a measurement next to a subquery");
    }
    lexer.expect("SELECT");
    Statement.Select subquery = select(nesting);
    lexer.expect(")");
    return subquery;
  }

  /// Reads `measurement`, `policy.measurement` or `database.policy.measurement`.
  private Source source(Namespace namespace) {
    if (lexer.isAt("(")) {
      throw lexer.unsupported("a subquery in SHOW or next to a measurement");
    }
    List<String> prefix = new ArrayList<>();
    NameFilter measurements = null;
    while (measurements == null) {
      if (lexer.isAt("/")) {
        measurements = new NameFilter.Matching(expressions.regex());
        continue;
      }
      String name = prefix.size() == 1 && lexer.isAt(".") ? "" : lexer.identifier();
      if (prefix.size() < 2 && lexer.accept(".")) {
        prefix.add(name);
      } else {
        measurements = new NameFilter.OneOf(Set.of(name));
      }
    }
    return new Source(
        new Namespace(
            prefix.size() == 2 ? prefix.getFirst() : namespace.database(),
            prefix.isEmpty() ? namespace.retentionPolicy() : prefix.getLast()),
        measurements);
  }

  private @Nullable Expression condition() {
    return lexer.accept("WHERE") ? expressions.expression() : null;
  }

  private GroupBy groupBy() {
    List<NameFilter> tags = new ArrayList<>();
    long intervalNanos = 0;
    Expression offset = new DurationLiteral(0);
    if (lexer.accept("GROUP")) {
      lexer.expect("BY");
      do {
        if (intervalNanos > 0 && nextKeyword().equals("TIME")) {
          throw lexer.unsupported("a second time() in GROUP BY");
        } else if (lexer.accept("time")) {
          lexer.expect("(");
          intervalNanos = interval();
          offset = lexer.accept(",") ? expressions.expression() : offset;
          lexer.expect(")");
        } else {
          tags.add(lexer.accept("*") ? new NameFilter.All() : nameOrRegex());
        }
      } while (lexer.accept(","));
    }
    return new GroupBy(tags, intervalNanos, offset);
  }

  private long interval() {
    int start = lexer.position();
    if (expressions.expression() instanceof DurationLiteral(long nanos) && nanos > 0) {
      return nanos;
    }
    throw lexer.error("time() needs a positive duration like 5m", start);
  }

  private Fill fill() {
    if (!lexer.accept("fill")) {
      return new Fill(Fill.Mode.NULL, null);
    }
    lexer.expect("(");
    Fill fill = fillOption();
    lexer.expect(")");
    return fill;
  }

  private Fill fillOption() {
    for (Fill.Mode mode : Fill.Mode.values()) {
      if (mode != Fill.Mode.NUMBER && lexer.accept(mode.name())) {
        return new Fill(mode, null);
      }
    }
    int start = lexer.position();
    if (expressions.expression() instanceof Literal(Number number)) {
      return new Fill(Fill.Mode.NUMBER, number);
    }
    throw lexer.error("fill() needs null, none, previous, linear or a number", start);
  }

  private boolean isDescending() {
    if (!lexer.accept("ORDER")) {
      return false;
    }
    lexer.expect("BY");
    int start = lexer.position();
    if (!Set.of("ASC", "DESC").contains(nextKeyword())
        && !lexer.identifier().equalsIgnoreCase("time")) {
      throw lexer.error("only ORDER BY time is supported", start);
    }
    return !lexer.accept("ASC") && lexer.accept("DESC");
  }

  private Page page(String limit, String offset) {
    return new Page(count(limit), count(offset));
  }

  private long count(String keyword) {
    if (!lexer.accept(keyword)) {
      return 0;
    }
    int start = lexer.position();
    if (expressions.expression() instanceof Literal(Long count) && count >= 0) {
      return count;
    }
    throw lexer.error(keyword + " needs an integer of 0 or more", start);
  }

  private ZoneId zone() {
    if (!lexer.accept("tz")) {
      return ZoneOffset.UTC;
    }
    lexer.expect("(");
    int start = lexer.position();
    String name = lexer.string();
    lexer.expect(")");
    try {
      return ZoneId.of(name);
    } catch (DateTimeException e) {
      throw lexer.error(
          "unable to find time zone " + name + "; use a name like Europe/Paris", start);
    }
  }

  // ---- SHOW

  private Statement show() {
    if (lexer.accept("DATABASES")) {
      return new Statement.ShowDatabases();
    }
    if (lexer.accept("RETENTION")) {
      lexer.expect("POLICIES");
      return new Statement.ShowRetentionPolicies(namespace());
    }
    Subject subject = subject();
    refuse("EXACT");
    refuse("CARDINALITY");
    Namespace namespace = namespace();
    List<Source> sources = List.of(new Source(namespace, new NameFilter.All()));
    if (subject != Subject.MEASUREMENTS && lexer.accept("FROM")) {
      sources = list(() -> source(namespace));
    } else if (subject == Subject.MEASUREMENTS && lexer.accept("WITH")) {
      lexer.expect("MEASUREMENT");
      lexer.expect(lexer.isAt("=~") ? "=~" : "=");
      sources = List.of(source(namespace));
    }
    return new Statement.ShowSchema(
        subject,
        sources,
        subject == Subject.TAG_VALUES ? tagKeys() : new NameFilter.All(),
        subject == Subject.FIELD_KEYS ? null : condition(),
        page("LIMIT", "OFFSET"));
  }

  private Subject subject() {
    int start = lexer.position();
    String words = nextKeyword();
    if (lexer.accept("TAG") || lexer.accept("FIELD")) {
      words += " " + nextKeyword();
    }
    for (Subject subject : Subject.values()) {
      if (subject.name().replace('_', ' ').equals(words)) {
        lexer.expect(nextKeyword());
        return subject;
      }
    }
    throw lexer.error(
        "SHOW "
            + words
            + " is not supported; expected DATABASES, RETENTION POLICIES, MEASUREMENTS, TAG KEYS, TAG VALUES, FIELD KEYS or SERIES",
        start);
  }

  private Namespace namespace() {
    return lexer.accept("ON") ? defaults.withDatabase(lexer.identifier()) : defaults;
  }

  private NameFilter tagKeys() {
    lexer.expect("WITH");
    lexer.expect("KEY");
    if (lexer.accept("IN")) {
      lexer.expect("(");
      var keys = new NameFilter.OneOf(Set.copyOf(list(lexer::identifier)));
      lexer.expect(")");
      return keys;
    } else if (lexer.accept("=~") || lexer.accept("=")) {
      return nameOrRegex();
    } else if (lexer.accept("!~") || lexer.accept("!=") || lexer.accept("<>")) {
      return new NameFilter.Not(nameOrRegex());
    }
    throw lexer.unexpected("IN, =, !=, =~, !~");
  }

  private NameFilter nameOrRegex() {
    return lexer.isAt("/")
        ? new NameFilter.Matching(expressions.regex())
        : new NameFilter.OneOf(Set.of(expressions.reference().name()));
  }

  private <T> List<T> list(Supplier<T> item) {
    List<T> items = new ArrayList<>();
    do {
      items.add(item.get());
    } while (lexer.accept(","));
    return items;
  }
}
