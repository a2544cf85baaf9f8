package io.relais.features.telemetry.stream;

import io.relais.rules.RuleErrors;
import io.relais.rules.rule.Rule;
import io.relais.storage.StreamState;
import java.util.Collection;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The status of a data rule. The counts are numbers of messages, and are the same on all nodes.
///
/// @param failed the messages that could not be read
/// @param backlog the messages waiting for the slowest destination
/// @param lost the messages that were deleted before a destination received them
/// @param republished the messages that the rule has published
public record RuleStatus(
    Rule rule,
    RuleErrors errors,
    long received,
    long failed,
    long backlog,
    long backlogBytes,
    long lost,
    long republished) {
  public static RuleStatus of(ActiveRule active, @Nullable StreamState stream) {
    if (stream == null) {
      return new RuleStatus(active.rule(), active.errors(), 0, 0, 0, 0, 0, 0);
    }
    Collection<StreamState.Position> all = stream.followers().values();
    return new RuleStatus(
        active.rule(),
        active.errors(),
        stream.next(),
        all.stream().mapToLong(StreamState.Position::unread).max().orElse(0),
        stream.waitingForActive(),
        stream.activeBytes(),
        all.stream().mapToLong(StreamState.Position::lost).max().orElse(0),
        Optional.ofNullable(stream.followers().get(Republisher.KEY))
            .map(StreamState.Position::written)
            .orElse(0L));
  }

  public long written() {
    return Math.max(0, received - backlog - failed - lost);
  }
}
