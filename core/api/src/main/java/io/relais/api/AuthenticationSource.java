package io.relais.api;

/// An authentication source, such as the built-in user list or an LDAP server, with its login
/// counters. Relais checks the credentials of MQTT clients against these sources. Listed by `GET
/// /api/v1/authentication`. In a cluster, the counters are summed over all nodes unless the request
/// selects a `node`.
///
/// @param name The name of the source. The built-in sources are `users`, `jwt`, `sql`, `redis`,
///   `ldap` and `http`.
/// @param configured Whether the source knows any users. If no authentication source knows any
///   users, Relais ignores the credentials that clients send.
/// @param accepted The number of logins that the source has accepted since the node started or the
///   source was configured. Excludes enhanced authentication with AUTH packets.
/// @param refused The number of logins that the source has refused since the node started or the
///   source was configured. Excludes enhanced authentication with AUTH packets.
public record AuthenticationSource(String name, boolean configured, long accepted, long refused) {}
