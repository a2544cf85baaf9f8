package io.relais.node.loader;

import java.util.Set;

/// The tenant membership that is recorded in a restored backup. A test node that was restored with
/// `--isolated` needs it to keep tenants apart, because it may lack the configuration file of the
/// original node.
///
/// @param hasMembers whether a user, group or listener has ever been assigned to a tenant
/// @param listeners the names of the listeners that are recorded as belonging to a tenant
public record RecordedTenants(boolean hasMembers, Set<String> listeners) {
  public static final RecordedTenants NONE = new RecordedTenants(false, Set.of());

  public RecordedTenants {
    listeners = Set.copyOf(listeners);
  }
}
