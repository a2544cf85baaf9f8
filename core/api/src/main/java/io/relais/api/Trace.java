package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A recording of what a client, a user, an address did, or of what became of messages.
///
/// @param state `running` or `finished`
/// @param endedBy `time`, `size`, `stopped` (by somebody), `node` (it ended meanwhile), `disk` (it
///   is nearly full, or failed); null: it runs
/// @param entries so far
/// @param bytes of the recording so far
/// @param dropped entries that came faster than they could be written
/// @param by the account or key that began it
/// @param node the node that records; null: several do
/// @param missing nodes of the cluster that did not answer; null: none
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

  /// As in release 5b12257.
  public Trace(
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
      String by) {
    this(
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
        null,
        null);
  }

  /// The same trace at another moment.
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

  /// The same trace on other nodes.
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
