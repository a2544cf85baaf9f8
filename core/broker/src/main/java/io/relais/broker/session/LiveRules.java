package io.relais.broker.session;

import static java.util.Objects.requireNonNull;

import io.relais.broker.access.Interception;
import io.relais.broker.access.LiveBans;
import io.relais.broker.access.LivePolicy;
import io.relais.broker.access.Policy;
import io.relais.broker.rewrite.LiveRewrites;
import io.relais.broker.tenant.Tenancy;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// The settings that govern clients and that operators can change while the broker runs: the
/// authorization policy, bans, rewrite rules, interceptors and tenants.
///
/// Owner: any thread.
public record LiveRules(
    LivePolicy policy,
    LiveBans bans,
    LiveRewrites rewrites,
    AtomicReference<@Nullable Interception> interception,
    AtomicReference<Tenancy> tenants) {
  /// Starts with no bans, rewrite rules or interceptors.
  public LiveRules(Policy policy) {
    this(
        new LivePolicy(policy),
        new LiveBans(),
        new LiveRewrites(),
        new AtomicReference<>(),
        new AtomicReference<>(Tenancy.NONE));
  }

  public Tenancy tenancy() {
    return requireNonNull(tenants.get());
  }
}
