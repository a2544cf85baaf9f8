package io.relais.features.signon;

import io.relais.formats.tls.ClientTls;
import io.relais.node.config.OidcConfiguration;
import io.relais.runtime.WebService;
import io.relais.runtime.problem.ApiException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.time.Duration;
import javax.net.ssl.SSLException;

/// Sends the HTTP requests of an [OidcProvider].
///
/// Owner: any thread that may block. Limits: [#TIMEOUT] and [#RESPONSE_BYTES_MAX] per response.
final class HttpTransport implements Transport, AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int RESPONSE_BYTES_MAX = 1 << 20;

  private final HttpClient.Builder newClient;
  private final HttpClient client;

  HttpTransport(OidcConfiguration settings) throws IOException {
    newClient = WebService.client(TIMEOUT, new ClientTls(settings.ca(), null, null).context());
    client = newClient.build();
  }

  @Override
  public Transport.Response send(Transport.Request request) throws InterruptedException {
    HttpRequest.Builder http = HttpRequest.newBuilder();
    if (request.authorization() != null) {
      http.header("Authorization", request.authorization());
    }
    if (request.form() != null) {
      http.header("Content-Type", "application/x-www-form-urlencoded")
          .POST(BodyPublishers.ofString(request.form()));
    }
    try {
      URI url = URI.create(request.url());
      // Send a POST only once: it redeems an authorization code or a refresh token, which may be
      // single-use.
      HttpResponse<String> response =
          request.form() == null
              ? WebService.fetchJson(client, url, http, TIMEOUT, RESPONSE_BYTES_MAX)
              : WebService.fetchJsonOnce(newClient, url, http, TIMEOUT, RESPONSE_BYTES_MAX);
      return new Transport.Response(
          response.statusCode(),
          response.body(),
          response.headers().firstValue("Location").orElse(""));
    } catch (IOException e) {
      String advice =
          e.getCause() instanceof SSLException
              ? "; for a private CA, set admin.oidc.ca"
              : "; if this node reaches it at a different address, set admin.oidc.internal-url";
      throw ApiException.unavailable(
          "Cannot reach the provider at %s: %s%s"
              .formatted(WebService.shown(request.url()), e.getMessage(), advice));
    }
  }

  @Override
  public void close() {
    client.shutdownNow();
  }
}
