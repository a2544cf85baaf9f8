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

/// Calls the API of a node.
///
/// Owner: any thread, once it has a token.
public final class ApiClient implements AutoCloseable {
  /// In a cluster, this header names the node that has received the request.
  public static final String NODE_HEADER = "Relais-Node";

  /// This header lists the declared entries that a request has changed, like `users/ann,
  /// users/bob`. The names are percent-encoded. A list that is too long ends with `...`.
  public static final String DECLARED_HEADER = "Relais-Declared";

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

  /// @param base like `http://127.0.0.1:18083`
  public ApiClient(URI base) {
    this(base, null);
  }

  /// @param base like `https://node1.example.com:18083`
  /// @param trust whom to believe to be the node; null: what Java trusts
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

  /// Java's client would otherwise read all trusted certificates, even for plain HTTP. This context
  /// is not initialized, so it refuses any use.
  private static SSLContext unusedContext() {
    try {
      return SSLContext.getInstance("TLS");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Every JDK has TLS", e);
    }
  }

  /// @param said a session's token, or a key
  public ApiClient withToken(String said) {
    token = said;
    return this;
  }

  /// Sets how long a call waits for its answer. This does not apply to files and events.
  public ApiClient withPatience(Duration time) {
    timeout = time;
    return this;
  }

  /// @param name the only node of the cluster that calls ask from now on; null: all nodes
  public void askOnly(@Nullable String name) {
    node = name;
  }

  /// Whether the last answer came from a cluster.
  public boolean isCluster() {
    return cluster;
  }

  /// The nodes that were missing in any answer so far.
  public List<String> missing() {
    return List.copyOf(missing);
  }

  /// The declared entries that the requests so far have changed, like `users/ann`. The next `relais
  /// ctl apply` will undo those changes.
  public List<String> changedDeclaredEntries() {
    return List.copyOf(changedDeclaredEntries);
  }

  /// Signs in; calls have the session's token from now on.
  public Session signIn(String username, String password) throws IOException {
    Session session =
        call("POST", "/api/v1/session", new Credentials(username, password), Session.class);
    token = session.token();
    return session;
  }

  /// @param path with its query, encoded: see [#path]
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

  /// @return null: the call gives nothing
  /// @throws ApiFailure if the node refuses
  /// @throws IOException with a sentence, if it cannot be reached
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

  /// Sends a file as it is.
  ///
  /// @throws ApiFailure if the node refuses, or gives no answer
  public JsonNode send(String method, String path, byte[] file) throws IOException {
    return upload(method, path, BodyPublishers.ofByteArray(file));
  }

  /// The same for a file of any size.
  public JsonNode upload(String method, String path, Path file) throws IOException {
    return upload(method, path, BodyPublishers.ofFile(file));
  }

  private JsonNode upload(String method, String path, HttpRequest.BodyPublisher file)
      throws IOException {
    // The node responds when it has processed the file, which may be compressed twentyfold.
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
      throw new IOException(
          "Cannot trust the certificate of the node at %s (TLS): %s. Give the certificate of its CA, for example with --cafile"
              .formatted(base, e.getMessage()),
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

  /// A node from before 1.1.0 reports none, and its backups need no key.
  public StoredSecrets storedSecrets() throws IOException {
    try {
      return call("GET", "/api/v1/store/secrets", null, StoredSecrets.class);
    } catch (ApiFailure e) {
      if (e.problem() == null || e.problem().status() != 404) {
        throw e;
      }
      return new StoredSecrets(false, true, List.of());
    }
  }

  /// Writes what a call gives into a file, which is there only if all of it came.
  public void download(String path, Path file) throws IOException {
    download("GET", path, null, file);
  }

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

  /// The same into a stream, which stays open.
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

  /// For its owner alone, where the system knows owners: a backup has hashes of passwords.
  private static OutputStream createPrivate(Path file) throws IOException {
    Files.deleteIfExists(file);
    if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      var ownerOnly = PosixFilePermissions.fromString("rw-------");
      Files.createFile(file, PosixFilePermissions.asFileAttribute(ownerOnly));
    }
    return Files.newOutputStream(file);
  }

  /// Reads server-sent events until the node ends them, or the thread is interrupted.
  ///
  /// @param event gets the kind and the JSON of each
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

  /// A path with values in it, encoded, and a query of those that are there.
  ///
  /// @param template like `/api/v1/clients/{}`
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

  @Override
  public void close() {
    http.shutdownNow();
  }
}
