package io.relais.broker;

import io.relais.broker.trace.MessageTrace;
import io.relais.cluster.Lane;
import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The paths of one publisher on a single node. Connected subscribers get a message at once, also
/// if it goes to the store. Only QoS 2 waits for the store, which finds duplicates.
///
/// Owner: the publisher's loop.
final class SingleNodePaths implements PublishPaths {
  private final Distributor distributor;
  private final AckLevel storedLevel;
  private final int[] onTheWay = new int[3]; // to the store, by QoS

  SingleNodePaths(Distributor distributor, AckLevel storedLevel) {
    this.distributor = distributor;
    this.storedLevel = storedLevel;
  }

  @Override
  public boolean wouldOvertake(Delivery message) {
    return false;
  }

  @Override
  public void afterCrossing(Runnable then) {
    then.run();
  }

  @Override
  public boolean isComplete(int qos, Route route) {
    return true;
  }

  @Override
  public boolean takesStore(int qos, Route route, boolean mustStore, boolean isComplete) {
    // If earlier messages wait for the store, later ones must not overtake them.
    return mustStore || onTheWay[qos] > 0 && (qos == 2 || route.durableQosMax() >= 0);
  }

  @Override
  public void append(
      Command.Append append,
      Lane.@Nullable Series series,
      Route route,
      ChosenMembers members,
      @Nullable MessageTrace trace,
      Consumer<Outcome> answered) {
    int qos = append.message().qos();
    if (qos < 2) {
      distributor.distribute(route, members, true);
    }
    onTheWay[qos]++;
    distributor.loop().lane().submit(append, series, _ -> {}, answered);
  }

  @Override
  public void onStored(
      Message message,
      boolean isNew,
      Route route,
      ChosenMembers members,
      @Nullable MessageTrace trace) {
    onTheWay[message.qos()]--;
    if (isNew && message.qos() == 2) {
      distributor.distributeStored(message, route, members, trace);
    }
  }

  @Override
  public void onSilentStore() {}

  @Override
  public AckLevel storedLevel() {
    return storedLevel;
  }
}
