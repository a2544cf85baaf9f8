package io.relais.api;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a change of the configuration did, or would do.
///
/// @param revision that it made; null: none, since nothing was to be kept
/// @param changes of what is in effect or comes into effect
/// @param restart the keys among them that need one
/// @param missing nodes of the cluster that did not answer; null: none
/// @param warnings data that the change deletes or strands, and clients that it affects
public record ConfigurationResult(
    @Nullable Long revision,
    List<ConfigurationChange> changes,
    List<String> restart,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<String> missing,
    List<String> warnings) {
  public ConfigurationResult {
    warnings = requireNonNullElse(warnings, List.of()); // an older node sends none
  }

  /// As in release 1.1.0.
  public ConfigurationResult(
      @Nullable Long revision,
      List<ConfigurationChange> changes,
      List<String> restart,
      @Nullable List<String> missing) {
    this(revision, changes, restart, missing, List.of());
  }

  /// As in release 5b12257.
  public ConfigurationResult(
      @Nullable Long revision, List<ConfigurationChange> changes, List<String> restart) {
    this(revision, changes, restart, null);
  }
}
