package io.relais.features.homeassistant;

import io.relais.api.Json;
import io.relais.runtime.WebService;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/// A client for the API of the Home Assistant Supervisor.
record SupervisorClient(AppKeys keys) implements Announcer.Supervisor {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int RESPONSE_BYTES_MAX = 1 << 20;

  @Override
  public JsonNode call(String method, String path, @Nullable JsonNode body)
      throws IOException, InterruptedException {
    var request =
        HttpRequest.newBuilder()
            .headers("Authorization", "Bearer " + keys.token(), "Content-Type", "application/json")
            .method(
                method,
                body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(body.toString()));
    HttpResponse<String> response;
    try {
      response =
          WebService.fetchJsonOnce(
              WebService.client(TIMEOUT, null).proxy(HttpClient.Builder.NO_PROXY),
              URI.create(keys.supervisor()).resolve(path),
              request,
              TIMEOUT,
              RESPONSE_BYTES_MAX);
    } catch (IOException e) {
      throw new IOException("cannot reach the Supervisor: " + e.getMessage(), e);
    }
    try {
      return Json.MAPPER.readTree(response.body());
    } catch (JacksonException e) {
      throw new IOException(
          "the Supervisor responded to %s %s with status %d"
              .formatted(method, path, response.statusCode()),
          e);
    }
  }
}
