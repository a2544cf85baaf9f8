package io.relais.features.discovery;

import io.relais.broker.administration.Devices;
import io.relais.broker.control.BrokerAnswers;
import io.relais.broker.device.DeviceFacts;
import io.relais.protocol.TopicTree;
import io.relais.rest.NodeRpc;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Finds the values that a device sent before Relais listened to its topics, among the messages
/// that the nodes have sampled, and those that they keep for their devices.
///
/// Owner: any thread that may block. Limits: other nodes are queried for [#REMOTE_TOPICS_MAX]
/// topics at most, and respond with payloads of up to [#KEPT_BYTES_MAX].
final class EarlyValues {
  private static final int REMOTE_TOPICS_MAX = 1_000;
  private static final int REMOTE_TOPIC_CHARS_MAX = 256;
  private static final int KEPT_BYTES_MAX = 2_048;

  /// @param topics the topics of devices, which may contain `+`
  record Search(List<String> topics) {}

  /// @param topic the entry of the [Search] that the message matches
  @SuppressWarnings("ArrayRecordComponent") // values are never compared
  record Value(String topic, byte[] payload, long millis, @Nullable String clientId) {}

  record Found(List<Value> values) {}

  private final Devices devices;
  private final Function<String, @Nullable LastMessage> kept;
  private final NodeRpc rpc;
  private final NodeRpc.Question<Search, Found> search;

  EarlyValues(Devices devices, Function<String, @Nullable LastMessage> kept, NodeRpc rpc) {
    this.kept = kept;
    this.devices = devices;
    this.rpc = rpc;
    search = rpc.define("early-values", Search.class, Found.class, this::findLocally);
  }

  /// Returns the newest message of each topic from each node that responds.
  List<Value> of(List<String> topics) {
    List<String> remote =
        topics.stream()
            .filter(topic -> topic.length() <= REMOTE_TOPIC_CHARS_MAX)
            .limit(REMOTE_TOPICS_MAX)
            .toList();
    return search
        .askOthers(new Search(remote), NodeRpc.SHORT_TIMEOUT)
        .with(rpc.self(), findLocally(new Search(topics)))
        .answers()
        .stream()
        .flatMap(found -> found.values.stream())
        .toList();
  }

  private Found findLocally(Search request) {
    var wanted = new TopicTree<String>();
    Map<String, Value> newest = new HashMap<>();
    for (String topic : request.topics) {
      wanted.put(topic, topic);
      LastMessage last = kept.apply(topic);
      if (last != null && !last.retained() && last.payload().length <= KEPT_BYTES_MAX) {
        newest.put(topic, new Value(topic, last.payload(), last.millis(), last.clientId()));
      }
    }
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
    return new Found(List.copyOf(newest.values()));
  }
}
