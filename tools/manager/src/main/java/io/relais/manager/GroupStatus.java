package io.relais.manager;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.relais.api.ApiFailure;
import io.relais.manager.deployment.Histories;
import io.relais.manager.deployment.HostCheck;
import io.relais.manager.deployment.SharedAddress;
import io.relais.manager.group.Group;
import io.relais.manager.group.Instance;
import io.relais.manager.host.LocalHost;
import io.relais.manager.host.MissingHost;
import io.relais.manager.installation.Installation;
import io.relais.manager.installation.Survey;
import io.relais.manager.release.PackageCache;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/// The status of one managed broker (a single node or a cluster), as `list --json` prints it.
///
/// @param provider where the machines come from, or null if the broker's definition file is damaged
/// @param problem the error in the definition file, or null
/// @param address null if the group has no shared address
public record GroupStatus(
    String group,
    Group.@Nullable Provider provider,
    List<Entry> instances,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String problem,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Address address) {

  /// The status of a group without a shared address, or whose hosts have not been asked.
  public GroupStatus(
      String group,
      Group.@Nullable Provider provider,
      List<Entry> instances,
      @Nullable String problem) {
    this(group, provider, instances, problem, null);
  }

  /// The shared address of a cluster.
  ///
  /// @param holders the reachable instances that have the address now, normally one
  public record Address(String ip, List<String> holders) {
    static Address of(String ip, List<Installation> all, List<Entry> entries) throws IOException {
      List<String> holders = new ArrayList<>();
      for (int i = 0; i < all.size(); i++) {
        boolean isReached = !entries.get(i).state().matches("unreachable|not-installed");
        if (isReached && all.get(i).holds(ip)) {
          holders.add(all.get(i).name());
        }
      }
      return new Address(ip, holders);
    }

    public String describe() {
      return switch (holders.size()) {
        case 0 -> "No reachable instance has the shared address " + ip;
        case 1 -> "The shared address %s is on %s".formatted(ip, holders.getFirst());
        default -> SharedAddress.describeConflict(ip, holders);
      };
    }
  }

  /// The status of one instance.
  ///
  /// @param state `running`, `starting`, `no-quorum`, `draining`, `stopped`, `failed`,
  ///   `not-installed`, `unreachable`, or `unknown` if sudo is not available or the host belongs to
  ///   another instance
  /// @param dashboard the dashboard URL, or null if the dashboard is reachable only through the SSH
  ///   tunnel of `relais manager open`
  /// @param connections the number of connections, or null for a broker other than Relais
  /// @param problem why part of the status is missing or the history is not complete, or null
  public record Entry(
      String name,
      String state,
      @Nullable String version,
      @Nullable String role,
      String mqtt,
      @Nullable String dashboard,
      @Nullable Integer connections,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String problem) {
    static Entry of(Group group, Installation installation, String ifUnreachable, HostCheck check) {
      String state = installation.host instanceof MissingHost ? "not-installed" : "unreachable";
      String version = null;
      String problem = null;
      String dashboard =
          installation.host instanceof LocalHost
              ? "http://127.0.0.1:" + installation.instance.ports().dashboard()
              : null;
      JsonNode node = MissingNode.getInstance();
      try {
        // Try the API first, because it does not need sudo.
        String health = installation.health();
        if (health.equals(Installation.SILENT) || !installation.isRelais) {
          state = "unknown";
          Survey seen = installation.survey();
          state = health.equals(Installation.READY) ? "running" : state(seen);
          version = seen.packageId().isEmpty() ? null : PackageCache.version(seen.packageId());
          problem = check.otherOwner(installation);
        } else {
          state = health.equals(Installation.READY) ? "running" : health;
          dashboard = installation.hasHttps() ? installation.instance.httpsUrl() : dashboard;
          node = installation.nodes().getOrDefault(installation.name(), node);
          problem = Histories.problem(node);
        }
      } catch (IOException e) {
        problem = e.getMessage() + (state.equals("unreachable") ? ifUnreachable : "");
      } catch (ApiFailure e) {
        problem =
            "its API rejected the manager's request; run `relais manager apply`, or `relais manager adopt` if the group's folder was lost. "
                + e.getMessage();
      }
      Instance instance = installation.instance;
      return new Entry(
          installation.name(),
          state,
          // Strip the commit suffix, to match the version shown for a stopped node.
          node.path("version")
              .stringValueOpt()
              .map(full -> full.replaceFirst("\\+.*", ""))
              .orElse(version),
          node.path("role").asString(null),
          group.mqtt(instance),
          dashboard,
          installation.isRelais ? Integer.valueOf(node.path("connections").asInt(0)) : null,
          problem);
    }

    private static String state(Survey seen) {
      if (seen.otherOwner() != null) {
        return "unknown";
      }
      if (!seen.isRunning()) {
        return seen.current().isEmpty() ? "not-installed" : seen.process();
      }
      return "starting";
    }
  }
}
