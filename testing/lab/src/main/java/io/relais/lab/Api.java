package io.relais.lab;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// A client for the nodes' REST API, which it uses as an operator would.
///
/// Owner: any thread.
final class Api {
  /// The admin password. It need not be secret, because the test cluster's network is isolated.
  static final String PASSWORD = "the password of the lab";

  static final int PORT = 18083;

  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(3);

  /// The timeout for signing in. It is long because a password check takes seconds on a busy
  /// machine, and each retry would add to the load.
  private static final Duration SIGN_IN_TIMEOUT = Duration.ofSeconds(30);

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private volatile String token = "none";

  /// Sends a request, and signs in first if the node rejects the token.
  ///
  /// @param body the request body, which is sent as JSON, or an empty map for no body
  /// @throws IOException if the request fails
  JsonNode call(Node node, String method, String path, Map<String, ?> body)
      throws IOException, InterruptedException {
    return call(
        node, method, path, body.isEmpty() ? "" : JsonMapper.shared().writeValueAsString(body));
  }

  /// Like the other `call`, with the body as text.
  JsonNode call(Node node, String method, String path, String body)
      throws IOException, InterruptedException {
    String used = token;
    HttpResponse<String> response = send(node, method, path, body, RESPONSE_TIMEOUT);
    if (response.statusCode() == 401) {
      signIn(node, used);
      response = send(node, method, path, body, RESPONSE_TIMEOUT);
    }
    return json(response);
  }

  /// Signs in, unless another thread has already replaced the refused token.
  private synchronized void signIn(Node node, String refused)
      throws IOException, InterruptedException {
    if (token.equals(refused)) {
      var account = Map.of("username", "admin", "password", PASSWORD);
      token =
          json(send(
                  node,
                  "POST",
                  "/api/v1/session",
                  JsonMapper.shared().writeValueAsString(account),
                  SIGN_IN_TIMEOUT))
              .path("token")
              .asString();
    }
  }

  JsonNode get(Node node, String path) throws IOException, InterruptedException {
    return call(node, "GET", path, Map.of());
  }

  /// @throws IOException unless the node is ready
  void requireReady(Node node) throws IOException, InterruptedException {
    requireSuccess(send(node, "GET", "/health/ready", "", RESPONSE_TIMEOUT));
  }

  Instant clock(Node node) throws IOException, InterruptedException {
    HttpResponse<String> response = send(node, "GET", "/health/live", "", RESPONSE_TIMEOUT);
    String date = response.headers().firstValue("Date").orElseThrow();
    return DateTimeFormatter.RFC_1123_DATE_TIME.parse(date, Instant::from);
  }

  private HttpResponse<String> send(
      Node node, String method, String path, String body, Duration timeout)
      throws IOException, InterruptedException {
    return http.send(
        HttpRequest.newBuilder(
                URI.create("http://" + Network.address(node.number()) + ":" + PORT + path))
            .timeout(timeout)
            .header("Authorization", "Bearer " + token)
            .method(
                method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body))
            .build(),
        BodyHandlers.ofString());
  }

  private static JsonNode json(HttpResponse<String> response) throws IOException {
    requireSuccess(response);
    return JsonMapper.shared().readTree(response.body());
  }

  private static void requireSuccess(HttpResponse<String> response) throws IOException {
    if (response.statusCode() >= 300) {
      throw new IOException(
          response.uri() + " answers " + response.statusCode() + " " + response.body());
    }
  }
}
