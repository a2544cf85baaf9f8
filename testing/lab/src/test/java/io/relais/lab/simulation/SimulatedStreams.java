package io.relais.lab.simulation;

import static java.util.Objects.requireNonNull;

import io.relais.cluster.ordering.Lane;
import io.relais.cluster.peer.Roster;
import io.relais.lab.Event.Kind;
import io.relais.lab.Topics;
import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.StreamBlock;
import io.relais.storage.StreamState;
import io.relais.storage.Streams;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Maintains and checks two streams, which are sequences of messages in the store. [#SOURCE] has
/// the messages of all clients, and [#COPIES] has the output of the [SimulatedRepublisher]. The
/// delivery checks treat the source stream as one more subscriber.
///
/// Owner: the simulation's thread.
final class SimulatedStreams {
  static final String SOURCE = "source";
  static final String COPIES = "copies";

  /// The topic of the messages that are only stored in the [#SOURCE] stream, without being
  /// published to subscribers.
  private static final String RECORDED = "lab/recorded";

  private static final List<String> PUBLISHED =
      List.of(
          Topics.DATA + "q1", Topics.DATA + "q2", Topics.RETAINED + "q1", Topics.RETAINED + "q2");

  private final SimulatedCluster cluster;
  private final SimulatedFeature feature;
  private final SimulatedRepublisher republisher;
  private final StreamFollower source;
  private final StreamFollower copies;
  private final BitSet acknowledgedRecords = new BitSet();
  private int records;
  private long streamIds;
  private boolean isCreated;
  private long checkedMillis = -1; // when the newest completed check began

  SimulatedStreams(SimulatedCluster cluster, SimulatedRepublisher republisher) {
    this.cluster = cluster;
    this.republisher = republisher;
    feature = new SimulatedFeature(cluster, "stream");
    source = new StreamFollower(feature, this::onSourceEntry);
    copies = new StreamFollower(new SimulatedFeature(cluster, COPIES), republisher::checkCopy);
  }

  void create() {
    feature.repeat(1_000, () -> feature.onAnyNode(this::maintain));
  }

  boolean isCreated() {
    return isCreated;
  }

  void start() {
    feature.repeat(5_000, () -> feature.onAnyNode(this::record));
    feature.repeat(4_000, this::checkOnAnyNode);
  }

  /// Whether a check has covered all messages that were acknowledged before `millis`.
  boolean isCheckedUpTo(long millis) {
    return checkedMillis >= millis;
  }

  /// Creates the stored message streams and deletes their processed messages, as the `StreamKeeper`
  /// of a real node does.
  private void maintain(SimulatedNode node) {
    StreamState stream = node.applier.store().streams().get(SOURCE);
    if (stream == null || !stream.wanted().containsKey(node.name)) {
      want(node);
    } else if (node.applier.store().leads()) {
      forgetRemovedNodes(node, stream.wanted().keySet());
      // This command sets no size or age limit, so it may delete only messages that all readers of
      // the stream have processed.
      if (cluster.scheduler.onceIn(8)) {
        node.lane().submitLater(new Command.TrimStreams(Long.MAX_VALUE, 0), _ -> {});
      }
    }
  }

  private void want(SimulatedNode node) {
    List<String> both = List.of(SimulatedRepublisher.KEY, StreamFollower.KEY);
    List<Command.WantedStream> requestedStreams =
        List.of(
            new Command.WantedStream(SOURCE, ++streamIds, "lab/#", both),
            new Command.WantedStream(
                COPIES, ++streamIds, SimulatedRepublisher.TOPIC, List.of(StreamFollower.KEY)));
    node.lane()
        .submit(
            new Command.WantStreams(node.name, requestedStreams),
            outcome -> {
              if (!isCreated && outcome.equals(Outcome.DONE)) {
                isCreated = true;
                cluster.history.record(feature.name(), Kind.SUBSCRIBED, 0, "");
              }
            });
  }

  /// Tells the store that nodes that were removed from the cluster no longer need the message
  /// streams (`Command.WantStreams`). This happens only once a remaining node has requested the
  /// streams, because the store deletes a stream that no node needs.
  private void forgetRemovedNodes(SimulatedNode leader, Set<String> wanting) {
    Roster roster = cluster.roster();
    if (wanting.stream().anyMatch(roster::has)) {
      for (String name : wanting) {
        if (!roster.has(name)) {
          leader.lane().submit(new Command.WantStreams(name, List.of()), _ -> {});
        }
      }
    }
  }

  /// Stores a message in the [#SOURCE] stream, either as a QoS 0 publisher does (`RecordMessage`)
  /// or as an import of past values does (`AddToStream`). A cluster with an older data format
  /// refuses the import command.
  private void record(SimulatedNode node) {
    StreamState stream = node.applier.store().streams().get(SOURCE);
    int number = ++records;
    Message message = SimulatedClient.message(RECORDED, number);
    Command command =
        stream == null || cluster.scheduler.onceIn(2)
            ? new Command.RecordMessage(message, 0)
            : new Command.AddToStream(stream.id(), message);
    node.lane()
        .submitLater(
            command,
            outcome -> acknowledgedRecords.set(number, !(outcome instanceof Outcome.Refused)));
  }

  private void onSourceEntry(StreamBlock.Entry entry) {
    String topic = entry.message().topic();
    int number = SimulatedClient.number(entry.message());
    if (!topic.equals(RECORDED)) {
      cluster.history.record(feature.name(), Kind.RECEIVED, number, topic);
    } else if (source.hasRead(topic, number)) {
      feature.reportWrong("#%d of %s again".formatted(number, topic));
    }
  }

  /// Makes a random node catch up with the replicated log, and then checks that its stored message
  /// streams contain every message that was acknowledged before this call.
  void checkOnAnyNode() {
    feature.onAnyNode(
        node -> {
          long startMillis = cluster.scheduler.millis();
          Map<String, BitSet> due = new TreeMap<>();
          PUBLISHED.forEach(topic -> due.put(topic, cluster.history.checker.acknowledged(topic)));
          due.put(RECORDED, acknowledgedRecords.get(0, records + 1));
          Map<String, BitSet> dueCopies =
              Map.of(SimulatedRepublisher.TOPIC, republisher.acknowledged());
          Lane lane = node.lane();
          lane.catchUp();
          lane.look(
              _ -> true,
              SimulatedFeature.asTask(node, _ -> check(node, startMillis, due, dueCopies)));
        });
  }

  private void check(
      SimulatedNode node,
      long startMillis,
      Map<String, BitSet> due,
      Map<String, BitSet> dueCopies) {
    Streams streams = node.applier.store().streams();
    StreamState input = requireNonNull(streams.get(SOURCE), "the source stream has ended");
    StreamState output = requireNonNull(streams.get(COPIES), "the stream of copies has ended");
    republisher.checkPosition(node, input, output);
    Runnable done = () -> checkedMillis = Math.max(checkedMillis, startMillis);
    source.follow(node, input, due, () -> copies.follow(node, output, dueCopies, done));
  }

  /// The number of messages that have been read from the [#SOURCE] stream.
  int sourceEntries() {
    return source.entries();
  }
}
