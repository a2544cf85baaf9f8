package io.relais.manager;

import io.relais.manager.cloud.Cloud;
import io.relais.manager.deployment.CheckedHosts;
import io.relais.manager.deployment.Deployment;
import io.relais.manager.deployment.Fleet;
import io.relais.manager.deployment.HostCheck;
import io.relais.manager.deployment.HostCheck.Mode;
import io.relais.manager.deployment.RebuildProgress;
import io.relais.manager.deployment.Survivors;
import io.relais.manager.group.Group;
import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.Home;
import io.relais.manager.group.Instance;
import io.relais.manager.installation.Installation;
import io.relais.manager.installation.Steps;
import io.relais.manager.release.PackageCache;
import io.relais.manager.secrets.Secrets;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The state that the commands on one group share: the group's lock, its definition, and the
/// connections to its hosts. Every command that changes hosts gets them from [#check].
///
/// Owner: the thread that runs the command.
final class OpenGroup implements Closeable {
  final GroupFiles files;
  final ManagedGroup.Options options;
  final Steps steps;
  final Secrets secrets;
  Runnable onSave = () -> {};
  private final Map<Instance, Installation> installations = new ConcurrentHashMap<>();
  private @Nullable Group group;
  // the broker's definition as it is saved on disk, whereas `group` may have unsaved edits
  private @Nullable Group saved;
  private @Nullable Closeable lock;
  // whether the manager's folder for this broker was created only for a dry run, so that `close`
  // deletes it
  private boolean isDraft;

  OpenGroup(GroupFiles files, ManagedGroup.Options options, Steps steps) {
    this.files = files;
    this.options = options;
    this.steps = steps;
    this.secrets = new Secrets(files);
  }

  // ---- the lock and the definition

  Group group() throws IOException {
    if (group == null) {
      group = files.read();
    }
    return group;
  }

  void lock() throws IOException {
    if (lock == null) {
      var _ = group(); // throws if the broker's definition file does not exist
      lock = files.lock();
      reload();
    }
    if (!group().provider().isCloud() && Cloud.wasUsed(files, group())) {
      throw new IOException(
          "Terraform has created the machines of this group; put its provider back in "
              + files.file());
    }
  }

  /// Locks this broker against other manager processes, and fails if an interrupted restore or
  /// recovery has not finished replacing the data. Commands that may start nodes call this, because
  /// nodes must not start with partly replaced data.
  void lockConsistentGroup() throws IOException {
    lock();
    RebuildProgress.read(files).requireDataInPlace(files);
  }

  void lockEvenIfMissing() throws IOException {
    isDraft = steps.isDry && !Files.exists(files.folder());
    lock = files.lock();
  }

  void reload() throws IOException {
    group = files.read();
    saved = group;
  }

  /// Changes the definition in memory only.
  void edit(Group changed) {
    group = changed;
  }

  boolean isSaved() throws IOException {
    return group().equals(saved);
  }

  void save(Group changed) throws IOException {
    if (!steps.isDry && !changed.equals(saved)) {
      files.write(changed);
      onSave.run();
    }
    group = changed;
    saved = changed;
  }

  /// Takes an instance out of the group's files.
  void forget(String name) throws IOException {
    Group rest = group().without(name);
    if (!steps.isDry) {
      secrets.forget(name);
      files.addRemovedName(name);
      // Update the saved copy of the last installed definition by removing only this node. Do not
      // copy the current definition file, which may have edits that have not been applied to the
      // hosts.
      files.keepCopy(
          files
              .installed()
              .map(installed -> installed.without(name))
              .filter(installed -> !installed.instances().isEmpty())
              .orElse(rest));
    }
    save(rest);
  }

  void requireRelais() throws IOException {
    Group.require(
        group().image() == null,
        "this group runs %s, and the manager can only back up and restore Relais"
            .formatted(group().image()));
  }

  void warnAboutLostHosts() throws IOException {
    Survivors.warning(files.lostInstances()).forEach(steps.dialog::report);
  }

  // ---- the hosts

  /// Inspects the hosts of `nodes`, and checks them. See [HostCheck#run].
  CheckedHosts check(List<Installation> nodes, Mode mode, List<String> gone) throws IOException {
    return new HostCheck(files, group(), secrets, steps).run(nodes, mode, gone);
  }

  /// Checks the hosts for a command that needs every host, and may restart nodes.
  CheckedHosts checkAll(Mode mode) throws IOException {
    lockConsistentGroup();
    CheckedHosts hosts = check(all(), mode, List.of());
    hosts.require(all(), "");
    for (Installation node : hosts.own()) {
      String port = node.lastSurvey().dashboardPort();
      if (node.lastSurvey().isRunning()
          && !port.isEmpty()
          && !port.equals("" + node.instance.ports().dashboard())) {
        throw new IOException(
            "%s runs with the dashboard port %s; to change that, stop this instance first"
                .formatted(node.name(), port));
      }
    }
    return hosts;
  }

  List<Installation> all() throws IOException {
    return chosen(List.of());
  }

  /// @param names the instances to return, or an empty list for all
  List<Installation> chosen(List<String> names) throws IOException {
    List<String> known = group().instances().stream().map(Instance::name).toList();
    names.forEach(
        name ->
            Group.require(
                known.contains(name),
                "the group has no instance '%s'; it has %s"
                    .formatted(name, String.join(", ", known))));
    files.createFolder();
    List<Installation> found = new ArrayList<>();
    for (Instance instance : group().instances()) {
      if (!installations.containsKey(instance)) {
        installations.put(instance, new Installation(files, group(), instance, secrets, steps));
      }
      if (names.isEmpty() || names.contains(instance.name())) {
        found.add(installations.get(instance));
      }
    }
    return found;
  }

  List<Installation> installed(List<String> names) throws IOException {
    List<Installation> nodes = chosen(names);
    for (Installation node : nodes) {
      requireInstalled(node);
    }
    return nodes;
  }

  void requireInstalled(Installation node) throws IOException {
    if (node.lastSurvey().current().isEmpty()) {
      throw new IOException(
          Objects.requireNonNullElse(
              new HostCheck(files, group(), secrets, steps).otherOwner(node),
              node.name() + " is not installed; run `relais manager install` first"));
    }
  }

  Fleet fleet(List<Installation> nodes) {
    return new Fleet(nodes, steps, secrets, options.timeout());
  }

  PackageCache packages() throws IOException {
    return new PackageCache(files.home(), group(), options.version());
  }

  Deployment deployment(Group desired, Fleet fleet) throws IOException {
    if (!files.hasRecord() && desired.needsDevicesAuthority() && secrets.devices.isUnused()) {
      steps.dialog.report(
          "warning: %s has no record of this group, so it gets a new CA for devices. To keep an earlier CA, run `relais manager import FILE` with an export of the group"
              .formatted(files.folder()));
    }
    return new Deployment(files, desired, fleet, steps, packages(), secrets);
  }

  void disconnect() throws IOException {
    for (Installation installation : installations.values()) {
      installation.close();
    }
    installations.clear();
  }

  @Override
  public void close() throws IOException {
    try (var _ = lock) {
      disconnect();
      if (lock != null && isDraft) {
        Home.delete(files.folder());
      }
    }
  }
}
