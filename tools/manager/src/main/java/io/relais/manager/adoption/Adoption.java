package io.relais.manager.adoption;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import io.relais.manager.group.Group;
import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.Instance;
import io.relais.manager.group.WrongCommandException;
import io.relais.manager.installation.CloudMachines;
import io.relais.manager.installation.ClusterFiles;
import io.relais.manager.installation.ClusterFiles.Member;
import io.relais.manager.installation.Installation;
import io.relais.manager.installation.Steps;
import io.relais.manager.release.PackageCache;
import io.relais.manager.secrets.CertificateAuthority.Issued;
import io.relais.manager.secrets.Certificates;
import io.relais.manager.secrets.DeviceCertificates;
import io.relais.manager.secrets.Secrets;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Rebuilds a group's definition and folder from its hosts. It changes nothing on the hosts, and
/// keeps the files that it replaces.
///
/// Owner: the thread that runs the command, which holds the group's lock.
public final class Adoption {
  private final GroupFiles files;
  private final Secrets secrets;
  private final Steps steps;
  private final @Nullable Group earlier;
  private final Group before;
  private final Map<String, HostFiles> found = new LinkedHashMap<>(); // by owner
  private final Map<String, String> unreachable = new ConcurrentHashMap<>(); // reasons, by name

  /// @param earlier the definition that the manager still has, or null
  /// @param sshOptions replace those of `earlier`, unless the list is empty
  public Adoption(
      GroupFiles files,
      @Nullable Group earlier,
      List<String> sshOptions,
      Secrets secrets,
      Steps steps) {
    this.files = files;
    this.secrets = secrets;
    this.steps = steps;
    this.earlier = earlier;
    Group known =
        earlier == null
            ? Group.of(Group.Provider.SSH, null, Group.Software.PACKAGE, null)
            : earlier;
    before = sshOptions.isEmpty() ? known : known.withSshOptions(sshOptions);
  }

  /// @param hosts further hosts, besides those of the earlier definition
  /// @return the definition that the hosts run
  public Group run(List<String> hosts) throws IOException {
    Group.require(
        earlier != null || !hosts.isEmpty(),
        "%s does not exist, so name the hosts of the group, like --hosts admin@10.0.0.1,admin@10.0.0.2"
            .formatted(files.file()));
    Group.require(
        hosts.isEmpty() || before.provider() == Group.Provider.SSH,
        "only a group on SSH hosts accepts --hosts");
    requireCloudFiles();
    steps.runReadOnly("read the files on the hosts", () -> read(hosts));
    String id = requireOneGroup();
    leaveOutRemovedNodes();
    warnOfSeveralClusters();
    Group adopted = definition();
    boolean hadPassphrase = Files.exists(files.backupPassphrase());
    steps.step("write the group's file and keys", () -> write(id, adopted));
    if (!steps.isDry) {
      notes(adopted, hadPassphrase).forEach(steps.dialog::report);
    }
    return adopted;
  }

  private void requireCloudFiles() throws IOException {
    if (!before.provider().isCloud()) {
      return;
    }
    List<String> missing = new ArrayList<>();
    if (!Files.exists(CloudMachines.sshKey(files))) {
      missing.add("the SSH key of its machines");
    }
    if (!Files.exists(CloudMachines.file(files)) || !CloudMachines.hasTerraformState(files)) {
      missing.add("its Terraform state");
    }
    if (!missing.isEmpty()) {
      throw cloudRefusal("%s lacks %s".formatted(files.folder(), String.join(" and ", missing)));
    }
  }

  private static IOException cloudRefusal(String reason) {
    return new WrongCommandException(
        "This group is in a cloud, and cannot be adopted, because %s. The hosts have neither the SSH key nor the Terraform state. Restore the group's folder, for example with `relais manager import FILE`. For another way, see \"If the folder is lost\" in docs/cloud.md"
            .formatted(reason));
  }

  // ---- reading

  private void read(List<String> hosts) throws IOException {
    List<Instance> candidates = new ArrayList<>();
    for (String host : hosts) {
      Instance.requireHost(host);
      if (before.instances().stream().noneMatch(known -> host.equals(known.host()))) {
        String address = steps.environment.hostName(host, before.sshOptions());
        String placeholder = "host-" + (candidates.size() + 1);
        candidates.add(
            new Instance(placeholder, host, address, null, Instance.Ports.DEFAULTS, null));
      }
    }
    candidates.addAll(before.instances());
    List<Installation> nodes = new ArrayList<>();
    Map<Installation, HostFiles> read = new ConcurrentHashMap<>();
    try {
      for (Instance candidate : candidates) {
        nodes.add(new Installation(files, before, candidate, secrets, steps));
      }
      steps.each(nodes, this::label, node -> read(node, read));
    } finally {
      for (Installation node : nodes) {
        node.close();
      }
    }
    for (Installation node : nodes) {
      HostFiles host = read.get(node);
      if (host != null) {
        found.merge(host.owner().toString(), host, Adoption::newer);
      }
    }
  }

  /// The name of an instance that the group's file lacks is only a placeholder, so use its host.
  private String label(Installation node) {
    return before.instances().contains(node.instance)
        ? node.name()
        : requireNonNull(node.instance.host());
  }

  private void read(Installation node, Map<Installation, HostFiles> into) throws IOException {
    boolean isListed = before.instances().contains(node.instance);
    try {
      HostFiles host = HostFiles.read(node);
      if (host != null) {
        into.put(node, host);
      } else if (!isListed) {
        throw new IOException("this host has no instance of any group");
      }
    } catch (IOException e) {
      if (!isListed) {
        throw e;
      }
      unreachable.put(node.name(), String.valueOf(e.getMessage()));
    }
  }

  /// Chooses between two hosts of one instance: the same machine under two names, or a removed node
  /// and its successor.
  private static HostFiles newer(HostFiles first, HostFiles second) {
    ClusterFiles.Roster one = first.cluster().roster();
    ClusterFiles.Roster other = second.cluster().roster();
    boolean isSecondNewer =
        one != null
            && other != null
            && !Objects.equals(one.joinedAt().get(one.node()), other.joinedAt().get(other.node()))
            && (one.isRemoved() || other.version() > one.version());
    return isSecondNewer ? second : first;
  }

  /// @return the group's ID
  private String requireOneGroup() throws IOException {
    if (found.isEmpty()) {
      throw new WrongCommandException(
          unreachable.entrySet().stream()
                  .map(host -> host.getKey() + ": " + host.getValue() + "\n")
                  .sorted()
                  .collect(joining())
              + (unreachable.isEmpty()
                  ? "No host has an instance, so there is nothing to adopt. Name other hosts with --hosts"
                  : "No instance could be read, so nothing was adopted. Correct the errors above")
              + ". If the hosts are gone for good, see \"If all hosts are lost\" in docs/manager.md");
    }
    List<String> ids =
        found.values().stream().map(host -> host.owner().groupId()).distinct().toList();
    if (ids.size() > 1) {
      throw new WrongCommandException(
          "The hosts belong to different groups: %s. Name only the hosts of one group, also in %s"
              .formatted(
                  found.values().stream()
                      .map(host -> host.via().host() + " has " + host.owner())
                      .collect(joining(", ")),
                  files.file()));
    }
    requireNoOtherGroupHas(ids.getFirst(), files);
    if (earlier == null && found.values().stream().anyMatch(HostFiles::isInCloud)) {
      throw cloudRefusal("its files are not on this machine");
    }
    if (before.image() == null && found.values().stream().anyMatch(HostFiles::hasOtherBroker)) {
      throw new WrongCommandException(
          "This host runs another broker than Relais, and does not know its image. Describe the group again with `relais manager create --group %s --host HOST --image IMAGE`, and then adopt it"
              .formatted(files.name()));
    }
    return ids.getFirst();
  }

  /// Two groups with one ID would both change the same hosts.
  static void requireNoOtherGroupHas(String id, GroupFiles files) throws IOException {
    for (GroupFiles other : files.home().groups()) {
      if (!other.equals(files) && new Secrets(other).id().equals(id)) {
        throw new WrongCommandException(
            "These hosts belong to the group '%s' on this machine. If that name was a mistake, move %s and %s away. Do not destroy that group, because that deletes the broker"
                .formatted(other.name(), other.file(), other.folder()));
      }
    }
  }

  /// This is not an error, because an interrupted restore or recovery leaves such hosts too.
  private void warnOfSeveralClusters() {
    Map<String, List<String>> namesByCluster = new TreeMap<>();
    for (HostFiles host : found.values()) {
      ClusterFiles.Roster roster = host.cluster().roster();
      if (roster != null) {
        namesByCluster.computeIfAbsent(roster.cluster(), _ -> new ArrayList<>()).add(host.name());
      }
    }
    if (namesByCluster.size() > 1) {
      steps.dialog.report(
          "warning: the hosts have the data of different clusters: %s. If a restore or a recovery was interrupted, run it again. Otherwise, stop the hosts with the old data, because they may serve it to devices"
              .formatted(
                  namesByCluster.values().stream()
                      .map(names -> String.join(" and ", names))
                      .collect(joining("; "))));
    }
  }

  /// Returns the names of the members, or null if no host knows a cluster.
  private @Nullable Set<String> memberNames() {
    List<ClusterFiles> all = found.values().stream().map(HostFiles::cluster).toList();
    List<Member> members = ClusterFiles.newestMembers(all);
    Stream<Member> named =
        members.isEmpty()
            ? all.stream().flatMap(one -> one.configured().stream())
            : members.stream();
    Set<String> names = named.map(Member::name).collect(Collectors.toSet());
    return names.isEmpty() ? null : names;
  }

  private void leaveOutRemovedNodes() {
    Set<String> members = memberNames();
    for (HostFiles host : List.copyOf(found.values())) {
      if (members != null && host.cluster().roster() != null && !members.contains(host.name())) {
        found.values().remove(host);
        steps.dialog.report(
            "warning: the cluster has removed %s, so %s is left out. `relais manager add` can add that host again"
                .formatted(host.name(), host.via().host()));
      }
    }
  }

  // ---- the definition

  private Group definition() throws IOException {
    List<Group> running = new ArrayList<>();
    List<Instance> others = new ArrayList<>();
    for (HostFiles host : found.values()) {
      Group own = RebuiltDefinition.of(host, before);
      if (own != null) {
        running.add(own);
      } else {
        Instance via = host.via();
        others.add(
            new Instance(
                host.name(),
                via.host(),
                via.address(),
                via.clusterAddress(),
                via.ports(),
                via.settings()));
      }
    }
    others.addAll(absentMembers());
    if (running.isEmpty()) {
      String packageId = found.values().iterator().next().text("package").strip();
      return before
          .withInstances(others)
          .withPackage(packageId.isEmpty() ? before.packageId() : packageId);
    }
    // After an interrupted upgrade, the hosts differ. The newer version may have converted data.
    Group model = Collections.max(running, Comparator.comparing(Adoption::versionOrder));
    List<Instance> configured = running.stream().map(own -> own.instances().getFirst()).toList();
    Group adopted = RebuiltDefinition.combine(model, configured, others, before);
    Group shared = sharedPart(model);
    if (!running.stream().map(Adoption::sharedPart).allMatch(shared::equals)) {
      steps.dialog.report(
          "warning: the hosts differ in their package or options, as after an interrupted change. The group's file follows %s, and `relais manager apply` updates the others"
              .formatted(model.instances().getFirst().name()));
    }
    return adopted;
  }

  private static Group sharedPart(Group group) {
    return group.withInstances(List.of());
  }

  private static String versionOrder(Group group) {
    return Pattern.compile("\\d+")
        .matcher(PackageCache.version(requireNonNull(group.packageId())))
        .replaceAll(
            number -> "0".repeat(Math.max(0, 9 - number.group().length())) + number.group());
  }

  /// Returns the instances of the earlier definition that no host has described, but that still
  /// belong to the group.
  private List<Instance> absentMembers() {
    Set<String> members = memberNames();
    List<Member> seats =
        ClusterFiles.newestMembers(found.values().stream().map(HostFiles::cluster).toList());
    List<Instance> kept = new ArrayList<>();
    for (Instance instance : before.instances()) {
      String name = instance.name();
      if (found.values().stream()
          .anyMatch(host -> host.name().equals(name) || host.via().equals(instance))) {
        continue;
      }
      // Terraform deletes the machine of an instance that is left out.
      boolean isMember =
          before.provider().isCloud()
              || (seats.isEmpty()
                  ? members != null && members.contains(name)
                  : seats.stream().anyMatch(seat -> seat.is(instance)));
      if (isMember) {
        kept.add(instance);
      }
      steps.dialog.report(
          isMember
              ? "warning: %s stays as the group's file had it, because %s"
                  .formatted(name, unreachable.getOrDefault(name, "its host has no instance"))
              : "%s is not a member any more, so it is left out.".formatted(name));
    }
    return kept;
  }

  // ---- writing

  private void write(String id, Group adopted) throws IOException {
    Set<String> authorities = new LinkedHashSet<>();
    Map<String, Issued> nodes = new HashMap<>();
    List<DeviceCertificates.Presented> presented = new ArrayList<>();
    for (HostFiles host : found.values()) {
      authorities.addAll(host.cluster().authorities());
      Optional.ofNullable(host.certificate("node")).ifPresent(one -> nodes.put(host.name(), one));
      for (DeviceCertificates.Use use : DeviceCertificates.Use.values()) {
        Issued issued = host.certificate(use.fileName());
        if (issued != null) {
          String address = Certificates.commonName(issued.certificatePem());
          presented.add(new DeviceCertificates.Presented(use, address, issued));
        }
      }
    }
    secrets.devices.adopt(presented);
    if (!authorities.isEmpty()) {
      secrets.adoptCluster(authorities, nodes);
    }
    if (!adopted.equals(earlier) || !files.exists()) {
      files.keepReplaced(files.file());
      files.write(adopted);
    }
    files.keepCopy(adopted);
    // The ID comes last, so that other commands refuse the hosts until everything else is written.
    secrets.adopt(
        id,
        found.values().stream()
            .map(HostFiles::firstPassword)
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null));
  }

  /// Says what the hosts could not supply, and what follows from that.
  private List<String> notes(Group adopted, boolean hadPassphrase) throws IOException {
    List<String> missing = new ArrayList<>();
    if (adopted.needsDevicesAuthority() && secrets.devices.authority() == null) {
      missing.add(
          "The CA of the devices. The nodes keep their certificates, so devices connect as before. But a node at a new address cannot get one, so `add` and a restore onto new hosts are refused. `relais manager import FILE` brings the CA back from an export. Otherwise, `relais manager renew --devices` creates a new CA, which every TLS device must then get.");
    }
    if (!secrets.knownAuthorities().isEmpty() && !secrets.hasAuthorityKey()) {
      missing.add(
          "The private key of the cluster's CA. The nodes keep their certificates, and new nodes get theirs from a new CA. Run `relais manager renew` to stop trusting the old CA, without a restart.");
    }
    if (adopted.image() == null && !hadPassphrase) {
      missing.add(
          "The passphrase of earlier backups. To restore their stored secrets, you need an export, or --key-file with a copy of a node's secret.key. Take a new backup now.");
    }
    if (files.listBackups().isEmpty() && adopted.image() == null) {
      missing.add("The backups that were in the folder.");
    }
    String packageId = adopted.packageId();
    if (adopted.image() == null
        && packageId != null
        && !new PackageCache(files.home(), adopted, "").has(packageId)) {
      missing.add(
          "The package of Relais %s. Before you add or repair a host, run `relais manager upgrade`, with --package FILE to stay on that version."
              .formatted(PackageCache.version(packageId)));
    }
    if (found.values().stream().allMatch(host -> host.text("package").isEmpty())
        && earlier == null) {
      missing.add(
          "The settings, because no host is installed. Enter them in " + files.file() + ".");
    }
    List<String> notes = new ArrayList<>();
    if (!missing.isEmpty()) {
      notes.add("The hosts could not supply the following:");
      missing.forEach(line -> notes.add("- " + line));
    }
    if (Files.exists(files.replaced())) {
      notes.add("Files that were replaced are kept in " + files.replaced());
    }
    return notes;
  }
}
