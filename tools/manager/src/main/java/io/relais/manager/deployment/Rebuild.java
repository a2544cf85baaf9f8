package io.relais.manager.deployment;

import static io.relais.manager.deployment.Survivors.names;
import static java.util.Objects.requireNonNull;

import io.relais.manager.group.Backup;
import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.WrongCommandException;
import io.relais.manager.installation.Installation;
import io.relais.manager.installation.Steps;
import io.relais.manager.secrets.Secrets;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/// Prepares the hosts for a new cluster, in a restore or a recovery. One host gets the data of a
/// backup, or keeps its own data if that is the newest among the remaining nodes. The other hosts
/// move their data aside. A [Deployment] then starts the nodes.
///
/// An interrupted rebuild starts again from the beginning. Nothing is lost, because a rebuild never
/// deletes data, and because the node with the newest data keeps that data.
///
/// Owner: the thread that runs the command.
public final class Rebuild {
  private final GroupFiles files;
  private final Survivors survivors;
  private final List<Installation> nodes;
  private final Deployment deployment;
  private final Steps steps;
  private final Secrets secrets;

  /// @param deployment installs and configures the broker's remaining nodes, excluding those whose
  ///   hosts are lost
  public Rebuild(
      GroupFiles files, Survivors survivors, Deployment deployment, Steps steps, Secrets secrets) {
    this.files = files;
    this.survivors = survivors;
    this.nodes = survivors.reached();
    this.deployment = deployment;
    this.steps = steps;
    this.secrets = secrets;
  }

  // ---- restore

  /// Shows the restore plan and asks the user to approve it, without changing anything.
  public void approveRestore(Backup backup) throws IOException {
    approve(
        List.of(
            "The manager will:",
            "  verify %s, a backup from %s, and its key on %s"
                .formatted(backup.file(), backup.describeDate(), nodes.getFirst().name()),
            "  stop " + names(nodes, ", "),
            "  move their data aside, into " + nodes.getFirst().data + "/before-restore-TIME"),
        !survivors.lost().isEmpty(),
        "  start them with %s and the data of the backup".formatted(deployment.program()),
        "Messages, sessions and users that are newer than the backup will be gone from the broker."
            + " Dashboard accounts, their passwords and API keys will be those of the backup."
            + devicesAuthorityWarning());
  }

  private String devicesAuthorityWarning() throws IOException {
    return files.installed().isEmpty() && deployment.needsDevicesAuthority()
        ? "\nwarning: devices that use TLS must trust %s. To keep the CA of an earlier group, first run `relais manager import FILE` with its export"
            .formatted(files.devicesAuthority())
        : "";
  }

  public void restore(Backup backup) throws IOException {
    Installation first = nodes.getFirst();
    deployment.installPackages();
    deployment.writeConfigurations();
    verify(backup, first);
    suspendAll(RebuildProgress.RESTORE, List.of(backup.file().toAbsolutePath().toString()));
    setAside(nodes, "before-restore-");
    steps.step(first, "put the backup in place", () -> first.call("use_backup"));
    if (!survivors.lost().isEmpty()) {
      replaceAuthority();
    }
  }

  private void verify(Backup backup, Installation node) throws IOException {
    try {
      steps.step(node, "verify the backup and its key", () -> stage(backup, node));
    } catch (IOException e) {
      throw new WrongCommandException(e.getMessage() + "\nNo data was replaced.", e);
    }
  }

  private static String keyAdvice(Backup backup) {
    return (backup.key().equals(new Backup.Passphrase(null))
            ? " The manager has tried the passphrase and the key of this group."
            : "")
        + " Give the backup's --passphrase-file or --key-file, or first run `relais manager import FILE` with an export of its group. With --without-key, you must enter the stored secrets again";
  }

  private void stage(Backup backup, Installation node) throws IOException {
    String keys =
        backup.key() instanceof Backup.NodeKeys(List<String> given) ? String.join("\n", given) : "";
    Iterator<String> passphrases = passphrases(backup).iterator();
    StagedBackup staged;
    do {
      staged =
          StagedBackup.parse(
              node.callOnData(
                  backup.file(), "stage_backup", packageId(node), passphrases.next(), keys));
    } while (staged.result() == StagedBackup.Result.WRONG_PASSPHRASE && passphrases.hasNext());
    if (staged.failure() != null) {
      throw new IOException(
          staged.failure()
              + (staged.result() == StagedBackup.Result.FAILED ? "" : "." + keyAdvice(backup)));
    }
    if (staged.historyWarning() != null) {
      steps.dialog.report("warning: " + staged.historyWarning());
    }
    if (!staged.hasAllKeys()) {
      steps.dialog.report(
          "warning: the stored secrets cannot be read without their key; the secrets-missing alarm will list them");
    }
  }

  /// Returns the passphrases to try. An empty string stands for none.
  private List<String> passphrases(Backup backup) throws IOException {
    if (backup.key() instanceof Backup.Passphrase(String text)) {
      return text == null ? secrets.backupPassphrases() : List.of(text);
    }
    return List.of("");
  }

  // ---- recover

  /// Shows the recovery plan and asks the user to approve it, without changing anything.
  public void approveRecovery() throws IOException {
    if (withData().isEmpty()) {
      throw noData();
    }
    approve(
        List.of(
            "The manager will:",
            "  stop " + names(nodes, ", "),
            "  continue with the newest data of " + names(withData(), ", "),
            "  keep the old data in " + nodes.getFirst().data + "/before-recovery-TIME"),
        true,
        "  start a new cluster of %s with %s".formatted(names(nodes, ", "), deployment.program()),
        survivors.lost().isEmpty()
            ? "Data that none of these instances has will be lost."
            : "Data that only %s had will be lost.".formatted(names(survivors.lost(), " or ")));
  }

  private List<Installation> withData() {
    return nodes.stream().filter(node -> node.lastSurvey().joined()).toList();
  }

  private IOException noData() {
    Installation first = nodes.getFirst();
    return new WrongCommandException(
        nodes.size() == 1
                && survivors.lost().isEmpty()
                && first.lastSurvey().claimed()
                && !first.lastSurvey().clustered()
            ? "%1$s is not a cluster, so it has no majority to recover. If it is stopped, run `relais manager start %1$s`, and if that fails, see `relais manager logs`. Restore a backup only if its data is lost or damaged"
                .formatted(first.name())
            : "No reachable instance has usable data of a cluster; run `relais manager restore` with a backup");
  }

  /// @param force whether to continue without the data of a node that cannot be recovered
  public void recover(boolean force) throws IOException {
    deployment.installPackages();
    deployment.writeConfigurations();
    suspendAll(RebuildProgress.RECOVER, List.of());
    Map<Installation, RecoveredLog> recovered = new ConcurrentHashMap<>();
    steps.each(
        withData(),
        node -> steps.step(node, "recover its data", () -> recover(node, force, recovered)));
    Installation newest =
        nodes.stream()
            .filter(recovered::containsKey)
            .max(
                Comparator.comparing(
                    node -> requireNonNull(recovered.get(node)), RecoveredLog.BY_AGE))
            .orElseThrow(this::noData);
    RecoveredLog data = requireNonNull(recovered.get(newest));
    steps.dialog.report(
        "%s has the newest data, from %s.".formatted(newest.name(), data.logTime()));
    data.notes().forEach(note -> steps.dialog.report("warning: " + newest.name() + ": " + note));
    String folder =
        setAside(nodes.stream().filter(node -> node != newest).toList(), "before-recovery-");
    recovered.entrySet().stream()
        .filter(other -> other.getValue().historyPoints() > data.historyPoints())
        .max(Comparator.comparingLong(other -> other.getValue().historyPoints()))
        .ifPresent(
            fuller ->
                steps.dialog.report(
                    "warning: the history of %s has %d points, but that of %s has %d. The fuller history is kept in %s/%s/history on its host; do not delete it. See \"Recover\" in docs/manager.md"
                        .formatted(
                            newest.name(),
                            data.historyPoints(),
                            fuller.getKey().name(),
                            fuller.getValue().historyPoints(),
                            fuller.getKey().data,
                            folder)));
    replaceAuthority();
  }

  private void recover(Installation node, boolean force, Map<Installation, RecoveredLog> recovered)
      throws IOException {
    String output =
        node.callOnData(null, "recover_data", packageId(node), deployment.release(node).id());
    try {
      RecoveredLog log = RecoveredLog.parse(output);
      if (log == null) {
        steps.dialog.report(node.name() + " has no data, and will copy that of another instance.");
      } else {
        recovered.put(node, log);
      }
    } catch (RecoveredLog.UnrecoverableException e) {
      if (!force) {
        throw new IOException(
            e.getMessage() + "\nTo continue without the data of this instance, add --force", e);
      }
      steps.dialog.report("warning: " + node.name() + ": " + e.getMessage());
    }
  }

  // ---- shared by restore and recover

  private void approve(List<String> first, boolean replacesAuthority, String last, String loss)
      throws IOException {
    List<String> plan = new ArrayList<>(first);
    if (!survivors.lost().isEmpty()) {
      plan.add("  remove %s from the group".formatted(names(survivors.lost(), ", ")));
    }
    if (replacesAuthority) {
      plan.add("  replace the cluster's CA");
    }
    plan.addAll(List.of(last + ", using the settings in " + files.file(), loss));
    plan.addAll(Survivors.warning(survivors.lostInstances()));
    steps.approve(plan);
  }

  private String packageId(Installation node) {
    return deployment.release(node).packageId();
  }

  private void suspendAll(RebuildProgress progress, List<String> arguments) throws IOException {
    steps.each(nodes, node -> steps.step(node, "stop", node::stop));
    List<String> all = new ArrayList<>(arguments);
    if (!survivors.lost().isEmpty()) {
      all.addAll(List.of("--lost", names(survivors.lost(), ",")));
    }
    all.addAll(List.of("--group", files.name()));
    progress.write(files, all);
    steps.each(nodes, node -> node.call("suspend_node"));
  }

  /// @return the name of the folder within each data directory
  private String setAside(List<Installation> targets, String prefix) throws IOException {
    String folder = newFolderName(prefix, steps);
    steps.each(
        targets,
        node ->
            steps.step(
                node,
                "move its data to " + node.data + "/" + folder,
                () -> node.call("set_aside", folder)));
    return folder;
  }

  /// @param prefix `before-restore-` or `before-recovery-`. A node refuses other folders in its
  ///   data directory
  static String newFolderName(String prefix, Steps steps) {
    return prefix + Backups.timestamp(steps) + "-" + UUID.randomUUID().toString().substring(0, 4);
  }

  /// Replaces the cluster's CA, so that the nodes on lost hosts can no longer connect to the
  /// cluster.
  private void replaceAuthority() throws IOException {
    steps.step("replace the cluster's CA", secrets::discardAuthority);
  }
}
