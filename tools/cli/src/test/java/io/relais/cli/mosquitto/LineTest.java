package io.relais.cli.mosquitto;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LineTest {
  @TempDir private Path folder;

  private Path including(String content, int times) throws IOException {
    Files.writeString(folder.resolve("a.conf"), content);
    return Files.writeString(
        folder.resolve("main"), ("include_dir " + folder + "\n").repeat(times));
  }

  @Test
  void the_limit_for_included_files_applies_to_all_folders_together() throws IOException {
    Path file = including("", 1_001);

    assertThatThrownBy(() -> Line.all(file))
        .hasMessageEndingWith("main:1001: more than 1000 files are included");
  }

  @Test
  void the_total_size_of_included_files_is_limited() throws IOException {
    Path file = including("#".repeat(4 << 20), 5);

    assertThatThrownBy(() -> Line.all(file))
        .hasMessageContaining("main:5: the included files total more than 16 MiB");
  }

  @Test
  void a_file_is_read_only_up_to_its_limit() throws IOException {
    Path file = Files.write(folder.resolve("large"), new byte[(4 << 20) + 1]);

    assertThatThrownBy(() -> Line.of(file)).hasMessageContaining("is larger than 4 MiB");
  }
}
