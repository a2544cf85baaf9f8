package io.relais.manager;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.relais.api.ApiFailure;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/// A group as `list --json` prints it.
///
/// @param provider null if the group's file is damaged
/// @param problem what is wrong with that file
public record GroupStatus(
    String group,
    Group.@Nullable Provider provider,
    List<Entry> instances,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String problem) {
  /// @param state `running`, `starting`, `no-quorum`, `draining`, `stopped`, `failed`,
  ///   `not-installed` or `unreachable`
  /// @param dashboard null if only `open` reaches it
  /// @param problem why something is not known
  public record Entry(
      String name,
      String state,
      @Nullable String version,
      @Nullable String role,
      String mqtt,
      @Nullable String dashboard,
      int connections,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String problem) {
    static Entry of(Installation one) {
      String state = "unreachable";
      String version = null;
      String problem = null;
      JsonNode node = MissingNode.getInstance();
      try {
        Survey seen = one.survey();
        String health = seen.isRunning() ? one.health() : Installation.SILENT;
        state = state(seen, health);
        version = seen.packageId().isEmpty() ? null : PackageCache.version(seen.packageId());
        if (!health.equals(Installation.SILENT)) {
          node = one.nodes().getOrDefault(one.name(), node);
        }
      } catch (IOException e) {
        problem = e.getMessage();
      } catch (ApiFailure e) {
        problem = "its API refuses the manager; run `relais manager apply`. " + e.getMessage();
      }
      Instance instance = one.instance;
      return new Entry(
          one.name(),
          state,
          node.path("version").asString(version),
          node.path("role").asString(null),
          instance.mqtt(),
          instance.host() == null ? "http://127.0.0.1:" + instance.ports().dashboard() : null,
          node.path("connections").asInt(0),
          problem);
    }

    private static String state(Survey seen, String health) {
      if (!seen.isRunning()) {
        return seen.current().isEmpty() ? "not-installed" : seen.process();
      }
      return switch (health) {
        case Installation.READY -> "running";
        case Installation.SILENT -> "starting";
        default -> health;
      };
    }
  }
}
