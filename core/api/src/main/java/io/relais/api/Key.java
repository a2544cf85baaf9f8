package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An API key, which a program sends as its bearer token instead of signing in. Created by `POST
/// /api/v1/keys`, and listed by `GET /api/v1/keys`.
///
/// @param id The ID of the API key, which the server generates. Never null in a response, and must
///   be null or omitted in a request.
/// @param name A descriptive name, up to 1,024 bytes. Required in a request, and never null in a
///   response.
/// @param role The role that the API key has. Required in a request, and never null in a response.
/// @param key The secret to send as the bearer token. It is returned only when the API key is
///   created, and cannot be retrieved later. Null in all other responses, and must be null or
///   omitted in a request.
/// @param createdAt When the API key was created. Ignored in a request, and never null in a
///   response.
/// @param expiresAt When the API key expires. If null or omitted, it never expires. An API key that
///   has an expiry can only create keys that expire no later.
/// @param scopes The scopes that restrict the API key further than its role, such as
///   `clients:read`. The list cannot be empty. If null or omitted, only the role applies.
/// @param lastUsedAt When the API key was last used. The value can be up to ten minutes earlier
///   than the actual last use. Null if no use is known. Ignored in a request.
/// @param createdBy Who created the API key: `account:NAME` or `key:ID`. Null if it was created
///   before version 1.1. Ignored in a request.
public record Key(
    @Nullable String id,
    @Nullable String name,
    @Nullable Role role,
    @Nullable String key,
    @Nullable Instant createdAt,
    @Nullable Instant expiresAt,
    @Nullable List<String> scopes,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Instant lastUsedAt,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String createdBy) {

  /// Creates an API key with `lastUsedAt` and `createdBy` set to null.
  public Key(
      @Nullable String id,
      @Nullable String name,
      @Nullable Role role,
      @Nullable String key,
      @Nullable Instant createdAt,
      @Nullable Instant expiresAt,
      @Nullable List<String> scopes) {
    this(id, name, role, key, createdAt, expiresAt, scopes, null, null);
  }

  /// Returns a string with only the ID and the role, so that logs never contain the secret.
  @Override
  public String toString() {
    return "Key[%s, %s]".formatted(id, role);
  }
}
