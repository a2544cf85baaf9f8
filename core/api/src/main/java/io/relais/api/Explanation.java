package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What would happen, and why.
///
/// @param outcome of a PUBLISH `delivered`, `queued`, `no-subscriber`, `denied` or `dropped`; of
///   the others `allowed` or `denied`
/// @param missing nodes of the cluster that did not answer; null: none
public record Explanation(
    String outcome,
    List<Step> steps,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<String> missing) {
  public Explanation {
    steps = List.copyOf(steps);
  }

  public Explanation(String outcome, List<Step> steps) {
    this(outcome, steps, null);
  }

  public record Step(String step, String outcome, String detail) {}
}
