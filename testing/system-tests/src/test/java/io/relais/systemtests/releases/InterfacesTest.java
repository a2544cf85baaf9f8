package io.relais.systemtests.releases;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A program that uses the interfaces of the last release works with this build.
///
/// With `-Drelais.checkout=DIRECTORY`, the test first records the build in that checkout as the
/// baseline.
@Tag("compatibility")
class InterfacesTest {
  static final Path BASELINE = Path.of("src/test/resources/baseline");
  private static final Path RECORDED = BASELINE.resolve("interfaces.txt");

  /// The lines of the baseline that this build deliberately no longer supports. A comment above the
  /// lines gives the reason.
  private static final Path WITHDRAWN = BASELINE.resolve("interfaces-withdrawn.txt");

  @BeforeAll
  static void recordIfAsked(@TempDir Path directory) throws IOException {
    String checkout = System.getProperty("relais.checkout");
    if (checkout != null) {
      Interfaces.of(Build.of(Path.of(checkout)), directory).write(RECORDED);
      JavaApi.of(JavaApi.classFolders(Path.of(checkout), "target/unchecked")).recordIn(BASELINE);
      Files.writeString(WITHDRAWN, "");
    }
  }

  @Test
  void everything_that_the_last_release_offered_is_still_there(@TempDir Path directory)
      throws IOException {
    List<String> offered = new ArrayList<>(Files.readAllLines(RECORDED));
    offered.removeAll(withdrawn());

    List<String> broken =
        Interfaces.of(offered).brokenBy(Interfaces.of(Build.current(), directory));

    assertThat(offered).isNotEmpty();
    assertThat(broken)
        .withFailMessage(
            "Keep the documented names working, and make additions optional:%n%s",
            String.join("\n", broken))
        .isEmpty();
  }

  @Test
  void a_removed_line_breaks_a_release_and_a_new_one_does_not() {
    var release = Interfaces.of(List.of("key old", "key same"));

    List<String> broken = release.brokenBy(Interfaces.of(List.of("key new", "key same")));

    assertThat(broken).containsExactly("gone: key old");
  }

  @Test
  void a_new_requirement_breaks_a_release_only_if_the_release_had_the_subject() {
    var release = Interfaces.of(List.of("key a", "key a requires x"));

    List<String> broken =
        release.brokenBy(
            Interfaces.of(List.of("key a", "key a requires y", "key b", "key b requires z")));

    assertThat(broken).containsExactly("new: key a requires y");
  }

  static List<String> withdrawn() throws IOException {
    return Files.readAllLines(WITHDRAWN);
  }
}
