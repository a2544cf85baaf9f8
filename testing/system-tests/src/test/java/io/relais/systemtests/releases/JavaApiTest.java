package io.relais.systemtests.releases;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.plugins.PluginJar;
import io.relais.testkit.Commands;
import io.relais.testkit.RelaisProcess;
import java.io.File;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.MethodModel;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A Java program that was written against a release works with this build.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("compatibility")
class JavaApiTest {
  private static final String RELEASES = "io.relais.systemtests.releases.InterfacesTest#releases";

  private final JavaApi current;

  JavaApiTest() throws IOException {
    current = JavaApi.current();
  }

  @ParameterizedTest
  @MethodSource(RELEASES)
  void the_promised_api_of_a_release_is_unchanged_except_for_withdrawn_parts(Path release)
      throws IOException {
    List<String> withdrawn =
        InterfacesTest.withdrawnFrom(release).stream()
            .filter(line -> line.startsWith("java "))
            .toList();

    assertThat(JavaBreaks.between(release, current))
        .as("Keep the old members beside the new ones; see docs/internals/releases.md")
        .containsExactlyInAnyOrderElementsOf(withdrawn);
  }

  @Test
  void a_removed_method_and_a_new_abstract_one_are_breaks() throws IOException {
    var api = new JavaApi(new TreeMap<>(current.classes()));

    change(api, "io/relais/broker/Messages", droppingMethod("untap"));
    change(
        api,
        "io/relais/spi/Sink",
        ClassTransform.endHandler(
            type ->
                type.withMethod(
                    "must",
                    ConstantDescs.MTD_void,
                    ClassFile.ACC_PUBLIC | ClassFile.ACC_ABSTRACT,
                    _ -> {})));

    assertThat(JavaBreaks.between(InterfacesTest.RELEASES.resolve("b4ad7f43"), api))
        .contains(
            "java broker.Messages untap(String, Tap): METHOD_REMOVED",
            "java spi.Sink must(): METHOD_ADDED_TO_INTERFACE");
  }

  @Test
  void a_removed_frozen_member_is_a_break_and_an_unreachable_frozen_type_is_still_compared()
      throws IOException {
    var api = new JavaApi(new TreeMap<>(current.classes()));

    change(api, "io/relais/server/Relais", droppingMethod("broker"));
    change(api, "io/relais/broker/Messages", droppingMethod("untap"));
    api.classes().remove("io/relais/storage/Command$Renumber");

    Set<String> breaks = JavaBreaks.between(JavaApi.FROZEN_RELEASE, api);
    breaks.removeAll(InterfacesTest.withdrawnFrom(JavaApi.FROZEN_RELEASE));
    assertThat(breaks)
        .containsExactlyInAnyOrder(
            "java server.Relais broker(): METHOD_REMOVED",
            "java broker.Messages untap(String, Tap): METHOD_REMOVED",
            "java storage.Command$Renumber: CLASS_REMOVED");
  }

  /// Adds classes and methods to a copy of the current build, records that copy as a release, and
  /// compares the current build with it. The current build lacks the additions, so exactly those
  /// that the compatibility promise covers are reported as removed.
  @Test
  void additions_become_promised_api_only_in_the_published_packages(@TempDir Path release)
      throws IOException {
    var later = new JavaApi(new TreeMap<>(current.classes()));
    addClass(later, "io/relais/broker/Added");
    addMethod(later, "io/relais/broker/Messages", "io/relais/broker/Added");
    addMethod(later, "io/relais/server/Relais", "java/lang/String");
    addClass(later, "io/relais/spi/Added");
    addMethod(later, "io/relais/embedded/Relais", "java/lang/String");

    later.recordIn(release);

    assertThat(JavaBreaks.between(release, current))
        .containsExactlyInAnyOrder(
            "java spi.Added: CLASS_REMOVED", "java embedded.Relais added(): METHOD_REMOVED");
  }

  @Test
  void published_types_expose_only_published_and_frozen_types() throws IOException {
    assertThat(current.exposedInternalTypes(JavaApi.frozen()))
        .as("Move the type to a published package; see docs/internals/releases.md")
        .isEmpty();
  }

  @Test
  void a_published_member_that_exposes_an_internal_type_is_found() throws IOException {
    var api = new JavaApi(new TreeMap<>(current.classes()));
    addClass(api, "io/relais/broker/Added");

    addMethod(api, "io/relais/embedded/Relais", "io/relais/broker/Added");
    addMethod(api, "io/relais/embedded/RelaisBuilder", "io/relais/broker/Messages");
    addMethod(api, "io/relais/embedded/Subscription", "io/relais/spi/Message");

    assertThat(api.exposedInternalTypes(JavaApi.frozen()))
        .containsExactly("io/relais/embedded/Relais exposes io/relais/broker/Added");
  }

  @Test
  void the_manual_lists_the_frozen_types() throws IOException {
    Set<String> frozen = JavaApi.frozen().classes().keySet();
    Map<String, StringJoiner> packages = new TreeMap<>();
    for (String name : frozen) {
      if (!JavaApi.isPublished(name)) {
        int slash = name.lastIndexOf('/');
        packages
            .computeIfAbsent(name.substring(0, slash), _ -> new StringJoiner(", "))
            .add("`" + name.substring(slash + 1).replace('$', '.') + "`");
      }
    }
    List<String> rows = new ArrayList<>();
    packages.forEach(
        (name, types) -> rows.add("| `%s` | %s |".formatted(name.replace('/', '.'), types)));

    assertThat(frozen).hasSize(732);
    assertThat(Files.readAllLines(Commands.inRepository("docs/frozen-types.md")))
        .filteredOn(line -> line.startsWith("| `"))
        .containsExactlyElementsOf(rows);
  }

  private static ClassTransform droppingMethod(String name) {
    return ClassTransform.dropping(
        part -> part instanceof MethodModel method && method.methodName().equalsString(name));
  }

  private static void addClass(JavaApi api, String name) {
    api.classes()
        .put(
            name,
            ClassFile.of()
                .build(
                    ClassDesc.ofInternalName(name), type -> type.withFlags(ClassFile.ACC_PUBLIC)));
  }

  /// Adds the public method `added`. It is native, so that it needs no code.
  private static void addMethod(JavaApi api, String owner, String returnType) {
    change(
        api,
        owner,
        ClassTransform.endHandler(
            type ->
                type.withMethod(
                    "added",
                    MethodTypeDesc.of(ClassDesc.ofInternalName(returnType)),
                    ClassFile.ACC_PUBLIC | ClassFile.ACC_NATIVE,
                    _ -> {})));
  }

  private static void change(JavaApi api, String name, ClassTransform transform) {
    ClassFile files = ClassFile.of();
    api.classes()
        .put(
            name,
            files.transformClass(files.parse(requireNonNull(api.classes().get(name))), transform));
  }

  @ParameterizedTest
  @MethodSource(RELEASES)
  void a_program_written_for_a_release_still_compiles_and_prints_the_same_output(
      Path release, @TempDir Path folder) throws IOException {
    String classPath =
        String.join(
            File.pathSeparator,
            folder.toString(),
            Commands.inRepository("dist/embedded/" + Commands.buildFolder() + "/classes")
                .toString(),
            RelaisProcess.classPath());
    Path printed = folder.resolve("printed.txt");

    PluginJar.compile(release.resolve("Program.java"), classPath, folder);
    Commands.run(
        System.getProperty("java.home") + "/bin/java",
        "@../jvm.options",
        "-cp",
        classPath,
        "Program",
        printed.toString());

    assertThat(printed).hasSameTextualContentAs(release.resolve("printed.txt"));
  }
}
