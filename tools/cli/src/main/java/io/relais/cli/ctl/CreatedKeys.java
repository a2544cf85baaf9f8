package io.relais.cli.ctl;

import io.relais.api.ApiClient;
import io.relais.api.ApiFailure;
import io.relais.api.Role;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/// Removes an API key or an account, or changes an account, and revokes or reports the API keys
/// that it has created.
final class CreatedKeys {
  @Option(
      names = "--revoke-keys",
      description =
          "Also remove all API keys that this account or key created, directly or through other keys.")
  boolean revokes;

  /// @param creator the API key or account to remove, in the format of the API's `createdBy`
  ///   filter, such as `key:ID`
  void remove(ApiOptions apiOptions, ApiClient api, String path, String id, String creator)
      throws IOException {
    // List the created keys before the removal, because it may remove the API key that
    // authenticates this command.
    List<JsonNode> created = list(apiOptions, api, creator);
    api.call("DELETE", ApiClient.path(path, query(), id), null);
    apiOptions.printText("removed");
    report(apiOptions, created);
  }

  /// Changes an account. The keys that it has created are reported if they are revoked, or if they
  /// can do more than the account's new role.
  ///
  /// @param role the new role, or null if the role stays the same
  void changeAccount(
      ApiOptions apiOptions, ApiClient api, String username, @Nullable String role, Object change)
      throws IOException {
    List<JsonNode> created =
        revokes || role != null ? list(apiOptions, api, "account:" + username) : List.of();
    api.call("PUT", ApiClient.path("/api/v1/accounts/{}", query(), username), change);
    apiOptions.printText("changed");
    if (revokes || (role != null && created.stream().anyMatch(key -> exceeds(key, role)))) {
      report(apiOptions, created);
    }
  }

  private static boolean exceeds(JsonNode key, String role) {
    return !role(role).includes(role(key.get("role").asString()));
  }

  private static Role role(String name) {
    return Role.valueOf(name.strip().toUpperCase(Locale.ROOT));
  }

  private Map<String, Object> query() {
    return revokes ? Map.of("revokeKeys", true) : Map.of();
  }

  private void report(ApiOptions apiOptions, List<JsonNode> created) {
    if (!created.isEmpty()) {
      apiOptions.warn(
          (revokes
                  ? "the API keys it created were also removed: %s"
                  : "the API keys it created still work: %s. To revoke a key and any keys created with it,"
                      + " run `relais ctl keys remove --revoke-keys ID`")
              .formatted(
                  created.stream()
                      .map(
                          key -> key.get("name").asString() + " (" + key.get("id").asString() + ")")
                      .collect(Collectors.joining(", "))));
    }
  }

  private static List<JsonNode> list(ApiOptions apiOptions, ApiClient api, String creator)
      throws IOException {
    String path = ApiClient.path("/api/v1/keys", Map.of("createdBy", creator, "limit", 1_000));
    try {
      return api.call("GET", path, null, JsonNode.class).get("items").valueStream().toList();
    } catch (ApiFailure e) { // this command's API key may lack the keys:read scope
      apiOptions.warn("cannot list the API keys it created: " + e.getMessage());
      return List.of();
    }
  }
}
