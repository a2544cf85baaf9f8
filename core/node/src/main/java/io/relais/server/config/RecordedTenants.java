package io.relais.server.config;

import java.util.Set;

/// What the store of an isolated copy records about the tenants of the original node. The copy may
/// not have that node's configuration file.
///
/// @param hasMembers whether a user, group or listener has ever been assigned to a tenant
/// @param listeners the names of the listeners that are recorded as members
public record RecordedTenants(boolean hasMembers, Set<String> listeners) {
  public static final RecordedTenants NONE = new RecordedTenants(false, Set.of());

  public RecordedTenants {
    listeners = Set.copyOf(listeners);
  }
}
