package io.relais.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;

/// Queries one server in the same way as Grafana's InfluxDB data source. [#PANELS] is a dashboard
/// for the [BuildingYear] data.
///
/// Owner: any thread. Limits: a query times out after five minutes.
record GrafanaDashboard(
    String server, HttpClient http, int port, String database, String password) {
  /// @param interval Grafana's `$__interval` for a panel of about 800 pixels
  /// @param barInterval the grouping interval of the bar charts
  record Range(String name, int days, String interval, String barInterval) {}

  record Panel(String title, String template) {
    /// @param lines one `TITLE: QUERY` per line
    static List<Panel> parse(String lines) {
      return lines
          .lines()
          .map(line -> line.split(": ", 2))
          .map(parts -> new Panel(parts[0], parts[1]))
          .toList();
    }

    String query(Range range) {
      long from = BuildingYear.END_MILLIS - range.days() * BuildingYear.DAY_MILLIS;
      return template
          .replace(
              "$timeFilter",
              "time >= %dms and time <= %dms".formatted(from, BuildingYear.END_MILLIS))
          .replace("$__interval", range.interval())
          .replace("$bar", range.barInterval());
    }
  }

  record Size(long series, long rows, long nulls) {
    static Size of(String json) {
      return new Size(count("\"columns\"", json), count("\\[\\d", json), count("null", json));
    }

    private static long count(String regex, String json) {
      return Pattern.compile(regex).matcher(json).results().count();
    }
  }

  /// @param responses the response bodies, one per panel
  record Refresh(double millis, List<String> responses) {}

  static final List<Range> RANGES =
      List.of(new Range("day", 1, "2m", "1h"), new Range("year", BuildingYear.DAYS, "12h", "1d"));

  static final List<Panel> PANELS =
      Panel.parse(
          """
      current power: SELECT last("power") FROM "grid" WHERE $timeFilter
      solar yield: SELECT spread("energy") FROM "solar" WHERE $timeFilter
      grid power: SELECT mean("power") FROM "grid" WHERE $timeFilter GROUP BY time($__interval) fill(null)
      voltage band: SELECT min("voltage"), mean("voltage"), max("voltage") FROM "grid" WHERE $timeFilter GROUP BY time($__interval) fill(null)
      consumption: SELECT non_negative_difference(last("energy")) FROM "grid" WHERE $timeFilter GROUP BY time($bar) fill(null) tz('Europe/Paris')
      solar power: SELECT mean("power") / 1000 FROM "autogen"."solar" WHERE $timeFilter GROUP BY time($__interval) fill(0)
      plugs: SELECT mean("power") FROM "plug" WHERE $timeFilter GROUP BY time($__interval), "device"::tag fill(null)
      rooms: SELECT mean("temperature") FROM "climate" WHERE ("floor"::tag =~ /^(0|1)$/) AND $timeFilter GROUP BY time($__interval), "device"::tag fill(none)
      humidity: SELECT mean("humidity") FROM "climate" WHERE $timeFilter GROUP BY time($__interval), "floor"::tag fill(previous)
      CO2 percentile: SELECT percentile("co2", 95) FROM "climate" WHERE ("device"::tag = 'climate3') AND $timeFilter GROUP BY time($bar) fill(null)
      heat pump: SELECT mean("flow") AS "flow", mean("return") AS "return" FROM "heatpump" WHERE $timeFilter GROUP BY time($__interval) fill(linear)
      door events: SELECT "state", "device"::tag FROM "door" WHERE $timeFilter ORDER BY time DESC LIMIT 50
      """);

  /// Sends all queries at once, and waits for the last response.
  Refresh refresh(List<Panel> panels, Range range) throws IOException, InterruptedException {
    List<HttpRequest> requests = panels.stream().map(panel -> request(panel.query(range))).toList();
    long startNanos = System.nanoTime();
    var pending =
        requests.stream()
            .map(request -> http.sendAsync(request, HttpResponse.BodyHandlers.ofString()))
            .toList();
    List<String> responses = new ArrayList<>();
    for (int i = 0; i < panels.size(); i++) {
      String subject = server + ", " + panels.get(i).title() + " for a " + range.name();
      try {
        HttpResponse<String> response = pending.get(i).get();
        if (response.statusCode() != 200 || response.body().contains("\"error\"")) {
          throw new IOException(
              "%s: status %d, %.300s".formatted(subject, response.statusCode(), response.body()));
        }
        responses.add(response.body());
      } catch (ExecutionException e) {
        throw new IOException(subject + ": " + e.getCause(), e);
      }
    }
    return new Refresh((System.nanoTime() - startNanos) / 1e6, responses);
  }

  private HttpRequest request(String query) {
    return HttpRequest.newBuilder(
            URI.create(
                "http://127.0.0.1:%d/query?db=%s&epoch=ms&q=%s"
                    .formatted(port, database, URLEncoder.encode(query, UTF_8))))
        .header(
            "Authorization",
            "Basic " + Base64.getEncoder().encodeToString(("grafana:" + password).getBytes(UTF_8)))
        .timeout(Duration.ofMinutes(5))
        .build();
  }
}
