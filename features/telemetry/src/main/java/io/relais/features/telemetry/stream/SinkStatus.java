package io.relais.features.telemetry.stream;

import io.relais.rules.LastError;
import io.relais.storage.StreamState;
import io.relais.storage.Streams;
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
    // This includes the rules that no longer send to the sink, but keep messages for it.
    for (StreamState stream : streams.all()) {
      StreamState.Position at = stream.followers().get(follower.task.key());
      if (at != null && StreamKeeper.isOfRule(stream)) {
        long waiting = stream.waiting(follower.task.key());
        received += at.offset() - at.start() + waiting;
        written += at.written();
        rejected += at.rejected();
        backlog += waiting;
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
