package io.relais.admin.declared;

import io.relais.admin.account.Tokens;
import io.relais.api.ApiClient;
import io.relais.broker.control.DocumentStore;
import io.relais.node.configuration.ConfigurationEndpoints;
import io.relais.node.declared.Declarations;
import io.relais.rest.Call;
import io.relais.rest.Operation;
import io.relais.rest.Operations;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Adds the header [ApiClient#DECLARED_HEADER] to the response of each request that has changed a
/// declared entry: a user, setting or other item that `relais ctl apply` manages from files. A
/// client can then warn that the next `apply` will undo the change.
///
/// Owner: any thread. Limits: the header is cut off at [#HEADER_CHARS_MAX] characters, because
/// proxies refuse large headers.
public final class DeclaredChangeHeader {
  private static final int HEADER_CHARS_MAX = 1_000;

  private final DocumentStore store;
  private final ConfigurationEndpoints configuration;
  private final Tokens tokens;
  private final Operations operations;

  /// @param operations all REST endpoints. Plugins must already have added theirs
  public DeclaredChangeHeader(
      DocumentStore store,
      ConfigurationEndpoints configuration,
      Tokens tokens,
      Operations operations) {
    this.store = store;
    this.configuration = configuration;
    this.tokens = tokens;
    this.operations = operations;
  }

  public void install() {
    operations.wrapEditors(this::withHeader);
  }

  private Operation.Handler withHeader(Operation.Edits edits, Operation.Handler handler) {
    return call -> {
      Map<String, ?> before = snapshot(edits.section());
      Object response = handler.handle(call);
      Set<String> changed = changedEntries(before, snapshot(edits.section()));
      changed.addAll(edits.entries().apply(call));
      setHeader(call, edits.section(), changed);
      return response;
    };
  }

  /// Returns the current settings or API keys, depending on `section`. The caller compares the
  /// results from before and after a request to find what changed, which may also pick up a change
  /// by a concurrent request. For other sections, such as `users`, the result is empty, because
  /// their endpoints report their own changes.
  private Map<String, ?> snapshot(String section) {
    return switch (section) {
      case "configuration" -> settings();
      case "api-keys" -> apiKeys();
      default -> Map.of();
    };
  }

  private Map<String, ?> settings() {
    return new StoredSettings(configuration).valuesByEntry();
  }

  /// Returns the IDs of the API keys, each mapped to `true`. An API key cannot be edited, so
  /// comparing IDs is enough to detect changes.
  private Map<String, ?> apiKeys() {
    return tokens.keyIds().stream().collect(Collectors.toMap(id -> id, id -> true));
  }

  /// Returns the map keys whose values were added, removed or changed.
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

  /// @return the header value, which lists the changed users, settings or other items that `relais
  ///   ctl apply` manages, or an empty string if there are none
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
