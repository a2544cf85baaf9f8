package io.relais.node;

import io.relais.api.Items;
import io.relais.api.Role;
import io.relais.api.TenantStatus;
import io.relais.broker.AccessControl;
import io.relais.broker.tenant.Tenancy;
import io.relais.broker.tenant.Tenant;
import io.relais.broker.tenant.TenantSettings;
import io.relais.node.feature.LimitCount;
import io.relais.node.feature.Meters;
import io.relais.rest.Call;
import io.relais.rest.Pages;
import io.relais.server.config.Configuration;
import io.relais.server.config.ListenerConfiguration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Puts the section `tenants` in force, and shows what each tenant uses.
final class TenantsFeature implements Feature {
  private static final Logger LOG = LoggerFactory.getLogger(TenantsFeature.class);
  private static final Map<Tenant.Count, String> LIMITS =
      Map.of(
          Tenant.Count.REFUSED_CONNECTIONS,
          "connections",
          Tenant.Count.REFUSED_SESSIONS,
          "sessions",
          Tenant.Count.REFUSED_MESSAGES,
          "stored-bytes");

  private final AccessControl access;

  TenantsFeature(FeatureContext context) {
    access = context.broker().access();
    follow(context.configuration()).join();
    context.routes(
        operations ->
            operations
                .get("/api/v1/tenants", Role.VIEWER, "List the tenants, with what they use")
                .givesPageOf(TenantStatus.class)
                .by(this::list));
    context.metrics(meters -> access.tenancy().all().forEach(one -> measure(one, meters)));
    context.limits(this::limits);
  }

  static Tenancy.Settings settings(Configuration configuration) {
    return new Tenancy.Settings(
        configuration.tenants().entrySet().stream()
            .map(one -> one.getValue().settings(one.getKey()))
            .toList(),
        listeners(configuration, ListenerConfiguration::tenantsOnly),
        listeners(configuration, ListenerConfiguration::useUsernameAsClientId));
  }

  private static Set<String> listeners(
      Configuration configuration, Predicate<ListenerConfiguration> which) {
    return configuration.listeners().stream()
        .filter(which)
        .map(ListenerConfiguration::name)
        .collect(Collectors.toSet());
  }

  private CompletableFuture<?> follow(Configuration configuration) {
    Tenancy.Settings wanted = settings(configuration);
    return wanted.equals(access.tenancy().settings())
        ? CompletableFuture.completedFuture(true)
        : access.setTenancy(wanted);
  }

  @Override
  public Runnable reconfigure(Configuration next) {
    return () -> {
      for (TenantSettings old : access.tenancy().settings().tenants()) {
        if (!next.tenants().containsKey(old.name())) {
          LOG.warn(
              "The tenant {} is removed. If its clients can still connect without another one, they see the topics of all tenants",
              old.name());
        }
      }
      var unused = follow(next);
    };
  }

  private Items<TenantStatus> list(Call call) {
    NavigableMap<String, TenantStatus> all = new TreeMap<>();
    for (Tenant one : access.tenancy().all()) {
      TenantSettings keys = one.settings();
      all.put(
          keys.name(),
          new TenantStatus(
              keys.name(),
              keys.mount().prefix(),
              one.connections(),
              keys.connections(),
              one.stored().sessions(),
              keys.sessions(),
              one.stored().bytes(),
              keys.storedBytes()));
    }
    return Pages.of(all.navigableKeySet(), call, all::get);
  }

  private static void measure(Tenant tenant, Meters all) {
    Meters meters = all.of("tenant", tenant.settings().name());
    meters.gauge("connections", "Clients of a tenant on this node", tenant.connectionsHere());
    meters.gauge(
        "sessions", "Persistent sessions of a tenant, on all nodes", tenant.stored().sessions());
    meters.gauge(
        "stored.bytes", "Stored messages of a tenant, on all nodes", tenant.stored().bytes());
    meters.counter(
        "messages.received",
        "Messages from the clients of a tenant",
        tenant.count(Tenant.Count.RECEIVED));
    meters.counter(
        "messages.sent", "Messages to the clients of a tenant", tenant.count(Tenant.Count.SENT));
    meters.counter(
        "received.bytes",
        "Payloads from the clients of a tenant",
        tenant.count(Tenant.Count.RECEIVED_BYTES));
    meters.counter(
        "sent.bytes", "Payloads to the clients of a tenant", tenant.count(Tenant.Count.SENT_BYTES));
  }

  private List<LimitCount> limits() {
    List<LimitCount> all = new ArrayList<>();
    for (Tenant one : access.tenancy().all()) {
      LIMITS.forEach(
          (count, key) ->
              all.add(
                  new LimitCount(
                      "tenants." + one.settings().name() + "." + key,
                      one.count(count),
                      "the tenant is at this limit, and gets refusals")));
    }
    return all;
  }
}
