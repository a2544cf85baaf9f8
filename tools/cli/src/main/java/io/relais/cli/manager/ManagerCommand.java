package io.relais.cli.manager;

import static java.util.Objects.requireNonNull;

import io.relais.api.ApiFailure;
import io.relais.api.Json;
import io.relais.cli.ctl.Table;
import io.relais.cli.screens.Browser;
import io.relais.cli.screens.Screens;
import io.relais.manager.GroupStatus;
import io.relais.manager.ManagedGroup;
import io.relais.manager.adoption.GroupExport;
import io.relais.manager.group.Backup;
import io.relais.manager.group.Group;
import io.relais.manager.group.GroupBusyException;
import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.Home;
import io.relais.manager.group.Instance;
import io.relais.manager.group.InvalidInputException;
import io.relais.manager.group.PlanDeclinedException;
import io.relais.manager.group.WrongCommandException;
import io.relais.manager.host.Programs;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// `relais manager`.
@Command(
    name = "manager",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "[COMMAND]",
    description =
        "Installs, upgrades and repairs groups of nodes, on this machine, over SSH or in a cloud.",
    footer = {
      "",
      "With menus, in a terminal:",
      "  relais manager",
      "Three nodes on this machine:",
      "  relais manager create --group demo --instances 3 --install",
      "A cluster on three hosts:",
      "  relais manager create --group lyon --hosts root@a,root@b,root@c --install",
      "A new machine at Scaleway:",
      "  relais manager create --group paris --provider scaleway --install"
    })
public final class ManagerCommand implements Callable<Integer> {
  private static final String PACKAGE_HELP =
      "An archive or image from 'relais package'. Default: this program.";
  private static final String EMQX_SIGN_IN =
      "Sign in as admin with the password public. EMQX then asks for a new one.";
  private static final String INSTANCES_HELP = "Instance names. Default: all instances.";

  private static final String IF_MISTYPED =
      "\nIf a host is mistyped, run the same command with the right host.";
  private static final String IF_OPENED =
      "\nThe dashboard may be open on some nodes. To close it, use --dashboard loopback.";

  private interface Change {
    void make(ManagedGroup group) throws IOException;
  }

  @Spec CommandSpec spec = CommandSpec.create();
  private final String version;

  /// The arguments of the command that resumes the work after a failure, or null if there is no
  /// such command or none is needed.
  private volatile @Nullable List<String> resume;

  /// Additional advice to print after a failure.
  private volatile String alternative = "";

  /// The group that the command works on, or null until that is known.
  private volatile @Nullable String groupName;

  private ManagerCommand(String version) {
    this.version = version;
  }

  public static CommandLine of(String version) {
    CommandLine command =
        new CommandLine(new ManagerCommand(version)).setCaseInsensitiveEnumValuesAllowed(true);
    requireNonNull(command.getSubcommands().get("run"))
        // options after the program name belong to that program, like `-h` in `run df -h`
        .setStopAtPositional(true);
    command
        .getSubcommands()
        .values()
        .forEach(subcommand -> subcommand.getCommandSpec().usageMessage().abbreviateSynopsis(true));
    return command;
  }

  /// Completes the commands in an error message, if a subcommand of `relais manager` has failed.
  public static String withGroup(String message, CommandLine failed) {
    CommandLine parent = failed.getParent();
    return parent != null && parent.getCommand() instanceof ManagerCommand manager
        ? manager.withGroup(message)
        : message;
  }

  private String withGroup(String message) {
    String name = groupName;
    return name == null ? message : QuotedCommands.withGroup(message, name);
  }

  private GroupFiles files(GroupOption option) throws IOException {
    GroupFiles files = option.files();
    groupName = files.name();
    return files;
  }

  @Override
  public Integer call() throws IOException {
    if (Terminal.console() == null || "dumb".equals(System.getenv("TERM"))) {
      spec.commandLine().usage(spec.commandLine().getErr());
      return 2;
    }
    new Screens(
            new ManagedGroup.Options(
                version, Duration.ofSeconds(ChangeOptions.TIMEOUT_SECONDS), false))
        .run();
    return 0;
  }

  @Command(
      mixinStandardHelpOptions = true,
      sortOptions = false,
      description = "Creates the file that describes a new group.")
  void create(
      @Mixin ChangeOptions options,
      @Mixin NewGroup wanted,
      @Option(names = "--install", description = "Also install the group.") boolean install)
      throws IOException {
    String name = options.group.name;
    if (name == null) {
      throw new InvalidInputException("give the group a name with --group");
    }
    if (wanted.changesOnlyAddress() && options.group.files().installed().isPresent()) {
      install(options, null, wanted.dashboard, wanted.address);
      return;
    }
    change(
        options,
        group -> {
          resume = null;
          wanted.create(group, !options.group.yes);
          Group created = group.group();
          print(
              (options.dryRun ? "Would write " : "Wrote ")
                  + options.group.files().file()
                  + " with "
                  + created.instances().stream()
                      .map(
                          instance ->
                              instance.name()
                                  + (instance.mqtt().isEmpty()
                                      ? ""
                                      : " (" + created.mqtt(instance) + ")"))
                      .collect(Collectors.joining(", ")));
          if (install) {
            resume = options.command("install");
            if (created.provider() == Group.Provider.SSH) {
              alternative = IF_MISTYPED;
              group.onSave(() -> alternative = "");
            }
            group.apply();
            summarize(group, options);
          } else if (!options.dryRun) {
            print("Next: " + program() + " manager install --group " + name);
          }
          if (!install && !options.dryRun) {
            adviseExport(created);
          }
        });
  }

  @Command(
      mixinStandardHelpOptions = true,
      description = "Takes over a running group: rebuilds its file and folder from its hosts.")
  void adopt(
      @Mixin ChangeOptions options,
      @Option(
              names = {"--host", "--hosts"},
              split = ",",
              paramLabel = "[USER@]HOST",
              description = "A host of the group that is not in the group's file. Repeatable.")
          @Nullable List<String> hosts,
      @Mixin SshOptions ssh)
      throws IOException {
    if (options.group.name == null && Home.of(System.getenv()).groups().isEmpty()) {
      throw new InvalidInputException("give the group a name with --group");
    }
    change(
        options,
        group -> {
          group.adopt(orAll(hosts), ssh.arguments());
          if (!options.dryRun) {
            print("");
            table(List.of(group.status()));
            print("\nThe group's file is " + options.group.files().file());
            print(
                "If someone else may have the old folder, see \"If the folder is lost\" in docs/manager.md.");
            adviseExport(group.group());
          }
        });
  }

  @Command(
      mixinStandardHelpOptions = true,
      description =
          "Writes the group's settings, CAs and keys to an encrypted file. Keep it with your backups.")
  void export(
      @Mixin GroupOption option,
      @Parameters(paramLabel = "FILE", description = "The file to create.") Path file,
      @Mixin ExportFile encryption)
      throws IOException {
    GroupFiles files = files(option);
    var _ = files.read(); // fails before the prompt if there is no such group
    String passphrase = encryption.newPassphrase(file, !option.yes);
    try (ManagedGroup group = openForReading(files, option)) {
      GroupExport export = group.export();
      ExportFile.write(export, file, passphrase);
      print(
          "Wrote "
              + file
              + ". It has no messages or users, so keep it with a backup on another machine.");
      if (!export.hasDevicesAuthority()) {
        print(
            "warning: the group lacks the CA of its devices, and so does this file. Keep any earlier export");
      }
    }
  }

  @Command(
      name = "import",
      mixinStandardHelpOptions = true,
      description =
          "Brings a group back from an export. An existing group gets only the devices' CA and the passphrase of the backups.")
  void importGroup(
      @Mixin ChangeOptions options,
      @Parameters(paramLabel = "FILE", description = "A file from 'relais manager export'.")
          Path file,
      @Mixin ExportFile encryption)
      throws IOException {
    GroupExport export = encryption.read(file, !options.group.yes);
    if (options.group.name != null && !options.group.name.equals(export.group())) {
      throw new InvalidInputException(
          "%1$s is an export of the group '%2$s'; use --group %2$s"
              .formatted(file, export.group()));
    }
    options.group.name = export.group();
    change(options, group -> group.importFrom(export));
  }

  @Command(
      aliases = "apply",
      mixinStandardHelpOptions = true,
      description =
          "Makes the hosts match the group's file. Run it again to resume, repair, or apply an edit.")
  void install(
      @Mixin ChangeOptions options,
      @Option(
              names = "--package",
              paramLabel = "FILE",
              description =
                  "An archive or image from 'relais package'. Default: the group's package, otherwise"
                      + " this program.")
          @Nullable Path file,
      @Mixin DashboardOptions dashboard,
      @Mixin AddressOption address)
      throws IOException {
    change(
        options,
        group -> {
          List<String> networks = dashboard.networksFor(group.group(), !options.group.yes);
          if (dashboard.access != null) {
            group.setDashboard(dashboard.access, networks);
            if (dashboard.access == Group.Dashboard.HTTPS) {
              group.onSave(() -> alternative = IF_OPENED);
            }
          }
          if (address.isGiven()) {
            group.setAddress(address.value());
          }
          if (file == null) {
            group.apply();
          } else {
            group.upgrade(file);
          }
          summarize(group, options);
          offerToFinalize(group, options);
        });
  }

  @Command(
      mixinStandardHelpOptions = true,
      description = "Installs another version, one node at a time. Rolls back on failure.")
  void upgrade(
      @Mixin ChangeOptions options,
      @Option(names = "--package", paramLabel = "FILE", description = PACKAGE_HELP)
          @Nullable Path file)
      throws IOException {
    change(
        options,
        group -> {
          group.upgrade(file);
          summarize(group, options);
          offerToFinalize(group, options);
        });
  }

  /// `--yes` does not accept this offer, because a script that upgrades may still want to roll
  /// back.
  private void offerToFinalize(ManagedGroup group, ChangeOptions options) throws IOException {
    resume = options.mayAsk() ? options.command("finalize") : null;
    alternative = "";
    group.offerToFinalize(options.mayAsk());
  }

  @Command(
      name = "finalize",
      mixinStandardHelpOptions = true,
      description =
          "Finishes a cluster's upgrade and enables its new features. You cannot undo this.")
  void finalizeUpgrade(@Mixin ChangeOptions options) throws IOException {
    change(options, ManagedGroup::finalizeUpgrade);
  }

  @Command(mixinStandardHelpOptions = true, description = "Adds instances, and installs them.")
  void add(@Mixin ChangeOptions options, @Mixin Machines machines) throws IOException {
    change(
        options,
        group -> {
          group.add(machines.count(), machines.hosts);
          List<String> apply = options.command("apply");
          alternative = machines.hosts.isEmpty() ? "" : IF_MISTYPED;
          group.onSave(
              () -> {
                // The new instances are now saved, so resume with `apply`. Repeating `add` would
                // create even more.
                resume = apply;
                alternative = "";
              });
          group.apply();
          summarize(group, options);
        });
  }

  @Command(
      mixinStandardHelpOptions = true,
      description = "Takes an instance out of the cluster, and deletes it.")
  void remove(
      @Mixin ChangeOptions options,
      @Parameters(
              arity = "0..1",
              paramLabel = "INSTANCE",
              description =
                  "Instance to remove. If you leave it out in a terminal, the prompt proposes the last instance.")
          @Nullable String instance,
      @Option(
              names = "--force",
              description = "Remove the instance even if its host is unreachable.")
          boolean force,
      @Option(
              names = "--discard-history",
              description =
                  "Remove the instance even if no other instance has all points of its history.")
          boolean discardsHistory)
      throws IOException {
    List<Instance> all = options.group.files().read().instances();
    List<String> names = all.stream().map(Instance::name).toList();
    if (instance == null ? !options.dryRun && !options.mayAsk() : instance.isBlank()) {
      throw new InvalidInputException(
          "name the instance to remove; the group has " + String.join(", ", names));
    }
    // With --force, the command also removes a cluster member that the group no longer lists.
    if (instance != null && !force && !names.contains(instance)) {
      throw new InvalidInputException(
          "the group has no instance '%s'; it has %s"
              .formatted(instance, String.join(", ", names)));
    }
    String name = instance == null ? all.getLast().name() : instance;
    if (instance == null) {
      spec.commandLine()
          .getErr()
          .println(
              "warning: no instance was named, so this command removes the last one, "
                  + name
                  + ". Name the instance to avoid removing the wrong one");
    }
    String where =
        all.stream()
            .filter(candidate -> candidate.name().equals(name) && !candidate.address().isEmpty())
            .map(candidate -> " on " + candidate.address())
            .collect(Collectors.joining());
    options.confirm(
        "This deletes "
            + name
            + where
            + (discardsHistory
                ? ". Points that only its history has will be lost."
                : ". The other instances keep all data.")
            + (all.size() == 3
                ? "\nTwo instances will remain, and neither works without the other."
                : ""),
        name);
    change(
        options,
        group -> {
          // The user named no node to remove, so the last node in the list was chosen. Add its name
          // to the command that resumes an interrupted removal, because by then another node may be
          // the last.
          if (instance == null) {
            resume = Stream.concat(requireNonNull(resume).stream(), Stream.of(name)).toList();
          }
          group.remove(name, force, discardsHistory);
          resume = null;
          show(group, options);
        });
  }

  @Command(mixinStandardHelpOptions = true, description = "Starts instances.")
  void start(
      @Mixin ChangeOptions options,
      @Parameters(arity = "0..*", paramLabel = "INSTANCE", description = INSTANCES_HELP)
          @Nullable List<String> names)
      throws IOException {
    change(
        options,
        group -> {
          group.start(orAll(names));
          show(group, options);
        });
  }

  @Command(mixinStandardHelpOptions = true, description = "Stops instances and keeps their data.")
  void stop(
      @Mixin ChangeOptions options,
      @Parameters(arity = "0..*", paramLabel = "INSTANCE", description = INSTANCES_HELP)
          @Nullable List<String> names)
      throws IOException {
    change(
        options,
        group -> {
          group.stop(orAll(names));
          show(group, options);
        });
  }

  @Command(mixinStandardHelpOptions = true, description = "Restarts instances, one at a time.")
  void restart(
      @Mixin ChangeOptions options,
      @Parameters(arity = "0..*", paramLabel = "INSTANCE", description = INSTANCES_HELP)
          @Nullable List<String> names)
      throws IOException {
    change(
        options,
        group -> {
          group.restart(orAll(names));
          show(group, options);
        });
  }

  @Command(
      mixinStandardHelpOptions = true,
      description = "Renews the cluster certificates of all nodes, without a restart.")
  void renew(
      @Mixin ChangeOptions options,
      @Option(
              names = "--new-authority",
              description = "Also replace the CA, which invalidates all earlier certificates.")
          boolean newAuthority,
      @Option(
              names = "--devices",
              description =
                  "Instead, renew the certificates for devices and browsers. If their CA is lost, create a new one.")
          boolean forDevices)
      throws IOException {
    if (newAuthority && forDevices) {
      throw new InvalidInputException(
          "--new-authority is for the cluster's CA; use it without --devices");
    }
    change(
        options,
        group -> {
          if (forDevices) {
            group.renewForDevices();
            summarize(group, options);
            return;
          }
          group.renew(newAuthority);
          show(group, options);
        });
  }

  @Command(mixinStandardHelpOptions = true, description = "Downloads a backup of the group's data.")
  void backup(
      @Mixin ChangeOptions options,
      @Parameters(
              arity = "0..1",
              paramLabel = "FILE",
              description =
                  "File to create or overwrite, or a folder. Default: the group's backups folder.")
          @Nullable String name,
      @Option(names = "--without-history", description = "Leave out the telemetry history.")
          boolean withoutHistory)
      throws IOException {
    Path target = name == null ? null : Path.of(name);
    if (name != null && name.endsWith("/") && !Files.isDirectory(Path.of(name))) {
      throw new InvalidInputException("the folder " + name + " does not exist");
    }
    GroupFiles files = options.group.files();
    change(
        options,
        group -> {
          Path file = group.backUp(target, !withoutHistory);
          if (!options.dryRun) {
            print("The backup is " + file);
            if (Files.exists(files.backupPassphrase())) {
              print(
                  "To restore its secrets elsewhere, also keep "
                      + files.backupPassphrase()
                      + ", or the file of `relais manager export FILE`");
            }
          }
        });
  }

  @Command(
      mixinStandardHelpOptions = true,
      description = "Replaces the group's data with a backup, and keeps the old data on the hosts.")
  void restore(
      @Mixin ChangeOptions options,
      @Parameters(paramLabel = "FILE", description = "A backup of this group, or of any node.")
          Path file,
      @Mixin BackupKeyOptions key,
      @Mixin DisasterOptions disaster,
      @Option(
              names = {"--host", "--hosts"},
              split = ",",
              paramLabel = "[USER@]HOST",
              description = "A new machine that takes the place of a lost host. Repeatable.")
          @Nullable List<String> hosts,
      @Option(
              names = "--package",
              paramLabel = "FILE",
              description =
                  "An archive or image from 'relais package'. Default: the group's package, otherwise this program.")
          @Nullable Path packageFile)
      throws IOException {
    Path groupBackup = options.group.files().backups().resolve(file);
    var backup =
        new Backup(
            Files.notExists(file) && Files.exists(groupBackup) ? groupBackup : file, key.key());
    change(
        options,
        group -> {
          group.restore(backup, disaster.lost, disaster.force, orAll(hosts), packageFile);
          summarize(group, options);
        });
  }

  @Command(
      mixinStandardHelpOptions = true,
      description =
          "Continues with the newest surviving data after a cluster has lost its majority.")
  void recover(@Mixin ChangeOptions options, @Mixin DisasterOptions disaster) throws IOException {
    change(
        options,
        group -> {
          group.recover(disaster.lost, disaster.force);
          show(group, options);
          if (!options.dryRun && group.group().instances().size() == 1) {
            print(
                "To tolerate failures again, add two instances with: "
                    + program()
                    + " manager add --group "
                    + groupName);
          }
        });
  }

  @Command(
      mixinStandardHelpOptions = true,
      description = "Deletes all instances with their data, and the group.")
  void destroy(
      @Mixin ChangeOptions options,
      @Option(names = "--keep-data", description = "Only uninstall. Keep the data and the group.")
          boolean keepData,
      @Option(names = "--force", description = "Skip unreachable hosts.") boolean force)
      throws IOException {
    if (options.group.name == null) {
      throw new InvalidInputException("name the group to destroy with --group");
    }
    GroupFiles files = options.group.files();
    options.confirm(
        "This deletes "
            + files.read().instances().stream()
                .map(Instance::name)
                .collect(Collectors.joining(", "))
            + (keepData
                ? ", but not their data."
                : " with all messages, users, history and backups, and the CA that devices trust."),
        files.name());
    change(options, group -> group.destroy(keepData, force));
  }

  @Command(mixinStandardHelpOptions = true, description = "Lists all groups with their instances.")
  void list(
      @Mixin GroupOption option,
      @Option(names = "--json", description = "Print JSON.") boolean json)
      throws IOException {
    List<GroupStatus> all = new ArrayList<>();
    for (GroupFiles files :
        option.name == null ? Home.of(System.getenv()).groups() : List.of(option.files())) {
      try (ManagedGroup group = openForReading(files, option)) {
        all.add(group.status());
      } catch (IOException e) {
        if (option.name != null) {
          throw e;
        }
        all.add(new GroupStatus(files.name(), null, List.of(), e.getMessage()));
      }
    }
    groupName = option.name;
    if (json) {
      print(Json.MAPPER.writeValueAsString(all));
    } else if (all.isEmpty()) {
      print(
          "There are no groups. Create one with: "
              + program()
              + " manager create --group demo --instances 3 --install");
    } else {
      table(all);
    }
  }

  @Command(mixinStandardHelpOptions = true, description = "Shows the instances of a group.")
  int status(
      @Mixin GroupOption option,
      @Option(names = "--json", description = "Print JSON.") boolean json,
      @Option(
              names = "--check",
              description =
                  "Exit with code 1 unless all instances are running and have the whole history.")
          boolean check)
      throws IOException {
    try (ManagedGroup group = openForReading(option.files(), option)) {
      GroupStatus status = group.status();
      if (json) {
        print(Json.MAPPER.writeValueAsString(status));
      } else {
        table(List.of(status));
        adviseOnOutage(group, status);
        print("\nThe group's file is " + option.files().file());
        printCaFile(group.group(), option.files());
        describeDashboard(group, option.files());
      }
      boolean isHealthy =
          (status.address() == null || status.address().holders().size() == 1)
              && status.instances().stream()
                  .allMatch(entry -> entry.state().equals("running") && entry.problem() == null);
      return check && !isHealthy ? 1 : 0;
    }
  }

  private void adviseOnOutage(ManagedGroup group, GroupStatus status) throws IOException {
    String unfinished = group.unfinishedWork();
    if (unfinished != null) {
      print("\nA restore or a recovery is unfinished. " + unfinished);
    } else if (status.instances().stream().anyMatch(entry -> entry.state().equals("no-quorum"))) {
      print(
          "\nMore than half of the instances must be running. If their hosts or disks are lost, run `relais manager recover`");
    }
  }

  @Command(
      mixinStandardHelpOptions = true,
      description = "Opens the dashboard in the browser, through an SSH tunnel for remote hosts.")
  void open(
      @Mixin GroupOption option,
      @Parameters(
              arity = "0..1",
              paramLabel = "INSTANCE",
              description = "Instance to connect to. Default: the first instance that responds.")
          @Nullable List<String> names)
      throws IOException, InterruptedException {
    try (ManagedGroup group = openForReading(option.files(), option)) {
      URI url = group.dashboard(orAll(names));
      print("Dashboard: " + url);
      print(
          group.group().image() == null
              ? "For 'relais ctl': export RELAIS_URL="
                  + url
                  + "\nThe initial admin password is in "
                  + option.files().firstPassword()
              : EMQX_SIGN_IN);
      if (url.getScheme().equals("https")) {
        describeDashboard(group, option.files());
      }
      if (!Browser.tryOpen(url)) {
        print(
            "Cannot start a browser with "
                + Browser.program()
                + ", so open this address yourself.");
      }
      if (group.group().provider() != Group.Provider.LOCAL) {
        print("The tunnel stays open until you press Ctrl-C.");
        while (isOpen(url)) {
          TimeUnit.SECONDS.sleep(5);
        }
        throw new IOException("The SSH connection has ended; run this command again");
      }
    }
  }

  private static boolean isOpen(URI url) {
    try (var _ = new Socket(url.getHost(), url.getPort())) {
      return true;
    } catch (IOException closed) {
      return false;
    }
  }

  @Command(
      mixinStandardHelpOptions = true,
      description = "Opens a shell on the host of an instance.")
  int ssh(
      @Mixin GroupOption option,
      @Parameters(
              arity = "0..1",
              paramLabel = "INSTANCE",
              description = "Instance to connect to. Default: the first instance.")
          @Nullable List<String> names)
      throws IOException {
    try (ManagedGroup group = openForReading(option.files(), option)) {
      return group.shell(orAll(names));
    }
  }

  @Command(mixinStandardHelpOptions = true, description = "Prints the logs of instances.")
  void logs(
      @Mixin GroupOption option,
      @Parameters(arity = "0..*", paramLabel = "INSTANCE", description = INSTANCES_HELP)
          @Nullable List<String> names,
      @Option(
              names = {"-n", "--lines"},
              paramLabel = "N",
              defaultValue = "30",
              description = "The last N lines (default: 30).")
          int lines,
      @Option(
              names = {"-f", "--follow"},
              description = "Keep printing new lines.")
          boolean follow)
      throws IOException {
    try (ManagedGroup group = openForReading(option.files(), option)) {
      group.logs(orAll(names), Math.max(0, lines), follow);
    }
  }

  @Command(
      mixinStandardHelpOptions = true,
      description = "Runs a command on all hosts: relais manager run -- df -h")
  void run(
      @Mixin GroupOption option,
      @Option(names = "--on", split = ",", paramLabel = "INSTANCE", description = INSTANCES_HELP)
          @Nullable List<String> names,
      @Option(names = "--sudo", description = "Run as root on remote hosts.") boolean sudo,
      @Parameters(
              arity = "1..*",
              paramLabel = "COMMAND",
              description = "A program with its arguments, or a shell command line.")
          List<String> words)
      throws IOException {
    try (ManagedGroup group = openForReading(option.files(), option)) {
      group.run(orAll(names), words, sudo);
    }
  }

  // ---- helpers for all commands

  private static List<String> orAll(@Nullable List<String> names) {
    return names == null ? List.of() : names;
  }

  private ManagedGroup openForReading(GroupFiles files, GroupOption option) {
    groupName = files.name();
    return new ManagedGroup(
        files,
        new Terminal(spec.commandLine().getOut(), Terminal.Shows.NOTHING, !option.yes),
        new ManagedGroup.Options(version, Duration.ZERO, false));
  }

  /// Applies a change to a managed broker (a single node or a cluster). After a failure, reports
  /// what failed, what was done, and how to continue.
  private void change(ChangeOptions options, Change change) throws IOException {
    GroupFiles files = files(options.group);
    var terminal =
        new Terminal(
            spec.commandLine().getOut(),
            options.dryRun ? Terminal.Shows.PLAN : Terminal.Shows.PROGRESS,
            !options.group.yes,
            this::withGroup);
    resume = files.exists() ? spec.root().commandLine().getParseResult().originalArgs() : null;
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> {
                  if (resume != null && !options.dryRun) {
                    terminal.endWith("\nInterrupted." + advice());
                  }
                }));
    try (var group =
        new ManagedGroup(
            files,
            terminal,
            new ManagedGroup.Options(
                version, Duration.ofSeconds(options.timeout), options.dryRun))) {
      change.make(group);
      if (options.dryRun) {
        print("This was a dry run: nothing was changed.");
      }
    } catch (PlanDeclinedException e) {
      throw new IOException(
          e.getMessage() + advice() + (Terminal.console() == null ? " --yes" : ""), e);
    } catch (GroupBusyException | WrongCommandException | FileSystemException e) {
      throw e;
    } catch (IOException | ApiFailure e) {
      if (options.dryRun) {
        // nothing was started, so there is nothing to resume
        throw new IOException(e.getMessage(), e);
      }
      String done =
          terminal.steps() == 0
              ? ""
              : "\nThe steps marked 'done' above are finished. The log is " + files.log();
      throw new IOException(e.getMessage() + done + alternative + advice(), e);
    } finally {
      resume = null;
    }
  }

  private String advice() {
    List<String> words = resume;
    return words == null ? "" : "\nTo continue, run: " + program() + " " + Programs.quoted(words);
  }

  /// Returns the command with which the user has started this program.
  static String program() {
    return System.getProperty("relais.source") == null ? "relais" : "./relais";
  }

  private void summarize(ManagedGroup group, ChangeOptions options) throws IOException {
    show(group, options);
    if (!options.dryRun) {
      printCaFile(group.group(), options.group.files());
      describeDashboard(group, options.group.files());
    }
    String password = options.dryRun ? null : group.firstPasswordOnce();
    if (password == null) {
      return;
    }
    GroupFiles files = options.group.files();
    String dashboard =
        group.group().dashboard() == Group.Dashboard.HTTPS
            ? ""
            : "\nDashboard: %s manager open --group %s\n".formatted(program(), files.name());
    String asAdmin =
        " as admin with this password: %s\nIt is not shown again, but it is in %s"
            .formatted(password, files.firstPassword());
    String users = "\nDevices need a user to connect. Add one in the dashboard, under ";
    print(
        switch (group.group().otherBroker()) {
          case null ->
              dashboard
                  + "Sign in"
                  + asAdmin
                  + (group.group().provider() == Group.Provider.LOCAL ? "" : users + "Users.");
          case EMQX -> dashboard + EMQX_SIGN_IN + users + "Authentication.";
          case MOSQUITTO -> "\nMosquitto has no dashboard. Devices connect" + asAdmin;
        });
    adviseExport(group.group());
  }

  private void adviseExport(Group group) {
    if (group.provider() != Group.Provider.LOCAL) {
      print(
          "\nOnly this machine has the group's keys. Run `relais manager export FILE`, and keep that file elsewhere.");
    }
  }

  private void printCaFile(Group group, GroupFiles files) {
    if (group.instances().stream().anyMatch(group::hasTls)) {
      print(
          Files.exists(files.devicesAuthority())
              ? "For TLS, devices must trust " + files.devicesAuthority()
              : "For TLS, devices must trust the group's CA, which is not in " + files.folder());
    }
  }

  private void describeDashboard(ManagedGroup managed, GroupFiles files) throws IOException {
    Group group = managed.group();
    List<Instance> open =
        group.instances().stream().filter(one -> group.dashboardUrl(one) != null).toList();
    if (open.isEmpty()) {
      return;
    }
    print(
        "\nDashboard on the network: "
            + open.stream().map(Instance::httpsUrl).collect(Collectors.joining(", ")));
    List<String> fingerprints = new ArrayList<>();
    for (Instance instance : open) {
      Optional.ofNullable(managed.dashboardFingerprint(instance))
          .ifPresent(fingerprint -> fingerprints.add("  " + instance.name() + "  " + fingerprint));
    }
    if (!fingerprints.isEmpty()) {
      print(
          "Your browser will warn about the certificate. Continue only if its SHA-256 fingerprint is:");
      fingerprints.forEach(this::print);
      if (Files.exists(files.devicesAuthority())) {
        print("For 'relais ctl', use --cafile " + files.devicesAuthority());
      }
    }
  }

  private void show(ManagedGroup group, ChangeOptions options) throws IOException {
    if (options.dryRun) {
      return;
    }
    print("");
    table(List.of(group.status()));
    if (group.group().instances().size() == 2) {
      print("warning: a cluster with two instances cannot tolerate a failure; add a third");
    }
  }

  private void table(List<GroupStatus> groups) {
    ArrayNode rows = Json.MAPPER.createArrayNode();
    List<String> problems = new ArrayList<>();
    for (GroupStatus group : groups) {
      Optional.ofNullable(group.problem()).ifPresent(problems::add);
      Optional.ofNullable(group.address()).ifPresent(address -> problems.add(address.describe()));
      for (GroupStatus.Entry entry : group.instances()) {
        rows.add(Json.MAPPER.<ObjectNode>valueToTree(entry).put("group", group.group()));
        Optional.ofNullable(entry.problem())
            .ifPresent(
                problem ->
                    problems.add(
                        QuotedCommands.withGroup(entry.name() + ": " + problem, group.group())));
      }
    }
    List<String> columns =
        new ArrayList<>(
            List.of(
                "group", "name", "state", "version", "role", "mqtt", "connections", "dashboard"));
    if (groups.size() == 1) {
      columns.removeFirst();
    }
    if (rows.valueStream().allMatch(row -> row.path("dashboard").isNull())) {
      columns.removeLast();
    }
    Table.print(spec.commandLine().getOut(), rows, columns);
    problems.forEach(this::print);
  }

  private void print(String line) {
    spec.commandLine().getOut().println(withGroup(line));
  }
}
