package io.relais.node.builtin;

import io.relais.cluster.Store;
import io.relais.connectors.Destination;
import io.relais.node.context.FeatureContext;
import io.relais.node.feature.AlarmKind;
import io.relais.node.feature.Feature;
import io.relais.node.feature.Meters;
import io.relais.node.feature.Trouble;
import io.relais.storage.SetAsideList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// Reports the messages that sinks, bridges and webhooks have set aside, and serves the
/// [SetAsideEndpoints].
///
/// Owner: any thread.
public final class SetAsideFeature implements Feature {
  private static final AlarmKind ALARM = AlarmKind.warning("messages-set-aside");

  private final Store store;
  private final Map<String, Supplier<Collection<String>>> running;

  public SetAsideFeature(FeatureContext context) {
    running = context.registeredDestinations();
    store = context.broker().store();
    context.routes(
        new SetAsideEndpoints(context.broker(), this::isConfigured, context.api().audit())::addTo);
    context.alarms(List.of(ALARM), this::troubles);
    context.metrics(this::measure);
  }

  private boolean isConfigured(Destination destination) {
    return running.getOrDefault(destination.kind(), List::of).get().contains(destination.name());
  }

  private List<Trouble> troubles() {
    return store.leads() ? store.setAside().all().stream().map(this::trouble).toList() : List.of();
  }

  private Trouble trouble(SetAsideList list) {
    Destination destination = Destination.of(list.destination());
    String advice;
    if (!isConfigured(destination)) {
      advice = "Restore the %s to retry them, or discard them".formatted(destination.kind());
    } else if (destination.kind().equals(Destination.SINK)) {
      advice = "Relais retries them until they arrive, or you discard them";
    } else {
      advice = "Fix the cause and retry them, or discard them";
    }
    return new Trouble(
        ALARM,
        destination.toString(),
        (double) list.messages(),
        0,
        "%d %s set aside. %s; see 'relais ctl set-aside'. The last reason: %s"
            .formatted(
                list.messages(),
                list.messages() == 1 ? "message is" : "messages are",
                advice,
                list.reason()));
  }

  /// Reports zero for a configured destination without such messages, so that an alert can clear.
  private void measure(Meters meters) {
    running.forEach(
        (kind, names) -> names.get().forEach(name -> measure(new Destination(kind, name), meters)));
    store.setAside().all().stream()
        .map(list -> Destination.of(list.destination()))
        .filter(destination -> !isConfigured(destination))
        .forEach(destination -> measure(destination, meters));
  }

  private void measure(Destination destination, Meters meters) {
    SetAsideList list = store.setAside().get(destination.key());
    String[] tags = {"kind", destination.kind(), "name", destination.name()};
    meters.gauge(
        "set.aside.messages",
        "Messages that a sink, bridge or webhook has set aside",
        list.messages(),
        tags);
    meters.gauge("set.aside.bytes", "Size of the set-aside messages", list.bytes(), tags);
  }
}
