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

/// Access rules, users, bans and rewrite rules, for operators. Changes apply at once, also to
/// connected clients.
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

  /// Replaces the access rules. They apply to all clients at once. The other policies have not
  /// changed, so they are not asked about subscriptions and wills again.
  public void setRules(Rules next) {
    List<NamedPolicy> before = policies();
    rules.policy().setRules(next);
    if (before.equals(policies())) {
      eachConnection(connection -> connection.admission().onPolicy());
    } else { // the application's own rules have become one of the other policies, or the reverse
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
  /// @param username whose clients to check; null: all clients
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

  /// Sets the policies of plugins. Call it before a listener opens.
  public void setPoliciesOfPlugins(List<NamedPolicy> policies) {
    rules.policy().setOfPlugins(policies);
  }

  /// Adds one behind those of plugins. Call it before a listener opens.
  public void addPolicy(NamedPolicy policy) {
    rules.policy().add(policy);
  }

  /// Applies to clients that connect afterwards.
  ///
  /// @param interception null: none
  public void setInterception(@Nullable Interception interception) {
    rules.interception().set(interception);
  }

  /// The policies besides the access rules, in the order in which they are asked.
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

  /// Call this after an authentication source has lost users, for example a password file. It
  /// disconnects their clients. For users in the state, [NodeEffects] does the same.
  public void onUsersChanged(Collection<String> usernames) {
    Set<String> changed = Set.copyOf(usernames);
    eachConnection(connection -> connection.admission().onUsersChanged(changed));
  }

  /// Whether a client that may read only a part of a plain filter can subscribe to it.
  public boolean narrowsFilters() {
    return settings.get().narrowsFilters() && policies().isEmpty();
  }

  /// The client as access rules see it.
  ///
  /// @return null if it is not connected
  public CompletableFuture<@Nullable Client> identity(String clientId) {
    return adminExecutor
        .querySessions(List.of(clientId), Session::client)
        .thenApply(found -> found.get(clientId));
  }

  /// How many logins each source of authentication has decided, in the order in which Relais asks
  /// them.
  public List<Authentication.SourceCounts> authentication() {
    return authentication.counts();
  }

  /// The sources of authentication that a listener asks, in their order.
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

  /// Disconnects the clients that now belong elsewhere.
  ///
  /// @return completes when the store has counted what new tenants have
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

  /// Disconnects the clients that now belong elsewhere, also because another node has recorded them
  /// as members of a tenant.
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
      List<Tenant> tenants = tenancy().all(); // a ban that misses their clients raises an alarm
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

  /// The bans that would apply to a client if it had no tenant, each with such a client.
  public Map<Ban, Client> bansThatMissTenants() {
    return tenancy().admitted().missedBy(rules.bans().now(), store.logTimeMillis());
  }

  /// The ban that applies to a client, or null.
  public @Nullable Ban ban(Client client) {
    return rules.bans().now().of(client, store.logTimeMillis());
  }

  /// Sets who is told about clients that connect too often, with the duration of their ban. It runs
  /// on a loop, so it must not wait.
  public void onFlapping(BiConsumer<String, Duration> ban) {
    flapping.onFound(ban);
  }

  /// How many client IDs were forgotten too early to notice whether they flap.
  public long unwatchedForFlapping() {
    return flapping.forgotten();
  }
}
