package io.relais.features.webhooks;

import io.relais.api.Items;
import io.relais.api.Role;
import io.relais.api.SinkCheck;
import io.relais.node.config.WebhookEvent;
import io.relais.node.feature.FailureEndpoints;
import io.relais.node.feature.Probe;
import io.relais.rest.AuditLog;
import io.relais.rest.Call;
import io.relais.rest.NodeScope;
import io.relais.rest.Operations;
import io.relais.runtime.Clock;
import io.relais.runtime.WebService;
import io.relais.runtime.problem.ApiException;
import java.time.Instant;

/// The REST endpoints for webhooks.
record WebhookEndpoints(Webhooks webhooks, String node, AuditLog audit, Clock clock) {

  void addTo(Operations operations) {
    operations
        .get("/api/v1/webhooks", Role.VIEWER, "List webhooks with their status")
        .givesPageOf(io.relais.api.Webhook.class)
        .of(NodeScope.listed(io.relais.api.Webhook.class))
        .handler(call -> new Items<>(webhooks.all().stream().map(this::describe).toList(), null));
    operations
        .post(
            "/api/v1/webhooks/{name}/test",
            Role.OPERATOR,
            "Test a webhook by sending an empty list of events")
        .readOnly()
        .gives(SinkCheck.class)
        .of(NodeScope.CHOSEN)
        .handler(this::test);
    new FailureEndpoints(
            "webhook",
            NodeScope.CHOSEN,
            name -> webhooks.find(name).map(webhook -> webhook.failures()).orElse(null))
        .addTo(operations, audit);
  }

  private SinkCheck test(Call call) {
    String name = call.path("name");
    var webhook =
        webhooks
            .find(name)
            .orElseThrow(() -> ApiException.notFound("There is no webhook '" + name + "'"));
    return Probe.timed(clock, webhook::test);
  }

  private io.relais.api.Webhook describe(Webhook webhook) {
    WebhookState state = webhook.state();
    return new io.relais.api.Webhook(
        webhook.settings().name(),
        WebService.shown(webhook.settings().url()),
        webhook.settings().events().stream().map(WebhookEvent::label).toList(),
        webhook.settings().topics(),
        state.queued(),
        state.sent(),
        state.retries(),
        state.droppedQueueFull(),
        state.droppedFailed(),
        state.droppedRefused(),
        state.lastError(),
        state.lastErrorMillis() == 0 ? null : Instant.ofEpochMilli(state.lastErrorMillis()),
        webhook.problem(),
        node);
  }
}
