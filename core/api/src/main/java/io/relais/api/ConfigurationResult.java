package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of a configuration change, or of its dry run. Returned by `PATCH
/// /api/v1/configuration`, `POST /api/v1/configuration/reload` and `POST
/// /api/v1/configuration/revisions/{number}/revert`.
///
/// @param revision The number of the [ConfigurationRevision] that records this change, or of the
///   current revision if the request changes no stored value. Null for a reload, for a dry run that
///   would create a revision, and if no revision exists.
/// @param changes The settings whose values change, either now or after a restart.
/// @param restart The names of the changed settings that take effect only after a restart.
/// @param missing The names of the cluster nodes that did not respond to a reload. Null if all
///   nodes responded, and for other requests.
/// @param warnings Warnings about stored data that the change deletes or leaves unused, such as the
///   messages of a removed queue, and about clients that the change affects.
public record ConfigurationResult(
    @Nullable Long revision,
    List<ConfigurationChange> changes,
    List<String> restart,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<String> missing,
    List<String> warnings) {}
