package io.relais.manager.group;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrivateFileTest {

  /// A program that copies its standard input to a file, and keeps writing until the input ends.
  static final class SlowWriter {
    private SlowWriter() {}

    public static void main(String[] arguments) throws IOException {
      PrivateFile.replaceBytes(
          Path.of(arguments[0]),
          out -> {
            System.out.println("writing");
            System.in.transferTo(out);
          });
    }
  }

  @Test
  void a_terminated_process_leaves_no_partial_file(@TempDir Path folder) throws Exception {
    Process writer =
        new ProcessBuilder(
                ProcessHandle.current().info().command().orElseThrow(),
                "-cp",
                System.getProperty("java.class.path"),
                SlowWriter.class.getName(),
                folder.resolve("export").toString())
            .start();
    try (var output = writer.inputReader(UTF_8)) {
      assertThat(output.readLine()).isEqualTo("writing");
      assertThat(folder).isNotEmptyDirectory();

      writer.toHandle().destroy();

      assertThat(writer.waitFor(Duration.ofSeconds(30))).isTrue();
      assertThat(folder).isEmptyDirectory();
    } finally {
      writer.destroyForcibly();
    }
  }
}
