package io.relais.features.influxql;

import io.relais.api.Role;
import io.relais.rest.ForeignEndpoint;
import java.util.Map;

/// An endpoint with the headers and the error format of InfluxDB 1.
interface InfluxEndpoint extends ForeignEndpoint {
  Permission READ = new Permission(Role.VIEWER, "history:read");
  Permission WRITE = new Permission(Role.OPERATOR, "points:write");
  Permission DELETE = new Permission(Role.ADMINISTRATOR, "history:write");

  /// The InfluxDB release that the tests compare against.
  String VERSION = "1.6.7";

  /// Returns the version headers, without which clients reject the server.
  @Override
  default Map<String, String> headers() {
    return Map.of("X-Influxdb-Version", VERSION, "X-Influxdb-Build", "Relais");
  }

  @Override
  default Object error(String message) {
    return Map.of("error", message);
  }
}
