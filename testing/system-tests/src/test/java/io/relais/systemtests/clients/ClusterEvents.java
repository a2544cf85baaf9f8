package io.relais.systemtests.clients;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.BrokerUnderTest;
import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/// The test scenarios that need a cluster: three Relais processes behind a [LoadBalancer]. In each
/// scenario, a new set of subscribers (a [Fleet]) connects to node n1, and messages are published
/// on node n3.
///
/// Owner: the test's thread.
final class ClusterEvents {
  private static final String[] NODES = {"n1", "n2", "n3"};
  private static final String REBALANCE = "/api/v1/cluster/rebalance";

  private final ProcessCluster cluster = new ProcessCluster();
  private final Certificates certificates = Certificates.make(cluster.home());
  private final Map<String, Listeners> listeners = new HashMap<>();

  /// Starts the nodes that are not running: all nodes on the first call, and n1 after a failover.
  private void startMissingNodes() {
    for (String name : NODES) {
      if (!listeners.containsKey(name) || !cluster.node(name).process().isAlive()) {
        listeners.putIfAbsent(name, Listeners.onFreePorts(certificates));
        List<String> settings = new ArrayList<>(node(name).relaisSettings());
        settings.add(cluster.members(NODES));
        cluster.launch(name, Map.of(), settings);
      }
    }
    cluster.awaitReady(NODES);
    await()
        .atMost(ProcessCluster.TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(cluster.status("n3", "state"))
                    .allSatisfy((_, state) -> assertThat(state).isEqualTo("ready")));
  }

  /// Drains n1, so that it sends its clients away. The load balancer keeps using n1 until every
  /// client has tried to reconnect once, because a real load balancer's health check would also
  /// take time to notice.
  Map<ConnectOptions, Observation> drain(List<Setup> setups) {
    Map<ConnectOptions, Observation> observations =
        observe(
            setups,
            List.of(),
            (balancer, fleet) -> {
              retry(() -> api().put("/api/v1/nodes/n1/drain", "").is(204));
              Polling.until(ClientEvents.STALL_TIMEOUT, balancer::hasEveryClientRetried);
              fleet.publishNext();
              balancer.sendTo(List.of(node("n2"), node("n3")));
              fleet.requireReconnect();
            });
    retry(() -> api().delete("/api/v1/nodes/n1/drain").is(204));
    return observations;
  }

  /// Rebalances the cluster. Relais chooses which clients to move, and moves about two thirds of
  /// them.
  Map<ConnectOptions, Observation> rebalance(List<Setup> setups) {
    return observe(
        setups,
        List.of(),
        (balancer, fleet) -> {
          balancer.sendTo(List.of(node("n1"), node("n2"), node("n3")));
          retry(() -> api().post(REBALANCE, "").is(200));
          await()
              .pollInSameThread()
              .pollInterval(Duration.ofMillis(500))
              .atMost(ProcessCluster.TIMEOUT)
              .untilAsserted(
                  () -> {
                    fleet.publishNext();
                    assertRebalancingHasEnded();
                  });
          assertThat(fleet.interruptedClients())
              .as("moved clients, after the status %s", api().get(REBALANCE).body())
              .isGreaterThan(setups.size() / 2);
        });
  }

  /// Restarts the rebalancing if a leader election has stopped it, which can happen on a busy
  /// machine.
  private void assertRebalancingHasEnded() {
    Api.Answer status = api().get(REBALANCE).is(200);
    if (status.get("problem").toString().contains("leader")) {
      status = api().post(REBALANCE, "").is(200);
    }
    assertThat(status.get("running").asBoolean()).as("rebalancing still runs").isFalse();
  }

  /// Kills n1. Libraries that accept a list of servers are also tested with the addresses of all
  /// nodes instead of the load balancer.
  Map<ConnectOptions, Observation> failOver(List<Setup> setups) {
    return observe(
        setups,
        List.of(
            new Setup(Library.PAHO_JAVA, Transport.TCP, MQTT_3_1_1, true),
            new Setup(Library.MQTT_JS, Transport.TCP, MQTT_3_1_1, true),
            new Setup(Library.HIVEMQ, Transport.TCP, MQTT_5, true)),
        (balancer, fleet) -> {
          balancer.sendTo(List.of(node("n2"), node("n3")));
          cluster.kill("n1");
          fleet.publishNext();
          fleet.requireReconnect();
        });
  }

  private Map<ConnectOptions, Observation> observe(
      List<Setup> balanced, List<Setup> withServerList, BiConsumer<LoadBalancer, Fleet> event) {
    startMissingNodes();
    try (var balancer = new LoadBalancer(node("n1"))) {
      List<ConnectOptions> members = new ArrayList<>();
      for (Setup setup : balanced) {
        members.add(
            ConnectOptions.of(
                setup, balancer.addClient(setup.transport()), certificates.authority()));
      }
      for (Setup setup : withServerList) {
        List<Integer> ports =
            Stream.of(NODES).map(name -> node(name).port(setup.transport())).toList();
        members.add(
            ConnectOptions.of(setup, ports.getFirst(), certificates.authority()).withPorts(ports));
      }
      try (var fleet = new Fleet(members, this::connectPublisher)) {
        fleet.connect();
        for (ConnectOptions member : members) {
          assertThat(api().get("/api/v1/clients/" + member.clientId()).is(200).text("node"))
              .as("the node of %s", member.setup())
              .isEqualTo("n1");
        }
        event.accept(balancer, fleet);
        return fleet.observeRecovery();
      }
    }
  }

  private MqttSocket connectPublisher() {
    var address =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), node("n3").port(Transport.TCP));
    var clients = new Clients(new BrokerUnderTest.Elsewhere(address));
    return ProcessCluster.connect(
        () -> clients.open(MQTT_5).timeout(ProcessCluster.TIMEOUT),
        ConnectOptions.uniqueName(),
        options -> options);
  }

  /// Retries `request`, because it can fail while the nodes elect a leader.
  private static void retry(Runnable request) {
    await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .atMost(ProcessCluster.TIMEOUT)
        .untilAsserted(request::run);
  }

  private Api api() {
    return cluster.api("n3");
  }

  private Listeners node(String name) {
    return requireNonNull(listeners.get(name));
  }

  void stop() throws Exception {
    cluster.stopAll();
  }
}
