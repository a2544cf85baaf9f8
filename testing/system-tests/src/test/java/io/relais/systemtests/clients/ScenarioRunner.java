package io.relais.systemtests.clients;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static java.util.Objects.requireNonNull;

import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// Runs each scenario at most once, on shared brokers. A broker starts when it is first needed.
///
/// Owner: the test's thread.
final class ScenarioRunner {
  private static final int THREADS = 8;

  private final Path directory;
  private final Map<String, Broker> brokers = new HashMap<>();
  private final Map<Scenario, List<Result>> results = new EnumMap<>(Scenario.class);
  private final ClusterEvents cluster = new ClusterEvents();

  ScenarioRunner(Path directory) {
    this.directory = directory;
  }

  List<Result> results(Scenario scenario) {
    return results.computeIfAbsent(scenario, this::run);
  }

  private List<Result> run(Scenario scenario) {
    return switch (scenario) {
      case MANY_RETAINED -> compare(scenario, relais(), MessageFlows::manyRetained);
      case CHANGING_RETAINED -> compare(scenario, relais(), MessageFlows::changingRetained);
      case QOS_ORDER -> compare(scenario, relais(), MessageFlows::qos0AfterQos1);
      case BURST -> compare(scenario, relais(), MessageFlows::burst);
      case OFFLINE_BACKLOG -> compare(scenario, relais(), MessageFlows::offlineBacklog);
      case LATE_ACKNOWLEDGEMENTS ->
          compare(scenario, relaisWithInFlightLimit(), MessageFlows::lateAcknowledgements);
      case LATE_ACKNOWLEDGEMENTS_IN_GROUP ->
          compare(scenario, relaisWithInFlightLimit(), MessageFlows::lateAcknowledgementsInGroup);
      case SHARED_SUBSCRIPTION -> compare(scenario, relais(), MessageFlows::sharedSubscription);
      case RESTART -> compareRestart();
      case DRAIN -> relaisOnly(scenario, cluster.drain(scenario.setups()));
      case REBALANCE -> relaisOnly(scenario, cluster.rebalance(scenario.setups()));
      case FAIL_OVER -> relaisOnly(scenario, cluster.failOver(scenario.setups()));
    };
  }

  private List<Result> compare(
      Scenario scenario, Broker relais, Function<MessageFlows, Observation> flow) {
    Broker mosquitto = mosquitto();
    Function<Setup, Result> withBoth =
        setup ->
            new Result(
                scenario,
                setup,
                setup.toString(),
                MessageFlows.observe(relais, setup, flow),
                MessageFlows.observe(mosquitto, setup, flow));
    return List.copyOf(Parallel.map(scenario.setups(), THREADS, withBoth).values());
  }

  private List<Result> compareRestart() {
    Broker relais = relais();
    Broker mosquitto = mosquitto();
    var observations = Parallel.map(List.of(relais, mosquitto), 2, ScenarioRunner::observeRestart);
    Map<Setup, Observation> withRelais = requireNonNull(observations.get(relais));
    Map<Setup, Observation> withMosquitto = requireNonNull(observations.get(mosquitto));
    return Scenario.RESTART.setups().stream()
        .map(
            setup ->
                new Result(
                    Scenario.RESTART,
                    setup,
                    setup.toString(),
                    requireNonNull(withRelais.get(setup)),
                    withMosquitto.get(setup)))
        .toList();
  }

  private static Map<Setup, Observation> observeRestart(Broker broker) {
    List<ConnectOptions> members = Scenario.RESTART.setups().stream().map(broker::options).toList();
    try (var rawClients = new Clients(broker);
        var fleet = new Fleet(members, () -> connectPublisher(rawClients))) {
      fleet.connect();
      broker.restart();
      fleet.requireReconnect();
      Map<Setup, Observation> observations = new HashMap<>();
      fleet.observeRecovery().forEach((member, seen) -> observations.put(member.setup(), seen));
      return observations;
    }
  }

  private static MqttSocket connectPublisher(Clients rawClients) {
    MqttSocket publisher = rawClients.open(MQTT_5).timeout(ClientEvents.STALL_TIMEOUT);
    publisher.connect(ConnectOptions.uniqueName());
    return publisher;
  }

  private static List<Result> relaisOnly(
      Scenario scenario, Map<ConnectOptions, Observation> observations) {
    List<Result> list = new ArrayList<>();
    observations.forEach(
        (member, seen) -> {
          String client = member.setup() + (member.ports().size() > 1 ? ", list of servers" : "");
          list.add(new Result(scenario, member.setup(), client, seen, null));
        });
    return list;
  }

  private Broker mosquitto() {
    return brokers.computeIfAbsent("mosquitto", name -> Broker.mosquitto(directory.resolve(name)));
  }

  private Broker relais() {
    return brokers.computeIfAbsent("relais", name -> Broker.relais(directory.resolve(name)));
  }

  /// Returns a separate Relais broker with a fixed `limits.max-inflight`. The other scenarios
  /// cannot share this broker, because the setting stops Relais from adapting the in-flight limit
  /// to each client.
  private Broker relaisWithInFlightLimit() {
    String limit = "limits.max-inflight=" + MessageFlows.IN_FLIGHT_LIMIT;
    return brokers.computeIfAbsent(
        "relais-max-inflight", name -> Broker.relais(directory.resolve(name), limit));
  }

  void stop() throws Exception {
    brokers.values().forEach(Broker::close);
    cluster.stop();
  }
}
