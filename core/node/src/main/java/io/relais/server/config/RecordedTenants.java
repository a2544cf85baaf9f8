package io.relais.server.config;

import java.util.Set;

/// What the store of an isolated copy shows about the tenants of the original node, whose
/// configuration file the copy may not have.
///
/// @param hasMembers whether a user, group or listener has ever been given a tenant
/// @param listeners the names of the listeners among those members
public record RecordedTenants(boolean hasMembers, Set<String> listeners) {
  public static final RecordedTenants NONE = new RecordedTenants(false, Set.of());

  public RecordedTenants {
    listeners = Set.copyOf(listeners);
  }
}
