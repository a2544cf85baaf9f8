package io.relais.manager;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.manager.adoption.GroupExport;
import io.relais.manager.group.Backup;
import io.relais.manager.group.Group;
import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.Home;
import io.relais.manager.secrets.Secrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs random sequences of all commands, with typos, login scripts that print output, lost
/// connections, a killed manager, and a group folder that is lost or replaced with an older copy.
/// The test never uses `--force`. It checks these invariants:
///
/// - A command that succeeds has had its effect.
/// - After a mistake or a transient failure, the corrected or repeated command succeeds.
/// - Keys and backups are kept while a node runs, and only a restore loses messages.
/// - A folder that does not know all members changes no host.
///
/// `-Drelais.sequences=N` runs more sequences.
@Tag("modules")
class CommandSequencesTest {
  private static final int COMMANDS = 10;
  private static final int QUICK_SEQUENCES = 5;
  private static final String TYPO = "typo";
  private static final List<String> GREETINGS =
      List.of("", "Welcome", "claimed=true\nprocess=stopped\n", "succeeded\nyes");

  private interface Check {
    void run() throws IOException;
  }

  /// A copy of the manager's files, and the hosts that the group had at that time.
  private record Copy(Path folder, List<FakeHost> hosts) {}

  @RegisterExtension final User user = new User();

  private final List<String> history = new ArrayList<>();
  private final List<Copy> copies = new ArrayList<>();
  private final List<Path> backups = new ArrayList<>();
  private final List<Integer> messagesInBackups = new ArrayList<>();
  private Random random = new Random(0);
  private int hostsUsed;
  private int messages;
  private int version = 8;

  static LongStream seeds() {
    long first = 1_000 * Long.getLong("relais.seed", 1);
    return LongStream.range(first, first + Integer.getInteger("relais.sequences", QUICK_SEQUENCES));
  }

  static LongStream furtherSeeds() {
    return LongStream.range(1_000 + QUICK_SEQUENCES, 1_025);
  }

  @ParameterizedTest
  @MethodSource("furtherSeeds")
  @Tag("release")
  void every_command_preserves_the_invariants_with_further_seeds(long seed) {
    every_command_preserves_the_invariants(seed);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void every_command_preserves_the_invariants(long seed) {
    // scramble the seed, because nearby seeds produce similar first numbers
    random = new Random(seed * 0x9E3779B97F4A7C15L);
    user.host(TYPO).isReachable = false;
    try {
      create();
      for (int i = 0; i < COMMANDS; i++) {
        user.nodes.acknowledgeMessage();
        messages++;
        runAnyCommand();
        assertServing();
        if (random.nextInt(4) == 0) {
          copies.add(new Copy(user.copiesState(), hosts()));
        }
      }
      destroy();
    } catch (AssertionError | IOException e) {
      throw new AssertionError("Seed " + seed + ": " + String.join("; ", history) + "\n" + e, e);
    }
  }

  private void runAnyCommand() throws IOException {
    switch (random.nextInt(15)) {
      case 0, 1 -> add();
      case 2 -> remove();
      case 3 -> upgrade();
      case 4 -> stopAndStart();
      case 5 -> restart();
      case 6 -> renew();
      case 7 -> setDashboard();
      case 8 -> backUp();
      case 9 -> restore();
      case 10 -> recover();
      case 11 -> loseFolder();
      case 12, 13 -> useOlderCopy();
      default -> uninstallAndInstall();
    }
  }

  // ---- the commands

  private void create() throws IOException {
    String[] hosts = newHosts(1 + random.nextInt(4));
    String[] mistyped = hosts.clone();
    mistyped[random.nextInt(hosts.length)] = TYPO;
    run("create", createAndInstall(hosts), createAndInstall(mistyped), this::assertServing);
    assertThat(user.names()).hasSameSizeAs(hosts);
  }

  private User.Command createAndInstall(String[] hosts) throws IOException {
    User.Command install = user.upgrade("8.0");
    return group -> {
      Group first = Group.of(Group.Provider.SSH, null, Group.Software.PACKAGE, null);
      group.create(first, 0, User.destinations(hosts));
      install.run(group);
    };
  }

  private void add() throws IOException {
    int before = hosts().size();
    String[] more = newHosts(1 + random.nextInt(2));
    String[] mistyped = more.clone();
    mistyped[0] = TYPO;
    run(
        "add " + more.length,
        User.add(more),
        User.add(mistyped),
        () -> assertThat(hosts()).hasSize(before + more.length));
  }

  private void remove() throws IOException {
    if (hosts().size() == 1) {
      add();
    }
    FakeHost host = pick(hosts());
    String name = host.name();
    run(
        "remove " + name,
        group -> group.remove(name, false),
        group -> group.remove(TYPO, false),
        () -> {
          assertThat(host.isBare()).isTrue();
          assertThat(user.names()).doesNotContain(name);
          assertThat(user.nodes.members).doesNotContainKey(name);
        });
  }

  private void upgrade() throws IOException {
    String next = ++version + ".0";
    run(
        "upgrade",
        user.upgrade(next),
        group -> group.upgrade(user.folder.resolve(TYPO)),
        () -> assertThat(hosts()).extracting(FakeHost::version).containsOnly(next));
  }

  private void stopAndStart() throws IOException {
    List<FakeHost> chosen = random.nextBoolean() ? hosts() : List.of(pick(hosts()));
    List<String> names = chosen.stream().map(FakeHost::name).toList();
    run(
        "stop " + names,
        group -> group.stop(names),
        group -> group.stop(List.of(TYPO)),
        () -> assertThat(chosen).noneMatch(FakeHost::isRunning));
    run(
        "start",
        group -> group.start(names),
        group -> group.start(List.of(TYPO)),
        () -> assertThat(chosen).allMatch(FakeHost::isRunning));
  }

  private void restart() throws IOException {
    hosts().forEach(host -> host.starts = 0);
    run(
        "restart",
        group -> group.restart(List.of()),
        group -> group.restart(List.of(TYPO)),
        () -> assertThat(hosts()).allMatch(host -> host.starts > 0));
  }

  private void renew() throws IOException {
    if (hosts().size() == 1) {
      add();
    }
    boolean newCa = random.nextBoolean();
    List<String> before = files("node.crt");
    run(
        "renew " + newCa,
        group -> group.renew(newCa),
        null,
        () -> assertThat(files("node.crt")).doesNotContainAnyElementsOf(before));
  }

  private void setDashboard() throws IOException {
    boolean opens = !hosts().getFirst().hasHttps();
    run(
        "dashboard " + opens,
        group -> {
          group.setDashboard(opens ? Group.Dashboard.HTTPS : Group.Dashboard.LOOPBACK, List.of());
          group.apply();
        },
        group -> group.setDashboard(Group.Dashboard.HTTPS, List.of(TYPO)),
        () -> assertThat(hosts()).extracting(FakeHost::hasHttps).containsOnly(opens));
  }

  private void backUp() throws IOException {
    Path file = Home.createPrivate(user.files.backups()).resolve(backups.size() + ".zip");
    run(
        "backup",
        group -> group.backUp(file),
        group -> group.backUp(file.resolve(TYPO)),
        () -> assertThat(file).content().contains("with " + messages + " messages"));
    backups.add(file);
    messagesInBackups.add(messages);
  }

  private void restore() throws IOException {
    if (backups.isEmpty()) {
      backUp();
    }
    int chosen = random.nextInt(backups.size());
    Path file = backups.get(chosen);
    List<String> lost = loseHosts(random.nextInt(hosts().size()));
    int before = messages;
    messages = messagesInBackups.get(chosen);
    run(
        "restore without " + lost,
        group -> group.restore(new Backup(file, new Backup.Passphrase(null)), lost, false),
        group -> group.restore(new Backup(file, new Backup.Passphrase(TYPO)), lost, false),
        () -> assertThat(hosts()).allMatch(host -> host.setAside.contains(before)));
  }

  private void recover() throws IOException {
    if (hosts().size() == 1) {
      add();
    }
    int count = hosts().size();
    String oldCa = hosts().getFirst().file("authority.crt");
    List<String> lost = loseHosts((count + 1) / 2);
    run(
        "recover without " + lost,
        group -> group.recover(lost, false),
        group -> group.recover(lost.subList(1, lost.size()), false),
        () -> {
          assertThat(hosts()).hasSize(count - lost.size());
          assertThat(files("authority.crt")).noneMatch(trusted -> trusted.contains(oldCa));
        });
  }

  private void uninstallAndInstall() throws IOException {
    run(
        "destroy --keep-data",
        group -> group.destroy(true, false),
        null,
        () -> assertThat(hosts()).allMatch(host -> host.hasData && !host.isRunning()));
    run("install", ManagedGroup::apply, null, this::assertServing);
  }

  private void destroy() throws IOException {
    List<FakeHost> all = hosts();
    run(
        "destroy",
        group -> group.destroy(false, false),
        null,
        () -> {
          assertThat(all).allMatch(FakeHost::isBare);
          assertThat(user.files.folder()).doesNotExist();
        });
  }

  // ---- the manager's folder

  private void loseFolder() throws IOException {
    history.add("lose the folder");
    List<FakeHost> all = hosts();
    Path current = user.copiesState();
    List<User.Command> commands = new ArrayList<>(changes());
    commands.add(group -> group.stop(List.of()));
    commands.add(group -> group.start(List.of()));
    Home.delete(user.files.folder());

    assertRefused(commands, all);
    repairFolder(current, all);
  }

  private void useOlderCopy() throws IOException {
    List<FakeHost> before = hosts();
    List<Copy> outdated = copies.stream().filter(copy -> !copy.hosts.containsAll(before)).toList();
    Copy older = outdated.isEmpty() ? new Copy(user.copiesState(), before) : pick(outdated);
    if (outdated.isEmpty() || Collections.disjoint(older.hosts, before)) {
      older = new Copy(user.copiesState(), before);
      add();
    }
    history.add("use an older copy");
    List<FakeHost> all = hosts();
    List<User.Command> commands = changes();
    Path current = user.copiesState();
    user.replacesState(older.folder);

    assertRefused(commands, all);
    repairFolder(current, all);
  }

  private List<User.Command> changes() throws IOException {
    Path backup = user.folder.resolve("elsewhere.zip");
    user.runs(group -> group.backUp(backup));
    return List.of(
        group -> group.restore(new Backup(backup, new Backup.NoKey()), List.of(), false),
        group -> group.destroy(false, false),
        group -> group.restart(List.of()),
        ManagedGroup::apply,
        user.upgrade("7.9"));
  }

  private void assertRefused(List<User.Command> commands, List<FakeHost> all) {
    List<Integer> starts = all.stream().map(host -> host.starts).toList();
    for (int i = 0; i < 3; i++) {
      assertThat(user.tries(pick(commands), -1)).as("a command succeeded").isFalse();
    }
    assertThat(all).allMatch(FakeHost::isRunning);
    assertThat(all).extracting(host -> host.starts).isEqualTo(starts);
  }

  private void repairFolder(Path current, List<FakeHost> hosts) throws IOException {
    if (random.nextBoolean()) {
      history.add("put the folder back");
      user.replacesState(current);
      return;
    }
    List<String> all = hosts.stream().map(host -> "root@" + host.address).toList();
    List<Integer> starts = hosts.stream().map(host -> host.starts).toList();
    if (random.nextBoolean()) {
      Files.delete(user.files.file());
    }
    // The user has kept the backups elsewhere, and their passphrase in an export.
    Path kept = current.resolve(user.files.folder().getFileName());
    List<Path> keptBackups = List.copyOf(backups);
    backups.clear();
    history.add("adopt");
    if (!tryWithFault(group -> group.adopt(all, List.of()))) {
      history.add("adopt again");
    }
    user.runs(group -> group.adopt(all, List.of()));
    user.runs(ManagedGroup::apply);
    assertThat(hosts()).hasSameElementsAs(hosts);
    assertThat(hosts).extracting(host -> host.starts).isEqualTo(starts);

    var old = new GroupFiles(new Home(current, user.files.home().cache()), user.files.name());
    GroupExport export = GroupExport.of(old, new Secrets(old));
    user.runs(group -> group.importFrom(export));
    for (Path backup : keptBackups) {
      Home.createPrivate(requireNonNull(backup.getParent()));
      Files.copy(kept.resolve("backups").resolve(backup.getFileName()), backup, REPLACE_EXISTING);
      backups.add(backup);
    }
  }

  // ---- the invariants

  private void run(
      String title, User.Command command, User.@Nullable Command mistyped, Check effect)
      throws IOException {
    history.add(title);
    if (mistyped != null && random.nextInt(3) == 0) {
      history.add("(mistyped)");
      assertThat(user.tries(mistyped, -1)).as("the mistyped command succeeded").isFalse();
      assertNothingDeleted();
    }
    boolean hasSucceeded = false;
    for (int left = random.nextInt(3); left > 0 && !hasSucceeded; left--) {
      hasSucceeded = tryWithFault(command);
      assertNothingDeleted();
    }
    if (!hasSucceeded) {
      user.runs(command);
    }
    effect.run();
    assertNothingDeleted();
  }

  private boolean tryWithFault(User.Command command) {
    int position = random.nextInt(1 + random.nextInt(30));
    if (random.nextInt(3) == 0) {
      history.add("(killed at step " + position + ")");
      return user.tries(command, position);
    }
    FakeHost host = user.host("h" + (hostsUsed - 1 - random.nextInt(Math.min(4, hostsUsed))));
    host.failsAfterScript = random.nextBoolean();
    history.add(
        "(%s fails %s script %d)"
            .formatted(host.address, host.failsAfterScript ? "after" : "before", position));
    host.scriptsUntilFailure.set(position);
    boolean hasSucceeded = user.tries(command, -1);
    host.scriptsUntilFailure.set(-1);
    return hasSucceeded;
  }

  private void assertNothingDeleted() {
    if (user.surroundings.hosts().stream().anyMatch(FakeHost::isRunning)) {
      assertThat(user.files.firstPassword()).exists();
      assertThat(backups).allMatch(Files::exists);
    }
  }

  private void assertServing() throws IOException {
    assertThat(user.states()).containsOnly("running");
    assertThat(hosts()).extracting(host -> host.messages).containsOnly(messages);
    assertThat(files("authority.crt").stream().distinct()).hasSize(1);
    if (hosts().size() > 1) {
      assertThat(user.nodes.members.keySet()).hasSameElementsAs(user.names());
    }
  }

  // ---- the hosts

  private String[] newHosts(int count) {
    var addresses = new String[count];
    for (int i = 0; i < count; i++) {
      addresses[i] = "h" + hostsUsed++;
      user.host(addresses[i]).greeting = pick(GREETINGS);
    }
    return addresses;
  }

  private List<FakeHost> hosts() throws IOException {
    return user.files.read().instances().stream()
        .map(instance -> user.host(instance.address()))
        .toList();
  }

  private List<String> files(String name) throws IOException {
    return hosts().stream().map(host -> host.file(name)).toList();
  }

  /// @return the names of the instances on the lost hosts
  private List<String> loseHosts(int count) throws IOException {
    List<FakeHost> left = new ArrayList<>(hosts());
    List<String> names = new ArrayList<>();
    while (names.size() < count) {
      FakeHost host = left.remove(random.nextInt(left.size()));
      host.destroy();
      names.add(host.name());
    }
    return names;
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
