package io.relais.systemtests.manager;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the `relais manager` command that the README shows, in situations where the local machine
/// or the target host lacks a prerequisite, such as an SSH client.
class FirstAttemptTest {
  @TempDir private Path home;

  @Test
  @Tag("tools")
  void a_missing_ssh_client_is_reported() {
    assertThat(failedDryRun(home.toString()))
        .contains("the manager needs the program ssh on this machine");
  }

  @Test
  @Tag("tools")
  void a_failed_dry_run_does_not_suggest_a_real_installation() throws IOException {
    Path ssh =
        Files.writeString(
            home.resolve("ssh"),
            """
            #!/bin/sh
            case " $* " in *" -G "*) echo 'hostname 127.0.0.1' && exit ;; esac
            echo 'Connection refused' >&2
            exit 255
            """);
    assertThat(ssh.toFile().setExecutable(true)).isTrue();

    assertThat(failedDryRun(home + ":" + System.getenv("PATH")))
        .contains("Connection refused")
        .doesNotContain("To continue");
  }

  private String failedDryRun(String path) {
    try (var shell = new Shell(home)) {
      shell.environment.put("PATH", path);
      return shell.fails("create", "--hosts", "admin@127.0.0.1", "--install", "--dry-run");
    }
  }
}
