package io.relais.api;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The account or API key that authenticated the request. Returned by `GET /api/v1/session`.
///
/// @param username The name of the account or API key.
/// @param role The role of the account or API key.
/// @param expiresAt When the token or API key expires. Null if it never expires.
/// @param passwordChangeRequired Whether the account must set a new password with `PUT
///   /api/v1/session/password` before it can use the rest of the API.
public record SignedIn(
    String username, Role role, @Nullable Instant expiresAt, boolean passwordChangeRequired) {}
