package io.relais.api;

import com.fasterxml.jackson.annotation.JsonProperty;

/// The status of a device's value, which shows whether the value is current and needs attention.
/// The statuses are ordered from most to least urgent.
public enum ValueStatus {
  /// The device reports a hazard: it has detected water, smoke or gas, or it signals a problem. The
  /// value keeps this status even if the device goes offline.
  @JsonProperty("hazard")
  HAZARD,
  /// The device is offline, or the value was not updated within the expiry time that the device
  /// announced (`expire_after`).
  @JsonProperty("offline")
  OFFLINE,
  /// The most recent message contained null or something unreadable instead of the value.
  @JsonProperty("missing")
  MISSING,
  /// The value is outdated: it has not been updated for a long time (two hours by default), the
  /// device's messages have omitted it for 15 minutes, or the device has since sent a state that
  /// means neither on nor off.
  @JsonProperty("stale")
  STALE,
  /// No value has arrived yet, or Relais cannot tell whether the device is online.
  @JsonProperty("unknown")
  UNKNOWN,
  /// The device has reported that it is asleep.
  @JsonProperty("asleep")
  ASLEEP,
  /// The value is current, and no problem is known.
  @JsonProperty("ok")
  OK;

  /// Returns whether the value needs attention, which is true for `HAZARD`, `OFFLINE`, `MISSING`
  /// and `STALE`.
  public boolean isTrouble() {
    return compareTo(UNKNOWN) < 0;
  }
}
