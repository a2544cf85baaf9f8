package io.relais.plugins.raft;

import static io.relais.plugins.raft.SegmentFile.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EntryReaderTest {
  private static final int MIB = 1 << 20;
  private static final List<LogEntryProto> SMALL =
      List.of(entry(1, 0, 0), entry(1, 1, 200), entry(1, 2, 20));

  private final Path file;

  EntryReaderTest(@TempDir Path folder) {
    file = folder.resolve("log_0-2");
  }

  private EntryReader readerOfFile(List<LogEntryProto> entries) throws IOException {
    List<Integer> offsets = SegmentFile.write(file, entries);
    return new EntryReader(
        index ->
            index < offsets.size()
                ? new EntryReader.OnDisk(
                    TermIndex.valueOf(1, index), file, 0, offsets.get((int) index))
                : null,
        256 * MIB);
  }

  private static EntryReader readerOfCache(int entryBytes, long heapBytes) {
    var cached = new EntryReader.Cached(entry(1, 0, entryBytes));
    return new EntryReader(_ -> cached, heapBytes);
  }

  @Test
  void entries_are_read_from_their_file() throws IOException {
    EntryReader reader = readerOfFile(SMALL);

    assertThat(reader.readBatch(0, 3)).isEqualTo(SMALL);
    assertThat(reader.read(3)).isNull();
    assertThatThrownBy(() -> reader.readBatch(2, 4)).hasMessage("Entry 3 is not in the log");
  }

  @Test
  void a_large_entry_takes_only_its_own_size_in_memory() throws IOException {
    LogEntryProto large = entry(1, 1, 8 * MIB);
    EntryReader reader = readerOfFile(List.of(entry(1, 0, 8 * MIB), large));
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    long before = threads.getCurrentThreadAllocatedBytes();
    LogEntryProto read = reader.read(1);
    long allocated = threads.getCurrentThreadAllocatedBytes() - before;

    assertThat(large.equals(read)).isTrue();
    assertThat(allocated).isLessThan(12 * MIB);
  }

  @Test
  void a_truncated_segment_is_found_under_another_name() throws IOException {
    EntryReader reader = readerOfFile(SMALL);

    Files.move(file, file.resolveSibling("log_0-7"));

    assertThat(reader.read(1)).isEqualTo(SMALL.get(1));
  }

  @Test
  void every_flipped_bit_and_every_truncation_is_an_error() throws IOException {
    EntryReader reader = readerOfFile(List.of(entry(1, 0, 130)));
    byte[] intact = Files.readAllBytes(file);

    for (int at = "RaftLog1".length(); at < intact.length; at++) {
      byte[] flipped = intact.clone();
      flipped[at] ^= (byte) (1 << at % 8);
      for (byte[] damaged : List.of(flipped, Arrays.copyOf(intact, at))) {
        Files.write(file, damaged);
        assertThatThrownBy(() -> reader.read(0))
            .hasMessageContaining("Entry 0 at byte 8 of " + file + " is corrupt or missing");
      }
    }
  }

  @Test
  void an_entry_of_another_term_is_an_error() throws IOException {
    EntryReader reader = readerOfFile(List.of(entry(2, 0, 10)));

    assertThatThrownBy(() -> reader.read(0)).hasMessageContaining("corrupt or missing");
  }

  @Test
  void a_batch_is_limited_by_the_heap_but_has_at_least_one_entry() throws IOException {
    assertThat(readerOfCache(MIB, 256 * MIB).readBatch(0, 100).size()).isEqualTo(8);
    assertThat(readerOfCache(16 * MIB, 256 * MIB).readBatch(0, 100).size()).isEqualTo(1);
  }

  @Test
  void a_batch_fits_the_frames_and_the_write_queue_of_a_follower() throws IOException {
    assertThat(readerOfCache(12 * MIB, 4096L * MIB).readBatch(0, 100).size()).isEqualTo(2);
    assertThat(readerOfCache(1, 4096L * MIB).readBatch(0, 1_000).size()).isEqualTo(256);
  }
}
