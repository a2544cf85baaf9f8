package io.relais.api;

import com.fasterxml.jackson.annotation.JsonProperty;

/// The status of a device's value, which shows whether the value is current and needs attention.
/// The statuses are ordered from most to least urgent.
public enum ValueStatus {
  /// The device reports a hazard, such as water, smoke or gas, or a problem. This status applies
  /// even if the device is offline.
  @JsonProperty("hazard")
  HAZARD,
  /// The device is offline, or the value has expired.
  @JsonProperty("offline")
  OFFLINE,
  /// The most recent message contained null or something unreadable instead of the value.
  @JsonProperty("missing")
  MISSING,
  /// The value has not been updated for a long time, by default two hours.
  @JsonProperty("stale")
  STALE,
  /// There is no value yet, or nothing indicates that the device is still working.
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
