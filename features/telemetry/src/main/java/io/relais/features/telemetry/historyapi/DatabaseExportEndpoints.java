package io.relais.features.telemetry.historyapi;

import static java.util.Objects.requireNonNullElse;

import io.relais.api.Role;
import io.relais.broker.control.FieldCheck;
import io.relais.features.telemetry.service.Telemetry;
import io.relais.rest.Call;
import io.relais.rest.Operations;
import io.relais.rest.Times;
import io.relais.rules.history.Deletion;
import io.relais.rules.history.Queries;
import io.relais.rules.history.QueryException;
import io.relais.runtime.Clock;
import io.relais.runtime.problem.ApiException;
import java.io.IOException;
import java.time.Instant;

/// The REST endpoint that exports a database as line protocol.
public record DatabaseExportEndpoints(Telemetry telemetry, Clock clock) {
  public void addTo(Operations operations) {
    operations
        .get(
            "/api/v1/history/line-protocol",
            Role.VIEWER,
            "Download the points of a database as line protocol")
        .query("measurement", String.class, "The name of the database")
        .requires("measurement")
        .query("tag", String[].class, HistoryEndpoints.TAG_DESCRIPTION)
        .query(
            "from",
            String.class,
            "Start time, like `-1h` or `2027-01-31T12:00:00Z`; default: the first point")
        .query("to", String.class, "End time (exclusive); default: after the last point")
        .query(
            "timeZone",
            String.class,
            "Time zone, like `Europe/Paris`; dates begin at midnight in this zone")
        .query("gzip", boolean.class, "Whether to compress the file")
        .givesOther("application/octet-stream")
        .acceptsBasic()
        .does(this::export);
  }

  private void export(Call call) throws IOException, InterruptedException {
    String name = requireNonNullElse(call.query("measurement"), "");
    if (telemetry.settings().rules().stream()
        .noneMatch(rule -> rule.isDatabase() && rule.name().equals(name))) {
      throw ApiException.notFound(
          "There is no database '%s'; export other data rules as CSV or Parquet".formatted(name));
    }
    var check = new FieldCheck();
    long from = millis(call, "from", 0, check);
    long below = millis(call, "to", Deletion.END_MILLIS, check);
    check.require(from < below, "from", "must be earlier than 'to'").throwIfAny();
    String lag = telemetry.catchUp(name);
    try (Queries.Export export = write(call, name, from, below)) {
      String gaps = telemetry.history().describeGaps(name::equalsIgnoreCase, from, below);
      call.warn(HistoryEndpoints.joined(export.warning(), lag, gaps));
      boolean isCompressed = call.flag("gzip");
      HistoryEndpoints.sendFile(
          call,
          name + (isCompressed ? ".lp.gz" : ".lp"),
          isCompressed ? "application/gzip" : "text/plain; charset=utf-8",
          export.file());
    }
  }

  private Queries.Export write(Call call, String name, long from, long below) {
    try {
      return telemetry
          .queries()
          .exportLines(
              name, HistoryEndpoints.tags(call.repeated("tag")), from, below, call.flag("gzip"));
    } catch (QueryException e) {
      throw ApiException.badRequest(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw ApiException.unavailable("The history is unavailable: " + e.getMessage());
    }
  }

  private long millis(Call call, String parameter, long otherwise, FieldCheck check) {
    String written = call.query(parameter);
    Instant now = clock.instant();
    return written == null
        ? otherwise
        : HistoryEndpoints.millis(
            written,
            Times.zone("timeZone", call.query("timeZone")),
            Times.instant(parameter, written, now, now, check));
  }
}
