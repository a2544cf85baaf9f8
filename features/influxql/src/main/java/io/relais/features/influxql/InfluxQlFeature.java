package io.relais.features.influxql;

import io.relais.broker.control.ApiException;
import io.relais.features.telemetry.TelemetryFeature;
import io.relais.node.Feature;
import io.relais.node.FeatureContext;
import io.relais.node.FeatureFactory;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Adds the endpoints of InfluxDB 1 to the admin port.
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
                    telemetry::flushedHistory, context.clock()::instant, context.memoryBytes()));
            operations.addForeign("/ping", new FixedEndpoint(null));
            operations.addForeign("/write", new FixedEndpoint(READ_ONLY));
            operations.addForeign("/api/v2/write", new FixedEndpoint(READ_ONLY));
            operations.addForeign(
                "/api/v2/query",
                new FixedEndpoint("Flux is not supported; choose the query language InfluxQL"));
          });
      return new InfluxQlFeature();
    }
  }

  private static final String READ_ONLY =
      "the InfluxDB API of Relais is read-only; publish the points with MQTT, or use 'relais ctl history import'";

  /// @param refusal null: every request succeeds with an empty response
  private record FixedEndpoint(@Nullable String refusal) implements InfluxEndpoint {
    @Override
    public @Nullable String scope() {
      return null;
    }

    @Override
    public void handle(Map<String, String> parameters, OutputStream response) {
      if (refusal != null) {
        throw ApiException.forbidden(refusal);
      }
    }
  }

  private InfluxQlFeature() {}
}
