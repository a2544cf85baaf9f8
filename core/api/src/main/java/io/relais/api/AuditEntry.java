package io.relais.api;

import java.time.Instant;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// An entry of the audit log, which records changes made through the API, and sensitive downloads
/// such as backups. Listed by `GET /api/v1/audit`. Relais keeps up to 10,000 of the newest entries.
///
/// @param at When the entry was recorded.
/// @param who The account name, `key NAME` for an API key, or `command line` for a command that was
///   run on a node's machine.
/// @param address The network address that the request came from, or the node name for a command
///   that was run on a node's machine.
/// @param action The HTTP method and path, such as `PUT /api/v1/users/ann`, or the command that was
///   run.
/// @param before The value before the change, without secrets. A value of more than 8,192
///   characters is replaced by an object with its length in `leftOutCharacters`. Null if there was
///   no value, or the endpoint does not record it.
/// @param after The value after the change, without secrets. A value of more than 8,192 characters
///   is replaced by an object with its length in `leftOutCharacters`. Null if the value was
///   removed, or the endpoint does not record it.
public record AuditEntry(
    Instant at,
    String who,
    String address,
    String action,
    @Nullable JsonNode before,
    @Nullable JsonNode after) {}
