package io.relais.features.influxql;

import io.relais.features.telemetry.TelemetryFeature;
import io.relais.node.FeatureFactory;
import io.relais.node.context.FeatureContext;
import io.relais.node.feature.Feature;
import io.relais.runtime.problem.ApiException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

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
            operations.addForeign("/ping", new FixedEndpoint(null));
            operations.addForeign("/write", new WriteEndpoint(telemetry.databases(), false));
            operations.addForeign("/api/v2/write", new WriteEndpoint(telemetry.databases(), true));
            operations.addForeign(
                "/api/v2/query",
                new FixedEndpoint("Flux is not supported; choose the query language InfluxQL"));
          });
      return new InfluxQlFeature();
    }
  }

  /// @param refusal the error message for every request, or null if every request succeeds with an
  ///   empty response
  private record FixedEndpoint(@Nullable String refusal) implements InfluxEndpoint {
    @Override
    public List<Permission> permissions() {
      return List.of();
    }

    @Override
    public void handle(Request request, OutputStream response) {
      if (refusal != null) {
        throw ApiException.forbidden(refusal);
      }
    }
  }

  private InfluxQlFeature() {}
}
