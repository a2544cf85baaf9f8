package io.relais.node.config;

import io.relais.spi.Key;
import io.relais.spi.SetBy;
import io.relais.spi.Violations;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Settings for an HTTP service that authenticates clients.
public record HttpConfiguration(
    @Key(
            "URL of the service: `https`, or `http` on this machine. Relais sends a POST request for"
                + " each login. [authentication.md](authentication.md#http-service) describes the request and"
                + " response.")
        String url,
    @Key(
            value =
                "How long Relais waits for a response before it refuses the client. 10 ms to 1 minute.",
            defaultValue = "5s")
        Duration timeout,
    @Key(
            value =
                "Allows `http` to another machine. Anyone on the network path can then read the passwords.",
            defaultValue = "false")
        boolean insecure,
    @Key(
            value = "PEM file with the CA certificates to trust, instead of the JDK's trust store.",
            mustExist = true,
            setBy = SetBy.FILE)
        @Nullable Path ca,
    @Key(value = "Headers to send with each request. They can contain secrets.", setBy = SetBy.FILE)
        List<WebhookHeaderConfiguration> headers) {

  public HttpConfiguration {
    headers = List.copyOf(headers);
    Violations violations = new Violations();
    String problem = WebAddress.problem(url, insecure);
    violations.require(problem == null, "url", String.valueOf(problem), "insecure");
    violations.range("timeout", timeout, Duration.ofMillis(10), Duration.ofMinutes(1));
    violations.throwIfAny();
  }

  public URI uri() {
    return URI.create(url);
  }
}
