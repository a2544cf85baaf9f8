package io.relais.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests two modules, where `app` depends on `lib`. Each [#build] must produce the same classes as
/// a clean build.
class SourceSetTest {
  @TempDir private Path root;

  @Test
  void changing_method_bodies_or_private_members_recompiles_only_that_file() throws Exception {
    write("lib/A", "class A { int size() { return 1; } }");
    write("app/B", "class B { int size = new A().size(); }");
    build();

    write(
        "lib/A",
        "class A { private Runnable r = () -> new Object() {}; int size() { return 2; } }");

    assertThat(build()).containsExactly("A");
    assertThat(build()).isEmpty();
  }

  @Test
  void a_changed_constant_recompiles_the_files_that_depend_on_it_transitively() throws Exception {
    write("lib/A", "class A { static final int X = 1; }");
    write("lib/B", "class B { static final int Y = A.X + 1; }");
    write("app/C", "class C { int z = B.Y; }");
    write("app/Other", "class Other {}");
    build();

    write("lib/A", "class A { static final int X = 2; }");

    assertThat(build()).containsExactly("A", "B", "C");
  }

  @Test
  void a_new_overload_recompiles_a_caller_that_never_names_its_class() throws Exception {
    write("lib/A", "class A { void take(long n) {} }");
    write("lib/B", "class B extends A {}");
    write("lib/C", "class C { static java.util.List<B> all; }");
    write("app/D", "class D { { C.all.forEach(b -> b.take(1)); } }");
    build();

    write("lib/A", "class A { void take(long n) {} void take(int n) {} }");

    assertThat(build()).contains("D");
  }

  @Test
  void a_module_that_was_left_out_of_a_build_catches_up() throws Exception {
    write("lib/A", "class A { static final int X = 1; }");
    write("app/B", "class B { int y = A.X; }");
    build();
    write("lib/A", "class A { static final int X = 2; }");

    new SourceSet(root.resolve("lib"), root.resolve("out/lib"), List.of(), List.of()).update();

    assertThat(build()).containsExactly("B");
  }

  @Test
  void a_new_class_that_shadows_a_jdk_class_recompiles_its_users() throws Exception {
    write("app/A", "class A { Object made = new Thread(); }");
    build();

    write("app/Thread", "class Thread {}");

    assertThat(build()).containsExactly("A", "Thread");
  }

  @Test
  void a_new_case_breaks_an_exhaustive_switch() throws Exception {
    write("lib/A", "sealed interface A { record X() implements A {} }");
    write("app/B", "class B { void on(A a) { switch (a) { case A.X x -> {} } } }");
    build();

    write("lib/A", "sealed interface A { record X() implements A {} record Y() implements A {} }");

    assertThatThrownBy(() -> buildInto(root.resolve("out"))).hasMessageContaining("B.java:1");
  }

  @Test
  void a_private_field_that_hides_an_inherited_one_breaks_its_users() throws Exception {
    write("lib/A", "class A { static final int X = 1; }");
    write("lib/B", "class B extends A {}");
    write("app/C", "class C { int x = B.X; }");
    build();

    write("lib/B", "class B extends A { private static final int X = 2; }");

    assertThatThrownBy(() -> buildInto(root.resolve("out"))).hasMessageContaining("C.java:1");
  }

  @Test
  void a_deleted_source_breaks_its_users_and_leaves_no_classes() throws Exception {
    Path gone = write("lib/A", "class A { class Inner {} } class Second {}");
    write("app/B", "class B { Second second; }");
    build();

    Files.delete(gone);

    assertThatThrownBy(() -> buildInto(root.resolve("out"))).hasMessageContaining("B.java:1");
    assertThat(classes(root.resolve("out/lib"))).isEmpty();
  }

  @Test
  void an_old_class_file_that_names_a_moved_type_causes_no_error() throws Exception {
    write("lib/A", "class A {}");
    write("lib/B", "class B extends A { static class Part {} }");
    write("lib/C", "class C { static B.Part part; }");
    build();

    write("lib/A", "class A { static class Part {} }");
    write("lib/B", "class B extends A { Part own = C.part; }");

    assertThat(build()).containsExactly("A", "B", "C");
  }

  @Test
  void reverting_an_edit_after_a_failed_build_leaves_no_stale_classes() throws Exception {
    write("lib/A", "class A { int n = 1; }");
    write("lib/B", "class B {}");
    write("app/C", "class C extends B {}");
    build();
    write("lib/A", "class A { int n = 2; }");
    write("lib/B", "class B { int n = missing; }");
    assertThatThrownBy(this::build).isInstanceOf(BuildException.class);

    write("lib/A", "class A { int n = 1; }");
    write("lib/B", "class B {}");

    assertThat(build()).containsExactly("A", "B");
  }

  @Test
  void the_build_terminates_when_constants_depend_on_each_other() throws Exception {
    write("lib/A", "class A { static final int X = 1; }");
    write("lib/B", "class B { static final int Y = A.X + 1; }");
    build();

    write("lib/A", "class A { static final int X = B.Y + 1; }");

    assertThat(build()).containsExactly("A", "B");
  }

  @Test
  void a_deleted_class_file_is_rebuilt() throws Exception {
    write("lib/A", "class A { class Inner {} }");
    build();

    Files.delete(root.resolve("out/lib/p/A$Inner.class"));

    assertThat(build()).containsExactly("A");
  }

  /// Writes a source file. All files get the same modification time, so only their text can reveal
  /// a change.
  private Path write(String name, String text) throws IOException {
    Path file = root.resolve(name + ".java");
    Files.createDirectories(file.getParent());
    return Files.setLastModifiedTime(
        Files.writeString(file, "package p; " + text), FileTime.fromMillis(0));
  }

  /// @return the names of the files that were compiled
  private List<String> build() throws IOException, BuildException {
    List<Path> compiled = buildInto(root.resolve("out"));
    Path clean = Files.createTempDirectory(root, "clean");
    buildInto(clean);
    assertThat(classes(root.resolve("out"))).isEqualTo(classes(clean));
    return compiled.stream()
        .map(file -> file.getFileName().toString().replace(".java", ""))
        .toList();
  }

  private List<Path> buildInto(Path output) throws IOException, BuildException {
    var lib = new SourceSet(root.resolve("lib"), output.resolve("lib"), List.of(), List.of());
    List<Path> compiled = new ArrayList<>(lib.update());
    compiled.addAll(
        new SourceSet(
                root.resolve("app"),
                output.resolve("app"),
                List.of(output.resolve("lib")),
                lib.files())
            .update());
    return compiled;
  }

  private static Map<Path, String> classes(Path output) throws IOException {
    Map<Path, String> classes = new TreeMap<>();
    for (Path file : SourceSet.find(output, name -> name.endsWith(".class"))) {
      classes.put(output.relativize(file), HexFormat.of().formatHex(Files.readAllBytes(file)));
    }
    return classes;
  }
}
