package io.relais.benchmarks;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Sends requests to a node's REST API as the administrator.
///
/// Owner: the main thread. Limits: [#CALLS] sequential requests to each measured endpoint.
final class Operator {
  private static final int CALLS = 500;
  private static final int WARM_UP_CALLS = 100; // warm-up requests, not measured
  static final String PASSWORD = "for-this-run-0nly";
  private static final Pattern TOKEN = Pattern.compile("\"token\":\"([^\"]+)\"");
  private static final Pattern NEXT = Pattern.compile("\"next\":\"([^\"]+)\"");

  /// @param path the request path, with `%s` as the placeholder for the cursor from the previous
  ///   page
  private record Call(String title, String method, String path, @Nullable String body) {}

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final RunningBroker running;
  private @Nullable String token;

  /// Signs in with [#PASSWORD].
  Operator(RunningBroker running) throws IOException, InterruptedException {
    this.running = running;
    this.token = signIn();
  }

  /// Measures the response time of each endpoint, and returns the results as a table.
  String callTable(String when, int sessions) throws IOException, InterruptedException {
    int middleClient = sessions / 2;
    List<Call> calls =
        List.of(
            new Call("GET /nodes", "GET", "/api/v1/nodes", null),
            new Call("GET /clients, pages of 100", "GET", "/api/v1/clients?limit=100%s", null),
            new Call(
                "GET /clients?filter=, pages of 100",
                "GET",
                "/api/v1/clients?filter=77&limit=100%s",
                null),
            new Call(
                "GET /clients/{clientId}",
                "GET",
                "/api/v1/clients/" + Crowd.clientId(middleClient),
                null),
            new Call(
                "GET /subscriptions, pages of 100",
                "GET",
                "/api/v1/subscriptions?limit=100%s",
                null),
            new Call(
                "POST /publish, QoS 1",
                "POST",
                "/api/v1/publish",
                "{\"topic\":\"plant/1/%s/set\",\"payload\":\"1\",\"qos\":1}"
                    .formatted(Crowd.clientId(middleClient))),
            new Call("GET /metrics", "GET", "/metrics", null));
    List<List<String>> rows = new ArrayList<>();
    for (Call call : calls) {
      System.err.println(when + ": " + call.title());
      if (sessions == 0 && call.path().contains("/clients/")) {
        continue; // there is no client to look up
      }
      double[] millis = times(call);
      rows.add(
          List.of(
              call.title(),
              Table.figure(percentile(millis, 0.5)),
              Table.figure(percentile(millis, 0.99)),
              Table.figure(millis[millis.length - 1])));
    }
    return "\n%s, milliseconds for each of %d calls, one after another".formatted(when, CALLS)
        + "\n"
        + new Table(List.of("call", "p50", "p99", "max"), rows, 1, 0).text().stripTrailing();
  }

  private double[] times(Call call) throws IOException, InterruptedException {
    double[] millis = new double[CALLS];
    String cursor = null;
    for (int i = -WARM_UP_CALLS; i < CALLS; i++) {
      String page = cursor == null ? "" : "&cursor=" + cursor;
      String path = call.path().contains("%s") ? call.path().formatted(page) : call.path();
      long startNanos = System.nanoTime();
      String response = call(call.method(), path, call.body());
      if (i >= 0) {
        millis[i] = (System.nanoTime() - startNanos) / 1e6;
      }
      Matcher next = NEXT.matcher(response);
      cursor = next.find() ? next.group(1) : null; // after the last page, start again at the first
    }
    Arrays.sort(millis);
    return millis;
  }

  private static double percentile(double[] sorted, double part) {
    return sorted[(int) Math.ceil(part * sorted.length) - 1];
  }

  private String signIn() throws IOException, InterruptedException {
    String response =
        call(
            "POST",
            "/api/v1/session",
            "{\"username\":\"admin\",\"password\":\"%s\"}".formatted(PASSWORD));
    Matcher found = TOKEN.matcher(response);
    if (!found.find()) {
      throw new IOException("signing in gave no token");
    }
    return found.group(1);
  }

  String call(String method, String path, @Nullable String body)
      throws IOException, InterruptedException {
    URI uri = URI.create("http://127.0.0.1:" + running.adminPort().orElseThrow() + path);
    HttpRequest.Builder request =
        HttpRequest.newBuilder(uri)
            .timeout(Duration.ofSeconds(30))
            .method(method, body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
    if (body != null) {
      request.header("Content-Type", "application/json");
    }
    if (token != null) {
      request.header("Authorization", "Bearer " + token);
    }
    HttpResponse<String> response = http.send(request.build(), BodyHandlers.ofString());
    if (response.statusCode() >= 300) {
      throw new IOException(
          "%s %s was answered with %d: %s"
              .formatted(method, path, response.statusCode(), response.body()));
    }
    return response.body();
  }
}
