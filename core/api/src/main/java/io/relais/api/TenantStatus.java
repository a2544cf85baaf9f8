package io.relais.api;

/// The resource usage and limits of a tenant, across all nodes. A tenant is a group of clients with
/// their own topics and client IDs. Listed by `GET /api/v1/tenants`.
///
/// @param name The name of the tenant.
/// @param mountPoint The prefix that Relais adds to the topics of the tenant's clients, and removes
///   on delivery, so these clients never see it. It ends with `/`.
/// @param connections The number of connected clients.
/// @param connectionsMax The maximum number of connected clients, or 0 for no limit.
/// @param sessions The number of persistent sessions.
/// @param sessionsMax The maximum number of persistent sessions, or 0 for no limit.
/// @param storedBytes The total size of the tenant's wills and queued, retained and delayed
///   messages, in bytes.
/// @param storedBytesMax The limit for `storedBytes`, in bytes, or 0 for no limit.
/// @param queues The number of the tenant's named queues, which clients consume by subscribing to
///   `$queue/NAME/FILTER`.
/// @param queuesMax The maximum number of named queues (`$queue/NAME/FILTER`) that the tenant's
///   clients can create, or 0 for no limit.
public record TenantStatus(
    String name,
    String mountPoint,
    int connections,
    int connectionsMax,
    int sessions,
    int sessionsMax,
    long storedBytes,
    long storedBytesMax,
    int queues,
    int queuesMax) {}
