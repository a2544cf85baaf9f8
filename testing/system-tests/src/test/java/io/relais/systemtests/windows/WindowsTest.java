package io.relais.systemtests.windows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.plugins.rocksdb.RocksEngine;
import io.relais.storage.DataDirectory;
import io.relais.storage.PrivateFiles;
import io.relais.testkit.RelaisProcess;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WindowsTest {
  private final WindowsFiles windows = new WindowsFiles(FileSystems.getDefault().provider());

  @TempDir private Path folder;

  @Test
  @Tag("faults")
  void an_embedded_broker_starts_restarts_and_is_restored_from_its_backup() {
    List<String> command =
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "--enable-native-access=ALL-UNNAMED",
            "-Djava.nio.file.spi.DefaultFileSystemProvider=" + WindowsFiles.class.getName(),
            "-Djava.io.tmpdir=" + folder,
            "-Dline.separator=\r\n",
            "-cp",
            System.getProperty("java.class.path"),
            WindowsProgram.class.getName(),
            Integer.toString(ServerProcess.freePort()));

    try (var program =
        ServerProcess.start("program", command, folder, WindowsProgram.FINISHED::equals)) {
      program.awaitReady();

      assertThat(program.awaitEnd(Duration.ofMinutes(1))).as(program.output()).isZero();
    }
  }

  @Test
  void a_file_is_opened_for_writing_to_sync_it() throws IOException {
    Path file = Files.writeString(folder.resolve("table"), "rows");

    PrivateFiles.syncAll(windows.wrap(folder));

    assertThat(windows.wasOpenedForWriting(file)).isTrue();
    assertThat(file).hasContent("rows");
  }

  @Test
  void syncing_a_missing_directory_is_an_error_on_every_system() {
    Path missing = folder.resolve("missing");

    assertThatThrownBy(() -> PrivateFiles.sync(missing)).isInstanceOf(NoSuchFileException.class);
    assertThatThrownBy(() -> PrivateFiles.sync(windows.wrap(missing)))
        .isInstanceOf(NoSuchFileException.class);
  }

  @Test
  void the_error_for_a_locked_data_directory_names_the_process_that_uses_it() {
    try (RelaisProcess first = RelaisProcess.start("store=disk", "data=" + folder)) {
      assertThatThrownBy(() -> DataDirectory.open(windows.wrap(folder), new RocksEngine()).close())
          .hasMessageContaining("is in use by process " + first.process().pid());
    }
  }
}
