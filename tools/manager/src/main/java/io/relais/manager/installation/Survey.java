package io.relais.manager.installation;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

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
/// @param stamps the content hashes (`Release.stamp`) of the releases whose files on the host are
///   complete and unmodified
public record Survey(
    boolean claimed,
    String process,
    String current,
    String good,
    String packageId,
    boolean clustered,
    boolean joined,
    String dashboardPort,
    List<String> packages,
    List<String> stamps) {
  static final Survey UNCLAIMED =
      new Survey(false, "", "", "", "", false, false, "", List.of(), List.of());

  /// @param output the output of the `survey` shell function, which is empty if the host does not
  ///   belong to this instance
  static Survey parse(String output) throws IOException {
    if (output.isEmpty()) {
      return UNCLAIMED;
    }
    Map<String, String> all = new HashMap<>();
    output
        .lines()
        .map(line -> line.split("=", 2))
        .filter(pair -> pair.length == 2)
        .forEach(pair -> all.put(pair[0], pair[1]));
    UnaryOperator<String> text = name -> all.getOrDefault(name, "");
    if (!all.containsKey("claimed") || !text.apply("process").matches("running|stopped|failed")) {
      throw new IOException(
          "the host's response cannot be parsed, so the state of the node is unknown: "
              + output.lines().limit(2).toList());
    }
    return new Survey(
        true,
        text.apply("process"),
        text.apply("current"),
        text.apply("good"),
        text.apply("package"),
        all.containsKey("clustered"),
        all.containsKey("joined"),
        text.apply("dashboard"),
        List.of(text.apply("packages").split(" ")),
        List.of(text.apply("stamps").split(" ")));
  }

  public boolean isRunning() {
    return process.equals("running");
  }
}
