package io.relais.broker.routing;

import io.relais.broker.Tap;
import io.relais.broker.trace.Watch;
import io.relais.storage.Message;

/// Wraps a topic [Watch] as a tap, so that the watch can be added to the subscription tree and
/// appears in routes.
public record WatchedTopics(Watch watch) implements Tap {
  /// Does nothing, because the `MessageTrace` of the message already records everything.
  @Override
  public void offer(Message message) {}
}
