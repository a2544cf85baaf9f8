package io.relais.node.store;

import static java.util.Objects.requireNonNullElse;
import static java.util.stream.Collectors.joining;

import io.relais.api.Json;
import io.relais.broker.administration.Administration;
import io.relais.broker.control.DocumentCollection;
import io.relais.cluster.Store;
import io.relais.node.feature.Features;
import io.relais.node.feature.HistoryKeeper;
import io.relais.node.feature.Meters;
import io.relais.node.secrets.Secrets;
import io.relais.runtime.Clock;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.Backup;
import io.relais.storage.DataDirectory;
import io.relais.storage.table.StoreException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Writes backups of a running node.
///
/// Owner: any thread that may block. Limits: one backup at a time.
public final class Backups {
  private static final String LAST = "last";

  private final Administration broker;
  private final @Nullable Path data;
  private final Secrets secrets;
  private final Features features;
  private final Clock clock;
  private final Semaphore permit = new Semaphore(1);

  /// @param data the data directory, or null if the store is in memory
  public Backups(
      Administration broker, @Nullable Path data, Secrets secrets, Features features, Clock clock) {
    this.broker = broker;
    this.data = data;
    this.secrets = secrets;
    this.features = features;
    this.clock = clock;
  }

  /// @param passphrase encrypts the encryption keys in the backup, or null to omit the keys
  /// @param warnings is told before the first byte is written if the history is incomplete or has
  ///   gaps
  /// @throws ApiException if a backup is not possible at the moment. It is thrown before the first
  ///   byte is written
  public void write(
      OutputStream to, boolean withHistory, @Nullable String passphrase, Consumer<String> warnings)
      throws IOException {
    Store store = broker.store();
    if (data == null || !store.isDurable()) {
      throw ApiException.conflict("This node stores nothing on disk (store: memory)");
    }
    if (!permit.tryAcquire()) {
      throw ApiException.unavailable("Another backup is running; try again later");
    }
    try {
      if (secrets.needsPurge()) {
        store.purgeDocuments();
      }
      HistoryKeeper history =
          withHistory ? features.all(HistoryKeeper.class).stream().findFirst().orElse(null) : null;
      String warning = history == null ? null : history.checkBackup();
      String gaps = history == null ? null : history.describeGaps();
      String all = Stream.of(warning, gaps).filter(Objects::nonNull).collect(joining(". "));
      if (!all.isEmpty()) {
        warnings.accept(all);
      }
      Backup.write(
          data.resolve(DataDirectory.BACKUP),
          into -> checkpoint(store, into),
          history == null ? reader -> reader.read(List.of()) : history,
          warning,
          () -> Json.MAPPER.writeValueAsBytes(secrets.forBackup(passphrase)),
          to);
      // record the time of the last backup only if this node has a quorum, because the backup may
      // otherwise contain stale data
      if (store.hasQuorum() && warning == null) {
        times().putLater(LAST, clock.instant().getEpochSecond());
      }
    } finally {
      permit.release();
    }
  }

  private static void checkpoint(Store store, Path into) {
    try {
      store.checkpoint(into);
    } catch (StoreException e) {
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
    return new DocumentCollection<>(broker, "backups", Long.class);
  }

  public void measure(Meters meters) {
    meters.gauge(
        "backup.last.timestamp.seconds",
        "When any node last sent a complete backup; 0 means never",
        requireNonNullElse(times().get(LAST), 0L));
  }
}
