package io.relais.embedded;

import io.relais.spi.Broker;

/// The registration of a message or event listener in this application, as returned by
/// [Relais#subscribe] and [Relais#onEvent]. This class is thread-safe.
///
/// # Lifecycle
///
/// The listener is called until you close the subscription or the broker. When the broker closes,
/// the listener has five seconds to process its backlog before it is interrupted, and it can no
/// longer publish.
///
/// # Threads
///
/// Each listener has a dedicated thread, which makes one call at a time, in order. The listener may
/// block, and may publish messages.
///
/// A subscription has no MQTT session, and never slows publishers down. If the listener's backlog
/// exceeds an eighth of [RelaisBuilder#memoryBytes], further messages are dropped and counted in
/// [#dropped]. If you need every message, use a [io.relais.spi.Sink], or an MQTT client with a
/// persistent session.
///
/// # Failures
///
/// If the listener throws, the broker logs the exception and continues with the next message or
/// event. The call is not repeated.
public final class Subscription implements Broker.Listening {
  private final Broker.Listening feed;

  Subscription(Broker.Listening feed) {
    this.feed = feed;
  }

  /// Returns how many messages or events the listener has missed because its backlog was full.
  @Override
  public long dropped() {
    return feed.dropped();
  }

  /// Unregisters the listener and discards its backlog. A call that has already started runs to
  /// completion, but this method does not wait for it.
  @Override
  public void close() {
    feed.close();
  }
}
