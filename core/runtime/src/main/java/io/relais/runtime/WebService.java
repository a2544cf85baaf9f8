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

/// How Relais connects to an HTTP service, and what logs, error messages and the API may show of
/// it. Its URL can contain a secret, and its answer can come from a machine that the reader cannot
/// reach.
public final class WebService {
  public static final String PROXY_REFUSES =
      "the proxy did not connect to it, see proxy.url and proxy.no-proxy";
  public static final String PROXY_LOGIN =
      "the proxy requires authentication, which Relais does not support, see proxy.url and proxy.no-proxy";

  private static final Pattern WEB = Pattern.compile("(?i)\\s*https?:.*", Pattern.DOTALL);
  private static final Pattern SECONDS = Pattern.compile("\\d+(\\.\\d+)?");
  private static final Pattern LONG_FIRST_PART = Pattern.compile("/[\\w-]{20}");
  private static final String HIDDEN = "...";

  /// Plugins make their clients without knowing their node, so all nodes of a JVM share this.
  private static final Deque<ProxySelector> PROXIES = new ConcurrentLinkedDeque<>();

  private WebService() {}

  /// Gives this proxy to the clients that are made until the result is closed.
  public static AutoCloseable useProxy(ProxySelector proxy) {
    PROXIES.push(proxy);
    return () -> PROXIES.remove(proxy);
  }

  /// It follows no redirects, because they would take passwords elsewhere, or bring keys from
  /// there.
  ///
  /// @param tls null: trusts the authorities of the JDK
  public static HttpClient.Builder client(Duration timeout, @Nullable SSLContext tls) {
    HttpClient.Builder client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NEVER)
            .connectTimeout(timeout);
    Optional.ofNullable(PROXIES.peek()).ifPresent(client::proxy);
    return tls == null ? client : client.sslContext(tls);
  }

  /// Sends a [RepeatableRequest] and waits for the whole response. The timeout of the JDK's client
  /// would cover only the headers.
  ///
  /// @throws IOException with the [#problem] as its message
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
        if (response.statusCode() == 407) { // it has no body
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

  /// The URL up to the first part of its path. The rest can be a secret, as in
  /// `https://hooks.example.com/services/T000/B000/XXXX`, and so can a long first part.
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

  /// A value of the configuration. If it is the URL of a service, it is shortened.
  public static String shown(String value) {
    if (!WEB.matcher(value).matches()) {
      return value;
    }
    try {
      return shown(new URI(value.strip()));
    } catch (URISyntaxException e) { // its message quotes all of it
      return HIDDEN;
    }
  }

  /// The pause that the header `Retry-After` asks for. A date counts from the header `Date`,
  /// because the clocks may differ.
  ///
  /// @return not positive if there is none
  public static Duration retryAfter(HttpHeaders headers) {
    String value = headers.firstValue("Retry-After").orElse("");
    if (SECONDS.matcher(value).matches()) {
      return Duration.ofSeconds((long) Math.ceil(Double.parseDouble(value)));
    }
    Instant now = date(headers.firstValue("Date").orElse(""));
    Instant retryAt = date(value);
    return now == null || retryAt == null ? Duration.ZERO : Duration.between(now, retryAt);
  }

  /// @return null unless it is a date of HTTP
  public static @Nullable Instant date(String header) {
    try {
      return header.isEmpty() ? null : RFC_1123_DATE_TIME.parse(header, Instant::from);
    } catch (DateTimeParseException e) {
      return null;
    }
  }

  /// Why a request failed, without anything from the answer.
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
