package io.relais.systemtests.sinks;

import io.relais.protocol.PacketType;
import io.relais.protocol.ProtocolVersion;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Commands;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/// A recipe in `docs/sinks.md`, as the page shows it.
final class Recipe {
  private final String section;

  Recipe(String heading) throws IOException {
    section =
        Files.readString(Commands.inRepository("docs/sinks.md"))
            .split("\n### " + heading + "\n", 2)[1]
            .split("\n##", 2)[0];
  }

  /// Returns the statements of the SQL block for a product. Empty lines separate them.
  List<String> statements(String product) {
    return List.of(block("sql\n-- " + product).split("\n\n"));
  }

  private String block(String start) {
    return section.split("```" + start + "\n", 2)[1].split("```", 2)[0];
  }

  /// Starts a node with the recipe's configuration.
  ///
  /// @param sink the settings of the sink `warehouse`, each as `key=value`
  EmbeddedRelais start(Stream<String> sink) {
    return EmbeddedRelais.start(
        Stream.concat(
                settings("telemetry", new YAMLMapper().readTree(block("yaml")).path("telemetry")),
                Stream.concat(sink, Stream.of("batch-time=10ms"))
                    .map(setting -> "telemetry.sinks.warehouse." + setting))
            .toArray(String[]::new));
  }

  private static Stream<String> settings(String key, JsonNode value) {
    if (value.isArray()) {
      return IntStream.range(0, value.size())
          .boxed()
          .flatMap(i -> settings(key + "." + i, value.get(i)));
    }
    return value.isObject()
        ? value
            .propertyStream()
            .flatMap(member -> settings(key + "." + member.getKey(), member.getValue()))
        : Stream.of(key + "=" + value.asString());
  }

  static void publish(EmbeddedRelais relais, String topic, List<String> payloads) {
    MqttSocket publisher = relais.clients().connected(ProtocolVersion.MQTT_5);
    for (String payload : payloads) {
      publisher.sendPublish(topic, payload, 1, 1);
      publisher.expectAck(PacketType.PUBACK, 1);
    }
  }
}
