package io.relais.systemtests.windows;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.testkit.Commands;
import io.relais.testkit.Packages;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs `FirstDay.java` with the zip for Windows under Wine, and on Linux before and after that.
@Tag("release")
class WineTest {
  private static final String PASSED = "All steps have passed";

  @TempDir private Path folder;

  @Test
  void the_zip_follows_the_readme_and_exchanges_data_and_backups_with_linux() {
    // The zip needs the classes from Maven, because the runner of single tests compiles for Java
    // 25.
    sh(
        """
        cp '%s' .
        tar xf '%s'
        mv "$('%s' package --windows --fast --output .)" relais.zip
        mkdir -p 'Mes données/day one' back
        """
            .formatted(
                Commands.inRepository("testing/system-tests/src/test/laptop/FirstDay.java"),
                Packages.small(),
                Commands.inRepository("relais")));

    // Windows must unpack the zip, because it ignores the case of names.
    Wine.java(
        folder, "-m", "jdk.jartool/sun.tools.jar.Main", "-xf", "relais.zip", "-C", "Mes données");

    assertThat(onLinux("first")).contains(PASSED);
    move("first", "Mes données/day one");
    assertThat(
            Wine.java(
                folder,
                "FirstDay.java",
                "cmd",
                "Mes données\\relais\\relais.cmd",
                "Mes données\\day one"))
        .contains("data=other-data", PASSED);
    move("Mes données/day one", "back");
    assertThat(onLinux("back")).contains("data=other-data", PASSED);
  }

  /// Uses a network namespace, because the program needs the default ports.
  private String onLinux(String day) {
    return sh(
        "unshare --net sh -ec 'ip link set lo up; \"$JAVA_HOME/bin/java\" FirstDay.java sh relais/bin/relais %s'"
            .formatted(day));
  }

  private void move(String from, String to) {
    sh(
        "mv '%1$s/backup.zip' '%2$s/other.zip'; mv '%1$s/killed' '%2$s/other-data'"
            .formatted(from, to));
  }

  private String sh(String script) {
    return Commands.run(
        "env",
        "-C",
        folder.toString(),
        "LC_ALL=C.UTF-8",
        "JAVA_HOME=" + System.getProperty("java.home"),
        "sh",
        "-ec",
        script);
  }
}
