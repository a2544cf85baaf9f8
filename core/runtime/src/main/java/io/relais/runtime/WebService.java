package io.relais.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.format.DateTimeFormatter.RFC_1123_DATE_TIME;

import io.relais.formats.Urls;
import java.io.IOException;
import java.net.ConnectException;
import java.net.ProxySelector;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Defines how Relais connects to an HTTP service, and what logs, error messages and the API may
/// reveal about the service. Little is revealed, because the service's URL can contain a secret,
/// and because its response can come from a machine that the person who reads the error must not
/// access.
public final class WebService {
  public static final String PROXY_REFUSES =
      "the proxy did not connect to it, see proxy.url and proxy.no-proxy";
  public static final String PROXY_LOGIN =
      "the proxy requires authentication, which Relais does not support, see proxy.url and proxy.no-proxy";

  private static final Pattern WEB = Pattern.compile("(?i)\\s*https?:.*", Pattern.DOTALL);
  private static final Pattern SECONDS = Pattern.compile("\\d+(\\.\\d+)?");
  private static final Pattern LONG_FIRST_PART = Pattern.compile("/[\\w-]{20}");
  private static final String HIDDEN = "...";

  /// The active proxies, newest first. All nodes in a JVM share them, because plugins create their
  /// HTTP clients without knowing their node.
  private static final Deque<ProxySelector> PROXIES = new ConcurrentLinkedDeque<>();

  private WebService() {}

  /// Applies this proxy to all HTTP clients that are created until the returned handle is closed.
  public static AutoCloseable useProxy(ProxySelector proxy) {
    PROXIES.push(proxy);
    return () -> PROXIES.remove(proxy);
  }

  /// Returns a builder for an HTTP client. The client follows no redirects, because a redirect
  /// could make it send passwords to another server, or fetch trusted keys from that server.
  ///
  /// @param tls the TLS context, or null to trust the JDK's default CAs
  public static HttpClient.Builder client(Duration timeout, @Nullable SSLContext tls) {
    HttpClient.Builder client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NEVER)
            .connectTimeout(timeout);
    Optional.ofNullable(PROXIES.peek()).ifPresent(client::proxy);
    return tls == null ? client : client.sslContext(tls);
  }

  /// Sends a [RepeatableRequest] and waits for the response. `timeout` covers the whole response,
  /// whereas the JDK's own request timeout would cover only the headers.
  ///
  /// @throws IOException if the request fails. The message comes from [#problem]
  public static HttpResponse<String> fetchJson(
      HttpClient client, URI url, HttpRequest.Builder request, Duration timeout, int bytesMax)
      throws IOException, InterruptedException {
    return fetchJson(
        (built, body) -> RepeatableRequest.send(client, built, body),
        url,
        request,
        timeout,
        bytesMax);
  }

  /// Like [#fetchJson], for a request that is not safe to repeat. It is sent on a new connection,
  /// which cannot be stale.
  public static HttpResponse<String> fetchJsonOnce(
      HttpClient.Builder newClient,
      URI url,
      HttpRequest.Builder request,
      Duration timeout,
      int bytesMax)
      throws IOException, InterruptedException {
    HttpClient client = newClient.build();
    try {
      return fetchJson(client::sendAsync, url, request, timeout, bytesMax);
    } finally {
      client.shutdownNow();
    }
  }

  private static HttpResponse<String> fetchJson(
      BiFunction<HttpRequest, BodyHandler<String>, Future<HttpResponse<String>>> send,
      URI url,
      HttpRequest.Builder request,
      Duration timeout,
      int bytesMax)
      throws IOException, InterruptedException {
    try {
      Future<HttpResponse<String>> pending =
          send.apply(
              request.uri(Urls.forHttpClient(url)).header("Accept", "application/json").build(),
              LimitedBody.of(BodyHandlers.ofString(UTF_8), bytesMax));
      try {
        HttpResponse<String> response = pending.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        // 407 means that the proxy requires a login. Such a response has no body to return.
        if (response.statusCode() == 407) {
          throw new IOException(PROXY_LOGIN);
        }
        return response;
      } finally {
        pending.cancel(true);
      }
    } catch (ExecutionException e) {
      throw new IOException(problem(e), e.getCause());
    } catch (TimeoutException | UnknownHostException e) {
      throw new IOException(problem(e), e);
    }
  }

  /// Returns the URL for display, cut off after the first path segment. The rest can be a secret,
  /// as in `https://hooks.example.com/services/T000/B000/XXXX`. A long first segment can be a
  /// secret too, and is also hidden.
  public static String shown(URI url) {
    if (Urls.host(url) == null) {
      return url.getScheme() + "://" + HIDDEN;
    }

    String path = url.getRawPath();
    int second = LONG_FIRST_PART.matcher(path).lookingAt() ? 0 : path.indexOf('/', 1);
    return "%s://%s%s"
        .formatted(
            url.getScheme(),
            Urls.hostAndPort(url),
            second < 0 || second == path.length() - 1
                ? path
                : path.substring(0, second + 1) + HIDDEN);
  }

  /// Returns a configuration value for display. If the value is an HTTP or HTTPS URL, it is
  /// shortened to hide secrets.
  public static String shown(String value) {
    if (!WEB.matcher(value).matches()) {
      return value;
    }
    try {
      return shown(new URI(value.strip()));
    } catch (URISyntaxException e) {
      // do not report the exception, because its message quotes the whole URL
      return HIDDEN;
    }
  }

  /// Returns the delay that the `Retry-After` header requests. A date is taken relative to the
  /// `Date` header, because the two clocks may differ.
  ///
  /// @return the delay, which is zero or negative if none is requested
  public static Duration retryAfter(HttpHeaders headers) {
    String value = headers.firstValue("Retry-After").orElse("");
    if (SECONDS.matcher(value).matches()) {
      return Duration.ofSeconds((long) Math.ceil(Double.parseDouble(value)));
    }
    Instant now = date(headers.firstValue("Date").orElse(""));
    Instant retryAt = date(value);
    return now == null || retryAt == null ? Duration.ZERO : Duration.between(now, retryAt);
  }

  /// @return the time, or null if the header is not a valid HTTP date
  public static @Nullable Instant date(String header) {
    try {
      return header.isEmpty() ? null : RFC_1123_DATE_TIME.parse(header, Instant::from);
    } catch (DateTimeParseException e) {
      return null;
    }
  }

  /// Describes why a request failed, without revealing any content of the response.
  public static String problem(@Nullable Throwable failure) {
    return switch (failure) {
      case ExecutionException e when e.getCause() != null -> problem(e.getCause());
      case CompletionException e when e.getCause() != null -> problem(e.getCause());
      case ConnectException e when e.getCause() instanceof UnresolvedAddressException ->
          "its host name is unknown";
      case UnknownHostException unused -> "its host name is unknown";
      case ConnectException unused -> "nothing is listening there";
      case HttpTimeoutException unused -> "it did not respond in time";
      case TimeoutException unused -> "it did not respond in time";
      case SSLException e -> "TLS failed: " + e.getMessage();
      case IOException e when String.valueOf(e.getMessage()).startsWith("Tunnel failed") ->
          PROXY_REFUSES;
      case null, default -> "it did not send a valid HTTP response";
    };
  }
}
