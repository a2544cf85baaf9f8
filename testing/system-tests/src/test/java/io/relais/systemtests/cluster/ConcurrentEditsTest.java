package io.relais.systemtests.cluster;

import static io.relais.systemtests.api.Api.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.api.Api;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Checks that conditional saves on different nodes exclude each other.
@Tag("cluster")
class ConcurrentEditsTest {
  private static final String USER = "/api/v1/users/ann";
  private static final List<String> NAMES = List.of("n1", "n2", "n3");

  @RegisterExtension private final ProcessCluster nodes = new ProcessCluster();

  @Test
  void of_simultaneous_saves_that_began_with_one_version_one_succeeds()
      throws InterruptedException, ExecutionException {
    nodes.embed();
    nodes.create(NAMES.toArray(String[]::new));
    nodes
        .api("n1")
        .post("/api/v1/users", json("{'username': 'ann', 'password': 'a long password'}"))
        .is(201);
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int round = 0; round < 10; round++) {
        String version = nodes.api("n1").get(USER).headers().firstValue("ETag").orElseThrow();
        List<Callable<Integer>> saves = new ArrayList<>();
        for (String name : NAMES) {
          Api api = nodes.api(name);
          String body = json("{'groups': ['%s-%d']}".formatted(name, round));
          saves.add(() -> api.send("PUT", USER, body, "If-Match", version).status());
        }

        List<Integer> statuses = new ArrayList<>();
        for (Future<Integer> status : threads.invokeAll(saves)) {
          statuses.add(status.get());
        }

        assertThat(statuses).containsExactlyInAnyOrder(204, 412, 412);
        assertThat(nodes.api("n1").get(USER).get("groups").get(0).asString())
            .isEqualTo(NAMES.get(statuses.indexOf(204)) + "-" + round);
      }
    }
  }
}
