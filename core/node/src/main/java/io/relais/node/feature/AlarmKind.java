package io.relais.node.feature;

import io.relais.api.AlarmSeverity;

/// A kind of alarm. Alarms are checked once per second.
///
/// @param name the name in the API and in metrics
/// @param raiseAfter how many consecutive checks must fail before the alarm is raised
/// @param clearAfter how many consecutive checks must pass before the alarm is cleared
public record AlarmKind(String name, AlarmSeverity severity, int raiseAfter, int clearAfter) {
  public static AlarmKind warning(String name) {
    return new AlarmKind(name, AlarmSeverity.WARNING, 1, 1);
  }

  public static AlarmKind critical(String name) {
    return new AlarmKind(name, AlarmSeverity.CRITICAL, 1, 1);
  }

  /// Creates a warning for an outage of another server. It is raised only after ten consecutive
  /// failed checks, so that a short outage does not raise it.
  public static AlarmKind outage(String name) {
    return warning(name).after(10, 1);
  }

  public AlarmKind after(int badChecks, int goodChecks) {
    return new AlarmKind(name, severity, badChecks, goodChecks);
  }
}
