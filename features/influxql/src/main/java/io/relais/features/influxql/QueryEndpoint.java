package io.relais.features.influxql;

import io.relais.api.Json;
import io.relais.features.telemetry.database.Databases;
import io.relais.rest.Caller;
import io.relais.rules.history.Deletion;
import io.relais.rules.history.History;
import io.relais.rules.history.QueryException;
import io.relais.rules.history.Snapshot;
import io.relais.rules.history.ValueBudget;
import io.relais.runtime.problem.ApiException;
import io.relais.spi.Units;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/// Handles `/query`. As in InfluxDB, a syntax error fails the whole request with status 400. Any
/// other error is returned as the result of the statement that caused it, and the following
/// statements do not run.
///
/// Owner: any thread that may block. Limits: a statement may read and return one value per
/// [#HEAP_BYTES_PER_VALUE] of heap, and at most [#VALUES_MAX].
final class QueryEndpoint implements InfluxEndpoint {
  private static final int HEAP_BYTES_PER_VALUE = 512;
  private static final int VALUES_MAX = 4_000_000;

  /// Makes changes in the name of the caller.
  interface Changes {
    void create(Statement.CreateDatabase statement) throws InterruptedException;

    void delete(String database, List<Deletion> deletions) throws IOException, InterruptedException;
  }

  private final History history;
  private final Function<Predicate<String>, @Nullable String> flush;
  private final Databases databases;
  private final Supplier<Instant> clock;
  private final long valuesMax;

  /// @param flush brings the measurements that a predicate selects up to date, and returns why a
  ///   query of them may still be incomplete, or null
  QueryEndpoint(
      History history,
      Function<Predicate<String>, @Nullable String> flush,
      Databases databases,
      Supplier<Instant> clock,
      long heapBytes) {
    this.history = history;
    this.flush = flush;
    this.databases = databases;
    this.clock = clock;
    this.valuesMax = Math.min(VALUES_MAX, heapBytes / HEAP_BYTES_PER_VALUE);
  }

  @Override
  public List<Permission> permissions() {
    return List.of(READ, WRITE, DELETE);
  }

  @Override
  public void handle(Request request, OutputStream response) throws InterruptedException {
    Caller caller = request.call().caller();
    List<Statement> statements = parse(request.parameters());
    for (Statement statement : statements) {
      switch (statement) {
        case Statement.Select unused -> READ.require(caller);
        case Statement.ShowSchema unused -> READ.require(caller);
        case Statement.CreateDatabase create -> authorize(create, request);
        case Statement.Delete unused -> {
          DELETE.require(caller);
          if (!request.isPost()) {
            throw ApiException.methodNotAllowed("POST");
          }
        }
        // These two statements need no read permission, because clients that only write use them to
        // check whether their database exists.
        case Statement.ShowDatabases unused -> {}
        case Statement.ShowRetentionPolicies unused -> {}
      }
    }
    respond(statements, request.parameters(), changes(request), response);
  }

  private void authorize(Statement.CreateDatabase create, Request request) {
    Caller caller = request.call().caller();
    if (databases.exists(create.name())) {
      WRITE.require(caller);
    } else if (!caller.isUnbounded()) {
      throw ApiException.forbidden(
          "the database \"%s\" does not exist, and only an administrator's API key without scopes may create it"
              .formatted(create.name()));
    } else if (!request.isPost()) {
      throw ApiException.methodNotAllowed("POST");
    }
  }

  private Changes changes(Request request) {
    return new Changes() {
      @Override
      public void create(Statement.CreateDatabase create) throws InterruptedException {
        if (!databases.exists(create.name())) {
          authorize(create, request); // check again, as the database may have just been deleted
          databases.create(
              request.call(), create.name(), create.retention(), create.retentionPolicy());
        }
      }

      @Override
      public void delete(String database, List<Deletion> deletions)
          throws IOException, InterruptedException {
        databases.delete(
            request.call(), database, deletions, request.parameters().getOrDefault("q", ""));
      }
    };
  }

  /// Runs the statements and writes the response. The statements must already be authorized.
  void respond(
      List<Statement> statements,
      Map<String, String> parameters,
      Changes changes,
      OutputStream response)
      throws InterruptedException {
    long nowNanos = TimeLiterals.nanos(clock.get());
    var writer =
        new ResponseWriter(
            response,
            parameters.getOrDefault("epoch", ""),
            "true".equals(parameters.get("pretty")));
    boolean hasFailed = false;
    for (Statement statement : statements) {
      if (hasFailed) {
        writer.writeError("not executed");
        continue;
      }
      try {
        Set<String> warnings = new LinkedHashSet<>();
        writer.writeResult(
            run(statement, nowNanos, changes, warnings),
            warnings,
            statement instanceof Statement.Select select ? select.zone() : ZoneOffset.UTC);
      } catch (QueryException e) {
        writer.writeError(String.valueOf(e.getMessage()));
        hasFailed = true;
      } catch (IOException e) {
        throw ApiException.unavailable("the history is unavailable: " + e.getMessage());
      }
    }
    writer.finish();
  }

  static List<Statement> parse(Map<String, String> parameters) {
    String query = parameters.getOrDefault("q", "");
    if (query.isBlank()) {
      throw ApiException.badRequest("missing required parameter \"q\"");
    }
    try {
      return StatementParser.parse(
          query,
          new Namespace(parameters.getOrDefault("db", ""), parameters.getOrDefault("rp", "")),
          Json.MAPPER.readTree(parameters.getOrDefault("params", "")));
    } catch (QueryException e) {
      throw ApiException.badRequest("error parsing query: " + e.getMessage());
    } catch (JacksonException e) {
      throw ApiException.badRequest("\"params\" is not valid JSON: " + e.getOriginalMessage());
    }
  }

  private List<ResultSeries> run(
      Statement statement, long nowNanos, Changes changes, Set<String> warnings)
      throws IOException, InterruptedException {
    return switch (statement) {
      case Statement.CreateDatabase create -> {
        changes.create(create);
        yield List.of();
      }
      case Statement.Delete delete -> {
        delete(delete, nowNanos, changes, warnings);
        yield List.of();
      }
      case Statement.ShowDatabases() -> ShowQuery.databases(databases.names());
      case Statement.ShowRetentionPolicies(Namespace namespace) -> {
        namespace.requireExists(databases);
        // Report no expiry for the default database. It has no single retention, because each of
        // its data rules has its own.
        yield ShowQuery.retentionPolicies(
            namespace.ownRetentionPolicy(databases),
            namespace.isDatabase() ? databases.retention(namespace.database()) : Units.NEVER);
      }
      case Statement.ShowSchema show ->
          read(
              show.sources(),
              warnings,
              snapshot -> new ShowQuery(show, snapshot, nowNanos, valuesMax).run());
      case Statement.Select select -> {
        List<ResultSeries> result =
            read(
                select.allSources(),
                warnings,
                snapshot ->
                    new SelectQuery(
                            select,
                            snapshot,
                            nowNanos,
                            new ValueBudget(valuesMax),
                            new ValueBudget(valuesMax))
                        .run());
        new GapWarnings(history.coverage(), history::hasOwnTimes, databases, nowNanos)
            .add(select, warnings);
        yield result;
      }
    };
  }

  private void delete(
      Statement.Delete statement, long nowNanos, Changes changes, Set<String> warnings)
      throws IOException, InterruptedException {
    Namespace namespace = statement.sources().getFirst().namespace();
    if (!namespace.isDatabase()) {
      throw new QueryException(
          namespace.database().isEmpty()
              ? "database name required; set the parameter db"
              : "the database %s shows the data rules, and is read-only; use relais ctl history delete"
                  .formatted(namespace.database()));
    }
    namespace.requireExists(databases);
    Optional.ofNullable(databases.prepareDeletion(namespace.database())).ifPresent(warnings::add);
    List<Deletion> deletions =
        history
            .read(snapshot -> new DeleteQuery(statement, snapshot, nowNanos, valuesMax).deletions())
            .orElse(List.of());
    if (!deletions.isEmpty()) {
      changes.delete(namespace.database(), deletions);
    }
  }

  private List<ResultSeries> read(
      List<Statement.Source> sources,
      Set<String> warnings,
      Function<Snapshot, List<ResultSeries>> query)
      throws IOException, InterruptedException {
    for (Statement.Source source : sources) {
      source.namespace().requireExists(databases);
      if (source.namespace().isDatabase()) {
        Optional.ofNullable(databases.catchUp(source.namespace().database()))
            .ifPresent(warnings::add);
      }
    }
    // Use mayMatch(), which runs no regular expression. Regular expressions may run only on a query
    // thread, where the timeout applies.
    Predicate<String> isRead =
        name ->
            sources.stream()
                .anyMatch(
                    source ->
                        !source.namespace().isDatabase() && source.measurements().mayMatch(name));
    Optional.ofNullable(flush.apply(isRead)).ifPresent(warnings::add);
    return history.read(query).orElse(List.of());
  }
}
