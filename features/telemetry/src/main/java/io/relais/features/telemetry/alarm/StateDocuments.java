package io.relais.features.telemetry.alarm;

import io.relais.cluster.Store;
import java.io.IOException;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/// The documents in which the leader keeps the state of the value alarms.
///
/// Owner: the lock of [ValueAlarms], except for [#awaitCurrent].
public interface StateDocuments {
  /// A live view, sorted by ID.
  NavigableMap<String, String> all();

  /// Changes a document without waiting, and without causing a disk sync. The store applies the
  /// change before the commands that this node submits later, such as the offset of the alarms.
  ///
  /// @param text null deletes the document
  void put(String id, @Nullable String text);

  /// Whether there is room for more than the documents of the listed series.
  boolean hasSpareRoom();

  /// Waits until [#all] has the changes of the previous leader.
  void awaitCurrent() throws IOException, InterruptedException;

  static StateDocuments of(Store store) {
    return new StoredStates(store);
  }
}
