package io.relais.rest;

import io.relais.api.Role;
import io.relais.runtime.problem.ApiException;
import java.time.Instant;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The account or API key that makes a request.
///
/// @param name the name of the account or API key
/// @param tokenId the ID of the account's sign-in session; empty for an API key
/// @param mustChange whether the caller must change their password before they can use the rest of
///   the API
/// @param expiresAt when the token or API key expires, or null if it never does
/// @param scopes the scopes that restrict the API key, such as `users:read`, or null if only the
///   role applies
/// @param keyId the ID of the API key, or null if the caller is not an API key
public record Caller(
    String name,
    Role role,
    String tokenId,
    boolean mustChange,
    @Nullable Instant expiresAt,
    @Nullable Set<String> scopes,
    @Nullable String keyId) {
  /// The prefix of an API key's name. It cannot appear in the name of an account.
  public static final String KEY = "key ";

  public static final String PAYLOADS = "subscribe:read";

  public Caller {
    scopes = scopes == null ? null : Set.copyOf(scopes);
  }

  /// The name without the [#KEY] prefix.
  public String plainName() {
    return tokenId.isEmpty() ? name.substring(KEY.length()) : name;
  }

  /// Whether the caller is an administrator whose access is not restricted by API key scopes.
  public boolean isUnbounded() {
    return role == Role.ADMINISTRATOR && scopes == null;
  }

  public boolean hasScope(String scope) {
    return scopes == null || scopes.contains(scope);
  }

  /// Whether the caller has at least the `operator` role, and has this scope.
  public boolean maySee(String scope) {
    return role.includes(Role.OPERATOR) && hasScope(scope);
  }

  /// Checks the permission to read payloads, which is the same as the permission to subscribe.
  ///
  /// @param bytes how many bytes of each payload the caller requests
  public void needsForPayloads(int bytes) {
    if (bytes > 0) {
      needs(Role.OPERATOR, PAYLOADS);
    }
  }

  /// Checks that the caller has a role and a scope.
  ///
  /// @param scope the scope that a scoped API key needs, or null to reject all scoped API keys
  /// @throws ApiException if a permission is missing
  public void needs(Role role, @Nullable String scope) {
    if (!this.role.includes(role)) {
      throw ApiException.forbidden(
          "This needs the %s role, but %s has the %s role"
              .formatted(ApiRouter.label(role), name, ApiRouter.label(this.role)));
    }
    if (scopes != null && (scope == null || !scopes.contains(scope))) {
      throw ApiException.forbidden(
          "This needs %s, but %s has %s"
              .formatted(
                  scope == null ? "an API key without scopes" : "the scope " + scope,
                  name,
                  String.join(", ", scopes.stream().sorted().toList())));
    }
  }
}
