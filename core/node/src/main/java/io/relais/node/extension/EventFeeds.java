package io.relais.node.extension;

import static java.util.Objects.requireNonNull;

import io.relais.broker.access.Client;
import io.relais.broker.count.Drop;
import io.relais.broker.events.ClientObserver;
import io.relais.protocol.Packet;
import io.relais.spi.Broker;
import io.relais.spi.Event;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/// Converts client activity into [Event]s.
///
/// Owner: any thread.
final class EventFeeds implements ClientObserver {
  private static final int EVENT_BYTES = 400;

  private final Broker broker;
  private final Map<Feed, Consumer<Event>> listeners = new ConcurrentHashMap<>();

  EventFeeds(Broker broker) {
    this.broker = broker;
  }

  void add(Feed feed, Consumer<Event> listener) {
    listeners.put(feed, listener);
    feed.onClosed(() -> listeners.remove(feed));
  }

  @Override
  public Object attach(Packet.Connect connect) {
    return PluginClient.Attachment.of(connect);
  }

  @Override
  public void onConnected(Client client) {
    emit(client, "", Event.Connected::new);
  }

  @Override
  public void onDisconnected(Client client, String cause) {
    emit(client, cause, pluginClient -> new Event.Disconnected(pluginClient, cause));
  }

  @Override
  public void onSubscribed(Client client, String filter, int qos) {
    emit(client, filter, pluginClient -> new Event.Subscribed(pluginClient, filter, qos));
  }

  @Override
  public void onUnsubscribed(Client client, String filter) {
    emit(client, filter, pluginClient -> new Event.Unsubscribed(pluginClient, filter));
  }

  @Override
  public void onDropped(Drop drop) {
    if (!listeners.isEmpty()) {
      emit(
          new Event.Dropped(
              requireNonNull(drop.reason().reason()),
              drop.topic(),
              drop.clientId(),
              drop.publisher(),
              drop.qos()),
          drop.topic().length());
    }
  }

  private void emit(Client client, String text, Function<PluginClient, Event> event) {
    if (!listeners.isEmpty()) {
      var seen = new PluginClient(client, broker);
      emit(event.apply(seen), seen.characters() + text.length());
    }
  }

  private void emit(Event event, int characters) {
    listeners.forEach(
        (feed, listener) -> feed.offer(EVENT_BYTES + 2 * characters, () -> listener.accept(event)));
  }
}
