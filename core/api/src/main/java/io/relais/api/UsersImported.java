package io.relais.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of importing MQTT users. Returned by `POST /api/v1/users/import` and `POST
/// /api/v1/users/copy-to-store`.
///
/// @param dryRun Whether the import was a dry run, which changes nothing and only reports what
///   would happen.
/// @param added The number of new users that the import added.
/// @param replaced The number of existing users that the import replaced.
/// @param refused The number of users in the input that could not be imported.
/// @param refusals The users that could not be imported, each with the reason, in the order of the
///   input.
/// @param firstRows A preview of up to five users that would be imported. Null except in a dry run.
public record UsersImported(
    boolean dryRun,
    int added,
    int replaced,
    int refused,
    List<Refusal> refusals,
    @JsonInclude(NON_NULL) @Nullable List<Row> firstRows) {
  /// An MQTT user as Relais has read it from a file.
  ///
  /// @param line The user's line in the file, or position in the JSON array, counted from 1.
  /// @param username The user name.
  /// @param groups The groups. Null if the file gives none, so that an existing user keeps its
  ///   groups.
  /// @param exists Whether the user exists already, and would be replaced.
  public record Row(int line, String username, @Nullable List<String> groups, boolean exists) {}

  /// An MQTT user that a request to import or generate users could not create or replace.
  ///
  /// @param line The user's line in the imported file, or position in the JSON array, counted from
  ///   1.
  /// @param username The user name. Null if the input gives no name for this user.
  /// @param reason Why the user could not be created or replaced. The reason never contains a
  ///   password or a hash.
  public record Refusal(int line, @Nullable String username, String reason) {}
}
