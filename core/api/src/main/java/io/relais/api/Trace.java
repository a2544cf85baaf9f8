package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A recording of the traffic of a client, a user or an address, or of what happened to the
/// messages on a topic filter. Returned by `POST /api/v1/traces` and `GET /api/v1/traces/{name}`,
/// and listed by `GET /api/v1/traces`.
///
/// @param name The name of the trace.
/// @param clientId The traced client ID. Null if the trace selects by user name, address or topic.
/// @param username The traced user name. Null if the trace selects by client ID, address or topic.
/// @param address The traced IP address or range. Null if the trace selects by client ID, user name
///   or topic.
/// @param topic The traced topic filter. Null if the trace selects by client ID, user name or
///   address.
/// @param seconds The maximum duration of the trace, in seconds.
/// @param maxBytes The maximum size of the recording on each node, in bytes.
/// @param payloadBytes How many bytes of each payload are recorded, or 0 if payloads are not
///   recorded.
/// @param state The state: `running` or `finished`.
/// @param startedAt When the trace started.
/// @param endedAt When the trace ended. Null if it is still running.
/// @param endedBy Why the trace ended: `time` (it reached `seconds`), `size` (it reached
///   `maxBytes`), `stopped` (through the API), `node` (the node stopped) or `disk` (the disk was
///   nearly full or failed). Null if it is still running.
/// @param entries The number of entries recorded so far, summed over the recording nodes.
/// @param bytes The size of the recording so far, in bytes, summed over the recording nodes.
/// @param dropped The number of entries dropped so far because they arrived faster than they could
///   be written, summed over the recording nodes.
/// @param by Who started the trace: the name of an account, or `key NAME` for an API key.
/// @param node The node that records the trace. Null if several nodes record it.
/// @param missing The cluster nodes that did not respond. Null if all nodes responded. Also null in
///   a list of traces, because the list has its own `missing` field.
public record Trace(
    String name,
    @Nullable String clientId,
    @Nullable String username,
    @Nullable String address,
    @Nullable String topic,
    int seconds,
    long maxBytes,
    int payloadBytes,
    String state,
    Instant startedAt,
    @Nullable Instant endedAt,
    @Nullable String endedBy,
    long entries,
    long bytes,
    long dropped,
    String by,
    @Nullable String node,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<String> missing) {

  /// Returns a copy of this trace with the given state and counters.
  public Trace with(
      String state,
      @Nullable Instant endedAt,
      @Nullable String endedBy,
      long entries,
      long bytes,
      long dropped) {
    return new Trace(
        name,
        clientId,
        username,
        address,
        topic,
        seconds,
        maxBytes,
        payloadBytes,
        state,
        startedAt,
        endedAt,
        endedBy,
        entries,
        bytes,
        dropped,
        by,
        node,
        missing);
  }

  /// Returns a copy of this trace in which `node` and `missing` are replaced by the arguments.
  ///
  /// @param node The node that records the trace, or null if several nodes record it.
  /// @param missing The cluster nodes that did not respond, or null if all nodes responded.
  public Trace on(@Nullable String node, @Nullable List<String> missing) {
    return new Trace(
        name,
        clientId,
        username,
        address,
        topic,
        seconds,
        maxBytes,
        payloadBytes,
        state,
        startedAt,
        endedAt,
        endedBy,
        entries,
        bytes,
        dropped,
        by,
        node,
        missing);
  }
}
