package io.relais.features.telemetry.historyapi;

import static java.util.Objects.requireNonNullElse;

import io.relais.api.HistoryImport;
import io.relais.api.Role;
import io.relais.broker.control.FieldCheck;
import io.relais.cluster.Store;
import io.relais.features.telemetry.imports.Import;
import io.relais.features.telemetry.rule.RuleDatabases;
import io.relais.features.telemetry.service.Telemetry;
import io.relais.formats.SavedText;
import io.relais.rest.AuditLog;
import io.relais.rest.Call;
import io.relais.rest.Operations;
import io.relais.rest.Times;
import io.relais.rules.history.QueryException;
import io.relais.rules.rule.PayloadTime;
import io.relais.runtime.problem.ApiException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The REST endpoint that imports a file into the history.
public final class HistoryImportEndpoints {
  private final Telemetry telemetry;
  private final Store store;
  private final AuditLog audit;

  public HistoryImportEndpoints(Telemetry telemetry, Store store, AuditLog audit) {
    this.store = store;
    this.telemetry = telemetry;
    this.audit = audit;
  }

  public void addTo(Operations operations) {
    operations
        .post(
            "/api/v1/history/import",
            Role.ADMINISTRATOR,
            "Import a CSV, Parquet, JSON or line protocol file into a rule's history")
        .query("measurement", String.class, "The name of the rule")
        .requires("measurement")
        .query(
            "tag",
            String[].class,
            "An additional column to use as a tag, `site=COLUMN` if the column has a different name, or"
                + " `site:lyon` to tag all rows. Repeatable")
        .query(
            "text", String[].class, "A column whose values are kept exactly as written. Repeatable")
        .query(
            "decimal",
            String.class,
            "The decimal separator, `point` or `comma`; default: detected from the file")
        .query(
            "encoding",
            String.class,
            "The encoding of a file without a byte order mark, like `windows-1252`; default: UTF-8")
        .query("raw", boolean.class, "The file was exported with `raw`")
        .query(
            "replace",
            boolean.class,
            "Replace stored values that have the same series, time and field as values in the file")
        .query(
            "skipRefused",
            boolean.class,
            "For a database: leave out the lines that it cannot store, and list them in the response")
        .query("dryRun", boolean.class, "Only show how the file would be read")
        .query(
            "timeColumn",
            String.class,
            "The time column, or two columns like `Date+Hour`; default: `time`, `timestamp` or a similar name")
        .query(
            "timeZone",
            String.class,
            "Time zone for times without an offset; default: the rule's time zone, or UTC")
        .query(
            "defaultTimeZone",
            String.class,
            "Time zone to use instead of UTC, if neither the file nor the rule names one")
        .query(
            "timeFormat",
            String.class,
            "Time format, like `dd/MM/yyyy HH:mm`; by default, common formats are detected")
        .requiresUnscopedKey()
        .takesFile()
        .gives(HistoryImport.class)
        .handler(this::run);
  }

  private HistoryImport run(Call call) throws InterruptedException {
    String name = requireNonNullElse(call.query("measurement"), "");
    List<String> tags = call.repeated("tag");
    String decimal = call.query("decimal");
    new FieldCheck()
        .require(
            decimal == null || decimal.matches("point|comma"), "decimal", "must be point or comma")
        .require(!name.isEmpty(), "measurement", "is missing; it is the name of a rule")
        .require(
            tags.stream().allMatch(tag -> tag.matches("[^:\\p{Cc}]+(:\\P{Cc}+)?")),
            "tag",
            "must be a column name, or a tag like site:lyon")
        .throwIfAny();
    var options =
        new Import.Options(
            tags,
            call.repeated("text"),
            call.query("timeColumn"),
            Times.zone("timeZone", call.query("timeZone")),
            timeFormat(call),
            decimal == null ? null : decimal.equals("point") ? (Character) '.' : (Character) ',',
            call.flag("raw"),
            Times.zone("defaultTimeZone", call.query("defaultTimeZone")));
    Charset encoding = encoding(call);
    if (call.flag("replace")) {
      HistoryDeletionEndpoints.requireCorrections(telemetry, store);
    }
    if (telemetry.settings().rules().stream()
        .anyMatch(rule -> rule.isDatabase() && rule.name().equals(name))) {
      RuleDatabases.requireFinalized(telemetry);
    }
    Import importer = telemetry.importTo(name, call.flag("replace"));
    if (importer == null) {
      throw ApiException.notFound(
          "No data rule '"
              + name
              + "' writes to the history; create one first, with a retention that is long enough");
    }
    try {
      HistoryImport result =
          importer.run(
              call.exchange().getRequestBody(),
              encoding,
              options,
              call.flag("skipRefused"),
              call.flag("dryRun"));
      if (!call.flag("dryRun")) {
        audit.note(
            call,
            null,
            Map.of(
                "measurement", name, "points", result.points(), "replace", call.flag("replace")));
      }
      return result;
    } catch (QueryException e) {
      throw ApiException.badRequest(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw ApiException.unavailable(String.valueOf(e.getMessage()));
    }
  }

  private static Charset encoding(Call call) {
    try {
      return SavedText.encoding(call.query("encoding"));
    } catch (IllegalArgumentException e) {
      throw ApiException.invalid("encoding", String.valueOf(e.getMessage()));
    }
  }

  private static @Nullable String timeFormat(Call call) {
    try {
      var unused = new PayloadTime(null, null, call.query("timeFormat"));
      return call.query("timeFormat");
    } catch (IllegalArgumentException e) {
      throw ApiException.invalid("timeFormat", String.valueOf(e.getMessage()));
    }
  }
}
