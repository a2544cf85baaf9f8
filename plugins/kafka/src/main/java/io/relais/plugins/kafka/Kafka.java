package io.relais.plugins.kafka;

import io.relais.spi.Violations;
import io.relais.spi.toolkit.ConnectionKeys;
import io.relais.spi.toolkit.ServerAddress;
import io.relais.spi.toolkit.Toolkit;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Creates the clients of a Kafka cluster.
public record Kafka(ConnectionKeys access, KafkaKeys keys) {
  /// The SASL mechanism with which a client authenticates.
  public enum Sasl {
    PLAIN,
    SCRAM_SHA_256,
    SCRAM_SHA_512,
    OAUTHBEARER
  }

  /// Parses a `kafka://` or `kafkas://` URL with [Toolkit#address], and rejects a URL that has a
  /// path.
  static ServerAddress parse(String text) {
    ServerAddress url = Toolkit.get().address(text, "kafka", 9092, 9093);
    if (!url.path().isEmpty()) {
      throw new IllegalArgumentException("has a path; the topic is a separate setting");
    }
    return url;
  }

  ServerAddress url() {
    return parse(access.url());
  }

  int timeoutMillis() {
    return Math.toIntExact(access.timeout().toMillis());
  }

  KafkaProducer<byte[], byte[]> producer(Map<String, ?> more) throws IOException {
    return new KafkaProducer<>(
        properties(more), new ByteArraySerializer(), new ByteArraySerializer());
  }

  KafkaConsumer<byte[], byte[]> consumer(Map<String, ?> more) throws IOException {
    return new KafkaConsumer<>(
        properties(more), new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  Admin admin() throws IOException {
    return Admin.create(properties(Map.of()));
  }

  private Map<String, Object> properties(Map<String, ?> more) throws IOException {
    Map<String, Object> all = new HashMap<>();
    all.put("bootstrap.servers", url().hosts());
    all.put("request.timeout.ms", timeoutMillis());
    all.put("default.api.timeout.ms", timeoutMillis());
    all.put("enable.metrics.push", false);
    all.put("metric.reporters", "");
    String username = access.username();
    all.put(
        "security.protocol",
        (username == null ? "" : "SASL_") + (url().isTls() ? "SSL" : "PLAINTEXT"));
    if (username != null) {
      Sasl sasl = keys.sasl();
      Class<?> module =
          switch (sasl) {
            case PLAIN -> PlainLoginModule.class;
            case SCRAM_SHA_256, SCRAM_SHA_512 -> ScramLoginModule.class;
            case OAUTHBEARER -> OAuthBearerLoginModule.class;
          };
      if (sasl == Sasl.OAUTHBEARER) {
        all.put("sasl.login.callback.handler.class", TokenLogin.class);
        all.put(TokenLogin.SETTINGS, this);
      }
      all.put("sasl.mechanism", sasl.name().replace('_', '-'));
      all.put(
          "sasl.jaas.config",
          "%s required username=%s password=%s;"
              .formatted(module.getName(), quoted(username), quoted(access.secret().read())));
    }

    if (access.ca() != null) {
      all.put("ssl.truststore.type", "PEM");
      all.put("ssl.truststore.certificates", text(access.ca()));
    }
    if (access.certificate() != null && access.certificateKey() != null) {
      all.put("ssl.keystore.type", "PEM");
      all.put("ssl.keystore.certificate.chain", text(access.certificate()));
      all.put("ssl.keystore.key", text(access.certificateKey()));
    }
    Path file = keys.propertiesFile();
    if (file != null) {
      Map<String, String> given = read(file);
      if (given.containsKey("ssl.truststore.location")) {
        all.remove("ssl.truststore.certificates"); // Kafka refuses to have both
      }
      all.putAll(given);
    }
    all.putAll(more); // applied last, because Relais's guarantees depend on these properties
    return all;
  }

  private static String text(Path file) throws IOException {
    try {
      return Toolkit.get().text(Files.readAllBytes(file));
    } catch (IllegalArgumentException e) {
      throw new IOException(file + " " + e.getMessage(), e);
    }
  }

  private Map<String, String> read(Path file) throws IOException {
    var given = new Properties();
    try {
      given.load(new StringReader(text(file)));
    } catch (IOException | IllegalArgumentException e) {
      throw new IOException("Cannot read the properties in %s: %s".formatted(file, e), e);
    }
    Map<String, String> all = new HashMap<>();
    given.stringPropertyNames().forEach(name -> all.put(name, given.getProperty(name).strip()));
    all.keySet().removeAll(List.of("bootstrap.servers", "request.timeout.ms", "transactional.id"));
    if (url().isTls()
        && !all.getOrDefault("security.protocol", "SSL").toUpperCase(Locale.ROOT).endsWith("SSL")) {
      throw new IOException(
          "%s turns TLS off, but url requires it; remove security.protocol".formatted(file));
    }
    return all;
  }

  /// Closes a client with the interrupt flag cleared, because Kafka clients abort closing if their
  /// thread is interrupted.
  static void closeUninterrupted(Runnable close) {
    boolean interrupted = Thread.interrupted();
    try {
      close.run();
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /// Quotes and escapes a value for the JAAS configuration. Otherwise, the value could end its
  /// string early, and the rest could name a class to load.
  private static String quoted(String text) {
    return '"'
        + text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n").replace("\r", "\\r")
        + '"';
  }

  static void checkTopic(Violations violations, String topic) {
    violations.require(
        topic.matches("[\\w.-]{1,249}"),
        "topic",
        "is not a valid Kafka topic name; use letters, digits, '.', '_' and '-'");
  }
}
