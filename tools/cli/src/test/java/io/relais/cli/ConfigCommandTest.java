package io.relais.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigCommandTest {
  @TempDir private Path folder;

  private String file(String name, String content) throws IOException {
    return Files.writeString(folder.resolve(name), content).toString();
  }

  @Test
  void an_import_that_leaves_a_listener_out_says_why_and_fails() throws IOException {
    Ran result =
        Ran.relais(
            "config", "import", file("m.conf", "listener 1883\nlistener 1884\nmount_point a"));

    assertThat(result.code()).isOne();
    assertThat(result.err()).contains("m.conf:3: mount_point", "0.0.0.0:1884 is left out");
    assertThat(result.out())
        .contains("bind: \"0.0.0.0:1883\"")
        .doesNotContain("bind: \"0.0.0.0:1884\"");
  }

  @Test
  void import_and_check_fail_if_a_file_would_stop_the_node() throws IOException {
    String conf = file("m.conf", "password_file " + file("users", "ann:plain\n"));
    String yaml = folder.resolve("relais.yaml").toString();

    Ran imported = Ran.relais("config", "import", conf, "-o", yaml);
    Ran checked = Ran.relais("config", "check", "-c", yaml);

    assertThat(imported.code()).isEqualTo(2);
    assertThat(checked.code()).isEqualTo(2);
    assertThat(checked.err())
        .contains("authentication.password-file cannot be used", "users line 1");
  }

  @Test
  void a_check_without_files_still_finds_unknown_settings() throws IOException {
    String yaml =
        file(
            "ci.yaml",
            "listeners: [{ bind: '0.0.0.0:8883', transport: tls, tls: { certificate: /none/c, key: /none/k } }]\nauthentication: { password-file: /none/p }");

    assertThat(Ran.relais("config", "check", "-c", yaml).code()).isEqualTo(2);
    assertThat(Ran.relais("config", "check", "--without-files", "-c", yaml).out())
        .contains("OK. Referenced files");
    assertThat(
            Ran.relais(
                    "config", "check", "--without-files", "-c", yaml, "--set", "limits.sesions=1")
                .code())
        .isEqualTo(2);
  }
}
