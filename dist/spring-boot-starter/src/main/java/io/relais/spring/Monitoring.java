package io.relais.spring;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.relais.embedded.Relais;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;

/// Registers the broker's health indicator and metrics, if the application has Actuator or
/// Micrometer.
final class Monitoring {
  private Monitoring() {}

  private static String status(List<Relais> brokers) {
    return brokers.stream().allMatch(Relais::isReady)
        ? "UP"
        : brokers.stream().allMatch(Relais::isRunning) ? "OUT_OF_SERVICE" : "DOWN";
  }

  @ConditionalOnClass(name = "org.springframework.boot.actuate.health.HealthIndicator")
  @ConditionalOnProperty(name = "management.health.relais.enabled", matchIfMissing = true)
  static final class OfBoot3 {
    @Bean
    @ConditionalOnMissingBean(name = "relaisHealthIndicator")
    org.springframework.boot.actuate.health.HealthIndicator relaisHealthIndicator(
        List<Relais> brokers) {
      return () -> org.springframework.boot.actuate.health.Health.status(status(brokers)).build();
    }
  }

  @ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
  @ConditionalOnProperty(name = "management.health.relais.enabled", matchIfMissing = true)
  static final class OfBoot4 {
    @Bean
    @ConditionalOnMissingBean(name = "relaisHealthIndicator")
    org.springframework.boot.health.contributor.HealthIndicator relaisHealthIndicator(
        List<Relais> brokers) {
      return () ->
          org.springframework.boot.health.contributor.Health.status(status(brokers)).build();
    }
  }

  @ConditionalOnClass(name = "io.micrometer.core.instrument.MeterRegistry")
  static final class OfMicrometer {
    /// Registers the broker's metrics with Micrometer. The broker is looked up lazily to avoid a
    /// dependency cycle: the broker needs the interceptor beans, and an interceptor bean may need
    /// the meter registry.
    @Bean
    MeterBinder relaisMeters(ObjectProvider<Relais> brokers) {
      Map<String, ToLongFunction<Relais.Figures>> gauges =
          Map.of(
              "clients",
              Relais.Figures::clients,
              "sessions",
              Relais.Figures::sessions,
              "messages.queued",
              Relais.Figures::queuedMessages,
              "messages.retained",
              Relais.Figures::retainedMessages);
      Map<String, ToLongFunction<Relais.Figures>> counters =
          Map.of(
              "messages.received",
              Relais.Figures::receivedMessages,
              "messages.sent",
              Relais.Figures::sentMessages,
              "messages.dropped",
              Relais.Figures::droppedMessages);
      return registry -> {
        gauges.forEach(
            (name, figure) ->
                Gauge.builder("relais." + name, brokers, all -> sum(all, figure))
                    .register(registry));
        counters.forEach(
            (name, figure) ->
                FunctionCounter.builder("relais." + name, brokers, all -> sum(all, figure))
                    .register(registry));
      };
    }

    private static double sum(
        ObjectProvider<Relais> brokers, ToLongFunction<Relais.Figures> figure) {
      return (double) brokers.stream().map(Relais::figures).mapToLong(figure).sum();
    }
  }
}
