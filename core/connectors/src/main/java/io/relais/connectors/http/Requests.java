package io.relais.connectors.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.formats.Urls;
import io.relais.formats.tls.ClientTls;
import io.relais.runtime.LimitedBody;
import io.relais.runtime.RepeatableRequest;
import io.relais.runtime.WebService;
import io.relais.spi.Sink;
import io.relais.spi.toolkit.Bisector;
import io.relais.spi.toolkit.Endpoint;
import io.relais.spi.toolkit.HttpSender;
import io.relais.spi.toolkit.Secret;
import io.relais.spi.toolkit.Toolkit;
import java.io.IOException;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.MissingNode;

/// An [HttpSender] that uses the JDK's HTTP client.
///
/// Owner: the thread of its sink or webhook.
public final class Requests implements HttpSender {

  private static final int RESPONSE_BYTES_MAX = 2 << 20;

  /// The status codes that mean that the content was refused. Web application firewalls respond
  /// with 403 or 406 to content that they block.
  private static final Set<Integer> REFUSALS = Set.of(400, 403, 406, 409, 413, 415, 422, 451);

  /// @param json the parsed body, or Jackson's `MissingNode` if the body is not JSON or is too long
  /// @param pause the delay that the server requests before a retry
  public record Answer(int status, String body, JsonNode json, Duration pause) implements Response {
    static Answer of(int status, HttpHeaders headers, String body) {
      return new Answer(status, body, parse(body), WebService.retryAfter(headers));
    }

    @Override
    public IOException failure(String message) {
      // Other failures may be timeouts, after which the batches get smaller.
      boolean isBusy = pause.isPositive() || status == 429 || status == 503;
      return isBusy ? new Sink.TryLater(message, pause) : new IOException(message);
    }

    @Override
    public boolean isSuccess() {
      return status / 100 == 2;
    }

    @Override
    public boolean isRefusal() {
      return REFUSALS.contains(status);
    }

    @Override
    public Bisector.Outcome outcome(Function<Response, String> describer) throws IOException {
      if (isSuccess()) {
        return Bisector.Stored.ALL;
      }
      if (!isRefusal()) {
        throw failure(describer.apply(this));
      }
      return new Bisector.Refused(
          describer.apply(this),
          switch (status) {
            case 403 -> Bisector.Fault.PERMISSION;
            case 413 -> Bisector.Fault.SIZE;
            default -> Bisector.Fault.SOME_ITEMS;
          });
    }

    @Override
    public String text(String pointer) {
      return json.at(pointer).asString("");
    }

    @Override
    public int length(String pointer) {
      return json.at(pointer) instanceof ArrayNode array ? array.size() : 0;
    }

    @Override
    public String message() {
      return json.path("message").asString(json.path("error").asString(""));
    }
  }

  private final Endpoint endpoint;
  private final ClientTls tls;
  private final List<String> secrets = new ArrayList<>(); // the secrets in the last request
  private @Nullable HttpClient client;

  public Requests(Endpoint endpoint) {
    this(endpoint, new ClientTls(endpoint.ca(), null, null));
  }

  /// @param tls the TLS settings to use instead of the endpoint's CA certificates
  public Requests(Endpoint endpoint, ClientTls tls) {
    this.tls = tls;
    this.endpoint = endpoint;
  }

  @Override
  public Answer post(URI url, String contentType, byte[] body)
      throws IOException, InterruptedException {
    return send(
        HttpRequest.newBuilder(reachable(url))
            .header("Content-Type", contentType)
            .POST(HttpRequest.BodyPublishers.ofByteArray(body)));
  }

  public Answer get(URI url) throws IOException, InterruptedException {
    return send(HttpRequest.newBuilder(reachable(url)));
  }

  private Answer send(HttpRequest.Builder request) throws IOException, InterruptedException {
    addHeaders(request);
    var bodyHandler = LimitedBody.truncating(BodyHandlers.ofByteArray(), RESPONSE_BYTES_MAX);
    // Retry only with an existing HTTP client, whose keep-alive connection the server may have
    // closed. A new client opens a fresh connection.
    var pending =
        client == null
            ? client().sendAsync(request.build(), bodyHandler)
            : RepeatableRequest.send(client, request.build(), bodyHandler);
    try {
      HttpResponse<byte[]> response =
          pending.get(endpoint.timeout().toMillis(), TimeUnit.MILLISECONDS);
      // A proxy's response to CONNECT has no body.
      byte[] responseBody = Objects.requireNonNullElse(response.body(), new byte[0]);
      return Answer.of(response.statusCode(), response.headers(), new String(responseBody, UTF_8));
    } catch (TimeoutException e) {
      throw new IOException(
          "%s did not respond within %d ms".formatted(endpoint, endpoint.timeout().toMillis()), e);
    } catch (ExecutionException e) {
      close(); // discard the HTTP client, so that the next attempt reloads the CA certificates
      throw unreachable(e);
    } finally {
      pending.cancel(true);
    }
  }

  private URI reachable(URI url) throws IOException {
    if (url.toString().startsWith(Secret.MISSING)) {
      throw new IOException(
          "The node lacks the encryption key for the stored URL; enter the URL again");
    }
    try {
      return Urls.forHttpClient(url);
    } catch (UnknownHostException e) {
      throw unreachable(e);
    }
  }

  private void addHeaders(HttpRequest.Builder request) throws IOException {
    secrets.clear();
    secrets.add(Objects.requireNonNullElse(endpoint.url().getRawQuery(), ""));
    for (Endpoint.Header header : endpoint.headers()) {
      String secret = header.secret().read();
      switch (header) {
        case Endpoint.Basic basic -> {
          String encoded =
              Base64.getEncoder().encodeToString((basic.username() + ":" + secret).getBytes(UTF_8));
          secrets.addAll(List.of(encoded, secret));
          request.setHeader("Authorization", "Basic " + encoded);
        }
        case Endpoint.Plain plain -> {
          if (!secret.matches("[\\t -~]*")) {
            throw new IOException(
                "The value for %s contains characters that are not allowed in a header"
                    .formatted(plain.name()));
          }
          secrets.addAll(List.of(secret, secret.substring(secret.indexOf(' ') + 1)));
          request.setHeader(plain.name(), plain.prefix() + secret);
        }
      }
    }
    secrets.removeIf(String::isEmpty);
  }

  private HttpClient client() throws IOException {
    if (client == null) {
      boolean hasFiles = tls.ca() != null || tls.certificate() != null;
      client = WebService.client(endpoint.timeout(), hasFiles ? tls.context() : null).build();
    }
    return client;
  }

  private static JsonNode parse(String body) {
    try {
      return JsonMapper.shared().readTree(body);
    } catch (JacksonException notJson) {
      // not an error: the HTTP status alone then decides the outcome
      return MissingNode.getInstance();
    }
  }

  private IOException unreachable(Exception failure) {
    String problem = WebService.problem(failure);
    String advice = problem.contains("PKIX path building") ? "; to trust a private CA, set ca" : "";
    return new IOException(
        "Cannot reach %s: %s".formatted(endpoint, quote(problem + advice)), failure);
  }

  @Override
  public String describe(Response response) {
    String advice =
        switch (response.status()) {
          case 301, 302, 303, 307, 308 ->
              "; Relais does not follow redirects, so set url to the final address";
          case 401, 403 -> "; check the credentials and their permissions";
          case 407 -> "; " + WebService.PROXY_LOGIN;
          case 413 -> "; the request is too large";
          default -> "";
        };
    String detail = response.message().isEmpty() ? "" : ": " + quote(response.message());
    return "%s responded with %d%s%s".formatted(endpoint, response.status(), detail, advice);
  }

  @Override
  public String quote(String serverMessage) {
    String text = serverMessage;
    for (String secret : secrets) {
      text = text.replace(secret, "(secret)");
    }
    return Toolkit.oneLine(text);
  }

  @Override
  public void close() {
    if (client != null) {
      client.shutdownNow();
      client = null;
    }
  }
}
