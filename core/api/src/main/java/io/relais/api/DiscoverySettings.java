package io.relais.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The settings that apply to all discovered devices. A discovered device is one that is announced
/// in MQTT discovery messages, such as those for Home Assistant. Returned by `GET
/// /api/v1/discovery/settings`.
///
/// @param prefix The topic prefix of Home Assistant discovery messages, as set in
///   `admin.discovery-prefix`.
/// @param ignored Patterns for the names, models and IDs of devices to ignore, in which `*` matches
///   any sequence of characters. A device is never ignored if someone has named it, controlled it,
///   chosen to record it or put it on a dashboard board.
/// @param history The topic filters for automatic recording. If the topic of a device value matches
///   a filter, Relais records the value in the history.
/// @param proposed Up to 200 topic filters that Relais suggests for `history`. They cover the
///   values of the current devices that can be recorded.
/// @param problem Why a device is not recorded as these settings specify. Null if there is no
///   problem.
/// @param sinks The names of the sinks (external destinations, such as InfluxDB or Kafka) that also
///   receive the automatically recorded values. Null if there are none.
public record DiscoverySettings(
    String prefix,
    List<String> ignored,
    List<String> history,
    List<String> proposed,
    @Nullable String problem,
    @JsonInclude(NON_NULL) @Nullable List<String> sinks) {

  /// A request to replace the patterns that exclude devices from discovery. Accepted by `PUT
  /// /api/v1/discovery/ignored`.
  ///
  /// @param patterns Up to 200 case-insensitive patterns for device names, models and IDs, such as
  ///   `Toyota-*`, with up to 200 characters each. `*` matches any sequence of characters. A device
  ///   is never ignored if someone has named it, controlled it, chosen to record it or put it on a
  ///   dashboard board.
  public record Ignored(List<String> patterns) {}

  /// A request to set which discovered devices, including future ones, are recorded automatically
  /// in the history. Accepted by `PUT /api/v1/discovery/history`.
  ///
  /// @param filters Up to 200 topic filters, which replace the current ones. Relais records the
  ///   device values whose topics match.
  /// @param sinks The names of the sinks (external destinations, such as InfluxDB or Kafka) that
  ///   also receive the recorded values. If null or omitted, the sinks are unchanged.
  public record Recorded(
      List<String> filters, @JsonInclude(NON_NULL) @Nullable List<String> sinks) {}

  /// The result of removing several discovered devices. Returned by `DELETE
  /// /api/v1/discovery/devices`.
  ///
  /// @param devices The number of devices that were removed.
  public record Removed(int devices) {}
}
