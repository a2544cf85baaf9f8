package io.relais.admin.monitor;

import static java.util.Objects.requireNonNull;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.relais.api.Overview;
import io.relais.broker.Broker;
import io.relais.broker.webhook.Webhook;
import io.relais.connectors.Connector;
import io.relais.connectors.ConnectorStatus;
import io.relais.connectors.Connectors;
import io.relais.storage.KeptSession;
import io.relais.telemetry.RuleStatus;
import io.relais.telemetry.SinkStatus;
import io.relais.telemetry.Telemetry;
import io.relais.telemetry.Trouble;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Updates the alarms and metrics of telemetry and bridges every second. Rules, sinks, sources and
/// bridges come and go, and so do their metrics.
///
/// Owner: the thread of [MetricsSampler]. Limits: [#ALARMS_MAX] alarms, so that devices cannot
/// crowd out those of the node.
public final class TelemetryWatch implements MetricsSampler.Watcher {
  private static final int ALARMS_MAX = 400;

  /// @param kind `rule`, `sink`, `source` or `bridge`
  private record Key(String kind, String name, String metric) {}

  private record Shown(Meter meter, AtomicLong value) {}

  private final Telemetry telemetry;
  private final Connectors connectors;
  private final Supplier<List<Webhook>> webhooks;
  private final Alarms alarms;
  private final MeterRegistry registry;
  private final Map<Key, Shown> meters = new HashMap<>();
  private final Map<String, Trouble.Origin> origins = new HashMap<>();
  private final Set<Key> stale = new HashSet<>();
  private CompletableFuture<Map<String, KeptSession>> sessions =
      CompletableFuture.completedFuture(Map.of());

  public TelemetryWatch(
      Telemetry telemetry,
      Connectors connectors,
      Supplier<List<Webhook>> webhooks,
      Alarms alarms,
      MeterRegistry registry) {
    this.telemetry = telemetry;
    this.connectors = connectors;
    this.webhooks = webhooks;
    this.alarms = alarms;
    this.registry = registry;
  }

  @Override
  public void look(Overview now) {
    List<Trouble> troubles =
        Stream.of(failingWebhooks(), connectors.troubles(), telemetry.troubles())
            .flatMap(List::stream)
            .limit(ALARMS_MAX)
            .toList();
    origins.clear();
    for (Trouble one : troubles) {
      if (one.origin() != null) {
        origins.put(one.subject(), one.origin());
      }
    }
    for (Trouble.Kind kind : Trouble.Kind.values()) {
      AlarmName name = AlarmName.valueOf(kind.name());
      List<Trouble> some = troubles.stream().filter(one -> one.kind() == kind).toList();
      alarms.keepOnly(name, some.stream().map(Trouble::subject).toList());
      some.forEach(
          one ->
              alarms.see(
                  name, one.subject(), true, false, one.value(), one.threshold(), one::message));
    }
    stale.addAll(meters.keySet());
    telemetry.rules().forEach(this::measure);
    telemetry.sinks().stream()
        .filter(one -> one.isOnDuty() && !one.rules().isEmpty())
        .forEach(this::measure);
    connectors.all().stream().filter(ConnectorStatus::isOnDuty).forEach(this::measure);
    if (sessions.isDone()) {
      sessions = connectors.sessions(); // for the next look, because this thread must not wait
    }
    stale.forEach(key -> registry.remove(requireNonNull(meters.remove(key)).meter));
    stale.clear();
  }

  /// Of the alarms on values at the last look, by subject.
  Map<String, Trouble.Origin> origins() {
    return origins;
  }

  private List<Trouble> failingWebhooks() {
    List<Trouble> found = new ArrayList<>();
    for (Webhook one : webhooks.get()) {
      String problem = one.problem();
      if (problem != null) {
        found.add(new Trouble(Trouble.Kind.WEBHOOK_FAILING, one.settings().name(), 0, 0, problem));
      }
    }
    return found;
  }

  private void measure(RuleStatus rule) {
    Function<String, Key> key = metric -> new Key("rule", rule.rule().name(), metric);
    counter(
        key.apply("messages.received"), "Messages that a data rule has recorded", rule.received());
    counter(
        key.apply("messages.failed"), "Messages that a data rule could not read", rule.failed());
    gauge(
        key.apply("backlog.bytes"),
        "Size of the messages that wait for the sinks of a rule",
        rule.backlogBytes());
  }

  private void measure(SinkStatus sink) {
    Function<String, Key> key = metric -> new Key("sink", sink.name(), metric);
    counter(key.apply("points.written"), "Points that a sink has stored", sink.written());
    counter(
        key.apply("points.rejected"),
        "Points that a sink has rejected, or stored only in part",
        sink.rejected());
    counter(
        key.apply("messages.lost"),
        "Messages that a sink has missed because the backlog reached a limit",
        sink.lost());
    gauge(key.apply("backlog.messages"), "Messages that wait for a sink", sink.backlog());
  }

  private void measure(ConnectorStatus one) {
    String kind = one.id().kind().word();
    Function<String, Key> key = metric -> new Key(kind, one.id().name(), metric);
    gauge(key.apply("connected"), "1 if the " + kind + " is connected", one.connected() ? 1 : 0);
    counter(
        key.apply("messages.received"),
        "Messages that a " + kind + " has published here",
        one.received());
    counter(
        key.apply("messages.rejected"),
        "Messages that a " + kind + " could not pass on",
        one.rejected());
    if (one.id().kind() == Connector.Kind.BRIDGE) {
      counter(
          key.apply("messages.sent"),
          "Messages that a bridge has published at the other broker",
          one.sent());
      KeptSession session = sessions.getNow(Map.of()).get(Broker.BRIDGE_PREFIX + one.id().name());
      if (session != null) {
        gauge(
            key.apply("backlog.messages"),
            "Messages that wait for the other broker",
            session.queuedMessages());
      }
    }
  }

  private void counter(Key key, String description, long value) {
    set(
        key,
        value,
        (name, number) ->
            FunctionCounter.builder(name, number, AtomicLong::get)
                .description(description)
                .tags(key.kind, key.name)
                .register(registry));
  }

  private void gauge(Key key, String description, long value) {
    set(
        key,
        value,
        (name, number) ->
            Gauge.builder(name, number, AtomicLong::get)
                .description(description)
                .tags(key.kind, key.name)
                .register(registry));
  }

  private void set(Key key, long value, BiFunction<String, AtomicLong, Meter> register) {
    stale.remove(key);
    Shown shown =
        meters.computeIfAbsent(
            key,
            _ -> {
              var number = new AtomicLong(value);
              return new Shown(
                  register.apply("relais." + key.kind + "." + key.metric, number), number);
            });
    shown.value.set(value);
  }
}
