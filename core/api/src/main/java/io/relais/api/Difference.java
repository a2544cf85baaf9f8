package io.relais.api;

import static java.util.Objects.requireNonNullElse;

import java.util.List;

/// The changes that make a node or cluster match a declaration. Returned by `PUT
/// /api/v1/declaration`, both for a dry run and after the changes are applied.
///
/// @param changes The entries that are added, changed or removed.
/// @param adopted The number of existing entries that already match the declaration, and count as
///   declared from now on.
/// @param restart The names of the changed settings that take effect only after a restart.
/// @param fingerprint A hash of the changes. Pass the fingerprint of a dry run in the `fingerprint`
///   query parameter to apply the declaration only if the changes are still the same.
/// @param warnings Warnings about data that the changes delete or strand, and about clients that
///   they affect.
public record Difference(
    List<Change> changes,
    int adopted,
    List<String> restart,
    String fingerprint,
    List<String> warnings) {
  public Difference {
    warnings = requireNonNullElse(warnings, List.of()); // an older node sends none
  }

  /// Creates a difference without warnings, for programs written for earlier releases.
  public Difference(List<Change> changes, int adopted, List<String> restart, String fingerprint) {
    this(changes, adopted, restart, fingerprint, List.of());
  }

  /// The change that a declaration makes to one entry.
  ///
  /// @param action What happens to the entry: `add`, `change` or `remove`.
  /// @param section The section of the declaration: `access-rules`, `api-keys`, `boards`,
  ///   `channels`, `configuration` or `users`.
  /// @param name The name of the entry or setting.
  /// @param details The differences as lines that begin with `-` for old values and `+` for new
  ///   values, without secrets. After 40 lines, a final line says how many more there are.
  public record Change(String action, String section, String name, List<String> details) {}
}
