package io.relais.api;

/// A user, group or listener that has lost its tenant. Its clients are refused until it is assigned
/// to another tenant, or an administrator releases it. Returned by `GET
/// /api/v1/tenants/former-members` and `POST /api/v1/tenants/{name}/release`.
///
/// @param tenant The name of the tenant that the member last belonged to.
/// @param kind The kind of member: `user`, `group` or `listener`.
/// @param name The name of the user, group or listener.
public record FormerMember(String tenant, String kind, String name) {}
