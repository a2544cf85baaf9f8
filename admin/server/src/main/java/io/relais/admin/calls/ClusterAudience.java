package io.relais.admin.calls;

import io.relais.admin.rest.NodeAnswers;
import io.relais.admin.rest.NodeRpc;
import io.relais.broker.Administration;
import io.relais.broker.control.Audience;
import java.util.List;

/// Finds out who would get a message, on all nodes.
///
/// Owner: any thread that may wait. Limits: [Recipients#SESSIONS_MAX] sessions are listed for each
/// node. The others are only counted.
public final class ClusterAudience {

  private final Administration broker;
  private final NodeRpc.Question<String, Audience> connected;

  public ClusterAudience(Administration broker, NodeRpc questions) {
    this.broker = broker;
    this.connected =
        questions.define(
            "audience",
            String.class,
            Audience.class,
            topic -> Audience.onThisNode(broker, topic, id -> false));
  }

  /// Asks only nodes with subscribers. This node adds the stored sessions that they do not cover.
  Audience of(String topic) {
    NodeAnswers<Audience> others =
        connected.askEach(broker.subscriptions().otherNodes(topic), topic, NodeRpc.BRIEFLY);
    Audience own =
        Audience.onThisNode(
            broker,
            topic,
            id -> {
              String node = broker.clients().nodeOf(id);
              return node == null || !others.byNode().containsKey(node);
            });
    List<Audience> all = others.with(broker.store().node(), own).answers();
    return new Audience(
        all.stream().flatMap(one -> one.sessions().stream()).toList(),
        all.stream().mapToInt(Audience::sessionCount).sum(),
        all.stream().flatMap(one -> one.groups().stream()).distinct().sorted().toList(),
        others.missing());
  }
}
