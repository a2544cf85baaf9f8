package io.relais.cluster.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.cluster.state.ReplicaCheck.Report;
import io.relais.storage.Command;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogEntryTest {
  private final byte[] entry = entry(2, new Report(6, 7));

  private static byte[] entry(int format, Report report) {
    return LogEntry.begin(format, new Command.BeginBatch("n1", 3, 12), 4, 5, report).copy();
  }

  /// Before you change this test, read "Rolling upgrades" in docs/internals/releases.md.
  @Test
  void the_header_of_format_2_never_changes() {
    assertThat(HexFormat.of().formatHex(entry))
        .isEqualTo(
            "02"
                + "0000000000000004"
                + "0000000000000005"
                + "0000000000000006"
                + "0000000000000007"
                + "1d026e31030c");
  }

  @Test
  void format_1_can_still_be_read_and_written() {
    byte[] old =
        HexFormat.of().parseHex("01" + "0000000000000004" + "0000000000000005" + "1d026e31030c");

    assertThat(entry(1, new Report(6, 7))).isEqualTo(old);
    assertThat(LogEntry.read(old))
        .isEqualTo(
            new LogEntry(1, new Command.BeginBatch("n1", 3, 12), 4, 5, Report.NONE, List.of()));
  }

  @Test
  void an_unknown_format_is_refused() {
    entry[0] = 99;

    assertThatThrownBy(() -> LogEntry.read(entry)).hasMessageContaining("has the format 99");
  }
}
