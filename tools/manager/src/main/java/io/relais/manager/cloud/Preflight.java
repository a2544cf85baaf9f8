package io.relais.manager.cloud;

import io.relais.manager.group.Group;
import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.Home;
import io.relais.manager.group.OtherBroker;
import io.relais.manager.host.Programs;
import io.relais.manager.installation.PackageNeeds;
import io.relais.manager.release.PackageCache;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/// Detects problems that would prevent an installation, before any machines that cost money are
/// created.
///
/// @param ownVersion the version of this program, which can validate only the settings of its own
///   version
public record Preflight(GroupFiles files, Group group, PackageCache packages, String ownVersion) {
  private static final int WRONG_CONFIGURATION = 2;

  /// @return notes on what the user still has to check
  public List<String> run(String packageId, ScalewayPlan plan) throws IOException {
    List<ObjectNode> settings =
        group.instances().stream().map(group::settingsOf).distinct().toList();
    OtherBroker other = group.otherBroker();
    if (other != null) {
      settings.forEach(other::configuration);
      return List.of();
    }
    Path work = Files.createTempDirectory(Home.createPrivate(files.home().cache()), ".check");
    try {
      for (ObjectNode instanceSettings : settings) {
        if (!instanceSettings.isEmpty()
            && !instanceSettings.has("plugins")
            && PackageCache.version(packageId).equals(ownVersion)) {
          checkSettings(instanceSettings, work);
        }
      }
      return checkPackage(
          PackageNeeds.of(packages.file(packageId), Files.createDirectory(work.resolve("package"))),
          plan.newMachines());
    } finally {
      Home.delete(work);
    }
  }

  private void checkSettings(ObjectNode settings, Path work) throws IOException {
    Path file =
        Files.writeString(
            work.resolve("relais.yaml"), GroupFiles.YAML.writeValueAsString(settings));
    var check =
        new ProcessBuilder(
            System.getProperty("java.home") + "/bin/java",
            "-XX:TieredStopAtLevel=1",
            "-Djava.library.path=" + System.getProperty("java.library.path"),
            "-cp",
            System.getProperty("java.class.path"),
            "io.relais.cli.Main",
            "config",
            "check",
            "-c",
            file.toString());
    check.environment().keySet().removeIf(name -> name.startsWith("RELAIS_"));
    Programs.Result result =
        Programs.run(check, InputStream.nullInputStream(), Programs.SHORT_TIMEOUT, _ -> {});
    if (result.code() != WRONG_CONFIGURATION) {
      result.orFail();
    }
    List<String> mistakes =
        result
            .err()
            .lines()
            .filter(line -> line.startsWith(file + ":"))
            .map(line -> line.replaceFirst("^.*?relais\\.yaml:[\\d:]* ", ""))
            // Ignore errors that name a file, because those files exist only on the hosts.
            .filter(line -> !line.matches(".*[ '\"]/\\w.*"))
            .toList();
    if (!mistakes.isEmpty()) {
      throw new IOException(
          String.join("\n", mistakes) + "\nCorrect the settings in " + files.file());
    }
  }

  private List<String> checkPackage(PackageNeeds needs, List<ScalewayPlan.Machine> machines)
      throws IOException {
    String processor = needs.processor();
    if (processor == null) {
      if (group.software() == Group.Software.DOCKER) {
        throw new IOException(
            "the package has no Java runtime, so it cannot run in a container; specify a full archive or"
                + " an image with --package FILE");
      }
      return List.of(
          "warning: the package has no Java runtime, so the machines must come with Java 25");
    }
    for (ScalewayPlan.Machine machine : machines) {
      if (!machine.processor().equals(processor)) {
        throw new IOException(
            "the package is for %s, but machine type %s is %s. Choose another type in %s, or specify another package with --package FILE"
                .formatted(processor, machine.type(), machine.processor(), files.file()));
      }
      if (!machine.hasGlibc(needs.glibcMinor())) {
        throw new IOException(
            "the Java runtime in the package needs glibc 2.%d, which %s does not have. Choose a newer image in %s, or specify another package with --package FILE"
                .formatted(needs.glibcMinor(), machine.image(), files.file()));
      }
    }
    return machines.isEmpty()
        ? List.of("Your module must create machines with Linux on " + processor + ".")
        : List.of();
  }
}
