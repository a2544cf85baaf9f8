package io.relais.broker.control;

import io.relais.broker.administration.Administration;
import io.relais.cluster.Store;
import io.relais.storage.Command;
import io.relais.storage.Outcome;
import java.time.Instant;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;

/// Provides the stored JSON documents that all nodes share, such as bans and configuration
/// revisions, and this node's role in the cluster. May be called from any thread.
public interface DocumentStore {
  /// The name of this node.
  String node();

  /// Whether this node does the work that only one node in a cluster may do.
  boolean leads();

  /// Whether changes can be stored now.
  boolean hasQuorum();

  /// Whether every node can read data of this cluster format, which is the version number of the
  /// data that nodes exchange. The versions are listed in `ClusterFormats`.
  boolean hasFormat(int format);

  /// Returns the time on the store's clock, on which all nodes agree. It never runs backwards.
  long logTimeMillis();

  /// Converts a time on the store's clock to the system clock time that users see.
  Instant toInstant(long logTimeMillis);

  /// Returns the documents of a collection as strings, keyed by ID.
  NavigableMap<String, String> texts(String collection);

  long collectionBytesMax();

  /// @param change a command that creates, replaces or deletes a document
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
