package io.relais.node.builtin;

import io.relais.api.Items;
import io.relais.api.Role;
import io.relais.api.TenantStatus;
import io.relais.broker.administration.AccessControl;
import io.relais.broker.control.AccessRules;
import io.relais.broker.settings.LimitsConfiguration;
import io.relais.broker.settings.QueueFull;
import io.relais.broker.tenant.Tenancy;
import io.relais.broker.tenant.Tenant;
import io.relais.broker.tenant.TenantSettings;
import io.relais.cluster.Store;
import io.relais.node.config.Configuration;
import io.relais.node.context.FeatureContext;
import io.relais.node.feature.Feature;
import io.relais.node.feature.LimitCount;
import io.relais.node.feature.Meters;
import io.relais.node.settings.TenancySettings;
import io.relais.node.tenant.TenantMembers;
import io.relais.rest.Call;
import io.relais.rest.Pages;
import io.relais.storage.ClusterFormats;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies the `tenants` section of the configuration, and reports each tenant's resource usage.
public final class TenantsFeature implements Feature {
  private static final Logger LOG = LoggerFactory.getLogger(TenantsFeature.class);
  private static final String REFUSES =
      "the tenant has reached this limit, so Relais refuses its requests";

  private final AccessControl access;
  private final Store store;
  private final TenantMembers members;

  public TenantsFeature(FeatureContext context, TenantMembers members, AccessRules rules) {
    access = context.broker().access();
    store = context.broker().store();
    this.members = members;
    members.record(context.configuration());
    await(follow(context.configuration()));
    int former = members.former(context.configuration()).size();
    if (former > 0) {
      LOG.warn(
          "Users, groups and listeners locked out because they lost their tenant: {}. 'relais ctl tenants former' lists them",
          former);
    }
    context.broker().documentChanges().follow(TenantMembers.COLLECTION, access::recheckTenants);
    context.routes(
        operations ->
            operations
                .get("/api/v1/tenants", Role.VIEWER, "List the tenants and their resource usage")
                .givesPageOf(TenantStatus.class)
                .handler(this::list));
    context.routes(
        new FormerMemberEndpoints(members, context.running(), context.api().audit())::addTo);
    context.alarms(TenantAlarms.KINDS, new TenantAlarms(access, rules)::troubles);
    context.metrics(meters -> access.tenancy().all().forEach(tenant -> measure(tenant, meters)));
    context.limits(this::limits);
  }

  /// Waits for the store without a timeout. Unlike `join`, it throws if startup is interrupted.
  private static void await(CompletableFuture<?> counted) {
    try {
      counted.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("The node was stopped during its start", e);
    } catch (ExecutionException e) {
      throw new IllegalStateException("The usage of the tenants could not be counted", e);
    }
  }

  private CompletableFuture<?> follow(Configuration configuration) {
    LimitsConfiguration limits = configuration.limits();
    boolean evicts =
        limits.queueFull() != QueueFull.REJECT
            && limits.tenantEviction()
            && store.format() >= ClusterFormats.FIFTH;
    Tenancy.Settings desired = TenancySettings.of(configuration, evicts, members);
    members.recordMounts(desired.tenants());
    return desired.equals(access.tenancy().settings())
        ? CompletableFuture.completedFuture(true)
        : access.setTenancy(desired);
  }

  @Override
  public Runnable reconfigure(Configuration next) {
    return () -> {
      var unused = follow(next);
    };
  }

  private Items<TenantStatus> list(Call call) {
    NavigableMap<String, TenantStatus> all = new TreeMap<>();
    for (Tenant tenant : access.tenancy().all()) {
      TenantSettings keys = tenant.settings();
      all.put(
          keys.name(),
          new TenantStatus(
              keys.name(),
              keys.mount().prefix(),
              tenant.connections(),
              keys.connections(),
              tenant.stored().sessions(),
              keys.sessions(),
              tenant.stored().bytes(),
              keys.storedBytes(),
              tenant.stored().queues(),
              keys.queues()));
    }
    return Pages.of(all.navigableKeySet(), call, all::get);
  }

  private static void measure(Tenant tenant, Meters all) {
    Meters meters = all.of("tenant", tenant.settings().name());
    meters.gauge("connections", "Clients of a tenant on this node", tenant.connectionsHere());
    meters.gauge(
        "sessions", "Persistent sessions of a tenant, on all nodes", tenant.stored().sessions());
    meters.gauge(
        "stored.bytes",
        "Size of a tenant's stored messages, on all nodes",
        tenant.stored().bytes());
    meters.counter(
        "messages.received",
        "Messages from the clients of a tenant",
        tenant.count(Tenant.Count.RECEIVED));
    meters.counter(
        "messages.sent", "Messages to the clients of a tenant", tenant.count(Tenant.Count.SENT));
    meters.counter(
        "received.bytes",
        "Payload bytes received from a tenant's clients",
        tenant.count(Tenant.Count.RECEIVED_BYTES));
    meters.counter(
        "sent.bytes",
        "Payload bytes sent to a tenant's clients",
        tenant.count(Tenant.Count.SENT_BYTES));
  }

  private List<LimitCount> limits() {
    List<LimitCount> all = new ArrayList<>();
    for (Tenant tenant : access.tenancy().all()) {
      String key = "tenants." + tenant.settings().name() + ".";
      all.add(
          new LimitCount(
              key + "connections", tenant.count(Tenant.Count.REFUSED_CONNECTIONS), REFUSES));
      all.add(
          new LimitCount(key + "sessions", tenant.count(Tenant.Count.REFUSED_SESSIONS), REFUSES));
      all.add(new LimitCount(key + "queues", tenant.count(Tenant.Count.REFUSED_QUEUES), REFUSES));
      long evicted = tenant.count(Tenant.Count.EVICTED_MESSAGES);
      long refused = tenant.count(Tenant.Count.REFUSED_MESSAGES);
      all.add(
          new LimitCount(
              key + "stored-bytes",
              evicted + refused,
              evicted == 0
                  ? REFUSES
                  : "the tenant is at this limit; Relais has dropped %d messages of its offline sessions, and refused %d"
                      .formatted(evicted, refused)));
    }
    return all;
  }
}
