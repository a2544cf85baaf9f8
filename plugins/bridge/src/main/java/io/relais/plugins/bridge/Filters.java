package io.relais.plugins.bridge;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.Topics;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The subscriptions of a bridge on one of its two brokers.
///
/// Owner: the bridge's thread.
final class Filters {
  // Retain handling: whether a subscription receives the retained messages. In MQTT 3, it always
  // does.
  static final int ALWAYS = 0;
  static final int NEVER = 2;

  /// The packet ID of SUBSCRIBE and UNSUBSCRIBE requests. Forwarded messages keep their original
  /// packet IDs, which count upwards, so the highest ID is the least likely to be in use.
  private static final int REQUEST_ID = 65_535;

  interface Requester {
    /// @return the response, or null if the request was not sent because the broker would close the
    ///   connection
    @Nullable Packet ask(Suspect suspect, Packet request) throws IOException, InterruptedException;
  }

  private final MqttLink link;
  private final Requester requester;
  private final @Nullable FetchedCopies copies;
  private final Set<TopicMap> granted = new LinkedHashSet<>();
  private final Map<TopicMap, String> refused = new LinkedHashMap<>();

  /// @param copies null for the local broker
  Filters(MqttLink link, Requester requester, @Nullable FetchedCopies copies) {
    this.copies = copies;
    this.link = link;
    this.requester = requester;
  }

  /// Subscribes to the filters, except those that a broader filter covers, as `a/#` covers `a/b`.
  /// In MQTT 5, Mosquitto would otherwise send one copy of a message per matching subscription. If
  /// the broker has refused the broader filter, the narrower filter is subscribed to after all.
  ///
  /// @param now selects the filters to subscribe to in this call
  void subscribeUncovered(
      List<TopicMap> all, Predicate<TopicMap> now, ToIntFunction<TopicMap> retained)
      throws IOException, InterruptedException {
    while (true) {
      Optional<TopicMap> next =
          withoutCovered(all.stream().filter(map -> !refused.containsKey(map)).toList()).stream()
              .filter(map -> now.test(map) && !granted.contains(map))
              .findFirst();
      if (next.isEmpty()) {
        return;
      }
      subscribe(next.get(), retained.applyAsInt(next.get()));
    }
  }

  private static List<TopicMap> withoutCovered(List<TopicMap> maps) {
    List<TopicMap> left = new ArrayList<>(maps);
    for (TopicMap map : maps) {
      if (left.stream()
          .anyMatch(
              other ->
                  !other.equals(map)
                      && other.qos() >= map.qos()
                      && Topics.covers(other.filter(), map.filter()))) {
        left.remove(map);
      }
    }
    return left;
  }

  void subscribe(TopicMap map, int retained) throws IOException, InterruptedException {
    ask(map, List.of(option(map, map.qos(), retained)));
  }

  /// Fetches the retained messages by subscribing at QoS 0, because Mosquitto sends QoS 0 messages
  /// even if its queue is full. A second entry in the same SUBSCRIBE packet restores the original
  /// QoS. [MQTT-3.8.4-5]
  void fetchAtQos0(TopicMap map) throws IOException, InterruptedException {
    ask(map, List.of(option(map, 0, ALWAYS), option(map, map.qos(), NEVER)));
  }

  private Packet.Subscription option(TopicMap map, int qos, int retained) {
    boolean v5 = link.version.isV5();
    return new Packet.Subscription(
        map.filter(),
        Math.min(qos, link.limit(Property.MAXIMUM_QOS, 2)),
        v5,
        v5,
        v5 ? retained : ALWAYS);
  }

  private void ask(TopicMap map, List<Packet.Subscription> options)
      throws IOException, InterruptedException {
    var suspect = new Suspect(Suspect.Kind.SUBSCRIBE, map.filter(), 0);
    long fetches = options.stream().filter(option -> option.retainHandling() == ALWAYS).count();
    Properties properties = Properties.NONE;
    for (int i = 0; i < fetches && copies != null; i++) {
      properties = copies.onFetch(map.filter());
    }
    if (!(requester.ask(suspect, new Packet.Subscribe(REQUEST_ID, properties, options))
        instanceof Packet.Suback suback)) {
      refused.put(map, link.name + " closes the connection in response to " + suspect);
    } else if (suback.reasons().getLast().isError()) {
      refused.put(
          map,
          "%s refused %s: %s"
              .formatted(
                  link.name,
                  suspect,
                  MqttLink.describe(suback.reasons().getLast(), suback.properties())));
    } else {
      granted.add(map);
      refused.remove(map);
    }
    if (copies != null && refused.containsKey(map)) {
      copies.onRefused(map.filter());
    }
  }

  void unsubscribeOthers(Collection<String> before) throws IOException, InterruptedException {
    for (String filter : before) {
      if (Stream.concat(granted.stream(), refused.keySet().stream())
          .noneMatch(map -> map.filter().equals(filter))) {
        requester.ask(
            new Suspect(Suspect.Kind.UNSUBSCRIBE, filter, 0),
            new Packet.Unsubscribe(REQUEST_ID, Properties.NONE, List.of(filter)));
      }
    }
  }

  void retryRefused() throws IOException, InterruptedException {
    for (TopicMap map : List.copyOf(refused.keySet())) {
      subscribe(map, ALWAYS);
    }
    List<String> before = granted.stream().map(TopicMap::filter).toList();
    granted.retainAll(withoutCovered(granted()));
    unsubscribeOthers(before);
  }

  List<TopicMap> granted() {
    return List.copyOf(granted);
  }

  /// Returns why the first refused filter was refused, or null if no filter is refused.
  @Nullable String problem() {
    return refused.values().stream().findFirst().orElse(null);
  }
}
