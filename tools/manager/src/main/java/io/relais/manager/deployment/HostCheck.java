package io.relais.manager.deployment;

import static java.util.stream.Collectors.joining;

import io.relais.manager.group.Group;
import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.Instance;
import io.relais.manager.group.WrongCommandException;
import io.relais.manager.installation.ClusterFiles;
import io.relais.manager.installation.ClusterFiles.Member;
import io.relais.manager.installation.ClusterFiles.Roster;
import io.relais.manager.installation.Installation;
import io.relais.manager.installation.Owner;
import io.relais.manager.installation.Steps;
import io.relais.manager.installation.Survey;
import io.relais.manager.secrets.Secrets;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Compares the manager's folder with what the hosts say, before a command changes them. The folder
/// may have been lost, or replaced with an older copy, so the hosts are right if they differ.
///
/// Owner: the thread that runs the command.
public final class HostCheck {
  private final GroupFiles files;
  private final Group group;
  private final Secrets secrets;
  private final Steps steps;
  private final List<Installation> reached;
  private final String groupId;
  private final List<Instance> installed;
  private final List<Instance> lost;

  /// @param reached the instances whose hosts have responded to [Installation#survey]
  public HostCheck(
      GroupFiles files, Group group, Secrets secrets, Steps steps, List<Installation> reached)
      throws IOException {
    this.files = files;
    this.group = group;
    this.secrets = secrets;
    this.steps = steps;
    this.reached = List.copyOf(reached);
    groupId = secrets.id();
    installed = files.installed().map(Group::instances).orElse(List.of());
    lost = files.lostInstances();
  }

  // ---- whom a host belongs to

  /// Fails if the host of an instance in `needed` belongs to another instance. Also fails if no
  /// host confirms the group's ID, and one has an instance of the right name under another ID.
  /// Warns about the remaining hosts of other instances.
  ///
  /// @return the instances whose hosts are theirs or free
  public List<Installation> requireOwn(List<Installation> needed) throws IOException {
    boolean isIdConfirmed = reached.stream().anyMatch(node -> node.lastSurvey().claimed());
    List<Installation> own = new ArrayList<>();
    List<String> refusals = new ArrayList<>();
    for (Installation node : reached) {
      Owner other = node.lastSurvey().otherOwner();
      if (other == null || isFormerMember(node)) {
        own.add(node);
      } else if (needed.contains(node) || (!isIdConfirmed && other.name().equals(node.name()))) {
        refusals.add(node.name() + ": " + describe(node, other));
      } else {
        steps.dialog.report(
            "warning: " + node.name() + " was left unchanged: " + describe(node, other));
      }
    }
    if (!refusals.isEmpty()) {
      throw new WrongCommandException(String.join("\n", refusals));
    }
    return own;
  }

  /// Says why the manager does not change a host, or returns null if the host belongs to no other
  /// instance.
  public @Nullable String otherOwner(Installation node) {
    Owner other = node.lastSurvey().otherOwner();
    return other == null ? null : describe(node, other);
  }

  private String describe(Installation node, Owner other) {
    String belongs = "this host already belongs to the instance " + other;
    if (other.groupId().equals(groupId)) {
      return belongs
          + (hasName(lost, other.name())
              ? ", which was removed as lost. Reinstall the host"
              : " of this group. Correct the host in %s, or run `relais manager adopt`"
                  .formatted(files.file()));
    }
    return belongs
        + (other.name().equals(node.name())
            ? ", but %s has no ID or another one. If that folder was lost, run `relais manager adopt`. If the instance is in another group, delete %s to forget this one"
                .formatted(files.folder(), files.file())
            : ". Remove that instance from its group first, or take that group over with `relais manager adopt --group GROUP --hosts HOSTS`");
  }

  /// Returns the instances whose hosts have a node that the cluster has removed in the meantime, as
  /// after `remove --force`. Such a node can only join again without its data.
  public List<Installation> formerMembers() {
    return reached.stream().filter(this::isFormerMember).toList();
  }

  private boolean isFormerMember(Installation node) {
    Survey seen = node.lastSurvey();
    Owner owner = seen.claimed() ? new Owner(node.name(), groupId) : seen.otherOwner();
    List<Installation> others =
        reached.stream().filter(other -> other != node && other.lastSurvey().claimed()).toList();
    if (owner == null || !owner.groupId().equals(groupId) || hasName(lost, owner.name())) {
      return false;
    }
    Roster roster = seen.cluster().roster();
    if (roster != null) {
      return others.stream().anyMatch(other -> hasGoneOnWithout(other, node, roster));
    }
    // the node was removed before it had joined
    return !others.isEmpty()
        && Stream.concat(known().map(Instance::name), named(others).map(Member::name))
            .noneMatch(owner.name()::equals);
  }

  private boolean hasGoneOnWithout(Installation other, Installation node, Roster old) {
    Roster current = other.lastSurvey().cluster().roster();
    if (current == null || current.isRemoved()) {
      return false;
    }
    if (!current.cluster().equals(old.cluster())) { // a restore or a recovery has come in between
      return hasName(installed, other.name())
          && !hasName(installed, node.name())
          && current.members().stream().noneMatch(member -> member.is(node.instance));
    }
    return old.isRemoved()
        || (current.version() > old.version()
            && !Objects.equals(current.joinedAt().get(old.node()), old.joinedAt().get(old.node())));
  }

  private static boolean hasName(List<Instance> instances, String name) {
    return instances.stream().anyMatch(instance -> instance.name().equals(name));
  }

  // ---- whether the folder is up to date

  /// Fails if the hosts show that the folder is outdated.
  ///
  /// @param declaredLost the names or addresses of members that may be missing from the group
  /// @return the missing members that were declared lost
  public List<Instance> requireCurrentFolder(List<String> declaredLost) throws IOException {
    List<Member> unknown = unknownMembers();
    List<Member> givenUp =
        unknown.stream()
            .filter(member -> !hasName(group.instances(), member.name()))
            .filter(one -> declaredLost.contains(one.name()) || declaredLost.contains(one.host()))
            .toList();
    String problem = problem(unknown.stream().filter(one -> !givenUp.contains(one)).toList());
    if (problem != null) {
      throw new WrongCommandException(problem + "\nNothing was changed.");
    }
    return givenUp.stream().map(HostCheck::asInstance).toList();
  }

  /// Like [#requireCurrentFolder], for the commands that must work in an emergency.
  ///
  /// @param ignored the name of a member that is known to be missing from the group, or null
  /// @return whether the folder is up to date
  public boolean warnIfOutdated(@Nullable String ignored) throws IOException {
    String problem =
        problem(unknownMembers().stream().filter(one -> !one.name().equals(ignored)).toList());
    if (problem != null) {
      steps.dialog.report("warning: " + problem);
    }
    return problem == null;
  }

  private @Nullable String problem(List<Member> unknown) throws IOException {
    if (!unknown.isEmpty()) {
      return "%s %s to the cluster, but %s not in the group's file, so %s and %s may be an outdated copy. To update them, run `relais manager adopt --hosts %s`, with your SSH user for each host.\nIf a member is gone for good, run `relais manager remove %s --force`, or name it with --lost in a restore or a recovery"
          .formatted(
              unknown.stream()
                  .map(one -> one.name() + " (" + one.peer() + ")")
                  .collect(joining(", ")),
              unknown.size() == 1 ? "belongs" : "belong",
              unknown.size() == 1 ? "is" : "are",
              files.file(),
              files.folder(),
              unknown.stream().map(one -> "USER@" + one.host()).collect(joining(",")),
              unknown.getFirst().name());
    }
    if (hasReplacedDevicesAuthority()) {
      return "The nodes' certificates for devices are not from the CA in %s, so that folder is an outdated copy. To update it, run `relais manager adopt`"
          .formatted(files.folder());
    }
    String difference =
        hasReplacedAuthority()
            ? "trust another CA than the one"
            : hasRenewedCertificates() ? "have newer certificates than those" : null;
    return difference == null
        ? null
        : "The nodes %s in %s, so that folder is an outdated copy. To update it, run `relais manager adopt`"
            .formatted(difference, files.folder());
  }

  private boolean hasRenewedCertificates() throws IOException {
    for (Installation node : witnesses()) {
      ClusterFiles host = node.lastSurvey().cluster();
      for (String certificate : host.identity()) {
        if (secrets.isSuperseded(node.name(), certificate)) {
          return true;
        }
      }
      for (String certificate : host.presented()) {
        if (secrets.devices.isSuperseded(certificate)) {
          return true;
        }
      }
    }
    return false;
  }

  /// Fails if hosts have returned that a restore or a recovery has left behind.
  public void requireOneCluster() throws IOException {
    Map<String, List<String>> names = new TreeMap<>(); // by cluster ID
    for (Installation node : witnesses()) {
      Roster roster = node.lastSurvey().cluster().roster();
      if (roster != null) {
        names.computeIfAbsent(roster.cluster(), _ -> new ArrayList<>()).add(node.name());
      }
    }
    if (names.size() > 1 && RebuildProgress.read(files) == RebuildProgress.NONE) {
      throw new WrongCommandException(
          "The hosts have the data of different clusters: %s. If a restore or a recovery was interrupted, run it again. Otherwise, switch off the hosts with the old data, and run `relais manager adopt`.\nNothing was changed."
              .formatted(
                  names.values().stream()
                      .map(one -> String.join(", ", one))
                      .collect(joining("; "))));
    }
  }

  /// Warns about installed instances that the cluster has removed, because they are added again.
  public void warnOfRemovedMembers() {
    List<String> members = named(witnesses()).map(Member::name).toList();
    for (Installation node : reached) {
      if (!members.isEmpty() && hasName(installed, node.name()) && !members.contains(node.name())) {
        steps.dialog.report(
            "warning: %1$s is in the group's file, but not in the cluster, so it is added. If it was removed with another copy of %2$s, run `relais manager remove %1$s`"
                .formatted(node.name(), files.folder()));
      }
    }
  }

  private boolean hasReplacedDevicesAuthority() throws IOException {
    for (Installation node : witnesses()) {
      for (String certificate : node.lastSurvey().cluster().presented()) {
        if (!secrets.devices.knows(certificate)) {
          return true;
        }
      }
    }
    return false;
  }

  /// A restore or a recovery replaces the CA in the folder before it does on the hosts.
  private boolean hasReplacedAuthority() throws IOException {
    Set<String> own = secrets.knownAuthorities();
    return !own.isEmpty()
        && witnesses().stream()
            .map(node -> node.lastSurvey().cluster().authorities())
            .anyMatch(trusted -> !trusted.isEmpty() && Collections.disjoint(own, trusted))
        && RebuildProgress.read(files) == RebuildProgress.NONE;
  }

  private List<Member> unknownMembers() throws IOException {
    List<ClusterFiles> all = witnesses().stream().map(node -> node.lastSurvey().cluster()).toList();
    Map<String, Member> unknown = new TreeMap<>();
    for (Member member : ClusterFiles.newestMembers(all)) {
      if (known().noneMatch(member::is) && !isKnownByNameAlone(member.name())) {
        unknown.put(member.name(), member);
      }
    }
    // A configuration names a new member before the data does, and a removed member for longer.
    List<String> removed = files.removedNames();
    all.stream()
        .flatMap(one -> one.configured().stream())
        .filter(member -> !removed.contains(member.name()))
        .filter(member -> known().map(Instance::name).noneMatch(member.name()::equals))
        .forEach(member -> unknown.putIfAbsent(member.name(), member));
    return List.copyOf(unknown.values());
  }

  /// Whether the host of a member has responded, so that another address means that it has moved.
  private boolean isKnownByNameAlone(String name) {
    return witnesses().stream().anyMatch(node -> node.name().equals(name));
  }

  private List<Installation> witnesses() {
    return reached.stream()
        .filter(node -> node.lastSurvey().claimed() && !isFormerMember(node))
        .toList();
  }

  private Stream<Instance> known() {
    return Stream.of(group.instances(), installed, lost).flatMap(List::stream);
  }

  private static Stream<Member> named(List<Installation> nodes) {
    List<ClusterFiles> all = nodes.stream().map(node -> node.lastSurvey().cluster()).toList();
    return ClusterFiles.newestMembers(all).stream();
  }

  private static Instance asInstance(Member member) {
    Instance.Ports usual = Instance.Ports.DEFAULTS;
    var ports =
        new Instance.Ports(usual.mqtt(), usual.websocket(), usual.dashboard(), member.port());
    return new Instance(member.name(), null, member.host(), null, ports, null);
  }
}
