package io.relais.systemtests.releases;

import io.relais.api.Json;
import io.relais.storage.DataDirectory;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.Commands;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import tools.jackson.databind.JsonNode;

/// The data that a release stored on one node or on three, and its API responses for that data.
/// [SampleWriter] creates the files.
///
/// @param release the commit of the release
record Sample(String release, Kind kind) {
  enum Kind {
    /// The directory of a killed node.
    NODE,
    /// A backup of a running node. It is recorded in a separate run, because taking a backup
    /// empties the write-ahead log, and the data directory recorded for `NODE` must still contain
    /// that log.
    BACKUP,
    /// The directories of three killed nodes.
    CLUSTER
  }

  private static final Path RELEASES =
      Commands.inRepository("testing/system-tests/src/test/resources/releases");

  /// The upgrade step of 2.0.0 for installations that have clients with and without a tenant.
  static final String BACKENDS = "listeners.0.tenants-only=false";

  /// The node addresses in the recorded data of every cluster. They are fixed, because the stored
  /// data contains them. No other test uses their ports.
  private static final String MEMBERS =
      "cluster.members=n1=127.0.0.1:19871,n2=127.0.0.1:19872,n3=127.0.0.1:19873";

  static List<Sample> nodes() throws IOException {
    return all(Kind.NODE);
  }

  static List<Sample> backups() throws IOException {
    return all(Kind.BACKUP);
  }

  static List<Sample> clusters() throws IOException {
    return all(Kind.CLUSTER).stream().filter(sample -> Files.exists(sample.folder())).toList();
  }

  private static List<Sample> all(Kind kind) throws IOException {
    try (Stream<Path> releases = Files.list(RELEASES)) {
      return releases
          .sorted()
          .map(folder -> new Sample(folder.getFileName().toString(), kind))
          .toList();
    }
  }

  Path folder() {
    return RELEASES.resolve(release).resolve(kind.name().toLowerCase(Locale.ROOT));
  }

  Path backup() {
    return folder().resolve("backup.zip");
  }

  /// Adds the sample's passphrase, if it has one, to a `store backup` or `store restore` command.
  String[] withPassphrase(String... command) {
    List<String> all = new ArrayList<>(List.of(command));
    if (Files.exists(passphraseFile())) {
      all.add("--passphrase-file=" + passphraseFile());
    }
    return all.toArray(String[]::new);
  }

  /// Returns the passphrase file, which exists only for the backup of a release that encrypts
  /// secrets.
  Path passphraseFile() {
    return folder().resolve("passphrase.txt");
  }

  /// Copies the key that encrypts secrets into `data`. An export does not contain this key, so an
  /// operator copies it after an import.
  void copySecretKey(Path data) throws IOException {
    try (FileSystem zip = FileSystems.newFileSystem(directories())) {
      Path key = zip.getPath("/n1", DataDirectory.SECRET_KEY);
      if (Files.exists(key)) {
        Files.copy(key, data.resolve(DataDirectory.SECRET_KEY));
      }
    }
  }

  boolean isBackupWithHistory() throws IOException {
    if (kind != Kind.BACKUP) {
      return false;
    }
    try (var zip = new ZipFile(backup().toFile())) {
      return zip.stream().anyMatch(entry -> entry.getName().contains("history"));
    }
  }

  /// Returns the file that the release exported from this data. A cluster sample has no export.
  Path export() {
    return folder().resolve("export.jsonl");
  }

  /// Returns the JSON file that was written with the sample. It contains API keys, the declarative
  /// configuration that was applied, and the release's response for each API path.
  Path answersFile() {
    return folder().resolve("answers.json");
  }

  JsonNode answers() {
    return Json.MAPPER.readTree(answersFile());
  }

  String[] names() {
    return kind == Kind.CLUSTER ? new String[] {"n1", "n2", "n3"} : new String[] {"n1"};
  }

  /// Starts the nodes on the data directories in the cluster's home folder.
  void start(ProcessCluster cluster) {
    // A setting for one listener brings the default WebSocket listener, which needs a free port.
    List<String> settings = new ArrayList<>(List.of(BACKENDS, "listeners.1.bind=127.0.0.1:0"));
    if (kind == Kind.CLUSTER) {
      settings.add(MEMBERS);
    }
    cluster.start(settings, names());
  }

  /// Saves the data directories of the nodes.
  void pack(Path home) throws IOException {
    try (FileSystem zip = FileSystems.newFileSystem(directories(), Map.of("create", true))) {
      copy(home, zip.getPath("/"));
    }
  }

  /// Unpacks the sample's data directories into `home`, each named after its node. They are in the
  /// state that the killed nodes left behind.
  void unpack(Path home) throws IOException {
    try (FileSystem zip = FileSystems.newFileSystem(directories())) {
      copy(zip.getPath("/"), home);
    }
  }

  private Path directories() {
    return folder().resolve("directories.zip");
  }

  private void copy(Path from, Path to) throws IOException {
    List<Path> all = new ArrayList<>();
    for (String node : names()) {
      try (Stream<Path> files = Files.walk(from.resolve(node))) {
        all.addAll(files.toList());
      }
    }
    for (Path file : all) {
      Files.copy(file, to.resolve(from.relativize(file).toString()));
    }
  }

  @Override
  public String toString() {
    return release;
  }
}
