package io.relais.systemtests.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.testkit.Commands;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that the Maven wrapper verifies its download, even on a machine without `unzip`. The
/// upstream script fails on such a machine, so these tests fail if an update replaces our modified
/// script.
@Tag("repository")
class MavenWrapperTest {
  private static final String PROPERTIES = ".mvn/wrapper/maven-wrapper.properties";

  @TempDir private Path folder;
  private Path archive;

  @BeforeEach
  void prepare() throws IOException {
    archive = folder.resolve("maven-1-bin.zip");
    try (var zip = new ZipOutputStream(Files.newOutputStream(archive))) {
      zip.putNextEntry(new ZipEntry("maven-1/bin/mvn"));
      zip.write("#!/bin/sh\necho Maven runs\n".getBytes(StandardCharsets.UTF_8));
    }
    Files.copy(Commands.inRepository("mvnw"), folder.resolve("mvnw"));
    Commands.run(
        "sh",
        "-c",
        """
        cd "$0" && mkdir -p bin .mvn/wrapper
        for tool in basename cat chmod dirname mkdir mktemp mv rm sh sha256sum tr uname; do
          printf '#!/bin/sh\\nexec %s "$@"\\n' "$(command -v $tool)" >bin/$tool && chmod +x bin/$tool
        done
        """,
        folder.toString());
  }

  @Test
  void the_repository_pins_the_checksum_of_maven() {
    assertThat(Commands.inRepository(PROPERTIES))
        .content()
        .containsPattern("(?m)^distributionSha256Sum=\\p{XDigit}{64}$");
  }

  @Test
  void maven_is_verified_and_unpacked_without_unzip() throws Exception {
    byte[] checksum = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(archive));

    assertThat(runWrapper(HexFormat.of().formatHex(checksum))).contains("Maven runs");
  }

  @Test
  void a_download_with_another_checksum_does_not_run() {
    assertThatThrownBy(() -> runWrapper("0".repeat(64)))
        .hasMessageContaining("Failed to validate Maven distribution SHA-256");
  }

  private String runWrapper(String checksum) throws IOException {
    Files.writeString(
        folder.resolve(PROPERTIES),
        "distributionUrl=" + archive.toUri() + "\ndistributionSha256Sum=" + checksum + "\n");
    return Commands.run(
        "env",
        "-i",
        "PATH=" + folder.resolve("bin"),
        "HOME=" + folder,
        "JAVA_HOME=" + System.getProperty("java.home"),
        "sh",
        folder.resolve("mvnw").toString());
  }
}
