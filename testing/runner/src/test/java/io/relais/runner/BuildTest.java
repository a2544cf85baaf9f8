package io.relais.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the incremental build, with a script in place of Maven. The tests of `m/app` depend on
/// `m/lib`, which has resources.
class BuildTest {
  private static final String MVNW =
      """
      #!/bin/sh
      [ ! -e broken ] || { echo 'the POM is broken'; exit 1; }
      echo "$*" | sed 's/.*-pl //' >>calls
      for out in m/lib/target/incremental m/app/target/incremental; do
        mkdir -p $out/classes && touch $out/compile.classpath $out/test.classpath
      done
      printf %s "$PWD/m/lib/target/incremental/classes" >m/app/target/incremental/test.classpath
      cp -R m/lib/src/main/resources/. m/lib/target/incremental/classes
      """;

  private final Path root;
  private final Path classes;

  BuildTest(@TempDir Path folder) throws IOException {
    root = folder.toRealPath();
    classes = root.resolve("m/lib/target/incremental/classes");
  }

  @BeforeEach
  void buildOnce() throws Exception {
    assertThat(write("mvnw", MVNW).toFile().setExecutable(true)).isTrue();
    write("m/lib/pom.xml", "");
    write("m/app/pom.xml", "");
    write("m/lib/src/main/resources/a.txt", "first");
    write("m/lib/src/main/resources/b.txt", "first");
    write("m/lib/src/main/java/A.java", "package p; class A {}");
    write("m/app/src/test/java/ATest.java", "package p; class ATest extends A {}");
    callsOfABuild();
  }

  @Test
  void an_edited_source_needs_no_maven() throws Exception {
    write("m/lib/src/main/java/A.java", "package p; class A { class Inner {} }");

    assertThat(callsOfABuild()).isEmpty();
    assertThat(classes.resolve("p/A$Inner.class")).exists();
  }

  @Test
  void resources_are_updated_and_deleted_with_their_sources() throws Exception {
    write("m/lib/src/main/resources/a.txt", "second");
    Files.delete(root.resolve("m/lib/src/main/resources/b.txt"));

    assertThat(callsOfABuild()).containsExactly("m/lib process-resources resources:testResources");
    assertThat(classes.resolve("a.txt")).hasContent("second");
    assertThat(classes.resolve("b.txt")).doesNotExist();
  }

  @Test
  void a_changed_pom_is_resolved_again_after_maven_fails() throws Exception {
    write("m/lib/pom.xml", "changed");
    Path broken = write("broken", "");
    assertThatThrownBy(this::callsOfABuild).hasMessage("the POM is broken");

    Files.delete(broken);

    assertThat(callsOfABuild()).startsWith("m/app -am test-compile");
  }

  @Test
  void a_module_that_was_cleaned_is_built_again() throws Exception {
    Files.move(root.resolve("m/lib/target"), root.resolve("gone"));

    callsOfABuild();

    assertThat(classes.resolve("a.txt")).exists();
    assertThat(classes.resolve("p/A.class")).exists();
  }

  private List<String> callsOfABuild() throws Exception {
    Path calls = write("calls", "");
    assertThat(Build.testsOf(root, root.resolve("m/app"))).endsWith(classes);
    return Files.readAllLines(calls);
  }

  private Path write(String name, String text) throws IOException {
    Path file = root.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, text);
  }
}
