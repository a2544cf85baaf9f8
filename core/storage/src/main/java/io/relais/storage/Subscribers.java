package io.relais.storage;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// The sessions that subscribe to one filter, by client ID. Every change takes constant time.
///
/// Owner: the applier. Any thread may call [#size].
final class Subscribers {
  /// The subscriptions by client ID. Most filters have only one session, so this starts as an
  /// immutable map, which needs far less memory than a mutable one.
  private Map<String, StoredSubscription> byClient = Map.of();

  private int withQos1;
  private int withQos2;

  void put(String clientId, StoredSubscription subscription) {
    StoredSubscription before = byClient.get(clientId);
    if (byClient.size() == (before == null ? 0 : 1)) {
      byClient = Map.of(clientId, subscription);
    } else {
      if (byClient.size() == 1) {
        byClient = new HashMap<>(byClient);
      }
      byClient.put(clientId, subscription);
    }
    count(before, -1);
    count(subscription, 1);
  }

  void remove(String clientId) {
    StoredSubscription before = byClient.get(clientId);
    if (before == null) {
      return;
    }
    if (byClient.size() == 1) {
      byClient = Map.of();
    } else {
      byClient.remove(clientId);
    }
    count(before, -1);
  }

  private void count(@Nullable StoredSubscription subscription, int change) {
    int qos = subscription == null ? 0 : subscription.qos();
    withQos1 += qos == 1 ? change : 0;
    withQos2 += qos == 2 ? change : 0;
  }

  /// The highest QoS of the subscriptions, or -1 if there are none.
  int qosMax() {
    return withQos2 > 0 ? 2 : withQos1 > 0 ? 1 : isEmpty() ? -1 : 0;
  }

  @Nullable StoredSubscription get(String clientId) {
    return byClient.get(clientId);
  }

  Set<String> clientIds() {
    return byClient.keySet();
  }

  void forEach(BiConsumer<String, StoredSubscription> action) {
    byClient.forEach(action);
  }

  int size() {
    return byClient.size();
  }

  boolean isEmpty() {
    return byClient.isEmpty();
  }
}
