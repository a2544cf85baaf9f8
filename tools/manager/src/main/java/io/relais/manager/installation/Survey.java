package io.relais.manager.installation;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state that the manager has observed on a host. A string is empty if the item does not exist.
/// A release is a package with its configuration files.
///
/// @param claimed whether the installation folder on the host belongs to this instance
/// @param process `running`, `stopped` or `failed`
/// @param current the ID of the release that is running, or that ran last
/// @param good the ID of the last release that passed the manager's checks after starting. A
///   rollback returns to this release
/// @param packageId the package ID of the current release
/// @param clustered whether the instance has a cluster's configuration or data
/// @param joined whether the instance has a cluster's data
/// @param sharedAddress the cluster's one address, for which the manager has installed keepalived
/// @param stamps the content hashes (`Release.stamp`) of the releases whose files on the host are
///   complete and unmodified
/// @param otherOwner the other instance that the host belongs to, or null
public record Survey(
    boolean claimed,
    String process,
    String current,
    String good,
    String packageId,
    boolean clustered,
    boolean joined,
    String dashboardPort,
    String sharedAddress,
    List<String> packages,
    List<String> stamps,
    @Nullable Owner otherOwner,
    ClusterFiles cluster) {
  static final Survey UNCLAIMED = unclaimed(null, ClusterFiles.NONE);

  /// @param output the output of the `survey` shell function, which is empty if the host belongs to
  ///   no instance
  static Survey parse(String output) throws IOException {
    if (output.isEmpty()) {
      return UNCLAIMED;
    }
    ScriptOutput all = ScriptOutput.parse(output);
    if (all.has("owner")) {
      return unclaimed(Owner.parse(all.text("owner")), ClusterFiles.parse(all));
    }
    if (!all.has("claimed") || !all.text("process").matches("running|stopped|failed")) {
      throw new IOException(
          "the host's response cannot be parsed, so the state of the node is unknown: "
              + output.lines().limit(2).toList());
    }
    return new Survey(
        true,
        all.text("process"),
        all.text("current"),
        all.text("good"),
        all.text("package"),
        all.has("clustered"),
        all.has("joined"),
        all.text("dashboard"),
        all.text("address"),
        List.of(all.text("packages").split(" ")),
        List.of(all.text("stamps").split(" ")),
        null,
        ClusterFiles.parse(all));
  }

  private static Survey unclaimed(@Nullable Owner other, ClusterFiles cluster) {
    return new Survey(
        false, "", "", "", "", false, false, "", "", List.of(), List.of(), other, cluster);
  }

  public boolean isRunning() {
    return process.equals("running");
  }
}
