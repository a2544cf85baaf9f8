package io.relais.features.influxql;

import io.relais.api.Json;
import io.relais.broker.control.ApiException;
import io.relais.telemetry.history.History;
import io.relais.telemetry.history.QueryFailure;
import io.relais.telemetry.history.Snapshot;
import io.relais.telemetry.history.ValueBudget;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import tools.jackson.core.JacksonException;

/// Handles `/query`. As in InfluxDB, a syntax error fails the whole request with the status 400.
/// Any other error is the result of its statement, and the following statements do not run.
///
/// Owner: any thread that may block. Limits: a statement may read and return one value per
/// [#HEAP_BYTES_PER_VALUE] of heap, and at most [#VALUES_MAX].
final class QueryEndpoint implements InfluxEndpoint {
  private static final int HEAP_BYTES_PER_VALUE = 512;
  private static final int VALUES_MAX = 4_000_000;

  private final Function<Predicate<String>, History> flushedHistory;
  private final Supplier<Instant> clock;
  private final long valuesMax;

  /// @param flushedHistory returns the history once the chosen measurements are up to date
  QueryEndpoint(
      Function<Predicate<String>, History> flushedHistory,
      Supplier<Instant> clock,
      long heapBytes) {
    this.flushedHistory = flushedHistory;
    this.clock = clock;
    this.valuesMax = Math.min(VALUES_MAX, heapBytes / HEAP_BYTES_PER_VALUE);
  }

  @Override
  public String scope() {
    return "history:read";
  }

  @Override
  public void handle(Map<String, String> parameters, OutputStream response) {
    List<Statement> statements = parse(parameters);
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
        writer.writeResult(
            run(statement, nowNanos),
            statement instanceof Statement.Select select ? select.zone() : ZoneOffset.UTC);
      } catch (QueryFailure e) {
        writer.writeError(String.valueOf(e.getMessage()));
        hasFailed = true;
      } catch (IOException e) {
        throw ApiException.unavailable("the history is unavailable: " + e.getMessage());
      }
    }
    writer.finish();
  }

  private static List<Statement> parse(Map<String, String> parameters) {
    String query = parameters.getOrDefault("q", "");
    if (query.isBlank()) {
      throw ApiException.badRequest("missing required parameter \"q\"");
    }
    try {
      return StatementParser.parse(
          query,
          new Namespace(parameters.getOrDefault("db", ""), parameters.getOrDefault("rp", "")),
          Json.MAPPER.readTree(parameters.getOrDefault("params", "")));
    } catch (QueryFailure e) {
      throw ApiException.badRequest("error parsing query: " + e.getMessage());
    } catch (JacksonException e) {
      throw ApiException.badRequest("\"params\" is not valid JSON: " + e.getOriginalMessage());
    }
  }

  private List<ResultSeries> run(Statement statement, long nowNanos) throws IOException {
    return switch (statement) {
      case Statement.ShowDatabases() -> ShowQuery.databases();
      case Statement.ShowRetentionPolicies(Namespace namespace) ->
          ShowQuery.retentionPolicies(namespace);
      case Statement.ShowSchema show ->
          read(
              show.sources(), snapshot -> new ShowQuery(show, snapshot, nowNanos, valuesMax).run());
      case Statement.Select select ->
          read(
              select.allSources(),
              snapshot ->
                  new SelectQuery(
                          select,
                          snapshot,
                          nowNanos,
                          new ValueBudget(valuesMax),
                          new ValueBudget(valuesMax))
                      .run());
    };
  }

  private List<ResultSeries> read(
      List<Statement.Source> sources, Function<Snapshot, List<ResultSeries>> query)
      throws IOException {
    sources.forEach(source -> source.namespace().requireExists());
    // Regular expressions run only on a query thread, where the timeout applies.
    return flushedHistory
        .apply(name -> sources.stream().anyMatch(source -> source.measurements().mayMatch(name)))
        .read(query)
        .orElse(List.of());
  }
}
