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
import java.lang.constant.ConstantDescs;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A Java program that was written against a release works with this build.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class JavaApiTest {
  private static final String RELEASES = "io.relais.systemtests.releases.InterfacesTest#releases";

  private final JavaApi today;

  JavaApiTest() throws IOException {
    today = JavaApi.today();
  }

  @ParameterizedTest
  @MethodSource(RELEASES)
  void nothing_that_a_release_promised_has_changed_but_what_is_withdrawn(Path release)
      throws IOException {
    List<String> withdrawn =
        InterfacesTest.withdrawnFrom(release).stream()
            .filter(line -> line.startsWith("java "))
            .toList();

    assertThat(JavaBreaks.between(release, today))
        .as("Keep the old members beside the new ones; see Releases in CONTRIBUTING.md")
        .containsExactlyInAnyOrderElementsOf(withdrawn);
  }

  @Test
  void a_removed_method_and_a_new_abstract_one_are_breaks() throws IOException {
    var api = new JavaApi(new TreeMap<>(today.classes()));

    change(
        api,
        "io/relais/broker/Messages",
        ClassTransform.dropping(
            part ->
                part instanceof MethodModel method && method.methodName().equalsString("untap")));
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

  private static void change(JavaApi api, String name, ClassTransform how) {
    ClassFile files = ClassFile.of();
    api.classes()
        .put(name, files.transformClass(files.parse(requireNonNull(api.classes().get(name))), how));
  }

  @ParameterizedTest
  @MethodSource(RELEASES)
  void a_program_of_a_release_compiles_and_prints_what_it_printed_then(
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
