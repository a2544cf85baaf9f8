package io.relais.manager.deployment;

import io.relais.api.HistoryStatus;
import io.relais.manager.installation.Installation;
import io.relais.manager.installation.Steps;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Waits for nodes that copy the history. A node is ready before it has the history, so readiness
/// does not show that another node can be removed.
///
/// Owner: the thread that runs the command.
public final class Histories {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(5);

  private final Fleet fleet;
  private final Steps steps;
  private final Duration timeout;

  /// @param timeout how long a copy may make no progress
  public Histories(Fleet fleet, Steps steps, Duration timeout) {
    this.fleet = fleet;
    this.steps = steps;
    this.timeout = timeout;
  }

  /// @param member an item of `GET /api/v1/nodes`
  /// @return empty if the node does not report its history, because it is a single node or is down
  private static String state(@Nullable JsonNode member) {
    return member == null ? "" : member.path("history").path("state").asString("");
  }

  /// Whether members report their history, and none of those histories is complete.
  static boolean areAllIncomplete(Collection<JsonNode> members) {
    return members.stream().anyMatch(member -> problem(member) != null)
        && members.stream().noneMatch(member -> state(member).equals(HistoryStatus.COMPLETE));
  }

  /// Describes what is wrong with a member's history, or returns null if nothing is known to be
  /// wrong.
  public static @Nullable String problem(@Nullable JsonNode member) {
    if (member == null || state(member).isEmpty() || state(member).equals(HistoryStatus.COMPLETE)) {
      return null;
    }
    JsonNode history = member.path("history");
    long total = history.path("totalBytes").asLong(0);
    return "its history is not complete: "
        + history.path("detail").asString(state(member))
        + (total == 0
            ? ""
            : " (%d of %d MiB)"
                .formatted(
                    history.path("copiedBytes").asLong(0) >> 20, Math.ceilDiv(total, 1 << 20)));
  }

  /// Waits as long as the copies to these nodes advance.
  public void awaitComplete(List<Installation> nodes) throws IOException {
    Map<String, JsonNode> members = fleet.members();
    for (Installation node : nodes) {
      if (problem(members.get(node.name())) != null) {
        steps.step(node, "wait until it has the history", () -> await(node));
      }
    }
  }

  private void await(Installation node) throws IOException {
    long progressNanos = steps.environment.nanos();
    long reportNanos = progressNanos;
    while (true) {
      JsonNode member = fleet.members().get(node.name());
      String state = state(member);
      String problem = state.isEmpty() ? "it does not respond" : problem(member);
      long now = steps.environment.nanos();
      if (problem == null) {
        return;
      }
      if (state.equals(HistoryStatus.PARTIAL) || state.equals(HistoryStatus.DAMAGED)) {
        steps.dialog.report("warning: " + node.name() + ": " + problem); // waiting would not help
        return;
      }
      // A node reports `stalled` instead of `copying` if its copy does not advance.
      if (state.equals(HistoryStatus.COPYING)) {
        progressNanos = now;
      } else if (now - progressNanos > timeout.toNanos()) {
        throw new IOException(
            "%s. There was no progress for %d s (--timeout). The node serves clients, and keeps trying; remove no other instance until `relais manager status --check` succeeds"
                .formatted(problem, timeout.toSeconds()));
      }
      if (!state.equals(HistoryStatus.CHECKING) && now - reportNanos >= 0) {
        steps.dialog.report(node.name() + ": " + problem);
        reportNanos = now + REPORT_INTERVAL.toNanos();
      }
      steps.pause(POLL_INTERVAL);
    }
  }
}
