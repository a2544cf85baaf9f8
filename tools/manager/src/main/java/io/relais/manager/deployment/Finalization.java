package io.relais.manager.deployment;

import io.relais.manager.installation.Steps;
import java.io.IOException;
import java.util.List;

/// Finalizes the upgrade of a cluster, which switches it to the cluster format of its new version.
/// That ends the possibility of a rollback, so it is never a silent part of an upgrade.
public record Finalization(Fleet fleet, Steps steps) {
  private static final List<String> PLAN =
      List.of(
          "All instances run the new version. Finalizing the upgrade enables its remaining features and fixes.",
          "Afterwards, you cannot roll back to the previous version.");

  /// Finalizes a pending upgrade if the user agrees, and otherwise says how to do that later.
  ///
  /// @param mayAsk whether a person can respond to a prompt
  public void offer(boolean mayAsk) throws IOException {
    if (mayAsk && steps.dialog.approves(PLAN)) {
      finalizeUpgrade();
    } else {
      steps.dialog.report(
          "The upgrade is not finalized, so some features and fixes are off. When you no longer need a rollback, run `relais manager finalize`.");
    }
  }

  /// Finalizes a pending upgrade, and fails if the user declines.
  public void run() throws IOException {
    if (!isPending()) {
      requireOneVersion();
      steps.dialog.report("There is no upgrade to finalize.");
      return;
    }
    steps.approve(PLAN);
    finalizeUpgrade();
  }

  public boolean isPending() throws IOException {
    return fleet.members().values().stream()
        .anyMatch(member -> member.path("upgradePending").asBoolean(false));
  }

  /// A cluster reports no pending upgrade while a member is down or runs the previous version.
  private void requireOneVersion() throws IOException {
    List<String> versions =
        fleet.members().values().stream()
            .map(
                member ->
                    member.path("state").asString("").equals("gone")
                        ? ""
                        : member.path("version").asString(""))
            .distinct()
            .toList();
    if (versions.size() > 1) {
      throw new IOException(
          "To finalize an upgrade, all instances must be running the same version; see `relais manager status`");
    }
  }

  private void finalizeUpgrade() throws IOException {
    steps.step("finalize the upgrade", () -> fleet.change("PUT", "/api/v1/cluster/finalize", null));
  }
}
