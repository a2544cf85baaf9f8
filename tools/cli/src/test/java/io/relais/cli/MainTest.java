package io.relais.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class MainTest {
  @TempDir Path folder;

  @Test
  void the_version_is_one_line() {
    Ran result = Ran.relais("--version");

    assertThat(result.code()).isZero();
    assertThat(result.out())
        .matches(
            "relais \\d+\\.\\d+\\.\\d+\\S* \\(java %d[.\\d]*\\)\\R"
                .formatted(Runtime.version().feature()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "start",
        "config",
        "passwd",
        "certs",
        "store",
        "pub",
        "sub",
        "rr",
        "bench",
        "completion"
      })
  @Tag("modules")
  void every_command_is_listed_and_has_help(String command) {
    assertThat(Ran.relais("--help").out()).contains("\n  " + command + " ");

    Ran result = Ran.relais(command, "--help");

    assertThat(result.code()).isZero();
    assertThat(result.out()).startsWith("Usage: relais " + command);
  }

  @Test
  @Tag("modules")
  void the_help_lists_every_command_in_a_group_and_has_an_example() {
    CommandLine root = Main.commandLine();
    CommandLine ctl = Objects.requireNonNull(root.getSubcommands().get("ctl"));

    for (CommandLine command : List.of(root, ctl)) {
      assertThat(command.getSubcommands().values())
          .allSatisfy(
              subcommand ->
                  assertThat(command.getUsageMessage())
                      .containsPattern("\n  " + subcommand.getCommandName() + "[ ,]"));
    }
    assertThat(root.getUsageMessage())
        .containsSubsequence("Run a broker:", "  start ", "Send and receive messages:", "  pub ")
        .contains("relais sub -t 'home/#' -v");
    assertThat(ctl.getUsageMessage()).containsSubsequence("Access control:", "  users ");
  }

  @Test
  void an_unknown_or_missing_command_is_a_usage_error() {
    assertThat(Ran.relais("strat").code()).isEqualTo(2);
    assertThat(Ran.relais().code()).isEqualTo(2);
    assertThat(Ran.relais("config").code()).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          pub -t a                       | Add a payload with one of -m       | pub
          sub -t a -W soon               | 'soon' is not a whole number       | sub
          bench p2p --rate fast          | 'fast' is not a whole number       | bench
          rr -t a --%                    | Unknown option: '--%'              | rr
          ctl access-rules set           | Missing required parameter: 'FILE' | ctl access-rules set
          ctl rules set                  | Missing required parameter: 'FILE' | ctl access-rules set
          ctl data-rules show            | Missing required parameter: 'NAME' | ctl data-rules show
          ctl telemetry show             | Missing required parameter: 'NAME' | ctl data-rules show
          ctl bans add --kind ip 10.0.0.0/8 | --kind is 'ip'; expected one of | ctl bans add
          ctl config set foo             | 'foo' is not of the form KEY=VALUE | ctl config set
          """)
  void a_usage_error_prints_the_reason_and_not_the_help(
      String arguments, String reason, String command) {
    Ran result = Ran.relais(arguments.split(" "));

    // The client commands exit with 1, because for them, as for mosquitto's clients, exit code 2 is
    // a CONNACK return code.
    assertThat(result.code()).isEqualTo(command.matches("pub|sub|rr") ? 1 : 2);
    assertThat(result.err())
        .startsWith("relais: ")
        .contains(reason)
        .endsWith("See relais " + command + " --help\n")
        .hasLineCount(2);
  }

  @Test
  void the_completion_script_knows_the_commands() {
    assertThat(Ran.relais("completion").out())
        .contains("_complete_relais")
        .contains("passwd")
        .contains("--listen");
  }

  @Test
  void config_check_prints_ok_or_all_mistakes() throws IOException {
    Path file =
        Files.writeString(folder.resolve("relais.yaml"), "stor: disk\nlog: {level: loud}\n");

    Ran wrong = Ran.relais("config", "check", "-c", file.toString());

    Path right = Files.writeString(folder.resolve("right.yaml"), "store: disk\n");
    assertThat(Ran.relais("config", "check", "-c", right.toString()))
        .isEqualTo(new Ran(0, "OK" + System.lineSeparator(), ""));
    assertThat(Ran.relais("config", "check").out())
        .contains("OK. This checked the defaults; use -c FILE");
    assertThat(wrong.code()).isEqualTo(2);
    assertThat(wrong.err())
        .contains(file + ":1:1: stor is not a known setting; did you mean store?")
        .contains(file + ":2:14: log.level is 'loud'")
        .contains("2 mistakes");
  }

  @Test
  void a_folder_given_instead_of_a_file_is_reported_with_the_likely_file() {
    Ran start = Ran.relais("start", "-c", folder.toString());
    Ran imported = Ran.relais("config", "import", folder.toString());

    assertThat(start.err()).contains(folder + ": is a directory").contains(folder + "/relais.yaml");
    assertThat(imported.err())
        .contains(folder + " is a directory")
        .contains(folder + "/mosquitto.conf");
  }

  @Test
  void config_show_prints_each_value_with_its_origin_and_the_limits_of_the_jvm() {
    Ran result = Ran.relais("config", "show", "--set", "limits.queue-messages=7");

    assertThat(result.code()).isZero();
    assertThat(result.out())
        .containsPattern("limits\\.queue-messages += 7 +# --set limits\\.queue-messages")
        .containsPattern("store += disk +# default")
        .containsPattern("listeners\\.1\\.path += /mqtt +# default")
        .containsPattern("JVM heap += \\d+MiB")
        .containsPattern("JVM direct memory += ");
  }

  @Test
  void start_with_an_invalid_configuration_exits_with_2() {
    Ran result = Ran.relais("start", "--set", "cluster.bind=127.0.0.1:7883");

    assertThat(result.code()).isEqualTo(2);
    assertThat(result.err()).contains("cluster.members is empty");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          strat                                          | did you mean 'start'?
          stop                                           | press Ctrl-C
          status                                         | run 'relais ctl nodes'
          ctl status                                     | run 'relais ctl nodes'
          ctl list clients                               | for example 'relais ctl clients'
          ctl clients list                               | to list them, run 'relais ctl clients'
          ctl users ls                                   | to list them, run 'relais ctl users'
          config check ~/bytes                           | name a configuration file with -c
          config check --config=                         | --config: the file name is empty
          config import ~/bytes                          | ~/bytes is not UTF-8 text
          config check --set authentication.password-file=~ | ~, which is a directory
          passwd -b ~ ann secret                         | ~: is a directory
          passwd -b ~/bytes ann secret                   | ~/bytes is not UTF-8 text
          passwd -c -b ~/no/file ann secret              | ~/no/file: its directory does not exist
          certs --dir ~/new --host mqtt://a:8883         | write only the name or address
          certs --dir ~/bytes                            | ~/bytes: is a file
          store restore ~ ~/new                          | ~: is a directory
          store import -i ~ ~/new                        | ~: is a directory
          manager create --group a --provider aws        | use one of local, ssh, scaleway, terraform, not 'aws'
          ctl clients --url 127.0.0.1:18083              | expected http://HOST:PORT
          ctl --json --url http://a:99999 users remove -- x | with a port up to 65535
          """)
  void a_mistake_is_reported_without_java_exception_names(String line, String expectedMessage)
      throws IOException {
    Files.write(folder.resolve("bytes"), new byte[] {-1, -3});

    Ran result = Ran.relais(line.replace("~", folder.toString()).split(" "));

    assertThat(result.code()).isNotZero();
    assertThat(result.err())
        .contains(expectedMessage.replace("~", folder.toString()))
        .doesNotContain("Exception");
  }
}
