package io.relais.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// Tests what `--save` writes.
@Isolated("it replaces standard output")
final class ProgramTest {
  @TempDir private Path root;

  @BeforeEach
  void saveAResult() throws IOException {
    Files.createDirectories(result().getParent());
    Files.writeString(result(), "old");
  }

  private Path result() {
    return root.resolve("testing/benchmarks/results/micro.txt");
  }

  private void run(String words) throws IOException, InterruptedException {
    Program.run(
        "testing/benchmarks/micro",
        "usage\n",
        root,
        List.of(words.split(" ")),
        (_, options, _) -> {
          System.out.println("got " + options);
          if (options.contains("--break")) {
            throw new IOException("broken");
          }
          return 0;
        },
        Children.endedAtExit());
  }

  @Test
  void the_command_and_its_output_replace_the_last_result() throws Exception {
    run("--quick --save codec");

    assertThat(result())
        .hasContent(
            "Command: testing/benchmarks/micro --quick --save codec\n\ngot [--quick, codec]");
  }

  @Test
  void the_result_file_is_unchanged_after_help_a_failed_run_or_a_run_without_save()
      throws Exception {
    run("--quick");
    run("--save --help");
    assertThatThrownBy(() -> run("--save --break")).hasMessage("broken");

    assertThat(result()).hasContent("old");
  }
}
