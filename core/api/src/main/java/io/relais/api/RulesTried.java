package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How proposed access rules would affect current clients, their subscriptions and recent messages.
/// Returned by `POST /api/v1/authorization/rules/try`.
///
/// @param checkedSubscriptions The number of existing subscriptions that were checked, summed over
///   all nodes. Each node checks up to 100,000.
/// @param checkedPublishes The number of recently published messages that were checked, summed over
///   all nodes. Each node keeps only a sample of its recent messages, and checks up to 10,000.
/// @param truncated Whether the result is incomplete, because a node reached a limit or did not
///   respond.
/// @param changes The decisions that would change, up to about 500 per node.
/// @param missing The cluster nodes that did not respond. Null if all nodes responded.
public record RulesTried(
    int checkedSubscriptions,
    int checkedPublishes,
    boolean truncated,
    List<AccessChange> changes,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<String> missing) {
  public RulesTried {
    changes = List.copyOf(changes);
  }

  /// A request of one client that the proposed access rules would decide differently from the
  /// current rules.
  ///
  /// @param action The request: `publish`, `subscribe` or `connect`. A client whose `connect`
  ///   becomes denied would be disconnected.
  /// @param clientId The client ID.
  /// @param username The client's user name. Null if the client is anonymous or offline.
  /// @param topic The topic for `publish`, the topic filter for `subscribe`, and an empty string
  ///   for `connect`.
  /// @param before The decision of the current rules: `allow`, `deny` or `part`. `part` means that
  ///   a subscription is granted, but messages on some of its topics are withheld.
  /// @param after The decision of the proposed rules: `allow`, `deny` or `part`. `part` means that
  ///   a subscription is granted, but messages on some of its topics are withheld.
  /// @param ruleBefore The zero-based index of the current rule that decides. Null if no current
  ///   rule matches.
  /// @param rule The zero-based index of the proposed rule that would decide. Null if no proposed
  ///   rule matches.
  public record AccessChange(
      String action,
      String clientId,
      @Nullable String username,
      String topic,
      String before,
      String after,
      @Nullable Integer ruleBefore,
      @Nullable Integer rule) {}
}
