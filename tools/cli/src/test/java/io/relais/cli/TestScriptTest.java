package io.relais.cli;

import static io.relais.cli.FakeCheckout.inTheFuture;
import static io.relais.cli.FakeCheckout.script;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests what `./relais test` installs, passes to Maven and reports.
class TestScriptTest {
  /// Installs a command of the package's name; `couple` brings that of `follower` too, `refused`
  /// none, and no list is taken with it.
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
  }

  @Test
  void relais_test_runs_maven_and_has_its_exit_code() throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");
    Files.writeString(repository.resolve("result"), "5");

    Ran ran = checkout.launch(repository, "./relais", "test", "-Dtest=ATest");

    assertThat(ran.code()).isEqualTo(5);
    assertThat(ran.out()).contains("FAILED (exit code 5)");
    assertThat(Files.readString(repository.resolve("built")))
        .isEqualTo("built -B -T 3 verify -Dtest=ATest\n");
  }

  @Test
  void relais_test_has_a_quick_tier_and_new_seeds() throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");

    Ran ran = checkout.launch(repository, "./relais", "test", "--quick", "-Da=b c", "--new-seed");

    String seed = ran.err().replaceAll("(?s).*--seed (\\d+).*", "$1");
    assertThat(Files.readString(repository.resolve("built")))
        .endsWith(" verify -Dunchecked -Pquick,format -Da=b c -Drelais.seed=" + seed + "\n");
  }

  @Test
  void the_quick_tier_installs_nothing() throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");
    packages("one command -v one");
    apt("1000");

    Ran ran = checkout.launch(repository, "./relais", "test", "--quick");

    assertThat(ran.code()).as(ran.err()).isZero();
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

    Ran ran = checkout.launch(repository, "./relais", "test", name, "--seed", "7");

    assertThat(ran.out().replace("tools/cli/src/test/java/", "").lines())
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
          """)
  void relais_test_runs_nothing_if_it_cannot_run_what_was_asked(String arguments, String reason)
      throws IOException, InterruptedException {
    testClasses();

    Ran ran = checkout.launch(repository, ("./relais test " + arguments).split(" "));

    assertThat(ran.code()).isEqualTo(1);
    assertThat(ran.err()).contains(reason);
    assertThat(ran.out()).isEmpty();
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
  void a_run_ends_with_its_ten_dearest_classes() throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");
    Path reports = Files.createDirectories(repository.resolve("tools/cli/target/surefire-reports"));
    for (int i = 1; i <= 12; i++) {
      inTheFuture(
          Files.writeString(
              reports.resolve("TEST-" + i + ".xml"),
              "<testsuite name=\"T%d\" time=\"%d.2\">\n".formatted(i, i)));
    }

    Ran ran = checkout.launch(repository, "./relais", "test");

    assertThat(ran.out().lines().filter(line -> line.contains(" s  T")).map(String::strip))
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
    assertThat(local.out()).contains("2 tests, 0 failed, 0 in error, 1 skipped", "all is well");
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
  void relais_test_installs_what_is_not_there_and_each_by_itself()
      throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");
    packages("foreign command -v sh", "couple command -v couple", "follower command -v follower");
    apt("0");

    Ran ran = checkout.launch(repository, "./relais", "test");

    assertThat(ran.code()).isZero();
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
  void relais_test_says_what_cannot_be_had_before_it_builds()
      throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");
    packages("refused command -v refused", "other command -v other");
    apt("0");

    Ran ran = checkout.launch(repository, "./relais", "test");

    assertThat(ran.code()).isEqualTo(1);
    assertThat(ran.err())
        .contains("E: refused conflicts with what is there")
        .endsWith(
            "relais: the system tests need refused, which apt-get could not install (its log is"
                + " target/apt.log)\n");
    assertThat(repository.resolve("built")).doesNotExist();
  }

  @Test
  void relais_test_tells_who_is_not_root_what_to_install()
      throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");
    packages("one command -v one", "two command -v two");
    apt("1000");

    Ran ran = checkout.launch(repository, "./relais", "test");

    assertThat(ran.code()).isEqualTo(1);
    assertThat(ran.err()).hasLineCount(1).contains("sudo apt-get install").endsWith(" one two\n");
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

    Ran ran =
        checkout.launch(
            repository,
            "sh",
            "-c",
            "echo " + answer + " | script --quiet --return --command './relais test' /dev/null");

    assertThat(ran.code()).as(ran.out()).isEqualTo(code);
    assertThat(ran.out()).contains("sudo apt-get install --no-install-recommends one", "[y/N]");
    assertThat(Files.exists(repository.resolve("sudo"))).isEqualTo(code == 0);
    assertThat(Files.exists(repository.resolve("built"))).isEqualTo(code == 0);
  }

  private void packages(String... lines) throws IOException {
    Files.createDirectories(repository.resolve("testing/system-tests"));
    Files.write(
        repository.resolve("testing/system-tests/packages.txt"),
        Stream.concat(Stream.of("# What the tests use.", ""), Stream.of(lines)).toList());
  }

  private void apt(String user) throws IOException {
    Path tools = Path.of(checkout.pathWithoutJava());
    script(tools.resolve("apt-get"), APT.replace("$PLACE", tools.toString()));
    Files.delete(tools.resolve("id"));
    script(tools.resolve("id"), "#!/bin/sh\necho " + user + "\n");
  }
}
