package io.relais.plugins.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.connectors.http.Endpoint;
import io.relais.connectors.http.Requests;
import io.relais.spi.Batch;
import io.relais.spi.Point;
import io.relais.spi.Sink;
import io.relais.telemetry.sink.PointJson;
import io.relais.telemetry.sink.Sieve;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.util.List;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.json.JsonMapper;

/// Posts points as JSON.
///
/// Owner: the thread of its follower.
final class HttpSink implements Sink {
  private final URI url;
  private final Requests requests;
  private final Sieve<Point> sieve = Sieve.ofPoints(Requests.BODY_BYTES);
  private boolean checked; // during this batch

  HttpSink(Endpoint endpoint) {
    url = endpoint.url();
    requests = new Requests(endpoint);
  }

  @Override
  public void write(Batch batch, Rejections rejections) throws IOException, InterruptedException {
    checked = false;
    Sieve.write(sieve, batch, part -> send(batch.measurement(), part), rejections);
  }

  private Sieve.Outcome send(String measurement, List<Point> points)
      throws IOException, InterruptedException {
    Sieve.Outcome outcome = post(measurement, points).outcome(requests::describe);
    if (outcome instanceof Sieve.Refused && !checked) {
      check(measurement);
      checked = true;
    }
    return outcome;
  }

  /// If a service refuses even an empty batch, the points are not at fault and must not be dropped.
  void check(String measurement) throws IOException, InterruptedException {
    Requests.Answer answer = post(measurement, List.of());
    if (!answer.isSuccess()) {
      throw new IOException("For a batch without points, " + requests.describe(answer));
    }
  }

  private Requests.Answer post(String measurement, List<Point> points)
      throws IOException, InterruptedException {
    var body = new StringWriter();
    try (JsonGenerator json = JsonMapper.shared().createGenerator(body)) {
      json.writeStartObject().writeStringProperty("measurement", measurement);
      json.writeArrayPropertyStart("points");
      for (Point point : points) {
        PointJson.write(point, json.writeStartObject());
        json.writeEndObject();
      }
      json.writeEndArray().writeEndObject();
    }
    return requests.post(url, "application/json", body.toString().getBytes(UTF_8));
  }

  @Override
  public void close() {
    requests.close();
  }
}
