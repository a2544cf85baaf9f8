package io.relais.api;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// A configuration change that was made through the API. Returned by `GET
/// /api/v1/configuration/revisions` and `GET /api/v1/configuration/revisions/{number}`. Relais
/// keeps the newest 200 revisions.
///
/// @param number The revision number, counted from 1.
/// @param at When the change was made.
/// @param by Who made the change: an account name, `key NAME` for an API key, or `upgrade` if
///   Relais stored a setting when it was upgraded.
/// @param address The network address that the request came from. Empty for an upgrade.
/// @param reverted The number of the revision whose values this revision restored, or 0 if it reset
///   all changes made through the API. Null if this revision is not a revert.
/// @param changes The settings that changed, with their old and new values. After 500 settings, a
///   final entry says how many more there were.
/// @param values All values that are set through the API as of this revision, by setting name and
///   without secrets. Null in lists of revisions.
public record ConfigurationRevision(
    long number,
    Instant at,
    String by,
    String address,
    @Nullable Long reverted,
    List<ConfigurationChange> changes,
    @Nullable Map<String, JsonNode> values) {}
