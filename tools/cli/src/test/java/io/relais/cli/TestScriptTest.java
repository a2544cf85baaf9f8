package io.relais.cli;

import static io.relais.cli.FakeCheckout.inTheFuture;
import static io.relais.cli.FakeCheckout.script;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests what `./relais test` installs, passes to Maven and reports.
class TestScriptTest {
  private static final String UNCHECKED = "-Dunchecked -Dbuild.folder=target/tests";

  /// A fake `apt-get` that installs a command with the same name as the package. The package
  /// `couple` also installs the command `follower`. Any list of packages that contains `refused` is
  /// rejected.
  private static final String APT =
      """
      #!/bin/sh
      echo "$*" >> apt
      case "$*" in
        update) exit 100 ;;
        *refused*) echo "E: refused conflicts with what is there"; exit 100 ;;
        *couple*) touch "$PLACE/follower"; chmod +x "$PLACE/follower" ;;
      esac
      for package in "$@"; do :; done
      touch "$PLACE/$package"
      chmod +x "$PLACE/$package"
      """;

  @TempDir Path folder;
  private FakeCheckout checkout;
  private Path repository;

  @BeforeEach
  void copyTheScripts() throws IOException {
    checkout = new FakeCheckout(folder);
    repository = checkout.repository;
    packages();
  }

  @Test
  void relais_test_runs_maven_and_returns_its_exit_code() throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");
    Files.writeString(repository.resolve("result"), "5");

    Ran result = checkout.launch(repository, "./relais", "test", "-Dtest=ATest");

    assertThat(result.code()).isEqualTo(5);
    assertThat(result.out()).contains("FAILED (exit code 5)");
    assertThat(Files.readString(repository.resolve("built")))
        .isEqualTo("built -B -T 3 verify " + UNCHECKED + " -Dtest=ATest\n");
  }

  @Test
  void quick_is_the_default_suite_and_takes_new_seeds() throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");

    Ran result =
        checkout.launch(repository, "./relais", "test", "--quick", "-Da=b c", "--new-seed");

    String seed = result.err().replaceAll("(?s).*--seed (\\d+).*", "$1");
    assertThat(Files.readString(repository.resolve("built")))
        .endsWith(" verify " + UNCHECKED + " -Da=b c -Drelais.seed=" + seed + "\n");
  }

  @Test
  void the_default_suite_installs_nothing() throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");
    packages("one command -v one");
    apt("0");

    Ran result = checkout.launch(repository, "./relais", "test");

    assertThat(result.code()).as(result.err()).isZero();
    assertThat(repository.resolve("apt")).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --suite browser                  | false | -Pbrowser,without-default
          --suite=browser,servers          | false | -Pservers,browser,without-default
          --suite browser --suite default  | false | -Pbrowser
          --suite lint                     | true  | -Plint,without-default
          --all                            | true  | -Pservers,browser,lint,release,documented
          --skip default --all             | true  | -Pservers,browser,lint,release,without-default,documented
          --all --skip lint,servers        | false | -Pbrowser,release,documented
          """)
  void suites_are_maven_profiles_and_only_lint_runs_the_checkers(
      String arguments, boolean isChecked, String profiles)
      throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");

    Ran result = checkout.launch(repository, ("./relais test " + arguments).split(" "));

    assertThat(result.code()).as(result.err()).isZero();
    assertThat(repository.resolve("built"))
        .hasContent("built -B -T 3 verify " + (isChecked ? "" : UNCHECKED + " ") + profiles);
  }

  @Test
  void a_newer_jdk_skips_the_checkers_and_says_so_but_not_in_ci()
      throws IOException, InterruptedException {
    checkout.jdk("newer", "26");

    Ran local = checkout.launch(repository, "./relais", "test", "--all");
    Ran ci = checkout.launch(repository, "env", "CI=true", "./relais", "test", "--all");

    assertThat(local.code()).isZero();
    assertThat(local.err()).contains("Error Prone", "need JDK 25");
    assertThat(ci.code()).isEqualTo(1);
  }

  @Test
  void a_suite_installs_only_what_it_needs() throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");
    packages("one command -v one");
    apt("0");
    script(Path.of(checkout.pathWithoutJava(), "micromamba"), "#!/bin/sh\necho \"$*\" >> conda\n");

    Ran result = checkout.launch(repository, "./relais", "test", "--suite", "browser");

    assertThat(result.code()).as(result.err()).isZero();
    assertThat(repository.resolve("apt")).doesNotExist();
    assertThat(repository.resolve("conda"))
        .content()
        .hasLineCount(1)
        .endsWith(" conda-forge ntfy\n");
  }

  @Test
  void ci_runs_the_default_suite_once_before_it_installs_anything_and_skips_the_release_suite()
      throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");
    packages("one command -v one");
    apt("0");
    Files.createSymbolicLink(repository.resolve("apt"), Path.of("built"));
    Files.copy(
        Path.of("../../.ci/run"),
        Files.createDirectories(repository.resolve(".ci")).resolve("run"));

    Ran result = checkout.launch(repository, "sh", ".ci/run");

    assertThat(result.code()).as(result.err()).isZero();
    assertThat(Files.readAllLines(repository.resolve("built")))
        .satisfiesExactly(
            line -> assertThat(line).endsWith(UNCHECKED),
            line -> assertThat(line).isEqualTo("update"),
            line -> assertThat(line).startsWith("install "),
            line -> assertThat(line).endsWith(" verify -Pservers,browser,lint,without-default"));
  }

  @Test
  void a_run_shows_progress_and_errors_and_keeps_the_rest_in_a_log()
      throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");
    Files.writeString(
        repository.resolve("maven-output"),
        """
        100 [INFO] Building relais-broker 1.1.0      [9/47]
        200 [WARNING] a plugin complains
        at length
        21000 [INFO] Tests run: 16, Failures: 1, Errors: 3, Skipped: 2, Time elapsed: 1 s -- in ATest
        62000 [INFO] --- failsafe:3.6.1:integration-test (browser) @ relais-system-tests ---
        63000 [ERROR] BTest.it_works
        expected: 1 [but was 2]
        64000 [INFO] Results:
        65000 [ERROR] Failed to execute goal -> [Help 1]
        65000 [ERROR] Re-run Maven using the -X switch
        """);

    Ran result = checkout.launch(repository, "./relais", "test");

    assertThat(result.out().lines())
        .containsSequence(
            "0:21  module 9/47, 10 tests passed",
            "1:02  system tests of the browser suite, 10 tests passed",
            "[ERROR] BTest.it_works",
            "expected: 1 [but was 2]",
            "[ERROR] Failed to execute goal ");
    assertThat(result.out()).doesNotContain("complains", "at length", "Results", "Re-run");
    assertThat(repository.resolve("target/test.log")).content().contains("at length", "Re-run");
  }

  @Test
  void a_run_ends_with_a_summary_of_the_suites_that_ran_and_did_not_run()
      throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");
    Files.writeString(
        repository.resolve("maven-output"),
        """
        1000 [INFO] --- surefire:3.6.1:test (default-test) @ relais-cli ---
        6000 [INFO] --- jar:3.5.0:jar (default-jar) @ relais-cli ---
        10000 [INFO] --- failsafe:3.6.1:integration-test (browser) @ relais-system-tests ---
        20000 [INFO] --- jar:3.5.0:jar (default-jar) @ relais-benchmarks ---
        135000 [INFO] BUILD FAILURE
        """);
    inTheFuture(report("tests/surefire-reports", "tests=\"7\""));
    inTheFuture(
        report("tests/failsafe-reports/browser", "tests=\"5\" failures=\"1\" errors=\"1\""));
    Path earlierRun = report("failsafe-reports/servers", "tests=\"100\"");
    Files.setLastModifiedTime(earlierRun, FileTime.fromMillis(0));

    Ran result = checkout.launch(repository, "./relais", "test", "--suite", "default,browser");

    assertThat(result.code()).isEqualTo(1);
    assertThat(result.out())
        .endsWith(
            """
            Suite default           7 tests in 0:05
            Suite browser           5 tests in 2:05
            Suites not run: servers, lint, release. Use --suite NAME or --all to run them.
            FAILED (exit code 1) after 2:15. Maven's output is in target/test.log.
            Relais: 10 passed, 2 failed, 0 skipped
            """);
  }

  @Test
  void a_failed_run_ends_with_a_command_for_each_failed_test()
      throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");
    String failures =
        """
        <testsuite name="a.ATest" tests="3" failures="1" errors="1">
          <testcase name="passes" classname="a.ATest"/>
          <testcase name="it_works(int)[1]" classname="a.ATest">
            <failure message="expected 1"/>
          <testcase name="it_works(int)[2]" classname="a.ATest">
            <error message="no file"/>
        """;
    inTheFuture(Files.writeString(report("surefire-reports", ""), failures));

    Ran result = checkout.launch(repository, "./relais", "test");

    assertThat(result.out().lines().filter(line -> line.startsWith("  ./relais")))
        .containsExactly("  ./relais test ATest#it_works");
  }

  @Test
  void an_unknown_option_is_not_buried_under_the_usage_of_maven()
      throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");
    Files.writeString(repository.resolve("result"), "1");
    Files.writeString(
        repository.resolve("maven-output"),
        "Unrecognized option: --al\n\nusage: mvn [options]\n -am,--also-make\n");

    Ran result = checkout.launch(repository, "./relais", "test", "--al");

    assertThat(result.out())
        .contains("Unrecognized option: --al", "./relais test --help")
        .doesNotContain("--also-make");
  }

  private Path report(String reports, String attributes) throws IOException {
    return Files.writeString(
        Files.createDirectories(repository.resolve("tools/cli/target/" + reports))
            .resolve("TEST-A.xml"),
        "<testsuite name=\"A\" " + attributes + ">\n");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          WindowTest                | a/WindowTest.java
          WindowTest#it_opens       | a/WindowTest.java#it_opens
          WindowTest#it_opens(Path, Clients) | a/WindowTest.java#it_opens
          b.TwinTest                | b/TwinTest.java
          TwinTest                  | a/TwinTest.java b/TwinTest.java
          WindowTest#it_opens(int),a.TwinTest | a/WindowTest.java#it_opens a/TwinTest.java
          WindowTest#inherited      | a/WindowTest.java#inherited
          /a b/tools/cli/src/test/java/a/TwinTest.java | a/TwinTest.java
          """)
  void relais_test_finds_a_class_by_its_name(String name, String files)
      throws IOException, InterruptedException {
    testClasses();

    Ran result = checkout.launch(repository, "./relais", "test", name, "--seed", "7");

    assertThat(result.out().replace("tools/cli/src/test/java/", "").lines())
        .containsExactlyInAnyOrder((files + " -Drelais.seed=7").split(" "));
    assertThat(repository.resolve("built")).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          WindoTest          | no module has a test class WindoTest; there are WindowTest
          windowTest         | no module has a test class windowTest; there are WindowTest
          WindowTest.it      | Write CLASS or CLASS#METHOD
          WindowTest --quick | but not both
          WindowTest -am     | and not -am
          --suite browsers   | there is no suite 'browsers'; the suites are: default servers browser lint
          --all --skip=slow  | there is no suite 'slow'
          --suite            | --suite needs the name of a suite: default servers
          --suite --all      | --suite needs the name of a suite
          --skip default     | leaves no suite to run
          browser            | to run a suite, write --suite browser
          --crashes --all    | but not both
          """)
  void relais_test_runs_nothing_if_it_cannot_run_what_was_asked(String arguments, String reason)
      throws IOException, InterruptedException {
    testClasses();

    Ran result = checkout.launch(repository, ("./relais test " + arguments).split(" "));

    assertThat(result.code()).isEqualTo(1);
    assertThat(result.err()).contains(reason);
    assertThat(result.out()).isEmpty();
  }

  private void testClasses() throws IOException {
    checkout.jdk("new", "25.0.1");
    for (String name : List.of("a/WindowTest", "a/TwinTest", "b/TwinTest")) {
      Path file = repository.resolve("tools/cli/src/test/java/" + name + ".java");
      Files.createDirectories(file.getParent());
      Files.writeString(file, "void it_opens() {}");
    }
    script(
        Files.createDirectories(repository.resolve("testing/runner")).resolve("run"),
        "#!/bin/sh\nprintf '%s\\n' \"$@\"\n");
  }

  @Test
  void a_run_ends_with_its_ten_slowest_classes() throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");
    Path reports = Files.createDirectories(repository.resolve("tools/cli/target/surefire-reports"));
    for (int i = 1; i <= 12; i++) {
      inTheFuture(
          Files.writeString(
              reports.resolve("TEST-" + i + ".xml"),
              "<testsuite name=\"T%d\" time=\"%d.2\">\n".formatted(i, i)));
    }

    Ran result = checkout.launch(repository, "./relais", "test");

    assertThat(result.out().lines().filter(line -> line.contains(" s  T")).map(String::strip))
        .hasSize(10)
        .startsWith("12 s  T12", "11 s  T11")
        .endsWith("3 s  T3");
  }

  @Test
  void a_skipped_test_fails_the_run_only_in_ci() throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");
    Path reports = Files.createDirectories(repository.resolve("tools/cli/target/surefire-reports"));
    String report =
        """
        <testsuite name="ATest" time="0.1" tests="2" errors="0" skipped="1" failures="0">
          <testcase name="runs" classname="ATest" time="0.1"/>
          <testcase name="needs_root" classname="ATest" time="0.0">
            <skipped type="org.opentest4j.TestAbortedException"/>
          </testcase>
        </testsuite>
        """;
    inTheFuture(Files.writeString(reports.resolve("TEST-ATest.xml"), report));

    Ran local = checkout.launch(repository, "./relais", "test");
    Ran ci = checkout.launch(repository, "env", "CI=true", "./relais", "test");

    assertThat(local.code()).isZero();
    assertThat(local.out()).contains("1 passed, 0 failed, 1 skipped").doesNotContain("FAILED");
    assertThat(ci.code()).isEqualTo(1);
    assertThat(ci.out()).contains("Skipped: ATest needs_root", "no test may be skipped");
  }

  @Test
  void relais_test_chaos_passes_its_options_on() throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");
    Files.writeString(repository.resolve("result"), "0");

    checkout.launch(repository, "./relais", "test", "--crashes", "--rounds", "500", "--seed", "7");

    assertThat(Files.readString(repository.resolve("built")))
        .contains(" -Dtest=ChaosTest,LivesTest ", " -Drelais.chaos.rounds=500 -Drelais.seed=7\n");
    assertThat(
            checkout.launch(repository, "./relais", "test", "--crashes", "--rounds", "many").err())
        .contains("--rounds wants a number");
  }

  @Test
  void relais_test_installs_only_missing_packages_one_at_a_time()
      throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");
    packages("foreign command -v sh", "couple command -v couple", "follower command -v follower");
    apt("0");

    Ran result = checkout.launch(repository, "./relais", "test", "--suite", "servers");

    assertThat(result.code()).isZero();
    assertThat(Files.readAllLines(repository.resolve("apt")))
        .hasSize(2)
        .startsWith("update")
        .last()
        .asString()
        .startsWith("install ")
        .endsWith(" couple");
    assertThat(repository.resolve("built")).exists();
  }

  @Test
  void relais_test_reports_uninstallable_packages_before_it_builds()
      throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");
    packages("refused command -v refused", "other command -v other");
    apt("0");

    Ran result = checkout.launch(repository, "./relais", "test", "--suite", "servers");

    assertThat(result.code()).isEqualTo(1);
    assertThat(result.err())
        .contains("E: refused conflicts with what is there")
        .endsWith(
            "relais: the system tests need refused, which apt-get could not install (its log is"
                + " target/apt.log)\n");
    assertThat(repository.resolve("built")).doesNotExist();
  }

  @Test
  void relais_test_tells_a_non_root_user_what_to_install()
      throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");
    packages("one command -v one", "two command -v two");
    apt("1000");

    Ran result = checkout.launch(repository, "./relais", "test", "--suite", "servers");

    assertThat(result.code()).isEqualTo(1);
    assertThat(result.err())
        .hasLineCount(1)
        .contains("sudo apt-get install")
        .endsWith(" one two\n");
    assertThat(repository.resolve("apt")).doesNotExist();
    assertThat(repository.resolve("built")).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({"y, 0", "n, 1"})
  void on_a_terminal_relais_test_offers_to_run_sudo(String answer, int code)
      throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");
    packages("one command -v one");
    apt("1000");
    script(
        Path.of(checkout.pathWithoutJava(), "sudo"), "#!/bin/sh\necho asked > sudo\nexec \"$@\"\n");

    Ran result =
        checkout.launch(
            repository,
            "sh",
            "-c",
            "echo "
                + answer
                + " | script --quiet --return --command './relais test --suite servers' /dev/null");

    assertThat(result.code()).as(result.out()).isEqualTo(code);
    assertThat(result.out()).contains("sudo apt-get install --no-install-recommends one", "[y/N]");
    assertThat(Files.exists(repository.resolve("sudo"))).isEqualTo(code == 0);
    assertThat(Files.exists(repository.resolve("built"))).isEqualTo(code == 0);
  }

  /// Writes the list of Debian packages, and a list of suites in which the `servers` suite needs
  /// all of these packages.
  private void packages(String... lines) throws IOException {
    Files.write(
        repository.resolve("testing/system-tests/packages.txt"),
        Stream.concat(Stream.of("# What the tests use.", ""), Stream.of(lines)).toList());
    String names =
        Stream.of(lines).map(line -> line.split(" ", 2)[0]).collect(Collectors.joining(" "));
    Files.writeString(
        repository.resolve("testing/suites.txt"),
        """
        # name | what it tests | what it needs
        servers | real servers | %s
        browser | the dashboard | ntfy
        lint | the checkers |
        release | slow variants |
        """
            .formatted(names));
    script(repository.resolve("testing/share-error-prone"), "#!/bin/sh\n");
  }

  private void apt(String user) throws IOException {
    Path tools = Path.of(checkout.pathWithoutJava());
    script(tools.resolve("apt-get"), APT.replace("$PLACE", tools.toString()));
    Files.delete(tools.resolve("id"));
    script(tools.resolve("id"), "#!/bin/sh\necho " + user + "\n");
  }
}
