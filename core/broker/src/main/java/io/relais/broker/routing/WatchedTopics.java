package io.relais.broker.routing;

import io.relais.broker.trace.Watch;
import io.relais.storage.Message;

/// Wraps an operator's request to trace certain topics ([Watch]) as an internal message listener.
/// Such a listener, a [Tap], can be added to the subscription tree, so that looking up a topic's
/// subscribers also finds the request.
public record WatchedTopics(Watch watch) implements Tap {
  /// Does nothing, because the `MessageTrace` of the message already records everything.
  @Override
  public void offer(Message message) {}
}
