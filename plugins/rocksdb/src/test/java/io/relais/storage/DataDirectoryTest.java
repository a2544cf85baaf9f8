package io.relais.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.plugins.rocksdb.RocksEngine;
import io.relais.plugins.rocksdb.RocksTables;
import io.relais.storage.tools.StoreImport;
import io.relais.storage.tools.StoredItem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryTest {
  @TempDir Path folder;

  @Test
  void the_previous_format_opens_and_stays_until_it_is_raised(@TempDir Path old)
      throws IOException {
    DataDirectory.open(old, new RocksEngine()).close();
    Files.writeString(old.resolve("state/CURRENT"), "");
    Path format = Files.writeString(old.resolve("format"), "relais store format 5\n");

    DataDirectory.openExisting(old, new RocksEngine()).close();
    DataDirectory.open(old, new RocksEngine()).close();
    assertThat(format).hasContent("relais store format 5");

    DataDirectory.raiseFormat(old);
    assertThat(format).hasContent("relais store format " + DataDirectory.FORMAT);
  }

  /// A new directory gets the previous store format, not the newest, because the node may join a
  /// cluster whose upgrade to this release has not been finalized yet.
  @Test
  void a_directory_is_created_with_the_previous_format_and_can_be_reopened() throws IOException {
    Path path = folder.resolve("new/data");
    DataDirectory.open(path, new RocksEngine()).close();

    DataDirectory.openExisting(path, new RocksEngine()).close();

    assertThat(path.resolve("format")).hasContent("relais store format 5");
  }

  @Test
  void the_error_of_a_full_disk_names_the_directory() throws IOException {
    Files.createSymbolicLink(folder.resolve("lock"), Path.of("/dev/full"));

    assertThatThrownBy(() -> DataDirectory.open(folder, new RocksEngine()))
        .hasMessageStartingWith("Cannot write to the data directory " + folder + ": No space left");
  }

  @Test
  void the_error_of_a_sync_names_the_file() {
    assertThatThrownBy(() -> PrivateFiles.sync(Path.of("/dev/full")))
        .hasMessageStartingWith("Cannot sync /dev/full: ");
  }

  @Test
  void only_the_owner_can_read_the_created_files_and_directories() throws IOException {
    Path path = folder.resolve("new/data");

    DataDirectory.open(path, new RocksEngine()).close();

    assertThat(modes(path, path.resolve("state"), path.resolve("lock"), path.resolve("format")))
        .containsExactly("rwx------", "rwx------", "rw-------", "rw-------");
  }

  @Test
  void a_world_readable_directory_is_made_private_but_a_group_readable_one_is_not()
      throws IOException {
    DataDirectory.open(folder, new RocksEngine()).close();
    Path state = folder.resolve("state");
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    Files.setPosixFilePermissions(state, PosixFilePermissions.fromString("rwxr-xr-x"));
    DataDirectory.open(folder, new RocksEngine()).close();
    assertThat(modes(folder, state)).containsOnly("rwx------");

    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-x---"));
    DataDirectory.open(folder, new RocksEngine()).close();
    assertThat(modes(folder, state)).containsExactly("rwxr-x---", "rwx------");
  }

  @Test
  void a_directory_with_unrelated_files_keeps_its_mode_but_its_state_folder_is_private()
      throws IOException {
    Files.createFile(folder.resolve("other"));
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));

    DataDirectory.open(folder, new RocksEngine()).close();

    assertThat(modes(folder, folder.resolve("state"))).containsExactly("rwxr-xr-x", "rwx------");
  }

  @Test
  void a_directory_with_an_app_backup_or_files_from_before_a_recovery_is_made_private()
      throws IOException {
    DataDirectory.open(folder, new RocksEngine()).close();
    Files.createFile(folder.resolve("app-backup.zip"));
    Files.createDirectory(folder.resolve("before-recovery-20270101-1"));
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));

    DataDirectory.open(folder, new RocksEngine()).close();

    assertThat(modes(folder)).containsExactly("rwx------");
  }

  private static List<String> modes(Path... paths) throws IOException {
    List<String> modes = new ArrayList<>();
    for (Path path : paths) {
      modes.add(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)));
    }
    return modes;
  }

  @Test
  void opening_a_locked_directory_fails_and_names_the_process_that_holds_it() throws IOException {
    try (var held = DataDirectory.open(folder, new RocksEngine())) {
      assertThatThrownBy(() -> DataDirectory.open(folder, new RocksEngine()))
          .isInstanceOf(IOException.class)
          .hasMessage(
              "The data directory %s is in use by this process; give this node a different"
                  + " directory with --set data=DIR",
              held.path());
      assertThatThrownBy(() -> DataDirectory.openExisting(folder, new RocksEngine()))
          .hasMessageEndingWith("in use by this process; stop it first");
    }
    DataDirectory.open(folder, new RocksEngine()).close();
  }

  @Test
  void an_unknown_format_is_refused_and_left_unchanged() throws IOException {
    for (String format : new String[] {"relais store format 4\n", "what\n", "x".repeat(300)}) {
      Files.writeString(folder.resolve("format"), format);

      assertThatThrownBy(() -> DataDirectory.open(folder, new RocksEngine()))
          .isInstanceOf(IOException.class)
          .hasMessageContaining(
              "this version of Relais supports 'relais store format %d'", DataDirectory.FORMAT);
      assertThat(folder.resolve("format")).hasContent(format);
    }
  }

  @Test
  void tables_without_a_format_are_refused() throws IOException {
    Files.createDirectory(folder.resolve("state"));
    Files.writeString(folder.resolve("state/CURRENT"), "MANIFEST-1\n");

    assertThatThrownBy(() -> DataDirectory.open(folder, new RocksEngine()))
        .hasMessageContaining("has a store but no 'format' file");
  }

  @Test
  void open_existing_refuses_a_directory_without_relais_data_and_leaves_it_empty()
      throws IOException {
    assertThatThrownBy(() -> DataDirectory.openExisting(folder, new RocksEngine()))
        .hasMessageStartingWith("There is no Relais data in ");

    try (var files = Files.list(folder)) {
      assertThat(files).isEmpty();
    }
  }

  @Test
  void an_interrupted_import_prevents_a_start_and_a_new_import_starts_over() throws Exception {
    Path path = folder.resolve("data");
    try (var interrupted = DataDirectory.openToFill(path, new RocksEngine())) {
      RocksTables.open(interrupted.importing(), 1 << 20).close();
    }

    assertThatThrownBy(() -> DataDirectory.open(path, new RocksEngine()))
        .hasMessageContaining("was interrupted; run it again");
    try (var again = StoreImport.into(path, new RocksEngine())) {
      again.put(new StoredItem.Header(DataDirectory.FORMAT, 0, 0, 0, 0));
      again.finish();
    }
    DataDirectory.openExisting(path, new RocksEngine()).close();
  }

  @Test
  void an_abandoned_import_leaves_nothing_behind() throws Exception {
    Path path = folder.resolve("data");
    try (var abandoned = StoreImport.into(path, new RocksEngine())) {
      abandoned.put(new StoredItem.Header(DataDirectory.FORMAT, 0, 0, 0, 0));
    }

    assertThat(path).doesNotExist();
  }

  @Test
  void an_import_into_a_non_empty_directory_is_refused() throws IOException {
    Files.writeString(folder.resolve("mine"), "text");

    assertThatThrownBy(() -> StoreImport.into(folder, new RocksEngine()))
        .hasMessageContaining("is not empty (it contains mine)");
    try (var files = Files.list(folder)) {
      assertThat(files).hasSize(1);
    }
  }
}
