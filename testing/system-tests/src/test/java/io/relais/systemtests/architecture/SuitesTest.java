package io.relais.systemtests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.testkit.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Checks that every test of every module runs in exactly one suite, and that a CI workflow runs
/// every suite.
///
/// The check parses the formatted source code of the tests, because this module does not depend on
/// the test classes of other modules.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("repository")
class SuitesTest {
  private static final String SYSTEM_TESTS = "testing/system-tests/";

  /// The name of the suite for the slow tests of all modules except `system-tests`.
  private static final String MODULES = "modules";

  /// The only tag that a method may have if its class is tagged too. It overrides the tag of the
  /// class.
  private static final String RELEASE = "release";

  /// Classes with test methods that no suite runs directly. The fuzz tests inherit from
  /// `FuzzTarget`, and `record-release` runs `SampleWriter`.
  private static final Set<String> NOT_IN_A_SUITE = Set.of("FuzzTarget.java", "SampleWriter.java");

  private static final Pattern TEST =
      Pattern.compile("(?m)^ *@(\\w*Test|Test(Factory|Template)|EachVersion|SinceVersion311)\\b");
  private static final Pattern ANY_TAG = Pattern.compile("(?m)^ *@([\\w.]+\\.)?Tags?\\(.*");
  private static final Pattern TAG = Pattern.compile("(?m)^(?:  )?@Tag\\(\"([^\"]*)\"\\)$");
  private static final Pattern CLASS_TAG = Pattern.compile("(?m)^@Tag\\(.*");
  private static final Pattern METHOD_TAG_NOT_RELEASE =
      Pattern.compile("(?m)^  @Tag\\((?!\"" + RELEASE + "\")");

  /// Matches two `@Tag` annotations on the same declaration, that is, with no method body or class
  /// body between them.
  private static final Pattern TAGGED_TWICE =
      Pattern.compile("(?m)^  @Tag\\(.*\\n(?:.*[^{\\n]\\n)*  @Tag\\(");

  /// The programs that each slow suite needs, by suite name.
  private final Map<String, List<String>> suites = new TreeMap<>();

  /// The contents of each test source file, by its path in the repository.
  private final Map<String, String> sources = new TreeMap<>();

  SuitesTest() throws IOException {
    for (String line : read("testing/suites.txt").lines().toList()) {
      if (!line.startsWith("#")) {
        String[] columns = line.split(" *\\| *", -1);
        suites.put(columns[0], matches("(\\S+)", columns[2]));
      }
    }
    Path root = Commands.inRepository("");
    for (String module : matches("<module>(.*)</module>", read("pom.xml"))) {
      Path folder = root.resolve(module + "/src/test/java");
      try (Stream<Path> files = Files.exists(folder) ? Files.walk(folder) : Stream.empty()) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          sources.put(root.relativize(file).toString(), Files.readString(file));
        }
      }
    }
  }

  @Test
  void every_test_belongs_to_exactly_one_suite() {
    List<String> problems = new ArrayList<>();

    sources.forEach(
        (file, text) ->
            problems(file, text).forEach(problem -> problems.add(file + ": " + problem)));

    assertThat(sources)
        .containsKey("core/broker/src/test/java/io/relais/broker/outbound/WindowTest.java");
    assertThat(problems).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          testing/system-tests/ATest.java | @Tag("slow");class A {                    | no suite
          testing/system-tests/ATest.java | @Tag("modules");class A {                 | no suite
          core/broker/ATest.java          | @Tag("browser");class A {                 | no suite
          testing/system-tests/ATest.java | @Tag("faults");@Tag("browser");class A {  | two suites
          testing/system-tests/ATest.java | @Tag("faults");class A {;  @Tag("browser") | two suites
          testing/system-tests/ATest.java | class A {;  @Tag("faults");  @Test;  @Tag("browser") | two suites
          testing/system-tests/ATest.java | @Tags({@Tag("faults")});class A {         | on its own line
          testing/system-tests/Tests.java | class A {;  @Test;  void a() {            | Test.java
          """)
  void a_test_in_no_suite_or_in_two_is_found(String file, String lines, String problem) {
    assertThat(problems(file, lines.replace(';', '\n')))
        .singleElement()
        .asString()
        .contains(problem);
  }

  @Test
  void the_release_tag_of_a_method_overrides_the_tag_of_its_class() throws IOException {
    String source = "@Tag(\"install\")\nclass A {\n  @Tag(\"release\")";

    assertThat(problems(SYSTEM_TESTS + "ATest.java", source)).isEmpty();
    assertThat(read(SYSTEM_TESTS + "pom.xml"))
        .containsOnlyOnce("<excludedGroups>release</excludedGroups>")
        .containsPattern("<groups>release</groups>\\s*<excludedGroups combine.self=\"override\"/>");
  }

  private List<String> problems(String file, String text) {
    List<String> problems = new ArrayList<>();
    List<String> tags = tags(text);
    if (!file.endsWith("Test.java")
        && !NOT_IN_A_SUITE.contains(Path.of(file).getFileName().toString())
        && (TEST.matcher(text).find() || !tags.isEmpty())) {
      problems.add("Maven runs only classes whose file name ends in Test.java");
    }
    if (ANY_TAG.matcher(text).results().count() != tags.size()) {
      problems.add("write @Tag(\"SUITE\") on its own line, on the class or on one of its members");
    }
    long classTags = CLASS_TAG.matcher(text).results().count();
    if (classTags > 1
        || (classTags == 1 && METHOD_TAG_NOT_RELEASE.matcher(text).find())
        || TAGGED_TWICE.matcher(text).find()) {
      problems.add("a test is in two suites");
    }
    for (String tag : tags) {
      boolean isRunHere =
          tag.equals(RELEASE) || tag.equals(MODULES) != file.startsWith(SYSTEM_TESTS);
      if (!suites.containsKey(tag) || !isRunHere) {
        problems.add("no suite runs the tag " + tag + " in this module; see testing/suites.txt");
      }
    }
    return problems;
  }

  @Test
  void every_suite_has_tests() {
    assertThat(sources.values().stream().flatMap(text -> tags(text).stream()))
        .containsAll(suites.keySet());
  }

  @Test
  void every_suite_has_a_maven_profile_that_runs_its_tag_with_a_timeout() throws IOException {
    String profile =
        "(?s)<profile>(?:(?!<profile>).)*?<id>(\\w+)</id>\\s*<build>\\s*<plugins>\\s*<plugin>\\s*"
            + "<artifactId>maven-failsafe-plugin.*?<id>\\1</id>.*?<goal>verify</goal>.*?"
            + "<groups>\\1</groups>\\s*(?:<excludedGroups[^\n]*\\s*)?"
            + "<forkedProcessTimeoutInSeconds>.*?failsafe-reports/\\1<";
    List<String> systemSuites =
        suites.keySet().stream().filter(name -> !name.equals(MODULES)).toList();

    assertThat(matches(profile, read("pom.xml"))).containsExactly(MODULES, RELEASE);
    assertThat(matches(profile, read(SYSTEM_TESTS + "pom.xml")))
        .containsExactlyInAnyOrderElementsOf(systemSuites);
  }

  @Test
  void the_workflow_has_a_job_for_every_suite() throws IOException {
    String workflow = read(".github/workflows/test.yml");

    assertThat(matches("suite: \\[(.*)]", workflow).getFirst().split(", "))
        .containsExactlyInAnyOrderElementsOf(suites.keySet());
    assertThat(workflow).contains("run: ./relais test\n");
  }

  @Test
  void the_suites_need_exactly_the_programs_that_can_be_installed() throws IOException {
    List<String> installable =
        new ArrayList<>(matches("(?m)^([^# ]+) ", read(SYSTEM_TESTS + "packages.txt")));
    for (String names :
        matches("(?m)^    ([a-z][\\w. |-]*)\\)", read(SYSTEM_TESTS + "install-programs"))) {
      installable.addAll(List.of(names.split(" \\| ")));
    }

    assertThat(suites.values().stream().flatMap(List::stream).distinct())
        .containsExactlyInAnyOrderElementsOf(installable);
  }

  private static List<String> tags(String source) {
    return TAG.matcher(source).results().map(match -> match.group(1)).toList();
  }

  private static List<String> matches(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
  }

  private static String read(String file) throws IOException {
    return Files.readString(Commands.inRepository(file));
  }
}
