package io.relais.features.telemetry.history;

import io.relais.runtime.problem.ApiException;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The answers of the members of a cluster about their histories.
///
/// @param members all members, including this node
/// @param silent the members that are reachable and run data rules, but did not answer
/// @param unreachable the members that run data rules, and were not asked
record Survey(
    Set<String> members,
    List<NodeHistory> answers,
    Set<String> silent,
    Set<String> unreachable,
    boolean hasQuorum) {
  private static final String OVERRIDE =
      "To remove it anyway, and lose those points, use --discard-history (discardHistory in the API)";
  private static final int NAMES_MAX = 5;

  /// See [io.relais.node.feature.HistoryKeeper#checkRemoval].
  @Nullable String checkRemoval(String member) {
    if (silent.contains(member)) {
      throw ApiException.conflict(
          "%s is running, but did not report its history, so it may have points that no other node has. It may be starting, or sending its history or a backup; try again later. %s"
              .formatted(member, OVERRIDE));
    }
    NodeHistory leaving =
        answers.stream().filter(answer -> answer.node().equals(member)).findFirst().orElse(null);
    if (leaving == null) {
      return answers.stream().allMatch(answer -> answer.isEmpty() && answer.progress().isEmpty())
          ? null
          : "%s could not be reached, so its history was not compared. Keep its data directory until you know that the other nodes have all points"
              .formatted(member);
    }
    List<NodeHistory> remaining =
        answers.stream()
            .filter(answer -> !answer.node().equals(member))
            .filter(answer -> !answer.isDamaged() || leaving.isDamaged())
            .toList();
    Set<String> lost =
        remaining.stream()
            .map(answer -> answer.lackingFrom(leaving))
            .min(Comparator.comparingInt(Set::size))
            .orElse(leaving.coverage().parts().keySet());
    if (!lost.isEmpty()) {
      throw ApiException.conflict(
          "No other reachable node has the whole history of %s: points of %s would be lost. Remove it once 'relais ctl cluster status' shows the history of another node as complete. %s"
              .formatted(member, listed(lost), OVERRIDE));
    }
    return null;
  }

  /// Returns an undamaged history that lacks nothing from any answer, or null if there is none.
  @Nullable NodeHistory fullest() {
    return answers.stream()
        .filter(
            candidate -> !candidate.isDamaged() && answers.stream().allMatch(candidate::includes))
        .findFirst()
        .orElse(null);
  }

  static String listed(Set<String> names) {
    String first = String.join(", ", names.stream().limit(NAMES_MAX).toList());
    return names.size() > NAMES_MAX
        ? "%s and %d more".formatted(first, names.size() - NAMES_MAX)
        : first;
  }
}
