package io.relais.features.discovery;

import static java.util.Objects.requireNonNull;

import io.relais.api.DiscoveredDevice;
import io.relais.api.DiscoveryProblems;
import io.relais.api.RuleDefinition;
import io.relais.broker.Administration;
import io.relais.broker.control.ApiException;
import io.relais.broker.control.BrokerAnswers;
import io.relais.broker.control.DocumentCollection;
import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.StreamState;
import io.relais.telemetry.rule.NamedFilter;
import io.relais.telemetry.rule.Rule;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// What operators see of [Discovery], and can do with it.
///
/// Owner: any thread that may wait.
final class DiscoveredDevices {
  private static final long CURRENT_MILLIS = TimeUnit.HOURS.toMillis(1);
  private static final int INVALID_MAX = 1_000;

  private final Administration broker;
  private final Discovery discovery;
  private final Supplier<List<Rule>> dataRules;
  private final DeviceStates states;
  private final DocumentCollection<String> owners;

  DiscoveredDevices(
      Administration broker,
      Discovery discovery,
      Supplier<List<Rule>> dataRules,
      DeviceStates states) {
    this.broker = broker;
    this.discovery = discovery;
    this.dataRules = dataRules;
    this.states = states;
    owners = new DocumentCollection<>(broker, "discovery-rules", String.class);
  }

  /// In the order of their names. Each is described when it is asked for.
  NavigableMap<String, Supplier<DiscoveredDevice>> all(
      Predicate<String> holdsText, boolean withValues) {
    DeviceRules rules = rules();
    NavigableMap<String, Supplier<DiscoveredDevice>> all = new TreeMap<>();
    for (Announced one : discovery.inventory().devices().values()) {
      if (holdsText.test(one.name() + " " + one.model())) {
        all.put(
            one.name().toLowerCase(Locale.ROOT) + "\n" + one.id(),
            () -> states.describe(one, rules, withValues));
      }
    }
    return all;
  }

  DiscoveredDevice get(String id, boolean withValues) {
    return states.describe(announced(id), rules(), withValues);
  }

  private DeviceRules rules() {
    return new DeviceRules(dataRules.get(), owners.all());
  }

  private Announced announced(String id) {
    Announced device = discovery.inventory().devices().get(id);
    if (device == null) {
      throw ApiException.notFound("There is no discovered device '" + id + "'");
    }
    return device;
  }

  DiscoveryProblems problems() {
    return new DiscoveryProblems(
        discovery.inventory().invalid().entrySet().stream()
            .limit(INVALID_MAX)
            .map(one -> new DiscoveryProblems.Invalid(one.getKey(), one.getValue()))
            .toList(),
        discovery.isAtLimit());
  }

  /// Deletes its discovery messages, and for Homie all that it has retained.
  void remove(String id) {
    Announced device = announced(id);
    Set<String> topics = new HashSet<>(device.configs());
    device.configs().stream()
        .filter(Homie.ROOT.asMatchPredicate())
        .filter(root -> !root.equals(Homie.PREFIX + "5/$homie"))
        .forEach(
            root ->
                discovery.eachRetained(
                    root.substring(0, root.lastIndexOf('/')) + "/#",
                    (topic, _) -> topics.add(topic)));
    remove(topics);
  }

  private void remove(Set<String> topics) {
    var _ =
        BrokerAnswers.await(
            CompletableFuture.allOf(
                    topics.stream().map(discovery::remove).toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> true));
    discovery.refresh();
  }

  void removeInvalid(String topic) {
    if (!discovery.inventory().invalid().containsKey(topic)) {
      throw ApiException.notFound("There is no invalid discovery message on '" + topic + "'");
    }
    remove(Set.of(topic));
  }

  /// Adds the rules that are missing. A detached one gets the new filter instead, and so keeps its
  /// history and alarms.
  ///
  /// @param adding puts a rule into the configuration
  /// @param moving gives a rule another filter there
  synchronized void keepHistory(
      String id, BiConsumer<String, RuleDefinition> adding, BiConsumer<Rule, String> moving) {
    Announced device = announced(id);
    Set<String> names = dataRules.get().stream().map(Rule::name).collect(Collectors.toSet());
    owners.dropAll(owners.ids().stream().filter(name -> !names.contains(name)).toList());
    rules()
        .missing(device)
        .forEach(
            (name, rule) -> {
              List<String> paths =
                  requireNonNull(rule.fields()).stream().map(RuleDefinition.Field::from).toList();
              Rule earlier =
                  rules().detached(device).stream()
                      .filter(
                          one ->
                              one.fields().stream().anyMatch(field -> paths.contains(field.from())))
                      .findFirst()
                      .orElse(null);
              if (earlier == null) {
                adding.accept(name, rule);
                owners.put(name, id);
              } else {
                moving.accept(earlier, rule.filter());
              }
              recordCurrent(
                  device, earlier == null ? name : earlier.name(), new NamedFilter(rule.filter()));
            });
  }

  /// A rule begins with the recent values, because many sensors seldom send.
  private void recordCurrent(Announced device, String rule, NamedFilter filter) {
    StreamState stream = broker.store().streams().get(rule);
    long now = broker.store().logTimeMillis();
    var values = new CurrentValues(discovery.messages, now);
    Set<String> done = new HashSet<>();
    for (Entity entity : device.entities()) {
      String topic = entity.source().topic();
      byte[] payload = values.payload(entity, now - CURRENT_MILLIS);
      if (stream != null
          && payload != null
          && entity.isRecordable()
          && filter.matches(topic)
          && done.add(topic)) {
        var _ =
            BrokerAnswers.await(
                broker.submit(
                    new Command.AddToStream(stream.id(), Message.of(topic, payload, 1, false))));
      }
    }
  }
}
