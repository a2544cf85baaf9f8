package io.relais.systemtests.durability.lives;

import io.relais.api.ApiClient;
import io.relais.api.ApiFailure;
import io.relais.api.Key;
import io.relais.api.Role;
import io.relais.api.Rule;
import io.relais.systemtests.durability.History;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The access rules for some topics. An administrator changes the rules through the API while
/// clients publish to those topics.
///
/// Owner: the thread that runs [Lives].
final class Rules {
  /// Whether publishing to these topics is known to be allowed (`OPEN`) or denied (`CLOSED`).
  enum State {
    OPEN,
    CLOSED,
    /// Publishing may be allowed or denied. Either a request to change the access rules got no
    /// response, or the rules have changed since the version that the caller asked about.
    UNSURE
  }

  /// The prefix of the topics that the rules apply to.
  static final String PREFIX = "x/a/";

  static final String PASSWORD = "password of the lives";

  private static final List<Rule> CLOSED =
      List.of(rule("deny", "publish", PREFIX + "#"), rule("allow", "all", "#"));

  private final Node node;
  private final History history;
  private State state = State.OPEN;
  private int version;
  private @Nullable String key;

  Rules(Node node, History history) {
    this.node = node;
    this.history = history;
  }

  private static Rule rule(String effect, String action, String filter) {
    return new Rule(effect, action, filter, null, null, null, null, null, null, null);
  }

  int version() {
    return version;
  }

  /// Returns whether publishing has been allowed or denied ever since the given version of the
  /// access rules, or `UNSURE` if the rules have changed.
  State since(int oldVersion) {
    return oldVersion == version ? state : State.UNSURE;
  }

  void change(boolean open) {
    version++;
    state = State.UNSURE;
    history.note("rules: publishing to " + PREFIX + "# is " + (open ? "allowed" : "denied"));
    try (ApiClient api = new ApiClient(node.api())) {
      api.withToken(key(api)).call("PUT", "/api/v1/authorization/rules", open ? List.of() : CLOSED);
      state = open ? State.OPEN : State.CLOSED;
      history.note("rules: changed");
    } catch (ApiFailure e) {
      history.violation("the rules are refused: " + e.getMessage());
    } catch (IOException e) {
      history.note("rules: " + e.getMessage());
    }
  }

  /// Returns an administrator's API key. The key is created only once, because the broker keeps it
  /// even when it is killed.
  private String key(ApiClient api) throws IOException {
    String known = key;
    if (known == null) {
      api.signIn("admin", PASSWORD);
      var request = new Key(null, "lives", Role.ADMINISTRATOR, null, null, null, null);
      known = String.valueOf(api.call("POST", "/api/v1/keys", request, Key.class).key());
      key = known;
    }
    return known;
  }
}
