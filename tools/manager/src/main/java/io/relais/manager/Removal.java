package io.relais.manager;

import io.relais.manager.cloud.Cloud;
import io.relais.manager.deployment.CheckedHosts;
import io.relais.manager.deployment.HostCheck.Mode;
import io.relais.manager.deployment.MemberLists;
import io.relais.manager.group.Group;
import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.Home;
import io.relais.manager.group.Instance;
import io.relais.manager.group.WrongCommandException;
import io.relais.manager.installation.Installation;
import io.relais.manager.installation.Steps;
import io.relais.manager.release.PreviousRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;

/// Deletes one instance, or the whole group.
///
/// Owner: the thread that runs the command.
final class Removal {
  private static final String IF_GONE = "\nIf this host is gone for good, add --force";

  private final OpenGroup open;
  private final Rollout rollout;
  private final GroupFiles files;
  private final Steps steps;

  Removal(OpenGroup open) {
    this.open = open;
    rollout = new Rollout(open);
    files = open.files;
    steps = open.steps;
  }

  void remove(String name, boolean force, boolean discardsHistory) throws IOException {
    open.lockConsistentGroup();
    List<Instance> rest = open.group().without(name).instances();
    Group.require(!rest.isEmpty(), name + " is the last instance; use `relais manager destroy`");
    List<Installation> leaving =
        force && rest.equals(open.group().instances()) ? List.of() : open.chosen(List.of(name));
    if (open.group().provider().isCloud()) {
      if (Cloud.wasUsed(files, open.group())) {
        removeMachine(name, leaving, force, discardsHistory);
      }
    } else if (mayHaveChangedHosts()) {
      steps.each(
          leaveCluster(name, leaving, force, discardsHistory), node -> uninstall(node, false));
    }
    open.forget(name);
  }

  private boolean mayHaveChangedHosts() throws IOException {
    return open.group().packageId() != null || files.installed().isPresent() || !files.hasRecord();
  }

  private void removeMachine(
      String name, List<Installation> leaving, boolean force, boolean discardsHistory)
      throws IOException {
    Cloud cloud = rollout.cloud(mode(force), force ? List.of(name) : List.of());
    Set<String> lost = cloud.plan(name, force);
    for (Instance instance : open.group().instances()) {
      if (!instance.name().equals(name)
          && (lost.contains(instance.name())
              || (cloud.hadMachine(name) && !cloud.hadMachine(instance.name())))) {
        throw new IOException(
            instance.name() + " needs a new machine; run `relais manager apply` first");
      }
    }
    cloud.approve(List.of());
    if (!cloud.hadMachine(name)) {
      // There is no machine to delete, so remove the instance now. Applying the plan below may
      // fail, for example if the cloud quota is too small for the other machines.
      open.forget(name);
    } else if (open.group().packageId() != null) {
      var _ = leaveCluster(name, leaving, force || lost.contains(name), discardsHistory);
    }
    open.edit(cloud.apply());
  }

  /// Removes an instance from the cluster, and from the configuration of the other nodes.
  ///
  /// @return a list with the removed instance, or an empty list if its host does not respond
  private List<Installation> leaveCluster(
      String name, List<Installation> leaving, boolean force, boolean discardsHistory)
      throws IOException {
    CheckedHosts hosts = open.check(open.all(), mode(force), force ? List.of(name) : List.of());
    hosts.require(force ? List.of() : leaving, IF_GONE);
    List<Installation> reached = hosts.own();
    boolean deletesMember =
        leaving.stream().anyMatch(node -> reached.contains(node) && node.lastSurvey().joined());
    if (deletesMember && reached.stream().anyMatch(Installation::isTooOld)) {
      throw new WrongCommandException(
          "Nodes before Relais %s may delete the only complete history. Run `relais manager upgrade` first"
              .formatted(PreviousRelease.VERSION));
    }
    var others =
        open.fleet(
            reached.stream()
                .filter(node -> !node.name().equals(name) && node.lastSurvey().isRunning())
                .toList());
    if (reached.stream().anyMatch(node -> node.lastSurvey().joined())
        || reached.size() < open.group().instances().size() - leaving.size()) {
      var _ = others.anyUp();
      others.ensureKey();
      if (others.members().containsKey(name)) {
        others.leave(name, deletesMember, discardsHistory);
      }
    } else if (leaving.stream().anyMatch(node -> !node.lastSurvey().good().isEmpty())) {
      throw new IOException(
          "Only "
              + name
              + " has the data, because the others have not joined it yet; run `relais manager apply` first");
    }
    // An outdated folder would give the hosts the wrong members or certificates.
    new MemberLists(
            List.of(open.group(), files.installed().orElse(open.group())), open.secrets, steps)
        .remove(name, open.all(), hosts.isFolderCurrent() ? reached : List.of());
    if (leaving.isEmpty() && !open.group().provider().isCloud()) {
      steps.dialog.report(
          "warning: "
              + name
              + " is not in the group's file, so its files and data stay on its host");
    }
    return leaving.stream().filter(reached::contains).toList();
  }

  void destroy(boolean keepData, boolean force) throws IOException {
    open.lock();
    if (open.group().provider().isCloud() && !keepData) {
      if (Cloud.wasUsed(files, open.group())) {
        rollout.cloud(mode(force), List.of()).destroy(force);
      }
    } else if (mayHaveChangedHosts()
        // Files that know of no attempt to install the group can be older than its installation.
        || (!open.group().provider().isCloud() && files.failedInstallation().isEmpty())) {
      CheckedHosts hosts = open.check(open.all(), mode(force), List.of());
      hosts.require(force || !mayHaveChangedHosts() ? List.of() : open.all(), IF_GONE);
      steps.each(hosts.own(), node -> uninstall(node, keepData));
    }
    if (keepData) {
      steps.dialog.report(
          "The data and the group are kept. Run `relais manager install` to reinstall the group.");
      if (open.group().provider().isCloud()) {
        steps.dialog.report(
            "The machines are also kept, and your cloud provider still charges for them.");
      }
      return;
    }
    if (!open.group().provider().isCloud()) {
      open.warnAboutLostHosts();
    }
    steps.step(
        "delete the group's file, keys and backups",
        () -> {
          Files.delete(files.file());
          Home.delete(files.folder());
        });
  }

  private void uninstall(Installation node, boolean keepData) throws IOException {
    if (node.lastSurvey().claimed()) {
      steps.step(
          node,
          keepData ? "stop and uninstall" : "stop, uninstall, and delete " + node.data,
          () -> {
            node.stop();
            node.call("uninstall", keepData ? "keep" : "delete");
          });
    }
  }

  private static Mode mode(boolean force) {
    return force ? Mode.EMERGENCY : Mode.NORMAL;
  }
}
