package io.relais.manager.release;

import io.relais.manager.group.Group;
import io.relais.manager.group.Home;
import io.relais.manager.group.ShortHash;
import io.relais.manager.host.Programs;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps a copy of each package that was installed, so that hosts can be repaired and added later.
/// A package ID consists of the version and a hash of the contents.
///
/// Owner: any thread and any process, because files are added atomically.
public final class PackageCache {
  private static final Duration TIMEOUT = Duration.ofMinutes(20);

  private final Path folder;
  private final Group group;
  private final String ownVersion;

  public PackageCache(Home home, Group group, String ownVersion) {
    this.folder =
        home.cache().resolve(group.software() == Group.Software.DOCKER ? "images" : "packages");
    this.group = group;
    this.ownVersion = ownVersion;
  }

  public static String version(String id) {
    return id.replaceFirst("-\\p{XDigit}+$", "");
  }

  public boolean has(String id) {
    return Files.exists(folder.resolve(id));
  }

  public Path file(String id) throws IOException {
    Path file = folder.resolve(id);
    if (!Files.exists(file)
        && !(group.provider() == Group.Provider.LOCAL && addOwn(null).equals(id))) {
      throw new IOException(
          "the package %s is no longer in %s; supply it again with `relais manager upgrade --package FILE`, or upgrade to this program's version with `relais manager upgrade`"
              .formatted(id, folder));
    }
    return file;
  }

  /// Adds a package to the cache.
  ///
  /// @return the package ID
  public String add(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new IOException(file + " is not a file");
    }
    String hash;
    try (InputStream in = Files.newInputStream(file)) {
      hash = ShortHash.of(in);
    }
    for (Path known : Home.list(folder)) {
      if (known.toString().endsWith("-" + hash)) {
        return known.getFileName().toString();
      }
    }
    return store(file, versionIn(file.toAbsolutePath()), hash);
  }

  /// Whether the file is a `.tar.gz` archive rather than a container image. Only archives are
  /// compressed, so this checks for the gzip header.
  public static boolean isArchive(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return in.read() == 0x1f && in.read() == 0x8b;
    }
  }

  private String versionIn(Path file) throws IOException {
    boolean isImage = group.software() == Group.Software.DOCKER && !isArchive(file);
    String defaultMember = isImage ? "manifest.json" : "relais/VERSION";
    Programs.Result found =
        Programs.run(TIMEOUT, "tar", isImage ? "-xOf" : "-xzOf", file.toString(), defaultMember);
    String text = (found.code() == 0 ? found.out() : searchVersion(file, isImage)).strip();
    return isImage
        ? text.replaceFirst("(?s).*\"RepoTags\"\\s*:\\s*\\[\\s*\"[^\"]*:([^\"]*)\".*", "$1")
        : text;
  }

  /// Searches a package for the file that contains its version number. This is needed if repacking
  /// has moved that file from its usual path. Reads the package twice, which takes seconds.
  private static String searchVersion(Path file, boolean isImage) throws IOException {
    Programs.Result listed =
        Programs.run(TIMEOUT, "tar", isImage ? "-tf" : "-tzf", file.toString());
    Optional<String> member =
        listed
            .out()
            .lines()
            .filter(name -> name.matches(isImage ? "(\\./)?manifest\\.json" : "\\w[^/]*/VERSION"))
            .findFirst();
    if (listed.code() != 0 || member.isEmpty()) {
      throw new IOException(
          "%s is damaged, or is the wrong kind of package; this group needs a file built by `relais package %s`"
              .formatted(file, isImage ? "--image" : "--archive"));
    }
    return Programs.run(TIMEOUT, "tar", "-xOf", file.toString(), member.get()).orFail();
  }

  private String store(Path file, String version, String hash) throws IOException {
    if (!version.matches("\\w[\\w.+~-]{0,63}")) {
      throw new IOException(file + " has no version information");
    }
    String id = version.replaceAll("[+~]", "_") + "-" + hash;
    Path part = Files.createTempFile(Home.createPrivate(folder), ".", ".part");
    try {
      Files.copy(file, part, StandardCopyOption.REPLACE_EXISTING);
      Files.move(part, folder.resolve(id), StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(part);
    }
    return id;
  }

  /// Adds the manager's own program as a package, and returns the package ID.
  ///
  /// @param processor the architecture to build for if the manager runs from the source tree, or
  ///   null for this machine's architecture
  public String addOwn(@Nullable String processor) throws IOException {
    String source = System.getProperty("relais.source");
    String installed = System.getProperty("relais.home");
    Path work = Files.createTempDirectory(Home.createPrivate(folder), ".work");
    try {
      if (group.provider() == Group.Provider.LOCAL) {
        return addLauncher(work, installed);
      }
      if (source != null) {
        return add(build(source, processor));
      }
      if (installed == null) {
        throw new IOException(
            "this program cannot build the package itself; specify one with --package FILE");
      }
      return add(pack(Path.of(installed), work));
    } finally {
      Home.delete(work);
    }
  }

  private Path build(String source, @Nullable String processor) throws IOException {
    // Building a container image needs dpkg on this machine. Without dpkg, build an archive, from
    // which the target host creates the image.
    boolean isImage =
        group.software() == Group.Software.DOCKER
            && Programs.run(TIMEOUT, "sh", "-c", "dpkg-query --show libc6").code() == 0;
    List<String> command =
        new ArrayList<>(List.of(source + "/relais", "package", isImage ? "--image" : "--archive"));
    if (processor != null) {
      command.add("--cpu=" + processor);
    }
    Programs.Result result = Programs.run(TIMEOUT, command.toArray(String[]::new));
    try {
      return Path.of(result.orFail().strip());
    } catch (IOException e) {
      throw new IOException(
          e.getMessage()
              + "\nThis machine cannot build the package; specify one with --package FILE",
          e);
    }
  }

  /// Adds a package for local instances, which only needs a script that starts this program.
  private String addLauncher(Path work, @Nullable String installed) throws IOException {
    List<Path> classes =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .map(entry -> Path.of(entry).toAbsolutePath())
            .toList();
    String command =
        installed != null
            ? Programs.quoted(installed + "/bin/relais")
            : "%s %s ${RELAIS_JVM_OPTIONS-} -cp %s io.relais.cli.Main"
                .formatted(
                    Programs.quoted(System.getProperty("java.home") + "/bin/java"),
                    Programs.quoted(ManagementFactory.getRuntimeMXBean().getInputArguments()),
                    Programs.quoted(
                        classes.stream()
                            .map(Path::toString)
                            .collect(Collectors.joining(File.pathSeparator))));
    String script = "#!/bin/sh\nset -f\nexec " + command + " \"$@\"\n";
    Path launcher =
        Files.writeString(
            Files.createDirectories(work.resolve("relais/bin")).resolve("relais"), script);
    Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
    return store(
        pack(work.resolve("relais"), work),
        ownVersion,
        ShortHash.of(
            script + classes.stream().map(entry -> entry.toFile().lastModified()).toList()));
  }

  private static Path pack(Path program, Path work) throws IOException {
    Path archive = work.resolve("archive");
    Programs.run(
            TIMEOUT,
            "tar",
            "-czf",
            archive.toString(),
            "-C",
            String.valueOf(program.getParent()),
            program.getFileName().toString())
        .orFail();
    return archive;
  }
}
