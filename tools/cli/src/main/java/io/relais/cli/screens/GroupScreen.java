package io.relais.cli.screens;

import io.relais.cli.ctl.PassphraseOption;
import io.relais.cli.screens.Dialogs.Action;
import io.relais.cli.screens.Dialogs.BackException;
import io.relais.cli.screens.Dialogs.Choice;
import io.relais.cli.screens.Dialogs.Page;
import io.relais.cli.screens.Progress.Kind;
import io.relais.cli.screens.Tty.Row;
import io.relais.cli.screens.Tty.Style;
import io.relais.manager.GroupStatus;
import io.relais.manager.ManagedGroup;
import io.relais.manager.group.Backup;
import io.relais.manager.group.Group;
import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.Instance;
import io.relais.manager.group.OtherBroker;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The screen that lists the nodes of one managed broker, and the menu for each node. Every menu
/// entry calls the same [ManagedGroup] method as the corresponding command.
///
/// Owner: the UI thread. The shutdown hook calls [#unfinished] and [#close].
final class GroupScreen {
  private static final int LOG_LINES = 200;

  private interface Change {
    void make(ManagedGroup group, Remedies remedies) throws IOException;
  }

  /// The UI's equivalents of the `--force`, `--package`, `--lost` and `--passphrase-file` options.
  /// If a change fails with an error that recommends one of these options, the user can set it and
  /// retry.
  private record Remedies(
      boolean force, @Nullable Path file, List<String> lost, @Nullable Path passphrase) {}

  private final Tty tty;
  private final Dialogs dialogs;
  private final GroupFiles files;
  private final ManagedGroup.Options options;
  private final Map<Text, String> passwords = new ConcurrentHashMap<>();

  /// For each instance, the object that keeps the tunnel to its dashboard open.
  private final Map<Instance, ManagedGroup> tunnels = new ConcurrentHashMap<>();

  private volatile @Nullable Watch watch;
  private volatile String unfinished = "";
  // false if the managed broker is not Relais, in which case the menus offer neither adding nodes
  // nor upgrading from a package
  private boolean isRelais = true;
  private boolean isLocal;

  GroupScreen(Tty tty, Dialogs dialogs, GroupFiles files, ManagedGroup.Options options) {
    this.tty = tty;
    this.dialogs = dialogs;
    this.files = files;
    this.options = options;
  }

  void create(Group desired, Form.Machines machines) throws IOException {
    try (ManagedGroup group = openQuietly()) {
      group.create(desired, machines.count(), machines.hosts());
    }
    dialogs.attempt(files.name(), this::install);
    run();
  }

  void run() throws IOException {
    boolean stays = true;
    while (stays && files.exists()) {
      isRelais = status().problem() != null || files.read().image() == null;
      isLocal = status().provider() == Group.Provider.LOCAL;
      stays = dialogs.menu(this::list);
    }
    stopWatching(Duration.ZERO);
  }

  private Page<Action> list() {
    GroupStatus status = status();
    List<Choice<Action>> choices = new ArrayList<>();
    List<Row> text = Row.of(Objects.requireNonNullElse(status.problem(), ""), Style.BAD);
    if (text.isEmpty()) {
      List<Row> table = table(status.instances());
      text = List.of(new Row("  " + table.getFirst().text(), Style.STRONG));
      for (GroupStatus.Entry instance : status.instances()) {
        choices.add(new Choice<>(table.get(choices.size() + 1), () -> instance(instance.name())));
      }
      if (isRelais) {
        choices.add(dialogs.choice(Text.ADD, this::add));
      }
      choices.add(dialogs.choice(Text.INSTALL, this::install));
      if (isRelais) {
        choices.add(dialogs.choice(Text.UPGRADE, this::upgrade));
        choices.add(dialogs.choice(Text.DATA, this::manageData));
      }
      if (isRelais && !isLocal) {
        choices.add(dialogs.choice(Text.DASHBOARD_ACCESS, this::setDashboardAccess));
      }
      choices.add(dialogs.choice(Text.DESTROY, this::destroy));
    }
    choices.add(dialogs.choice(Text.BACK, Dialogs.LEAVE));
    return new Page<>(files.name(), text, false, choices);
  }

  /// Returns the header row, followed by one row per instance.
  private List<Row> table(List<GroupStatus.Entry> instances) {
    List<List<String>> cells =
        Stream.concat(Stream.of(header()), instances.stream().map(this::cells)).toList();
    String format =
        IntStream.range(0, header().size())
            .mapToObj(
                i ->
                    "%-"
                        + cells.stream().mapToInt(row -> row.get(i).length()).max().orElseThrow()
                        + "s")
            .collect(Collectors.joining("  "));
    return IntStream.range(0, cells.size())
        .mapToObj(
            i ->
                new Row(
                    format.formatted(cells.get(i).toArray()),
                    i == 0 ? Style.STRONG : style(instances.get(i - 1).state())))
        .toList();
  }

  private List<String> header() {
    return List.of(dialogs.translate(Text.COLUMNS).split(","));
  }

  private List<String> cells(GroupStatus.Entry instance) {
    return List.of(
        instance.name(),
        Phrases.in(dialogs.language, instance.state()),
        Objects.requireNonNullElse(instance.version(), "-"),
        Phrases.in(dialogs.language, Objects.requireNonNullElse(instance.role(), "-")),
        instance.role() == null ? "-" : "" + instance.connections(),
        instance.mqtt());
  }

  private static Style style(String state) {
    return switch (state) {
      case Watch.NOT_YET_KNOWN -> Style.PLAIN;
      case "running" -> Style.GOOD;
      case "failed", "unreachable", "no-quorum" -> Style.BAD;
      default -> Style.WARNING;
    };
  }

  private void instance(String name) throws IOException {
    List<String> only = List.of(name);
    Choice<Action> upgrade = dialogs.choice(Text.UPGRADE, this::upgrade);
    List<Choice<Action>> choices =
        Stream.<Choice<Action>>of(
                dialogs.choice(dashboardLabel(), () -> dashboard(name)),
                dialogs.choice(Text.LOGS, () -> logs(name)),
                dialogs.choice(Text.SHELL, () -> shell(name)),
                dialogs.choice(
                    Text.START, () -> change(name, Text.START, (group, _) -> group.start(only))),
                dialogs.choice(
                    Text.STOP,
                    () -> confirmAndChange(name, Text.STOP, (group, _) -> group.stop(only))),
                dialogs.choice(
                    Text.RESTART,
                    () -> confirmAndChange(name, Text.RESTART, (group, _) -> group.restart(only))),
                upgrade,
                dialogs.choice(Text.REMOVE, () -> remove(name)),
                dialogs.choice(Text.BACK, Dialogs.LEAVE))
            .filter(choice -> isRelais || !choice.equals(upgrade))
            .toList();
    boolean stays = true;
    while (stays && find(name).isPresent()) {
      stays = dialogs.menu(() -> new Page<>(name, details(name), false, choices));
    }
  }

  private List<Instance> instances() throws IOException {
    return files.exists() ? files.read().instances() : List.of();
  }

  private Optional<Instance> find(String name) throws IOException {
    return instances().stream().filter(instance -> instance.name().equals(name)).findFirst();
  }

  private List<Row> details(String name) {
    List<Row> rows = new ArrayList<>();
    for (GroupStatus.Entry instance : status().instances()) {
      if (instance.name().equals(name)) {
        for (int i = 1; i < header().size(); i++) {
          rows.add(
              new Row(
                  "%-10s %s".formatted(header().get(i), cells(instance).get(i)),
                  i == 1 ? style(instance.state()) : Style.PLAIN));
        }
        rows.addAll(
            Row.of(
                dialogs.withMenuLabels(Objects.requireNonNullElse(instance.problem(), "")),
                Style.BAD));
      }
    }
    rows.addAll(dialogs.rows(Text.GROUP_FILE, files.file()));
    return rows;
  }

  // ---- read-only actions

  private Text dashboardLabel() throws IOException {
    return files.read().otherBroker() == OtherBroker.MOSQUITTO ? Text.PASSWORD : Text.DASHBOARD;
  }

  private String firstPassword() throws IOException {
    if (files.read().otherBroker() == OtherBroker.EMQX) {
      return "public";
    }
    return Files.exists(files.firstPassword())
        ? Files.readString(files.firstPassword()).strip()
        : Phrases.in(dialogs.language, "unknown");
  }

  private void dashboard(String name) throws IOException {
    String title = title(name, dashboardLabel());
    if (dashboardLabel() == Text.PASSWORD) {
      dialogs.choose(
          title, dialogs.rows(Text.NO_DASHBOARD, firstPassword()), List.of(Text.CONTINUE));
      return;
    }
    Instance instance = find(name).orElseThrow(BackException::new);
    ManagedGroup tunnel = tunnels.computeIfAbsent(instance, _ -> openQuietly());
    URI url;
    try {
      url = progress(title, Kind.LOOK).run(() -> tunnel.dashboard(List.of(name)));
    } catch (IOException e) {
      // discard the tunnel, because the machine or the ssh options may have changed since it was
      // opened
      tunnels.remove(instance);
      tunnel.close();
      throw e;
    }
    List<Row> text =
        new ArrayList<>(dialogs.rows(Browser.tryOpen(url) ? Text.BROWSER : Text.NO_BROWSER, url));
    if (instance.host() != null) {
      text.addAll(dialogs.rows(Text.TUNNEL));
    }
    text.addAll(networkAddress(instance));
    text.addAll(dialogs.rows(Text.SIGN_IN, firstPassword()));
    if (instance.host() != null) {
      Group group = files.read();
      text.addAll(dialogs.rows(Text.DEVICES, group.mqtt(instance)));
      if (group.hasTls(instance)) {
        text.addAll(dialogs.rows(Text.TRUST, files.devicesAuthority().toString()));
      }
    }
    dialogs.choose(title, text, List.of(Text.CONTINUE));
  }

  private List<Row> networkAddress(Instance instance) throws IOException {
    String url = files.read().dashboardUrl(instance);
    if (url == null) {
      return List.of();
    }
    List<Row> rows = new ArrayList<>(dialogs.rows(Text.ON_NETWORK, url));
    try (ManagedGroup group = openQuietly()) {
      Optional.ofNullable(group.dashboardFingerprint(instance))
          .ifPresent(fingerprint -> rows.addAll(dialogs.rows(Text.FINGERPRINT, fingerprint)));
    }
    return rows;
  }

  private void logs(String name) throws IOException {
    String title = title(name, Text.LOGS);
    Progress progress = progress(title, Kind.LOOK);
    progress.run(
        () -> {
          try (var group = new ManagedGroup(files, progress, options)) {
            group.logs(List.of(name), LOG_LINES, true);
            return true;
          }
        });
    dialogs.choose(title, progress.rows(), List.of(Text.CONTINUE));
  }

  private void shell(String name) throws IOException {
    tty.giveBack(dialogs.translate(Text.IN_SHELL, name));
    try (ManagedGroup group = openQuietly()) {
      var _ = group.shell(List.of(name));
    } finally {
      tty.take();
    }
  }

  // ---- changes

  private void install() throws IOException {
    deploy(Text.INSTALL, GroupScreen::apply);
  }

  private static void apply(ManagedGroup group, Remedies remedies) throws IOException {
    if (remedies.file == null) {
      group.apply();
    } else {
      group.upgrade(remedies.file);
    }
  }

  private void add() throws IOException {
    Group before = files.read();
    Form.Machines more = new Form(dialogs, title(files.name(), Text.ADD)).machines(before);
    deploy(
        Text.ADD,
        (group, remedies) -> {
          if (group.group().instances().size()
              == before.instances().size()) { // add only once, not on every retry
            group.add(more.count(), more.hosts());
          }
          apply(group, remedies);
        });
  }

  private void setDashboardAccess() throws IOException {
    Form.DashboardAccess chosen =
        new Form(dialogs, title(files.name(), Text.DASHBOARD_ACCESS)).dashboardAccess(files.read());
    deploy(
        Text.DASHBOARD_ACCESS,
        (group, remedies) -> {
          group.setDashboard(chosen.access(), chosen.networks());
          apply(group, remedies);
        });
  }

  private void upgrade() throws IOException {
    Path file = dialogs.askPath(title(files.name(), Text.UPGRADE), Text.ASK_PACKAGE, false);
    deploy(
        Text.UPGRADE,
        (group, remedies) -> {
          group.upgrade(remedies.file == null ? file : remedies.file);
          group.offerToFinalize(true);
        });
  }

  /// Shows the menu for backup, restore and recovery. No dry run comes first, because restore and
  /// recovery ask for approval of their plans themselves.
  private void manageData() throws IOException {
    List<Text> entries = List.of(Text.BACKUP, Text.RESTORE, Text.RECOVER, Text.BACK);
    switch (dialogs.choose(title(files.name(), Text.DATA), List.of(), entries)) {
      case BACKUP -> change(files.name(), Text.BACKUP, (group, _) -> group.backUp(null));
      case RESTORE -> restore();
      default ->
          change(
              files.name(),
              Text.RECOVER,
              (group, remedies) -> group.recover(remedies.lost, remedies.force));
    }
  }

  private void restore() throws IOException {
    Path file = new Form(dialogs, title(files.name(), Text.RESTORE)).backup(files);
    change(
        files.name(),
        Text.RESTORE,
        (group, remedies) -> {
          String passphrase =
              remedies.passphrase == null ? null : PassphraseOption.read(remedies.passphrase);
          var backup = new Backup(file, new Backup.Passphrase(passphrase));
          group.restore(backup, remedies.lost, remedies.force, List.of(), remedies.file);
        });
  }

  private void remove(String name) throws IOException {
    int count = instances().size();
    if (count == 1) {
      destroy();
      return;
    }
    List<Row> text = new ArrayList<>(dialogs.rows(Text.REMOVES, name));
    text.addAll(count == 3 ? dialogs.rows(Text.PAIR) : List.of());
    dialogs.confirm(title(name, Text.REMOVE), text, Text.REMOVE);
    change(name, Text.REMOVE, (group, remedies) -> group.remove(name, remedies.force));
  }

  private void destroy() throws IOException {
    String names = instances().stream().map(Instance::name).collect(Collectors.joining(", "));
    dialogs.confirm(
        title(files.name(), Text.DESTROY), dialogs.rows(Text.DESTROYS, names), Text.DESTROY);
    change(files.name(), Text.DESTROY, (group, remedies) -> group.destroy(false, remedies.force));
    passwords.clear();
  }

  private void confirmAndChange(String name, Text action, Change change) throws IOException {
    dialogs.confirm(title(name, action), dialogs.rows(Text.DISCONNECTS, name), action);
    change(name, action, change);
  }

  private void change(String subject, Text action, Change change) throws IOException {
    var job = new Job(title(subject, action), change);
    dialogs.choose(job.title, job.make(action), List.of(Text.CONTINUE));
  }

  /// Shows the plan for a change, applies the change, and then offers to open the dashboard.
  private void deploy(Text action, Change change) throws IOException {
    var job = new Job(title(files.name(), action), change);
    boolean isFirstInstallation = files.installed().isEmpty();
    // Skip the dry run if cloud machines must be created. It could only show Terraform's plan, and
    // the real run asks for approval of that plan anyway.
    boolean createsMachines =
        action == Text.ADD
            ? files.read().provider().isCloud()
            : instances().stream().anyMatch(instance -> instance.address().isEmpty());
    if (!createsMachines) {
      List<Row> plan = job.run(Kind.PLAN);
      plan.addAll(0, dialogs.rows(Text.PLAN));
      dialogs.confirm(job.title, plan, Text.RUN_PLAN);
    }
    // If the Add action is interrupted, tell the user to resume with Install. The broker's
    // definition file already lists the new nodes, so Add would create more.
    List<Row> done = job.make(action == Text.ADD ? Text.INSTALL : action);
    done.addAll(networkAddress(instances().getFirst()));
    if (isFirstInstallation && files.read().provider() != Group.Provider.LOCAL) {
      done.addAll(dialogs.rows(Text.EXPORT, files.name()));
    }
    if (dialogs.choose(job.title, done, List.of(dashboardLabel(), Text.CONTINUE))
        != Text.CONTINUE) {
      dashboard(instances().getFirst().name());
    }
  }

  /// A change that is retried until it succeeds or the user goes back.
  private final class Job {
    private final String title;
    private final Change change;
    private Remedies remedies = new Remedies(false, null, List.of(), null);

    Job(String title, Change change) {
      this.title = title;
      this.change = change;
    }

    /// @param resume the menu entry with which the user can resume the change after Ctrl-C
    List<Row> make(Text resume) throws IOException {
      unfinished = dialogs.translate(Text.INTERRUPTED, files.name(), dialogs.translate(resume));
      try {
        List<Row> rows = run(Kind.CHANGE);
        closeTunnelsExcept(instances());
        rows.addAll(Row.of(dialogs.translate(Text.FINISHED), Style.GOOD));
        return rows;
      } finally {
        unfinished = "";
      }
    }

    List<Row> run(Kind kind) throws IOException {
      var runOptions =
          new ManagedGroup.Options(options.version(), options.timeout(), kind == Kind.PLAN);
      while (true) {
        Progress progress = progress(title, kind);
        try {
          return progress.run(
              () -> {
                stopWatching(
                    // stop the status polling, which would recreate the manager's folder for a
                    // broker that has just been destroyed
                    options.timeout());
                try (var group = new ManagedGroup(files, progress, runOptions)) {
                  change.make(group, remedies);
                  return progress.rows();
                }
              });
        } catch (IOException e) {
          progress.add(dialogs.translate(Text.FAILED), Style.PLAIN);
          if (kind == Kind.CHANGE && Files.exists(files.log())) {
            progress.add(dialogs.translate(Text.LOG_FILE, files.log()), Style.PLAIN);
          }
          askHowToContinue(progress.rows(), Progress.message(e));
        }
      }
    }

    private void askHowToContinue(List<Row> rows, String failure) throws IOException {
      List<Text> choices = new ArrayList<>(List.of(Text.RETRY, Text.BACK));
      if (failure.contains("add --force")) {
        choices.add(failure.contains("gone for good") ? Text.FORCE : Text.CONTINUE_ANYWAY);
      }
      if (failure.contains("add --lost") || failure.contains("of --lost")) {
        choices.add(Text.NAME_LOST);
      }
      if (failure.contains("--passphrase-file")) {
        choices.add(Text.GIVE_PASSPHRASE);
      }
      if (failure.contains("--package")) {
        choices.add(Text.GIVE_PACKAGE);
      }
      if (failure.startsWith("terraform ")) {
        choices.add(Text.OTHER_MACHINES);
      }
      Text choice = dialogs.choose(title, rows, choices);
      if (choice == Text.OTHER_MACHINES) {
        try (ManagedGroup group = openQuietly()) {
          group.setVariables(new Form(dialogs, title).askChangedVariables(group.group()));
        }
      }
      remedies =
          new Remedies(
              choice == Text.FORCE || choice == Text.CONTINUE_ANYWAY,
              choice == Text.GIVE_PACKAGE
                  ? dialogs.askPath(title, Text.ASK_PACKAGE, false)
                  : remedies.file,
              choice == Text.NAME_LOST ? new Form(dialogs, title).lostInstances() : remedies.lost,
              choice == Text.GIVE_PASSPHRASE
                  ? dialogs.askPath(title, Text.ASK_PASSPHRASE, false)
                  : remedies.passphrase);
    }
  }

  // ---- helpers for all menu entries

  private String title(String subject, Text action) {
    return subject + " | " + dialogs.translate(action);
  }

  private Progress progress(String title, Kind kind) {
    return new Progress(dialogs, title, kind, passwords);
  }

  /// Opens the managed broker for background work, which shows no progress and does not prompt the
  /// user.
  private ManagedGroup openQuietly() {
    return new ManagedGroup(files, progress(files.name(), Kind.LOOK), options);
  }

  private GroupStatus status() {
    Watch current = Objects.requireNonNullElseGet(watch, () -> new Watch(files, this::openQuietly));
    watch = current;
    return current.status();
  }

  private void stopWatching(Duration timeout) {
    Optional.ofNullable(watch).ifPresent(running -> running.stop(timeout));
    watch = null;
  }

  private void closeTunnelsExcept(List<Instance> remaining) throws IOException {
    for (Map.Entry<Instance, ManagedGroup> tunnel : Map.copyOf(tunnels).entrySet()) {
      if (!remaining.contains(tunnel.getKey())) {
        tunnels.remove(tunnel.getKey());
        tunnel.getValue().close();
      }
    }
  }

  /// Returns a message that explains how to resume the running change, or an empty string if no
  /// change is running.
  String unfinished() {
    return unfinished;
  }

  void close() throws IOException {
    stopWatching(Duration.ofSeconds(1));
    closeTunnelsExcept(List.of());
  }
}
