package io.relais.admin.calls;

import io.relais.admin.rest.NodeScope;
import io.relais.admin.rest.Operations;
import io.relais.api.Items;
import io.relais.api.Role;
import io.relais.api.Webhook;
import io.relais.broker.access.WebService;
import io.relais.broker.webhook.WebhookEvent;
import io.relais.broker.webhook.WebhookState;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;

/// API calls for webhooks.
public final class WebhookCalls {
  private final Supplier<List<io.relais.broker.webhook.Webhook>> webhooks;
  private final String node;

  public WebhookCalls(Supplier<List<io.relais.broker.webhook.Webhook>> webhooks, String node) {
    this.node = node;
    this.webhooks = webhooks;
  }

  public void addTo(Operations operations) {
    operations
        .get("/api/v1/webhooks", Role.VIEWER, "List webhooks and whether they work")
        .givesPageOf(Webhook.class)
        .of(NodeScope.listed(Webhook.class))
        .by(call -> new Items<>(webhooks.get().stream().map(this::told).toList(), null));
  }

  private Webhook told(io.relais.broker.webhook.Webhook one) {
    WebhookState state = one.state();
    return new Webhook(
        one.settings().name(),
        WebService.shown(one.settings().url()),
        one.settings().events().stream().map(WebhookEvent::label).toList(),
        one.settings().topics(),
        state.queued(),
        state.sent(),
        state.retries(),
        state.droppedQueueFull(),
        state.droppedFailed(),
        state.droppedRefused(),
        state.lastError(),
        state.lastErrorMillis() == 0 ? null : Instant.ofEpochMilli(state.lastErrorMillis()),
        node);
  }
}
