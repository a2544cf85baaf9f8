package io.relais.manager.deployment;

import static java.util.Objects.requireNonNull;

import io.relais.manager.group.Group;
import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.Instance;
import io.relais.manager.group.WrongCommandException;
import io.relais.manager.host.Doctor;
import io.relais.manager.installation.Installation;
import io.relais.manager.installation.Probes;
import io.relais.manager.installation.Steps;
import io.relais.manager.release.PackageCache;
import io.relais.manager.release.PreviousRelease;
import io.relais.manager.release.Release;
import io.relais.manager.secrets.DeviceCertificates.Use;
import io.relais.manager.secrets.Secrets;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Moves the hosts from their observed state to the desired state. Installing, repairing, adding
/// and upgrading all use this one procedure, so the manager does not need to record its progress.
///
/// Owner: the thread that runs the command.
public final class Deployment {
  private static final Duration CERTIFICATE_RELOAD_WAIT = Duration.ofSeconds(3);

  private final GroupFiles files;
  private final Group group;
  private final Fleet fleet;
  private final Steps steps;
  private final PackageCache packages;
  private final Secrets secrets;
  private final boolean clustered;
  private final Map<Installation, Release> desiredReleases = new HashMap<>();

  /// @param fleet the instances, whose hosts must already have been inspected with
  ///   [Installation#survey]
  public Deployment(
      GroupFiles files,
      Group group,
      Fleet fleet,
      Steps steps,
      PackageCache packages,
      Secrets secrets)
      throws IOException {
    this.files = files;
    this.group = group;
    this.fleet = fleet;
    this.steps = steps;
    this.packages = packages;
    this.secrets = secrets;
    // A cluster that has shrunk to one node stays in cluster mode, because a standalone node would
    // refuse the cluster's data.
    clustered = fleet.all.size() > 1 || fleet.all.getFirst().lastSurvey().clustered();
    for (Installation node : fleet.all) {
      desiredReleases.put(
          node, Release.of(group, node.instance, node.base, node.data, clustered, secrets));
    }
  }

  Release release(Installation node) {
    return requireNonNull(desiredReleases.get(node));
  }

  /// Checks that the deployment can proceed, without changing anything. Asks the user to approve an
  /// upgrade that stops the whole cluster.
  public void check() throws IOException {
    Map<String, JsonNode> members = fleet.members();
    for (Instance instance : group.instances()) {
      if (members.containsKey(instance.name())) {
        checkAddress(instance, members.get(instance.name()));
      }
    }
    requireMajorityWithData();
    checkMachines();
    new SharedAddress(group.address(), fleet.all, steps).check();
    List<Installation> incompatible = incompatibleNodes();
    if (!incompatible.isEmpty()) {
      steps.approve(
          List.of(
              "No rolling upgrade is possible: Relais %s -> %s"
                  .formatted(
                      PackageCache.version(incompatible.getFirst().lastSurvey().packageId()),
                      program()),
              "The manager will stop all instances, and then start them. Meanwhile, the broker serves no clients."));
    }
  }

  /// Returns the running members that must stop before any node starts with the desired package.
  private List<Installation> incompatibleNodes() {
    String desired = requireNonNull(group.packageId());
    List<Installation> replaced =
        fleet.all.stream()
            .filter(node -> node.lastSurvey().isRunning() && node.lastSurvey().clustered())
            .filter(node -> !node.lastSurvey().packageId().equals(desired))
            .toList();
    return PreviousRelease.isNewerThan(desired)
            || replaced.stream().anyMatch(Installation::isTooOld)
        ? replaced
        : List.of();
  }

  /// Fails if too few cluster nodes still have data to form a majority. Nodes without data do not
  /// vote, so they would wait for the others forever.
  private void requireMajorityWithData() throws IOException {
    List<String> members =
        files.installed().stream()
            .flatMap(known -> known.instances().stream())
            .map(Instance::name)
            .toList();
    List<Installation> known =
        fleet.all.stream().filter(node -> members.contains(node.name())).toList();
    List<Installation> wiped = known.stream().filter(node -> !node.lastSurvey().joined()).toList();
    if (wiped.size() < known.size()
        && 2 * wiped.size() >= members.size()
        && RebuildProgress.read(files) == RebuildProgress.NONE
        && Fleet.firstUp(fleet.all) == null) {
      throw new WrongCommandException(
          "The hosts of %s have no data, so the cluster has no majority. If these hosts are right in %s, run `relais manager recover`"
              .formatted(Survivors.names(wiped, " and "), files.file()));
    }
  }

  public void checkMachines() throws IOException {
    steps.each(
        fleet.all.stream().filter(node -> !node.lastSurvey().isRunning()).toList(),
        node -> steps.step(node, "check the machine", () -> checkMachine(node)));
  }

  /// Fails if the broker's definition file gives a member another address, so that an editing
  /// mistake cannot lose a node.
  private void checkAddress(Instance listed, JsonNode member) throws IOException {
    String address = member.path("address").asString("");
    if (!member.path("role").asString("").equals("single")
        && !address.startsWith("[")
        && !address.equals(listed.peer())) {
      throw new IOException(
          "The cluster knows %s at %s, but the group's file says %s. To move an instance, remove it and add a new one"
              .formatted(listed.name(), address, listed.peer()));
    }
  }

  private void checkMachine(Installation node) throws IOException {
    if (!node.lastSurvey().claimed()) {
      requirePrograms(node);
    }
    node.query("require_free");
    List<String> problems = new ArrayList<>();
    for (Doctor.Finding finding : Doctor.check(node.host, release(node).ports(), node.data, true)) {
      if (finding.isProblem()) {
        problems.add(finding.sentence());
      } else if (!finding.fix().isEmpty()) {
        steps.dialog.report("warning: " + node.name() + ": " + finding.sentence());
      }
    }
    if (!problems.isEmpty()) {
      throw new IOException(String.join("\n", problems));
    }
  }

  /// Fails if a host lacks a program that the manager's scripts need, or if the package that the
  /// host needs is not on this machine.
  public void requirePrograms(Installation node) throws IOException {
    String id = release(node).packageId();
    boolean unpacks =
        group.image() == null
            && !node.lastSurvey().packages().contains(id)
            && PackageCache.isArchive(packages.file(id));
    var _ =
        unpacks ? node.query("require_programs", "tar", "gzip") : node.query("require_programs");
  }

  /// Installs the package on each host, alongside the version that is running. No node is
  /// restarted.
  void installPackages() throws IOException {
    if (group.software() == Group.Software.DOCKER) {
      steps.each(fleet.all, this::ensureDocker);
    }
    steps.each(fleet.all, this::installPackage);
  }

  void writeConfigurations() throws IOException {
    steps.each(fleet.all, this::configure);
  }

  public void run() throws IOException {
    installPackages();
    writeConfigurations();
    backUp();
    List<Installation> incompatible = incompatibleNodes();
    List<Installation> down = new ArrayList<>();
    Map<Installation, String> outdated = new HashMap<>();
    for (Installation node : fleet.all) {
      if (!node.lastSurvey().isRunning()
          || incompatible.contains(node)
          || becomesCluster(node)
          || isStuck(node)) {
        down.add(node);
      } else if (!isCurrent(node)) {
        outdated.put(node, release(node).id());
      }
    }
    bringUp(down, outdated.keySet());
    fleet.roll(outdated, "restart with " + program() + " and the group's settings");
    steps.each(fleet.all, this::finish);
    new SharedAddress(group.address(), fleet.all, steps).apply();
    boolean spreadsClients = fleet.all.size() > 1 && group.address() == null;
    if (!outdated.isEmpty() && spreadsClients && group.image() == null) {
      steps.dialog.report(
          "The clients may now be spread unevenly over the nodes. To even them out, use Rebalance on the dashboard's Nodes page, or run `relais ctl cluster rebalance --wait`.");
    }
  }

  /// Fails unless the managed broker is a Relais cluster.
  void requireCluster() throws IOException {
    if (!clustered || group.image() != null) {
      throw new IOException(
          "Only the nodes of a Relais cluster have certificates; this group has none");
    }
  }

  /// Fails unless the nodes already match the definition file. Call this before
  /// [#writeCertificates].
  void requireNoOtherChange() throws IOException {
    for (Installation node : fleet.all) {
      if (!isCurrent(node)) {
        throw new IOException(
            node.name() + " does not match the group's file; run `relais manager apply` first");
      }
    }
  }

  /// Writes the certificates to the hosts, and waits until the running nodes use them for new
  /// connections.
  void writeCertificates(String stepTitle) throws IOException {
    steps.each(fleet.all, node -> steps.step(node, stepTitle, () -> node.configure(release(node))));
    steps.step(
        "wait until the nodes have loaded the certificates",
        () -> steps.pause(CERTIFICATE_RELOAD_WAIT));
  }

  boolean needsDevicesAuthority() {
    return group.needsDevicesAuthority();
  }

  String program() {
    return Objects.requireNonNullElse(
        group.image(), "Relais " + PackageCache.version(requireNonNull(group.packageId())));
  }

  private void install(Installation node, String id) throws IOException {
    if (group.image() != null) {
      node.callLong(null, "pull", id, group.image());
      return;
    }
    Path file = packages.file(id);
    node.callLong(
        file,
        group.software() == Group.Software.DOCKER && PackageCache.isArchive(file)
            ? "import_archive"
            : "unpack",
        id);
  }

  /// Takes an automatic backup before the nodes get another package, or before a single node
  /// becomes a cluster. Skips the backup if any node has already been changed, so that retries do
  /// not push the original backup out of the few that are kept.
  private void backUp() throws IOException {
    List<Installation> old =
        fleet.all.stream().filter(node -> !node.lastSurvey().good().isEmpty()).toList();
    if (group.image() != null || old.isEmpty() || !old.stream().allMatch(this::needsBackup)) {
      return;
    }
    if (Fleet.firstUp(old) != null) {
      fleet.ensureKey();
      new Backups(files, steps, secrets).takeAutomatic(fleet.anyUp(), old);
    } else if (group.provider() != Group.Provider.LOCAL
        && old.stream().allMatch(node -> node.lastSurvey().process().equals("stopped"))) {
      throw new IOException(
          "The group is stopped, so no backup can be made; run `relais manager start` first");
    } else {
      steps.dialog.report("warning: no instance is running, so there is no backup");
    }
  }

  private void ensureDocker(Installation node) throws IOException {
    String desiredVersion = Objects.requireNonNullElse(group.dockerVersion(), "");
    String state = node.query("docker_state", desiredVersion);
    Steps.Action install = () -> node.callLong(null, "install_docker", desiredVersion);
    if (state.endsWith("missing")) {
      steps.step(node, "install Docker", install);
      String installedVersion =
          desiredVersion.isEmpty() || steps.isDry ? desiredVersion : node.query("docker_version");
      if (!installedVersion.endsWith(desiredVersion)) {
        steps.dialog.report(
            "warning: %s got Docker %s, because apt does not offer %s; delete docker-version from %s"
                .formatted(node.name(), installedVersion, desiredVersion, files.file()));
      }
    } else if (state.endsWith("held")) {
      steps.step(node, "allow security updates for Docker", install);
    } else if (state.endsWith("stopped")) {
      steps.step(node, "start Docker", install);
    }
  }

  private void installPackage(Installation node) throws IOException {
    Release release = release(node);
    if (!node.lastSurvey().claimed()) {
      steps.step(
          node,
          "create " + node.base,
          () -> {
            secrets.keepId();
            node.call("claim");
          });
    }
    if (!node.lastSurvey().packages().contains(release.packageId())) {
      steps.step(node, "install " + program(), () -> install(node, release.packageId()));
    }
  }

  private void configure(Installation node) throws IOException {
    if (!isConfigured(node)) {
      steps.step(
          node,
          clustered ? "write configuration and certificate" : "write the configuration",
          () -> node.configure(release(node)));
    }
  }

  private boolean isConfigured(Installation node) {
    return node.lastSurvey().stamps().contains(release(node).stamp());
  }

  private boolean isCurrent(Installation node) {
    return node.lastSurvey().current().equals(release(node).id());
  }

  private boolean becomesCluster(Installation node) {
    return clustered && !node.lastSurvey().clustered() && !node.lastSurvey().current().isEmpty();
  }

  private boolean needsBackup(Installation node) {
    return becomesCluster(node) || !node.lastSurvey().packageId().equals(release(node).packageId());
  }

  /// Whether waiting for a node will not help, so it must be restarted. That is the case if the
  /// node does not respond, and runs an outdated package or configuration with which it has never
  /// become ready. A node that has been ready with the same package and configuration before may
  /// just be slow.
  private boolean isStuck(Installation node) throws IOException {
    return !(isCurrent(node) && isConfigured(node))
        && !node.lastSurvey().current().equals(node.lastSurvey().good())
        && node.health().equals(Installation.SILENT);
  }

  /// Starts the nodes in `down` together, because no node becomes ready without a majority. Then
  /// sends test messages between all nodes, so that a failure is found before any running node is
  /// restarted.
  private void bringUp(List<Installation> down, Set<Installation> outdated) throws IOException {
    Installation single = fleet.all.stream().filter(this::becomesCluster).findFirst().orElse(null);
    boolean formsCluster = single != null;
    if (single != null) {
      startNewcomers(single, down);
    }
    try {
      steps.each(incompatibleNodes(), node -> steps.step(node, "stop", node::stop));
      steps.each(single == null ? down : List.of(single), this::start);
      if (formsCluster || down.size() == fleet.all.size() || Fleet.firstUp(fleet.all) == null) {
        steps.step(clustered ? "wait for the cluster" : "wait until ready", fleet::awaitAny);
      }
      if (group.image() != null) {
        return;
      }
      fleet.ensureKey();
      Set<String> members = fleet.members().keySet();
      for (Installation node : fleet.all) {
        if (!formsCluster && !members.isEmpty() && !members.contains(node.name())) {
          fleet.join(node);
        }
      }
      fleet.undrain();
      steps.step(
          fleet.all.size() == 1
              ? "send a test message"
              : "send a test message between every pair of nodes",
          () -> {
            fleet.awaitReady(fleet.all);
            Probes.exchangeMessages(fleet.all, steps);
          });
    } catch (IOException e) {
      if (single != null) {
        single.call("forget_good_if_joined");
        single.survey();
      }
      throw fleet.rollBack(
          fleet.all.stream()
              .filter(
                  node ->
                      !outdated.contains(node)
                          && !node.lastSurvey().good().equals(release(node).id()))
              .toList(),
          e);
    }
  }

  private void start(Installation node) throws IOException {
    steps.step(node, "start", () -> node.call("activate", release(node).id()));
  }

  /// Starts the new nodes that will form a cluster with `single`, a node that has run alone so far.
  /// `single` keeps serving clients until it can connect to each new node.
  private void startNewcomers(Installation single, List<Installation> down) throws IOException {
    steps.each(
        fleet.all.stream().filter(node -> node != single).toList(),
        node -> {
          if (down.contains(node)) {
            start(node);
          }
          steps.step(single, "connect to " + node.name(), () -> fleet.awaitReachable(single, node));
        });
  }

  private void finish(Installation node) throws IOException {
    if (!steps.isDry) {
      node.call("approve");
    }
    if (group.hasPlain(node.instance)) {
      connect(node, node.instance.ports().mqtt(), null);
    }
    if (group.hasTls(node.instance)) {
      connect(node, Instance.Ports.MQTT_TLS, certificatePem(Use.SERVER, node));
    }
    String dashboard = group.dashboardUrl(node.instance);
    if (dashboard != null) {
      String pem =
          group.issuesDashboardCertificate(node.instance)
              ? certificatePem(Use.DASHBOARD, node)
              : null;
      connectFromHere(
          node, dashboard, () -> steps.environment.connectToDashboard(URI.create(dashboard), pem));
    }
  }

  /// Returns the node's own certificate, because an adopted group may lack the CA's.
  private String certificatePem(Use use, Installation node) throws IOException {
    return secrets
        .devices
        .certificate(use, node.instance.address(), group.address())
        .certificatePem();
  }

  private void connect(Installation node, int port, @Nullable String caPem) {
    String where = Instance.joined(node.instance.address(), port);
    connectFromHere(
        node,
        where,
        () -> {
          if (steps.environment.connect(node.instance.address(), port, caPem)
              && group.provider() != Group.Provider.LOCAL) {
            steps.dialog.report("warning: " + where + " accepts clients without a password");
          }
        });
  }

  private void connectFromHere(Installation node, String where, Steps.Action connect) {
    try {
      steps.step(node, "connect to " + where + " from here", connect);
    } catch (IOException e) {
      // Only warn, because a node behind an SSH jump host is not directly reachable from this
      // machine.
      steps.dialog.report(
          "warning: "
              + e.getMessage()
              + ". The broker is running. If clients on this network should reach it, open the port in the firewall");
    }
  }
}
