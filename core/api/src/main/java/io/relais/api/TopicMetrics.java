package io.relais.api;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The message counts for the topics that match a filter. Listed by `GET /api/v1/topic-metrics`.
/// Each node counts since it started or since the filter was added, whichever is later. A cluster
/// reports the sum over its nodes.
///
/// @param filter The topic filter.
/// @param createdAt When the filter was added.
/// @param by Who added the filter: the name of an account, or `key NAME` for an API key. Null if
///   this is unknown.
/// @param messagesIn The number of messages published, on all nodes, since each node started
///   counting.
/// @param messagesOut The number of messages sent, one per subscriber, on all nodes, since each
///   node started counting.
/// @param messagesDropped The number of messages dropped, on all nodes, since each node started
///   counting. A message counts once per affected subscriber, or once if it was dropped for all.
/// @param in The messages in `messagesIn` by the QoS with which they were published: three counts,
///   for QoS 0, 1 and 2.
/// @param out The messages in `messagesOut` by the QoS with which they were sent: three counts, for
///   QoS 0, 1 and 2.
/// @param bytesIn The total payload size of the messages in `messagesIn`, in bytes.
/// @param bytesOut The total payload size of the messages in `messagesOut`, in bytes.
/// @param messagesInPerSecond The messages published per second, averaged over the last 5 seconds.
/// @param messagesOutPerSecond The messages sent per second, averaged over the last 5 seconds.
/// @param messagesDroppedPerSecond The messages dropped per second, averaged over the last 5
///   seconds.
/// @param bytesInPerSecond The payload bytes published per second, averaged over the last 5
///   seconds.
/// @param bytesOutPerSecond The payload bytes sent per second, averaged over the last 5 seconds.
public record TopicMetrics(
    String filter,
    Instant createdAt,
    @Nullable String by,
    long messagesIn,
    long messagesOut,
    long messagesDropped,
    List<Long> in,
    List<Long> out,
    long bytesIn,
    long bytesOut,
    double messagesInPerSecond,
    double messagesOutPerSecond,
    double messagesDroppedPerSecond,
    double bytesInPerSecond,
    double bytesOutPerSecond) {
  public TopicMetrics {
    in = List.copyOf(in);
    out = List.copyOf(out);
  }
}
