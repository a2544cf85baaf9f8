package io.relais.plugins.kafka;

import io.relais.spi.Extension;
import io.relais.spi.Plugin;
import java.util.List;

/// Kafka as a sink, as a source, or as the storage for a cluster's log.
public final class KafkaPlugin implements Plugin {
  @Override
  public String name() {
    return "kafka";
  }

  @Override
  public List<Extension> extensions() {
    return List.of(
        new Extension("kafka", "Kafka", KafkaSinkSettings.class),
        new Extension("kafka", "Kafka", KafkaSourceSettings.class),
        new Extension("kafka", "Kafka", KafkaLogSettings.class));
  }
}
