package io.relais.node.feature;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the CPU limit of a container or a systemd service. The JDK rounds this limit up to whole
/// processors, so a process that exhausts a limit of 0.5 would look only half busy.
final class CpuQuota {
  private static final Logger LOG = LoggerFactory.getLogger(CpuQuota.class);
  private static final double UNLIMITED = Double.POSITIVE_INFINITY;

  private CpuQuota() {}

  /// @param root the root of the file system
  /// @return the number of processors that this process may use; infinite if no limit is known
  static double processors(Path root) {
    double lowest = UNLIMITED;
    try {
      for (String line : Files.readAllLines(root.resolve("proc/self/cgroup"))) {
        String[] fields = line.split(":", 3); // hierarchy ID, controllers, path
        if (fields.length == 3 && fields[1].matches("|(.*,)?cpu(,.*)?")) {
          Path mount = root.resolve(fields[1].isEmpty() ? "sys/fs/cgroup" : "sys/fs/cgroup/cpu");
          // Walk up to the cgroup mount point and take the lowest limit. The limits of parent
          // cgroups apply too, and in a container, the mount point itself may be the container's
          // cgroup.
          Path group = mount.resolve("." + fields[2]).normalize();
          for (; group != null && group.startsWith(mount); group = group.getParent()) {
            lowest = Math.min(lowest, limitOf(group));
          }
        }
      }
    } catch (IOException | NumberFormatException e) {
      LOG.debug("Cannot read a CPU limit from the control groups: {}", e.toString());
    }
    return lowest;
  }

  private static double limitOf(Path group) throws IOException {
    Path version2 = group.resolve("cpu.max");
    if (Files.exists(version2)) {
      String[] values = Files.readString(version2).split(" ", 2);
      return values.length == 2 ? ratio(values[0], values[1]) : UNLIMITED;
    }
    Path version1 = group.resolve("cpu.cfs_quota_us");
    return Files.exists(version1)
        ? ratio(Files.readString(version1), Files.readString(group.resolve("cpu.cfs_period_us")))
        : UNLIMITED;
  }

  private static double ratio(String quota, String period) {
    return quota.equals("max") || quota.startsWith("-")
        ? UNLIMITED
        : Double.parseDouble(quota) / Double.parseDouble(period);
  }
}
