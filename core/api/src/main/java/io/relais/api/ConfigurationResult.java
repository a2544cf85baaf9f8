package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a change of the configuration did, or would do.
///
/// @param revision that it made; null: none, since nothing was to be kept
/// @param changes of what is in effect or comes into effect
/// @param restart the keys among them that need one
/// @param missing nodes of the cluster that did not answer; null: none
public record ConfigurationResult(
    @Nullable Long revision,
    List<ConfigurationChange> changes,
    List<String> restart,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<String> missing) {
  /// As in release 5b12257.
  public ConfigurationResult(
      @Nullable Long revision, List<ConfigurationChange> changes, List<String> restart) {
    this(revision, changes, restart, null);
  }
}
