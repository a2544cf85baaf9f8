package io.relais.spring;

import io.relais.embedded.Relais;
import io.relais.embedded.RelaisBuilder;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;

/// Lets MQTT clients connect once the Spring application is ready, and disconnects them before any
/// of the application's beans stops. The broker therefore acknowledges no message while the
/// application is not listening.
///
/// Owner: the thread that publishes the application context's events. The timer thread also admits
/// the clients if the application's runners take too long.
final class ClientAdmission implements ApplicationListener<ApplicationEvent>, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClientAdmission.class);

  /// How long MQTT clients are kept waiting while Spring executes the application's
  /// `ApplicationRunner` and `CommandLineRunner` beans. The wait is limited because a runner may
  /// never return, or may itself wait for a client.
  private static final long RUNNERS_SECONDS = 10;

  private static final long WARNING_SECONDS = 20;
  private static final Duration LISTENERS = Duration.ofSeconds(10);

  private final ApplicationContext context;
  private final ScheduledExecutorService timer =
      new ScheduledThreadPoolExecutor(
          1,
          Thread.ofPlatform().daemon().name("relais-admission").factory(),
          new ThreadPoolExecutor.DiscardPolicy());
  private volatile @Nullable Relais held;

  ClientAdmission(ApplicationContext context) {
    this.context = context;
  }

  Relais start(RelaisBuilder builder) {
    Relais broker = builder.holdClients().start();
    held = broker;
    timer.schedule(
        () ->
            LOG.warn(
                "MQTT clients are still waiting for the application to start. If a bean connects to this"
                    + " broker during startup, set relais.open-early=true"),
        WARNING_SECONDS,
        TimeUnit.SECONDS);
    return broker;
  }

  @Override
  public void onApplicationEvent(ApplicationEvent event) {
    Relais broker = held;
    if (broker == null || event.getSource() != context) {
      return;
    }
    if (event instanceof ContextRefreshedEvent
        && context.containsLocalBean("springApplicationArguments")) {
      timer.schedule(() -> admit(broker), RUNNERS_SECONDS, TimeUnit.SECONDS);
    } else if (event instanceof ContextRefreshedEvent) {
      admit(broker);
    } else if (event instanceof AvailabilityChangeEvent<?> change
        && change.getState()
            == ReadinessState.ACCEPTING_TRAFFIC) { // fires after ApplicationReadyEvent is handled
      admit(broker);
    } else if (event instanceof ContextClosedEvent && broker.isRunning()) {
      broker.closeClients();
      if (!broker.awaitListeners(LISTENERS)) {
        LOG.warn("The application is stopping before its listeners have handled all MQTT messages");
      }
    }
  }

  private void admit(Relais broker) {
    broker.admitClients();
    close();
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
