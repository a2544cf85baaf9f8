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
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Compares the manager's folder with what the hosts say, before a command changes them. The folder
/// may have been lost, or replaced with an older copy, so the hosts are right if they differ.
///
/// Owner: the thread that runs the command. Any thread may call [#otherOwner].
public final class HostCheck {
  /// Every mode runs the whole check, with one exception each.
  public enum Mode {
    NORMAL,

    /// An instance may have an empty host that is not the one on which it was installed.
    INSTALL,

    /// For a restore or a recovery. The hosts may have the data of different clusters.
    REBUILD,

    /// An outdated folder only causes a warning.
    EMERGENCY
  }

  private final GroupFiles files;
  private final Group group;
  private final Secrets secrets;
  private final Steps steps;
  private final String groupId;
  private final List<Instance> installed;
  private final List<Instance> lost;
  private List<Installation> reached = List.of();

  public HostCheck(GroupFiles files, Group group, Secrets secrets, Steps steps) throws IOException {
    this.files = files;
    this.group = group;
    this.secrets = secrets;
    this.steps = steps;
    groupId = secrets.id();
    installed = files.installed().map(Group::instances).orElse(List.of());
    lost = files.lostInstances();
  }

  /// Inspects the hosts, and fails if they show that the folder is another group's, or is outdated.
  ///
  /// @param gone the instances or members that the user has given up, by name or address
  public CheckedHosts run(List<Installation> nodes, Mode mode, List<String> gone)
      throws IOException {
    Map<Installation, String> absent = survey(nodes, mode == Mode.REBUILD ? gone : List.of());
    reached = nodes.stream().filter(node -> !absent.containsKey(node)).toList();
    Map<Installation, String> refused = refusals(mode);
    List<Member> unknown = unknownMembers();
    List<Member> givenUp =
        unknown.stream()
            .filter(member -> mode == Mode.EMERGENCY || !hasName(group.instances(), member.name()))
            .filter(member -> gone.contains(member.name()) || gone.contains(member.host()))
            .toList();
    String problem = missingInstance(mode == Mode.EMERGENCY ? gone : List.of());
    if (problem == null) {
      problem = outdatedFolder(unknown.stream().filter(one -> !givenUp.contains(one)).toList());
    }
    if (problem == null && mode != Mode.REBUILD) {
      problem = severalClusters();
    }
    if (problem != null && mode != Mode.EMERGENCY) {
      throw new WrongCommandException(problem + "\nNothing was changed.");
    } else if (problem != null) {
      steps.dialog.report("warning: " + problem);
    } else if (mode == Mode.INSTALL) {
      warnOfRemovedMembers();
    }
    return new CheckedHosts(
        reached.stream().filter(node -> !refused.containsKey(node)).toList(),
        absent,
        refused,
        reached.stream().filter(this::isFormerMember).toList(),
        givenUp.stream().map(HostCheck::asInstance).toList(),
        problem == null,
        steps);
  }

  /// Returns why hosts are absent: they do not respond, or they were declared lost and now belong
  /// to other instances.
  private Map<Installation, String> survey(List<Installation> nodes, List<String> declaredLost)
      throws IOException {
    Map<Installation, String> absent =
        new ConcurrentSkipListMap<>(Comparator.comparingInt(nodes::indexOf));
    steps.each(
        nodes,
        node -> {
          try {
            Owner other = node.survey().otherOwner();
            if (other != null && Survivors.isNamed(node.instance, declaredLost)) {
              absent.put(node, describe(node, other));
            }
          } catch (IOException e) {
            absent.put(node, String.valueOf(e.getMessage()));
          }
        });
    return new LinkedHashMap<>(absent);
  }

  // ---- whom a host belongs to

  /// Returns why the manager must not change hosts. Fails if no host confirms the group's ID, and a
  /// host has an instance of the right name under another ID.
  private Map<Installation, String> refusals(Mode mode) throws IOException {
    Map<Installation, String> refused = new LinkedHashMap<>();
    boolean hasNamesake = false;
    for (Installation node : reached) {
      Owner other = node.lastSurvey().otherOwner();
      String reason = mode == Mode.INSTALL ? null : wrongHost(node);
      if (other != null && !isFormerMember(node)) {
        hasNamesake |= other.name().equals(node.name());
        reason = describe(node, other);
      }
      if (reason != null) {
        refused.put(node, reason);
      }
    }
    if (hasNamesake && reached.stream().noneMatch(node -> node.lastSurvey().claimed())) {
      throw new WrongCommandException(String.join("\n", CheckedHosts.describe(refused)));
    }
    return refused;
  }

  /// Describes a node that is missing from its host, and was installed on another host. If the host
  /// in the group's file was mistyped, the node may still be running on its real host. Cloud
  /// machines are not checked.
  private @Nullable String wrongHost(Installation node) {
    for (Instance known : installed) {
      if (known.name().equals(node.name())
          && !node.lastSurvey().claimed()
          && !group.provider().isCloud()
          && !Objects.equals(known.host(), node.instance.host())) {
        return "it was installed on %s, and is not on %s. Correct its host in %s"
            .formatted(known.host(), node.instance.host(), files.file());
      }
    }
    return null;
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

  /// Describes an installed node that is missing from the group's file. The manager would not
  /// recognize a renamed node, and would leave it running.
  private @Nullable String missingInstance(List<String> ignored) {
    for (Instance known : installed) {
      if (!hasName(group.instances(), known.name()) && !ignored.contains(known.name())) {
        return "%s is installed, but is not in %s. Put it back; `relais manager remove` deletes an instance"
            .formatted(known.name(), files.file());
      }
    }
    return null;
  }

  private @Nullable String outdatedFolder(List<Member> unknown) throws IOException {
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

  /// Describes hosts that have returned after a restore or a recovery has left them behind.
  private @Nullable String severalClusters() throws IOException {
    Map<String, List<String>> names = new TreeMap<>(); // by cluster ID
    for (Installation node : witnesses()) {
      Roster roster = node.lastSurvey().cluster().roster();
      if (roster != null) {
        names.computeIfAbsent(roster.cluster(), _ -> new ArrayList<>()).add(node.name());
      }
    }
    if (names.size() < 2 || RebuildProgress.read(files) != RebuildProgress.NONE) {
      return null;
    }
    return "The hosts have the data of different clusters: %s. If a restore or a recovery was interrupted, run it again. Otherwise, switch off the hosts with the old data, and run `relais manager adopt`"
        .formatted(
            names.values().stream().map(one -> String.join(", ", one)).collect(joining("; ")));
  }

  /// Warns about installed instances that the cluster has removed, because they are added again.
  private void warnOfRemovedMembers() {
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
