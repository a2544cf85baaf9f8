package io.relais.systemtests.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.GeneralCodingRules.ACCESS_STANDARD_STREAMS;
import static com.tngtech.archunit.library.GeneralCodingRules.USE_JAVA_UTIL_LOGGING;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import io.relais.broker.rewrite.Regexes;
import io.relais.broker.tenant.MessageCopier;
import io.relais.node.FeatureFactory;
import io.relais.rest.Call;
import io.relais.spi.Plugin;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks the conventions in CONTRIBUTING.md that apply to every class.
@Tag("repository")
class ConventionsTest {
  /// The classes that scripts start, or that libraries load as services.
  private static final List<String> ENTRY_POINTS =
      List.of(
          "io.relais.server.Relais",
          "io.relais.cli.Main",
          "io.relais.cli.ShellFiles",
          "io.relais.cli.Training",
          "io.relais.cli.WindowsMain",
          "io.relais.node.NodeToolkit",
          "io.relais.plugins.raft.NoMetrics",
          "io.relais.server.log.StderrLog");

  private static final String RE2_COMPILERS = ".*\\.(compile\\(.*|matches\\(.*,.*)";

  private static final Pattern CLASS_NAME = Pattern.compile("io/relais/[\\w/$]+");

  @Test
  void type_names_contain_no_meaningless_words() {
    var rule =
        classes()
            .should()
            .haveNameNotMatching(
                "(?:.*[.$])?(?:Abstract|Base)[A-Z][^.$]*"
                    + "|.*(?:Manager|Helper|Utils?|Impl|Base|Info|Data|Processor)");

    rule.check(Product.CLASSES);
  }

  @Test
  void re2_expressions_are_compiled_only_after_the_check_for_a_hang() {
    var rule =
        noClasses()
            .that()
            .doNotBelongToAnyOf(Regexes.class)
            .should()
            .accessTargetWhere(
                describe(
                    "a method of RE2/J that compiles",
                    access ->
                        access.getTargetOwner().getName().equals("com.google.re2j.Pattern")
                            && access.getTarget().getFullName().matches(RE2_COMPILERS)));

    rule.check(Product.CLASSES);
  }

  @Test
  void all_packages_are_null_marked() {
    List<String> unmarked = new ArrayList<>();

    for (JavaPackage found : packages()) {
      if (!found.getClasses().isEmpty() && !found.isAnnotatedWith(NullMarked.class)) {
        unmarked.add(found.getName());
      }
    }

    assertThat(unmarked).as("packages without @NullMarked in their package-info").isEmpty();
  }

  private static Set<JavaPackage> packages() {
    return Product.CLASSES.getPackage("io.relais").getSubpackagesInTree();
  }

  @Test
  void no_class_extends_a_class_of_another_file() {
    var rule =
        classes()
            .should(
                new ArchCondition<JavaClass>("extend no class of ours from another file") {
                  @Override
                  public void check(JavaClass type, ConditionEvents events) {
                    type.getRawSuperclass()
                        .filter(superclass -> superclass.getPackageName().startsWith("io.relais"))
                        .filter(superclass -> !superclass.isAssignableTo(Exception.class))
                        .filter(superclass -> !outermost(superclass).equals(outermost(type)))
                        .ifPresent(
                            superclass ->
                                events.add(
                                    SimpleConditionEvent.violated(
                                        type,
                                        type.getName() + " extends " + superclass.getName())));
                  }
                });

    rule.because("behaviour is composed; a closed set is a sealed type within one file")
        .check(Product.CLASSES);
  }

  private static JavaClass outermost(JavaClass type) {
    return type.getEnclosingClass().map(ConventionsTest::outermost).orElse(type);
  }

  @Test
  void no_class_is_used_only_by_tests() throws IOException {
    Set<JavaClass> used = new HashSet<>();
    Deque<JavaClass> open = new ArrayDeque<>();
    ENTRY_POINTS.forEach(name -> open.add(Product.CLASSES.get(name)));
    for (Class<?> service : List.of(Plugin.class, FeatureFactory.class, MessageCopier.class)) {
      ServiceLoader.load(service)
          .forEach(provider -> open.add(Product.CLASSES.get(provider.getClass())));
    }
    while (!open.isEmpty()) {
      JavaClass type = open.pop();
      if (type.getName().startsWith("io.relais.") && used.add(type)) {
        open.addAll(mentionedBy(type));
      }
    }

    assertThat(Product.CLASSES)
        .filteredOn(type -> type.isTopLevelClass() && !used.contains(type))
        .extracting(JavaClass::getName)
        .filteredOn(name -> !name.endsWith(".package-info"))
        .as("classes that no entry point of the program reaches")
        .isEmpty();
  }

  /// Returns the product classes that `type` refers to. Reads the class file, because ArchUnit does
  /// not see constants that the compiler has inlined.
  private static List<JavaClass> mentionedBy(JavaClass type) throws IOException {
    String file = "/" + type.getName().replace('.', '/') + ".class";
    try (InputStream in = ConventionsTest.class.getResourceAsStream(file)) {
      return CLASS_NAME
          .matcher(new String(in.readAllBytes(), StandardCharsets.ISO_8859_1))
          .results()
          .map(name -> name.group().replace('/', '.'))
          .filter(Product.CLASSES::contain)
          .map(Product.CLASSES::get)
          .toList();
    }
  }

  @Test
  void rest_handlers_declare_their_result_types() {
    assertThat(Product.CLASSES.stream().flatMap(type -> type.getMethods().stream()))
        .filteredOn(method -> method.getRawReturnType().isEquivalentTo(Object.class))
        .filteredOn(method -> method.getReturnType() instanceof JavaClass) // not a type variable
        .filteredOn(method -> !method.getModifiers().contains(JavaModifier.ABSTRACT))
        .filteredOn(
            method -> method.getRawParameterTypes().contains(Product.CLASSES.get(Call.class)))
        .extracting(method -> method.getOwner().getSimpleName() + "." + method.getName())
        .as("methods that take a Call and return Object; these relay any handler's result")
        .containsOnly(
            "CallForwarder.handle",
            "CallForwarder.route",
            "CallForwarder.handleOn",
            "Versions.handle");
  }

  @Test
  void logs_go_through_slf4j() {
    noClasses()
        .that()
        .doNotHaveSimpleName("StderrLog") // StderrLog uses java.util.logging to silence libraries
        .should(USE_JAVA_UTIL_LOGGING)
        .check(Product.CLASSES);
  }

  @Test
  void only_the_cli_uses_the_standard_streams() {
    var rule =
        noClasses()
            .that()
            .resideOutsideOfPackage("io.relais.cli..")
            .should(ACCESS_STANDARD_STREAMS);

    rule.check(Product.CLASSES);
  }

  @Test
  void only_the_cli_and_the_servers_facade_exit_the_process() {
    var rule =
        noClasses()
            .that()
            .resideOutsideOfPackage("io.relais.cli..")
            .and()
            .doNotHaveFullyQualifiedName("io.relais.server.Relais")
            .should()
            .callMethod(System.class, "exit", int.class)
            .orShould()
            .callMethod(Runtime.class, "halt", int.class);

    rule.check(Product.CLASSES);
  }
}
