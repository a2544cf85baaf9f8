package io.relais.node.configuration;

import io.relais.api.ConfigurationChange;
import io.relais.api.ConfigurationKey;
import io.relais.api.Problem.FieldError;
import io.relais.node.config.Configuration;
import io.relais.node.config.ListenerConfiguration;
import io.relais.node.loader.InvalidConfiguration;
import io.relais.node.loader.Origin;
import io.relais.node.loader.Problem;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The configuration of the running node, for the API.
public interface RunningConfiguration {

  /// The newest configuration, including changes that need a restart.
  Configuration configuration();

  /// Returns the warnings about the newest configuration.
  List<String> warnings();

  /// Returns why this node cannot apply the values that were set through the API on another node,
  /// or null if it can.
  @Nullable String rejectionReason();

  /// Describes the store limits whose value in the cluster differs from this node's configuration,
  /// or returns null if there are none.
  @Nullable String unappliedLimits();

  /// Returns all settings with their current values.
  ///
  /// @param whole whether to show the complete URLs of services that were set through the API.
  ///   These URLs may contain secrets
  List<ConfigurationKey> keys(boolean whole);

  /// Returns why the API cannot set a setting to this value. The reason completes a sentence that
  /// begins with the setting's name.
  ///
  /// @return null if the API can set it. This does not check whether the setting is also set
  ///   outside the API ([#setElsewhere])
  @Nullable String problemWithSetting(String key, JsonNode value);

  /// Whether an API key with the `configuration:write` scope may change this setting.
  boolean isForScopes(String key);

  /// Returns a value that was set through the API, with its secrets hidden.
  JsonNode shown(String key, JsonNode value);

  /// Returns where a setting, or an entry in its list, was set outside the API.
  ///
  /// @return null if it was not set outside the API
  @Nullable String setElsewhere(String key);

  /// Whether any source sets this setting explicitly, even to its default value.
  boolean isSet(String key);

  /// Whether every listener explicitly sets `tenants-only: true`. A change that leaves users
  /// without a tenant then needs no confirmation.
  default boolean setsTenantsOnlyEverywhere() {
    List<ListenerConfiguration> listeners = configuration().listeners();
    return IntStream.range(0, listeners.size())
        .allMatch(i -> listeners.get(i).tenantsOnly() && isSet("listeners." + i + ".tenants-only"));
  }

  /// Validates values to be set through the API, together with the file as read at the last start
  /// or reload.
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

    /// Applies either all changes that need no restart, or none of them.
    ///
    /// @throws IOException with a message that names the address or file at fault
    void apply() throws IOException;
  }

  /// Thrown if a configuration has errors.
  final class ConfigRejectedException extends Exception {
    private static final long serialVersionUID = 1;

    private final transient List<FieldError> errors;

    /// @param errors the errors, each of which names a setting set through the API or a location in
    ///   the file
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
