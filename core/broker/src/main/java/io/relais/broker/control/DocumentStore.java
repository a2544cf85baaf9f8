package io.relais.broker.control;

import io.relais.broker.Administration;
import io.relais.cluster.Store;
import io.relais.storage.Command;
import io.relais.storage.Outcome;
import java.time.Instant;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;

/// The documents that all nodes share, and the place of this node among them. Any thread may ask.
public interface DocumentStore {
  /// The name of this node.
  String node();

  /// Whether this node does the work that only one of a cluster may do.
  boolean leads();

  /// Whether changes can be stored now.
  boolean hasQuorum();

  /// Whether every node reads what this cluster format has brought.
  boolean hasFormat(int format);

  /// The time on which all nodes agree. It never goes back.
  long logTimeMillis();

  /// Converts a log time to the calendar time that users see.
  Instant toInstant(long logTimeMillis);

  /// By ID.
  NavigableMap<String, String> texts(String collection);

  long collectionBytesMax();

  /// @param change puts, replaces or drops a document
  CompletableFuture<Outcome> submit(Command change);

  static DocumentStore of(Administration broker) {
    Store store = broker.store();
    return new DocumentStore() {
      @Override
      public String node() {
        return store.node();
      }

      @Override
      public boolean leads() {
        return store.leads();
      }

      @Override
      public boolean hasQuorum() {
        return store.hasQuorum();
      }

      @Override
      public boolean hasFormat(int format) {
        return store.format() >= format;
      }

      @Override
      public long logTimeMillis() {
        return store.logTimeMillis();
      }

      @Override
      public Instant toInstant(long logTimeMillis) {
        return store.calendar().toInstant(logTimeMillis);
      }

      @Override
      public NavigableMap<String, String> texts(String collection) {
        return store.documents().all(collection);
      }

      @Override
      public long collectionBytesMax() {
        return store.documents().collectionBytesMax();
      }

      @Override
      public CompletableFuture<Outcome> submit(Command change) {
        return broker.submit(change);
      }
    };
  }
}
