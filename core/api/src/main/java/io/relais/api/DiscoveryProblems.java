package io.relais.api;

import java.util.List;

/// What keeps devices out of the list of discovered ones.
///
/// @param limitReached whether Relais has left out messages or devices
public record DiscoveryProblems(List<Invalid> invalid, boolean limitReached) {
  public record Invalid(String topic, String reason) {}
}
