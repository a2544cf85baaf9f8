package io.relais.node.config;

import io.relais.runtime.settings.NewKey;
import io.relais.spi.Key;
import io.relais.spi.Violations;
import java.time.Duration;
import java.util.List;

/// Settings for exporting metrics with the OpenTelemetry protocol (OTLP).
public record OtlpConfiguration(
    @Key("URL for metrics, like `http://127.0.0.1:4318/v1/metrics`.") String url,
    @Key(value = "How often to send metrics, 1s to 1h.", defaultValue = "60s") Duration interval,
    @Key(
            value =
                "Headers to send with each request, like `Authorization: Bearer TOKEN`. At most 20.",
            secret = true)
        List<String> headers,
    @Key(
            value =
                "Request encoding. `auto` starts with Protobuf, and tries the other encoding after a failure.",
            defaultValue = "auto")
        @NewKey(4)
        Encoding encoding) {
  public enum Encoding {
    AUTO,
    PROTOBUF,
    JSON
  }

  private static final int HEADERS_MAX = 20;

  public OtlpConfiguration {
    headers = List.copyOf(headers);
    Violations violations = new Violations();
    String problem = WebAddress.problem(url, true);
    violations.require(problem == null, "url", String.valueOf(problem));
    violations.range("interval", interval, Duration.ofSeconds(1), Duration.ofHours(1));
    violations.require(
        headers.size() <= HEADERS_MAX,
        "headers",
        "has %d entries, more than %d".formatted(headers.size(), HEADERS_MAX));
    for (int i = 0; i < headers.size(); i++) {
      violations.require(
          headers.get(i).matches("[A-Za-z0-9!#$%&'*+.^_`|~-]+: ?[ -~]*"),
          "headers." + i,
          "is not a header; write it like 'Authorization: Bearer TOKEN'");
    }
    violations.throwIfAny();
  }
}
