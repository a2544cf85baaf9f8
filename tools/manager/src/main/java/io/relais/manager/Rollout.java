package io.relais.manager;

import io.relais.api.ApiFailure;
import io.relais.manager.cloud.Cloud;
import io.relais.manager.cloud.Preflight;
import io.relais.manager.deployment.Backups;
import io.relais.manager.deployment.CheckedHosts;
import io.relais.manager.deployment.Deployment;
import io.relais.manager.deployment.Fleet;
import io.relais.manager.deployment.FormerMembers;
import io.relais.manager.deployment.Histories;
import io.relais.manager.deployment.HostCheck.Mode;
import io.relais.manager.deployment.RebuildProgress;
import io.relais.manager.group.Exposure;
import io.relais.manager.group.Group;
import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.OtherBroker;
import io.relais.manager.installation.Installation;
import io.relais.manager.installation.Steps;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Installs and upgrades a group: obtains the package and the machines, and runs a [Deployment].
///
/// Owner: the thread that runs the command.
final class Rollout {
  private final OpenGroup open;
  private final GroupFiles files;
  private final Steps steps;

  Rollout(OpenGroup open) {
    this.open = open;
    files = open.files;
    steps = open.steps;
  }

  void apply() throws IOException {
    open.lockConsistentGroup();
    Optional<Ready> ready = prepare(open.group().image() == null ? open.group().packageId() : null);
    if (ready.isPresent()) {
      open.edit(open.group().withPackage(ready.get().packageId()));
      Fleet fleet = ready.get().fleet();
      deploy(fleet);
      if (open.group().image() == null) {
        new Histories(fleet, steps, open.options.timeout()).awaitComplete(fleet.all);
      }
    }
  }

  void upgrade(@Nullable Path file) throws IOException {
    Group.require(
        open.group().image() == null,
        "this group runs %s; for another version, change the image in %s and apply that"
            .formatted(open.group().image(), files.file()));
    String given = file == null ? null : open.packages().add(file);
    open.lockConsistentGroup();
    Optional<Ready> ready = prepare(given);
    if (ready.isEmpty()) {
      return;
    }
    String before = files.installed().orElse(open.group()).packageId();
    open.edit(open.group().withPackage(ready.get().packageId()));
    try {
      deploy(ready.get().fleet());
    } catch (IOException | ApiFailure e) {
      if (before != null && open.isSaved()) {
        open.save(open.group().withPackage(before));
      }
      throw e;
    }
  }

  record Ready(Fleet fleet, String packageId) {}

  /// Obtains the package and the machines. Cloud machines cost money, so they are created last.
  ///
  /// @param given the package ID, or null for the default package
  /// @return empty if this is a dry run and some machines do not exist yet
  Optional<Ready> prepare(@Nullable String given) throws IOException {
    if (!steps.isDry) {
      files.recordInstallationAttempt();
    }
    if (!open.group().provider().isCloud()) {
      return Optional.of(new Ready(reclaimed(), given == null ? defaultPackage(null) : given));
    }
    Cloud cloud = cloud(Mode.NORMAL, List.of());
    Set<String> lost = cloud.plan(null, false);
    List<Installation> remaining =
        open.all().stream()
            .filter(node -> cloud.hadMachine(node.name()) && !lost.contains(node.name()))
            .toList();
    if (!remaining.isEmpty() && remaining.size() <= lost.size() && files.installed().isPresent()) {
      throw rescue(remaining, lost);
    }
    String packageId = given == null ? defaultPackage(cloud.planned().processor()) : given;
    List<String> notes =
        new ArrayList<>(new Exposure(open.group(), cloud.planned().firewall()).lines());
    if (remaining.size() < open.group().instances().size()) {
      var check = new Preflight(files, open.group(), open.packages(), open.options.version());
      steps.runReadOnly(
          "check the package and the settings",
          () -> notes.addAll(check.run(packageId, cloud.planned())));
    }
    cloud.approve(notes);
    open.save(open.group());
    open.save(cloud.apply());
    if (steps.isDry && remaining.size() < open.group().instances().size()) {
      return Optional.empty();
    }
    // drop the cached connections, because a new machine may reuse an old machine's address
    open.disconnect();
    steps.each(open.all(), node -> cloud.awaitBoot(node, open.options.timeout()));
    return Optional.of(new Ready(reclaimed(), packageId));
  }

  /// Checks the hosts, and makes the hosts of removed nodes ready to join again.
  private Fleet reclaimed() throws IOException {
    CheckedHosts hosts = open.checkAll(Mode.INSTALL);
    FormerMembers.reclaim(hosts.formerMembers(), steps);
    return open.fleet(hosts.own());
  }

  /// Checks the hosts before Terraform runs, because an outdated state lacks machines.
  Cloud cloud(Mode mode, List<String> gone) throws IOException {
    if (files.installed().isPresent()) {
      var _ = open.check(open.all(), mode, gone);
    }
    return new Cloud(files, open.group(), steps);
  }

  /// Handles a cluster in the cloud that has lost half or more of its machines. Without a majority,
  /// new machines could not join the cluster, so this returns an error that recommends `recover`.
  /// It first takes a backup from a remaining node, if one responds.
  private IOException rescue(List<Installation> remaining, Set<String> lost) throws IOException {
    for (Installation node : remaining) {
      if (!node.health().equals(Installation.SILENT)) {
        new Backups(files, steps, open.secrets).takeAutomatic(node, remaining);
        break;
      }
    }
    return new IOException(
        "Without the machines of %s, the cluster has no majority, so new machines could not join. To continue with the data of the others, run `relais manager recover --lost %s`"
            .formatted(String.join(", ", lost), String.join(",", lost)));
  }

  String defaultPackage(@Nullable String processor) throws IOException {
    String image = open.group().image();
    if (image != null) {
      return OtherBroker.packageId(image);
    }
    if (open.group().provider() != Group.Provider.LOCAL) {
      steps.dialog.report("Packaging this program ...");
    }
    return open.packages().addOwn(processor);
  }

  void deploy(Fleet fleet) throws IOException {
    Deployment deployment = open.deployment(open.group(), fleet);
    deployment.check();
    open.save(open.group());
    deployment.run();
    if (!steps.isDry) {
      files.keepCopy(open.group());
      files.clearRemovedNames();
      RebuildProgress.NONE.write(files, List.of());
    }
  }
}
