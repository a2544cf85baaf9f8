package io.relais.features.alarms;

import io.relais.api.AlarmSeverity;
import io.relais.node.feature.AlarmKind;
import java.util.Locale;

/// The kinds of alarms about the broker itself, such as a nearly full disk or an unreachable
/// cluster node.
enum NodeAlarm {
  MEMORY_HIGH(AlarmSeverity.WARNING, 10, 30),
  DISK_NEARLY_FULL(AlarmSeverity.CRITICAL, 1, 10),
  SYNC_SLOW(AlarmSeverity.WARNING, 10, 30),
  CONNECTIONS_HIGH(AlarmSeverity.WARNING, 3, 10),
  STORE_NEARLY_FULL(AlarmSeverity.WARNING, 3, 10),
  CERTIFICATE_EXPIRES(AlarmSeverity.WARNING, 1, 1),
  LISTENER_DOWN(AlarmSeverity.CRITICAL, 2, 2),
  CONNECTS_REFUSED(AlarmSeverity.WARNING, 3, 30),
  MESSAGES_DROPPED(AlarmSeverity.WARNING, 3, 30),
  CONTROL_CHARACTERS(AlarmSeverity.WARNING, 1, 1),
  NODE_STALLS(AlarmSeverity.CRITICAL, 1, 10),
  CPU_HIGH(AlarmSeverity.WARNING, 3, 30),
  CONFIGURATION_DIFFERS(AlarmSeverity.WARNING, 1, 1),
  NODE_GONE(AlarmSeverity.CRITICAL, 1, 1),
  NO_QUORUM(AlarmSeverity.CRITICAL, 5, 3),
  NODE_SLOW(AlarmSeverity.WARNING, 1, 10),
  REPLICA_DIFFERS(AlarmSeverity.CRITICAL, 1, 1),
  STORE_DAMAGED(AlarmSeverity.CRITICAL, 1, 1),
  NODE_DIVERGED(AlarmSeverity.CRITICAL, 1, 1),
  NODE_CLONED(AlarmSeverity.WARNING, 1, 1),
  NODE_STEPPED_ASIDE(AlarmSeverity.CRITICAL, 1, 3),
  UPGRADE_PENDING(AlarmSeverity.WARNING, 1, 1),
  LOG_LOST(AlarmSeverity.CRITICAL, 1, 1),
  DIRECTORY_FAILING(AlarmSeverity.CRITICAL, 5, 1),
  PLUGIN_FAILING(AlarmSeverity.CRITICAL, 1, 1);

  @SuppressWarnings("ImmutableEnumChecker") // AlarmKind is a record of immutable values
  final AlarmKind kind;

  NodeAlarm(AlarmSeverity severity, int raiseAfter, int clearAfter) {
    kind =
        new AlarmKind(
            name().toLowerCase(Locale.ROOT).replace('_', '-'), severity, raiseAfter, clearAfter);
  }
}
