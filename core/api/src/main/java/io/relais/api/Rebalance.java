package io.relais.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/// The last time that clients were moved between the nodes of a cluster.
///
/// @param sent how many clients were sent on so far
/// @param problem why it has ended before the nodes were even
/// @param lost how many clients were still missing, if it has ended because clients did not return
public record Rebalance(
    boolean running,
    int sent,
    @Nullable String problem,
    @JsonInclude(NON_NULL) @Nullable Integer lost) {

  /// As in release 1.1.0.
  public Rebalance(boolean running, int sent, @Nullable String problem) {
    this(running, sent, problem, null);
  }
}
