package io.relais.node.feature;

import io.relais.api.AlarmSeverity;

/// A kind of alarm. Alarms are checked once a second.
///
/// @param name in the API and in metrics
/// @param raiseAfter how many checks in a row must be bad before it is raised
/// @param clearAfter how many must be good before it is cleared
public record AlarmKind(String name, AlarmSeverity severity, int raiseAfter, int clearAfter) {
  public static AlarmKind warning(String name) {
    return new AlarmKind(name, AlarmSeverity.WARNING, 1, 1);
  }

  public static AlarmKind critical(String name) {
    return new AlarmKind(name, AlarmSeverity.CRITICAL, 1, 1);
  }

  /// A warning about another server, for which a short outage is no reason.
  public static AlarmKind outage(String name) {
    return warning(name).after(10, 1);
  }

  public AlarmKind after(int badChecks, int goodChecks) {
    return new AlarmKind(name, severity, badChecks, goodChecks);
  }
}
