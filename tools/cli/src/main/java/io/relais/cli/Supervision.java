package io.relais.cli;

import java.util.Map;

/// Tells a node that runs as a service from a node that a person has started in a terminal.
final class Supervision {
  private Supervision() {}

  /// Whether systemd or the container image has started this process. The answer does not depend on
  /// a setting in the unit or the configuration file, because an upgrade may keep those files.
  static boolean isService(Map<String, String> environment, long pid) {
    return !environment.getOrDefault("NOTIFY_SOCKET", "").isEmpty()
        // For units that are not of `Type=notify`. A desktop's terminal inherits the variable, but
        // with the ID of another process.
        || Long.toString(pid).equals(environment.get("SYSTEMD_EXEC_PID"))
        || environment.containsKey(Heartbeat.VARIABLE);
  }
}
