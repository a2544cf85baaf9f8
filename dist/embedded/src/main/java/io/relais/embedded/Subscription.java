package io.relais.embedded;

import io.relais.spi.Broker;

/// The registration of a message or event listener in this application, as returned by
/// [Relais#subscribe] and [Relais#onEvent]. The listener's *backlog* consists of the messages or
/// events that are waiting for it in memory. This class is thread-safe.
///
/// # Lifecycle
///
/// The listener is called until you close the subscription or the broker. When the broker closes,
/// the listener has five seconds to process its backlog, and cannot publish during that time. It is
/// then interrupted.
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

  /// Returns how many messages or events the broker has dropped because the listener was too slow.
  /// This happens when the messages or events that are waiting for the listener exceed an eighth of
  /// [RelaisBuilder#memoryBytes].
  @Override
  public long dropped() {
    return feed.dropped();
  }

  /// Unregisters the listener, and discards the messages or events that are still waiting for it. A
  /// call of the listener that has already started runs to completion, but this method does not
  /// wait for it.
  @Override
  public void close() {
    feed.close();
  }
}
