package io.relais.cli.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;
import static java.util.stream.Collectors.joining;

import io.relais.api.ApiClient;
import io.relais.api.Json;
import io.relais.cli.influxdb.InfluxDatabase;
import io.relais.cli.influxdb.InfluxServer;
import io.relais.cli.influxdb.SkippedLines;
import io.relais.cli.text.FileArguments;
import io.relais.cli.text.Printable;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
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

/// `relais ctl influxdb`, for migrating from InfluxDB 1.
@Command(
    name = "influxdb",
    mixinStandardHelpOptions = true,
    description = "Exports a database of InfluxDB 1, and checks its import.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = HelpCommand.class)
final class InfluxDbCommands implements Callable<Integer> {
  @Spec CommandSpec spec = CommandSpec.create();

  /// The options that select the InfluxDB server and the retention policy.
  static final class Source {
    @Spec(Spec.Target.MIXEE)
    CommandSpec command = CommandSpec.create();

    @Option(
        names = "--from",
        paramLabel = "URL",
        defaultValue = "http://127.0.0.1:8086",
        description =
            "Address of InfluxDB. If it needs a login, set INFLUX_USERNAME and INFLUX_PASSWORD. Default: ${DEFAULT-VALUE}.")
    URI url = URI.create("http://127.0.0.1:8086");

    @Option(
        names = "--retention-policy",
        paramLabel = "NAME",
        description = "Default: the default retention policy of the database.")
    @Nullable String retentionPolicy;

    InfluxServer connect(String database) throws IOException {
      if (url.getHost() == null
          || url.getUserInfo() != null
          || url.getQuery() != null
          || !url.toString().matches("https?:.*")) {
        throw new ParameterException(
            command.commandLine(),
            "--from must be like http://HOST:8086, without a login or a query");
      }
      String user = System.getenv("INFLUX_USERNAME");
      return new InfluxServer(
          url,
          database,
          user == null
              ? null
              : user + ":" + requireNonNullElse(ApiOptions.secret("INFLUX_PASSWORD"), ""));
    }

    /// Reports the parts of a database that do not move. Call this last, because it would scroll
    /// away among the measurements.
    void reportWhatStays(InfluxDatabase database) {
      // A further policy is moved after the default policy, whose move has listed the others.
      for (String other :
          database.isDefaultPolicy() ? database.otherPolicies() : List.<String>of()) {
        report(
            "relais: the retention policy '%s' is left out, and may have older points than '%s'. To keep them, move it to another database with --retention-policy before you switch InfluxDB off"
                .formatted(other, database.retentionPolicy()));
      }
      try {
        database.continuousQueries().forEach(query -> report("relais: " + query.advice()));
      } catch (IOException e) {
        report(
            "relais: check for continuous queries yourself, because Relais does not run them. "
                + e.getMessage());
      }
    }

    /// Prints to standard error, because the export may be written to standard output.
    void report(String text) {
      PrintWriter err = command.commandLine().getErr();
      err.println(Printable.escaped(text));
      err.flush();
    }
  }

  @Override
  public Integer call() {
    throw new ParameterException(spec.commandLine(), "Add a command: export or compare");
  }

  @Command(
      name = "export",
      mixinStandardHelpOptions = true,
      description =
          "Writes a database of a running InfluxDB to a file, for 'relais ctl history import'. It needs no Relais node.")
  int export(
      @Mixin Source source,
      @Parameters(paramLabel = "DATABASE", description = "Name of the database in InfluxDB.")
          String name,
      @Parameters(
              paramLabel = "FILE",
              description = "File for the line protocol. It is compressed if its name ends in .gz.")
          Path file)
      throws IOException {
    try (InfluxServer server = source.connect(name)) {
      var database = new InfluxDatabase(server, source.retentionPolicy);
      List<String> measurements = database.measurements();
      long[] points = {0};
      FileArguments.write(
          file,
          bytes -> {
            GZIPOutputStream gzip =
                file.toString().endsWith(".gz") ? new GZIPOutputStream(bytes, 64 << 10) : null;
            Writer text =
                new BufferedWriter(
                    new OutputStreamWriter(gzip == null ? bytes : gzip, UTF_8), 64 << 10);
            for (String measurement : measurements) {
              long exported = database.export(measurement, text);
              source.report("%s: %d points".formatted(measurement, exported));
              points[0] += exported;
            }
            text.flush();
            if (gzip != null) {
              gzip.finish();
            }
          });
      source.report(
          "Exported %d points of %d measurements".formatted(points[0], measurements.size()));
      source.reportWhatStays(database);
      if (hasOwnPolicyName(database)) {
        source.report("relais: " + policyAdvice(database));
      }
    }
    return 0;
  }

  private static boolean hasOwnPolicyName(InfluxDatabase database) {
    return database.isDefaultPolicy() && !database.retentionPolicy().equals("autogen");
  }

  private static String policyAdvice(InfluxDatabase database) {
    return "panels and writers may name the retention policy '%1$s', so the database in Relais must accept that name. If it does not yet, repeat its 'relais ctl data-rules set' with --retention-policy '%1$s'"
        .formatted(database.retentionPolicy());
  }

  @Command(
      name = "compare",
      mixinStandardHelpOptions = true,
      description =
          "Counts the values of each measurement in InfluxDB and in Relais, up to its newest point in InfluxDB that is not in the future. Fails if they differ.")
  int compare(
      @Mixin ApiOptions options,
      @Mixin Source source,
      @Option(
              names = "--as",
              paramLabel = "NAME",
              description = "Name of the database in Relais. Default: the same name.")
          @Nullable String ownName,
      @Option(
              names = "--skipped",
              paramLabel = "FILE",
              description = "The file of 'history import --skipped', whose values Relais may lack.")
          @Nullable Path skippedFile,
      @Parameters(paramLabel = "DATABASE", description = "Name of the database in InfluxDB.")
          String name)
      throws IOException {
    SkippedLines skipped =
        skippedFile == null ? new SkippedLines("") : SkippedLines.read(skippedFile);
    try (InfluxServer server = source.connect(name)) {
      var database = new InfluxDatabase(server, source.retentionPolicy);
      return options.run(
          api ->
              compare(options, source, database, skipped, api, requireNonNullElse(ownName, name)));
    }
  }

  private static void compare(
      ApiOptions options,
      Source source,
      InfluxDatabase original,
      SkippedLines skipped,
      ApiClient api,
      String relaisName)
      throws IOException {
    if (hasOwnPolicyName(original)
        && !rows(api, relaisName, "SHOW RETENTION POLICIES")
            .path(0)
            .path(0)
            .asString("")
            .equals(original.retentionPolicy())) {
      throw new IOException("The move is incomplete: " + policyAdvice(original));
    }
    ArrayNode counts = Json.MAPPER.createArrayNode();
    long total = 0;
    long totalSkipped = 0;
    List<String> different = new ArrayList<>();
    for (String measurement : original.measurements()) {
      source.report("Counting " + measurement);
      InfluxDatabase.Count expected = original.count(measurement);
      long actual = count(api, relaisName, measurement, expected.newestNanos());
      long missing = skipped.count(measurement, expected.newestNanos());
      counts
          .addObject()
          .put("measurement", measurement)
          .put("influxdb", expected.values())
          .put("relais", actual)
          .put("skipped", missing);
      totalSkipped += missing;
      total += actual;
      if (actual + missing != expected.values()) {
        different.add(measurement);
      }
    }
    if (totalSkipped == 0) {
      options.print(counts, "measurement", "influxdb", "relais");
    } else {
      options.print(counts, "measurement", "influxdb", "relais", "skipped");
    }
    source.reportWhatStays(original);
    if (!different.isEmpty()) {
      throw new IOException(
          "The counts differ for %d of %d measurements: %.500s. If InfluxDB has more, export and import again, and give the file of skipped lines with --skipped. If Relais has more, a writer has sent it further points for the same time range"
              .formatted(different.size(), counts.size(), String.join(", ", different)));
    }
    options.printText(
        "Both servers have %d values in %d measurements".formatted(total, counts.size())
            + (totalSkipped == 0
                ? ""
                : "; only InfluxDB has the %d skipped values".formatted(totalSkipped)));
  }

  /// Counts the values of a measurement in Relais, up to `newestNanos`. Uses one query per field,
  /// so that no query exceeds the query timeout.
  private static long count(ApiClient api, String database, String measurement, long newestNanos)
      throws IOException {
    String from = " FROM " + InfluxDatabase.identifier(measurement);
    long values = 0;
    List<String> fields =
        rows(api, database, "SHOW FIELD KEYS" + from)
            .valueStream()
            .map(row -> row.get(0).asString())
            .toList();
    for (String field : fields) {
      // Name the strings too. Otherwise, a field without numbers in the range would stand for them.
      String counts =
          Stream.of(field, field + "_text")
              .filter(fields::contains)
              .map(name -> "count(" + InfluxDatabase.identifier(name) + "::field)")
              .collect(joining(", "));
      String query = "SELECT %s%s WHERE time <= %d".formatted(counts, from, newestNanos);
      values += rows(api, database, query).path(0).path(1).asLong(0);
    }
    return values;
  }

  private static JsonNode rows(ApiClient api, String database, String query) throws IOException {
    JsonNode result =
        requireNonNull(
                api.call("GET", ApiClient.path("/query", Map.of("db", database, "q", query)), null))
            .path("results")
            .path(0);
    if (result.has("error")) {
      throw new IOException(
          "Relais cannot run %s: %s".formatted(query, result.get("error").asString()));
    }
    return result.path("series").path(0).path("values");
  }
}
