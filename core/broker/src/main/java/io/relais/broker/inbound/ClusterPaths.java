package io.relais.broker.inbound;

import io.relais.broker.client.ConnectionControl;
import io.relais.broker.client.PauseReason;
import io.relais.broker.forwarding.AppliedMessages;
import io.relais.broker.forwarding.DirectForwarder;
import io.relais.broker.forwarding.RemoteNodes;
import io.relais.broker.loop.Loop;
import io.relais.broker.routing.ChosenMembers;
import io.relais.broker.routing.Delivery;
import io.relais.broker.routing.Distributor;
import io.relais.broker.routing.RemoteSubscriber;
import io.relais.broker.routing.Route;
import io.relais.broker.settings.AckLevel;
import io.relais.broker.trace.MessageTrace;
import io.relais.cluster.Store;
import io.relais.cluster.ordering.Lane;
import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Keeps the messages of one publisher in order in a cluster. A message travels either through the
/// Raft log or directly to subscribers, and either path can be faster. So while messages are
/// pending in the log, later messages of the same QoS also use the log. Conversely, a message
/// enters the log only after earlier messages have been forwarded over the direct links between
/// nodes. [DirectForwarder] does the forwarding at QoS 1.
///
/// Owner: the publisher's loop.
public final class ClusterPaths implements PublishPaths {
  /// After this many messages have used the log only to stay in order, the publisher is paused
  /// until none of its messages are pending in the log. Without this pause, a fast publisher would
  /// always have messages in the log, and could never return to the faster direct path.
  private static final int FOLLOWERS_MAX = 256;

  /// How long a forwarded QoS 0 message is assumed to be in flight on a direct link. `Barrier` uses
  /// the same timeout for unresponsive nodes.
  private static final long FORWARDING_MILLIS = 1_000;

  private static final Outcome FORWARD_CONFIRMED = new Outcome.Appended(0, false, List.of());

  private final ConnectionControl connection;
  private final Distributor distributor;
  private final Loop loop;
  private final Store store;
  private final RemoteNodes remote;
  private final DirectForwarder forwarder;
  private final AppliedMessages applied;
  private final int[] inLog = new int[3]; // messages pending in the log, indexed by QoS
  private final int[] followers = new int[3];
  // the messages in the log that were raised from QoS 0, oldest first
  private final ArrayDeque<Upgraded> upgradedInLog = new ArrayDeque<>(0);
  private long forwardsUntilMillis;
  // a log position that includes this publisher's last message that went through the log
  private long stored;
  private int unconfirmedForwards; // QoS 1 messages that other nodes have not confirmed yet
  // whether the message being published goes directly to other nodes, bypassing the Raft log
  private boolean forwardsCurrent;
  // Set when a forwarded message timed out and was resent through the log. The other unconfirmed
  // messages must then be resent too, to stay in order.
  private boolean resends;
  private List<Runnable> afterPendingForwards = List.of();
  private Runnable writeObserver = () -> {};
  private boolean paused;

  public ClusterPaths(
      ConnectionControl connection,
      Distributor distributor,
      Store store,
      RemoteNodes remote,
      AppliedMessages applied) {
    this.connection = connection;
    this.distributor = distributor;
    this.loop = distributor.loop();
    this.store = store;
    this.remote = remote;
    this.forwarder = remote.forwarder(loop);
    this.applied = applied;
  }

  /// Records the current log position. The client's earlier connections may have put messages into
  /// the log, and directly forwarded messages must not overtake them.
  @Override
  public void open() {
    stored = remote.applied();
  }

  @Override
  public void end(Runnable onDone) {
    afterPendingForwards(onDone);
  }

  @Override
  public boolean wouldOvertake(Delivery message, Route route, boolean isComplete) {
    if (message.qos() == 0) {
      return message.retain() && loop.nowMillis() < forwardsUntilMillis;
    }
    // Choose the path once and remember it in `forwardsCurrent`. Other threads change the state of
    // the remote nodes, so a second check could give a different result.
    boolean isDirect =
        message.qos() == 1
            && isComplete
            && !message.retain()
            && !route.isDurable(1)
            && inLog[1] == 0;
    forwardsCurrent = isDirect && !resends && canForward(route) && haveApplied(route.nodes());
    return message.qos() == 1
        && unconfirmedForwards > 0
        && !forwardsCurrent
        && (!isDirect || route.hasOtherNodes());
  }

  /// Whether the message being published can be sent directly to other nodes at QoS 1, bypassing
  /// the Raft log.
  private boolean canForward(Route route) {
    for (RemoteSubscriber node : route.nodes()) {
      if (!node.confirms()) {
        return false;
      }
    }
    return route.hasOtherNodes() && route.isPlain() && forwarder.hasRoomFor(distributor.delivery());
  }

  private boolean haveApplied(RemoteSubscriber[] nodes) {
    for (RemoteSubscriber node : nodes) {
      if (!node.hasApplied(stored)) {
        return false;
      }
    }
    return true;
  }

  @Override
  public void afterForwarding(int qos, Runnable task) {
    connection.pause(PauseReason.ORDER);
    Runnable proceed =
        () -> {
          task.run();
          connection.resume(PauseReason.ORDER);
        };
    if (qos == 1) {
      afterPendingForwards(proceed);
      return;
    }
    forwardsUntilMillis = 0;
    distributor.flush();
    remote.afterCatchingUp(loop, proceed);
  }

  private void afterPendingForwards(Runnable task) {
    if (unconfirmedForwards == 0) {
      task.run();
    } else {
      afterPendingForwards = new ArrayList<>(afterPendingForwards);
      afterPendingForwards.add(task);
    }
  }

  @Override
  public boolean wouldOvertakeWrites(Delivery message, Route route) {
    if (message.qos() > 0 || message.retain() || inLog[0] > 0) {
      // No wait is needed: only QoS 0 messages wait, and only those that bypass the log, because
      // the log keeps its messages in order.
      return false;
    }
    return (inLog[1] + inLog[2] > 0 && route.hasListeners())
        || (unconfirmedForwards > 0 && route.hasOtherNodes());
  }

  @Override
  public boolean hasWrites() {
    return inLog[1] + inLog[2] + unconfirmedForwards > 0;
  }

  @Override
  public void observeWrites(Runnable observer) {
    writeObserver = observer;
  }

  @Override
  public boolean isComplete(int qos, Route route) {
    return qos == 0 || remote.isComplete(route, distributor.router());
  }

  @Override
  public boolean needsAnswer(int qos, Route route, boolean mustStore, boolean isComplete) {
    if (qos == 1 && forwardsCurrent) {
      followers[qos] = 0;
      return true;
    }
    boolean needsOtherNodes = qos > 0 && route.hasOtherNodes();
    if (mustStore || !isComplete || needsOtherNodes && (qos == 2 || !canForward(route))) {
      followers[qos] = 0;
    } else if (!needsOtherNodes && inLog[qos] == 0 || qos == 0 && isStoreSilent()) {
      // Bypass the Raft log. QoS 0 messages also bypass it while the cluster has no majority, so
      // that they keep flowing.
      if (route.hasOtherNodes()) {
        forwardsUntilMillis = loop.nowMillis() + FORWARDING_MILLIS;
        distributor.sendBehind(stored);
      }
      return false;
    } else if (++followers[qos] == FOLLOWERS_MAX) {
      paused = true;
      connection.pause(PauseReason.ORDER);
    }
    return true;
  }

  @Override
  public void append(
      Command.Append append,
      Lane.@Nullable Series series,
      boolean mayBeRefused,
      Route route,
      ChosenMembers members,
      @Nullable MessageTrace trace,
      Consumer<Outcome> onOutcome) {
    Message message = append.message();
    if (message.qos() != 1 || !forwardsCurrent) {
      if (inLog[message.qos()]++ == 0) {
        // hand off earlier messages to the other loops now, so that this one cannot overtake them
        distributor.flush();
      }
      Consumer<Distributor> send = to -> to.distributeStored(message, route, members, trace);
      if (series != null && series.isOffered()) {
        var upgraded = new Upgraded(append, route, send, new AtomicBoolean());
        upgradedInLog.add(upgraded);
        Consumer<Outcome> forget = unused -> upgradedInLog.remove(upgraded);
        log(append, series, send, upgraded.isSent, onOutcome.andThen(forget));
        if (isStoreSilent()) {
          onSilentStore();
        }
      } else {
        log(append, series, send, null, onOutcome);
      }
      return;
    }
    unconfirmedForwards++;
    forwarder.add(
        distributor.delivery(),
        route.nodes(),
        isConfirmed -> onSettled(isConfirmed, append, series, onOutcome));
    distributor.distribute(route, members, true);
  }

  /// A message in the log that [#onSilentStore] may deliver before it is applied.
  private record Upgraded(
      Command.Append append, Route route, Consumer<Distributor> send, AtomicBoolean isSent) {
    void sendEarly(Distributor to) {
      if (!isSent.getAndSet(true)) {
        send.accept(to);
        to.distributeUnqueued(append.message(), route);
      }
    }
  }

  @Override
  public boolean wasDeliveredEarly(Command.Append append) {
    return upgradedInLog.stream()
        .filter(upgraded -> upgraded.append.equals(append))
        .findFirst()
        .map(upgraded -> upgraded.isSent.get())
        .orElse(false);
  }

  /// Sends a message through the cluster's log.
  ///
  /// @param send delivers the message on this node once it has been applied
  /// @param isSent see [AppliedMessages#append]
  private void log(
      Command.Append append,
      Lane.@Nullable Series series,
      Consumer<Distributor> send,
      @Nullable AtomicBoolean isSent,
      Consumer<Outcome> onOutcome) {
    applied.append(
        loop,
        append,
        series,
        send,
        isSent,
        outcome -> {
          // Other nodes must apply the Raft log up to here before they deliver later messages from
          // this publisher that bypass the log.
          stored = remote.applied();
          onOutcome.accept(outcome);
        },
        () -> {
          onPassed(append.message().qos());
          writeObserver.run();
        });
  }

  private void onSettled(
      boolean isConfirmed,
      Command.Append append,
      Lane.@Nullable Series series,
      Consumer<Outcome> onOutcome) {
    if (isConfirmed && !resends) {
      onOutcome.accept(FORWARD_CONFIRMED);
    } else {
      resends = true;
      inLog[1]++;
      // pass no delivery callback, because this node's subscribers already have the message
      log(append, series, unused -> {}, null, onOutcome);
    }
    if (--unconfirmedForwards == 0) {
      resends = false;
      List<Runnable> waiting = afterPendingForwards;
      afterPendingForwards = List.of();
      waiting.forEach(Runnable::run);
      writeObserver.run();
    }
  }

  @Override
  public boolean isStoreSilent() {
    return store.silentMillis() >= Store.SILENCE_MILLIS_MAX;
  }

  @Override
  public void onSilentStore() {
    // The publisher's next messages keep QoS 0 and bypass the log, so they would overtake these.
    upgradedInLog.reversed().stream()
        .takeWhile(upgraded -> !upgraded.isSent.get())
        .toList()
        .reversed()
        .forEach(upgraded -> upgraded.sendEarly(distributor));
    stopWaiting();
  }

  @Override
  public AckLevel storedLevel() {
    return AckLevel.of(store);
  }

  /// Called when a message from the log has been applied and delivered on this node.
  private void onPassed(int qos) {
    if (--inLog[qos] > 0 || followers[qos] < FOLLOWERS_MAX) {
      return;
    }
    followers[qos] = 0;
    if (qos == 1) {
      // Direct forwarding can resume only when the other nodes have reported that they applied the
      // earlier messages. Their responses to this request contain their log positions.
      remote.afterCatchingUp(loop, this::stopWaiting);
    } else {
      stopWaiting();
    }
  }

  /// Resumes reading from the publisher.
  private void stopWaiting() {
    if (paused) {
      paused = false;
      connection.resume(PauseReason.ORDER);
    }
  }
}
