package io.relais.features.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.broker.administration.Administration;
import io.relais.broker.control.BrokerAnswers;
import io.relais.broker.device.DeviceFacts;
import io.relais.rest.NodeRpc;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Finds the last messages that the nodes remember of their clients, as the start of a custom
/// device. Topics that a device already uses are left out.
///
/// Owner: any thread that may block. Limits: each node contributes its newest [#TOPICS_MAX] topics,
/// and a search reads [#RETAINED_MAX] retained messages.
final class SeenTopics {
  private static final int TOPICS_MAX = 200;
  private static final int RETAINED_MAX = 2_000;
  private static final int PAYLOAD_BYTES_MAX = 512;

  /// @param text what a topic must contain, ignoring case
  record Search(String text) {}

  record Seen(String topic, String payload, long millis) {}

  record Found(List<Seen> topics) {}

  private final Administration broker;
  private final Discovery discovery;
  private final NodeRpc rpc;
  private final NodeRpc.Question<Search, Found> search;

  SeenTopics(Administration broker, Discovery discovery, NodeRpc rpc) {
    this.broker = broker;
    this.discovery = discovery;
    this.rpc = rpc;
    search = rpc.define("seen-topics", Search.class, Found.class, this::findLocally);
  }

  /// Returns the last payloads by topic, from the nodes that respond.
  SortedMap<String, String> containing(String text) {
    var request = new Search(text.toLowerCase(Locale.ROOT));
    SortedMap<String, String> payloads = new TreeMap<>();
    search
        .askOthers(request, NodeRpc.SHORT_TIMEOUT)
        .with(rpc.self(), findLocally(request))
        .answers()
        .stream()
        .flatMap(found -> found.topics.stream())
        .sorted(Comparator.comparingLong(Seen::millis))
        .forEach(seen -> payloads.put(seen.topic, seen.payload));
    return payloads;
  }

  /// Like [#containing], but adds topics that have only a retained message, as after a restart.
  SortedMap<String, String> withRetained(String text) {
    SortedMap<String, String> payloads = containing(text);
    String wanted = text.toLowerCase(Locale.ROOT);
    int sizeMax = payloads.size() + TOPICS_MAX;
    discovery.eachRetained(
        "#",
        RETAINED_MAX,
        (topic, message) -> {
          if (payloads.size() < sizeMax
              && topic.toLowerCase(Locale.ROOT).contains(wanted)
              && isFree(topic)) {
            int bytes = Math.min(message.payload().length, PAYLOAD_BYTES_MAX);
            payloads.putIfAbsent(topic, new String(message.payload(), 0, bytes, UTF_8));
          }
        });
    return payloads;
  }

  private Found findLocally(Search request) {
    Map<String, DeviceFacts.Value> newest = new HashMap<>();
    for (DeviceFacts client : BrokerAnswers.await(broker.devices().samples())) {
      for (DeviceFacts.Value value : client.values()) {
        if (value.topic().toLowerCase(Locale.ROOT).contains(request.text)
            && isFree(value.topic())) {
          newest.merge(value.topic(), value, (a, b) -> a.millis() > b.millis() ? a : b);
        }
      }
    }
    return new Found(
        newest.values().stream()
            .sorted(Comparator.comparingLong(DeviceFacts.Value::millis).reversed())
            .limit(TOPICS_MAX)
            .map(
                value ->
                    new Seen(value.topic(), new String(value.payload(), UTF_8), value.millis()))
            .toList());
  }

  boolean isFree(String topic) {
    Inventory inventory = discovery.inventory();
    return CustomDeviceCheck.isTopic(topic)
        && !inventory.topics().containsKey(topic)
        && !inventory.byCommandTopic().containsKey(topic)
        && !discovery.topics().isConfig(topic);
  }
}
