package io.relais.admin.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReportedMetersTest {
  @Test
  void metrics_are_added_updated_and_removed_to_match_the_reports() {
    var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    Map<String, Integer> written = new HashMap<>(Map.of("a", 1, "b", 2));
    var reported =
        new ReportedMeters(
            registry,
            meters ->
                written.forEach(
                    (sink, points) -> meters.of("sink", sink).counter("points", "Points", points)));
    reported.refresh();
    written.remove("a");
    written.put("b", 3);

    reported.refresh();

    assertThat(registry.scrape().lines())
        .filteredOn(line -> !line.startsWith("#"))
        .containsExactly("relais_sink_points_total{sink=\"b\"} 3.0");
  }
}
