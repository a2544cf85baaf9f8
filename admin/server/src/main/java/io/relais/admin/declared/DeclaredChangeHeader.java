package io.relais.admin.declared;

import static java.util.Objects.requireNonNull;

import io.relais.admin.account.Tokens;
import io.relais.admin.calls.ImportedNames;
import io.relais.api.ApiClient;
import io.relais.api.User;
import io.relais.api.UsersImported;
import io.relais.broker.control.DocumentStore;
import io.relais.node.ConfigurationCalls;
import io.relais.node.declared.Declarations;
import io.relais.rest.Call;
import io.relais.rest.Operations;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Adds [ApiClient#DECLARED_HEADER] to the response of each request that has changed a declared
/// entry, so that a client can warn that the next `relais ctl apply` will undo the change.
///
/// Owner: any thread. Limits: [#HEADER_CHARS_MAX], because proxies refuse large headers.
public final class DeclaredChangeHeader {
  private static final int HEADER_CHARS_MAX = 1_000;

  private final DocumentStore store;
  private final ConfigurationCalls configuration;
  private final Tokens tokens;
  private final Operations operations;

  /// @param operations must already contain the endpoints of all features
  public DeclaredChangeHeader(
      DocumentStore store, ConfigurationCalls configuration, Tokens tokens, Operations operations) {
    this.store = store;
    this.configuration = configuration;
    this.tokens = tokens;
    this.operations = operations;
  }

  public void install() {
    for (String method : List.of("PUT", "DELETE")) {
      named(
          method, "users/{username}", "users", (call, response) -> List.of(call.path("username")));
      named(method, "channels/{name}", "channels", (call, response) -> List.of(call.path("name")));
      named(method, "boards/{name}", "boards", (call, response) -> List.of(call.path("name")));
      compared(method, "rules/{name}", "configuration", this::settings);
      // These can revoke the API keys that the account has created.
      compared(method, "accounts/{username}", "api-keys", this::apiKeys);
    }
    named(
        "POST",
        "users",
        "users",
        (call, response) -> List.of(((User) requireNonNull(response)).username()));
    named(
        "POST",
        "users/import",
        "users",
        (call, response) -> ImportedNames.of(call, (UsersImported) requireNonNull(response)));
    named("PUT", "authorization/rules", "access-rules", (call, response) -> List.of(""));
    compared("DELETE", "keys/{id}", "api-keys", this::apiKeys);
    compared("PATCH", "configuration", "configuration", this::settings);
    compared("POST", "configuration/revisions/{number}/revert", "configuration", this::settings);
  }

  private Map<String, ?> settings() {
    return new StoredSettings(configuration).valuesByEntry();
  }

  /// An API key cannot be edited, so only its existence matters.
  private Map<String, ?> apiKeys() {
    return tokens.keyIds().stream().collect(Collectors.toMap(id -> id, id -> true));
  }

  /// For an endpoint whose request or response names the changed entries.
  private void named(
      String method,
      String path,
      String section,
      BiFunction<Call, @Nullable Object, List<String>> changedEntries) {
    operations.wrap(
        method,
        "/api/v1/" + path,
        handler ->
            call -> {
              Object response = handler.handle(call);
              setHeader(call, section, changedEntries.apply(call, response));
              return response;
            });
  }

  /// For an endpoint that can change several entries. Compares snapshots from before and after the
  /// request, so the header can include an entry that a concurrent request has changed.
  private void compared(
      String method, String path, String section, Supplier<Map<String, ?>> snapshot) {
    operations.wrap(
        method,
        "/api/v1/" + path,
        handler ->
            call -> {
              Map<String, ?> before = snapshot.get();
              Object response = handler.handle(call);
              setHeader(call, section, changedEntries(before, snapshot.get()));
              return response;
            });
  }

  /// The entries that were added, removed or given another value.
  static Set<String> changedEntries(Map<String, ?> before, Map<String, ?> after) {
    Set<String> changed = new HashSet<>(before.keySet());
    changed.addAll(after.keySet());
    changed.removeIf(entry -> Objects.equals(before.get(entry), after.get(entry)));
    return changed;
  }

  private void setHeader(Call call, String section, Collection<String> changedEntries) {
    String value =
        headerValue(
            section, changedEntries, entry -> Declarations.isDeclared(store, section, entry));
    if (!value.isEmpty()) {
      call.exchange().getResponseHeaders().set(ApiClient.DECLARED_HEADER, value);
    }
  }

  /// @return empty if none of the entries is declared
  static String headerValue(
      String section, Collection<String> changedEntries, Predicate<String> isDeclared) {
    var header = new StringJoiner(", ");
    for (String entry : new TreeSet<>(changedEntries)) {
      if (isDeclared.test(entry)) {
        String id = entry.isEmpty() ? section : ApiClient.path(section + "/{}", Map.of(), entry);
        if (header.length() + id.length() > HEADER_CHARS_MAX) {
          header.add("...");
          break;
        }
        header.add(id);
      }
    }
    return header.toString();
  }
}
