package io.relais.manager;

import io.relais.manager.adoption.Adoption;
import io.relais.manager.adoption.GroupExport;
import io.relais.manager.cloud.Cloud;
import io.relais.manager.deployment.Backups;
import io.relais.manager.deployment.Finalization;
import io.relais.manager.deployment.Fleet;
import io.relais.manager.deployment.HostCheck;
import io.relais.manager.deployment.HostCheck.Mode;
import io.relais.manager.deployment.NewInstances;
import io.relais.manager.deployment.RebuildProgress;
import io.relais.manager.deployment.Renewal;
import io.relais.manager.group.Backup;
import io.relais.manager.group.Dialog;
import io.relais.manager.group.Group;
import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.Instance;
import io.relais.manager.group.OtherBroker;
import io.relais.manager.group.WrongCommandException;
import io.relais.manager.host.Programs;
import io.relais.manager.host.Script;
import io.relais.manager.installation.Installation;
import io.relais.manager.installation.ManagerEnvironment;
import io.relais.manager.installation.Steps;
import io.relais.manager.secrets.CertificateAuthority;
import io.relais.manager.secrets.Certificates;
import io.relais.manager.secrets.DeviceCertificates;
import io.relais.manager.secrets.Secrets;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/// The operations on one group, which is one broker (a single node or a cluster) that the manager
/// installs. Each change edits the group's YAML definition file, inspects the hosts, and performs
/// only the missing steps, so repeating a failed change resumes it.
///
/// The longer commands are in [Rollout], [Recovery], [Removal] and [Lifecycle].
///
/// Owner: the thread that runs the command. The first change locks the group until this object is
/// closed.
public final class ManagedGroup implements AutoCloseable {
  private static final Duration ENDLESS = Duration.ofDays(365);

  /// @param version the version of this program
  /// @param timeout how long a node may take to start and catch up
  /// @param isDry whether this is a dry run, which only shows the steps
  public record Options(String version, Duration timeout, boolean isDry) {}

  private final OpenGroup open;
  private final GroupFiles files;
  private final Steps steps;
  private final Secrets secrets;

  public ManagedGroup(GroupFiles files, Dialog dialog, Options options) {
    this(files, dialog, options, new ManagerEnvironment.Real());
  }

  ManagedGroup(GroupFiles files, Dialog dialog, Options options, ManagerEnvironment environment) {
    this.files = files;
    steps = new Steps(dialog, files.log(), options.isDry, environment);
    open = new OpenGroup(files, options, steps);
    secrets = open.secrets;
  }

  public Group group() throws IOException {
    return open.group();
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
    open.lockEvenIfMissing();
    if (files.exists()) {
      Group failed = files.failedInstallation().orElse(null);
      if (failed != null && failed.hasSameDefinition(newGroup)) {
        open.reload();
        return;
      }
      if (failed == null || !files.read().equals(failed) || Cloud.wasUsed(files, failed)) {
        throw new WrongCommandException(
            "The group '%s' already exists. Install it, edit %s, or choose another name. If its hosts are lost, keep the group, because it has the backups and the CA of the devices: `relais manager restore FILE` says how to move it to new hosts"
                .formatted(files.name(), files.file()));
      }
    }
    open.save(newGroup);
    if (!steps.isDry) {
      files.keepCopy(newGroup.withPackage(null));
    }
  }

  /// Adds nodes, which [#apply] installs. [#apply] writes them to the broker's definition file only
  /// after checking their hosts, so that a mistyped host is not saved.
  public void add(int count, List<String> hosts) throws IOException {
    open.lock();
    open.edit(new NewInstances(files, steps).addTo(group(), count, hosts));
  }

  /// Sets who can reach the dashboard. Takes effect with the next [#apply]. See
  /// [Group#withDashboard].
  public void setDashboard(Group.Dashboard access, List<String> networks) throws IOException {
    open.lock();
    open.edit(group().withDashboard(access, networks));
  }

  /// Changes the shared address in the definition. The next `apply` installs it.
  ///
  /// @param address null for none
  public void setAddress(@Nullable String address) throws IOException {
    open.lock();
    open.edit(group().withAddress(address));
  }

  /// Sets an action to run after each write of the broker's definition file.
  public void onSave(Runnable action) {
    open.onSave = action;
  }

  /// Sets Terraform variables in the broker's definition file. Other variables keep their values.
  public void setVariables(ObjectNode variables) throws IOException {
    open.lock();
    open.save(group().withVariables(variables));
  }

  // ---- the manager's own files

  /// Rebuilds the group's file and folder from the hosts, which it does not change.
  ///
  /// @param hosts further hosts, besides those in the group's file, if that file still exists
  /// @param sshOptions replace those in the group's file, unless the list is empty
  public void adopt(List<String> hosts, List<String> sshOptions) throws IOException {
    open.lockEvenIfMissing();
    Group earlier = files.exists() ? files.read() : files.installed().orElse(null);
    open.edit(new Adoption(files, earlier, sshOptions, secrets, steps).run(hosts));
    if (steps.isDry) {
      return;
    }
    Fleet fleet = open.fleet(open.check(open.all(), Mode.EMERGENCY, List.of()).own());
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
    open.lock();
    return GroupExport.of(files, secrets);
  }

  /// See [GroupExport#importInto].
  public void importFrom(GroupExport export) throws IOException {
    open.lockEvenIfMissing();
    export.importInto(files, secrets, steps);
  }

  // ---- changes

  /// Updates the hosts to match the broker's definition file, which describes the desired nodes and
  /// settings.
  public void apply() throws IOException {
    new Rollout(open).apply();
  }

  /// Installs another Relais package, and updates the hosts as [#apply] does. After a failure, the
  /// broker's definition file is reset to the previous package.
  ///
  /// @param file the package to install, or null to use the manager's own package
  public void upgrade(@Nullable Path file) throws IOException {
    new Rollout(open).upgrade(file);
  }

  /// After an upgrade, offers to finalize it. See [Finalization#offer].
  public void offerToFinalize(boolean mayAsk) throws IOException {
    if (!steps.isDry
        && group().image() == null
        && new Finalization(open.fleet(open.all()), steps).isPending()) {
      new Finalization(checkedFleet(), steps).offer(mayAsk);
    }
  }

  /// Switches an upgraded cluster to the cluster format of its new version, if the user agrees.
  public void finalizeUpgrade() throws IOException {
    Group.require(
        group().image() == null,
        "this group runs %s, and only an upgrade of Relais can be finalized"
            .formatted(group().image()));
    Fleet fleet = checkedFleet();
    var _ = fleet.anyUp();
    fleet.ensureKey();
    new Finalization(fleet, steps).run();
  }

  // ---- backup and disaster recovery

  /// @param target a file or a folder, or null for the manager's backup folder for this broker
  /// @return the backup file
  public Path backUp(@Nullable Path target) throws IOException {
    return backUp(target, true);
  }

  /// Like [#backUp(Path)], but can leave out the history.
  public Path backUp(@Nullable Path target, boolean withHistory) throws IOException {
    open.lockConsistentGroup();
    open.requireRelais();
    var backups = new Backups(files, steps, secrets);
    Installation source = backups.chooseSource(open.all());
    if (source.isUp()) {
      open.fleet(List.of(source)).ensureKey();
    }
    if (withHistory && !steps.isDry) {
      source = backups.preferComplete(source, open.all());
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
  /// @param packageFile the package to install, or null for the group's package. If that package is
  ///   too old, or neither this machine nor the hosts have it, the manager's own package is
  ///   installed
  public void restore(
      Backup backup,
      List<String> lost,
      boolean force,
      List<String> hosts,
      @Nullable Path packageFile)
      throws IOException {
    new Recovery(open).restore(backup, lost, force, hosts, packageFile);
  }

  /// Rebuilds a cluster that has lost its majority, using the data of the most up-to-date remaining
  /// node.
  ///
  /// @param lost the instances that the user has declared permanently lost with `--lost`. They must
  ///   be exactly those whose hosts are unreachable, see [Survivors#requireNamed]
  /// @param force whether to continue even if the address of a lost node still accepts connections,
  ///   a node's data cannot be recovered, or starting the stopped nodes would restore the majority
  public void recover(List<String> lost, boolean force) throws IOException {
    new Recovery(open).recover(lost, force);
  }

  // ---- running instances

  /// @param names the instances to start, or an empty list for all
  public void start(List<String> names) throws IOException {
    new Lifecycle(open).start(names);
  }

  public void stop(List<String> names) throws IOException {
    new Lifecycle(open).stop(names);
  }

  /// Restarts unhealthy nodes together, and then healthy nodes one at a time.
  public void restart(List<String> names) throws IOException {
    new Lifecycle(open).restart(names);
  }

  /// Replaces the certificates of all nodes, without a restart.
  public void renew(boolean newAuthority) throws IOException {
    Fleet fleet = checkedFleet();
    List<String> names = open.installed(List.of()).stream().map(Installation::name).toList();
    new Renewal(secrets, names, steps, () -> open.deployment(group(), fleet)).run(newAuthority);
  }

  /// See [Renewal#runForDevices].
  public void renewForDevices() throws IOException {
    open.lock();
    if (!group().needsDevicesAuthority() && secrets.devices.isUnused()) {
      throw new WrongCommandException("This group has no certificates for devices or browsers");
    }
    if (secrets.devices.authority() == null
        && open.check(open.all(), Mode.NORMAL, List.of()).absent().size() == open.all().size()) {
      Renewal.runForDevicesWithoutHosts(files, secrets, steps);
      return;
    }
    Fleet fleet = checkedFleet();
    var _ = open.installed(List.of());
    new Renewal(secrets, List.of(), steps, () -> open.deployment(group(), fleet))
        .runForDevices(files);
  }

  private Fleet checkedFleet() throws IOException {
    return open.fleet(open.checkAll(Mode.NORMAL).own());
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
    new Removal(open).remove(name, force, discardsHistory);
  }

  /// Deletes all nodes, and then the manager's files for this broker.
  ///
  /// @param force whether to continue even if hosts are unreachable
  public void destroy(boolean keepData, boolean force) throws IOException {
    new Removal(open).destroy(keepData, force);
  }

  // ---- inspection

  public GroupStatus status() throws IOException {
    List<Installation> all = open.all();
    Map<Installation, GroupStatus.Entry> found = new ConcurrentHashMap<>();
    String advice =
        group().provider().isCloud()
            ? ". If the machine was deleted, `relais manager apply` creates a new one"
            : "";
    var check = new HostCheck(files, group(), secrets, steps);
    steps.each(all, node -> found.put(node, GroupStatus.Entry.of(group(), node, advice, check)));
    List<GroupStatus.Entry> entries = all.stream().map(found::get).toList();
    String ip = group().address();
    return new GroupStatus(
        files.name(),
        group().provider(),
        entries,
        null,
        ip == null ? null : GroupStatus.Address.of(ip, all, entries));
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
            ? secrets.devices.existing(
                DeviceCertificates.Use.DASHBOARD, instance.address(), group().address())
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
    for (Installation node : open.chosen(names)) {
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
    return open.chosen(List.of(name))
        .getFirst()
        .query("process_id")
        .lines()
        .map(Long::valueOf)
        .findFirst();
  }

  /// @return the exit code of the shell
  public int shell(List<String> names) throws IOException {
    return Programs.interact(open.chosen(names).getFirst().host.shell());
  }

  public void logs(List<String> names, int lines, boolean follow) throws IOException {
    List<Installation> nodes = open.chosen(names);
    steps.each(
        nodes,
        node -> {
          node.survey();
          open.requireInstalled(node);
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
        open.chosen(names),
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

  @Override
  public void close() throws IOException {
    open.close();
  }
}
