package io.relais.broker.routing;

import io.relais.broker.Tap;
import io.relais.broker.trace.Watch;
import io.relais.storage.Message;

/// Wraps a [Watch], an operator's request to trace certain topics, as a [Tap]. Taps can be added to
/// the subscription tree, so the watch then appears in the routes of matching topics.
public record WatchedTopics(Watch watch) implements Tap {
  /// Does nothing, because the `MessageTrace` of the message already records everything.
  @Override
  public void offer(Message message) {}
}
