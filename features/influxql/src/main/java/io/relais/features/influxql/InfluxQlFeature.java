package io.relais.features.influxql;

import io.relais.api.Json;
import io.relais.features.telemetry.TelemetryFeature;
import io.relais.features.telemetry.database.Databases;
import io.relais.node.FeatureFactory;
import io.relais.node.context.FeatureContext;
import io.relais.node.feature.Feature;
import io.relais.runtime.problem.ApiException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Adds the InfluxDB 1 endpoints to the admin port.
public final class InfluxQlFeature implements Feature {
  public static final class Factory implements FeatureFactory<InfluxQlFeature> {
    @Override
    public InfluxQlFeature start(FeatureContext context) throws IOException {
      TelemetryFeature telemetry = context.require(new TelemetryFeature.Factory());
      context.routes(
          operations -> {
            operations.addForeign(
                "/query",
                new QueryEndpoint(
                    telemetry.history(),
                    telemetry::flushHistory,
                    telemetry.databases(),
                    context.clock()::instant,
                    context.memoryBytes()));
            operations.addForeign("/ping", new PingEndpoint());
            operations.addForeign("/health", new HealthEndpoint(telemetry.databases()));
            operations.addForeign("/write", new WriteEndpoint(telemetry.databases(), false));
            operations.addForeign("/api/v2/write", new WriteEndpoint(telemetry.databases(), true));
            operations.addForeign("/api/v2/query", new FluxEndpoint());
          });
      return new InfluxQlFeature();
    }
  }

  private interface OpenEndpoint extends InfluxEndpoint {
    @Override
    default List<Permission> permissions() {
      return List.of();
    }
  }

  /// Responds with the status 204, or with 200 if `verbose` is set. Tasmota needs the latter.
  private record PingEndpoint() implements OpenEndpoint {
    @Override
    public void handle(Request request, OutputStream response) {
      if (!request.parameters().getOrDefault("verbose", "").matches("|0|false")) {
        Json.MAPPER.writeValue(response, Map.of("version", VERSION));
      }
    }
  }

  /// The `/health` of InfluxDB 1.8, which clients of InfluxDB 2 request before they write.
  private record HealthEndpoint(Databases databases) implements OpenEndpoint {
    @Override
    public void handle(Request request, OutputStream response) {
      String problem = databases.writeProblem();
      if (problem != null) {
        throw ApiException.unavailable(problem);
      }
      Json.MAPPER.writeValue(response, health("pass", "ready for queries and writes"));
    }

    @Override
    public Object error(String message) {
      return health("fail", message);
    }

    private static Object health(String status, String message) {
      return new TreeMap<>(
          Map.of(
              "name", "influxdb",
              "status", status,
              "message", message,
              "checks", List.of(),
              "version", VERSION));
    }
  }

  private record FluxEndpoint() implements OpenEndpoint {
    @Override
    public void handle(Request request, OutputStream response) {
      throw ApiException.forbidden("Flux is not supported; choose the query language InfluxQL");
    }
  }

  private InfluxQlFeature() {}
}
