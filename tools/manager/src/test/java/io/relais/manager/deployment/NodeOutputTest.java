package io.relais.manager.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests reading what a node prints in a restore or a recovery. The sentences are those of release
/// 1.3.0, which has no `--json`, and must stay readable.
class NodeOutputTest {
  @Test
  void the_sentences_of_a_recovery_are_read() throws IOException {
    String output =
        """
        succeeded
        Kept this node's data up to entry 212 of the log:
        format             9
        position           207
        log time           2027-01-04T05:22:37.125Z
        last write         2027-01-04T05:22:38Z
        history            none
        OK

        The log is damaged after entry 212, but had entries up to 214.
        The configuration does not list lyon-1, so the new cluster has no such member. Stop each omitted node.
        The previous files are in /var/lib/relais/before-recovery-1. Delete that folder once everything works.
        Next: start lyon-3. It is a cluster of one, to which you can add nodes.
        """;

    assertThat(RecoveredLog.parse(output))
        .isEqualTo(
            new RecoveredLog(
                Instant.parse("2027-01-04T05:22:37.125Z"),
                207,
                0,
                List.of("The log is damaged after entry 212, but had entries up to 214.")));
    assertThat(
            RecoveredLog.parse(
                "failed\nrelais: The node 'lyon-3' has no cluster data. Run this on a node that still has its disk"))
        .isNull();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "The passphrase is wrong, so nothing was restored | WRONG_PASSPHRASE",
        "This backup has no passphrase, or lacks an encryption key. Everything else was restored | KEY_MISSING",
        "/etc/relais/restore-secrets/keys lacks a key that this backup needs. Everything else was restored | KEY_MISSING",
        "The backup is damaged: invalid block type | FAILED"
      })
  void the_sentences_of_a_failed_restore_are_read(String sentence, StagedBackup.Result result) {
    StagedBackup staged = StagedBackup.parse("failed\nformat             9\nrelais: " + sentence);

    assertThat(staged.result()).isEqualTo(result);
    assertThat(staged.failure()).doesNotContain("relais:", "format", "Everything else");
  }

  @Test
  void the_sentences_of_a_restore_without_the_key_are_read() {
    assertThat(StagedBackup.parse("succeeded\nsecrets            encryption key is missing\n"))
        .isEqualTo(new StagedBackup(StagedBackup.Result.RESTORED, null, false, null));
  }

  @Test
  void json_counts_whatever_the_sentences_say() throws IOException {
    String json =
        "[0.1s][warning][aot] no cache\n{\"result\":\"%s\",\"mess\nage\":\"%s\"}\nrelais: has no cluster data";

    assertThat(RecoveredLog.parse("failed\n" + json.formatted("no-data", "vide"))).isNull();
    assertThatThrownBy(() -> RecoveredLog.parse("failed\n" + json.formatted("failed", "cassé")))
        .isInstanceOf(RecoveredLog.UnrecoverableException.class)
        .hasMessage("cassé");
    assertThat(StagedBackup.parse("failed\n" + json.formatted("wrong-passphrase", "non")).result())
        .isEqualTo(StagedBackup.Result.WRONG_PASSPHRASE);
  }
}
