package io.relais.admin.monitor;

import java.time.Duration;

/// The thresholds for alarms. 0 turns an alarm off.
///
/// @param heapPercent heap in use after a garbage collection
/// @param diskFreeBytes free space on the disk of the data directory
/// @param sync average time of a sync
/// @param storePercent how much of the store's limits is used
/// @param certificate time until a certificate expires
/// @param refusedConnects per second
/// @param droppedMessages per second
/// @param stall how long a loop or the applier is blocked
public record AlarmLimits(
    int heapPercent,
    long diskFreeBytes,
    Duration sync,
    int connectionsPercent,
    int storePercent,
    Duration certificate,
    int refusedConnects,
    int droppedMessages,
    Duration stall,
    int cpuPercent) {}
