package io.relais.node.feature;

import io.relais.api.Items;
import io.relais.api.Role;
import io.relais.api.Skipping;
import io.relais.api.UnreadMessage;
import io.relais.rest.AuditLog;
import io.relais.rest.Call;
import io.relais.rest.NodeScope;
import io.relais.rest.Operations;
import io.relais.rest.Payloads;
import io.relais.rules.Failures;
import io.relais.rules.RuleErrors;
import io.relais.runtime.problem.ApiException;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The REST endpoints for messages that a component, such as a sink, cannot deliver.
///
/// @param kind the name of the component type in paths and messages, such as `sink`
/// @param byName looks up a component's failures by its name, and returns null if there is no such
///   component
public record FailureEndpoints(
    String kind, NodeScope scope, Function<String, @Nullable Failures> byName) {
  private static final int SKIPS_MAX = 1_000_000;

  public void addListTo(Operations operations) {
    operations
        .get(
            "/api/v1/%ss/{name}/failures".formatted(kind),
            Role.OPERATOR,
            "List the most recent messages that a %s gave up on".formatted(kind))
        .givesPageOf(UnreadMessage.class)
        .of(scope)
        .handler(call -> toApi(failures(call).last()));
  }

  /// Adds the endpoint that lists failures, and the endpoint that skips an undeliverable message
  /// that is holding up later ones.
  public void addTo(Operations operations, AuditLog audit) {
    addListTo(operations);
    operations
        .post(
            "/api/v1/%ss/{name}/skip".formatted(kind),
            Role.OPERATOR,
            "Set aside the message that is blocking a %s, if it fails again".formatted(kind))
        .query("count", Integer.class, "How many such messages to skip. Default: 1")
        .gives(Skipping.class)
        .of(scope)
        .handler(call -> skip(call, audit));
  }

  private Failures failures(Call call) {
    Failures found = byName.apply(call.path("name"));
    if (found == null) {
      throw ApiException.notFound("There is no %s '%s'".formatted(kind, call.path("name")));
    }
    return found;
  }

  private Skipping skip(Call call, AuditLog audit) {
    int count = call.number("count", 1, 1, SKIPS_MAX);
    String obstacle = failures(call).skipObstacle();
    if (obstacle != null) {
      throw ApiException.conflict(obstacle);
    }
    if (!failures(call).skip(count)) {
      throw ApiException.conflict(
          "No message is blocking the %s '%s'".formatted(kind, call.path("name")));
    }
    var skipping = new Skipping(count);
    audit.note(call, null, skipping);
    return skipping;
  }

  public static Items<UnreadMessage> toApi(List<RuleErrors.Unread> messages) {
    return new Items<>(messages.stream().map(FailureEndpoints::toApi).toList(), null);
  }

  private static UnreadMessage toApi(RuleErrors.Unread message) {
    var payload = Payloads.encode(message.payload());
    return new UnreadMessage(
        message.time(),
        message.topic(),
        payload.payload(),
        payload.encoding(),
        message.reason(),
        message.detail());
  }
}
