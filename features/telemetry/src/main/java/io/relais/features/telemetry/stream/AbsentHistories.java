package io.relais.features.telemetry.stream;

import io.relais.rules.rule.Rule;
import io.relais.storage.Command;
import io.relais.storage.StreamState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// Decides which messages need not wait for the history of a node that is absent or was removed.
/// These are the only messages that Relais gives up by itself, because another node's history has
/// them, and the absent node copies that history when it returns.
final class AbsentHistories {
  private AbsentHistories() {}

  /// Returns the commands that pass over the histories of absent members, once their messages take
  /// `bytesMin`. No history moves beyond what the histories of all present members have written.
  ///
  /// @param isReachable tests a member. A member that does not request a stream also counts as
  ///   absent for it, such as an embedded node without data rules
  static List<Command.Followed> passOver(
      List<StreamState> streams,
      Set<String> members,
      Predicate<String> isReachable,
      long bytesMin) {
    List<Command.Followed> commands = new ArrayList<>();
    long bytes = 0;
    for (StreamState stream : streams) {
      long written = Long.MAX_VALUE;
      List<String> absent = new ArrayList<>();
      for (String member : members) {
        String history = Rule.historyOf(member);
        StreamState.Position at = stream.followers().get(history);
        if (at == null || !stream.isActive(history)) {
          continue;
        }
        if (stream.wanted().containsKey(member) && isReachable.test(member)) {
          written = Math.min(written, at.offset());
        } else {
          absent.add(history);
        }
      }
      long most = 0;
      for (Map.Entry<String, StreamState.Position> follower : stream.followers().entrySet()) {
        long offset = follower.getValue().offset();
        if (absent.contains(follower.getKey()) && offset < written && written != Long.MAX_VALUE) {
          commands.add(new Command.Followed(stream.id(), follower.getKey(), written, 0, 0, 0));
          most = Math.max(most, written - offset);
        }
      }
      bytes += stream.bytesOf(most);
    }
    return bytes >= bytesMin ? commands : List.of();
  }

  /// Whether a paused follower is the history of a node that has left, and the history of a member
  /// gets or has all of its messages.
  static boolean isReplaced(StreamState stream, String follower, Set<String> members) {
    StreamState.Position left = stream.followers().get(follower);
    List<String> current = members.stream().map(Rule::historyOf).toList();
    return left != null
        && Rule.isHistory(follower)
        && !current.contains(follower)
        && current.stream()
            .map(stream.followers()::get)
            .anyMatch(at -> at != null && at.start() <= left.offset());
  }
}
