package io.relais.lab.simulation;

import static java.util.Objects.requireNonNull;

import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.StreamBlock;
import io.relais.storage.StreamState;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/// Simulates a data rule that reads stored messages from one stream (a sequence of messages,
/// numbered by offset) and republishes copies into a second stream. It runs on each node that
/// believes it is the leader, so sometimes on two nodes at once.
///
/// Each copy carries the offset of its original as its message number. If each message is
/// republished exactly once, copy number N is therefore at offset N of the second stream.
///
/// Owner: the simulation's thread.
final class SimulatedRepublisher {
  static final String KEY = "$republish";
  static final String TOPIC = "copies";

  /// The version of the cluster's data format that introduced [Command.Republish].
  private static final int FORMAT = 3;

  private static final int PAGE_BYTES = 1_000;
  private static final int ENTRIES_PER_COMMAND_MAX = 4;

  private final SimulatedCluster cluster;
  private final SimulatedFeature feature;
  private final Set<SimulatedNode> busy = new HashSet<>(); // nodes that are waiting for their store
  // The offsets of the original messages that the store has confirmed as republished.
  private final BitSet acknowledged = new BitSet();

  SimulatedRepublisher(SimulatedCluster cluster) {
    this.cluster = cluster;
    feature = new SimulatedFeature(cluster, "republisher");
  }

  void start() {
    feature.repeat(700, this::runOnAnyNode);
  }

  void runOnAnyNode() {
    feature.onAnyNode(this::readIfLeading);
  }

  BitSet acknowledged() {
    return acknowledged.get(0, acknowledged.length());
  }

  /// Whether the messages before `offset` have been republished. Also true if the cluster's data
  /// format is too old for republishing.
  boolean isDoneBelow(int offset) {
    return cluster.roster().format() < FORMAT || acknowledged.length() >= offset;
  }

  private void readIfLeading(SimulatedNode node) {
    StreamState stream = node.applier.store().streams().get(SimulatedStreams.SOURCE);
    if (stream == null || busy.contains(node) || !node.applier.store().leads()) {
      return;
    }
    int from = (int) position(stream).offset();
    busy.add(node);
    feature.readStream(
        node,
        stream.id(),
        from,
        PAGE_BYTES,
        page -> {
          // If the page starts after `from`, another node has already republished the messages in
          // between, and the store has deleted them. There is nothing to do in that case.
          if (page.isEmpty() || page.getFirst().offset() > from) {
            busy.remove(node);
          } else {
            republish(node, stream.id(), from, (int) page.getLast().offset() + 1);
          }
        });
  }

  /// Submits all commands that republish the messages from offset `from` up to `end`, without
  /// waiting for the outcomes in between.
  private void republish(SimulatedNode node, long stream, int from, int end) {
    int below = Math.min(end, from + 1 + cluster.scheduler.random.nextInt(ENTRIES_PER_COMMAND_MAX));
    List<Message> copies =
        IntStream.range(from, below)
            .mapToObj(offset -> SimulatedClient.message(TOPIC, offset))
            .toList();
    var followed = new Command.Followed(stream, KEY, below, 0, copies.size(), 0);
    node.lane()
        .submit(
            new Command.Republish(from, followed, copies),
            outcome -> {
              if (outcome instanceof Outcome.Found(boolean isApplied)) {
                onOutcome(node, from, below, isApplied);
              }
              if (below == end) {
                busy.remove(node);
              }
            });
    if (below < end) {
      republish(node, stream, below, end);
    }
  }

  private void onOutcome(SimulatedNode node, int from, int below, boolean isApplied) {
    String range = "offsets %d to %d on %s".formatted(from, below - 1, node.name);
    feature.note((isApplied ? "has republished " : "came too late for ") + range);
    if (isApplied) {
      if (!acknowledged.get(from, below).isEmpty()) {
        feature.reportWrong("a second acknowledgement for " + range);
      }
      acknowledged.set(from, below);
    }
  }

  void checkCopy(StreamBlock.Entry copy) {
    int number = SimulatedClient.number(copy.message());
    if (number != copy.offset()) {
      feature.reportWrong("the copy of entry %d in place of %d".formatted(number, copy.offset()));
    }
  }

  /// Checks that the number of republished copies equals the offset up to which the original
  /// messages have been processed. One command changes both, so they must agree at all times.
  void checkPosition(SimulatedNode node, StreamState source, StreamState copies) {
    StreamState.Position position = position(source);
    if (position.offset() != copies.next() || position.written() != copies.next()) {
      feature.reportWrong("%d copies on %s at %s".formatted(copies.next(), node.name, position));
    }
  }

  private static StreamState.Position position(StreamState source) {
    return requireNonNull(source.followers().get(KEY));
  }
}
