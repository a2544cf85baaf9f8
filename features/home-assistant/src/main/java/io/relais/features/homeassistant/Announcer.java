package io.relais.features.homeassistant;

import io.relais.api.Json;
import io.relais.runtime.Backoff;
import io.relais.runtime.Worker;
import io.relais.runtime.problem.ApiException;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/// Announces the broker's address to the Home Assistant Supervisor, which manages Home Assistant's
/// apps. Home Assistant gets the address from a discovery message, and apps such as Zigbee2MQTT get
/// it from the Supervisor's `mqtt` service.
///
/// Owner: the `relais-supervisor` thread.
final class Announcer implements Worker.Task {
  static final String HOME_ASSISTANT = "relais-homeassistant";
  static final String APPS = "relais-apps";

  private static final Logger LOG = LoggerFactory.getLogger(Announcer.class);
  private static final String SERVICE = "/services/mqtt";
  private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(1));

  interface Supervisor {
    /// Sends a request to the Supervisor's API.
    ///
    /// @return the JSON response, which has a `result` field and either `data` (on success) or
    ///   `message` (on failure)
    JsonNode call(String method, String path, @Nullable JsonNode body)
        throws IOException, InterruptedException;
  }

  interface Logins {
    /// Returns the broker's address, with the credentials of this user if the broker requires a
    /// login.
    JsonNode of(String username) throws IOException;
  }

  private final Supervisor supervisor;
  private final Logins logins;
  private int failures;
  private @Nullable String problem;

  Announcer(Supervisor supervisor, Logins logins) {
    this.supervisor = supervisor;
    this.logins = logins;
  }

  @Override
  public Duration step() throws InterruptedException {
    try {
      provide(logins.of(APPS));
      require(
          "POST",
          "/discovery",
          Json.MAPPER
              .createObjectNode()
              .put("service", "mqtt")
              .set("config", logins.of(HOME_ASSISTANT)));
      failures = 0;
      problem = null;
      return Worker.UNTIL_WOKEN;
    } catch (IOException | ApiException e) {
      if (!Objects.equals(problem, e.getMessage())) {
        LOG.warn(
            "Home Assistant and its apps cannot discover Relais automatically: {}", e.getMessage());
      }
      problem = e.getMessage();
      return BACKOFF.limit(++failures);
    }
  }

  /// Registers Relais as the provider of the Supervisor's `mqtt` service. Only one app can be the
  /// provider, and it stays registered until it is uninstalled. The Supervisor also refuses to
  /// overwrite an existing registration.
  private void provide(JsonNode login) throws IOException, InterruptedException {
    JsonNode registered = supervisor.call("GET", SERVICE, null).path("data");
    if (Stream.of("host", "port", "username", "password")
        .allMatch(field -> registered.path(field).equals(login.path(field)))) {
      return;
    }
    if (registered.path("host").equals(login.path("host"))) {
      require("DELETE", SERVICE, null);
    } else if (registered.has("host")) {
      throw new IOException(
          "%s already provides MQTT; uninstall that app"
              .formatted(registered.path("host").asString()));
    }
    require("POST", SERVICE, login);
  }

  private void require(String method, String path, @Nullable JsonNode body)
      throws IOException, InterruptedException {
    JsonNode response = supervisor.call(method, path, body);
    if (!response.path("result").asString("").equals("ok")) {
      // Omit the Supervisor's message, because it may contain the password.
      throw new IOException("the Supervisor refused %s %s; see its log".formatted(method, path));
    }
  }
}
