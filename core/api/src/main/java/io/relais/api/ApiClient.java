package io.relais.api;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.BiConsumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;

/// A blocking client for the REST API of a Relais node.
///
/// Authenticate with [#signIn] or [#withToken], send requests with
/// [#call(String,String,Object,Class)], and close the client when you are done.
///
/// # Threads
///
/// Set the token before you share the client between threads. After that, the client is
/// thread-safe.
///
/// # Failures
///
/// A response with a status code of 300 or higher causes an [ApiFailure], which is unchecked. An
/// [IOException] means that the node could not be reached, did not respond in time, or that the
/// thread was interrupted. The messages of both exceptions are suitable for showing to a user.
/// Retrying a failed request is up to the caller.
///
/// Connecting times out after 10 seconds. A `call` waits 60 seconds for its response by default,
/// see [#withPatience].
public final class ApiClient implements AutoCloseable {
  /// The response header that names the node that received the request. Only nodes of a cluster
  /// send it.
  public static final String NODE_HEADER = "Relais-Node";

  /// The response header that lists the declared entries that a request has changed, such as
  /// `users/ann, users/bob`. Declared entries are the users, settings and other items that `relais
  /// ctl apply` manages from YAML files. The names are percent-encoded, and a list that is too long
  /// ends with `...`.
  public static final String DECLARED_HEADER = "Relais-Declared";

  /// The response header that explains why a successful response may be incomplete, or what else
  /// the user should know about it.
  public static final String WARNING_HEADER = "Relais-Warning";

  private static final int WARNINGS_MAX = 20;
  private static final Duration LONG_TIMEOUT = Duration.ofMinutes(5);
  private static final String DATA = "data:";
  private static final String EVENT = "event:";

  private final URI base;
  private final HttpClient http;
  private @Nullable String token;
  private volatile Duration timeout = Duration.ofSeconds(60);
  private volatile @Nullable String node;
  private volatile boolean cluster;
  private final Set<String> missing = new ConcurrentSkipListSet<>();
  private final Set<String> changedDeclaredEntries = new CopyOnWriteArraySet<>();
  private final Set<String> warnings = new CopyOnWriteArraySet<>();

  /// Creates a client that uses the JDK's default trust store for HTTPS. It connects at its first
  /// request.
  ///
  /// @param base The URL of the node, such as `http://127.0.0.1:18083`.
  public ApiClient(URI base) {
    this(base, null);
  }

  /// Creates a client with its own TLS context. It connects at its first request.
  ///
  /// @param base The URL of the node, such as `https://node1.example.com:18083`.
  /// @param trust The TLS context that verifies the node's certificate, or null to use the JDK's
  ///   default trust store.
  public ApiClient(URI base, @Nullable SSLContext trust) {
    this.base = base;
    HttpClient.Builder builder =
        HttpClient.newBuilder()
            .connectTimeout(Duration.ofSeconds(10))
            .version(HttpClient.Version.HTTP_1_1);
    if (trust != null) {
      builder.sslContext(trust);
    } else if ("http".equals(base.getScheme())) {
      builder.sslContext(unusedContext()).sslParameters(new SSLParameters());
    }
    this.http = builder.build();
  }

  /// Returns a placeholder TLS context for a plain HTTP URL. Without a context, the JDK's HTTP
  /// client would needlessly load all trusted certificates. The placeholder is not initialized, so
  /// any use of it fails.
  private static SSLContext unusedContext() {
    try {
      return SSLContext.getInstance("TLS");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Every JDK has TLS", e);
    }
  }

  /// Sets the bearer token for all further requests.
  ///
  /// @param bearerToken A session token or an API key.
  /// @return This client.
  public ApiClient withToken(String bearerToken) {
    token = bearerToken;
    return this;
  }

  /// Sets how long the `call` methods wait for a response. The default is 60 seconds. The timeout
  /// does not apply to uploads, downloads or [#listen].
  ///
  /// @param time The timeout, which must be positive.
  /// @return This client.
  public ApiClient withPatience(Duration time) {
    timeout = time;
    return this;
  }

  /// Restricts all further requests to one node of a cluster, by adding the `node` query parameter.
  ///
  /// @param name The name of the node, or null to query all nodes, which is the default.
  public void askOnly(@Nullable String name) {
    node = name;
  }

  /// Returns whether the response to the most recent successful `call` came from a node of a
  /// cluster. The result is false before the first call.
  public boolean isCluster() {
    return cluster;
  }

  /// Returns the sorted names of the cluster nodes that any response so far has reported as
  /// unreachable. Those responses lack the data of these nodes.
  public List<String> missing() {
    return List.copyOf(missing);
  }

  /// Returns the declared entries that this client's requests have changed so far, such as
  /// `users/ann`. Declared entries are the users, settings and other items that `relais ctl apply`
  /// manages from YAML files, so the next `apply` will undo these changes.
  public List<String> changedDeclaredEntries() {
    return List.copyOf(changedDeclaredEntries);
  }

  /// Returns the warnings that responses have carried since the last call of this method, such as
  /// that a node is still copying the history. At most 20 different warnings are kept.
  public List<String> takeWarnings() {
    List<String> taken = List.copyOf(warnings);
    taken.forEach(warnings::remove);
    return taken;
  }

  /// Signs in with a dashboard account, and uses the session's token for all further requests.
  ///
  /// @return The new session.
  /// @throws ApiFailure If the node refuses the sign-in.
  /// @throws IOException If the node cannot be reached.
  public Session signIn(String username, String password) throws IOException {
    Session session =
        call("POST", "/api/v1/session", new Credentials(username, password), Session.class);
    token = session.token();
    return session;
  }

  /// Sends a request, and converts the JSON response to an object. Unknown fields in the response
  /// are ignored, because a newer node may send additional fields.
  ///
  /// @param <T> The type of the response.
  /// @param method The HTTP method, such as `GET`.
  /// @param path The percent-encoded path and query, starting with `/api/v1/`. Build it with
  ///   [#path].
  /// @param body The object to send as JSON, or null for a request without a body.
  /// @param result The class of the response, usually a record of this package.
  /// @return The converted response.
  /// @throws ApiFailure If the node responds with an error, or without a body.
  /// @throws IOException If the node cannot be reached, or does not respond in time.
  public <T> T call(String method, String path, @Nullable Object body, Class<T> result)
      throws IOException {
    JsonNode answer = call(method, path, body);
    if (answer == null) {
      throw new ApiFailure("The node did not respond to " + method + " " + path, null);
    }
    // A newer node may send more fields.
    return Json.MAPPER
        .reader()
        .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        .treeToValue(answer, result);
  }

  /// Sends a request, and returns the response as a JSON tree.
  ///
  /// @param method The HTTP method, such as `GET`.
  /// @param path The percent-encoded path and query. Build it with [#path].
  /// @param body The object to send as JSON, or null for a request without a body.
  /// @return The response, or null if it has no body.
  /// @throws ApiFailure If the node responds with an error.
  /// @throws IOException If the node cannot be reached, or does not respond in time.
  public @Nullable JsonNode call(String method, String path, @Nullable Object body)
      throws IOException {
    HttpResponse<byte[]> response =
        send(request(method, path, body).timeout(timeout).build(), BodyHandlers.ofByteArray());
    if (response.statusCode() >= 300) {
      throw failure(response.statusCode(), response.body());
    }
    cluster = response.headers().firstValue(NODE_HEADER).isPresent();
    if (response.body().length == 0) {
      return null;
    }
    JsonNode answer = Json.MAPPER.readTree(response.body());
    answer.path("missing").forEach(name -> missing.add(name.asString()));
    return answer;
  }

  /// Sends bytes unchanged as the request body. The timeout is five minutes, plus one second per 32
  /// KiB of the request body.
  ///
  /// @param method The HTTP method, such as `POST`.
  /// @param path The percent-encoded path and query.
  /// @param file The content to send.
  /// @return The JSON response, or Jackson's `MissingNode` if the response has no body.
  /// @throws ApiFailure If the node responds with an error.
  /// @throws IOException If the node cannot be reached, or does not respond in time.
  public JsonNode send(String method, String path, byte[] file) throws IOException {
    return upload(method, path, BodyPublishers.ofByteArray(file));
  }

  /// Streams a file of any size as the request body. The timeout is five minutes, plus one second
  /// per 32 KiB of the request body.
  ///
  /// @param method The HTTP method, such as `POST`.
  /// @param path The percent-encoded path and query.
  /// @param file The file to send.
  /// @return The JSON response, or Jackson's `MissingNode` if the response has no body.
  /// @throws ApiFailure If the node responds with an error.
  /// @throws IOException If the file cannot be read, or the node cannot be reached or does not
  ///   respond in time.
  public JsonNode upload(String method, String path, Path file) throws IOException {
    return upload(method, path, BodyPublishers.ofFile(file));
  }

  private JsonNode upload(String method, String path, HttpRequest.BodyPublisher file)
      throws IOException {
    // The timeout grows with the file size, because the node responds only after it has processed
    // the file, and a compressed file may expand twentyfold.
    Duration uploadTimeout = LONG_TIMEOUT.plusSeconds(file.contentLength() / (32 << 10));
    HttpResponse<byte[]> response =
        send(
            request(method, path, null).method(method, file).timeout(uploadTimeout).build(),
            BodyHandlers.ofByteArray());
    if (response.statusCode() >= 300) {
      throw failure(response.statusCode(), response.body());
    }
    return Json.MAPPER.readTree(response.body());
  }

  private HttpRequest.Builder request(String method, String path, @Nullable Object body) {
    String only = node;
    HttpRequest.Builder request =
        HttpRequest.newBuilder(
            base.resolve(only == null ? path : path(path, Map.of("node", only))));
    if (token != null) {
      request.header("Authorization", "Bearer " + token);
    }
    if (body == null) {
      return request.method(method, BodyPublishers.noBody());
    }
    return request
        .header("Content-Type", "application/json")
        .method(method, BodyPublishers.ofByteArray(Json.MAPPER.writeValueAsBytes(body)));
  }

  private <T> HttpResponse<T> send(HttpRequest request, HttpResponse.BodyHandler<T> handler)
      throws IOException {
    try {
      HttpResponse<T> response = http.send(request, handler);
      response.headers().firstValue(DECLARED_HEADER).ifPresent(this::recordDeclaredEntries);
      if (warnings.size() < WARNINGS_MAX) {
        response.headers().firstValue(WARNING_HEADER).ifPresent(warnings::add);
      }
      return response;
    } catch (ConnectException | HttpConnectTimeoutException e) {
      throw new IOException(
          "Cannot connect to " + base + "; is the node running, and is this its URL?", e);
    } catch (HttpTimeoutException e) {
      throw new IOException(
          "The node at %s did not respond within %d s; it may be frozen or overloaded"
              .formatted(base, request.timeout().orElse(timeout).toSeconds()),
          e);
    } catch (SSLException e) {
      String reason = String.valueOf(e.getMessage());
      throw new IOException(
          "Cannot trust the certificate of the node at %s (TLS): %s. Give the certificate of its CA, for example with --cafile"
              .formatted(
                  base, reason.contains("PKIX path building") ? "its CA is unknown" : reason),
          e);
    } catch (IOException e) {
      throw new IOException(
          "%s did not send a valid HTTP response; is this the API port, which is 18083 by default? %s"
              .formatted(
                  base,
                  base.getScheme().equals("https")
                      ? "If the API has no TLS, use a URL with http"
                      : "If the API has TLS, use a URL with https"),
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("Interrupted while waiting for " + base, e);
    }
  }

  private void recordDeclaredEntries(String header) {
    for (String entry : header.split(",", -1)) {
      changedDeclaredEntries.add(URLDecoder.decode(entry.strip(), StandardCharsets.UTF_8));
    }
  }

  private static ApiFailure failure(int status, byte[] body) {
    try {
      return ApiFailure.of(Json.MAPPER.readValue(body, Problem.class));
    } catch (JacksonException e) {
      return new ApiFailure("The node responded with status " + status, null);
    }
  }

  /// Returns the status of the passwords, tokens and private keys that the node stores encrypted.
  ///
  /// @throws ApiFailure If the node responds with an error.
  /// @throws IOException If the node cannot be reached.
  public StoredSecrets storedSecrets() throws IOException {
    return call("GET", "/api/v1/store/secrets", null, StoredSecrets.class);
  }

  /// Sends a GET request, and saves the response to a file, like
  /// [#download(String,String,Object,Path)].
  ///
  /// @param path The percent-encoded path and query.
  /// @param file The file to create or replace.
  /// @throws ApiFailure If the node responds with an error.
  /// @throws IOException If the download fails, or the file cannot be written.
  public void download(String path, Path file) throws IOException {
    download("GET", path, null, file);
  }

  /// Sends a request, and saves the response to a file. There is no timeout for the response.
  ///
  /// The file is created or replaced only when the download is complete. Until then, the data goes
  /// to a file with the suffix `.part`. On POSIX file systems, only the owner can read the file. If
  /// the path is a pipe or a device, the data is written to it directly.
  ///
  /// @param method The HTTP method.
  /// @param path The percent-encoded path and query.
  /// @param json The object to send as JSON, or null for a request without a body.
  /// @param file The file to create or replace.
  /// @throws ApiFailure If the node responds with an error.
  /// @throws IOException If the download fails, or the file cannot be written.
  public void download(String method, String path, @Nullable Object json, Path file)
      throws IOException {
    if (Files.exists(file) && !Files.isRegularFile(file)) { // a pipe or a device
      try (OutputStream out = Files.newOutputStream(file)) {
        downloadTo(method, path, json, out);
      }
      return;
    }
    Path target = Files.exists(file) ? file.toRealPath() : file.toAbsolutePath();
    Path unfinished = target.resolveSibling(target.getFileName() + ".part");
    try {
      try (OutputStream out = createPrivate(unfinished)) {
        downloadTo(method, path, json, out);
      }
      Files.move(unfinished, target, StandardCopyOption.REPLACE_EXISTING);
    } finally {
      Files.deleteIfExists(unfinished);
    }
  }

  /// Sends a request, and copies the response to a stream. There is no timeout for the response.
  ///
  /// @param method The HTTP method.
  /// @param path The percent-encoded path and query.
  /// @param json The object to send as JSON, or null for a request without a body.
  /// @param to Receives the response body. This method does not close the stream.
  /// @throws ApiFailure If the node responds with an error.
  /// @throws IOException If the download fails. The stream may have received part of the body.
  public void downloadTo(String method, String path, @Nullable Object json, OutputStream to)
      throws IOException {
    HttpResponse<InputStream> response =
        send(request(method, path, json).build(), BodyHandlers.ofInputStream());
    try (InputStream body = response.body()) {
      if (response.statusCode() >= 300) {
        throw failure(response.statusCode(), body.readAllBytes());
      }
      body.transferTo(to);
    } catch (IOException e) {
      throw new IOException("The download was cut short, and is incomplete: " + e.getMessage(), e);
    }
  }

  /// Creates a file that only its owner can access, if the file system has POSIX permissions. The
  /// download may be a backup, which contains password hashes.
  private static OutputStream createPrivate(Path file) throws IOException {
    Files.deleteIfExists(file);
    if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      var ownerOnly = PosixFilePermissions.fromString("rw-------");
      Files.createFile(file, PosixFilePermissions.asFileAttribute(ownerOnly));
    }
    return Files.newOutputStream(file);
  }

  /// Reads server-sent events, and blocks until the node ends the stream or the thread is
  /// interrupted. This method does not reconnect.
  ///
  /// @param path The percent-encoded path and query of an event stream.
  /// @param event Receives the type and the JSON data of each event, on the calling thread. The
  ///   type is `message` if the event has none. If the consumer throws, the stream is closed and
  ///   the exception propagates.
  /// @throws ApiFailure If the node responds with an error.
  /// @throws IOException If the node cannot be reached, the connection fails, or the thread is
  ///   interrupted.
  public void listen(String path, BiConsumer<String, String> event) throws IOException {
    HttpResponse<InputStream> response =
        send(request("GET", path, null).build(), BodyHandlers.ofInputStream());
    try (InputStream body = response.body()) {
      if (response.statusCode() >= 300) {
        throw failure(response.statusCode(), body.readAllBytes());
      }
      var lines = new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8));
      String kind = "message";
      for (String line; (line = lines.readLine()) != null; ) {
        if (line.startsWith(EVENT)) {
          kind = line.substring(EVENT.length()).strip();
        } else if (line.startsWith(DATA)) {
          event.accept(kind, line.substring(DATA.length()).strip());
          kind = "message";
        }
      }
    }
  }

  /// Builds a percent-encoded path and query. For example, `path("/api/v1/clients/{}", Map.of(),
  /// "a/b")` returns `/api/v1/clients/a%2Fb`.
  ///
  /// @param template The path, with `{}` as the placeholder for each value.
  /// @param query The query parameters. Entries with a null value are omitted.
  /// @param values The values for the placeholders, in order.
  public static String path(
      String template, Map<String, ? extends @Nullable Object> query, String... values) {
    String path = template;
    for (String value : values) {
      path = path.replaceFirst("\\{}", java.util.regex.Matcher.quoteReplacement(encode(value)));
    }
    var all = new StringBuilder(path);
    new LinkedHashMap<>(query)
        .forEach(
            (name, value) -> {
              if (value != null) {
                all.append(all.indexOf("?") < 0 ? '?' : '&')
                    .append(encode(name))
                    .append('=')
                    .append(encode(value.toString()));
              }
            });
    return all.toString();
  }

  private static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /// Closes the client's connections, and aborts requests in progress. This does not revoke the
  /// session's token.
  @Override
  public void close() {
    http.shutdownNow();
  }
}
