package io.relais.manager;

import io.relais.manager.deployment.CheckedHosts;
import io.relais.manager.deployment.Deployment;
import io.relais.manager.deployment.HostCheck.Mode;
import io.relais.manager.deployment.NewInstances;
import io.relais.manager.deployment.Rebuild;
import io.relais.manager.deployment.RebuildProgress;
import io.relais.manager.deployment.Survivors;
import io.relais.manager.group.Backup;
import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.Instance;
import io.relais.manager.group.WrongCommandException;
import io.relais.manager.installation.Installation;
import io.relais.manager.installation.Steps;
import io.relais.manager.release.PackageCache;
import io.relais.manager.release.PreviousRelease;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Replaces the data of a group, with a backup or with the data of a surviving node. This class
/// decides whether that is safe, and a [Rebuild] does it.
///
/// Owner: the thread that runs the command.
final class Recovery {
  private final OpenGroup open;
  private final Rollout rollout;
  private final GroupFiles files;
  private final Steps steps;

  Recovery(OpenGroup open) {
    this.open = open;
    rollout = new Rollout(open);
    files = open.files;
    steps = open.steps;
  }

  void restore(
      Backup backup,
      List<String> lost,
      boolean force,
      List<String> hosts,
      @Nullable Path packageFile)
      throws IOException {
    open.lock();
    open.requireRelais();
    String before = open.group().packageId();
    String given = packageFile == null ? null : open.packages().add(packageFile);
    if (given != null && PreviousRelease.isNewerThan(given)) {
      throw new WrongCommandException(
          "%s has Relais %s, but a restore needs Relais %s or later, which also restores older backups. Leave out --package, or use the manager of that version"
              .formatted(packageFile, PackageCache.version(given), PreviousRelease.VERSION));
    }
    if (!hosts.isEmpty()) {
      open.edit(new NewInstances(files, steps).addInPlaceOf(open.group(), lost, hosts));
    } else if (files.installed().isEmpty()
        && lost.isEmpty()
        && RebuildProgress.read(files) == RebuildProgress.NONE) {
      Optional<Rollout.Ready> ready = rollout.prepare(given == null ? before : given);
      if (ready.isEmpty()) {
        return;
      }
      open.edit(open.group().withPackage(ready.get().packageId()));
    }
    Survivors survivors = findSurvivors(lost);
    survivors.requireReached(hosts);
    requireLostAreLost(survivors, lost, force);
    open.edit(
        open.group().withPackage(given == null ? availablePackage(survivors.reached()) : given));
    Rebuild rebuild = planRebuild(survivors);
    rebuild.approveRestore(backup);
    if (!steps.isDry) {
      replaceData(before, () -> rebuild.restore(backup));
      // Mark the initial admin password as shown, because the backup's accounts replace it.
      var _ = open.secrets.showOnce();
      startRebuilt(survivors);
    }
  }

  void recover(List<String> lost, boolean force) throws IOException {
    open.lock();
    open.requireRelais();
    RebuildProgress progress = RebuildProgress.read(files);
    if (progress == RebuildProgress.RESTORE) {
      progress.requireDataInPlace(files);
    }
    String before = open.group().packageId();
    if (before == null) {
      throw new IOException("The group is not installed, so it has no data to recover");
    }
    Survivors survivors = findSurvivors(lost);
    // If a majority is running, there is nothing to recover. An unfinished recovery continues
    // anyway, and includes any hosts that have come back.
    if (progress != RebuildProgress.RECOVER && survivors.haveMajority(steps)) {
      if (progress != RebuildProgress.START || !survivors.lost().isEmpty()) {
        throw new WrongCommandException(
            "A majority of the instances is running, so there is nothing to recover"
                + (survivors.lost().isEmpty()
                    ? ""
                    : ". To replace a lost host, run `relais manager remove INSTANCE --force` and `relais manager add`"));
      }
      rollout.apply();
      open.warnAboutLostHosts();
      return;
    }
    if (progress == RebuildProgress.NONE && !force) {
      survivors.requireNoStartWouldHelp();
    }
    requireLostAreLost(survivors, lost, force);
    open.edit(open.group().withPackage(availablePackage(survivors.reached())));
    Rebuild rebuild = planRebuild(survivors);
    rebuild.approveRecovery();
    if (!steps.isDry) {
      replaceData(before, () -> rebuild.recover(force));
      startRebuilt(survivors);
    }
  }

  /// @param lost may also name members that the group lacks
  private Survivors findSurvivors(List<String> lost) throws IOException {
    CheckedHosts hosts = open.check(open.all(), Mode.REBUILD, lost);
    hosts.requireNoneRefused();
    List<Installation> absent = new ArrayList<>(hosts.absent().keySet());
    for (Instance instance : hosts.givenUp()) {
      absent.add(new Installation(files, open.group(), instance, open.secrets, steps));
    }
    return new Survivors(hosts.own(), absent, CheckedHosts.describe(hosts.absent()));
  }

  private void requireLostAreLost(Survivors survivors, List<String> lost, boolean force)
      throws IOException {
    survivors.requireNamed(lost, files.lostInstances());
    if (!force) {
      survivors.requireLostNodesDown();
    }
  }

  /// Returns the group's package, or the manager's own package if the group's is missing or too
  /// old. All nodes are stopped anyway, so the new version need not be compatible with them.
  private String availablePackage(List<Installation> nodes) throws IOException {
    String id = open.group().packageId();
    return id != null
            && !PreviousRelease.isNewerThan(id)
            && (open.packages().has(id)
                || nodes.stream().allMatch(node -> node.lastSurvey().packages().contains(id)))
        ? id
        : rollout.defaultPackage(null);
  }

  private Rebuild planRebuild(Survivors survivors) throws IOException {
    Deployment deployment =
        open.deployment(survivors.withoutLost(open.group()), open.fleet(survivors.reached()));
    steps.each(survivors.reached(), deployment::requirePrograms);
    deployment.checkMachines();
    return new Rebuild(files, survivors, deployment, steps, open.secrets);
  }

  /// @param before the package to keep in the group's file if no data is replaced
  private void replaceData(@Nullable String before, Steps.Action replace) throws IOException {
    open.save(open.group());
    try {
      replace.run();
    } catch (IOException e) {
      if (before != null && RebuildProgress.read(files) == RebuildProgress.NONE) {
        open.save(
            open.group().withPackage(before)); // otherwise, the next `apply` would be an upgrade
      }
      throw e;
    }
  }

  private void startRebuilt(Survivors survivors) throws IOException {
    if (!survivors.lost().isEmpty()) {
      files.addLostInstances(survivors.lostInstances());
    }
    for (Installation node : survivors.lost()) {
      open.forget(node.name());
    }
    RebuildProgress.START.write(files, List.of());
    try {
      rollout.deploy(open.fleet(open.checkAll(Mode.NORMAL).own()));
    } catch (IOException e) {
      throw new WrongCommandException(e.getMessage() + "\n" + RebuildProgress.advice(files), e);
    } finally {
      open.warnAboutLostHosts();
    }
    if (!survivors.lost().isEmpty() && open.group().provider().isCloud()) {
      steps.dialog.report(
          "Run `relais manager apply` to delete what is left of the lost machines in the cloud.");
    }
  }
}
