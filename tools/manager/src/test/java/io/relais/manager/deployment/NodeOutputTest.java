package io.relais.manager.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/// Tests reading what a node prints in a restore or a recovery.
class NodeOutputTest {
  @Test
  void a_command_that_ends_before_its_json_has_failed() {
    String output = "failed\nError: Could not create the Java Virtual Machine.";

    assertThatThrownBy(() -> RecoveredLog.parse(output))
        .isInstanceOf(RecoveredLog.UnrecoverableException.class)
        .hasMessageContaining("Could not create");
    assertThat(StagedBackup.parse(output).failure()).contains("Could not create");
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
