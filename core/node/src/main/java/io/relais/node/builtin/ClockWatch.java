package io.relais.node.builtin;

import io.relais.broker.administration.Administration;
import io.relais.broker.control.Bans;
import io.relais.broker.control.BrokerAnswers;
import io.relais.cluster.time.CalendarTime;
import io.relais.node.context.FeatureContext;
import io.relais.node.feature.Feature;
import io.relais.runtime.Worker;
import io.relais.storage.Command;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks every second whether the system clock was set forward or back. If so, it adjusts the
/// bans, and saves the new offset between the system clock and the store's clock (see
/// [CalendarTime]).
///
/// Owner: the `relais-clock` thread.
public final class ClockWatch implements Feature {
  private static final Logger LOG = LoggerFactory.getLogger(ClockWatch.class);
  private static final Duration PERIOD = Duration.ofSeconds(1);

  private final Administration broker;
  private final CalendarTime calendar;
  private final Bans bans;
  private final Worker worker = Worker.platform("clock", this::check);

  public ClockWatch(FeatureContext context, Bans bans) {
    broker = context.broker();
    calendar = broker.store().calendar();
    this.bans = bans;
    worker.start();
  }

  private Duration check() {
    Duration step = calendar.update();
    if (!step.isZero()) {
      bans.onClockStep();
      LOG.info(
          "The system clock has moved {} by {} s",
          step.isNegative() ? "back" : "forward",
          step.abs().plusMillis(500).toSeconds());
    }
    Command save = calendar.unsaved();
    if (save != null && broker.store().hasQuorum()) {
      BrokerAnswers.found(broker.submit(save));
    }
    return PERIOD;
  }

  @Override
  public void close() {
    worker.close();
  }
}
