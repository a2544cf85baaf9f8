package io.relais.admin.monitor;

import io.relais.node.config.OtlpConfiguration;
import io.relais.runtime.WebService;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// The settings for sending metrics to an OpenTelemetry collector.
///
/// @param headers the HTTP headers to add to each request
public record OtlpSettings(
    URI url, Duration interval, Map<String, String> headers, OtlpConfiguration.Encoding encoding) {
  public OtlpSettings {
    headers = Map.copyOf(headers);
  }

  @Override
  public String toString() {
    // omits the headers, which may contain a token
    return "OtlpSettings[" + WebService.shown(url) + "]";
  }

  public static OtlpSettings of(OtlpConfiguration otlp) {

    Map<String, String> headers = new HashMap<>();
    for (String header : otlp.headers()) {
      int colon = header.indexOf(':');
      headers.put(header.substring(0, colon), header.substring(colon + 1).strip());
    }
    return new OtlpSettings(URI.create(otlp.url()), otlp.interval(), headers, otlp.encoding());
  }
}
