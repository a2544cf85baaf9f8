package io.relais.admin.account;

import io.relais.api.Role;
import io.relais.broker.control.FieldCheck;
import io.relais.rest.ApiRouter;
import io.relais.rest.Caller;
import io.relais.rest.Operation;
import io.relais.rest.Operations;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// All scopes that an API key can have.
///
/// Owner: any thread, after all endpoints have been added.
public final class Scopes {
  public static final String METRICS = "metrics:read";

  private final Operations operations;

  /// @param operations all endpoints, which must have been added before the first request
  public Scopes(Operations operations) {
    this.operations = operations;
  }

  /// Maps each scope to the lowest role that can use it.
  private Map<String, Role> all() {
    var all = new TreeMap<String, Role>();
    all.put(METRICS, Role.VIEWER);
    for (Operation operation : operations.all()) {
      Role needed = operation.role();
      String scope = operation.scope();
      if (needed != null && scope != null) {
        all.merge(scope, needed, (a, b) -> a.includes(b) ? b : a);
      }
    }
    operations
        .foreignPermissions()
        .forEach(permission -> all.putIfAbsent(permission.scope(), permission.role()));
    return all;
  }

  /// Validates the scopes of a new key.
  ///
  /// @param given the requested scopes, or null for an unscoped key
  /// @param creator the caller that creates the key. It can grant only scopes that it has itself
  /// @return the scopes, sorted and without duplicates, or null for an unscoped key
  public @Nullable List<String> checked(
      @Nullable List<String> given, Role role, Caller creator, FieldCheck check) {
    if (given == null) {
      check.require(
          creator.scopes() == null,
          "scopes",
          "are missing; a key with scopes can only create keys with scopes");
      return null;
    }
    check.require(
        !given.isEmpty(),
        "scopes",
        "is empty, so the key could do nothing; leave it out, or add some");
    Map<String, Role> all = all();
    List<String> scopes = new ArrayList<>();
    for (int i = 0; i < given.size(); i++) {
      String scope = String.valueOf(given.get(i));
      String at = "scopes[" + i + "]";
      Role minimumRole = all.get(scope);
      if (minimumRole == null) {
        check.require(
            false,
            at,
            "is '%s', but must be one of %s".formatted(scope, String.join(", ", all.keySet())));
        continue;
      }
      check.require(
          role.includes(minimumRole),
          at,
          "is '%s', which needs the %s role".formatted(scope, ApiRouter.label(minimumRole)));
      check.require(
          creator.hasScope(scope), at, "is '%s', which you do not have yourself".formatted(scope));
      scopes.add(scope);
    }
    return scopes.stream().distinct().sorted().toList();
  }
}
