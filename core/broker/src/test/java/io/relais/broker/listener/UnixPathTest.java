package io.relais.broker.listener;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnixPathTest {
  @Test
  void a_socket_needs_no_posix_permissions(@TempDir Path folder) throws IOException {
    try (FileSystem withoutPosix =
        FileSystems.newFileSystem(folder.resolve("files.zip"), Map.of("create", "true"))) {
      Path file = Files.createFile(withoutPosix.getPath("relais.sock"));
      var socket = new UnixPath(file);

      socket.restrict();
      socket.remove();

      assertThat(file).doesNotExist();
    }
  }
}
