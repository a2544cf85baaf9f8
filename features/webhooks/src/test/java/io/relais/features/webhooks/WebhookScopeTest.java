package io.relais.features.webhooks;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Mount;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class WebhookScopeTest {
  private static final List<String> FILTERS = List.of("#", "$events/client/connected");

  private final WebhookScope acme = new WebhookScope("acme", new Mount("acme/"));

  @Test
  void a_webhook_of_a_tenant_listens_only_below_its_mount_point() {
    assertThat(acme.brokerFilters(FILTERS))
        .containsExactly("acme/#", "$tenant/acme/$events/client/connected");
    assertThat(List.of("acme/a", "acme", "acme/$a", "globex/a"))
        .filteredOn(acme::contains)
        .containsExactly("acme/a");
  }

  @Test
  void a_tenant_learns_only_the_ids_of_its_own_clients() {
    assertThat(acme.localClientId("$tenant/acme/pump")).isEqualTo("pump");
    assertThat(acme.localClientId("$tenant/acme2/pump")).isNull();
    assertThat(acme.localClientId("backend")).isNull();
  }

  @Test
  void a_webhook_of_an_unknown_tenant_sees_nothing_and_says_why() {
    WebhookScope unknown = WebhookScope.of("acme", Map.of());

    assertThat(unknown.brokerFilters(FILTERS)).isEmpty();
    assertThat(unknown.contains("acme/a")).isFalse();
    assertThat(unknown.problem()).contains("'acme' does not exist");
  }
}
