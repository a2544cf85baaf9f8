package io.relais.admin.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.History;
import io.relais.api.Json;
import io.relais.rest.NodeAnswers;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// Tests how the charts of several nodes are merged into one.
class SumsTest {
  @Test
  void points_are_added_although_nodes_measure_at_different_moments() {
    var nodes = new TreeMap<String, History>();
    nodes.put("started-late", history("[[17400, 10], [22600, 20]]"));
    nodes.put("was-there", history("[[5000, 1], [10000, 2], [15000, 3], [21000, 4]]"));

    History sum = Sums.ofHistories(new NodeAnswers<>(nodes, new TreeMap<>(), null));

    assertThat(sum.series().getFirst().points())
        .hasToString("[[5000,1.0],[10000,2.0],[15000,13.0],[21000,24.0]]");
    assertThat(sum.series().getLast().points())
        .hasToString("[[5000,1.0],[10000,2.0],[15000,10.0],[21000,20.0]]");
  }

  private static History history(String points) {
    JsonNode json = Json.MAPPER.readTree(points);
    return new History(
        5,
        List.of(new History.Series("messagesSent", json), new History.Series("storeBytes", json)),
        null);
  }
}
