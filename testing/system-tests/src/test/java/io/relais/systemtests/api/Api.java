package io.relais.systemtests.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.admin.account.Accounts;
import io.relais.api.Json;
import io.relais.api.Role;
import io.relais.broker.access.HashAlgorithm;
import io.relais.broker.control.DocumentCollection;
import io.relais.systemtests.EmbeddedRelais;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// A REST API client for tests that returns responses unchanged.
public final class Api implements AutoCloseable {
  public static final String PASSWORD = "a password of tests";
  private static final String QUICK_HASH = HashAlgorithm.SHA512_PBKDF2.hash(PASSWORD);

  /// @param json the parsed body, or null if there is no body or it is not JSON
  public record Answer(int status, HttpHeaders headers, String body, @Nullable JsonNode json) {
    public JsonNode content() {
      return Objects.requireNonNull(json, () -> "no JSON: " + body);
    }

    public JsonNode get(String field) {
      return Objects.requireNonNull(content().get(field), () -> field + " is not in " + body);
    }

    public String text(String field) {
      return get(field).stringValue();
    }

    public Answer is(int expected) {
      assertThat(status).as("status of: %s", body).isEqualTo(expected);
      return this;
    }

    /// Asserts that the status is 400 and that the first error names `field`.
    void isWrongAt(String field) {
      is(400);
      assertThat(get("errors").get(0).get("field").stringValue()).isEqualTo(field);
    }
  }

  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(Duration.ofSeconds(10))
          .build();
  private final URI base;
  private @Nullable String token;

  Api(InetSocketAddress at) {
    this.base = URI.create("http://127.0.0.1:" + at.getPort());
  }

  /// Returns an API client that is signed in as the first administrator. The client is closed when
  /// the node is closed. If the account does not exist yet, it is created with a fast hash of
  /// [#PASSWORD], because Argon2id would take longer than most tests.
  public static Api ready(EmbeddedRelais relais) {
    addAccount(relais, Accounts.FIRST, Role.ADMINISTRATOR);
    return ready(relais, PASSWORD);
  }

  /// Adds an account with [#PASSWORD], hashed so that signing in does not need Argon2id.
  static void addAccount(EmbeddedRelais relais, String name, Role role) {
    new DocumentCollection<>(relais.administration(), "accounts", Accounts.Stored.class)
        .create(name, new Accounts.Stored(role, QUICK_HASH, Instant.now()));
  }

  /// Returns a client that is signed in as the first administrator with `password`. The client is
  /// closed with the node.
  public static Api ready(EmbeddedRelais relais, String password) {
    Api api = relais.closing(new Api(relais.api()));
    api.token = api.post("/api/v1/session", signIn("admin", password)).is(200).text("token");
    return api;
  }

  /// Signs in to a node in another process. The node's initial password must be [#PASSWORD].
  public static Api ready(InetSocketAddress at) {
    var api = new Api(at);
    api.token = api.post("/api/v1/session", signIn("admin", PASSWORD)).is(200).text("token");
    return api;
  }

  /// @param token the bearer token, or null to send unauthenticated requests
  public static Api at(InetSocketAddress node, @Nullable String token) {
    var api = new Api(node);
    api.token = token;
    return api;
  }

  /// Returns a client that uses the same token on another node. The client is closed with that
  /// node.
  public Api on(EmbeddedRelais other) {
    Api api = other.closing(new Api(other.api()));
    api.token = token;
    return api;
  }

  public static String signIn(String username, String password) {
    return json("{'username': '%s', 'password': '%s'}".formatted(username, password));
  }

  /// Replaces single quotes with double quotes.
  public static String json(String text) {
    return text.replace('\'', '"');
  }

  public Api as(@Nullable String otherToken) {
    return at(new InetSocketAddress(base.getHost(), base.getPort()), otherToken);
  }

  public @Nullable String token() {
    return token;
  }

  public Answer get(String path) {
    return send("GET", path, null);
  }

  /// Repeats a GET until the response includes the data of every cluster node. On a busy machine, a
  /// node can respond too late, and the response then lists that node in its `missing` field.
  public Answer getFromAllNodes(String path) {
    return await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> get(path).is(200), answer -> !answer.content().has("missing"));
  }

  public Answer post(String path, String body) {
    return send("POST", path, body);
  }

  public Answer put(String path, String body) {
    return send("PUT", path, body);
  }

  public Answer delete(String path) {
    return send("DELETE", path, null);
  }

  public Answer send(String method, String path, @Nullable String body, String... headers) {
    return exchange(
        method,
        path,
        body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(body),
        headers);
  }

  public Answer postBytes(String path, byte[] body) {
    return exchange("POST", path, BodyPublishers.ofByteArray(body));
  }

  private Answer exchange(
      String method, String path, HttpRequest.BodyPublisher body, String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(base.resolve(path))
            // on a busy machine, a sign-in may wait behind many other password checks
            .timeout(Duration.ofMinutes(3))
            .method(method, body);
    if (token != null) {
      request.header("Authorization", "Bearer " + token);
    }
    if (headers.length > 0) {
      request.headers(headers);
    }
    try {
      HttpResponse<String> response = http.send(request.build(), BodyHandlers.ofString());
      String type = response.headers().firstValue("Content-Type").orElse("");
      return new Answer(
          response.statusCode(),
          response.headers(),
          response.body(),
          type.endsWith("/json") || type.endsWith("+json")
              ? Json.MAPPER.readTree(response.body())
              : null);
    } catch (IOException e) {
      throw new AssertionError(method + " " + path + " was not answered", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
