package io.relais.features.webhooks;

import io.relais.connectors.http.Requests;
import io.relais.runtime.WebService;
import io.relais.spi.toolkit.Bisector;
import io.relais.spi.toolkit.Endpoint;
import io.relais.spi.toolkit.Secret;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeoutException;

/// Posts events to a webhook's HTTP service.
///
/// Owner: one thread.
final class WebhookClient implements AutoCloseable {
  private final WebhookSettings settings;
  private final Requests requests;

  WebhookClient(WebhookSettings settings) {
    this.settings = settings;
    List<Endpoint.Header> headers =
        settings.headers().stream()
            .<Endpoint.Header>map(
                header -> new Endpoint.Plain(header.name(), "", new Secret(header.value(), null)))
            .toList();
    requests =
        new Requests(new Endpoint(settings.url(), headers, settings.ca(), settings.timeout()));
  }

  /// Posts the events as a JSON array. Error messages never quote the response, because it can come
  /// from a machine that the person who reads the error must not access (see [WebService]).
  Bisector.Outcome post(List<Occurrence> events) throws IOException, InterruptedException {
    var body = new ByteArrayOutputStream();
    body.write('[');
    for (Occurrence event : events) {
      if (body.size() > 1) {
        body.write(',');
      }
      body.writeBytes(event.json());
    }
    body.write(']');
    Requests.Answer answer;
    try {
      answer = requests.post(settings.url(), "application/json", body.toByteArray());
    } catch (IOException e) {
      throw new IOException(
          e.getCause() instanceof TimeoutException
              ? "it did not respond within " + settings.timeout().toMillis() + " ms"
              : e.getCause() == null ? e.getMessage() : WebService.problem(e.getCause()),
          e);
    }
    return answer.outcome(response -> "it responded with status " + response.status());
  }

  @Override
  public void close() {
    requests.close();
  }
}
