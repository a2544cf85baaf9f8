package io.relais.systemtests.windows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.relais.cli.Main;
import io.relais.plugins.rocksdb.RocksEngine;
import io.relais.storage.DataDirectory;
import io.relais.storage.PrivateFiles;
import io.relais.systemtests.clients.Tool;
import io.relais.testkit.RelaisProcess;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclFileAttributeView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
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
  @Tag("tools")
  void the_command_needs_neither_posix_permissions_nor_a_shell_and_refuses_clusters()
      throws IOException {
    Files.writeString(
        folder.resolve("mosquitto.conf"),
        "connection up\naddress a\ntopic a out\nremote_username a\nremote_password b\n");

    Files.writeString(folder.resolve("path.yaml"), "data: \"D:\\Users\\me\"");
    assertThat(relais(2, "config check -c path.yaml")).contains("in single quotes");
    assertThat(relais(2, "stop")).contains("Ctrl-C").doesNotContain("systemctl");
    assertThat(relais(0, "certs --client a")).contains("server.key");
    assertThat(relais(2, "certs --force --client a --client A")).contains("differ only in case");
    assertThat(relais(0, "config import mosquitto.conf -o relais.yaml")).contains("relais.yaml");
    assertThat(relais(0, "doctor --port " + portWithoutClosedConnections()))
        .contains("is free", "Firewall");
    for (String line :
        List.of(
            "manager status",
            "cluster try",
            "start --set node.id=a --set cluster.members=a=127.0.0.1:1")) {
      assertThat(relais(2, line)).contains("only on Linux");
    }
    assertThat(folder.resolve("data")).doesNotExist();
  }

  /// On Windows, `doctor` binds without SO_REUSEADDR. Linux refuses that while a connection of an
  /// earlier test is in TIME_WAIT on the port.
  private static int portWithoutClosedConnections() {
    return IntStream.generate(ServerProcess::freePort)
        .limit(600)
        .filter(WindowsTest::canBindWithoutReuse)
        .findFirst()
        .orElseThrow();
  }

  private static boolean canBindWithoutReuse(int port) {
    try (var socket = new Socket()) {
      socket.bind(new InetSocketAddress(port));
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  private String relais(int code, String line) {
    String provider =
        "-Djava.nio.file.spi.DefaultFileSystemProvider=" + WindowsFiles.class.getName();
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                provider,
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
    command.addAll(List.of(line.split(" ")));
    Tool.Outcome outcome = Tool.run(command, folder, new byte[0], Duration.ofMinutes(1));
    assertThat(outcome.exitCode()).as(outcome.output()).isEqualTo(code);
    return outcome.output();
  }

  @Test
  void new_folders_and_files_are_as_private_as_the_users_profile() throws IOException {
    PrivateFiles.createFolder(windows.wrap(folder.resolve("data")));
    PrivateFiles.write(windows.wrap(folder.resolve("secret.key")), "key");

    assertThat(windows.readers(folder)).contains("Users");
    assertThat(windows.readers(folder.resolve("data"))).containsExactly("SYSTEM", "ann");
    assertThat(windows.readers(folder.resolve("secret.key"))).containsExactly("SYSTEM", "ann");
  }

  @Test
  void a_copied_data_directory_loses_inherited_access_but_keeps_what_was_granted()
      throws IOException {
    Path data = folder.resolve("data");
    DataDirectory.open(data, new RocksEngine()).close();
    var acl = Files.getFileAttributeView(windows.wrap(data), AclFileAttributeView.class);
    List<AclEntry> entries = new ArrayList<>(acl.getAcl());
    entries.add(new WindowsFiles.Account("backup").mayDo(Set.of(AclEntryPermission.READ_DATA)));
    acl.setAcl(entries);

    try (var directory = DataDirectory.open(windows.wrap(data), new RocksEngine())) {
      assertThat(directory.notice()).contains("icacls");
    }

    for (String file : List.of("", "format", "state")) {
      assertThat(windows.readers(data.resolve(file)))
          .as(file)
          .containsExactlyInAnyOrder("SYSTEM", "ann", "backup");
    }
    try (var directory = DataDirectory.open(windows.wrap(data), new RocksEngine())) {
      assertThat(directory.notice()).isNull();
    }
  }

  @Test
  void a_file_is_replaced_once_a_virus_scanner_has_closed_it() throws Exception {
    Path file = Files.writeString(folder.resolve("format"), "old");
    var writing =
        new FutureTask<>(
            () -> {
              PrivateFiles.write(windows.wrap(file), "new");
              return null;
            });

    try (var _ = Files.newInputStream(file)) {
      Thread writer = Thread.ofPlatform().start(writing);
      await()
          .pollDelay(Duration.ZERO)
          .until(() -> writing.isDone() || writer.getState() == Thread.State.TIMED_WAITING);
    }

    writing.get();
    assertThat(file).hasContent("new");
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
