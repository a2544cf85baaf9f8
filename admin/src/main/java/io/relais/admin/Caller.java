package io.relais.admin;

import io.relais.api.Role;
import java.time.Instant;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The account or key that makes a request.
///
/// @param name the name of the account or key
/// @param tokenId the ID of the session; empty for a key
/// @param mustChange whether the password must be changed first
/// @param expiresAt when the token or key expires; null: never
/// @param scopes the scopes of the key; null: it has none, and only its role counts
record Caller(
    String name,
    Role role,
    String tokenId,
    boolean mustChange,
    @Nullable Instant expiresAt,
    @Nullable Set<String> scopes) {
  /// The start of a key's name. It cannot appear in the name of an account.
  static final String KEY = "key ";

  static final String PAYLOADS = "subscribe:read";

  Caller {
    scopes = scopes == null ? null : Set.copyOf(scopes);
  }

  /// The name without [#KEY].
  String plainName() {
    return tokenId.isEmpty() ? name.substring(KEY.length()) : name;
  }

  /// Whether this is an administrator without scopes.
  boolean isUnbounded() {
    return role == Role.ADMINISTRATOR && scopes == null;
  }

  boolean hasScope(String scope) {
    return scopes == null || scopes.contains(scope);
  }

  /// Whether it is an operator with this scope.
  boolean maySee(String scope) {
    return role.includes(Role.OPERATOR) && hasScope(scope);
  }

  /// Checks the permission to read payloads, which is the same as for subscribing.
  ///
  /// @param bytes how many bytes of each payload the caller wants
  void needsForPayloads(int bytes) {
    if (bytes > 0) {
      needs(Role.OPERATOR, PAYLOADS);
    }
  }

  /// @param scope the scope that a key with scopes needs; null: no scope is enough
  /// @throws Failure if a permission is missing
  void needs(Role role, @Nullable String scope) {
    if (!this.role.includes(role)) {
      throw Failure.forbidden(
          "This needs the role %s, but %s has the role %s"
              .formatted(Front.label(role), name, Front.label(this.role)));
    }
    if (scopes != null && (scope == null || !scopes.contains(scope))) {
      throw Failure.forbidden(
          "This needs %s, but %s has %s"
              .formatted(
                  scope == null ? "a key without scopes" : "the scope " + scope,
                  name,
                  String.join(", ", scopes.stream().sorted().toList())));
    }
  }
}
