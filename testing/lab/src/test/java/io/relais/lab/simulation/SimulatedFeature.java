package io.relais.lab.simulation;

import io.relais.lab.Event.Kind;
import io.relais.storage.StreamBlock;
import java.util.List;
import java.util.function.Consumer;

/// The parts that all simulated broker features, such as republishing, share: a name under which
/// their events are recorded, and methods to run tasks on random nodes. Unlike a [SimulatedClient],
/// a feature runs inside a node and uses the node's store without a session.
record SimulatedFeature(SimulatedCluster cluster, String name) {
  /// Runs a task on a random node, or does nothing if that node is not serving.
  void onAnyNode(Consumer<SimulatedNode> task) {
    SimulatedNode node = cluster.anyNode();
    if (node.isServing()) {
      task.accept(node);
    }
  }

  /// Runs a task immediately, and repeats it at random intervals until the simulation ends.
  void repeat(int pauseMillisMax, Runnable task) {
    task.run();
    cluster.scheduler.after(
        cluster.scheduler.random.nextInt(pauseMillisMax), () -> repeat(pauseMillisMax, task));
  }

  /// Reads a page of a stream (a stored sequence of messages), starting at offset `from`. The first
  /// message can be before `from`, because the stream is read in whole blocks. It can be after
  /// `from` if the store has deleted messages.
  void readStream(
      SimulatedNode node,
      long stream,
      long from,
      long bytesMax,
      Consumer<List<StreamBlock.Entry>> page) {
    Consumer<List<StreamBlock>> decode =
        blocks -> page.accept(blocks.stream().flatMap(block -> block.entries().stream()).toList());
    node.lane().readStream(stream, from, bytesMax, asTask(node, decode));
  }

  /// Wraps a callback so that it runs as a separate task, where an exception ends the simulation.
  /// If the store called the callback directly, the exception would only be logged.
  static <T> Consumer<T> asTask(SimulatedNode node, Consumer<T> callback) {
    return result -> node.after(0, () -> callback.accept(result));
  }

  void note(String text) {
    cluster.history.note(name, text);
  }

  /// Records a violation.
  ///
  /// @param description the text that completes the sentence "NAME got ..."
  void reportWrong(String description) {
    cluster.history.record(name, Kind.GARBLED, 0, description);
  }
}
