package io.relais.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.relais.manager.group.Dialog;
import io.relais.manager.group.Group;
import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.Home;
import io.relais.manager.group.Instance;
import io.relais.manager.group.InvalidInputException;
import io.relais.manager.host.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// A simulated user who manages a broker named `lyon` on the fake hosts of [FakeSurroundings]. Each
/// command gets a new manager, as on the command line.
///
/// Owner: the test thread. Any thread may call the [Dialog] methods.
public final class User implements Dialog, BeforeEachCallback, AfterEachCallback {
  public interface Command {
    void run(ManagedGroup group) throws IOException;
  }

  /// Simulates killing the manager. It aborts a command immediately, because the manager does not
  /// catch this kind of exception.
  private static final class KilledException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  public final FakeSurroundings surroundings = new FakeSurroundings();
  final FakeNodes nodes = surroundings.nodes;
  public final Path folder =
      Path.of("target", "homes", UUID.randomUUID().toString()).toAbsolutePath();
  public final GroupFiles files =
      new GroupFiles(new Home(folder.resolve("state"), folder.resolve("cache")), "lyon");
  Duration timeout = Duration.ofSeconds(5);
  boolean agrees = true;
  @Nullable String adminPassword;

  private final List<String> output = new CopyOnWriteArrayList<>();
  private final AtomicInteger stepsUntilKill = new AtomicInteger(-1);
  private volatile @Nullable String lastStep;

  @Override
  public void beforeEach(ExtensionContext context) throws IOException {
    Files.createDirectories(folder);
  }

  @Override
  public void afterEach(ExtensionContext context) throws IOException {
    surroundings.close();
    Home.delete(folder);
  }

  public FakeHost host(String address) {
    return surroundings.host(address);
  }

  /// Defines the managed broker with one node on each of these hosts, without installing it.
  void creates(String... addresses) throws IOException {
    creates(Group.of(Group.Provider.SSH, null, Group.Software.PACKAGE, null), addresses);
  }

  void creates(Group first, String... addresses) throws IOException {
    runs(group -> group.create(first, 0, destinations(addresses)));
  }

  static List<String> destinations(String... addresses) {
    return Stream.of(addresses).map(address -> "root@" + address).toList();
  }

  /// Defines the managed broker with one node on each of these hosts, and installs version 8.0.
  void installs(String... addresses) throws IOException {
    creates(addresses);
    runs(upgrade("8.0"));
  }

  /// Returns a command that upgrades the managed broker to this version, or installs this version
  /// if the broker is not installed yet.
  public Command upgrade(String version) throws IOException {
    return upgrade(version, 17);
  }

  /// Like [#upgrade(String)], but the package's Java runtime, which is for amd64, requires this
  /// minor version of glibc 2.
  public Command upgrade(String version, int glibcMinor) throws IOException {
    Path archive = folder.resolve(version + ".tar.gz");
    if (!Files.exists(archive)) {
      Files.writeString(
          Files.createDirectories(folder.resolve("relais")).resolve("VERSION"), version);
      Path programs = Files.createDirectories(folder.resolve("relais/runtime/bin"));
      Files.writeString(programs.resolve("java"), "\177ELF" + "\0".repeat(14) + ">\0");
      Files.writeString(programs.resolveSibling("libjvm.so"), "GLIBC_2.4\0GLIBC_2." + glibcMinor);
      Programs.run(Programs.SHORT_TIMEOUT, "tar", "-czf", "" + archive, "-C", "" + folder, "relais")
          .orFail();
    }
    return group -> group.upgrade(archive);
  }

  static Command add(String... addresses) {
    return group -> {
      group.add(0, destinations(addresses));
      group.apply();
    };
  }

  /// @return the steps and other messages that the manager reported, one per line
  public String runs(Command command) throws IOException {
    return run(command, false);
  }

  /// Runs the command as a dry run, and returns its output.
  String plans(Command command) throws IOException {
    return run(command, true);
  }

  /// Runs a command that must fail.
  ///
  /// @return the manager's output, followed by the failure message
  public String fails(Command command) {
    Throwable failure = catchThrowable(() -> run(command, false));
    assertThat(failure)
        .as("%s", output)
        .isInstanceOfAny(IOException.class, InvalidInputException.class);
    return String.join("\n", output) + "\n" + failure.getMessage();
  }

  /// Runs the command, and kills the manager at the start of the first step whose title begins with
  /// `step`.
  void kills(Command command, String step) {
    lastStep = step;
    Throwable failure = catchThrowable(() -> run(command, false));
    lastStep = null;
    assertThat(failure).as("%s", output).isNotNull();
    assertThat(failure instanceof KilledException ? failure : failure.getCause())
        .isInstanceOf(KilledException.class);
  }

  /// Runs a command that may fail, and kills the manager after it has begun the given number of
  /// steps.
  ///
  /// @param steps the number of steps, or a negative value to not kill the manager
  /// @return whether the command succeeded
  boolean tries(Command command, int steps) {
    stepsUntilKill.set(steps);
    Throwable failure = catchThrowable(() -> run(command, false));
    stepsUntilKill.set(-1);
    if (failure != null
        && !(failure instanceof KilledException || failure.getCause() instanceof KilledException)) {
      assertThat(failure).isInstanceOfAny(IOException.class, InvalidInputException.class);
    }
    return failure == null;
  }

  private String run(Command command, boolean isDry) throws IOException {
    output.clear();
    try (ManagedGroup group = manager(isDry)) {
      command.run(group);
    }
    return String.join("\n", output);
  }

  ManagedGroup manager(boolean isDry) {
    return new ManagedGroup(
        files, this, new ManagedGroup.Options("8.0", timeout, isDry), surroundings);
  }

  List<GroupStatus.Entry> status() throws IOException {
    try (ManagedGroup group = manager(false)) {
      return group.status().instances();
    }
  }

  List<String> states() throws IOException {
    return status().stream().map(GroupStatus.Entry::state).toList();
  }

  List<String> versions() throws IOException {
    return status().stream().map(entry -> String.valueOf(entry.version())).toList();
  }

  List<String> names() throws IOException {
    return files.read().instances().stream().map(Instance::name).toList();
  }

  List<Path> backups() throws IOException {
    return Home.list(files.folder().resolve("backups"));
  }

  public void edits(UnaryOperator<String> change) throws IOException {
    String before = Files.readString(files.file());
    assertThat(change.apply(before)).isNotEqualTo(before);
    Files.writeString(files.file(), change.apply(before));
  }

  /// Copies the files of all groups, and returns the copy.
  Path copiesState() throws IOException {
    Path copy = folder.resolve("copy-" + UUID.randomUUID());
    copy(files.home().state(), copy);
    return copy;
  }

  /// Replaces the files of all groups with the result of [#copiesState].
  void replacesState(Path copy) throws IOException {
    Home.delete(files.home().state());
    copy(copy, files.home().state());
  }

  private static void copy(Path from, Path to) throws IOException {
    Files.copy(from, to);
    for (Path inside : Home.list(from)) {
      copy(inside, to.resolve(inside.getFileName()));
    }
  }

  /// Deletes a node from the broker's definition file.
  public void removesFromFile(String name) throws IOException {
    files.write(files.read().without(name));
  }

  @Override
  public void stepStarted(String step) {
    String last = lastStep;
    if ((last != null && step.startsWith(last)) || stepsUntilKill.getAndDecrement() == 0) {
      throw new KilledException();
    }
    output.add(step);
  }

  @Override
  public void stepEnded(String step, boolean succeeded, Duration took) {
    if (!succeeded) {
      output.add("FAILED " + step);
    }
  }

  @Override
  public void report(String line) {
    output.add(line);
  }

  @Override
  public boolean approves(List<String> plan) {
    output.addAll(plan);
    return agrees;
  }

  @Override
  public @Nullable String sudoPassword() {
    return null;
  }

  @Override
  public @Nullable String adminPassword() {
    return adminPassword;
  }
}
