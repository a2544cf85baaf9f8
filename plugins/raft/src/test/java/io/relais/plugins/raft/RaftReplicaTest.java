package io.relais.plugins.raft;

import static io.relais.plugins.raft.LoneNode.TERM;
import static io.relais.plugins.raft.LoneNode.appendRequest;
import static io.relais.plugins.raft.LoneNode.entry;
import static io.relais.plugins.raft.LoneNode.join;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.cluster.log.LogException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RaftReplicaTest {
  @RegisterExtension final LoneNode node = new LoneNode();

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
