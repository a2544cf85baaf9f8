package io.relais.admin.calls;

import io.relais.admin.rest.AuditLog;
import io.relais.admin.rest.Call;
import io.relais.admin.rest.NodeScope;
import io.relais.admin.rest.Operations;
import io.relais.api.Items;
import io.relais.api.Role;
import io.relais.api.Skipping;
import io.relais.api.UnreadMessage;
import io.relais.broker.control.ApiException;
import io.relais.broker.webhook.Webhook;
import io.relais.connectors.Connector;
import io.relais.node.Node;
import io.relais.telemetry.Failures;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// API calls for the messages that a sink, bridge, source or webhook cannot deliver.
public final class FailureCalls {
  private static final int SKIPS_MAX = 1_000_000;

  private record Kind(String word, NodeScope scope, Function<String, @Nullable Failures> find) {
    Failures of(Call call) {
      Failures found = find.apply(call.path("name"));
      if (found == null) {
        throw ApiException.notFound("There is no %s '%s'".formatted(word, call.path("name")));
      }
      return found;
    }
  }

  private final Node node;
  private final AuditLog audit;

  public FailureCalls(Node node, AuditLog audit) {
    this.node = node;
    this.audit = audit;
  }

  public void addTo(Operations operations) {
    NodeScope leader = NodeScope.leader(node.broker().administration().store());
    addList(operations, connector(Connector.Kind.SOURCE, leader));

    for (Kind kind :
        List.of(
            new Kind("sink", leader, node.telemetry()::failures),
            connector(Connector.Kind.BRIDGE, leader),
            new Kind("webhook", NodeScope.CHOSEN, this::ofWebhook))) {
      addList(operations, kind);
      operations
          .post(
              "/api/v1/%ss/{name}/skip".formatted(kind.word),
              Role.OPERATOR,
              "Drop the message that holds up a %s, if it fails once more".formatted(kind.word))
          .query("count", Integer.class, "How many such messages to drop. Default: 1")
          .gives(Skipping.class)
          .of(kind.scope)
          .by(call -> skip(call, kind));
    }
  }

  private static void addList(Operations operations, Kind kind) {
    operations
        .get(
            "/api/v1/%ss/{name}/failures".formatted(kind.word),
            Role.OPERATOR,
            "List the last messages that a %s has given up".formatted(kind.word))
        .givesPageOf(UnreadMessage.class)
        .of(kind.scope)
        .by(
            call ->
                new Items<>(
                    kind.of(call).last().stream().map(TelemetryCalls::told).toList(), null));
  }

  private Kind connector(Connector.Kind kind, NodeScope leader) {
    return new Kind(
        kind.word(), leader, name -> node.connectors().failures(new Connector.Id(kind, name)));
  }

  private @Nullable Failures ofWebhook(String name) {
    return node.webhooks().stream()
        .filter(one -> one.settings().name().equals(name))
        .findFirst()
        .map(Webhook::failures)
        .orElse(null);
  }

  private Skipping skip(Call call, Kind kind) {
    int count = call.number("count", 1, 1, SKIPS_MAX);
    if (!kind.of(call).skip(count)) {
      throw ApiException.conflict(
          "No message holds up the %s '%s'".formatted(kind.word, call.path("name")));
    }
    var skipping = new Skipping(count);
    audit.note(call, null, skipping);
    return skipping;
  }
}
