package io.relais.systemtests.telemetry;

import io.relais.api.Json;
import io.relais.runtime.FakeHttpServer;
import io.relais.runtime.FakeHttpServer.Request;
import io.relais.runtime.FakeHttpServer.Response;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import tools.jackson.databind.JsonNode;

/// An HTTP service that remembers what it has accepted.
public final class Service implements AutoCloseable {
  public final List<String> bodies = new CopyOnWriteArrayList<>();
  public volatile int status = 204;
  private final FakeHttpServer server = new FakeHttpServer().on("/", this::respond);

  private Response respond(Request request) {
    var response = new Response(status);
    if (response.status() == 204) {
      bodies.add(request.body());
    }
    return response;
  }

  public String url() {
    return server.url();
  }

  /// The numbers in the field `value` of all points.
  List<Integer> values() {
    return bodies.stream()
        .flatMap(body -> Json.MAPPER.readTree(body).findValues("value").stream())
        .map(JsonNode::asInt)
        .toList();
  }

  @Override
  public void close() {
    server.close();
  }
}
