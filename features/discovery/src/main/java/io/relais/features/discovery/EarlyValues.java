package io.relais.features.discovery;

import io.relais.broker.administration.Devices;
import io.relais.broker.control.BrokerAnswers;
import io.relais.broker.device.DeviceFacts;
import io.relais.protocol.TopicTree;
import io.relais.rest.NodeRpc;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Finds the values that a device sent while this node was not listening to its topics, among the
/// messages that the nodes have sampled, and those that they keep for their devices.
///
/// Owner: any thread that may block. Limits: other nodes search their samples for [#PAGE_TOPICS]
/// topics at most, and respond with up to [#KEPT_BYTES_MAX] of payloads for each topic.
final class EarlyValues {
  private static final int PAGE_TOPICS = 1_000;
  private static final int REMOTE_TOPIC_CHARS_MAX = 256;
  private static final int KEPT_BYTES_MAX = 2_048;

  /// @param topics the topics of devices, which may contain `+`
  /// @param skipsSamples whether to omit the samples, which takes longer the more clients there are
  record Search(List<String> topics, boolean skipsSamples) {}

  /// @param topic the entry of the [Search] that the message matches
  @SuppressWarnings("ArrayRecordComponent") // values are never compared
  record Value(String topic, byte[] payload, long millis, @Nullable String clientId) {}

  record Found(List<Value> values) {}

  private final Devices devices;
  private final Function<String, List<Value>> kept;
  private final NodeRpc.Question<Search, Found> search;

  EarlyValues(Devices devices, Function<String, List<Value>> kept, NodeRpc rpc) {
    this.kept = kept;
    this.devices = devices;
    search = rpc.define("early-values", Search.class, Found.class, this::findLocally);
  }

  /// Returns the newest messages of each topic from each node that responds.
  List<Value> of(List<String> topics) {
    List<String> remote =
        topics.stream().filter(topic -> topic.length() <= REMOTE_TOPIC_CHARS_MAX).toList();
    List<Value> values = new ArrayList<>(findLocally(new Search(topics, false)).values);
    for (int from = 0; from < remote.size(); from += PAGE_TOPICS) {
      List<String> page = remote.subList(from, Math.min(remote.size(), from + PAGE_TOPICS));
      search
          .askOthers(new Search(page, from > 0), NodeRpc.SHORT_TIMEOUT)
          .answers()
          .forEach(found -> values.addAll(found.values));
    }
    return values;
  }

  private Found findLocally(Search request) {
    List<Value> values = new ArrayList<>();
    for (String topic : request.topics) {
      int bytes = 0;
      for (Value value : kept.apply(topic)) {
        bytes += value.payload.length;
        if (bytes <= KEPT_BYTES_MAX) {
          values.add(value);
        }
      }
    }
    if (!request.skipsSamples) {
      values.addAll(newestSamples(request.topics));
    }
    return new Found(values);
  }

  private Collection<Value> newestSamples(List<String> topics) {
    var wanted = new TopicTree<String>();
    topics.forEach(topic -> wanted.put(topic, topic));
    Map<String, Value> newest = new HashMap<>();
    for (DeviceFacts client : BrokerAnswers.await(devices.samples())) {
      for (DeviceFacts.Value sample : client.values()) {
        if (sample.payloadBytes() == sample.payload().length) {
          wanted.match(
              sample.topic(),
              topic ->
                  newest.merge(
                      topic,
                      new Value(topic, sample.payload(), sample.millis(), client.clientId()),
                      (a, b) -> a.millis > b.millis ? a : b));
        }
      }
    }
    return newest.values();
  }
}
