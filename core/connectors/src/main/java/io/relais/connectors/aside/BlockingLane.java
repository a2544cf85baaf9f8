package io.relais.connectors.aside;

import io.relais.cluster.Store;
import io.relais.cluster.ordering.Lane;
import io.relais.storage.Command;
import io.relais.storage.KeptState;
import io.relais.storage.Outcome;
import java.io.IOException;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/// Sends commands and queries to the store, and waits for their results.
///
/// Owner: any thread; this object's lock guards the lane. Limits: a query fails after
/// [#TIMEOUT_SECONDS]. A command waits as long as the store has a quorum, because it can still take
/// effect after a failure, and a second attempt would then apply it twice.
public final class BlockingLane {
  private static final long TIMEOUT_SECONDS = 10;

  private final Store store;
  private final Lane lane;

  public BlockingLane(Store store, Lane lane) {
    this.store = store;
    this.lane = lane;
  }

  /// @throws IOException if the store refuses the command, or has no quorum
  public void submit(Command command) throws IOException, InterruptedException {
    if (!store.hasQuorum()) {
      throw new IOException("the cluster has no quorum");
    }
    if (this.<Outcome>await(result -> lane.submit(command, result), store::hasQuorum)
        instanceof Outcome.Refused refused) {
      throw new IOException(refused.why());
    }
  }

  <T> T query(Function<KeptState, T> query) throws IOException, InterruptedException {
    return await(result -> lane.lookNow(query, result), () -> false);
  }

  private <T> T await(Consumer<Consumer<T>> request, BooleanSupplier waitsLonger)
      throws IOException, InterruptedException {
    var response = new ArrayBlockingQueue<T>(1);
    synchronized (this) {
      request.accept(response::add);
      lane.flush();
    }
    T result;
    while ((result = response.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS)) == null) {
      if (!waitsLonger.getAsBoolean()) {
        throw new IOException("the store did not respond within %d s".formatted(TIMEOUT_SECONDS));
      }
    }
    return result;
  }
}
