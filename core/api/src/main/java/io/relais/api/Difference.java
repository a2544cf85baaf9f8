package io.relais.api;

import java.util.List;

/// The changes that make a node or cluster match a declaration, which is the desired set of users,
/// access rules and other configuration that `relais ctl apply` reads from YAML files. Returned by
/// `PUT /api/v1/declaration`, both for a dry run and after the changes are applied.
///
/// @param changes The entries that are added, changed or removed.
/// @param adopted The number of existing entries that already match the declaration, and that
///   `relais ctl apply` manages from now on.
/// @param restart The names of the changed settings that take effect only after a restart.
/// @param fingerprint A hash of the changes. Pass the fingerprint of a dry run in the `fingerprint`
///   query parameter to apply the declaration only if the changes are still the same.
/// @param warnings Warnings about stored data that the changes delete or leave unused, such as the
///   messages of a removed queue, and about clients that the changes affect.
public record Difference(
    List<Change> changes,
    int adopted,
    List<String> restart,
    String fingerprint,
    List<String> warnings) {
  /// The change to one entry, such as a user or a setting, that is needed to match a declaration
  /// (the desired configuration that `relais ctl apply` reads from YAML files).
  ///
  /// @param action What happens to the entry: `add`, `change` or `remove`.
  /// @param section The section of the declaration: `access-rules`, `api-keys`, `boards`,
  ///   `channels`, `configuration` or `users`.
  /// @param name The name of the entry or setting.
  /// @param details The differences as lines that begin with `-` for old values and `+` for new
  ///   values, without secrets. After 40 lines, a final line says how many more there are.
  public record Change(String action, String section, String name, List<String> details) {}
}
