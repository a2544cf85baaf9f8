package io.relais.api;

/// A user, group or listener that once belonged to a tenant (a group of clients with its own
/// topics), and now belongs to none. A client without a tenant could see the topics of all tenants,
/// so Relais refuses this member's clients until the member is assigned to a tenant, or an
/// administrator releases it. Returned by `GET /api/v1/tenants/former-members` and `POST
/// /api/v1/tenants/{name}/release`.
///
/// @param tenant The name of the tenant that the member last belonged to.
/// @param kind The kind of member: `user`, `group` or `listener`.
/// @param name The name of the user, group or listener.
public record FormerMember(String tenant, String kind, String name) {}
