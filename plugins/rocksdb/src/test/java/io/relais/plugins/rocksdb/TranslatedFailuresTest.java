package io.relais.plugins.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.storage.table.StoreException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.Status;

class TranslatedFailuresTest {
  @TempDir private Path folder;

  @Test
  void a_missing_file_is_recognized_by_its_status() {
    Status missing = statusOfMissingFile();

    assertThat(failure(missing, "While open a file: 1.sst: Aucun fichier de ce nom").isDamage())
        .isTrue();
  }

  @Test
  void a_failed_read_is_a_read_error_in_any_language() {
    var corruption = new Status(Status.Code.Corruption, Status.SubCode.None, null);

    assertThat(
            failure(corruption, "While pread offset 0 len 9: 1.sst: Eingabefehler").isReadError())
        .isTrue();
  }

  @Test
  void a_refused_file_is_not_damage() {
    var refusal = new Status(Status.Code.IOError, Status.SubCode.None, null);

    assertThat(failure(refusal, "While open a file: 1.sst: Permission non accordée").isDamage())
        .isFalse();
  }

  private Status statusOfMissingFile() {
    new RocksEngine().open(folder, 1 << 20).close(); // loads the library
    try (var options = new Options();
        var reader = new SstFileReader(options)) {
      reader.open(folder.resolve("1.sst").toString());
      throw new AssertionError("The file exists");
    } catch (RocksDBException e) {
      return e.getStatus();
    }
  }

  private StoreException failure(Status status, String message) {
    return RocksTables.failure("open", folder, new RocksDBException(message, status));
  }
}
