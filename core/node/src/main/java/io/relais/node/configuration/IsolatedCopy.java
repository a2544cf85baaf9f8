package io.relais.node.configuration;

import io.relais.broker.access.Rule;
import io.relais.cluster.Store;
import io.relais.node.config.Configuration;
import io.relais.node.loader.RecordedTenants;
import io.relais.node.tenant.MissingListeners;
import io.relais.node.tenant.TenantMembers;
import java.util.List;
import java.util.function.UnaryOperator;

/// The restrictions for a node that runs a backup that was restored with `--isolated`. Such a node
/// may lack the tenants and listeners that the stored users and access rules refer to, and must not
/// give clients more access as a result.
///
/// @param isIsolated false for a normal node
public record IsolatedCopy(boolean isIsolated, Store store) {
  /// Returns the function that turns the access rules as written into the rules to enforce. If the
  /// node lacks a listener, the function can extend deny rules to all listeners, and an isolated
  /// copy extends more of them than a normal node (see [MissingListeners]).
  public UnaryOperator<List<Rule>> ruleRestriction(Configuration configuration) {
    return written ->
        isIsolated
            ? MissingListeners.restrict(written, configuration, recordedTenants())
            : MissingListeners.extendOrphans(written, configuration);
  }

  public RecordedTenants recordedTenants() {
    return isIsolated ? TenantMembers.recordedIn(store.documents()) : RecordedTenants.NONE;
  }
}
