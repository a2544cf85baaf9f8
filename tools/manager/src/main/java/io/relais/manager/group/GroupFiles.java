package io.relais.manager.group;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.relais.formats.SavedText;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.exc.UnrecognizedPropertyException;
import tools.jackson.dataformat.yaml.YAMLMapper;
import tools.jackson.dataformat.yaml.YAMLParser;
import tools.jackson.dataformat.yaml.YAMLWriteFeature;

/// The files of one managed broker (a single node or a cluster): its definition, `NAME.yaml`, and
/// the `NAME.d` folder, in which the manager stores its data about that broker.
public record GroupFiles(Home home, String name) {
  public static final String FIRST_PASSWORD = "first-password";
  public static final String FOR_DEVICES = "devices-authority";
  public static final String BACKUP_PASSPHRASE = "backup-passphrase";
  public static final String RECORD = "last.yaml";

  static final String NAME = "[A-Za-z0-9][A-Za-z0-9_-]{0,39}";
  public static final YAMLMapper YAML =
      YAMLMapper.builder()
          .propertyNamingStrategy(PropertyNamingStrategies.KEBAB_CASE)
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .disable(YAMLWriteFeature.WRITE_DOC_START_MARKER, YAMLWriteFeature.SPLIT_LINES)
          .changeDefaultPropertyInclusion(
              all -> all.withValueInclusion(JsonInclude.Include.NON_EMPTY))
          .build();

  private static final String ATTEMPTED = "install-attempted";
  private static final String LOST = "lost.yaml";
  private static final String REMOVED = "removed";
  private static final String HEAD =
      """
     # A group of Relais instances. After an edit, run: relais manager apply --group GROUP
     # To configure Relais, add its settings under `settings:`, here or in an instance.
     # The manager rewrites this file without your comments when it changes the group.
     """;

  public GroupFiles {
    Group.require(
        name.matches(NAME),
        "'" + name + "' is not a valid group name; use up to 40 letters, digits, - and _");
  }

  public Path file() {
    return home.state().resolve(name + ".yaml");
  }

  public Path folder() {
    return home.state().resolve(name + ".d");
  }

  public Path knownHosts() {
    return folder().resolve("known_hosts");
  }

  public Path firstPassword() {
    return folder().resolve(FIRST_PASSWORD);
  }

  /// Returns the path of the CA certificate that devices must trust.
  public Path devicesAuthority() {
    return folder().resolve(FOR_DEVICES + ".crt");
  }

  public Path backups() {
    return folder().resolve("backups");
  }

  /// Returns the backup files, newest first.
  public List<Path> listBackups() throws IOException {
    return Home.list(backups()).stream()
        .filter(file -> file.toString().endsWith(".zip"))
        .sorted(Comparator.comparingLong((Path file) -> file.toFile().lastModified()).reversed())
        .toList();
  }

  public Path backupPassphrase() {
    return folder().resolve(BACKUP_PASSPHRASE);
  }

  public Path log() {
    return folder().resolve("log");
  }

  /// Returns the folder for the files that `adopt`, `import` and `renew` have replaced.
  public Path replaced() {
    return folder().resolve("replaced");
  }

  /// Copies a file to [#replaced], if it exists. The copies are numbered, starting with the oldest.
  public void keepReplaced(Path file) throws IOException {
    if (Files.exists(file)) {
      Path folder = Home.createPrivate(replaced());
      int number = 1;
      while (Files.exists(folder.resolve(number + "-" + file.getFileName()))) {
        number++;
      }
      Files.copy(file, folder.resolve(number + "-" + file.getFileName()));
    }
  }

  /// Whether the folder has a record of this group. If not, the folder is new or was lost.
  public boolean hasRecord() {
    return Files.exists(copy());
  }

  private Path copy() {
    return folder().resolve(RECORD);
  }

  public boolean exists() {
    return Files.exists(file());
  }

  public Group read() throws IOException {
    if (!exists()) {
      List<String> known = home.groups().stream().map(GroupFiles::name).toList();
      throw new IOException(
          "There is no group '%s' in %s; %s"
              .formatted(
                  name,
                  home.state(),
                  known.isEmpty()
                      ? "create one with `relais manager create`, or take over a running one with `relais manager adopt --hosts HOSTS`"
                      : "the groups are " + String.join(", ", known)));
    }
    try {
      return read(file());
    } catch (IOException e) {
      throw new IOException(
          e.getMessage()
              + "\nCorrect the file"
              + (Files.exists(copy())
                  ? ", or replace it with the last working version: " + copy()
                  : "."),
          e);
    }
  }

  public static Group read(Path file) throws IOException {
    Group group = parse(file);
    if (group.instances().isEmpty()) {
      throw new IOException(file + " has no instances");
    }
    return group;
  }

  private static Group parse(Path file) throws IOException {
    try {
      requirePlainValues(file);
      Group read = YAML.readValue(SavedText.read(file), Group.class);
      if (read == null) {
        throw new IOException(file + " is empty");
      }
      return read;
    } catch (JacksonException e) {
      // Omit the line number for unknown settings and invalid values. They are detected at the end
      // of their section, so the number would be misleading.
      boolean hasLine =
          e.getLocation() != null
              && !(e instanceof UnrecognizedPropertyException)
              && !(e.getCause() instanceof InvalidInputException);
      throw new IOException(
          file
              + (hasLine ? ", line " + Math.max(1, e.getLocation().getLineNr()) : "")
              + ": "
              + mistake(e),
          e);
    }
  }

  /// Rejects YAML aliases, and numbers such as `1.50` or `010`, because their meaning would change
  /// when the manager rewrites the file.
  private static void requirePlainValues(Path file) throws IOException {
    try (var parser = (YAMLParser) YAML.createParser(SavedText.read(file))) {
      while (parser.nextToken() != null) {
        if (parser.isCurrentAlias()
            || parser.currentToken().isNumeric()
                && !parser.getString().matches("0|-?[1-9]\\d*")
                && !parser.getString().equals("" + parser.getDoubleValue())) {
          throw new IOException(
              "%s, line %d: write this value literally, in quotes"
                  .formatted(file, parser.currentTokenLocation().getLineNr()));
        }
      }
    }
  }

  private static String mistake(JacksonException e) {
    String key =
        e.getPath().stream()
            .map(step -> Objects.requireNonNullElse(step.getPropertyName(), "" + step.getIndex()))
            .collect(Collectors.joining("."));
    if (e.getCause() instanceof InvalidInputException wrong) {
      return String.valueOf(wrong.getMessage());
    }
    return switch (e) {
      case UnrecognizedPropertyException unknown ->
          key + " is not a known setting; valid settings here are " + unknown.getKnownPropertyIds();
      case MismatchedInputException wrong
          when wrong.getTargetType() != null && wrong.getTargetType().isEnum() ->
          key
              + " must be one of "
              + Arrays.toString(wrong.getTargetType().getEnumConstants()).toLowerCase(Locale.ROOT);
      case DatabindException _ ->
          key.isEmpty() ? "this does not describe a group" : key + " has the wrong kind of value";
      default ->
          "this is not valid YAML ("
              + e.getOriginalMessage().replaceAll("^java\\S+ |(?s)\n.*", "")
              + ")";
    };
  }

  public void write(Group group) throws IOException {
    PrivateFile.replace(file(), HEAD.replace("GROUP", name) + YAML.writeValueAsString(group));
  }

  /// Saves a copy of the broker definition that the hosts are running, in case the original,
  /// `NAME.yaml`, is damaged later.
  public void keepCopy(Group group) throws IOException {
    PrivateFile.replace(copy(), HEAD.replace("GROUP", name) + YAML.writeValueAsString(group));
  }

  /// Returns the broker's definition as it was last installed, or empty if the broker was never
  /// installed.
  public Optional<Group> installed() throws IOException {
    return Files.exists(copy())
        ? Optional.of(read(copy())).filter(group -> group.packageId() != null)
        : Optional.empty();
  }

  /// Returns the broker's original definition, if its installation was attempted and has never
  /// succeeded.
  public Optional<Group> failedInstallation() throws IOException {
    return Files.exists(folder().resolve(ATTEMPTED)) && Files.exists(copy())
        ? Optional.of(read(copy())).filter(group -> group.packageId() == null)
        : Optional.empty();
  }

  public void recordInstallationAttempt() throws IOException {
    Home.touch(folder().resolve(ATTEMPTED));
  }

  /// Returns the nodes that a restore or a recovery has declared lost, as they were listed in the
  /// broker's definition file.
  public List<Instance> lostInstances() throws IOException {
    Path file = folder().resolve(LOST);
    try {
      return Files.exists(file)
          ? List.of(YAML.readValue(SavedText.read(file), Instance[].class))
          : List.of();
    } catch (JacksonException e) {
      throw new IOException(file + " is damaged; restore it, or delete it", e);
    }
  }

  public void addLostInstances(List<Instance> more) throws IOException {
    List<Instance> all = Stream.concat(lostInstances().stream(), more.stream()).distinct().toList();
    PrivateFile.replace(folder().resolve(LOST), YAML.writeValueAsString(all));
  }

  /// Returns the names of the instances that were removed since all hosts were last configured. A
  /// host's configuration may still list them.
  public List<String> removedNames() throws IOException {
    Path file = folder().resolve(REMOVED);
    return Files.exists(file) ? Files.readAllLines(file) : List.of();
  }

  public void addRemovedName(String instance) throws IOException {
    PrivateFile.replace(
        folder().resolve(REMOVED),
        Stream.concat(removedNames().stream(), Stream.of(instance))
            .distinct()
            .collect(Collectors.joining("\n")));
  }

  public void clearRemovedNames() throws IOException {
    Files.deleteIfExists(folder().resolve(REMOVED));
  }

  public void createFolder() throws IOException {
    Home.createPrivate(folder());
    // Make the manager's state folder private only if it contains nothing but this broker's
    // subfolder, because then the state folder is new and not used for anything else.
    if (Home.list(home.state()).size() == 1) {
      Files.setPosixFilePermissions(home.state(), PosixFilePermissions.fromString("rwx------"));
    }
  }

  /// Locks this managed broker against other manager processes, until the result is closed or this
  /// process exits.
  public Closeable lock() throws IOException {
    createFolder();
    Path file = Home.touch(folder().resolve("lock"));
    FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE);
    if (channel.tryLock() == null) {
      channel.close();
      throw new GroupBusyException(
          "Another manager (process %s) is working on the group '%s'; wait until it has finished"
              .formatted(Files.readString(file), name));
    }
    channel.truncate(0).write(StandardCharsets.UTF_8.encode("" + ProcessHandle.current().pid()));
    return channel;
  }
}
