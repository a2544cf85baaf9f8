package io.relais.plugins.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.spi.Batch;
import io.relais.spi.Point;
import io.relais.spi.Sink;
import io.relais.spi.toolkit.Bisector;
import io.relais.spi.toolkit.Endpoint;
import io.relais.spi.toolkit.HttpSender;
import io.relais.spi.toolkit.Toolkit;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.util.List;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.json.JsonMapper;

/// Posts points as JSON.
///
/// Owner: its follower's thread.
final class HttpSink implements Sink {
  private final URI url;
  private final HttpSender requests;
  private final Bisector<Point> bisector = Bisector.ofPoints(HttpSender.BODY_BYTES);
  private boolean checked; // whether `check` has already succeeded during this batch

  HttpSink(Endpoint endpoint) {
    url = endpoint.url();
    requests = Toolkit.get().http(endpoint);
  }

  @Override
  public void write(Batch batch, Rejections rejections) throws IOException, InterruptedException {
    checked = false;
    Bisector.writePoints(bisector, batch, part -> send(batch.measurement(), part), rejections);
  }

  private Bisector.Outcome send(String measurement, List<Point> points)
      throws IOException, InterruptedException {
    Bisector.Outcome outcome = post(measurement, points).outcome(requests::describe);
    if (outcome instanceof Bisector.Refused && !checked) {
      check(measurement);
      checked = true;
    }
    return outcome;
  }

  /// Posts an empty batch, and throws if that fails. If the service refuses even an empty batch,
  /// the points are not at fault and must not be dropped.
  void check(String measurement) throws IOException, InterruptedException {
    HttpSender.Response response = post(measurement, List.of());
    if (!response.isSuccess()) {
      throw response.failure("For an empty batch, " + requests.describe(response));
    }
  }

  private HttpSender.Response post(String measurement, List<Point> points)
      throws IOException, InterruptedException {
    var body = new StringWriter();
    try (JsonGenerator json = JsonMapper.shared().createGenerator(body)) {
      json.writeStartObject().writeStringProperty("measurement", measurement);
      json.writeName("points").writeRawValue(Toolkit.get().json(points)).writeEndObject();
    }
    return requests.post(url, "application/json", body.toString().getBytes(UTF_8));
  }

  @Override
  public void close() {
    requests.close();
  }
}
