package io.relais.broker.tenant;

import io.relais.broker.settings.RateConfiguration;
import io.relais.protocol.Mount;
import java.util.List;

/// The listeners, users and groups that belong to a tenant, and the tenant's limits. A limit of 0
/// means unlimited.
///
/// @param evicts whether messages of the tenant's offline sessions are dropped when `storedBytes`
///   is reached
public record TenantSettings(
    String name,
    Mount mount,
    List<String> listeners,
    List<String> users,
    List<String> groups,
    int connections,
    int sessions,
    long storedBytes,
    RateConfiguration rates,
    int queues,
    boolean evicts) {}
