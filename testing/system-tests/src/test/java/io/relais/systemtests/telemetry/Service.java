package io.relais.systemtests.telemetry;

import io.relais.api.Json;
import io.relais.runtime.FakeHttpServer;
import io.relais.runtime.FakeHttpServer.Request;
import io.relais.runtime.FakeHttpServer.Response;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import tools.jackson.databind.JsonNode;

/// A fake HTTP service that records the request bodies that it accepts.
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

  /// Returns the numbers in the `value` field of all received points.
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
