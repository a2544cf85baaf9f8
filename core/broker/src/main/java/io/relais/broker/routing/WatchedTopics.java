package io.relais.broker.routing;

import io.relais.broker.Tap;
import io.relais.broker.trace.Watch;
import io.relais.storage.Message;

/// Adds a [Watch] of topics to the subscription tree, so that routes contain it.
public record WatchedTopics(Watch watch) implements Tap {
  /// Does nothing, because the `MessageTrace` of the message already records everything.
  @Override
  public void offer(Message message) {}
}
