package io.relais.plugins.raft;

import static io.relais.plugins.raft.LoneNode.TERM;
import static io.relais.plugins.raft.LoneNode.appendRequest;
import static io.relais.plugins.raft.LoneNode.entry;
import static io.relais.plugins.raft.LoneNode.join;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.cluster.log.LogException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RaftReplicaTest {
  private LoneNode node;

  @BeforeEach
  void create(@TempDir Path folder) {
    node = new LoneNode(folder);
  }

  @AfterEach
  void close() {
    node.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_failure_to_apply_an_entry_is_reported_before_the_next_entry(boolean isError)
      throws IOException {
    var reported = new CompletableFuture<List<Throwable>>();
    node.onApply =
        at -> {
          if (at.index() > 0) {
            reported.complete(List.copyOf(node.failures));
          } else if (isError) {
            throw new OutOfMemoryError("simulated");
          } else {
            throw new IllegalStateException("simulated");
          }
        };
    node.openAsFollower();

    node.append(appendRequest("n2", TERM, entry(TERM, 0), entry(TERM, 1)).setLeaderCommit(1));

    assertThat(join(reported)).hasSize(1);
    assertThat(node.failures.getFirst())
        .isInstanceOf(LogException.class)
        .hasRootCauseMessage("simulated");
  }
}
