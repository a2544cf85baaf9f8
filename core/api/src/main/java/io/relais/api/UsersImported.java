package io.relais.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of importing MQTT users. Returned by `POST /api/v1/users/import` and `POST
/// /api/v1/users/copy-to-store`.
///
/// @param dryRun Whether this was a dry run, which changes nothing and reports what the import
///   would do.
/// @param added The number of new users.
/// @param replaced The number of existing users that were replaced.
/// @param refused The number of entries that were refused.
/// @param refusals The refused entries with their reasons, in the order of the input.
public record UsersImported(
    boolean dryRun, int added, int replaced, int refused, List<Refusal> refusals) {

  /// A user that could not be imported or generated.
  ///
  /// @param line The line in the file, or the position in the JSON array, counted from 1.
  /// @param username The user name. Null if the entry has none.
  /// @param reason Why the entry was refused. It never contains a password or a hash.
  public record Refusal(int line, @Nullable String username, String reason) {}
}
