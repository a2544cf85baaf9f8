package io.relais.features.homeassistant;

import io.relais.node.store.Backups;
import io.relais.runtime.Worker;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.PrivateFiles;
import io.relais.storage.table.StoreException;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes a backup when the Home Assistant app's `backup_pre` hook requests one. The hook makes its
/// request by creating a file, because it has no password for the API.
///
/// Owner: the `relais-app-backup` thread.
record BackupRequests(Path data, Backups backups) implements Worker.Task {
  private static final Logger LOG = LoggerFactory.getLogger(BackupRequests.class);

  @Override
  public Duration step() {
    Path request = data.resolve("app-backup.request");
    Path unfinished = data.resolve("app-backup.new");
    if (Files.exists(request)) {
      try {
        try (var out = new BufferedOutputStream(Files.newOutputStream(unfinished))) {
          backups.write(
              out, true, null, warning -> LOG.warn("Backup for Home Assistant: {}", warning));
          out.flush();
          PrivateFiles.sync(unfinished);
          Files.move(unfinished, data.resolve("app-backup.zip"), StandardCopyOption.ATOMIC_MOVE);
        } finally {
          Files.deleteIfExists(unfinished);
          Files.delete(request);
        }
      } catch (IOException | ApiException | StoreException e) {
        LOG.error("Cannot write the backup for Home Assistant: {}", e.getMessage());
      }
    }
    return Duration.ofSeconds(1);
  }
}
