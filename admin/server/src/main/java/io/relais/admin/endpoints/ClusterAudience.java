package io.relais.admin.endpoints;

import io.relais.api.Explanation;
import io.relais.broker.administration.Administration;
import io.relais.broker.control.Audience;
import io.relais.broker.control.NearMisses;
import io.relais.rest.NodeAnswers;
import io.relais.rest.NodeRpc;
import java.util.List;
import java.util.stream.Stream;

/// Finds the subscribers that would receive a message, on all nodes.
///
/// Owner: any thread; the methods may block. Limits: at most [Recipients#SESSIONS_MAX] sessions are
/// listed per node. Further sessions are only counted.
public final class ClusterAudience {

  /// A topic or filter that a user entered, which may contain a typo.
  record Typed(String text, boolean isFilter) {}

  private final Administration broker;
  private final NodeRpc.Question<String, Audience> connected;
  private final NodeRpc.Question<Typed, String[]> nearMisses;

  public ClusterAudience(Administration broker, NodeRpc rpc) {
    this.broker = broker;
    this.connected =
        rpc.define(
            "audience",
            String.class,
            Audience.class,
            topic -> Audience.onThisNode(broker, topic, id -> false));
    this.nearMisses = rpc.define("near-misses", Typed.class, String[].class, this::nearMissesHere);
  }

  /// Returns the recipients of a topic in the whole cluster. Queries only the nodes that have
  /// subscribers for the topic. Stored sessions whose clients are offline, or connected to a node
  /// that gave no response, are added from this node's store.
  Audience of(String topic) {
    NodeAnswers<Audience> others =
        connected.askEach(broker.subscriptions().otherNodes(topic), topic, NodeRpc.SHORT_TIMEOUT);
    Audience local =
        Audience.onThisNode(
            broker,
            topic,
            id -> {
              String node = broker.clients().nodeOf(id);
              return node == null || !others.byNode().containsKey(node);
            });
    List<Audience> all = others.with(broker.store().node(), local).answers();
    return new Audience(
        all.stream().flatMap(audience -> audience.sessions().stream()).toList(),
        all.stream().mapToInt(Audience::sessionCount).sum(),
        all.stream().flatMap(audience -> audience.groups().stream()).distinct().sorted().toList(),
        others.missing());
  }

  List<Explanation.Step> nearMisses(Typed typed) {
    return nearMisses
        .askOthers(typed, NodeRpc.SHORT_TIMEOUT)
        .with(broker.store().node(), nearMissesHere(typed))
        .answers()
        .stream()
        .flatMap(Stream::of)
        .distinct()
        .limit(NearMisses.REPORTED_MAX)
        .map(detail -> new Explanation.Step("match", "near-miss", detail))
        .toList();
  }

  private String[] nearMissesHere(Typed typed) {
    var search = new NearMisses(broker);
    return (typed.isFilter ? search.ofFilter(typed.text) : search.ofTopic(typed.text))
        .toArray(String[]::new);
  }
}
