package io.relais.broker.tenant;

import io.relais.broker.rate.RateLimits;
import io.relais.protocol.Mount;
import java.util.List;

/// Who belongs to a tenant, and its limits. For those, 0 means none.
public record TenantSettings(
    String name,
    Mount mount,
    List<String> listeners,
    List<String> users,
    List<String> groups,
    int connections,
    int sessions,
    long storedBytes,
    RateLimits rates) {}
