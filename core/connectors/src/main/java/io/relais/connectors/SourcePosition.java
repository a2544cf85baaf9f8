package io.relais.connectors;

import io.relais.broker.administration.Administration;
import io.relais.cluster.Store;
import io.relais.storage.Command;
import io.relais.storage.Outcome;
import java.io.IOException;
import java.time.Instant;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/// The stored read position of a source. The position is ignored if the source's address has
/// changed.
///
/// Owner: one run of the source.
public final class SourcePosition {
  private static final String COLLECTION = "sources";

  /// @param reachedAt separate from `position`, so that version 1 can still parse the position
  private record Saved(
      String address, String position, @Nullable PastTime reachedAt, @Nullable Long checksum) {}

  private final String name;
  private final String address;
  private final Administration broker;
  private @Nullable Saved current;
  private @Nullable Future<Outcome> saving;

  public SourcePosition(String name, String address, Administration broker) {
    this.name = name;
    this.address = address;
    this.broker = broker;
    String stored = broker.store().documents().get(COLLECTION, name);
    Saved saved = stored == null ? null : JsonMapper.shared().readValue(stored, Saved.class);
    current = saved != null && saved.address.equals(address) ? saved : null;
  }

  public @Nullable String get() {
    return current == null ? null : current.position;
  }

  public @Nullable Instant reachedAt() {
    PastTime time = current == null ? null : current.reachedAt;
    return time == null ? null : time.corrected(broker.store().calendar());
  }

  public long checksum() {
    return current == null || current.checksum == null ? 0 : current.checksum;
  }

  /// Starts saving a position. Waits for the previous save but not for this one, so that this
  /// position can be synced to disk together with the next messages.
  public void save(String position, @Nullable Instant reachedAt, long checksum)
      throws IOException, InterruptedException {
    Store store = broker.store();
    PastTime time =
        reachedAt == null ? null : PastTime.of(reachedAt, store.calendar(), store.logTimeMillis());
    var next = new Saved(address, position, time, checksum);
    if (!next.equals(current)) {
      await();
      current = next;
      saving =
          broker.submit(
              new Command.PutDocument(
                  COLLECTION, name, false, JsonMapper.shared().writeValueAsString(next)));
    }
  }

  public void await() throws IOException, InterruptedException {
    if (saving != null && BridgeRecord.await(saving) instanceof Outcome.Refused refused) {
      throw new IOException("Cannot store the position of the source: " + refused.why());
    }
  }

  static void remove(String name, Administration broker) throws IOException, InterruptedException {
    if (broker.store().leads() && broker.store().documents().get(COLLECTION, name) != null) {
      BridgeRecord.await(broker.submit(new Command.DropDocument(COLLECTION, name)));
    }
  }
}
