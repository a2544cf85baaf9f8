package io.relais.node;

import static java.util.Objects.requireNonNullElse;

import io.relais.api.Json;
import io.relais.broker.control.ApiException;
import io.relais.broker.control.DocumentCollection;
import io.relais.cluster.Store;
import io.relais.node.feature.Meters;
import io.relais.storage.Backup;
import io.relais.storage.DataDirectory;
import io.relais.storage.table.StoreFailure;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// Writes backups of a running node.
///
/// Owner: any thread that may wait. Limits: one at a time.
public final class Backups {
  private static final String LAST = "last";

  private final Node node;
  private final Semaphore one = new Semaphore(1);

  Backups(Node node) {
    this.node = node;
  }

  /// @param passphrase encrypts the keys for secrets; null: the backup gets none
  /// @throws ApiException before the first byte, if there can be no backup now
  public void write(OutputStream to, boolean withHistory, @Nullable String passphrase)
      throws IOException {
    Store store = node.broker().administration().store();
    Path data = node.data();
    if (data == null || !store.isDurable()) {
      throw ApiException.conflict("This node stores nothing on disk (store: memory)");
    }
    if (!one.tryAcquire()) {
      throw ApiException.unavailable("Another backup is running; try again later");
    }
    try {
      if (node.secrets().needsPurge()) {
        store.purgeDocuments();
      }
      Backup.Lender history =
          node.features().all(Backup.Lender.class).stream()
              .filter(unused -> withHistory)
              .findFirst()
              .orElse(reader -> reader.read(List.of()));
      Backup.write(
          data.resolve(DataDirectory.BACKUP),
          into -> checkpoint(store, into),
          history,
          () -> Json.MAPPER.writeValueAsBytes(node.secrets().forBackup(passphrase)),
          to);
      if (store.hasQuorum()) { // otherwise its data may be old
        times().putLater(LAST, node.clock().instant().getEpochSecond());
      }
    } finally {
      one.release();
    }
  }

  private static void checkpoint(Store store, Path into) {
    try {
      store.checkpoint(into);
    } catch (StoreFailure e) {
      if (!e.isDamage()) {
        throw e;
      }
      throw ApiException.conflict(
          "The store is damaged, so this node cannot make a backup. %s. %s"
              .formatted(
                  e.getMessage(),
                  store.isShared()
                      ? "Take the backup from another node"
                      : "Keep your earlier backups"));
    }
  }

  private DocumentCollection<Long> times() {
    return new DocumentCollection<>(node.broker().administration(), "backups", Long.class);
  }

  void measure(Meters meters) {
    meters.gauge(
        "backup.last.timestamp.seconds",
        "When any node last sent a complete backup; 0 means never",
        requireNonNullElse(times().get(LAST), 0L));
  }
}
