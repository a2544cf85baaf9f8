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
import io.relais.manager.release.Release;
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

/// Brings the hosts from what was seen to what is wanted. Installing, repairing, adding and
/// upgrading are all this, so the manager need not remember how far it got.
///
/// Owner: the thread of the command.
public final class Deployment {
  private static final Duration READS_FILES_EACH = Duration.ofSeconds(3);

  private final GroupFiles files;
  private final Group group;
  private final Fleet fleet;
  private final Steps steps;
  private final PackageCache packages;
  private final Secrets secrets;
  private final boolean clustered;
  private final Map<Installation, Release> wanted = new HashMap<>();

  /// @param fleet has been surveyed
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
    // The last node of a cluster stays a cluster, because its data is that of one.
    clustered = fleet.all.size() > 1 || fleet.all.getFirst().seen().clustered();
    for (Installation one : fleet.all) {
      wanted.put(one, Release.of(group, one.instance, one.base, one.data, clustered, secrets));
    }
  }

  Release release(Installation of) {
    return requireNonNull(wanted.get(of));
  }

  /// Changes nothing.
  public void check() throws IOException {
    for (Map.Entry<String, JsonNode> member : fleet.members().entrySet()) {
      checkMember(member.getKey(), member.getValue());
    }
    requireMajorityWithData();
    checkMachines();
  }

  /// Empty nodes do not vote, so they would wait for the others forever.
  private void requireMajorityWithData() throws IOException {
    List<String> members =
        files.installed().stream()
            .flatMap(known -> known.instances().stream())
            .map(Instance::name)
            .toList();
    List<Installation> known =
        fleet.all.stream().filter(one -> members.contains(one.name())).toList();
    List<Installation> wiped = known.stream().filter(one -> !one.seen().joined()).toList();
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
        fleet.all.stream().filter(one -> !one.seen().isRunning()).toList(),
        one -> steps.step(one, "check the machine", () -> checkMachine(one)));
  }

  /// A slip in the file must not cost a node.
  private void checkMember(String name, JsonNode member) throws IOException {
    Instance listed =
        group.instances().stream()
            .filter(one -> one.name().equals(name))
            .findFirst()
            .orElseThrow(
                () ->
                    new IOException(
                        "%s belongs to the cluster, but is not in the group's file. Put it back, or run `relais manager remove %s --force`"
                            .formatted(name, name)));
    String address = member.path("address").asString("");
    if (!member.path("role").asString("").equals("single")
        && !address.startsWith("[")
        && !address.equals(listed.peer())) {
      throw new IOException(
          "The cluster knows %s at %s, but the group's file says %s. To move an instance, remove it and add a new one"
              .formatted(name, address, listed.peer()));
    }
  }

  private void checkMachine(Installation one) throws IOException {
    one.ask("require_free");
    List<String> problems = new ArrayList<>();
    for (Doctor.Finding finding : Doctor.check(one.host, release(one).ports(), one.data, true)) {
      if (finding.isProblem()) {
        problems.add(finding.sentence());
      } else if (!finding.fix().isEmpty()) {
        steps.dialog.tell("warning: " + one.name() + ": " + finding.sentence());
      }
    }
    if (!problems.isEmpty()) {
      throw new IOException(String.join("\n", problems));
    }
  }

  /// Installs the package next to the running release.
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
    List<Installation> down = new ArrayList<>();
    Map<Installation, String> outdated = new HashMap<>();
    for (Installation one : fleet.all) {
      if (!one.seen().isRunning() || becomesCluster(one) || isStuck(one)) {
        down.add(one);
      } else if (!isCurrent(one)) {
        outdated.put(one, release(one).id());
      }
    }
    bringUp(down, outdated.keySet());
    fleet.roll(outdated, "restart with " + program() + " and the group's settings");
    steps.each(fleet.all, this::finish);
    if (!outdated.isEmpty() && fleet.all.size() > 1 && group.image() == null) {
      steps.dialog.tell(
          "The clients may now be spread unevenly over the nodes. To even them out, use Rebalance on the dashboard's Nodes page, or run `relais ctl cluster rebalance --wait`.");
    }
  }

  /// Before [#writeCertificates].
  void requireNoOtherChange() throws IOException {
    if (!clustered || group.image() != null) {
      throw new IOException(
          "Only the nodes of a Relais cluster have certificates; this group has none");
    }
    for (Installation one : fleet.all) {
      if (!isCurrent(one)) {
        throw new IOException(
            one.name() + " does not match the group's file; run `relais manager apply` first");
      }
    }
  }

  /// Returns when the running nodes use them for new connections.
  void writeCertificates(String what) throws IOException {
    steps.each(fleet.all, one -> steps.step(one, what, () -> one.configure(release(one))));
    steps.step(
        "wait until the nodes have loaded the certificates", () -> steps.pause(READS_FILES_EACH));
  }

  private String program() {
    return Objects.requireNonNullElse(
        group.image(), "Relais " + PackageCache.version(requireNonNull(group.packageId())));
  }

  private void install(Installation on, String id) throws IOException {
    if (group.image() != null) {
      on.callLong(null, "pull", id, group.image());
      return;
    }
    Path file = packages.file(id);
    on.callLong(
        file,
        group.software() == Group.Software.DOCKER && PackageCache.isArchive(file)
            ? "import_archive"
            : "unpack",
        id);
  }

  /// Only before the first node changes, so that further attempts do not push this backup out.
  private void backUp() throws IOException {
    List<Installation> old =
        fleet.all.stream().filter(one -> !one.seen().good().isEmpty()).toList();
    if (group.image() != null || old.isEmpty() || !old.stream().allMatch(this::needsBackup)) {
      return;
    }
    if (Fleet.firstUp(old) != null) {
      fleet.ensureKey();
      new Backups(files, steps, secrets).takeAutomatic(fleet.anyUp());
    } else if (group.provider() != Group.Provider.LOCAL
        && old.stream().allMatch(one -> one.seen().process().equals("stopped"))) {
      throw new IOException(
          "The group is stopped, so no backup can be made; run `relais manager start` first");
    } else {
      steps.dialog.tell("warning: no instance is running, so there is no backup");
    }
  }

  private void ensureDocker(Installation one) throws IOException {
    String wanted = Objects.requireNonNullElse(group.dockerVersion(), "");
    String state = one.ask("docker_state", wanted);
    Steps.Action install = () -> one.callLong(null, "install_docker", wanted);
    if (state.endsWith("missing")) {
      steps.step(one, "install Docker", install);
      String got = wanted.isEmpty() || steps.isDry ? wanted : one.ask("docker_version");
      if (!got.endsWith(wanted)) {
        steps.dialog.tell(
            "warning: %s got Docker %s, because apt does not offer %s; delete docker-version from %s"
                .formatted(one.name(), got, wanted, files.file()));
      }
    } else if (state.endsWith("held")) {
      steps.step(one, "allow security updates for Docker", install);
    } else if (state.endsWith("stopped")) {
      steps.step(one, "start Docker", install);
    }
  }

  private void installPackage(Installation one) throws IOException {
    Release release = release(one);
    if (!one.seen().claimed()) {
      steps.step(one, "create " + one.base, () -> one.call("claim"));
    }
    if (!one.seen().packages().contains(release.packageId())) {
      steps.step(one, "install " + program(), () -> install(one, release.packageId()));
    }
  }

  private void configure(Installation one) throws IOException {
    if (!isConfigured(one)) {
      steps.step(
          one,
          clustered ? "write configuration and certificate" : "write the configuration",
          () -> one.configure(release(one)));
    }
  }

  private boolean isConfigured(Installation one) {
    return one.seen().stamps().contains(release(one).stamp());
  }

  private boolean isCurrent(Installation one) {
    return one.seen().current().equals(release(one).id());
  }

  private boolean becomesCluster(Installation one) {
    return clustered && !one.seen().clustered() && !one.seen().current().isEmpty();
  }

  private boolean needsBackup(Installation one) {
    return becomesCluster(one) || !one.seen().packageId().equals(release(one).packageId());
  }

  /// It runs with other files and has never become ready, so waiting will not help. One that has
  /// worked with them may only be slow.
  private boolean isStuck(Installation one) throws IOException {
    return !(isCurrent(one) && isConfigured(one))
        && !one.seen().current().equals(one.seen().good())
        && one.health().equals(Installation.SILENT);
  }

  /// Starts nodes together, because none is ready without a majority. Then tests the group, before
  /// any running node is touched.
  private void bringUp(List<Installation> down, Set<Installation> outdated) throws IOException {
    Installation single = fleet.all.stream().filter(this::becomesCluster).findFirst().orElse(null);
    boolean forms = single != null;
    if (single != null) {
      startNewcomers(single, down);
    }
    try {
      steps.each(single == null ? down : List.of(single), this::start);
      if (forms || down.size() == fleet.all.size() || Fleet.firstUp(fleet.all) == null) {
        steps.step(clustered ? "wait for the cluster" : "wait until ready", fleet::awaitAny);
      }
      if (group.image() != null) {
        return;
      }
      fleet.ensureKey();
      Set<String> members = fleet.members().keySet();
      for (Installation one : fleet.all) {
        if (!forms && !members.isEmpty() && !members.contains(one.name())) {
          fleet.join(one);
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
      throw fleet.goBack(
          fleet.all.stream()
              .filter(
                  one -> !outdated.contains(one) && !one.seen().good().equals(release(one).id()))
              .toList(),
          e);
    }
  }

  private void start(Installation one) throws IOException {
    steps.step(one, "start", () -> one.call("activate", release(one).id()));
  }

  /// A single node keeps serving until it can reach the nodes that will form a cluster with it.
  private void startNewcomers(Installation single, List<Installation> down) throws IOException {
    steps.each(
        fleet.all.stream().filter(one -> one != single).toList(),
        one -> {
          if (down.contains(one)) {
            start(one);
          }
          steps.step(single, "connect to " + one.name(), () -> fleet.awaitReachable(single, one));
        });
  }

  private void finish(Installation one) throws IOException {
    if (!steps.isDry) {
      one.call("approve");
    }
    if (group.hasPlain(one.instance)) {
      connect(one, one.instance.ports().mqtt(), null);
    }
    if (group.hasTls(one.instance)) {
      connect(one, Instance.Ports.MQTT_TLS, secrets.devicesAuthority().certificatePem());
    }
    String dashboard = group.dashboardUrl(one.instance);
    if (dashboard != null) {
      String authority = secrets.devicesAuthority().certificatePem();
      connectFromHere(
          one,
          dashboard,
          () -> steps.surroundings.connectToDashboard(URI.create(dashboard), authority));
    }
  }

  private void connect(Installation one, int port, @Nullable String authority) {
    String where = Instance.joined(one.instance.address(), port);
    connectFromHere(
        one,
        where,
        () -> {
          if (steps.surroundings.connect(one.instance.address(), port, authority)
              && group.provider() != Group.Provider.LOCAL) {
            steps.dialog.tell("warning: " + where + " accepts clients without a password");
          }
        });
  }

  private void connectFromHere(Installation one, String where, Steps.Action connect) {
    try {
      steps.step(one, "connect to " + where + " from here", connect);
    } catch (IOException e) { // behind a jump host, that is as it should be
      steps.dialog.tell(
          "warning: "
              + e.getMessage()
              + ". The broker is running. If clients on this network should reach it, open the port in the firewall");
    }
  }
}
