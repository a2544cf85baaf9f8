package io.relais.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.relais.api.Json;
import io.relais.embedded.Relais;
import io.relais.protocol.Packet;
import io.relais.protocol.ProtocolVersion;
import io.relais.testkit.BrokerUnderTest;
import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.ServerProcess;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import tools.jackson.databind.JsonNode;

class StarterTest {
  private final List<String> seen = new CopyOnWriteArrayList<>();

  private static Clients clientsOf(Relais broker) {
    return new Clients(
        new BrokerUnderTest.Elsewhere(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), broker.port())));
  }

  /// Runs a Spring application with the broker.
  ///
  /// @param bean the factory for a bean that is created after the broker and closed before the
  ///   broker
  private ConfigurableApplicationContext run(
      Function<Relais, AutoCloseable> bean, String... arguments) {
    var application = new SpringApplication(RelaisAutoConfiguration.class);
    application.addInitializers(
        (GenericApplicationContext context) -> {
          context.registerBean(
              AutoCloseable.class,
              () -> bean.apply(context.getBean(Relais.class)),
              definition -> definition.setDependsOn("relais"));
          context.registerBean(
              ApplicationRunner.class,
              () ->
                  _ ->
                      context
                          .getBean(Relais.class)
                          .subscribe("#", message -> seen.add(message.topic())));
        });
    return application.run(arguments);
  }

  @Test
  void the_error_for_a_port_in_use_suggests_the_property_for_another_port() {
    try (Relais first = Relais.builder().port(ServerProcess.freePort()).start()) {
      String port = "--relais.port=" + first.port();

      String message =
          String.valueOf(catchThrowable(() -> run(_ -> () -> {}, port).close()).getMessage());

      Matcher property = Pattern.compile("relais\\.settings\\.\\S+").matcher(message);
      assertThat(property.find()).as(message).isTrue();
      try (var context = run(_ -> () -> {}, port, "--" + property.group())) {
        assertThat(context.getBean(Relais.class).port()).isNotEqualTo(first.port());
      }
    }
  }

  @Test
  void clients_are_served_after_the_runners_and_disconnected_before_the_beans_close() {
    var device = new CompletableFuture<MqttSocket>();

    try (var context =
        run(
            broker -> {
              Clients clients = clientsOf(broker);
              device.complete(
                  clients
                      .open(ProtocolVersion.MQTT_3_1_1)
                      .sendConnect("device", options -> options)
                      .sendPublish("early", "", 1, 1));
              device.join().expectNothingFor(Duration.ofMillis(200));
              return () -> {
                seen.add("closed with " + broker.clients());
                clients.close();
              };
            })) {
      device.join().expect(Packet.Connack.class);
      device.join().expect(Packet.Puback.class);
      var meters = new SimpleMeterRegistry();
      context.getBean(MeterBinder.class).bindTo(meters);
      assertThat(meters.get("relais.messages.received").functionCounter().count()).isOne();
    }

    assertThat(seen).containsExactly("early", "closed with []");
  }

  @Test
  void with_open_early_a_bean_can_connect_and_the_health_follows_the_broker() {
    try (var context =
        run(
            broker -> {
              try (Clients clients = clientsOf(broker)) {
                return clients.connected(ProtocolVersion.MQTT_5);
              }
            },
            "--relais.open-early=true")) {
      Relais broker = context.getBean(Relais.class);
      HealthIndicator health = context.getBean(HealthIndicator.class);
      assertThat(health.health().getStatus()).hasToString("UP");

      broker.close();

      assertThat(health.health().getStatus()).hasToString("DOWN");
      assertThat(new Monitoring.OfBoot4().relaisHealthIndicator(List.of(broker)).health())
          .asString()
          .startsWith("DOWN");
    }
  }

  @Test
  void the_metadata_has_each_property() {
    JsonNode metadata =
        Json.MAPPER.readTree(
            Path.of("src/main/resources/META-INF/spring-configuration-metadata.json"));

    assertThat(metadata.get("properties").findValuesAsString("name"))
        .isEqualTo(
            Stream.of(RelaisProperties.class.getRecordComponents())
                .map(
                    component ->
                        "relais."
                            + component
                                .getName()
                                .replaceAll("[A-Z]", "-$0")
                                .toLowerCase(Locale.ROOT))
                .toList());
  }
}
