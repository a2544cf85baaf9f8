package io.relais.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A data rule, which turns MQTT messages into time series points, with its counters. Listed by
/// `GET /api/v1/rules`. In a cluster, the response comes from the leader node.
///
/// @param name The name of the rule, which is also the name of the measurement that holds its
///   points.
/// @param definition The rule's settings.
/// @param setIn Where the rule is defined outside the API, such as a position in the configuration
///   file. Null if the API can change the rule.
/// @param received The number of messages that the rule has recorded on all nodes since it was
///   created.
/// @param written The number of messages that all of the rule's destinations have finished
///   processing since the rule was created, excluding the messages in `failed` and `lost`.
/// @param failed The number of messages that the rule could not read since it was created.
/// @param backlog The number of messages that the slowest destination has not written yet.
/// @param backlogBytes The size of the rule's backlog (the messages that are waiting for its
///   slowest destination), in bytes.
/// @param lost The number of messages that a destination has missed since the rule was created,
///   because the backlog of waiting messages reached a limit and Relais deleted the oldest.
/// @param failures The number of unreadable messages by reason, such as `invalid-json`, since the
///   responding node started. It also contains reasons that do not count in `failed`, such as
///   `no-point` (the message had no value that the rule keeps).
/// @param lastError The most recent error in reading a message or writing to a destination. Null if
///   there was none since the responding node started.
/// @param lastErrorAt When the most recent error occurred. Null if there was none since the
///   responding node started.
/// @param lastDropAt When the rule last could not read a message, or a destination rejected a
///   point. Null if that has not happened since the responding node started.
/// @param problem Why messages are waiting for a destination now. Null if all destinations work.
/// @param republished The number of new MQTT messages that the rule has published since its
///   `republish` settings were added. Null if the rule has no `republish` settings.
public record TelemetryRule(
    String name,
    RuleDefinition definition,
    @Nullable String setIn,
    long received,
    long written,
    long failed,
    long backlog,
    long backlogBytes,
    long lost,
    Map<String, Long> failures,
    @Nullable String lastError,
    @Nullable Instant lastErrorAt,
    @Nullable Instant lastDropAt,
    @Nullable String problem,
    @JsonInclude(NON_NULL) @Nullable Long republished) {}
