package io.relais.api;

import static java.util.Objects.requireNonNullElse;

import java.util.List;

/// What it takes to make a node or cluster match a declaration.
///
/// @param adopted how many entries exist already as they should, and count as declared from now on
/// @param restart keys of the configuration that take effect after a restart
/// @param fingerprint is the same for the same changes
/// @param warnings data that the changes delete or strand, and clients that they affect
public record Difference(
    List<Change> changes,
    int adopted,
    List<String> restart,
    String fingerprint,
    List<String> warnings) {
  public Difference {
    warnings = requireNonNullElse(warnings, List.of()); // an older node sends none
  }

  /// As in release 1.1.0.
  public Difference(List<Change> changes, int adopted, List<String> restart, String fingerprint) {
    this(changes, adopted, restart, fingerprint, List.of());
  }

  /// @param action `add`, `change` or `remove`
  /// @param section like `users`
  /// @param details lines that begin with `-` or `+`, without secrets
  public record Change(String action, String section, String name, List<String> details) {}
}
