package io.relais.api;

import java.time.Instant;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// An entry of the audit log, which records sign-ins, changes made through the API, and sensitive
/// downloads such as backups. Listed by `GET /api/v1/audit`. Relais keeps up to 10,000 of the
/// newest entries, and 1,000 sign-ins.
///
/// @param at When the entry was recorded.
/// @param who The account name, `key NAME` for an API key, or `command line` for a command that was
///   run on a node's machine.
/// @param address The network address that the request came from, or the node name for a command
///   that was run on a node's machine.
/// @param action The HTTP method and path, such as `PUT /api/v1/users/ann`, or the command that was
///   run.
/// @param before The value before the change, without secrets. If `before` or `after` has more than
///   1,024 characters, both have only the parts that differ, and a list becomes an object whose
///   keys are positions, from 1. `leftOutCharacters` counts what exceeds 8,192 characters. Null if
///   there was no value, or the endpoint does not record it.
/// @param after The value after the change, like `before`. A secret that was replaced is shown as
///   `(changed)`. Null if the value was removed, or the endpoint does not record it.
public record AuditEntry(
    Instant at,
    String who,
    String address,
    String action,
    @Nullable JsonNode before,
    @Nullable JsonNode after) {}
