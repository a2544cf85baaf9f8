package io.relais.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FolderChangesTest {
  private final Path folder;
  private final FolderChanges changes;
  private long nanos;

  FolderChangesTest(@TempDir Path folder) {
    this.folder = folder;
    changes = new FolderChanges(folder, () -> nanos);
  }

  @Test
  void whole_second_timestamps_can_hide_a_change_so_syncs_continue_for_two_seconds()
      throws IOException {
    Files.setLastModifiedTime(folder, FileTime.fromMillis(10_000));

    assertThat(syncsAfter(0)).isTrue();
    assertThat(syncsAfter(100)).isTrue();
    assertThat(syncsAfter(1_800)).isTrue();
    assertThat(syncsAfter(60_000)).as("for a change at the end of the tick").isTrue();
    assertThat(syncsAfter(0)).isFalse();
  }

  @Test
  void with_finer_timestamps_syncs_soon_stop_until_the_next_change() throws IOException {
    Files.setLastModifiedTime(folder, FileTime.fromMillis(10_004));
    assertThat(syncsAfter(0)).isTrue();
    assertThat(syncsAfter(100)).isTrue();
    assertThat(syncsAfter(0)).isFalse();

    Files.setLastModifiedTime(folder, FileTime.fromMillis(10_104));

    assertThat(syncsAfter(0)).isTrue();
  }

  @Test
  void a_failed_sync_is_repeated() throws IOException {
    assertThat(syncsAfter(0)).isTrue();
    nanos += TimeUnit.MINUTES.toNanos(1);

    assertThatIOException()
        .isThrownBy(
            () ->
                changes.ifChanged(
                    () -> {
                      throw new IOException("Input/output error");
                    }));

    assertThat(syncsAfter(0)).isTrue();
  }

  private boolean syncsAfter(long millis) throws IOException {
    nanos += TimeUnit.MILLISECONDS.toNanos(millis);
    var hasSynced = new AtomicBoolean();
    changes.ifChanged(() -> hasSynced.set(true));
    return hasSynced.get();
  }
}
