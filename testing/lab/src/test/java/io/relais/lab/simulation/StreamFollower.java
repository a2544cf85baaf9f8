package io.relais.lab.simulation;

import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.StreamBlock;
import io.relais.storage.StreamState;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Reads one stream (a sequence of messages in the store), each time from a random node. It reports
/// its progress to the store, so that the store deletes the messages that were read. It checks that
/// the offsets have no gaps, that an offset always has the same message, and that acknowledged
/// messages are in the stream.
///
/// Owner: the simulation's thread.
final class StreamFollower {
  static final String KEY = "follower";

  private record Numbered(String topic, int number) {}

  private final SimulatedFeature feature;
  private final Consumer<StreamBlock.Entry> onNewEntry;
  private final List<Numbered> byOffset = new ArrayList<>();
  private final Map<String, BitSet> numbersByTopic = new TreeMap<>();

  /// @param onNewEntry receives each stored message of the stream once, in offset order
  StreamFollower(SimulatedFeature feature, Consumer<StreamBlock.Entry> onNewEntry) {
    this.feature = feature;
    this.onNewEntry = onNewEntry;
  }

  int entries() {
    return byOffset.size();
  }

  boolean hasRead(String topic, int number) {
    return numbers(topic).get(number);
  }

  /// Reads to the end of the stream.
  ///
  /// @param stream the stream's state on `node`, after that node has caught up with the log
  /// @param due for each topic, the numbers of the messages that must be in the stream, because
  ///   they were acknowledged before the node began to catch up
  void follow(SimulatedNode node, StreamState stream, Map<String, BitSet> due, Runnable done) {
    // Start at the offset of the stream's slowest reader. That offset can be behind this reader's,
    // so some messages are read and compared again.
    long from = stream.passed();
    feature.readStream(
        node,
        stream.id(),
        from,
        Long.MAX_VALUE,
        page -> {
          page.forEach(this::onEntry);
          if (byOffset.size() < stream.next()) {
            feature.reportWrong(
                "no entry at offset %d on %s, although the stream ends at %d"
                    .formatted(byOffset.size(), node.name, stream.next()));
          }
          due.forEach((topic, numbers) -> checkPresent(node, topic, numbers));
          if (feature.cluster().scheduler.onceIn(2)) {
            var followed = new Command.Followed(stream.id(), KEY, byOffset.size(), 0, 0, 0);
            node.lane().submitLater(followed, _ -> {});
          }
          done.run();
        });
  }

  private void onEntry(StreamBlock.Entry entry) {
    Message message = entry.message();
    var found = new Numbered(message.topic(), SimulatedClient.number(message));
    if (entry.offset() > byOffset.size()) {
      feature.reportWrong(
          "a gap: offset %d in place of %d".formatted(entry.offset(), byOffset.size()));
    } else if (entry.offset() == byOffset.size()) {
      onNewEntry.accept(entry);
      byOffset.add(found);
      numbers(found.topic).set(found.number);
    } else if (!found.equals(byOffset.get((int) entry.offset()))) {
      feature.reportWrong(
          "%s at offset %d, which had %s before"
              .formatted(found, entry.offset(), byOffset.get((int) entry.offset())));
    }
  }

  private void checkPresent(SimulatedNode node, String topic, BitSet acknowledged) {
    BitSet missing = acknowledged.get(0, acknowledged.length());
    missing.andNot(numbers(topic));
    if (!missing.isEmpty()) {
      feature.reportWrong(
          "a stream without the acknowledged #%d of %s on %s"
              .formatted(missing.nextSetBit(0), topic, node.name));
    }
  }

  private BitSet numbers(String topic) {
    return numbersByTopic.computeIfAbsent(topic, _ -> new BitSet());
  }
}
