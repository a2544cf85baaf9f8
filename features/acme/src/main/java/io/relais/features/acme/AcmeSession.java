package io.relais.features.acme;

import io.relais.runtime.RepeatableRequest;
import io.relais.runtime.WebService;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.shredzone.acme4j.Session;
import org.shredzone.acme4j.connector.Connection;
import org.shredzone.acme4j.connector.DefaultConnection;
import org.shredzone.acme4j.connector.NetworkSettings;
import org.shredzone.acme4j.provider.GenericAcmeProvider;

/// An acme4j session that keeps the status and headers of the last response, so that Relais can
/// read `Retry-After` itself. acme4j converts that header to a time on the CA's clock, and discards
/// it for most errors.
///
/// Owner: the thread of one [Authority] request. Any thread may read the response and close the
/// session.
final class AcmeSession extends GenericAcmeProvider implements AutoCloseable {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(30);

  final Session session;
  private final HttpClient client;
  private volatile @Nullable HttpResponse<?> last;

  AcmeSession(String directory, SSLContext tls) {
    client = WebService.client(CONNECT_TIMEOUT, tls).build();
    session = new Session(URI.create(directory), this);
  }

  @Override
  public HttpClient createHttpClient(NetworkSettings network) {
    return client;
  }

  @Override
  public Connection connect(URI server, NetworkSettings network, HttpClient http) {
    return new DefaultConnection(createHttpConnector(network, http)) {
      @Override
      protected void sendRequest(Session of, URL url, Consumer<HttpRequest.Builder> body)
          throws IOException {
        last = null;
        try {
          super.sendRequest(of, url, body);
        } catch (IOException e) {
          if (!RepeatableRequest.isConnectionLost(e)) {
            throw e;
          }
          // The lost connection was the session's only one, so the retry opens a new connection.
          // Retrying is safe: if the server has already processed the request, it rejects the
          // reused nonce (RFC 8555, section 6.5).
          super.sendRequest(of, url, body);
        }
        last = lastResponse;
      }

      @Override
      public Optional<Instant> getRetryAfter() {
        return Optional.empty(); // acme4j would throw on a Retry-After that it cannot parse
      }
    };
  }

  /// Whether the last response rejects the request itself, as opposed to reporting a temporary
  /// failure.
  boolean isRefused() {
    HttpResponse<?> response = last;
    return response != null
        && List.of(400, 401, 403, 404, 409, 410).contains(response.statusCode());
  }

  Duration pause() {
    HttpResponse<?> response = last;
    return response == null ? Duration.ZERO : WebService.retryAfter(response.headers());
  }

  @Nullable Instant date() {
    HttpResponse<?> response = last;
    return response == null
        ? null
        : WebService.date(response.headers().firstValue("Date").orElse(""));
  }

  @Override
  public void close() {
    client.shutdownNow();
  }
}
