package io.relais.node.feature;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.control.DocumentStore;
import io.relais.node.secrets.KeyExchange;
import io.relais.node.secrets.Keyring;
import io.relais.node.secrets.Secrets;
import io.relais.protocol.ReasonCode;
import io.relais.runtime.ManualClock;
import io.relais.storage.ClusterFormats;
import io.relais.storage.Command;
import io.relais.storage.DropReason;
import io.relais.storage.Outcome;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;

/// An in-memory [DocumentStore] (the data that all nodes share) for testing features. Changes are
/// stored immediately.
public final class MemoryDocuments implements DocumentStore {
  public final ManualClock clock;
  public boolean leads = true;
  public boolean hasQuorum = true;
  public boolean isFull;

  /// The IDs of documents that the store refuses for lack of space, even while it accepts other
  /// documents.
  public final Set<String> tooLarge = new HashSet<>();

  public int format = ClusterFormats.OWN.newest();

  /// How far the system clock is ahead of the store's clock.
  public Duration clockOffset = Duration.ZERO;

  private final String node;
  private final Map<String, NavigableMap<String, String>> collections;

  public MemoryDocuments() {
    this("n1", new ManualClock(), new HashMap<>());
  }

  private MemoryDocuments(
      String node, ManualClock clock, Map<String, NavigableMap<String, String>> collections) {
    this.node = node;
    this.clock = clock;
    this.collections = collections;
  }

  /// Returns the `Secrets` of a new installation, which encrypts with a fixed key, as if that key
  /// were in the configuration of all nodes.
  public Secrets secrets() {
    return secrets("a");
  }

  public Secrets secrets(String key) {
    return new Secrets(
        this,
        new Keyring(List.of(key.repeat(32)), List.of(), _ -> {}),
        KeyExchange.NONE,
        () -> null);
  }

  /// Returns the store of another node in the same cluster that is not the leader. Both stores
  /// share their data and their clock.
  public MemoryDocuments follower(String name) {
    var other = new MemoryDocuments(name, clock, collections);
    other.leads = false;
    return other;
  }

  @Override
  public String node() {
    return node;
  }

  @Override
  public boolean leads() {
    return leads;
  }

  @Override
  public boolean hasQuorum() {
    return hasQuorum;
  }

  @Override
  public boolean hasFormat(int requiredFormat) {
    return format >= requiredFormat;
  }

  @Override
  public long logTimeMillis() {
    return clock.millis();
  }

  @Override
  public Instant toInstant(long logTimeMillis) {
    return Instant.ofEpochMilli(logTimeMillis).plus(clockOffset);
  }

  @Override
  public NavigableMap<String, String> texts(String collection) {
    return collections.computeIfAbsent(collection, _ -> new ConcurrentSkipListMap<>());
  }

  @Override
  public long collectionBytesMax() {
    return Long.MAX_VALUE;
  }

  @Override
  public CompletableFuture<Outcome> submit(Command change) {
    assertThat(hasQuorum).as("a change without a majority would wait").isTrue();
    return CompletableFuture.completedFuture(
        switch (change) {
          case Command.PutDocument put when isFull || tooLarge.contains(put.id()) ->
              new Outcome.Refused(ReasonCode.QUOTA_EXCEEDED, DropReason.STORE_FULL, "it is full");
          case Command.PutDocument put when put.isNew() ->
              new Outcome.Found(
                  texts(put.collection()).putIfAbsent(put.id(), put.content()) != null);
          case Command.PutDocument put ->
              new Outcome.Found(texts(put.collection()).put(put.id(), put.content()) != null);
          case Command.Together all -> {
            all.changes().forEach(part -> submit(part).join());
            yield new Outcome.Found(true);
          }
          case Command.ReplaceDocument swap ->
              new Outcome.Found(
                  texts(swap.collection()).replace(swap.id(), swap.expected(), swap.content()));
          case Command.DropDocument drop ->
              new Outcome.Found(texts(drop.collection()).remove(drop.id()) != null);
          default -> throw new AssertionError(change);
        });
  }
}
