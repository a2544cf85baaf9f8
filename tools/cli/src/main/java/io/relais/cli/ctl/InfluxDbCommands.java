package io.relais.cli.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.relais.api.ApiClient;
import io.relais.api.Json;
import io.relais.cli.influxdb.InfluxDatabase;
import io.relais.cli.influxdb.InfluxServer;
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

    InfluxDatabase open(InfluxServer server) throws IOException {
      var database = new InfluxDatabase(server, retentionPolicy);
      for (String other : database.otherPolicies()) {
        report(
            "relais: the retention policy '%s' is left out; to keep it, move it to another database with --retention-policy"
                .formatted(other));
      }
      return database;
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
      InfluxDatabase database = source.open(server);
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
    }
    return 0;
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
      @Parameters(paramLabel = "DATABASE", description = "Name of the database in InfluxDB.")
          String name)
      throws IOException {
    try (InfluxServer server = source.connect(name)) {
      InfluxDatabase database = source.open(server);
      return options.run(
          api -> compare(options, source, database, api, requireNonNullElse(ownName, name)));
    }
  }

  private static void compare(
      ApiOptions options, Source source, InfluxDatabase original, ApiClient api, String relaisName)
      throws IOException {
    ArrayNode counts = Json.MAPPER.createArrayNode();
    long total = 0;
    List<String> different = new ArrayList<>();
    for (String measurement : original.measurements()) {
      source.report("Counting " + measurement);
      InfluxDatabase.Count expected = original.count(measurement);
      long actual = count(api, relaisName, measurement, expected.newestNanos());
      counts
          .addObject()
          .put("measurement", measurement)
          .put("influxdb", expected.values())
          .put("relais", actual);
      total += actual;
      if (actual != expected.values()) {
        different.add(measurement);
      }
    }
    options.print(counts, "measurement", "influxdb", "relais");
    if (!different.isEmpty()) {
      throw new IOException(
          "The counts differ for %d of %d measurements: %.500s. If InfluxDB has more, export and import again. If Relais has more, a writer has sent it further points for the same time range"
              .formatted(different.size(), counts.size(), String.join(", ", different)));
    }
    options.printText(
        "Both servers have %d values in %d measurements".formatted(total, counts.size()));
  }

  /// Counts the values of a measurement in Relais, up to `newestNanos`. Uses one query per field,
  /// so that no query exceeds the query timeout.
  private static long count(ApiClient api, String database, String measurement, long newestNanos)
      throws IOException {
    String from = " FROM " + InfluxDatabase.identifier(measurement);
    long values = 0;
    for (JsonNode field : rows(api, database, "SHOW FIELD KEYS" + from)) {
      String query =
          "SELECT count(%s::field)%s WHERE time <= %d"
              .formatted(InfluxDatabase.identifier(field.get(0).asString()), from, newestNanos);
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
