package io.relais.broker.control;

import io.relais.api.Json;
import io.relais.broker.administration.Administration;
import io.relais.storage.Command;
import io.relais.storage.Documents;
import io.relais.storage.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A named collection of JSON documents in the store. Each document is a serialized Java record of
/// type `T`.
///
/// Owner: any thread.
public final class DocumentCollection<T> {
  private final DocumentStore store;
  private final String collection;
  private final Class<T> type;
  private final UnaryOperator<T> beforeWrite;
  private final UnaryOperator<T> afterRead;

  public DocumentCollection(Administration broker, String collection, Class<T> type) {
    this(DocumentStore.of(broker), collection, type);
  }

  public DocumentCollection(DocumentStore store, String collection, Class<T> type) {
    this(store, collection, type, UnaryOperator.identity(), UnaryOperator.identity());
  }

  public DocumentCollection(
      DocumentStore store,
      String collection,
      Class<T> type,
      UnaryOperator<T> beforeWrite,
      UnaryOperator<T> afterRead) {
    this.beforeWrite = beforeWrite;
    this.afterRead = afterRead;
    this.store = store;
    this.collection = collection;
    this.type = type;
  }

  private NavigableMap<String, String> texts() {
    return store.texts(collection);
  }

  public @Nullable T get(String id) {
    String text = texts().get(id);
    return text == null ? null : read(text);
  }

  /// Returns a document as it is stored, with its secrets encrypted, or null if there is none.
  public @Nullable String text(String id) {
    return texts().get(id);
  }

  private T read(String text) {
    return afterRead.apply(Json.MAPPER.readValue(text, type));
  }

  /// Returns a copy of all documents, sorted by ID.
  public SortedMap<String, T> all() {
    SortedMap<String, T> all = new TreeMap<>();
    texts().forEach((id, text) -> all.put(id, read(text)));
    return all;
  }

  public boolean isEmpty() {
    return texts().isEmpty();
  }

  public int size() {
    return texts().size();
  }

  public NavigableSet<String> ids() {
    return texts().navigableKeySet();
  }

  /// @return false if the document already exists, in which case nothing changes
  public boolean create(String id, T content) {
    return !BrokerAnswers.found(
        store.submit(new Command.PutDocument(collection, id, true, write(content))));
  }

  public void put(String id, T content) {
    BrokerAnswers.found(
        store.submit(new Command.PutDocument(collection, id, false, write(content))));
  }

  /// Stores a document without waiting. Failures are not reported.
  public void putLater(String id, T content) {
    var unused = store.submit(new Command.PutDocument(collection, id, false, write(content)));
  }

  /// Deletes a document without waiting. Failures are not reported.
  public void dropLater(String id) {
    var unused = store.submit(new Command.DropDocument(collection, id));
  }

  /// Stores all documents together, so that they need only one disk sync.
  public void putAll(Map<String, T> contents) {
    List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
    contents.forEach(
        (id, content) ->
            outcomes.add(
                store.submit(new Command.PutDocument(collection, id, false, write(content)))));
    outcomes.forEach(BrokerAnswers::found);
  }

  public void dropAll(List<String> ids) {
    List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
    ids.forEach(id -> outcomes.add(store.submit(new Command.DropDocument(collection, id))));
    outcomes.forEach(BrokerAnswers::found);
  }

  /// Removes the oldest documents, in ID order, if there are more than `keptMax` or they use more
  /// than half of the collection's size limit.
  public void dropOldest(int keptMax) {
    dropAll(oldest(texts(), keptMax, store.collectionBytesMax() / 2));
  }

  /// Returns the IDs of the documents that must be removed to stay within the limits. Never
  /// includes the newest document.
  static List<String> oldest(NavigableMap<String, String> jsonById, int keptMax, long bytesMax) {
    long bytes = 0;
    int count = 0;
    for (Map.Entry<String, String> entry : jsonById.descendingMap().entrySet()) {
      bytes += Documents.bytes(entry.getKey(), entry.getValue());
      if (count > 0 && (count >= keptMax || bytes > bytesMax)) {
        return List.copyOf(jsonById.headMap(entry.getKey(), true).keySet());
      }
      count++;
    }
    return List.of();
  }

  private String write(T content) {
    return Json.MAPPER.writeValueAsString(beforeWrite.apply(content));
  }

  /// @return whether the document existed
  public boolean drop(String id) {
    return BrokerAnswers.found(store.submit(new Command.DropDocument(collection, id)));
  }

  /// Returns a command that stores or deletes a document, for the caller to submit together with
  /// other commands.
  ///
  /// @param content the new content, or null to delete the document
  public Command change(String id, @Nullable T content) {
    return content == null
        ? new Command.DropDocument(collection, id)
        : new Command.PutDocument(collection, id, false, write(content));
  }

  /// Returns a command that creates a document. Unlike the command from [#change], it does not
  /// replace an existing document.
  public Command creation(String id, T content) {
    return new Command.PutDocument(collection, id, true, write(content));
  }
}
