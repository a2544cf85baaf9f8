package io.relais.features.telemetry.stream;

import io.relais.storage.StreamState;
import io.relais.storage.Streams;
import io.relais.telemetry.LastError;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The status of a sink, summed over all of its rules.
///
/// @param isOnDuty whether this node writes to the sink
/// @param received the number of messages received
/// @param written the number of points written
/// @param rejected the number of points rejected
/// @param backlog the number of messages waiting for the sink
/// @param lost the number of messages lost
public record SinkStatus(
    String name,
    String type,
    String address,
    List<String> rules,
    boolean isOnDuty,
    boolean failing,
    long received,
    long written,
    long rejected,
    long backlog,
    long lost,
    @Nullable LastError lastError) {
  public static SinkStatus of(Follower follower, String type, String address, Streams streams) {
    List<String> rules = follower.rules().stream().map(active -> active.rule().name()).toList();
    long received = 0;
    long written = 0;
    long rejected = 0;
    long backlog = 0;
    long lost = 0;
    for (String rule : rules) {
      StreamState stream = streams.get(rule);
      StreamState.Position at = stream == null ? null : stream.followers().get(follower.task.key());
      if (stream != null && at != null) {
        received += stream.next() - at.start();
        written += at.written();
        rejected += at.rejected();
        backlog += stream.next() - at.offset();
        lost += at.lost();
      }
    }
    return new SinkStatus(
        follower.task.name(),
        type,
        address,
        rules,
        follower.task.isOnDuty().getAsBoolean(),
        follower.problem() != null,
        received,
        written,
        rejected,
        backlog,
        lost,
        follower.lastError());
  }
}
