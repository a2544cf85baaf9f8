package io.relais.lab.simulation;

import io.relais.cluster.ordering.Lane;
import io.relais.lab.Event.Kind;
import io.relais.lab.Topics;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command;
import io.relais.storage.Message;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// The clients of one simulation run, which have the same roles as in the fault tests with a real
/// cluster. Two runs in three also test optional broker features: stored message streams,
/// republishing and declarative configuration.
///
/// Owner: the simulation's thread.
final class Workload {
  private static final String ALL = "lab/#";
  private static final int POLL_MILLIS = 200;
  private static final int WAIT_MILLIS_MAX = 120_000;

  private final SimulatedCluster cluster;
  private final List<SimulatedSubscriber> subscribers;
  private final SimulatedRepublisher republisher;
  private final SimulatedStreams streams;
  private final SimulatedDeclarations declarations;
  // Whether this run tests message streams, republishing and declarative configuration. Not every
  // run does, because they add about 40% to its duration.
  private final boolean hasFeatures;
  private int wills;
  private int devices;

  Workload(SimulatedCluster cluster) {
    this.cluster = cluster;
    var alone = new SubscriptionFilter(SubscriptionFilter.Kind.PLAIN, null, ALL);
    var shared = new SubscriptionFilter(SubscriptionFilter.Kind.SHARED, "group", ALL);
    subscribers =
        List.of(
            new SimulatedSubscriber(client("subscriber"), alone),
            new SimulatedSubscriber(client("group/g1"), shared),
            new SimulatedSubscriber(client("group/g2"), shared));
    republisher = new SimulatedRepublisher(cluster);
    streams = new SimulatedStreams(cluster, republisher);
    declarations = new SimulatedDeclarations(cluster);
    hasFeatures = !cluster.scheduler.onceIn(3);
  }

  private SimulatedClient client(String name) {
    return new SimulatedClient(cluster, name);
  }

  void startSubscribers() {
    subscribers.forEach(SimulatedSubscriber::start);
    if (hasFeatures) {
      streams.create();
    }
  }

  boolean areSubscribed() {
    return (!hasFeatures || streams.isCreated())
        && subscribers.stream().allMatch(SimulatedSubscriber::isSubscribed);
  }

  void startOthers() {
    new SimulatedPublisher(client("publisher"), Topics.DATA).start();
    new SimulatedPublisher(client("writer"), Topics.RETAINED).start();
    new SimulatedRival(client("rival")).visit();
    for (int i = 1; i <= 2; i++) {
      SimulatedClient reader = client("reader" + i);
      String topic = Topics.RETAINED + "q" + i;
      reader.keepReconnecting(() -> visitAsReader(reader, topic));
      SimulatedClient mortal = client("mortal" + i);
      mortal.keepReconnecting(() -> liveAndDie(mortal));
    }
    SimulatedClient device = client("device");
    device.keepReconnecting(() -> useNewerFormats(device));
    if (hasFeatures) {
      streams.start();
      republisher.start();
      declarations.start();
    }
  }

  /// Checks that declarative configuration and republishing work after the faults, and that the
  /// stored message streams are complete. This advances the virtual time, and needs a replicated
  /// log that still accepts entries.
  void checkAtEnd() {
    if (!hasFeatures) {
      return;
    }
    long startMillis = cluster.scheduler.millis();
    int entries = streams.sourceEntries();
    require(
        "a declaration is applied",
        declarations::declareOnAnyNode,
        () -> declarations.isDoneSince(startMillis));
    require(
        "the republisher catches up",
        republisher::runOnAnyNode,
        () -> republisher.isDoneBelow(entries));
    long doneMillis = cluster.scheduler.millis();
    require(
        "the streams are read", streams::checkOnAnyNode, () -> streams.isCheckedUpTo(doneMillis));
  }

  private void require(String expectation, Runnable attempt, BooleanSupplier isDone) {
    for (int waited = 0; !isDone.getAsBoolean(); waited += POLL_MILLIS) {
      if (waited >= WAIT_MILLIS_MAX) {
        cluster.history.record("workload", Kind.STUCK, 0, "expected that " + expectation);
        return;
      }
      attempt.run();
      cluster.scheduler.runFor(POLL_MILLIS);
    }
  }

  private SimulatedConnection visitAsReader(SimulatedClient client, String topic) {
    SimulatedConnection connection = client.dial(client.name());
    connection.connect(0, null, _ -> read(client, connection, topic));
    return connection;
  }

  /// Reads a retained message after catching up with the replicated log. A real node does the same
  /// when it may have missed changes that other nodes have acknowledged (see `Barrier`).
  private void read(SimulatedClient client, SimulatedConnection connection, String topic) {
    client.record(Kind.READING, 0, topic);
    Consumer<List<Message>> onResponse =
        found -> {
          if (found.isEmpty()) {
            client.record(Kind.MISSED, 0, topic);
          } else {
            client.record(Kind.READ, SimulatedClient.number(found.getFirst()), topic);
          }
          connection.later(3_000, () -> read(client, connection, topic));
        };
    connection.toNode(
        () -> {
          Lane lane = connection.node.lane();
          lane.catchUp();
          lane.readRetained(
              topic,
              null,
              1,
              page -> connection.toClient(() -> onResponse.accept(page.messages())));
        });
  }

  /// Connects with a new client ID and a will. The client never sends DISCONNECT and never
  /// reconnects.
  private SimulatedConnection liveAndDie(SimulatedClient client) {
    int number = ++wills;
    SimulatedConnection connection = client.dial("mortal-" + number);
    var will =
        new Command.StoredWill(SimulatedClient.message(Topics.WILLS, number), number % 3, -1);
    client.record(Kind.SENT, number, Topics.WILLS);
    connection.connect(
        number % 2 * 30L,
        will,
        _ -> connection.whenClosed(() -> client.record(Kind.DIED, number, Topics.WILLS)));
    return connection;
  }

  /// Performs operations whose handling depends on the version of the cluster's data format. The
  /// client publishes a retained message on the topic of its own retained will, and sends commands
  /// that only newer versions support. The replicas must agree, and no command may enter the
  /// replicated log before the cluster's version allows it.
  private SimulatedConnection useNewerFormats(SimulatedClient client) {
    SimulatedConnection connection = client.dial("device-" + ++devices);
    var will = new Command.StoredWill(Message.of("online", new byte[] {0}, 1, true), 0, -1);
    var queue = new SubscriptionFilter(SubscriptionFilter.Kind.QUEUE, "jobs", "jobs");
    connection.connect(
        0,
        will,
        claimed -> {
          connection.publish(Message.of("online", new byte[] {1}, 1, true), 0, () -> {});
          Command newer =
              cluster.scheduler.anyOf(
                  List.of(
                      new Command.OpenQueue(queue, 1),
                      new Command.Renumber(connection.clientId, claimed.epoch(), 0, 1)));
          connection.later(8_000, () -> connection.submit(newer, () -> {}));
        });
    return connection;
  }
}
