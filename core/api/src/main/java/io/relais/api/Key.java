package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A key for programs, which takes the place of a session's token.
///
/// @param id made by the server
/// @param key in the answer to its making only: nobody can read it again
/// @param expiresAt null: never
/// @param scopes that it is bounded to, like `clients:read`; null: its role alone counts
/// @param lastUsedAt may be up to ten minutes early; null: no use is known
/// @param createdBy `account:NAME` or `key:ID`; null for a key from before version 1.1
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
  /// As in release 1.0.0.
  public Key(
      @Nullable String id,
      @Nullable String name,
      @Nullable Role role,
      @Nullable String key,
      @Nullable Instant createdAt,
      @Nullable Instant expiresAt,
      @Nullable List<String> scopes,
      @Nullable Instant lastUsedAt) {
    this(id, name, role, key, createdAt, expiresAt, scopes, lastUsedAt, null);
  }

  public Key(
      @Nullable String id,
      @Nullable String name,
      @Nullable Role role,
      @Nullable String key,
      @Nullable Instant createdAt,
      @Nullable Instant expiresAt,
      @Nullable List<String> scopes) {
    this(id, name, role, key, createdAt, expiresAt, scopes, null);
  }

  @Override
  public String toString() {
    return "Key[%s, %s]".formatted(id, role);
  }
}
