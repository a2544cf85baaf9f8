package io.relais.manager;

import io.relais.api.ApiFailure;
import io.relais.manager.adoption.Adoption;
import io.relais.manager.adoption.GroupExport;
import io.relais.manager.cloud.Cloud;
import io.relais.manager.cloud.Preflight;
import io.relais.manager.deployment.Backups;
import io.relais.manager.deployment.Deployment;
import io.relais.manager.deployment.Finalization;
import io.relais.manager.deployment.Fleet;
import io.relais.manager.deployment.FormerMembers;
import io.relais.manager.deployment.Histories;
import io.relais.manager.deployment.HostCheck;
import io.relais.manager.deployment.MemberLists;
import io.relais.manager.deployment.NewInstances;
import io.relais.manager.deployment.Rebuild;
import io.relais.manager.deployment.RebuildProgress;
import io.relais.manager.deployment.Renewal;
import io.relais.manager.deployment.Survivors;
import io.relais.manager.group.Backup;
import io.relais.manager.group.Dialog;
import io.relais.manager.group.Exposure;
import io.relais.manager.group.Group;
import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.Home;
import io.relais.manager.group.Instance;
import io.relais.manager.group.OtherBroker;
import io.relais.manager.group.WrongCommandException;
import io.relais.manager.host.Programs;
import io.relais.manager.host.Script;
import io.relais.manager.installation.Installation;
import io.relais.manager.installation.ManagerEnvironment;
import io.relais.manager.installation.Steps;
import io.relais.manager.release.PackageCache;
import io.relais.manager.secrets.CertificateAuthority;
import io.relais.manager.secrets.Certificates;
import io.relais.manager.secrets.DeviceCertificates;
import io.relais.manager.secrets.Secrets;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/// The operations on one group, which is one broker (a single node or a cluster) that the manager
/// installs. Each change edits the group's YAML definition file, inspects the hosts, and performs
/// only the missing steps, so repeating a failed change resumes it.
///
/// Owner: the thread that runs the command. The first change locks the group until this object is
/// closed.
public final class ManagedGroup implements AutoCloseable {
  private static final Duration ENDLESS = Duration.ofDays(365);

  /// @param version the version of this program
  /// @param timeout how long a node may take to start and catch up
  /// @param isDry whether this is a dry run, which only shows the steps
  public record Options(String version, Duration timeout, boolean isDry) {}

  private final GroupFiles files;
  private final Options options;
  private final Steps steps;
  private final Secrets secrets;
  private final Map<Instance, Installation> installations = new ConcurrentHashMap<>();
  private @Nullable Group group;
  // the broker's definition as it is saved on disk, whereas `group` may have unsaved edits
  private @Nullable Group saved;
  private Runnable onSave = () -> {};
  private @Nullable Closeable lock;
  // whether the manager's folder for this broker was created only for a dry run, so that `close`
  // deletes it
  private boolean isDraft;

  public ManagedGroup(GroupFiles files, Dialog dialog, Options options) {
    this(files, dialog, options, new ManagerEnvironment.Real());
  }

  ManagedGroup(GroupFiles files, Dialog dialog, Options options, ManagerEnvironment environment) {
    this.files = files;
    this.options = options;
    this.steps = new Steps(dialog, files.log(), options.isDry, environment);
    this.secrets = new Secrets(files);
  }

  public Group group() throws IOException {
    if (group == null) {
      group = files.read();
    }
    return group;
  }

  private void lock() throws IOException {
    if (lock == null) {
      var _ = group(); // throws if the broker's definition file does not exist
      lock = files.lock();
      group = files.read();
      saved = group;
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
  private void lockConsistentGroup() throws IOException {
    lock();
    RebuildProgress.read(files).requireDataInPlace(files);
  }

  private void save(Group changed) throws IOException {
    if (!options.isDry && !changed.equals(saved)) {
      files.write(changed);
      onSave.run();
    }
    group = changed;
    saved = changed;
  }

  // ---- desired state

  /// Writes the definition file of a new managed broker, without installing anything.
  ///
  /// Fails if the broker already exists, unless its first installation has failed. In that case,
  /// the same definition is accepted again. A different definition replaces the old one only if the
  /// user has not edited the file and the manager has not changed a host.
  ///
  /// @param count how many nodes to add on this machine or in the cloud
  /// @param hosts the hosts on which to add one node each
  public void create(Group first, int count, List<String> hosts) throws IOException {
    Group.require(
        first.dockerVersion() == null || !first.dockerVersion().contains(":"),
        "docker-version %s is from Docker's own repository, but the manager installs the distribution's docker.io. Leave it out, or take one from `apt-cache madison docker.io`"
            .formatted(first.dockerVersion()));
    Group newGroup = new NewInstances(files, steps).addTo(first.withDefaultDevices(), count, hosts);
    // Clear the hosts and addresses, because a definition that was copied from another managed
    // broker lists that broker's machines.
    if (newGroup.provider().isCloud()) {
      newGroup =
          newGroup.withInstances(
              newGroup.instances().stream()
                  .map(
                      instance ->
                          new Instance(
                              instance.name(),
                              null,
                              "",
                              null,
                              instance.ports(),
                              instance.settings()))
                  .toList());
    }
    lockEvenIfMissing();
    if (files.exists()) {
      Group failed = files.failedInstallation().orElse(null);
      if (failed != null && failed.hasSameDefinition(newGroup)) {
        group = files.read();
        saved = group;
        return;
      }
      if (failed == null || !files.read().equals(failed) || Cloud.wasUsed(files, failed)) {
        throw new WrongCommandException(
            "The group '%s' already exists. Install it, edit %s, or choose another name. If its hosts are lost, keep the group, because it has the backups and the CA of the devices: `relais manager restore FILE` says how to move it to new hosts"
                .formatted(files.name(), files.file()));
      }
    }
    save(newGroup);
    if (!options.isDry) {
      files.keepCopy(newGroup.withPackage(null));
    }
  }

  /// Adds nodes, which [#apply] installs. [#apply] writes them to the broker's definition file only
  /// after checking their hosts, so that a mistyped host is not saved.
  public void add(int count, List<String> hosts) throws IOException {
    lock();
    group = new NewInstances(files, steps).addTo(group(), count, hosts);
  }

  /// Sets who can reach the dashboard. Takes effect with the next [#apply]. See
  /// [Group#withDashboard].
  public void setDashboard(Group.Dashboard access, List<String> networks) throws IOException {
    lock();
    group = group().withDashboard(access, networks);
  }

  /// Sets an action to run after each write of the broker's definition file.
  public void onSave(Runnable action) {
    onSave = action;
  }

  /// Sets Terraform variables in the broker's definition file. Other variables keep their values.
  public void setVariables(ObjectNode variables) throws IOException {
    lock();
    save(group().withVariables(variables));
  }

  // ---- the manager's own files

  /// Rebuilds the group's file and folder from the hosts, which it does not change.
  ///
  /// @param hosts further hosts, besides those in the group's file, if that file still exists
  /// @param sshOptions replace those in the group's file, unless the list is empty
  public void adopt(List<String> hosts, List<String> sshOptions) throws IOException {
    lockEvenIfMissing();
    Group earlier = files.exists() ? files.read() : files.installed().orElse(null);
    group = new Adoption(files, earlier, sshOptions, secrets, steps).run(hosts);
    saved = group;
    if (options.isDry) {
      return;
    }
    List<Installation> reached = Survivors.find(chosen(List.of()), steps).reached();
    var _ = check(reached).warnIfOutdated(null);
    Fleet fleet = fleet(reached);
    if (fleet.isUp()) {
      RebuildProgress.NONE.write(files, List.of());
      fleet.ensureKey();
    } else if (group().image() == null && secrets.apiKey() == null) {
      steps.dialog.report(
          "No instance is ready, so the manager has no API key yet. `relais manager start` creates one.");
    }
  }

  /// Returns everything that is needed to manage this broker from another machine.
  public GroupExport export() throws IOException {
    lock();
    return GroupExport.of(files, secrets);
  }

  /// See [GroupExport#importInto].
  public void importFrom(GroupExport export) throws IOException {
    lockEvenIfMissing();
    export.importInto(files, secrets, steps);
  }

  private void lockEvenIfMissing() throws IOException {
    isDraft = options.isDry && !Files.exists(files.folder());
    lock = files.lock();
  }

  // ---- changes

  /// Updates the hosts to match the broker's definition file, which describes the desired nodes and
  /// settings.
  public void apply() throws IOException {
    lockConsistentGroup();
    Optional<Ready> ready = prepare(group().image() == null ? group().packageId() : null);
    if (ready.isPresent()) {
      group = group().withPackage(ready.get().packageId());
      Fleet fleet = ready.get().fleet();
      deploy(fleet);
      if (group().image() == null) {
        new Histories(fleet, steps, options.timeout).awaitComplete(fleet.all);
      }
    }
  }

  /// Installs another Relais package, and updates the hosts as [#apply] does. After a failure, the
  /// broker's definition file is reset to the previous package.
  ///
  /// @param file the package to install, or null to use the manager's own package
  public void upgrade(@Nullable Path file) throws IOException {
    Group.require(
        group().image() == null,
        "this group runs %s; for another version, change the image in %s and apply that"
            .formatted(group().image(), files.file()));
    String given = file == null ? null : packages().add(file);
    lockConsistentGroup();
    Optional<Ready> ready = prepare(given);
    if (ready.isEmpty()) {
      return;
    }
    String before = files.installed().orElse(group()).packageId();
    group = group().withPackage(ready.get().packageId());
    try {
      deploy(ready.get().fleet());
    } catch (IOException | ApiFailure e) {
      if (before != null && group().equals(saved)) {
        save(group().withPackage(before));
      }
      throw e;
    }
  }

  /// After an upgrade, offers to finalize it. See [Finalization#offer].
  public void offerToFinalize(boolean mayAsk) throws IOException {
    if (!options.isDry && group().image() == null) {
      new Finalization(fleet(chosen(List.of())), steps).offer(mayAsk);
    }
  }

  /// Switches an upgraded cluster to the cluster format of its new version, if the user agrees.
  public void finalizeUpgrade() throws IOException {
    Group.require(
        group().image() == null,
        "this group runs %s, and only an upgrade of Relais can be finalized"
            .formatted(group().image()));
    Fleet fleet = surveyed();
    var _ = fleet.anyUp();
    fleet.ensureKey();
    new Finalization(fleet, steps).run();
  }

  private record Ready(Fleet fleet, String packageId) {}

  /// Obtains the package and the machines. Cloud machines cost money, so they are created last.
  ///
  /// @param given the package ID, or null for the default package
  /// @return empty if this is a dry run and some machines do not exist yet
  private Optional<Ready> prepare(@Nullable String given) throws IOException {
    if (!options.isDry) {
      files.recordInstallationAttempt();
    }
    if (!group().provider().isCloud()) {
      return Optional.of(new Ready(reclaimed(), given == null ? defaultPackage(null) : given));
    }
    requireKnownNames();
    Cloud cloud = cloud(false);
    Set<String> lost = cloud.plan(null, false);
    List<Installation> remaining =
        chosen(List.of()).stream()
            .filter(node -> cloud.hadMachine(node.name()) && !lost.contains(node.name()))
            .toList();
    if (!remaining.isEmpty() && remaining.size() <= lost.size() && files.installed().isPresent()) {
      throw rescue(remaining, lost);
    }
    String packageId = given == null ? defaultPackage(cloud.planned().processor()) : given;
    List<String> notes = new ArrayList<>(new Exposure(group(), cloud.planned().firewall()).lines());
    if (remaining.size() < group().instances().size()) {
      var check = new Preflight(files, group(), packages(), options.version);
      steps.runReadOnly(
          "check the package and the settings",
          () -> notes.addAll(check.run(packageId, cloud.planned())));
    }
    cloud.approve(notes);
    save(group());
    save(cloud.apply());
    if (options.isDry && remaining.size() < group().instances().size()) {
      return Optional.empty();
    }
    // drop the cached connections, because a new machine may reuse an old machine's address
    disconnect();
    steps.each(chosen(List.of()), node -> cloud.awaitBoot(node, options.timeout));
    return Optional.of(new Ready(reclaimed(), packageId));
  }

  /// Like [#surveyed], but also makes the hosts of removed nodes ready to join again.
  private Fleet reclaimed() throws IOException {
    Fleet fleet = surveyed();
    HostCheck check = check(fleet.all);
    check.warnOfRemovedMembers();
    FormerMembers.reclaim(check.formerMembers(), steps);
    return fleet;
  }

  /// Checks the hosts before Terraform runs, because an outdated state lacks machines.
  private Cloud cloud(boolean force) throws IOException {
    if (files.installed().isPresent()) {
      HostCheck check = check(Survivors.find(chosen(List.of()), steps).reached());
      var _ = check.requireOwn(List.of());
      var _ = requireCurrentFolder(check, force, null);
    }
    return new Cloud(files, group(), steps);
  }

  /// Handles a cluster in the cloud that has lost half or more of its machines. Without a majority,
  /// new machines could not join the cluster, so this returns an error that recommends `recover`.
  /// It first takes a backup from a remaining node, if one responds.
  private IOException rescue(List<Installation> remaining, Set<String> lost) throws IOException {
    for (Installation node : remaining) {
      if (!node.health().equals(Installation.SILENT)) {
        new Backups(files, steps, secrets).takeAutomatic(node, remaining);
        break;
      }
    }
    return new IOException(
        "Without the machines of %s, the cluster has no majority, so new machines could not join. To continue with the data of the others, run `relais manager recover --lost %s`"
            .formatted(String.join(", ", lost), String.join(",", lost)));
  }

  private PackageCache packages() throws IOException {
    return new PackageCache(files.home(), group(), options.version);
  }

  private String defaultPackage(@Nullable String processor) throws IOException {
    String image = group().image();
    if (image != null) {
      return OtherBroker.packageId(image);
    }
    if (group().provider() != Group.Provider.LOCAL) {
      steps.dialog.report("Packaging this program ...");
    }
    return packages().addOwn(processor);
  }

  private Deployment deployment(Group desired, Fleet fleet) throws IOException {
    if (!files.hasRecord() && desired.needsDevicesAuthority() && secrets.devices.isUnused()) {
      steps.dialog.report(
          "warning: %s has no record of this group, so it gets a new CA for devices. To keep an earlier CA, run `relais manager import FILE` with an export of the group"
              .formatted(files.folder()));
    }
    return new Deployment(files, desired, fleet, steps, packages(), secrets);
  }

  private void deploy(Fleet fleet) throws IOException {
    Deployment deployment = deployment(group(), fleet);
    deployment.check();
    save(group());
    deployment.run();
    if (!options.isDry) {
      files.keepCopy(group());
      files.clearRemovedNames();
      RebuildProgress.NONE.write(files, List.of());
    }
  }

  // ---- backup and disaster recovery

  /// @param target a file or a folder, or null for the manager's backup folder for this broker
  /// @return the backup file
  public Path backUp(@Nullable Path target) throws IOException {
    return backUp(target, true);
  }

  /// Like [#backUp(Path)], but can leave out the history.
  public Path backUp(@Nullable Path target, boolean withHistory) throws IOException {
    lockConsistentGroup();
    requireRelais();
    var backups = new Backups(files, steps, secrets);
    Installation source = backups.chooseSource(chosen(List.of()));
    if (source.isUp()) {
      fleet(List.of(source)).ensureKey();
    }
    if (withHistory && !options.isDry) {
      source = backups.preferComplete(source, chosen(List.of()));
    }
    return backups.take(source, target, withHistory);
  }

  /// Replaces the broker's data with a backup. Installs the broker first, if necessary.
  ///
  /// @param lost the nodes that the user has declared permanently lost with `--lost`. They must be
  ///   exactly those whose hosts are unreachable, see [Survivors#requireNamed]
  /// @param force whether to continue even if the address of a lost node still accepts connections
  public void restore(Backup backup, List<String> lost, boolean force) throws IOException {
    restore(backup, lost, force, List.of(), null);
  }

  /// Like [#restore(Backup, List, boolean)].
  ///
  /// @param hosts new hosts, which take the place of the lost ones
  /// @param packageFile the package to install, or null for the group's package. If neither this
  ///   machine nor the hosts have that package, the manager's own package is installed
  public void restore(
      Backup backup,
      List<String> lost,
      boolean force,
      List<String> hosts,
      @Nullable Path packageFile)
      throws IOException {
    lock();
    requireRelais();
    String before = group().packageId();
    String given = packageFile == null ? null : packages().add(packageFile);
    if (!hosts.isEmpty()) {
      group = new NewInstances(files, steps).addInPlaceOf(group(), lost, hosts);
    } else if (files.installed().isEmpty()
        && lost.isEmpty()
        && RebuildProgress.read(files) == RebuildProgress.NONE) {
      Optional<Ready> ready = prepare(given == null ? before : given);
      if (ready.isEmpty()) {
        return;
      }
      group = group().withPackage(ready.get().packageId());
    }
    Survivors survivors = findSurvivors(lost);
    survivors.requireReached(hosts);
    requireLostAreLost(survivors, lost, force);
    group = group().withPackage(given == null ? availablePackage(survivors.reached()) : given);
    Rebuild rebuild = planRebuild(survivors);
    rebuild.approveRestore(backup);
    if (options.isDry) {
      return;
    }
    save(group());
    try {
      rebuild.restore(backup);
    } catch (IOException e) {
      if (before != null && RebuildProgress.read(files) == RebuildProgress.NONE) {
        save(group().withPackage(before)); // otherwise, the next `apply` would be an upgrade
      }
      throw e;
    }
    // Mark the initial admin password as shown, because the backup's accounts replace it.
    var _ = secrets.showOnce();
    startRebuilt(survivors);
  }

  private String availablePackage(List<Installation> nodes) throws IOException {
    String id = group().packageId();
    return id != null
            && (packages().has(id)
                || nodes.stream().allMatch(node -> node.lastSurvey().packages().contains(id)))
        ? id
        : defaultPackage(null);
  }

  /// Rebuilds a cluster that has lost its majority, using the data of the most up-to-date remaining
  /// node.
  ///
  /// @param lost the instances that the user has declared permanently lost with `--lost`. They must
  ///   be exactly those whose hosts are unreachable, see [Survivors#requireNamed]
  /// @param force whether to continue even if the address of a lost node still accepts connections,
  ///   a node's data cannot be recovered, or starting the stopped nodes would restore the majority
  public void recover(List<String> lost, boolean force) throws IOException {
    lock();
    requireRelais();
    RebuildProgress progress = RebuildProgress.read(files);
    if (progress == RebuildProgress.RESTORE) {
      progress.requireDataInPlace(files);
    }
    if (group().packageId() == null) {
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
      apply();
      warnAboutLostHosts();
      return;
    }
    if (progress == RebuildProgress.NONE && !force) {
      survivors.requireNoStartWouldHelp();
    }
    requireLostAreLost(survivors, lost, force);
    Rebuild rebuild = planRebuild(survivors);
    rebuild.approveRecovery();
    if (!options.isDry) {
      rebuild.recover(force);
      startRebuilt(survivors);
    }
  }

  private void requireRelais() throws IOException {
    Group.require(
        group().image() == null,
        "this group runs %s, and the manager can only back up and restore Relais"
            .formatted(group().image()));
  }

  /// Inspects the hosts for a restore or a recovery.
  ///
  /// @param lost may also name members that the group lacks
  private Survivors findSurvivors(List<String> lost) throws IOException {
    Survivors found = Survivors.find(chosen(List.of()), steps);
    Survivors survivors = found.withLost(found.reused(lost));
    HostCheck check = check(survivors.reached());
    var _ = check.requireOwn(survivors.reached());
    List<Installation> unknown = new ArrayList<>();
    for (Instance instance : check.requireCurrentFolder(lost)) {
      unknown.add(new Installation(files, group(), instance, secrets, steps));
    }
    return survivors.withLost(unknown);
  }

  private void requireLostAreLost(Survivors survivors, List<String> lost, boolean force)
      throws IOException {
    requireKnownNames();
    survivors.requireNamed(lost, files.lostInstances());
    steps.each(survivors.reached(), this::requireSameHost);
    if (!force) {
      survivors.requireLostNodesDown();
    }
  }

  private Rebuild planRebuild(Survivors survivors) throws IOException {

    Deployment deployment = deployment(survivors.withoutLost(group()), fleet(survivors.reached()));
    steps.each(survivors.reached(), deployment::requirePrograms);

    deployment.checkMachines();
    return new Rebuild(files, survivors, deployment, steps, secrets);
  }

  private void startRebuilt(Survivors survivors) throws IOException {
    if (!survivors.lost().isEmpty()) {
      files.addLostInstances(survivors.lostInstances());
    }
    for (Installation node : survivors.lost()) {
      forget(node.name());
    }
    RebuildProgress.START.write(files, List.of());
    try {
      deploy(reachable(List.of()));
    } catch (IOException e) {
      throw new WrongCommandException(e.getMessage() + "\n" + RebuildProgress.advice(files), e);
    } finally {
      warnAboutLostHosts();
    }
    if (!survivors.lost().isEmpty() && group().provider().isCloud()) {
      steps.dialog.report(
          "Run `relais manager apply` to delete what is left of the lost machines in the cloud.");
    }
  }

  private void warnAboutLostHosts() throws IOException {
    Survivors.warning(files.lostInstances()).forEach(steps.dialog::report);
  }

  // ---- running instances

  /// @param names the instances to start, or an empty list for all
  public void start(List<String> names) throws IOException {
    Fleet fleet = reachable(names);
    var _ = check(fleet.all).warnIfOutdated(null);
    List<Installation> chosen = installed(names);
    steps.each(
        chosen.stream().filter(node -> !node.lastSurvey().isRunning()).toList(),
        node ->
            steps.step(node, "start", () -> node.call("activate", node.lastSurvey().current())));
    awaitStarted(fleet, chosen);
  }

  private void awaitStarted(Fleet fleet, List<Installation> chosen) throws IOException {
    if (2
            * fleet.all.stream()
                .filter(node -> node.lastSurvey().isRunning() || chosen.contains(node))
                .count()
        > group().instances().size()) {
      steps.step("wait until ready", () -> fleet.awaitStarted(chosen));
    } else {
      steps.step("check for failed starts", () -> fleet.requireRunning(chosen));
      steps.dialog.report(
          "The cluster serves clients when more than half of its instances are running.");
    }
  }

  public void stop(List<String> names) throws IOException {
    lock();
    Survivors hosts = Survivors.find(chosen(names), steps);
    HostCheck check = check(hosts.reached());
    var _ = check.warnIfOutdated(null);
    // Stop as many nodes as possible, even if the command then fails.
    steps.each(
        hosts.reached(),
        node -> {
          requireSameHost(node);
          if (node.lastSurvey().claimed() && !node.lastSurvey().process().equals("stopped")) {
            steps.step(node, "stop", node::stop);
          }
        });
    var _ = check.requireOwn(hosts.reached());
    if (!hosts.lost().isEmpty()) {
      throw new IOException(String.join("\n", hosts.problems()));
    }
  }

  /// Fails if the node is missing from its configured host and was installed on another host. If
  /// the host in the broker's definition file was mistyped, the node may still be running on its
  /// real host. Cloud machines are not checked.
  private void requireSameHost(Installation node) throws IOException {
    for (Instance known : files.installed().orElse(group()).instances()) {
      if (known.name().equals(node.name())
          && !node.lastSurvey().claimed()
          && !group().provider().isCloud()
          && !Objects.equals(known.host(), node.instance.host())) {
        throw new IOException(
            "it was installed on %s, and is not on %s. Correct its host in %s"
                .formatted(known.host(), node.instance.host(), files.file()));
      }
    }
  }

  /// Restarts unhealthy nodes together, and then healthy nodes one at a time.
  public void restart(List<String> names) throws IOException {
    Fleet fleet = surveyed();
    List<Installation> down = new ArrayList<>();
    Map<Installation, String> up = new HashMap<>();
    for (Installation node : installed(names)) {
      if (node.lastSurvey().isRunning() && node.isUp()) {
        up.put(node, node.lastSurvey().current());
      } else {
        down.add(node);
      }
    }
    for (Installation node : fleet.all) {
      if (!up.isEmpty() && !node.lastSurvey().isRunning() && !down.contains(node)) {
        throw new IOException(
            node.name()
                + " is not running, so the cluster cannot spare another instance; start it first");
      }
    }
    if (!down.isEmpty()) {
      steps.each(
          down,
          node ->
              steps.step(
                  node, "restart", () -> node.call("activate", node.lastSurvey().current())));
      awaitStarted(fleet, down);
    }
    if (!up.isEmpty()) {
      fleet.ensureKey();
      fleet.roll(up, "restart");
    }
  }

  /// Replaces the certificates of all nodes, without a restart.
  public void renew(boolean newAuthority) throws IOException {
    Fleet fleet = surveyed();
    List<String> names = installed(List.of()).stream().map(Installation::name).toList();
    new Renewal(secrets, names, steps, () -> deployment(group(), fleet)).run(newAuthority);
  }

  /// See [Renewal#runForDevices].
  public void renewForDevices() throws IOException {
    lock();
    if (!group().needsDevicesAuthority() && secrets.devices.isUnused()) {
      throw new WrongCommandException("This group has no certificates for devices or browsers");
    }
    if (secrets.devices.authority() == null
        && Survivors.find(chosen(List.of()), steps).reached().isEmpty()) {
      Renewal.runForDevicesWithoutHosts(files, secrets, steps);
      return;
    }
    Fleet fleet = surveyed();
    var _ = installed(List.of());
    new Renewal(secrets, List.of(), steps, () -> deployment(group(), fleet)).runForDevices(files);
  }

  /// Removes a node from the cluster, and deletes the node and its copy of the data.
  ///
  /// @param force whether to continue even if the node's host is unreachable, or the node is not in
  ///   the broker's definition file
  public void remove(String name, boolean force) throws IOException {
    remove(name, force, false);
  }

  /// Like [#remove(String, boolean)].
  ///
  /// @param discardsHistory whether to continue even if no other node has all points of its history
  public void remove(String name, boolean force, boolean discardsHistory) throws IOException {
    lockConsistentGroup();
    List<Instance> rest = group().without(name).instances();
    Group.require(!rest.isEmpty(), name + " is the last instance; use `relais manager destroy`");
    List<Installation> leaving =
        force && rest.equals(group().instances()) ? List.of() : chosen(List.of(name));
    if (group().provider().isCloud()) {
      if (Cloud.wasUsed(files, group())) {
        removeMachine(name, leaving, force, discardsHistory);
      }
    } else if (mayHaveChangedHosts()) {
      steps.each(
          leaveCluster(name, leaving, force, discardsHistory), node -> uninstall(node, false));
    }
    forget(name);
  }

  private boolean mayHaveChangedHosts() throws IOException {
    return group().packageId() != null || files.installed().isPresent() || !files.hasRecord();
  }

  private void removeMachine(
      String name, List<Installation> leaving, boolean force, boolean discardsHistory)
      throws IOException {
    Cloud cloud = cloud(force);
    Set<String> lost = cloud.plan(name, force);
    for (Instance instance : group().instances()) {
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
      forget(name);
    } else if (group().packageId() != null) {
      var _ = leaveCluster(name, leaving, force || lost.contains(name), discardsHistory);
    }
    group = cloud.apply();
  }

  private void forget(String name) throws IOException {
    Group rest = group().without(name);
    if (!options.isDry) {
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

  /// Removes an instance from the cluster, and from the configuration of the other nodes.
  ///
  /// @return a list with the removed instance, or an empty list if its host does not respond
  private List<Installation> leaveCluster(
      String name, List<Installation> leaving, boolean force, boolean discardsHistory)
      throws IOException {
    List<Installation> reached = surveyToDelete(leaving, force);
    boolean isFolderCurrent = requireCurrentFolder(check(reached), force, name);
    var others =
        fleet(
            reached.stream()
                .filter(node -> !node.name().equals(name) && node.lastSurvey().isRunning())
                .toList());
    if (reached.stream().anyMatch(node -> node.lastSurvey().joined())
        || reached.size() < group().instances().size() - leaving.size()) {
      var _ = others.anyUp();
      others.ensureKey();
      if (others.members().containsKey(name)) {
        others.leave(
            name,
            leaving.stream().anyMatch(node -> reached.contains(node) && node.lastSurvey().joined()),
            discardsHistory);
      }
    } else if (leaving.stream().anyMatch(node -> !node.lastSurvey().good().isEmpty())) {
      throw new IOException(
          "Only "
              + name
              + " has the data, because the others have not joined it yet; run `relais manager apply` first");
    }
    // An outdated folder would give the hosts the wrong members or certificates.
    new MemberLists(List.of(group(), files.installed().orElse(group())), secrets, steps)
        .remove(name, chosen(List.of()), isFolderCurrent ? reached : List.of());
    if (leaving.isEmpty() && !group().provider().isCloud()) {
      steps.dialog.report(
          "warning: "
              + name
              + " is not in the group's file, so its files and data stay on its host");
    }
    return leaving.stream().filter(reached::contains).toList();
  }

  /// Inspects all hosts before instances are deleted. Fails if the host of an instance in
  /// `toDelete` is unreachable, or is not the host on which that instance was installed.
  ///
  /// @param force whether to skip these two checks
  /// @return all instances whose hosts have responded
  private List<Installation> surveyToDelete(List<Installation> toDelete, boolean force)
      throws IOException {
    List<Installation> needed = force ? List.of() : toDelete;
    List<Installation> reached = survey(needed, "\nIf this host is gone for good, add --force");
    steps.each(needed, this::requireSameHost);
    return reached;
  }

  /// Deletes all nodes, and then the manager's files for this broker.
  ///
  /// @param force whether to continue even if hosts are unreachable
  public void destroy(boolean keepData, boolean force) throws IOException {
    lock();
    if (!force) {
      requireKnownNames();
    }
    if (group().provider().isCloud() && !keepData) {
      if (Cloud.wasUsed(files, group())) {
        cloud(force).destroy(force);
      }
    } else if (mayHaveChangedHosts()
        // Files that know of no attempt to install the group can be older than its installation.
        || (!group().provider().isCloud() && files.failedInstallation().isEmpty())) {
      List<Installation> reached =
          surveyToDelete(chosen(List.of()), force || !mayHaveChangedHosts());
      var _ = requireCurrentFolder(check(reached), force, null);
      steps.each(reached, node -> uninstall(node, keepData));
    }
    if (keepData) {
      steps.dialog.report(
          "The data and the group are kept. Run `relais manager install` to reinstall the group.");
      if (group().provider().isCloud()) {
        steps.dialog.report(
            "The machines are also kept, and your cloud provider still charges for them.");
      }
      return;
    }
    if (!group().provider().isCloud()) {
      warnAboutLostHosts();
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

  // ---- inspection

  public GroupStatus status() throws IOException {
    List<Installation> all = chosen(List.of());
    Map<Installation, GroupStatus.Entry> found = new ConcurrentHashMap<>();
    String advice =
        group().provider().isCloud()
            ? ". If the machine was deleted, `relais manager apply` creates a new one"
            : "";
    steps.each(
        all,
        node -> found.put(node, GroupStatus.Entry.of(group(), node, advice, check(List.of()))));
    return new GroupStatus(
        files.name(), group().provider(), all.stream().map(found::get).toList(), null);
  }

  /// Returns instructions for finishing an interrupted restore or recovery, or null if there is
  /// none.
  public @Nullable String unfinishedWork() throws IOException {
    return RebuildProgress.advice(files);
  }

  /// Returns the SHA-256 fingerprint of an instance's dashboard certificate, or null if the manager
  /// has not issued one.
  public @Nullable String dashboardFingerprint(Instance instance) throws IOException {
    CertificateAuthority.Issued issued =
        group().issuesDashboardCertificate(instance)
            ? secrets.devices.existing(DeviceCertificates.Use.DASHBOARD, instance.address())
            : null;
    return issued == null ? null : Certificates.fingerprint(issued.certificatePem());
  }

  /// Returns the initial password of `admin`, or null if it has already been shown.
  public @Nullable String firstPasswordOnce() throws IOException {
    return secrets.showOnce();
  }

  /// Returns the URL of a dashboard that responds. For a remote host, the URL works until this
  /// object is closed.
  public URI dashboard(List<String> names) throws IOException {
    OtherBroker other = group().otherBroker();
    if (other != null && !other.hasDashboard()) {
      throw new IOException(group().image() + " has no dashboard; see `relais manager logs`");
    }
    List<String> problems = new ArrayList<>();
    for (Installation node : chosen(names)) {
      try {
        if (!node.health().equals(Installation.SILENT)) {
          return node.dashboard().resolve("/");
        }
        problems.add(
            node.name()
                + ": the broker is not responding; if it is stopped, run `relais manager start`");
      } catch (IOException e) {
        problems.add(node.name() + ": " + e.getMessage());
      }
    }
    throw new IOException(String.join("\n", problems));
  }

  /// Returns the process ID of a local instance, or empty if the instance has no process.
  public Optional<Long> process(String name) throws IOException {
    return chosen(List.of(name))
        .getFirst()
        .query("process_id")
        .lines()
        .map(Long::valueOf)
        .findFirst();
  }

  /// @return the exit code of the shell
  public int shell(List<String> names) throws IOException {
    return Programs.interact(chosen(names).getFirst().host.shell());
  }

  public void logs(List<String> names, int lines, boolean follow) throws IOException {
    List<Installation> nodes = chosen(names);
    steps.each(
        nodes,
        node -> {
          node.survey();
          requireInstalled(node);
          UnaryOperator<String> named =
              line -> nodes.size() == 1 ? line : node.name() + " | " + line;
          if (follow) {
            node.run(
                List.of("logs", "" + lines, "-f"),
                null,
                ENDLESS,
                line -> steps.dialog.report(named.apply(line)));
          } else {
            steps.dialog.report(
                node.query("logs", "" + lines)
                    .lines()
                    .map(named)
                    .collect(Collectors.joining("\n")));
          }
        });
  }

  /// Runs a command on the hosts in parallel.
  ///
  /// @param words either a single shell command line, or a program followed by its arguments
  public void run(List<String> names, List<String> words, boolean asRoot) throws IOException {
    var script =
        new Script(words.size() == 1 ? words.getFirst() : Programs.quoted(words), null, ENDLESS);
    steps.each(
        chosen(names),
        node -> {
          int code =
              node.host
                  .run(script, asRoot, line -> steps.dialog.report(node.name() + " | " + line))
                  .code();
          if (code != 0) {
            throw new IOException("the command failed with exit code " + code);
          }
        });
  }

  // ---- instances

  /// @param names the instances to return, or an empty list for all
  private List<Installation> chosen(List<String> names) throws IOException {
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

  private List<Installation> installed(List<String> names) throws IOException {
    List<Installation> nodes = chosen(names);
    for (Installation node : nodes) {
      requireInstalled(node);
    }
    return nodes;
  }

  private void requireInstalled(Installation node) throws IOException {
    if (node.lastSurvey().current().isEmpty()) {
      throw new IOException(
          Objects.requireNonNullElse(
              check(List.of()).otherOwner(node),
              node.name() + " is not installed; run `relais manager install` first"));
    }
  }

  private Fleet surveyed() throws IOException {
    lock();
    requireKnownNames();
    Fleet fleet = reachable(List.of());
    HostCheck check = check(fleet.all);
    var _ = check.requireCurrentFolder(List.of());
    check.requireOneCluster();
    for (Installation node : fleet.all) {
      String port = node.lastSurvey().dashboardPort();
      if (node.lastSurvey().isRunning()
          && !port.isEmpty()
          && !port.equals("" + node.instance.ports().dashboard())) {
        throw new IOException(
            "%s runs with the dashboard port %s; to change that, stop this instance first"
                .formatted(node.name(), port));
      }
    }
    return fleet;
  }

  /// Fails if an installed node is missing from the broker's definition file. The manager would not
  /// recognize a renamed node, and would leave it running.
  private void requireKnownNames() throws IOException {
    for (Instance known : files.installed().orElse(group()).instances()) {
      if (group().instances().stream()
          .noneMatch(instance -> instance.name().equals(known.name()))) {
        throw new IOException(
            "%s is installed, but is not in %s. Put it back; `relais manager remove` deletes an instance"
                .formatted(known.name(), files.file()));
      }
    }
  }

  /// Returns the instances whose hosts respond. Fails if the host of an instance in `names` does
  /// not respond.
  private Fleet reachable(List<String> names) throws IOException {
    lockConsistentGroup();
    return fleet(survey(chosen(names), ""));
  }

  /// Inspects all hosts. A host that is unreachable or belongs to another instance causes a
  /// warning, or an error if its instance is in `needed`.
  ///
  /// @return the instances whose hosts have responded
  private List<Installation> survey(List<Installation> needed, String advice) throws IOException {
    List<Installation> reached = new CopyOnWriteArrayList<>(chosen(List.of()));
    steps.each(
        List.copyOf(reached),
        node -> {
          try {
            node.survey();
          } catch (IOException e) {
            if (needed.contains(node)) {
              throw new IOException(e.getMessage() + advice, e);
            }
            reached.remove(node);
            steps.dialog.report(
                "warning: " + node.name() + " was left unchanged: " + e.getMessage());
          }
        });
    return check(reached).requireOwn(needed);
  }

  private HostCheck check(List<Installation> reached) throws IOException {
    return new HostCheck(files, group(), secrets, steps, reached);
  }

  /// @param force whether an outdated folder only causes a warning
  /// @param leaving the member that is being removed, or null
  /// @return whether the folder is up to date
  private static boolean requireCurrentFolder(
      HostCheck check, boolean force, @Nullable String leaving) throws IOException {
    if (!force) {
      var _ = check.requireCurrentFolder(List.of());
    }
    return !force || check.warnIfOutdated(leaving);
  }

  private Fleet fleet(List<Installation> nodes) {
    return new Fleet(nodes, steps, secrets, options.timeout);
  }

  private void disconnect() throws IOException {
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
