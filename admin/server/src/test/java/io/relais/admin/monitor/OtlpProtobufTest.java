package io.relais.admin.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Json;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class OtlpProtobufTest {
  /// The expected bytes were produced from this request by opentelemetry-proto for Python.
  @Test
  void the_encoding_matches_the_reference_implementation() {
    String request =
        """
        {"resourceMetrics": [{"resource": {"attributes": [{"key": "k", "value": {"stringValue": "é"}}]}, "scopeMetrics": [{
          "scope": {"name": "io.relais", "version": "1"}, "metrics": [
            {"name": "g", "description": "A gauge", "gauge": {"dataPoints": [{"timeUnixNano": "1800000000000000000", "asDouble": 0.0}]}},
            {"name": "s", "sum": {"dataPoints": [{"startTimeUnixNano": "1", "timeUnixNano": "2", "asDouble": 1.5,
              "attributes": [{"key": "k", "value": {"stringValue": "é"}}]}], "aggregationTemporality": 2, "isMonotonic": true}}]}]}]}
        """;
    assertThat(HexFormat.of().formatHex(OtlpProtobuf.encode(Json.MAPPER.readTree(request))))
        .isEqualTo(
            "0a760a0b0a090a016b12040a02c3a912670a0e0a09696f2e72656c61697312013112220a01671207412067617567652a140a12190000b49376e2fa1821000000000000000012310a01733a2c0a2611010000000000000019020000000000000021000000000000f83f3a090a016b12040a02c3a910021801");
  }
}
