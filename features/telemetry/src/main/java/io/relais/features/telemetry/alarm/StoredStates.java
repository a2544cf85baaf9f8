package io.relais.features.telemetry.alarm;

import io.relais.cluster.Store;
import io.relais.cluster.ordering.Lane;
import io.relais.connectors.aside.BlockingLane;
import io.relais.storage.ClusterFormats;
import io.relais.storage.Command;
import io.relais.storage.Documents;
import java.io.IOException;
import java.util.NavigableMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Keeps nothing until a cluster's upgrade is finalized, because a leader of version 1 would read
/// messages without updating the documents.
final class StoredStates implements StateDocuments {
  private static final String COLLECTION = "alarm-states";

  private final Store store;
  private final Lane lane;
  private final BlockingLane barrier;
  private final AtomicLong unconfirmedBytes = new AtomicLong();

  StoredStates(Store store) {
    this.store = store;
    lane = store.lane(Runnable::run);
    barrier = new BlockingLane(store, store.lane(Runnable::run));
  }

  @Override
  public NavigableMap<String, String> all() {
    return store.documents().all(COLLECTION);
  }

  @Override
  public void put(String id, @Nullable String text) {
    if (store.format() >= ClusterFormats.NINTH && store.leads()) {
      long bytes = Documents.bytes(id, text);
      unconfirmedBytes.addAndGet(bytes);
      // ConditionWatch repeats a change that was refused.
      lane.submitLater(
          text == null
              ? new Command.DropDocument(COLLECTION, id)
              : new Command.PutDocument(COLLECTION, id, false, text),
          unused -> unconfirmedBytes.addAndGet(-bytes));
      lane.flush();
    }
  }

  @Override
  public boolean hasSpareRoom() {
    return store.documents().bytes(COLLECTION) + unconfirmedBytes.get()
        < store.documents().collectionBytesMax() / 2;
  }

  @Override
  public void awaitCurrent() throws IOException, InterruptedException {
    if (store.isShared()) {
      barrier.submit(new Command.DropDocument(COLLECTION, ""));
    }
  }
}
