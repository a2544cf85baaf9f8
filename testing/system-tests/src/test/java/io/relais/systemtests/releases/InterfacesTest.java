package io.relais.systemtests.releases;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A program that was written against a release works with this build.
///
/// With `-Drelais.release=NAME -Drelais.checkout=DIRECTORY`, the test first records the build in
/// that checkout as a release.
@Tag("compatibility")
class InterfacesTest {
  static final Path RELEASES = Path.of("src/test/resources/releases");
  private static final String RECORDED = "interfaces.txt";

  /// The file that lists the features of a release that later builds deliberately no longer
  /// support, in the line format of [Interfaces]. A comment above the lines gives the reason.
  private static final String WITHDRAWN = "interfaces-withdrawn.txt";

  /// The file that lists behaviour that a release had but did not describe, so that the automatic
  /// recording of its [Interfaces] missed it. An example is a required query parameter that the
  /// OpenAPI document called optional.
  private static final String UNRECORDED = "interfaces-unrecorded.txt";

  @BeforeAll
  static void recordIfAsked(@TempDir Path directory) throws IOException {
    String checkout = System.getProperty("relais.checkout");
    if (checkout != null) {
      String name =
          requireNonNull(System.getProperty("relais.release"), "add -Drelais.release=NAME");
      Interfaces.of(Build.of(Path.of(checkout)), directory)
          .write(RELEASES.resolve(name).resolve(RECORDED));
      JavaApi.of(Build.classFolders(Path.of(checkout))).recordIn(RELEASES.resolve(name));
    }
  }

  @Test
  void everything_that_a_release_offered_is_still_there(@TempDir Path directory)
      throws IOException {
    List<Path> releases = releases();

    Interfaces current = Interfaces.of(Build.current(), directory);

    List<String> broken = new ArrayList<>();
    for (Path release : releases) {
      offeredBy(release)
          .brokenBy(current)
          .forEach(line -> broken.add("since " + release.getFileName() + ", " + line));
    }
    assertThat(releases).isNotEmpty();
    assertThat(broken)
        .withFailMessage(
            "Keep the old names working beside the new ones, and make additions optional:%n%s",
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

  static List<Path> releases() throws IOException {
    try (Stream<Path> all = Files.list(RELEASES)) {
      return all.filter(Files::isDirectory).sorted().toList();
    }
  }

  private static Interfaces offeredBy(Path release) throws IOException {
    List<String> facts = new ArrayList<>(Files.readAllLines(release.resolve(RECORDED)));
    facts.removeAll(withdrawnFrom(release));
    if (Files.exists(release.resolve(UNRECORDED))) {
      Files.readAllLines(release.resolve(UNRECORDED)).stream()
          .filter(line -> !line.startsWith("#"))
          .forEach(facts::add);
    }
    return Interfaces.of(facts);
  }

  static List<String> withdrawnFrom(Path release) throws IOException {
    Path file = release.resolve(WITHDRAWN);
    return Files.exists(file) ? Files.readAllLines(file) : List.of();
  }
}
