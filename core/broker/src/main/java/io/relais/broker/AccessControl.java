package io.relais.broker;

import io.relais.broker.access.Authentication;
import io.relais.broker.access.AuthenticationSource;
import io.relais.broker.access.Ban;
import io.relais.broker.access.BanList;
import io.relais.broker.access.Client;
import io.relais.broker.access.Interception;
import io.relais.broker.access.NamedPolicy;
import io.relais.broker.access.Policy;
import io.relais.broker.access.Rules;
import io.relais.broker.administration.AdminExecutor;
import io.relais.broker.connection.Connection;
import io.relais.broker.connection.LoopParts;
import io.relais.broker.rate.Flapping;
import io.relais.broker.rate.Rates;
import io.relais.broker.rewrite.Rewrites;
import io.relais.broker.session.LiveRules;
import io.relais.broker.session.Session;
import io.relais.broker.session.SessionRegistry;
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
  }

  /// Replaces the access rules, which apply to all clients immediately. The other policies have not
  /// changed, so subscriptions and wills are not rechecked against those policies.
  public void setRules(Rules next) {
    List<NamedPolicy> before = policies();
    rules.policy().setRules(next);
    if (before.equals(policies())) {
      eachConnection(connection -> connection.admission().onPolicy());
      // the application's own rules switched between acting as the access rules and as another
      // policy
    } else {
      askPoliciesAgain();
    }
  }

  /// Checks whether each client may stay connected, and starts a paced recheck of all subscriptions
  /// and wills.
  public void askPoliciesAgain() {
    eachConnection(connection -> connection.admission().onPolicy());
    recheck(null);
  }

  /// Starts a paced recheck of subscriptions and wills.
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

  /// Sets the message interception for clients that connect afterwards.
  ///
  /// @param interception the interception, or null for none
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
  /// authentication source, such as a password file. For users in the state, [NodeEffects] does
  /// this.
  public void onUsersChanged(Collection<String> usernames) {
    Set<String> changed = Set.copyOf(usernames);
    eachConnection(connection -> connection.admission().onUsersChanged(changed));
  }

  /// Whether a client may subscribe to a plain filter even if it may read only some of the matching
  /// topics.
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

  /// Disconnects the clients whose tenant has changed, including clients that another node has
  /// recorded as members of a tenant.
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
      // also check tenants' clients with these IDs: a ban that misses them raises an alarm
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

  /// Returns the bans that miss a client only because it belongs to a tenant, each with an example
  /// of such a client.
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

  /// Returns how many client IDs could not be tracked for long enough to detect flapping, for lack
  /// of room.
  public long unwatchedForFlapping() {
    return flapping.forgotten();
  }
}
