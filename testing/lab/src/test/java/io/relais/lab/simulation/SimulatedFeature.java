package io.relais.lab.simulation;

import io.relais.lab.Event.Kind;
import io.relais.storage.StreamBlock;
import java.util.List;
import java.util.function.Consumer;

/// What the features have in common: a name in the history, and tasks on random nodes. Unlike a
/// [SimulatedClient], a feature runs inside a node and uses its store without a session.
record SimulatedFeature(SimulatedCluster cluster, String name) {
  /// Does nothing if the chosen node does not serve.
  void onAnyNode(Consumer<SimulatedNode> task) {
    SimulatedNode node = cluster.anyNode();
    if (node.isServing()) {
      task.accept(node);
    }
  }

  /// Runs a task now and at random times, until the history ends.
  void repeat(int pauseMillisMax, Runnable task) {
    task.run();
    cluster.scheduler.after(
        cluster.scheduler.random.nextInt(pauseMillisMax), () -> repeat(pauseMillisMax, task));
  }

  /// Reads a page of a stream. The first entry can lie before `from`, or after it if the store has
  /// deleted entries.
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

  /// A lane only logs an exception of its callback. In a separate task, it ends the history.
  static <T> Consumer<T> asTask(SimulatedNode node, Consumer<T> callback) {
    return result -> node.after(0, () -> callback.accept(result));
  }

  void note(String text) {
    cluster.history.note(name, text);
  }

  /// Records a violation.
  ///
  /// @param description completes the sentence "NAME got ..."
  void reportWrong(String description) {
    cluster.history.record(name, Kind.GARBLED, 0, description);
  }
}
