package io.relais.manager.deployment;

import io.relais.api.ApiFailure;
import io.relais.api.BackupRequest;
import io.relais.manager.group.Group;
import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.Home;
import io.relais.manager.installation.Installation;
import io.relais.manager.installation.Steps;
import io.relais.manager.secrets.Secrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Downloads backups. Every node has the whole store, but a new node may still lack the history.
public record Backups(GroupFiles files, Steps steps, Secrets secrets) {
  private static final int AUTOMATIC_MAX = 3;

  /// Takes an automatic backup, and deletes older automatic backups so that only the newest
  /// [#AUTOMATIC_MAX] remain.
  ///
  /// @param first see [#preferComplete]
  public void takeAutomatic(Installation first, List<Installation> all) throws IOException {
    Path folder = files.backups();
    steps.step(
        "back up the data to " + folder,
        () -> {
          download(
              preferComplete(first, all),
              Home.createPrivate(folder).resolve(timestamp(steps) + ".zip"),
              true);
          for (Path old :
              Home.list(folder).reversed().stream()
                  .filter(file -> file.getFileName().toString().matches("[\\dT-]+Z\\.zip"))
                  .skip(AUTOMATIC_MAX)
                  .toList()) {
            Files.delete(old);
          }
        });
  }

  /// @param target a file or a folder, or null for the manager's backup folder for this broker
  /// @return the backup file
  public Path take(Installation from, @Nullable Path target, boolean withHistory)
      throws IOException {
    Path destination =
        target == null ? Home.createPrivate(files.backups()) : target.toAbsolutePath();
    Path file =
        Files.isDirectory(destination)
            ? destination.resolve(files.name() + "-" + timestamp(steps) + ".zip")
            : destination;
    Group.require(
        Files.isDirectory(file.resolveSibling(".")), "the folder of " + file + " does not exist");
    steps.step(from, "back up the data to " + file, () -> download(from, file, withHistory));
    return file;
  }

  /// Chooses the node to back up, preferring a node that is ready. Does not need sudo, and
  /// tolerates unreachable hosts.
  public Installation chooseSource(List<Installation> all) throws IOException {
    Installation responding = null;
    for (Installation node : all) {
      try {
        if (node.isUp()) {
          return node;
        }
        if (responding == null && !node.health().equals(Installation.SILENT)) {
          responding = node;
        }
      } catch (IOException e) {
        steps.dialog.report("warning: " + node.name() + ": " + e.getMessage());
      }
    }
    if (responding == null) {
      throw new IOException(
          "No instance responds, so no backup can be made; run `relais manager start` first");
    }
    steps.dialog.report(
        "warning: no instance is ready, so the backup of %s may lack the newest data"
            .formatted(responding.name()));
    return responding;
  }

  /// Returns a node that is up and has a complete history, or `first` if there is no better one.
  ///
  /// @param first a node that responds, and accepts the manager's API key
  public Installation preferComplete(Installation first, List<Installation> all)
      throws IOException {
    Map<String, JsonNode> members = first.nodes();
    if (Histories.problem(members.get(first.name())) == null) {
      return first;
    }
    for (Installation node : all) {
      try {
        if (Histories.problem(members.get(node.name())) == null && node.isUp()) {
          return node;
        }
      } catch (IOException e) {
        steps.dialog.report("warning: " + node.name() + ": " + e.getMessage());
      }
    }
    return first;
  }

  private void download(Installation from, Path file, boolean withHistory) throws IOException {
    boolean needsKey = needsKey(from);
    from.api()
        .download(
            needsKey ? "POST" : "GET",
            "/api/v1/store/backup" + (withHistory ? "" : "?withoutHistory=true"),
            needsKey ? new BackupRequest(secrets.backupPassphrase()) : null,
            file);
    from.api()
        .takeWarnings()
        .forEach(warning -> steps.dialog.report("warning: " + from.name() + ": " + warning));
  }

  private static boolean needsKey(Installation node) throws IOException {
    try {
      JsonNode stored = node.api().call("GET", "/api/v1/store/secrets", null, JsonNode.class);
      return stored.path("any").asBoolean() && !stored.path("keyInBackups").asBoolean();
    } catch (ApiFailure e) {
      // Version 1.0 encrypts nothing, and must be backed up before its upgrade like any other.
      if (e.problem() != null && e.problem().status() == 404) {
        return false;
      }
      throw e;
    }
  }

  /// Formats the current time for use in a file name.
  static String timestamp(Steps steps) {
    return steps.environment.now().truncatedTo(ChronoUnit.SECONDS).toString().replace(':', '-');
  }
}
