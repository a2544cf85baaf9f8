package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What other rules would change for what clients really do.
///
/// @param checkedSubscriptions that stand now
/// @param checkedPublishes messages of late, as far as they were noted down
/// @param truncated not all was looked at, or more would change than is given
/// @param missing nodes of the cluster that did not answer; null: none
public record RulesTried(
    int checkedSubscriptions,
    int checkedPublishes,
    boolean truncated,
    List<AccessChange> changes,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<String> missing) {
  public RulesTried {
    changes = List.copyOf(changes);
  }

  /// As in release 5b12257.
  public RulesTried(
      int checkedSubscriptions,
      int checkedPublishes,
      boolean truncated,
      List<AccessChange> changes) {
    this(checkedSubscriptions, checkedPublishes, truncated, changes, null);
  }

  /// What one client could do no more, or could do now.
  ///
  /// @param action `publish`, `subscribe` or `connect`: the client would be disconnected
  /// @param username null: anonymous, or away
  /// @param topic of the messages; of a subscription its filter; empty with `connect`
  /// @param before by the rules in force: `allow` or `deny`; of a subscription also `part`, which
  ///   is granted while messages on a part of it are held back
  /// @param after by the rules that are tried
  /// @param ruleBefore index of the rule in force that decides; null: none speaks of it
  /// @param rule index of the rule that would decide; null: none speaks of it
  public record AccessChange(
      String action,
      String clientId,
      @Nullable String username,
      String topic,
      String before,
      String after,
      @Nullable Integer ruleBefore,
      @Nullable Integer rule) {}
}
