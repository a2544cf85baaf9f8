package io.relais.broker.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.settings.SharedPolicy;
import io.relais.cluster.Store;
import io.relais.storage.table.HeapTables;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class RouterTest {
  private static final boolean TRANSIENT = false;
  private static final boolean PERSISTENT = true;

  private final SubscriptionTree tree = new SubscriptionTree(4, SharedPolicy.ROUND_ROBIN);
  private final Store store =
      Store.ofSingleNode(
          "router",
          new HeapTables(),
          0,
          failure -> {
            throw new IllegalStateException(failure);
          });
  private final Router router = new Router(tree, store.durable(), 4, List.of());

  private Route route(String topic) {
    return router.route(topic, topic.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void a_stored_message_is_not_routed_directly_to_persistent_sessions() {
    SubscriptionList persistent = tree.attach("a/#", 1, PERSISTENT);
    SubscriptionList both = tree.attach("a/#", 2, PERSISTENT);
    SubscriptionList other = tree.attach("a/+", 2, TRANSIENT);

    Route route = route("a/b");

    assertThat(route.receivers(true)[2]).containsExactly(other);
    assertThat(route.receivers(true)[1]).isNull();
    assertThat(route.receivers(false)[1]).containsExactly(persistent);
    assertThat(route.receivers(false)[2]).containsExactlyInAnyOrder(both, other);
    assertThat(route.hasPersistents()).isTrue();
  }

  @Test
  void detaching_the_transient_list_keeps_the_persistent_list() {
    SubscriptionList persistent = tree.attach("a", 0, PERSISTENT);
    var _ = tree.attach("a", 0, TRANSIENT);

    tree.detach("a", 0, TRANSIENT);

    assertThat(route("a").receivers(true)[0]).isNull();
    assertThat(route("a").receivers(false)[0]).containsExactly(persistent);
    tree.detach("a", 0, PERSISTENT);
    assertThat(route("a").isEmpty()).isTrue();
    assertThat(route("a").hasPersistents()).isFalse();
  }
}
