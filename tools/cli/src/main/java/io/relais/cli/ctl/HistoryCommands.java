package io.relais.cli.ctl;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.relais.api.ApiClient;
import io.relais.api.ApiFailure;
import io.relais.api.Json;
import io.relais.api.SqlQuery;
import io.relais.cli.influxdb.SkippedLines;
import io.relais.cli.text.FileArguments;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// The commands for the history, to which data rules write.
@Command(
    name = "history",
    mixinStandardHelpOptions = true,
    description = "Queries, exports, imports and deletes stored values.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = HelpCommand.class)
final class HistoryCommands implements Callable<Integer> {
  static final String PATH = "/api/v1/history/";

  @Spec CommandSpec spec = CommandSpec.create();

  /// The option that selects series by their tags.
  static final class Tags {
    @Option(
        names = "--tag",
        paramLabel = "NAME:VALUE",
        description = "Only series with this tag. Repeatable.")
    List<String> tags = new ArrayList<>();

    String addTo(String path) {
      String tagged = path;
      for (String tag : tags) {
        tagged = ApiClient.path(tagged, Map.of("tag", tag));
      }
      return tagged;
    }
  }

  /// The options that select a time range and how values are aggregated.
  static final class Range {
    @Option(
        names = "--from",
        paramLabel = "TIME",
        description =
            "Start of the time range, like -10m, -30d or 2027-01-31T12:00:00Z. Default: -1h.")
    @Nullable String from;

    @Option(
        names = "--to",
        paramLabel = "TIME",
        description = "End of the time range. Default: now.")
    @Nullable String to;

    @Option(
        names = "--aggregate",
        paramLabel = "FUNCTION",
        description =
            "mean, time-weighted-mean, min, max, last, count, sum, increase, p1 to p99, changes (not in exports), or none. Default: mean.")
    @Nullable String aggregate;

    @Option(
        names = "--step",
        paramLabel = "DURATION",
        description =
            "Interval per point, like 10s, or 1mo and 1y for calendar months and years. Default: chosen"
                + " to give about 600 points.")
    @Nullable String step;

    @Option(
        names = "--time-zone",
        paramLabel = "ZONE",
        description =
            "Time zone, like Europe/Paris. Dates and steps begin at midnight in this zone. Default: UTC.")
    @Nullable String timeZone;

    @Option(
        names = "--previous",
        description = "Begin each series with its last value before the range.")
    @Nullable Boolean previous;

    String shown(Instant time) {
      return timeZone == null
          ? time.toString()
          : time.atZone(ZoneId.of(timeZone)).toOffsetDateTime().toString();
    }

    Map<String, @Nullable Object> query(String measurement, @Nullable String field) {
      Map<String, @Nullable Object> query = of(measurement);
      query.put("field", field);
      query.put("from", from);
      query.put("to", to);
      query.put("aggregate", aggregate);
      query.put("step", step);
      query.put("timeZone", timeZone);
      query.put("previous", previous);
      return query;
    }
  }

  @Override
  public Integer call() {
    throw new ParameterException(
        spec.commandLine(),
        "Add a command: measurements, series, latest, query, sql, export, import, delete, pending or expire");
  }

  @Command(
      name = "measurements",
      mixinStandardHelpOptions = true,
      description = "Lists measurements with their tags and fields.")
  int measurements(@Mixin ApiOptions apiOptions) throws IOException {
    return apiOptions.list(
        PATH + "measurements",
        Map.of(),
        Lists.ALL,
        "name",
        "series",
        "tags",
        "textFields",
        "fields");
  }

  @Command(name = "series", mixinStandardHelpOptions = true, description = "Lists series.")
  int series(
      @Mixin ApiOptions apiOptions,
      @Mixin Tags tags,
      @Mixin Limit limit,
      @Parameters(paramLabel = "MEASUREMENT", description = "Default: all.", arity = "0..1")
          @Nullable String measurement)
      throws IOException {
    return apiOptions.list(
        tags.addTo(PATH + "series"), of(measurement), limit.most, "measurement", "tags", "fields");
  }

  @Command(
      name = "latest",
      mixinStandardHelpOptions = true,
      description = "Shows the newest value of each field.")
  int latest(
      @Mixin ApiOptions apiOptions,
      @Mixin Tags tags,
      @Mixin Limit limit,
      @Parameters(paramLabel = "MEASUREMENT", description = "Default: all.", arity = "0..1")
          @Nullable String measurement)
      throws IOException {
    return apiOptions.run(
        api -> {
          Lists.First first =
              Lists.first(api, tags.addTo(PATH + "latest"), of(measurement), limit.most);
          ArrayNode rows = Json.MAPPER.createArrayNode();
          for (JsonNode series : first.items()) {
            for (JsonNode value : series.get("values")) {
              rows.addObject().setAll((ObjectNode) series).setAll((ObjectNode) value);
            }
          }
          apiOptions.print(
              apiOptions.json ? first.items() : rows,
              "measurement",
              "field",
              "value",
              "time",
              "tags");
          if (first.more()) {
            apiOptions.warn(
                "only the first %d series are shown; use -n N to see up to N"
                    .formatted(limit.most));
          }
        });
  }

  @Command(
      name = "query",
      mixinStandardHelpOptions = true,
      description = "Shows the values of a field over time.")
  int query(
      @Mixin ApiOptions apiOptions,
      @Mixin Tags tags,
      @Mixin Range range,
      @Parameters(paramLabel = "MEASUREMENT", description = "Name of the rule.") String measurement,
      @Parameters(paramLabel = "FIELD", description = "Name of the field.") String field)
      throws IOException {
    String path = tags.addTo(ApiClient.path(PATH + "query", range.query(measurement, field)));
    return apiOptions.run(
        api -> {
          JsonNode curves = api.call("GET", path, null, JsonNode.class);
          ArrayNode rows = Json.MAPPER.createArrayNode();
          for (JsonNode series : curves.get("series")) {
            for (JsonNode point : series.get("points")) {
              rows.addObject()
                  .put("time", range.shown(Instant.ofEpochMilli(point.get(0).longValue())))
                  .set("value", point.get(1))
                  .set("tags", series.get("tags"));
            }
          }
          apiOptions.print(apiOptions.json ? curves : rows, "time", "value", "tags");
          if (rows.isEmpty()) {
            apiOptions.warn(EmptyQuery.reason(api, measurement, field, tags));
          }
          if (curves
              .get("series")
              .valueStream()
              .flatMap(series -> series.get("points").valueStream())
              .anyMatch(point -> point.path(2).asBoolean(false))) {
            apiOptions.warn("some changes are omitted; choose a shorter --step to see them");
          }
          if (curves.get("truncated").booleanValue()) {
            apiOptions.warn("there are more values; choose fewer series or a shorter time range");
          }
          for (JsonNode gap : curves.get("gaps")) {
            apiOptions.warn(
                "this node has missed messages from %s to %s"
                    .formatted(gap.get("from").asString(), gap.get("to").asString()));
          }
        });
  }

  @Command(
      name = "sql",
      mixinStandardHelpOptions = true,
      description = "Runs one SELECT statement. Each measurement is a table.")
  int sql(
      @Mixin ApiOptions apiOptions,
      @Option(
              names = {"-o", "--output"},
              paramLabel = "FILE",
              description = "Write the result to this .csv or .parquet file.")
          @Nullable Path output,
      @Option(
              names = "--raw",
              description = "In CSV, do not add ' before strings that begin like a formula.")
          boolean raw,
      @Option(
              names = "--parquet",
              description = "Write Parquet, regardless of the output file name.")
          boolean parquet,
      @Parameters(paramLabel = "SQL", description = "For example 'select count(*) from plant'.")
          String sql)
      throws IOException {
    if (output != null) {
      return download(apiOptions, PATH + "sql/export", new SqlQuery(sql), output, raw, parquet);
    }
    return apiOptions.run(
        api -> {
          JsonNode result = api.call("POST", PATH + "sql", new SqlQuery(sql), JsonNode.class);
          if (apiOptions.json) {
            apiOptions.print(result);
          } else {
            Table.printRows(spec.commandLine().getOut(), result.get("columns"), result.get("rows"));
          }
          if (result.get("truncated").booleanValue()) {
            apiOptions.warn("there are more rows; use -o FILE to export them");
          }
        });
  }

  @Command(
      name = "export",
      mixinStandardHelpOptions = true,
      description = "Writes values to a CSV or Parquet file, or a database to line protocol.")
  int export(
      @Mixin ApiOptions apiOptions,
      @Mixin Tags tags,
      @Mixin Range range,
      @Option(
              names = {"-o", "--output"},
              paramLabel = "FILE",
              description =
                  "Output file ending in .csv, .parquet, .lp or .lp.gz, or - for standard output.",
              required = true)
          Path output,
      @Option(
              names = "--raw",
              description = "In CSV, do not add ' before strings that begin like a formula.")
          boolean raw,
      @Option(
              names = "--parquet",
              description = "Write Parquet, regardless of the output file name.")
          boolean parquet,
      @Option(
              names = "--local-time",
              description =
                  "In CSV, write fixed-width times in --time-zone, as YYYY-MM-DD hh:mm:ss.fff, for spreadsheets and pandas.")
          boolean localTime,
      @Option(
              names = "--line-protocol",
              description =
                  "Write line protocol, regardless of the output file name. It has the whole database, unless you add --from, --to or --tag.")
          boolean lineProtocol,
      @Parameters(paramLabel = "MEASUREMENT", description = "Name of the rule.") String measurement,
      @Parameters(
              paramLabel = "FIELD",
              description = "Field to export. Default: all fields, without aggregation.",
              arity = "0..1")
          @Nullable String field)
      throws IOException {
    Map<String, @Nullable Object> query = range.query(measurement, field);
    String name = output.toString().toLowerCase(Locale.ROOT);
    if (lineProtocol || (!parquet && name.matches(".*\\.lp(\\.gz)?"))) {
      if (raw
          || parquet
          || localTime
          || Stream.of(field, range.aggregate, range.step, range.previous)
              .anyMatch(Objects::nonNull)) {
        throw apiOptions.usageError(
            "Line protocol has whole points, so it takes only --from, --to, --time-zone and --tag");
      }
      query.put("gzip", name.endsWith(".gz") ? true : null);
      return save(
          apiOptions, tags.addTo(ApiClient.path(PATH + "line-protocol", query)), null, output);
    }
    query.put("localTime", localTime ? true : null);
    return download(
        apiOptions, tags.addTo(ApiClient.path(PATH + "export", query)), null, output, raw, parquet);
  }

  private static int download(
      ApiOptions apiOptions,
      String path,
      @Nullable SqlQuery body,
      Path output,
      boolean raw,
      boolean parquet)
      throws IOException {
    String name = output.toString().toLowerCase(Locale.ROOT);
    if (!parquet
        && !FileArguments.isStream(output)
        && !name.endsWith(".csv")
        && !name.endsWith(".parquet")) {
      throw apiOptions.usageError(
          "--output is '"
              + output
              + "'; the name must end in .csv or .parquet"
              + (body == null ? ", or in .lp or .lp.gz for a database" : ""));
    }
    String ending = parquet || name.endsWith(".parquet") ? "parquet" : "csv";
    var format = raw ? Map.of("format", ending, "raw", "true") : Map.of("format", ending);
    return save(apiOptions, ApiClient.path(path, format), body, output);
  }

  private static int save(ApiOptions apiOptions, String path, @Nullable SqlQuery body, Path output)
      throws IOException {
    return apiOptions.run(
        api -> {
          FileArguments.write(
              output, out -> api.downloadTo(body == null ? "GET" : "POST", path, body, out));
          if (!FileArguments.isStream(output)) {
            apiOptions.printText("Wrote " + output);
          }
        });
  }

  @Command(
      name = "import",
      mixinStandardHelpOptions = true,
      description =
          "Imports a CSV, Parquet, JSON or line protocol file into a rule's history, and shows how it is"
              + " parsed.")
  int importFile(
      @Mixin ApiOptions apiOptions,
      @Option(
              names = "--tag",
              paramLabel = "NAME[:VALUE]",
              description =
                  "An additional column to use as a tag. Use NAME=COLUMN to rename it, or NAME:VALUE to"
                      + " tag all rows. Repeatable.")
          @Nullable List<String> named,
      @Option(
              names = "--time-column",
              paramLabel = "NAME",
              description =
                  "Timestamp column, or two columns like Date+Hour. Default: time, timestamp or a similar name.")
          @Nullable String column,
      @Option(
              names = "--time-zone",
              paramLabel = "ZONE",
              description =
                  "Time zone for timestamps without an offset. Default: the rule's time zone, or UTC.")
          @Nullable String zone,
      @Option(
              names = "--time-format",
              paramLabel = "PATTERN",
              description =
                  "Timestamp format, like 'dd/MM/yyyy HH:mm'. Default: detect common formats.")
          @Nullable String format,
      @Option(
              names = "--text",
              paramLabel = "COLUMN",
              description = "Keep this column's values as strings, exactly as written. Repeatable.")
          @Nullable List<String> texts,
      @Option(
              names = "--decimal",
              paramLabel = "point|comma",
              description = "Decimal separator. Default: detected from the file.")
          @Nullable String decimal,
      @Option(
              names = "--encoding",
              paramLabel = "NAME",
              description =
                  "Encoding of a file without a byte order mark, like windows-1252. Default: UTF-8.")
          @Nullable String encoding,
      @Option(names = "--raw", description = "The file was exported with --raw.") boolean raw,
      @Option(
              names = "--replace",
              description = "Replace stored values that have the same series, time and field.")
          boolean replace,
      @Option(
              names = "--skipped",
              paramLabel = "FILE",
              description =
                  "For a database: skip the lines that it cannot store, such as points before 1970, and write them to this file.")
          @Nullable Path skipped,
      @Option(names = "--dry-run", description = "Only show how the file is read.") boolean dryRun,
      @Parameters(paramLabel = "MEASUREMENT", description = "Name of the rule.") String measurement,
      @Parameters(
              paramLabel = "FILE",
              description = "File to import, up to 256 MiB unless the rule is a database.")
          Path file)
      throws IOException {
    if (!Files.isRegularFile(file)) {
      throw apiOptions.usageError("'" + file + "' is not a file");
    }
    if (skipped != null && Files.exists(skipped) && Files.isSameFile(skipped, file)) {
      throw apiOptions.usageError(
          "--skipped would overwrite the file to import; name another file");
    }
    Map<String, @Nullable Object> query = of(measurement);
    query.put("timeColumn", column);
    query.put("timeZone", zone);
    query.put("timeFormat", format);
    query.put("decimal", decimal);
    query.put("encoding", encoding);
    query.put("raw", raw ? true : null);
    query.put("replace", replace ? true : null);
    query.put("skipRefused", skipped == null ? null : true);
    var tags = new Tags();
    tags.tags.addAll(requireNonNullElse(named, List.of()));
    return apiOptions.run(
        api -> {
          if (Files.size(file) > 256 << 20 && !isDatabase(api, measurement)) {
            throw apiOptions.usageError(
                "'" + file + "' is not a file of up to 256 MiB; only a database takes larger ones");
          }
          String path = tags.addTo(ApiClient.path(PATH + "import", query));
          for (String text : requireNonNullElse(texts, List.<String>of())) {
            path = ApiClient.path(path, Map.of("text", text));
          }
          try (var progress = new ImportProgress(api, apiOptions::warn)) {
            upload(apiOptions, api, path, file, skipped, dryRun, progress);
          }
        });
  }

  private static void upload(
      ApiOptions apiOptions,
      ApiClient api,
      String path,
      Path file,
      @Nullable Path skipped,
      boolean dryRun,
      ImportProgress progress)
      throws IOException {
    if (dryRun || !apiOptions.json) {
      try {
        JsonNode preview = api.upload("POST", path + "&dryRun=true", file);
        ImportPreview.lines(preview.path("reading"))
            .forEach(dryRun ? apiOptions::printText : apiOptions::warn);
        if (dryRun) {
          saveSkipped(apiOptions, preview, skipped);
          apiOptions.printResult(preview, "Would import " + ImportPreview.counts(preview));
          return;
        }
        progress.expect(preview.path("points").asLong() - preview.path("expired").asLong(0));
      } catch (ApiFailure e) {
        if (dryRun || !String.valueOf(e.getMessage()).contains("dryRun")) {
          throw e;
        }
        apiOptions.warn("this node is too old to show how it reads the file");
      }
    }
    JsonNode result = api.upload("POST", path, file);
    saveSkipped(apiOptions, result, skipped);
    if (result.get("rejected").longValue() > 0) {
      throw new IOException(
          "The history has rejected %s of %s points, wholly or in part; 'relais ctl sinks' says why"
              .formatted(result.get("rejected"), result.get("points")));
    }
    apiOptions.printResult(result, "Imported " + ImportPreview.counts(result));
  }

  private static void saveSkipped(ApiOptions apiOptions, JsonNode result, @Nullable Path file)
      throws IOException {
    if (file == null) {
      return;
    }
    JsonNode lines = result.path("refusedLines");
    SkippedLines.write(file, lines);
    if (!lines.isEmpty()) {
      apiOptions.warn(
          "skipped lines: %d. They are in %s, and panels will not show their points"
              .formatted(lines.size(), file));
    }
  }

  private static boolean isDatabase(ApiClient api, String rule) throws IOException {
    JsonNode rules =
        requireNonNull(
            api.call("GET", ApiClient.path("/api/v1/rules", Map.of("name", rule)), null));
    return rules.at("/items/0/definition/database").asBoolean(false);
  }

  /// The options that select which values of a series to delete.
  static final class DeletedRange {
    @Option(
        names = "--from",
        paramLabel = "TIME",
        description = "Delete only from this time on, like -10m or 2027-01-31T12:00:00Z.")
    @Nullable String from;

    @Option(
        names = "--to",
        paramLabel = "TIME",
        description = "Required with --from: end of the range (exclusive), like 'now'.")
    @Nullable String to;

    @Option(
        names = "--field",
        paramLabel = "NAME",
        description = "With --from: delete only the values of this field.")
    @Nullable String field;

    @Option(
        names = "--time-zone",
        paramLabel = "ZONE",
        description = "With --from: dates begin at midnight in this time zone. Default: UTC.")
    @Nullable String timeZone;

    @Option(names = "--dry-run", description = "With --from: only show how much would be deleted.")
    boolean dryRun;

    boolean isGiven() {
      return from != null || to != null || field != null || timeZone != null || dryRun;
    }
  }

  @Command(
      name = "delete",
      mixinStandardHelpOptions = true,
      description = "Deletes a time range, series, or a whole measurement. You cannot undo this.")
  int delete(
      @Mixin ApiOptions apiOptions,
      @Mixin Tags tags,
      @Mixin DeletedRange range,
      @Option(names = "--all", description = "Delete all series of the measurement.") boolean all,
      @Parameters(paramLabel = "MEASUREMENT", description = "Name of the rule.") String measurement)
      throws IOException {
    if (range.isGiven() && !(all && !tags.tags.isEmpty())) {
      return deleteRange(apiOptions, tags, range, measurement);
    }
    if (all != tags.tags.isEmpty()) {
      throw apiOptions.usageError("Use either --tag or --all");
    }
    return apiOptions.run(
        api -> {
          api.call(
              "DELETE",
              tags.addTo(ApiClient.path(PATH + "measurements/{}", Map.of(), measurement)),
              null);
          apiOptions.printText("deleted");
        });
  }

  private static int deleteRange(
      ApiOptions apiOptions, Tags tags, DeletedRange range, String measurement) throws IOException {
    if (range.from == null || range.to == null) {
      throw apiOptions.usageError("A time range needs both --from and --to");
    }
    Map<String, @Nullable Object> query = of(measurement);
    query.put("field", range.field);
    query.put("from", range.from);
    query.put("to", range.to);
    query.put("timeZone", range.timeZone);
    query.put("dryRun", range.dryRun ? true : null);
    return apiOptions.run(
        api -> {
          JsonNode result =
              api.call(
                  "DELETE",
                  tags.addTo(ApiClient.path(PATH + "points", query)),
                  null,
                  JsonNode.class);
          long summaries = result.get("summaries").longValue();
          apiOptions.printResult(
              result,
              "%s %s%s from %s to %s%s"
                  .formatted(
                      range.dryRun ? "Would delete" : "Deleted",
                      count(result.get("points").longValue(), "point", "points"),
                      summaries == 0 ? "" : " and " + count(summaries, "summary", "summaries"),
                      result.get("from").asString(),
                      result.get("to").asString(),
                      summaries == 0
                          ? ""
                          : ". A summary covers up to a quarter of an hour, and is always deleted whole"));
        });
  }

  private static String count(long count, String singular, String plural) {
    return count + " " + (count == 1 ? singular : plural);
  }

  @Command(
      name = "pending",
      mixinStandardHelpOptions = true,
      description =
          "Lists data that is about to be deleted because of a shorter retention or a clock jump.")
  int pending(@Mixin ApiOptions apiOptions) throws IOException {
    return apiOptions.list(
        RetentionWarnings.PATH,
        Map.of(),
        Lists.ALL,
        "measurement",
        "node",
        "points",
        "summaries",
        "from",
        "to",
        "deletesAt");
  }

  @Command(
      name = "expire",
      mixinStandardHelpOptions = true,
      description = "Runs pending deletions now. You cannot undo this.")
  int expire(
      @Mixin ApiOptions apiOptions,
      @Option(
              names = "--all",
              description = "Apply the shorter retention periods of all measurements.")
          boolean all,
      @Option(
              names = "--trust-clock",
              description = "Confirm that the system clock is right, although it has jumped ahead.")
          boolean trustsClock,
      @Parameters(
              paramLabel = "MEASUREMENT",
              description = "Apply the shorter retention of this measurement.",
              arity = "0..1")
          @Nullable String measurement)
      throws IOException {
    if (Stream.of(measurement != null, all, trustsClock).filter(isGiven -> isGiven).count() != 1) {
      throw apiOptions.usageError("Give exactly one of MEASUREMENT, --all and --trust-clock");
    }
    Map<String, @Nullable Object> query = of(measurement);
    query.put("all", all ? true : null);
    query.put("trustClock", trustsClock ? true : null);
    return apiOptions.run(
        api -> {
          api.call("POST", ApiClient.path(PATH + "expire", query), null);
          apiOptions.printText("Expired history data is now being deleted in the background");
        });
  }

  private static Map<String, @Nullable Object> of(@Nullable String measurement) {
    Map<String, @Nullable Object> query = new LinkedHashMap<>();
    query.put("measurement", measurement);
    return query;
  }
}
