package io.relais.broker.events;

import io.relais.broker.access.Client;
import io.relais.broker.count.Counter;
import io.relais.broker.count.Drop;
import io.relais.broker.count.Drops;
import io.relais.broker.loop.Loop;
import io.relais.broker.routing.Distributor;
import io.relais.cluster.time.CalendarTime;
import io.relais.protocol.Mount;
import io.relais.protocol.Packet;
import io.relais.protocol.ReasonCode;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Message;
import io.relais.storage.StoredSubscription;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Publishes client events under `$events/client/...`, and a sample of dropped messages under
/// `$events/message/dropped`. The events have QoS 0, and are created only if there is a subscriber.
///
/// All events of a client are published by one loop, which is selected by a hash of the client ID.
/// So the events stay in order even if the client reconnects on another loop.
///
/// Owner: any loop. Limits: [#IN_TRANSIT_MAX] events that are not published yet. Further events are
/// dropped and counted. Events are also dropped and counted if the publishing loop passes messages
/// to another loop faster than that loop can deliver them.
public final class ClientEvents {
  static final int IN_TRANSIT_MAX = 100_000;

  private static final Logger LOG = LoggerFactory.getLogger(ClientEvents.class);

  private static final Topic CONNECTED = new Topic("$events/client/connected");
  private static final Topic DISCONNECTED = new Topic("$events/client/disconnected");
  private static final Topic SUBSCRIBED = new Topic("$events/client/subscribed");
  private static final Topic UNSUBSCRIBED = new Topic("$events/client/unsubscribed");
  private static final Topic DROPPED = new Topic("$events/message/dropped");

  private record Topic(String name, byte[] bytes) {
    Topic(String name) {
      this(name, Message.topicBytes(name));
    }
  }

  // whether events are published; checked when a client connects, disconnects or subscribes
  private volatile boolean on;
  private volatile @Nullable ClientObserver observer;
  private final List<Distributor> distributors;
  private final Drops drops;
  private final CalendarTime calendar;
  private final AtomicInteger inTransit = new AtomicInteger();

  public ClientEvents(
      boolean on, List<Distributor> distributors, Drops drops, CalendarTime calendar) {
    this.calendar = calendar;
    this.on = on;
    this.distributors = distributors;
    this.drops = drops;
  }

  /// Turns events on or off. May be called from any thread.
  void setEnabled(boolean enabled) {
    on = enabled;
  }

  public void observe(ClientObserver newObserver) {
    observer = newObserver;
    drops.setAllDropsListener(newObserver::onDropped);
  }

  Client attached(Client client, Packet.Connect connect) {
    ClientObserver currentObserver = observer;
    return currentObserver == null
        ? client
        : client.withAttachment(currentObserver.attach(connect));
  }

  private void notifyObserver(Consumer<ClientObserver> notification) {
    Optional.ofNullable(observer).ifPresent(notification);
  }

  void connected(Loop loop, Client client) {
    notifyObserver(target -> target.onConnected(client));
    announce(CONNECTED, loop, client, (json, view) -> json);
  }

  /// @param reason the reason code, or null if the connection was lost
  void disconnected(Loop loop, Client client, @Nullable ReasonCode reason) {
    notifyObserver(target -> target.onDisconnected(client, reasonName(reason)));
    announce(
        DISCONNECTED,
        loop,
        client,
        (json, view) -> text(json.append(",\"reason\":"), reasonName(reason)));
  }

  /// Returns the name that events use for a disconnect reason.
  ///
  /// @param reason the reason code, or null if the connection was lost
  public static String reasonName(@Nullable ReasonCode reason) {
    return switch (reason) {
      case null -> "connection-lost";
      case SUCCESS, DISCONNECT_WITH_WILL -> "client-disconnected";
      default -> reason.name().toLowerCase(Locale.ROOT).replace('_', '-');
    };
  }

  public void subscribed(Loop loop, Client client, StoredSubscription subscription) {
    notifyObserver(
        target -> target.onSubscribed(client, subscription.filter().text(), subscription.qos()));
    announce(SUBSCRIBED, loop, client, (json, view) -> add(subscription, json, view));
  }

  public void unsubscribed(Loop loop, Client client, StoredSubscription subscription) {
    notifyObserver(target -> target.onUnsubscribed(client, subscription.filter().text()));
    announce(UNSUBSCRIBED, loop, client, (json, view) -> add(subscription, json, view));
  }

  private static StringBuilder add(
      StoredSubscription subscription, StringBuilder json, UnaryOperator<String> view) {
    SubscriptionFilter filter = subscription.filter();
    String seen =
        new SubscriptionFilter(filter.kind(), filter.group(), view.apply(filter.filter())).text();
    return text(json.append(",\"filter\":"), seen).append(",\"qos\":").append(subscription.qos());
  }

  /// Publishes an event. If the client belongs to a tenant, a copy is published under the tenant's
  /// topic prefix. In that copy, the client ID and the filter appear without the tenant's prefix.
  private void announce(
      Topic topic,
      Loop loop,
      Client client,
      BiFunction<StringBuilder, UnaryOperator<String>, StringBuilder> details) {
    if (isWanted(loop, topic)) {
      publish(
          topic,
          loop,
          client,
          details.apply(begin(loop, client, client.clientId()), UnaryOperator.identity()));
    }
    Mount mount = client.mount();
    if (mount != null) {
      var tenantTopic = new Topic(mount.mounted(topic.name));
      if (isWanted(loop, tenantTopic)) {
        publish(
            tenantTopic,
            loop,
            client,
            details.apply(begin(loop, client, client.ownId()), mount::unmounted));
      }
    }
  }

  private boolean isWanted(Loop loop, Topic topic) {
    return on && hasSubscribers(loop, topic);
  }

  private Distributor distributor(Loop loop) {
    return distributors.get(loop.index());
  }

  private boolean hasSubscribers(Loop loop, Topic topic) {
    return distributor(loop).routes().of(topic.name, topic.bytes).hasListeners();
  }

  private void publish(Topic topic, Loop from, Client client, StringBuilder json) {
    if (inTransit.incrementAndGet() > IN_TRANSIT_MAX) {
      inTransit.decrementAndGet();
      lost(topic, from, client.clientId(), json.length());
      return;
    }
    byte[] payload = json.append('}').toString().getBytes(StandardCharsets.UTF_8);
    Loop loop =
        distributors.get(Math.floorMod(client.clientId().hashCode(), distributors.size())).loop();
    try {
      loop.eventLoop().execute(() -> publish(topic, loop, payload));
    } catch (RejectedExecutionException e) {
      inTransit.decrementAndGet(); // the loops are stopping one by one; no subscribers remain
    }
  }

  private void publish(Topic topic, Loop loop, byte[] payload) {
    inTransit.decrementAndGet();
    if (loop.isAhead()) {
      lost(topic, loop, null, payload.length);
      return;
    }
    distributor(loop).publish(Message.of(topic.name, payload, 0, false));
  }

  private void lost(Topic topic, Loop loop, @Nullable String clientId, int bytes) {
    loop.counters().increment(Counter.DROPPED_EVENTS);
    drops.note(Counter.DROPPED_EVENTS, loop.nowMillis(), topic.name, clientId, null, 0, bytes);
  }

  /// Publishes an event about a dropped message. May be called from any thread. The event is
  /// published later, because this method can be called in the middle of a delivery. If the dropped
  /// message is itself an event, it is not reported, because that could cause an endless chain of
  /// events.
  public void dropped(Drop drop) {
    if (!on || drop.topic().startsWith("$events/")) {
      return;
    }
    Loop loop = distributors.getFirst().loop();
    try {
      loop.eventLoop().execute(() -> publish(drop, loop));
    } catch (RejectedExecutionException e) {
      LOG.debug(
          "A dropped message was not reported, because the broker is stopping: {}", e.toString());
    }
  }

  private void publish(Drop drop, Loop loop) {
    if (!hasSubscribers(loop, DROPPED) || loop.isAhead()) {
      return;
    }
    var json = new StringBuilder(256).append("{\"reason\":");
    text(json, drop.reason().reason()).append(",\"topic\":");
    text(json, drop.topic()).append(",\"clientId\":");
    text(json, drop.clientId()).append(",\"publisher\":");
    text(json, drop.publisher()).append(",\"qos\":").append(drop.qos());
    json.append(",\"payloadBytes\":").append(drop.payloadBytes()).append(",\"time\":");
    text(json, time(drop.timeMillis())).append('}');
    byte[] payload = json.toString().getBytes(StandardCharsets.UTF_8);
    distributor(loop).publish(Message.of(DROPPED.name, payload, 0, false));
  }

  // ---- JSON

  /// Starts a JSON object with the fields that all events have.
  private StringBuilder begin(Loop loop, Client client, String clientId) {
    var json = new StringBuilder(256).append("{\"clientId\":");
    text(json, clientId).append(",\"username\":");
    text(json, client.username()).append(",\"address\":");
    text(json, Client.written(client.address())).append(",\"listener\":");
    text(json, client.listener()).append(",\"protocol\":");
    text(json, client.version().label()).append(",\"time\":");
    return text(json, time(loop.nowMillis()));
  }

  private String time(long logTimeMillis) {
    return calendar.toInstant(logTimeMillis).toString();
  }

  private static StringBuilder text(StringBuilder json, @Nullable String text) {
    if (text == null) {
      return json.append("null");
    }
    json.append('"');
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '"' || c == '\\') {
        json.append('\\').append(c);
      } else if (c < ' ') {
        json.append("\\u%04x".formatted((int) c));
      } else {
        json.append(c);
      }
    }
    return json.append('"');
  }
}
