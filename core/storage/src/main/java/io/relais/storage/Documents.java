package io.relais.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.storage.table.ByteReader;
import io.relais.storage.table.Tables;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/// The objects that the REST API stores, called documents: accounts, API keys, rules, the audit log
/// and so on. Each document is a string in a named collection. The store does not parse these
/// strings.
///
/// Owner: the applier. Any thread may read documents. Limits: each collection has its own memory
/// limit, so a full collection, such as the audit log, does not keep administrators from signing
/// in.
public final class Documents {
  private static final int OVERHEAD_BYTES = 150;

  private final Map<String, ConcurrentNavigableMap<String, String>> collections =
      new ConcurrentHashMap<>();
  // the approximate memory use, by collection name
  private final Map<String, Long> bytes = new ConcurrentHashMap<>();
  private final Batch batch;
  private final Effects effects;
  private volatile long collectionBytesMax = Long.MAX_VALUE;

  Documents(Batch batch, Effects effects) {
    this.batch = batch;
    this.effects = effects;
  }

  void restore(Restoration tables) {
    read(tables, this::keep);
  }

  /// Reads a collection of documents directly from the key-value store, without loading the rest of
  /// the data into a `State`.
  public static NavigableMap<String, String> kept(Tables tables, String collection) {
    NavigableMap<String, String> found = new TreeMap<>();
    read(
        new Restoration(tables, unused -> {}),
        (name, id, content) -> {
          if (name.equals(collection)) {
            found.put(id, content);
          }
        });
    return found;
  }

  private interface Reader {
    void accept(String collection, String id, String content);
  }

  private static void read(Restoration tables, Reader reader) {
    tables.each(
        Keys.DOCUMENT,
        "",
        (key, value) -> {
          var at = new ByteReader(key, 1);
          String collection = at.string();
          reader.accept(collection, new String(at.rest(), UTF_8), new ByteReader(value).string());
        });
  }

  /// @return null if the document does not exist
  public @Nullable String get(String collection, String id) {
    return all(collection).get(id);
  }

  /// A live view of a collection, sorted by ID.
  public NavigableMap<String, String> all(String collection) {
    NavigableMap<String, String> documents = collections.get(collection);
    return Collections.unmodifiableNavigableMap(
        documents == null ? new ConcurrentSkipListMap<>() : documents);
  }

  /// The names of the collections.
  public Set<String> collections() {
    return Set.copyOf(collections.keySet());
  }

  /// The approximate memory use of a collection.
  public long bytes(String collection) {
    return bytes.getOrDefault(collection, 0L);
  }

  /// The approximate memory use of a document.
  public static long bytes(String id, @Nullable String content) {
    return content == null ? 0 : (long) OVERHEAD_BYTES + id.length() + content.length();
  }

  /// The memory limit of each collection.
  public long collectionBytesMax() {
    return collectionBytesMax;
  }

  void limit(long collectionBytes) {
    collectionBytesMax = collectionBytes;
  }

  Outcome put(Command.PutDocument c) {
    return put(c, 1);
  }

  /// @param shares the factor by which the usual memory limit is multiplied for this collection
  Outcome put(Command.PutDocument c, int shares) {
    String before = get(c.collection(), c.id());
    if (before != null && c.isNew()) {
      return new Outcome.Found(true);
    }
    long growth = bytes(c.id(), c.content()) - bytes(c.id(), before);
    if (growth > 0 && Math.ceilDiv(bytes(c.collection()) + growth, shares) > collectionBytesMax) {
      return Usage.noMemoryFor("documents in '" + c.collection() + "'");
    }
    keep(c.collection(), c.id(), c.content());
    Keys.document(batch.key, c.collection(), c.id());
    batch.value.clear().sized(c.content());
    batch.put();
    effects.documentChanged(c.collection());
    return new Outcome.Found(before != null);
  }

  Outcome replace(Command.ReplaceDocument c) {
    return c.expected().equals(get(c.collection(), c.id()))
        ? put(new Command.PutDocument(c.collection(), c.id(), false, c.content()))
        : new Outcome.Found(false);
  }

  /// Erases deleted and overwritten versions of documents from the table files on disk. May be
  /// called from any thread.
  public static void purge(Tables tables) {
    tables.purge(Keys.first(Keys.DOCUMENT), Keys.behind(Keys.DOCUMENT));
  }

  private void keep(String collection, String id, String content) {
    String before =
        collections
            .computeIfAbsent(collection, absent -> new ConcurrentSkipListMap<>())
            .put(id, content);
    bytes.merge(collection, bytes(id, content) - bytes(id, before), Long::sum);
  }

  Outcome drop(Command.DropDocument c) {
    Map<String, String> documents = collections.get(c.collection());
    String before = documents == null ? null : documents.remove(c.id());
    if (before == null) {
      return new Outcome.Found(false);
    }
    bytes.merge(c.collection(), -bytes(c.id(), before), Long::sum);
    Keys.document(batch.key, c.collection(), c.id());
    batch.delete();
    effects.documentChanged(c.collection());
    return new Outcome.Found(true);
  }
}
