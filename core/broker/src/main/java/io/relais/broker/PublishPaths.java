package io.relais.broker;

import io.relais.broker.trace.MessageTrace;
import io.relais.cluster.Lane;
import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// How the messages of one publisher reach subscribers: directly, or through the store. It keeps
/// them in order across the two paths. This is all that [Inbound] does differently on a single node
/// ([SingleNodePaths]) and in a cluster ([ClusterPaths]).
///
/// Owner: the publisher's loop.
interface PublishPaths {
  /// Whether a message must wait for [#afterCrossing].
  boolean wouldOvertake(Delivery message);

  /// Runs a task when other nodes have delivered the publisher's earlier messages. Until then, the
  /// publisher is paused.
  void afterCrossing(Runnable then);

  /// Whether the route has all subscribers that a message of this QoS must reach.
  boolean isComplete(int qos, Route route);

  /// Chooses the path of a message. If it takes the store, call [#append] next.
  ///
  /// @param mustStore whether the store has to keep something of it
  /// @param isComplete the result of [#isComplete]
  boolean takesStore(int qos, Route route, boolean mustStore, boolean isComplete);

  /// Submits the loop's current message, and sees that connected subscribers get it.
  ///
  /// @param answered gets the outcome, and must call [#onStored] first
  void append(
      Command.Append append,
      Lane.@Nullable Series series,
      Route route,
      ChosenMembers members,
      @Nullable MessageTrace trace,
      Consumer<Outcome> answered);

  /// The store has answered [#append].
  ///
  /// @param isNew false if it refused the message, or had it already
  void onStored(
      Message message,
      boolean isNew,
      Route route,
      ChosenMembers members,
      @Nullable MessageTrace trace);

  /// The cluster has had no majority for some seconds.
  void onSilentStore();

  /// The level that a message reaches if the store keeps it.
  AckLevel storedLevel();
}
