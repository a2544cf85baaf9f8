package io.relais.systemtests.releases;

import static org.awaitility.Awaitility.await;

import io.relais.systemtests.api.Api;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionTimeoutException;
import tools.jackson.databind.JsonNode;

/// Lists the metrics that a node exposes to Prometheus, and the names of its counters and gauges in
/// the REST API.
final class MetricFacts {
  private static final Pattern TYPE = Pattern.compile("# TYPE (\\w+) (\\w+)");
  private static final Pattern SAMPLE = Pattern.compile("(\\w+)\\{(.*)} .*");
  private static final Pattern LABEL = Pattern.compile("(\\w+)=\"([^\"]*)\"");

  /// Labels whose values are not recorded, because they depend on the build or are names configured
  /// in [ProbedNode].
  private static final Set<String> FREE_LABELS =
      Set.of(
          "version",
          "java",
          "webhook",
          "rule",
          "sink",
          "source",
          "bridge",
          "tenant",
          "queue",
          "filter",
          "plugin",
          "certificate");

  /// The last metric to appear after startup, so the listing waits for it. Connector metrics take a
  /// few seconds to appear.
  private static final String LATEST = "metric relais_bridge_backlog_messages type gauge";

  /// A queue metric to wait for, because a node omits queue metrics while its store is slow.
  /// [TopicFacts] creates this queue.
  private static final String QUEUE = "metric relais_queue_messages label kind value queue";

  private MetricFacts() {}

  /// Lists the node's metrics as text lines for the compatibility check ([Interfaces]).
  ///
  /// @param keys the lines from [KeyFacts], which say which settings the build supports
  static Set<String> of(ProbedNode node, Set<String> keys) throws IOException {
    Api api = node.api();
    node.openTlsListener();
    api.post("/api/v1/topic-metrics", Api.json("{'filter': 'unused'}")).is(201);
    if (!keys.contains("key bridges")) {
      return of(api);
    }
    try {
      return await()
          .pollDelay(Duration.ZERO)
          .atMost(ProbedNode.TIMEOUT)
          .until(() -> of(api), MetricFacts::isComplete);
    } catch (ConditionTimeoutException missing) {
      return of(api);
    }
  }

  private static boolean isComplete(Set<String> facts) {
    boolean measuresQueues = facts.contains("metric relais_queues_incomplete type gauge");
    return facts.contains(LATEST) && (!measuresQueues || facts.contains(QUEUE));
  }

  static Set<String> of(Api api) {
    Set<String> facts = new HashSet<>();
    for (String line : api.get("/metrics").body().lines().toList()) {
      Matcher type = TYPE.matcher(line);
      Matcher sample = SAMPLE.matcher(line);
      if (type.matches()) {
        facts.add("metric " + type.group(1) + " type " + type.group(2));
      } else if (sample.matches()) {
        addLabels("metric " + sample.group(1), sample.group(2), facts);
      }
    }
    JsonNode overview = api.get("/api/v1/metrics").content();
    for (String kind : List.of("counters", "gauges")) {
      overview.path(kind).propertyNames().forEach(name -> facts.add("figure " + kind + "." + name));
    }
    return facts;
  }

  private static void addLabels(String metric, String labels, Set<String> facts) {
    Matcher label = LABEL.matcher(labels);
    while (label.find()) {
      String subject = metric + " label " + label.group(1);
      facts.add(subject);
      if (!FREE_LABELS.contains(label.group(1))) {
        facts.add(subject + " value " + label.group(2));
      }
    }
  }
}
