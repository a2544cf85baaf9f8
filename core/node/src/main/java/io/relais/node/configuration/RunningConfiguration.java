package io.relais.node.configuration;

import io.relais.api.ConfigurationChange;
import io.relais.api.ConfigurationKey;
import io.relais.api.Problem.FieldError;
import io.relais.server.config.Configuration;
import io.relais.server.config.InvalidConfiguration;
import io.relais.server.config.Origin;
import io.relais.server.config.Problem;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The configuration of the running node, for the API.
public interface RunningConfiguration {

  /// The newest configuration, including changes that need a restart.
  Configuration configuration();

  /// What looks wrong about it.
  List<String> warnings();

  /// Why this node cannot apply the values that the API has set on another node. Null: it can.
  @Nullable String rejectionReason();

  /// The limits of the store that the cluster does not have as this node wants; null: none.
  @Nullable String unappliedLimits();

  /// All keys with their current values.
  ///
  /// @param whole whether to show whole URLs of services that the API has set. They may contain
  ///   secrets
  List<ConfigurationKey> keys(boolean whole);

  /// Why the API cannot set a key to this value, as the end of a sentence that begins with the key.
  ///
  /// @return null if it can, unless the key is set elsewhere
  @Nullable String problemWithSetting(String key, JsonNode value);

  /// Whether an API key with the scope `configuration:write` may set this key.
  boolean isForScopes(String key);

  /// A value that the API has set, without secrets.
  JsonNode shown(String key, JsonNode value);

  /// Where a key, or an entry in its list, was set outside of the API.
  ///
  /// @return null: nowhere
  @Nullable String setElsewhere(String key);

  /// Whether any source sets a key, even to its default.
  boolean isSet(String key);

  /// Checks values that the API wants to set, together with the file of the last start or reload.
  ///
  /// @param revision the number of the new revision
  /// @throws ConfigRejectedException with all errors
  Plan plan(long revision, Map<String, JsonNode> values) throws ConfigRejectedException;

  /// Reads the file again, and checks it together with the values that the API has set.
  ///
  /// @throws ConfigRejectedException with all errors
  Plan reload() throws ConfigRejectedException;

  /// Applies the values that the API has set on another node. If they do not fit the configuration
  /// of this node, this logs a warning and changes nothing.
  void follow();

  /// A valid configuration that is not applied yet.
  interface Plan {
    Configuration configuration();

    List<ConfigurationChange> changes();

    /// Applies all changes that need no restart, or none.
    ///
    /// @throws IOException with the address or file that causes the problem
    void apply() throws IOException;
  }

  /// A configuration has errors.
  final class ConfigRejectedException extends Exception {
    private static final long serialVersionUID = 1;

    private final transient List<FieldError> errors;

    /// @param errors with keys that the API has set, or places in the file
    public ConfigRejectedException(List<FieldError> errors) {
      super("The configuration cannot be used");
      this.errors = List.copyOf(errors);
    }

    public ConfigRejectedException(InvalidConfiguration invalid) {
      this(invalid.problems().stream().map(ConfigRejectedException::error).toList());
    }

    private static FieldError error(Problem problem) {
      if (problem.origin() instanceof Origin.Api api) {
        String message = problem.message();
        String beginning = api.key() + " ";
        return new FieldError(
            api.key(),
            message.startsWith(beginning) ? message.substring(beginning.length()) : message);
      }
      return new FieldError(problem.origin().toString(), problem.message());
    }

    public List<FieldError> errors() {
      return errors;
    }
  }
}
