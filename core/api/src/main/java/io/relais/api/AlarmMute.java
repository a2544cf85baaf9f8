package io.relais.api;

/// A request to suppress the notifications of an alarm, even if the alarm clears and is raised
/// again. Accepted by `PUT /api/v1/alarms/{id}/mute`.
///
/// @param seconds How long to mute the alarm from now, in seconds, up to 31,536,000 (365 days). 0
///   unmutes the alarm.
public record AlarmMute(long seconds) {}
