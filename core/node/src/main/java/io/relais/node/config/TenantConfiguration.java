package io.relais.node.config;

import static java.util.Objects.requireNonNullElse;

import io.relais.broker.settings.RateConfiguration;
import io.relais.broker.tenant.TenantSettings;
import io.relais.protocol.Mount;
import io.relais.runtime.settings.NewKey;
import io.relais.spi.Key;
import io.relais.spi.Violations;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A tenant.
public record TenantConfiguration(
    @Key(
            "Prefix for the tenant's topics, hidden from its clients. It ends with `/`. Default: the"
                + " tenant name followed by `/`.")
        @Nullable String mountPoint,
    @Key(value = "Names of listeners whose clients belong to the tenant.", defaultValue = "")
        List<String> listeners,
    @Key(value = "Users that belong to the tenant.", defaultValue = "") List<String> users,
    @Key(value = "Groups whose members belong to the tenant.", defaultValue = "")
        List<String> groups,
    @Key(
            value =
                "Maximum number of connected clients across all nodes. For this and the following settings,"
                    + " `0` means no limit.",
            defaultValue = "0")
        int connections,
    @Key(value = "Maximum number of persistent sessions.", defaultValue = "0") int sessions,
    @Key(
            value =
                "Maximum total size of the tenant's wills and queued, retained and delayed messages.",
            defaultValue = "0")
        long storedBytes,
    @Key("Rate limits shared by all of the tenant's clients.") RateConfiguration rates,
    @Key(
            value = "Maximum number of named queues that the tenant's clients can create.",
            defaultValue = "0")
        @NewKey(5)
        int queues) {
  private static final int TENANTS_MAX = 1_000;

  public TenantConfiguration {
    var violations = new Violations();
    String problem = mountPoint == null ? null : Mount.problem(mountPoint);
    violations.require(problem == null, "mount-point", String.valueOf(problem));
    violations.range("connections", connections, 0, 100_000_000);
    violations.range("sessions", sessions, 0, 100_000_000);
    violations.range("queues", queues, 0, 10_000);
    violations.size("stored-bytes", storedBytes, 0, 1L << 50);
    violations.throwIfAny();
  }

  public TenantSettings settings(String name) {
    return settings(name, false);
  }

  /// Converts this section to the broker's settings for the tenant `name`.
  ///
  /// @param evicts whether messages of the tenant's offline sessions are dropped when the tenant
  ///   reaches its limit of stored bytes
  public TenantSettings settings(String name, boolean evicts) {
    return new TenantSettings(
        name,
        new Mount(requireNonNullElse(mountPoint, name + "/")),
        listeners,
        users,
        groups,
        connections,
        sessions,
        storedBytes,
        rates,
        queues,
        evicts);
  }

  static void checkAll(Map<String, TenantConfiguration> all, Violations violations) {
    violations.entries("tenants", all.size(), TENANTS_MAX);
    Map<List<String>, String> owners = new HashMap<>();
    TenantSettings before = null;
    for (TenantSettings current :
        all.entrySet().stream()
            .map(entry -> entry.getValue().settings(entry.getKey()))
            .sorted(Comparator.comparing(tenant -> tenant.mount().prefix()))
            .toList()) {
      String key = "tenants." + current.name() + ".";
      if (before != null && current.mount().prefix().startsWith(before.mount().prefix())) {
        violations.add(
            key + "mount-point",
            "is '%s', which the tenant %s would see within '%s'; choose another"
                .formatted(current.mount().prefix(), before.name(), before.mount().prefix()));
      }
      Map.of("listeners", current.listeners(), "users", current.users(), "groups", current.groups())
          .forEach(
              (kind, names) -> {
                for (String name : names) {
                  String owner =
                      owners.computeIfAbsent(List.of(kind, name), unused -> current.name());
                  if (!owner.equals(current.name())) {
                    violations.add(
                        key + kind,
                        "has '%s', which also belongs to the tenant %s; remove it from one of the tenants"
                            .formatted(name, owner));
                  }
                }
              });
      before = current;
    }
  }

  /// Whether any tenant has users or groups. A typo in such a name would leave a client without a
  /// tenant, so `tenants-only` then defaults to true.
  public static boolean assignByLogin(Map<String, TenantConfiguration> all) {
    return all.values().stream()
        .anyMatch(tenant -> !tenant.users.isEmpty() || !tenant.groups.isEmpty());
  }

  /// Returns a warning if clients are assigned to tenants by user or group, but every listener sets
  /// `tenants-only: false`.
  public static Optional<String> warning(
      Map<String, TenantConfiguration> all, List<ListenerConfiguration> listeners) {
    return assignByLogin(all) && listeners.stream().noneMatch(ListenerConfiguration::tenantsOnly)
        ? Optional.of(
            "A client that belongs to no tenant sees the topics of all tenants. Set tenants-only: true on the"
                + " listeners that tenants use")
        : Optional.empty();
  }
}
