package io.relais.manager.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.LocalDateTime;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupTest {
  @TempDir private Path folder;

  private String dateOf(ZipEntry first) throws IOException {
    Path file = folder.resolve("backup.zip");
    try (var zip = new ZipOutputStream(Files.newOutputStream(file))) {
      zip.putNextEntry(first);
    }
    return new Backup(file, new Backup.NoKey()).describeDate();
  }

  @Test
  void the_date_is_in_utc_unless_the_backup_is_from_an_earlier_release() throws IOException {
    var time = FileTime.from(Instant.parse("2027-01-02T08:00:01Z"));
    var earlier = new ZipEntry("relais-backup");
    earlier.setTimeLocal(LocalDateTime.parse("2026-12-24T18:30:00"));

    assertThat(dateOf(new ZipEntry("relais-backup").setLastModifiedTime(time)))
        .isEqualTo("2027-01-02 08:00:01 UTC");
    assertThat(dateOf(earlier)).isEqualTo("2026-12-24 18:30:00 in the time zone of its node");
  }
}
