package io.relais.broker.administration;

import io.relais.broker.access.Authentication;
import io.relais.broker.access.AuthenticationSource;
import io.relais.broker.access.Ban;
import io.relais.broker.access.BanList;
import io.relais.broker.access.Client;
import io.relais.broker.access.Interception;
import io.relais.broker.access.NamedPolicy;
import io.relais.broker.access.Policy;
import io.relais.broker.access.Rules;
import io.relais.broker.connection.Connection;
import io.relais.broker.connection.LoopParts;
import io.relais.broker.rate.Flapping;
import io.relais.broker.rate.Rates;
import io.relais.broker.rewrite.Rewrites;
import io.relais.broker.session.LiveRules;
import io.relais.broker.session.Session;
import io.relais.broker.session.SessionRegistry;
import io.relais.broker.settings.BrokerSettings;
import io.relais.broker.tenant.Tenancy;
import io.relais.broker.tenant.Tenant;
import io.relais.broker.tenant.TenantSettings;
import io.relais.cluster.Store;
import io.relais.storage.MountUsage;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Lets operators manage access rules, users, bans and rewrite rules. Changes apply immediately,
/// including to connected clients.
///
/// Owner: any thread.
public final class AccessControl {
  private final LiveRules rules;
  private final Authentication authentication;
  private final Flapping flapping;
  private final Rates rates;
  private final SessionRegistry sessionRegistry;
  private final Store store;
  private final List<LoopParts> loops;
  private final Supplier<BrokerSettings> settings;
  private final AdminExecutor adminExecutor;
  private final RemovedFileUsers removedFileUsers;

  AccessControl(
      LiveRules rules,
      Authentication authentication,
      Flapping flapping,
      Rates rates,
      SessionRegistry sessionRegistry,
      Store store,
      List<LoopParts> loops,
      Supplier<BrokerSettings> settings,
      AdminExecutor adminExecutor) {
    this.settings = settings;
    this.rules = rules;
    this.authentication = authentication;
    this.flapping = flapping;
    this.rates = rates;
    this.sessionRegistry = sessionRegistry;
    this.store = store;
    this.loops = loops;
    this.adminExecutor = adminExecutor;
    this.removedFileUsers = new RemovedFileUsers(authentication, store, adminExecutor);
  }

  /// Called once the store runs. A password file may have changed while the node was stopped.
  public void start() {
    removedFileUsers.releaseSessions();
  }

  /// Replaces the access rules. The new rules apply to all clients immediately. Subscriptions and
  /// wills are not rechecked against the other policies, such as those of plugins, unless the list
  /// of those policies changes as a result.
  public void setRules(Rules next) {
    List<NamedPolicy> before = policies();
    rules.policy().setRules(next);
    if (before.equals(policies())) {
      eachConnection(connection -> connection.admission().onPolicy());
    } else {
      // The embedding application's rules act as the access rules while none are configured, and as
      // an extra policy otherwise. They have just switched roles, so recheck all policies.
      askPoliciesAgain();
    }
  }

  /// Asks the policies whether each client may stay connected, and starts to recheck the
  /// permissions for all subscriptions and wills, a few clients at a time.
  public void askPoliciesAgain() {
    eachConnection(connection -> connection.admission().onPolicy());
    recheck(null);
  }

  /// Starts to recheck the permissions for subscriptions and wills, a few clients at a time.
  ///
  /// @param username the user whose clients to check, or null for all clients
  public void recheck(@Nullable String username) {
    eachConnection(
        connection -> {
          Session session = connection.session();
          if (session != null && (username == null || username.equals(session.username()))) {
            session.onPolicy();
            session.requestRecheck(username != null);
          }
        });
  }

  /// Sets the policies of plugins. Must be called before any listener opens.
  public void setPoliciesOfPlugins(List<NamedPolicy> policies) {
    rules.policy().setOfPlugins(policies);
  }

  /// Adds a policy after the policies of plugins. Must be called before any listener opens.
  public void addPolicy(NamedPolicy policy) {
    rules.policy().add(policy);
  }

  /// Sets the hook that can change or refuse published messages. It applies only to clients that
  /// connect afterwards.
  ///
  /// @param interception the hook, or null to intercept no messages
  public void setInterception(@Nullable Interception interception) {
    rules.interception().set(interception);
  }

  /// Returns the policies other than the access rules, in the order in which they are evaluated.
  public List<NamedPolicy> policies() {
    return rules.policy().others();
  }

  /// Replaces the policy of the program that embeds the node. The access rules apply as well.
  public void setPolicy(Policy policy) {
    rules.policy().set(policy);
    askPoliciesAgain();
  }

  Policy policy() {
    return rules.policy();
  }

  private void eachConnection(Consumer<Connection> action) {
    loops.forEach(loop -> loop.connections().submitForEach(action));
  }

  /// Disconnects the clients of removed users. Call this after users have been removed from an
  /// authentication source, such as a password file. For users kept in the store, [NodeEffects]
  /// does this automatically.
  public void onUsersChanged(Collection<String> usernames) {
    Set<String> changed = Set.copyOf(usernames);
    eachConnection(connection -> connection.admission().onUsersChanged(changed));
  }

  /// Disconnects the clients whose user, password, authentication source, certificate or pre-shared
  /// key is no longer valid, and releases the sessions of users who have left a password file.
  public void recheckCredentials() {
    eachConnection(connection -> connection.admission().onCredentials());
    removedFileUsers.releaseSessions();
  }

  /// Whether a client may subscribe to a filter even if it may read only some of the matching
  /// topics. This applies only to filters without a prefix such as `$share`.
  public boolean narrowsFilters() {
    return settings.get().narrowsFilters() && policies().isEmpty();
  }

  /// Returns a client's identity, as the access rules see it.
  ///
  /// @return a future that completes with null if the client is not connected
  public CompletableFuture<@Nullable Client> identity(String clientId) {
    return adminExecutor
        .querySessions(List.of(clientId), Session::client)
        .thenApply(found -> found.get(clientId));
  }

  /// Returns how many logins each authentication source has decided, in the order in which Relais
  /// queries the sources.
  public List<Authentication.SourceCounts> authentication() {
    return authentication.counts();
  }

  /// Returns the authentication sources of a listener, in the order in which they are queried.
  public List<AuthenticationSource> sourcesOf(String listener) {
    return authentication.sourcesOf(listener);
  }

  /// Replaces the rules that rewrite topics. Existing subscriptions stay as they are.
  public void setRewrites(Rewrites rules) {
    this.rules.rewrites().set(rules);
    eachConnection(
        connection -> {
          Session session = connection.session();
          if (session != null) {
            session.inbound().onRewrites();
          }
        });
  }

  /// Replaces the tenant settings, and disconnects the clients whose tenant has changed.
  ///
  /// @return a future that completes when the store has counted the usage of the new tenants
  public CompletableFuture<?> setTenancy(Tenancy.Settings desired) {
    Tenancy next = tenancy().changed(desired, store.node());
    rates.setTenants(
        desired.tenants().stream()
            .collect(Collectors.toMap(TenantSettings::mount, TenantSettings::rates)));
    rules.tenants().set(next);
    recheckTenants();
    Map<String, MountUsage> usages =
        next.all().stream()
            .collect(
                Collectors.toMap(tenant -> tenant.settings().mount().prefix(), Tenant::stored));
    return adminExecutor.queryState(
        state -> {
          state.countFor(usages);
          return true;
        });
  }

  /// Disconnects the clients that no longer belong to the tenant that they connected with. This
  /// includes clients that were assigned to a different tenant through another node.
  public void recheckTenants() {
    eachConnection(connection -> connection.admission().onTenancy());
  }

  public Tenancy tenancy() {
    return rules.tenancy();
  }

  public Rewrites rewrites() {
    return rules.rewrites().now();
  }

  /// Replaces the bans, and disconnects the clients that a new ban applies to.
  ///
  /// @param added the new bans in the list
  public void setBans(BanList bans, BanList added) {
    rules.bans().set(bans);
    if (added.isOfClientIds()) {
      // A ban on the ID `a` does not apply to a tenant's client `a`, whose full ID has the tenant's
      // prefix. Check those clients too, so that an alarm can warn that the ban misses them.
      List<Tenant> tenants = tenancy().all();
      added.clientIds().stream()
          .flatMap(
              id ->
                  Stream.concat(
                      Stream.of(id),
                      tenants.stream().map(tenant -> tenant.settings().mount().mountedId(id))))
          .map(sessionRegistry::get)
          .filter(Objects::nonNull)
          .forEach(
              session ->
                  session.loop().eventLoop().execute(() -> session.connection().onBans(added)));
      return;
    }
    eachConnection(connection -> connection.admission().onBans(added));
  }

  /// Returns the client ID bans that fail to match a tenant's client only because the client's full
  /// ID starts with the tenant's prefix. Each ban is mapped to one such client.
  public Map<Ban, Client> bansThatMissTenants() {
    return tenancy().admitted().missedBy(rules.bans().now(), store.logTimeMillis());
  }

  /// The ban that applies to a client, or null.
  public @Nullable Ban ban(Client client) {
    return rules.bans().now().of(client, store.logTimeMillis());
  }

  /// Sets the callback that receives the ID of a client that connects too often, and the duration
  /// of its ban. The callback runs on a loop, so it must not block.
  public void onFlapping(BiConsumer<String, Duration> ban) {
    flapping.onFound(ban);
  }

  /// Returns how many client IDs the flapping detector had to forget early because its table was
  /// full. Flapping (reconnecting too often) by those clients may have gone unnoticed.
  public long unwatchedForFlapping() {
    return flapping.forgotten();
  }
}
