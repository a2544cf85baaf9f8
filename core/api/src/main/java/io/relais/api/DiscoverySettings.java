package io.relais.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The settings that apply to all discovered devices.
///
/// @param prefix of the discovery messages of Home Assistant
/// @param ignored patterns for names, models and IDs, in which `*` is any text
/// @param history topic filters. Relais records the values below them automatically
/// @param proposed filters that cover today's values
/// @param problem why a device is not recorded as these settings say
/// @param sinks the sinks that also get the recorded values; left out if there are none
public record DiscoverySettings(
    String prefix,
    List<String> ignored,
    List<String> history,
    List<String> proposed,
    @Nullable String problem,
    @JsonInclude(NON_NULL) @Nullable List<String> sinks) {
  public DiscoverySettings(
      String prefix,
      List<String> ignored,
      List<String> history,
      List<String> proposed,
      @Nullable String problem) {
    this(prefix, ignored, history, proposed, problem, null);
  }

  public record Ignored(List<String> patterns) {}

  /// @param sinks the sinks that also get the recorded values; left out: no change
  public record Recorded(
      List<String> filters, @JsonInclude(NON_NULL) @Nullable List<String> sinks) {
    public Recorded(List<String> filters) {
      this(filters, null);
    }
  }

  public record Removed(int devices) {}
}
