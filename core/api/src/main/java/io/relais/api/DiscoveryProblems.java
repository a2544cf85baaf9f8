package io.relais.api;

import java.util.List;

/// The problems that prevent Relais from discovering devices through their MQTT discovery messages,
/// such as those for Home Assistant. Returned by `GET /api/v1/discovery/problems`.
///
/// @param invalid Up to 1,000 discovery messages that Relais cannot use.
/// @param limitReached Whether Relais has ignored messages or devices because it reached a limit,
///   such as the maximum number of discovered devices.
public record DiscoveryProblems(List<Invalid> invalid, boolean limitReached) {
  /// An invalid discovery message.
  ///
  /// @param topic The topic of the message.
  /// @param reason What is wrong with the message.
  public record Invalid(String topic, String reason) {}
}
