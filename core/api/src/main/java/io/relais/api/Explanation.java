package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What would happen to a PUBLISH, SUBSCRIBE or CONNECT packet, and why. Returned by `POST
/// /api/v1/explain/publish`, `POST /api/v1/explain/subscribe` and `POST /api/v1/explain/connect`.
///
/// @param outcome The overall result. For PUBLISH it is `delivered`, `queued`, `no-subscriber`,
///   `denied` or `dropped`. For SUBSCRIBE and CONNECT it is `allowed` or `denied`.
/// @param steps The checks and actions that lead to the outcome, in order.
/// @param missing The names of the cluster nodes that did not respond, so `steps` may omit the
///   subscribers on those nodes. Null if all queried nodes responded.
public record Explanation(
    String outcome,
    List<Step> steps,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<String> missing) {
  public Explanation {
    steps = List.copyOf(steps);
  }

  /// Creates an explanation with `missing` set to null, which means that all cluster nodes
  /// responded.
  public Explanation(String outcome, List<Step> steps) {
    this(outcome, steps, null);
  }

  /// One check or action in an [Explanation] of what would happen to an MQTT packet.
  ///
  /// @param step The stage of processing, such as `authentication`, `authorization`, `rewrite`,
  ///   `match`, `deliver` or `data-rule`.
  /// @param outcome The result of the step, such as `allowed`, `denied`, `assumed`, `matched`,
  ///   `near-miss`, `delivered`, `queued` or `dropped`. `assumed` means that the explanation relies
  ///   on an assumption, and `near-miss` marks a topic or filter that almost matches, such as one
  ///   that differs only in letter case.
  /// @param detail A description of the result in English, such as the access rule that decided.
  public record Step(String step, String outcome, String detail) {}
}
