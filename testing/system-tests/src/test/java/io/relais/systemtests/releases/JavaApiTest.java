package io.relais.systemtests.releases;

import static io.relais.systemtests.releases.InterfacesTest.BASELINE;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.MethodModel;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// A Java program that uses the public API of the last release works with this build.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("compatibility")
class JavaApiTest {
  private final JavaApi current;

  JavaApiTest() throws IOException {
    current = JavaApi.current();
  }

  @Test
  void the_public_api_of_the_last_release_is_unchanged_except_for_withdrawn_parts()
      throws IOException {
    List<String> withdrawn =
        InterfacesTest.withdrawn().stream().filter(line -> line.startsWith("java ")).toList();

    assertThat(JavaBreaks.between(BASELINE, current))
        .as("See docs/internals/releases.md")
        .containsExactlyInAnyOrderElementsOf(withdrawn);
  }

  @Test
  void a_removed_method_and_a_new_abstract_one_are_breaks() throws IOException {
    var api = new JavaApi(new TreeMap<>(current.classes()));

    change(api, "io/relais/embedded/Relais", droppingMethod("uri"));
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

    assertThat(JavaBreaks.between(BASELINE, api))
        .contains(
            "java embedded.Relais uri(): METHOD_REMOVED",
            "java spi.Sink must(): METHOD_ADDED_TO_INTERFACE");
  }

  /// Records a copy of the current build with some additions as the baseline. The current build
  /// lacks the additions, so exactly those in the public API are reported as removed.
  @Test
  void a_baseline_records_only_the_public_api(@TempDir Path baseline) throws IOException {
    var later = new JavaApi(new TreeMap<>(current.classes()));
    addClass(later, "io/relais/api/Added");
    addClass(later, "io/relais/spi/Added");
    addMethod(later, "io/relais/broker/Broker", "java/lang/String");
    addMethod(later, "io/relais/server/Relais", "java/lang/String");

    later.recordIn(baseline);

    assertThat(JavaBreaks.between(baseline, current))
        .containsExactlyInAnyOrder(
            "java spi.Added: CLASS_REMOVED", "java server.Relais added(): METHOD_REMOVED");
  }

  @Test
  void no_public_signature_exposes_another_relais_type() {
    assertThat(current.exposedInternalTypes())
        .as("Move the type to a published package; see docs/internals/releases.md")
        .isEmpty();
  }

  @Test
  void a_public_member_that_exposes_an_internal_type_is_found() {
    var api = new JavaApi(new TreeMap<>(current.classes()));

    addMethod(api, "io/relais/embedded/Relais", "io/relais/broker/Broker");
    addMethod(api, "io/relais/embedded/Subscription", "io/relais/spi/Message");

    assertThat(api.exposedInternalTypes())
        .containsExactly("io/relais/embedded/Relais exposes io/relais/broker/Broker");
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
}
