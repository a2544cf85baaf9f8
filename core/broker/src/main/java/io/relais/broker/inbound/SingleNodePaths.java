package io.relais.broker.inbound;

import io.relais.broker.forwarding.AppliedMessages;
import io.relais.broker.routing.ChosenMembers;
import io.relais.broker.routing.Delivery;
import io.relais.broker.routing.Distributor;
import io.relais.broker.routing.Route;
import io.relais.broker.settings.AckLevel;
import io.relais.broker.trace.MessageTrace;
import io.relais.cluster.ordering.Lane;
import io.relais.storage.Command;
import io.relais.storage.Outcome;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Decides whether a publisher's messages reach subscribers directly or through the store, on a
/// node without a cluster. Connected subscribers get a message immediately, even if it also goes to
/// the store. Two kinds of messages wait for the store, and are then delivered in its order (see
/// [AppliedMessages]): a QoS 2 message, because the store detects duplicates, and a message that an
/// MQTT 3 client would resend without end if the store refused it.
///
/// Owner: the publisher's loop.
public final class SingleNodePaths implements PublishPaths {
  private final Distributor distributor;
  private final AppliedMessages applied;
  private final AckLevel storedLevel;
  private final int[] inTransit = new int[3]; // messages in flight to the store, indexed by QoS
  private int undeliveredQos1; // those with QoS 1 that subscribers get after the store
  private Runnable writeObserver = () -> {};

  public SingleNodePaths(Distributor distributor, AppliedMessages applied, AckLevel storedLevel) {
    this.applied = applied;
    this.distributor = distributor;
    this.storedLevel = storedLevel;
  }

  @Override
  public void open() {}

  @Override
  public void end(Runnable onDone) {
    onDone.run();
  }

  @Override
  public boolean wouldOvertake(Delivery message, Route route, boolean isComplete) {
    return false;
  }

  @Override
  public void afterForwarding(int qos, Runnable task) {
    task.run();
  }

  @Override
  public boolean wouldOvertakeWrites(Delivery message, Route route) {
    if (inTransit[2] > 0) {
      return message.qos() < 2 && route.hasListeners();
    }
    if (undeliveredQos1 > 0) {
      return message.qos() == 0 && route.hasListeners();
    }
    // Only persistent sessions get QoS 1 messages from the store, so only they could receive a QoS
    // 0 message before an earlier QoS 1 message. This cannot happen if the QoS 0 message goes
    // through the store too, because the store keeps the order.
    return inTransit[1] > 0
        && message.qos() == 0
        && route.hasPersistents()
        && !message.retain()
        && inTransit[0] == 0;
  }

  @Override
  public boolean hasWrites() {
    return inTransit[1] + inTransit[2] > 0;
  }

  @Override
  public void observeWrites(Runnable observer) {
    writeObserver = observer;
  }

  @Override
  public boolean isComplete(int qos, Route route) {
    return true;
  }

  @Override
  public boolean needsAnswer(int qos, Route route, boolean mustStore, boolean isComplete) {
    // If earlier messages wait for the store, later ones must not overtake them.
    return mustStore
        || inTransit[qos] > 0 && (mustFollowUndelivered(qos) || route.durableQosMax() >= 0);
  }

  private boolean mustFollowUndelivered(int qos) {
    return qos == 2 || qos == 1 && undeliveredQos1 > 0;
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
    int qos = append.message().qos();
    boolean deliversLater = mustFollowUndelivered(qos) || mayBeRefused && series != null;
    int undelivered = deliversLater && qos == 1 ? 1 : 0;
    inTransit[qos]++;
    undeliveredQos1 += undelivered;
    Consumer<Outcome> stored =
        outcome -> {
          inTransit[qos]--;
          undeliveredQos1 -= undelivered;
          onOutcome.accept(outcome);
          writeObserver.run();
        };
    if (deliversLater) {
      applied.appendAndDeliver(
          distributor.loop(),
          append,
          series,
          to -> to.distributeStored(append.message(), route, members, trace),
          stored);
    } else {
      distributor.distributeEarly(append.message(), route, members);
      applied.appendEarly(distributor.loop(), append, series, stored);
    }
  }

  @Override
  public boolean isStoreSilent() {
    return false;
  }

  @Override
  public void onSilentStore() {}

  @Override
  public AckLevel storedLevel() {
    return storedLevel;
  }
}
