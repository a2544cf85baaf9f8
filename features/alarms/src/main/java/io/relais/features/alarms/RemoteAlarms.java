package io.relais.features.alarms;

import static java.util.stream.Collectors.toSet;

import io.relais.api.Alarm;
import io.relais.cluster.health.NodeProblem;
import io.relais.rest.NodeAnswers;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The active alarms of the other nodes. They normally come from the [AlarmLog], which keeps them
/// in the store. But a node with a nearly full disk may step aside, which means that it stops
/// taking part in the cluster's log. Such a node can neither store its own alarms nor read newer
/// ones, so it exchanges alarms with the other nodes through direct queries.
///
/// Owner: the `relais-alarms` thread calls [#refresh]. Any thread may call the other methods.
final class RemoteAlarms {
  /// The response of a node: its own active alarms.
  record Active(List<Alarm> alarms) {}

  private static final NodeAnswers<Active> NONE =
      new NodeAnswers<>(new TreeMap<>(), new TreeMap<>(), null);

  private final String localNode;
  private final Supplier<List<Alarm>> stored;
  private final Function<Set<String>, NodeAnswers<Active>> request;
  private volatile NodeAnswers<Active> responses = NONE;

  /// @param stored supplies the other nodes' active alarms from the store
  /// @param request queries the given nodes, with a short timeout
  RemoteAlarms(
      String localNode,
      Supplier<List<Alarm>> stored,
      Function<Set<String>, NodeAnswers<Active>> request) {
    this.localNode = localNode;
    this.stored = stored;
    this.request = request;
  }

  void refresh(List<NodeProblem> problems, Set<String> otherNodes) {
    Set<String> nodes = new TreeSet<>();
    problems.stream()
        .filter(problem -> problem.kind() == NodeProblem.Kind.STEPPED_ASIDE)
        .forEach(problem -> nodes.add(problem.node()));
    if (nodes.remove(localNode)) {
      nodes.addAll(otherNodes);
    }
    // After a node has rejoined the cluster's log, keep querying it directly until the store has
    // its current alarms. Otherwise, these alarms would seem to end in the meantime.
    responses
        .byNode()
        .forEach(
            (node, response) -> {
              if (!ids(node, response.alarms).equals(ids(node, stored.get()))) {
                nodes.add(node);
              }
            });
    responses = nodes.isEmpty() ? NONE : request.apply(nodes);
  }

  private static Set<String> ids(String node, List<Alarm> alarms) {
    return alarms.stream()
        .filter(alarm -> node.equals(alarm.node()))
        .map(Alarm::id)
        .collect(toSet());
  }

  List<Alarm> active() {
    NodeAnswers<Active> latest = responses;
    return Stream.concat(
            stored.get().stream()
                .filter(
                    alarm -> alarm.node() == null || !latest.byNode().containsKey(alarm.node())),
            latest.answers().stream().flatMap(response -> response.alarms.stream()))
        .toList();
  }

  /// Leaves out the stored alarms of nodes that are down, if a running node reports the same
  /// problem. A new leader does so before the former one counts as gone.
  static List<Alarm> withoutSuperseded(List<Alarm> alarms, Predicate<String> isUp) {
    Predicate<Alarm> isCurrent = alarm -> alarm.node() == null || isUp.test(alarm.node());
    Set<String> current = alarms.stream().filter(isCurrent).map(Incidents::key).collect(toSet());
    return alarms.stream()
        .filter(isCurrent.or(alarm -> !current.contains(Incidents.key(alarm))))
        .toList();
  }

  /// The nodes whose alarms may be outdated because a direct query failed.
  List<String> missing() {
    return Objects.requireNonNullElse(responses.missing(), List.of());
  }
}
