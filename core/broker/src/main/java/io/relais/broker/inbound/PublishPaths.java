package io.relais.broker.inbound;

import io.relais.broker.routing.ChosenMembers;
import io.relais.broker.routing.Delivery;
import io.relais.broker.routing.Route;
import io.relais.broker.settings.AckLevel;
import io.relais.broker.trace.MessageTrace;
import io.relais.cluster.ordering.Lane;
import io.relais.storage.Command;
import io.relais.storage.Outcome;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Decides how the messages of one publisher reach subscribers: directly, or through the store.
/// Keeps the messages in order across the two paths. This interface covers everything that
/// [Inbound] does differently on a single node ([SingleNodePaths]) and in a cluster
/// ([ClusterPaths]).
///
/// Owner: the publisher's loop.
public interface PublishPaths {
  /// Called when the store has given the session to this connection.
  void open();

  /// Called when the connection has ended.
  ///
  /// @param onDone runs once none of the publisher's messages can still need the store
  void end(Runnable onDone);

  /// Whether the message could overtake earlier messages that are still being sent directly to
  /// other nodes. If so, the caller must delay it with [#afterForwarding].
  ///
  /// @param isComplete whether the topic's cached subscribers (`route`) are known to be complete,
  ///   see [#isComplete]
  boolean wouldOvertake(Delivery message, Route route, boolean isComplete);

  /// Runs a task when other nodes have delivered the publisher's earlier messages of this QoS.
  /// Until then, the publisher is paused.
  void afterForwarding(int qos, Runnable task);

  /// Whether a subscriber could get this message before earlier messages of a higher QoS that are
  /// still waiting for the store or for other nodes.
  boolean wouldOvertakeWrites(Delivery message, Route route);

  /// Whether any of the publisher's QoS 1 or 2 messages are waiting for the store or for other
  /// nodes.
  boolean hasWrites();

  /// Sets the one observer that runs whenever [#hasWrites] may have become false.
  void observeWrites(Runnable observer);

  /// Whether the topic's cached subscribers (`route`) are known to include all that a message of
  /// this QoS must reach. In a cluster, this node may not know the latest subscriptions on other
  /// nodes.
  boolean isComplete(int qos, Route route);

  /// Chooses how the message being published reaches its subscribers: directly or through the
  /// store. Returns true if the message must wait for the store or for other nodes, in which case
  /// the caller must call [#append] next, unless it refuses the message.
  ///
  /// @param mustStore whether the store has to keep the message or its packet ID
  /// @param isComplete whether the topic's cached subscribers (`route`) are known to be complete,
  ///   see [#isComplete]
  boolean needsAnswer(int qos, Route route, boolean mustStore, boolean isComplete);

  /// Submits the message being published to the store or to other nodes, and ensures that connected
  /// subscribers get it.
  ///
  /// @param mayBeRefused whether the store or the message's tenant is near a limit
  /// @param onOutcome receives the result once the store or the other nodes have responded
  void append(
      Command.Append append,
      Lane.@Nullable Series series,
      boolean mayBeRefused,
      Route route,
      ChosenMembers members,
      @Nullable MessageTrace trace,
      Consumer<Outcome> onOutcome);

  /// Whether the cluster has had no majority for several seconds.
  boolean isStoreSilent();

  /// Called when the cluster has had no majority for several seconds.
  void onSilentStore();

  /// Whether [#onSilentStore] has delivered a message that was raised from QoS 0. Valid until the
  /// message's outcome has been handled.
  default boolean wasDeliveredEarly(Command.Append append) {
    return false;
  }

  /// Returns how safely a message is stored once the store has kept it: in memory, on this node's
  /// disk, or on a majority of the cluster.
  AckLevel storedLevel();
}
