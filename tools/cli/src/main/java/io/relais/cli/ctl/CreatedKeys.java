package io.relais.cli.ctl;

import io.relais.api.ApiClient;
import io.relais.api.ApiFailure;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/// Removes an API key or an account, and revokes or reports the API keys that it has created.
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
    List<String> created = list(apiOptions, api, creator);
    api.call(
        "DELETE", ApiClient.path(path, revokes ? Map.of("revokeKeys", true) : Map.of(), id), null);
    apiOptions.printText("removed");
    if (!created.isEmpty()) {
      apiOptions.warn(
          (revokes
                  ? "the API keys it created were also removed: %s"
                  : "the API keys it created still work: %s. To revoke a key and any keys created with it,"
                      + " run `relais ctl keys remove --revoke-keys ID`")
              .formatted(String.join(", ", created)));
    }
  }

  private static List<String> list(ApiOptions apiOptions, ApiClient api, String creator)
      throws IOException {
    String path = ApiClient.path("/api/v1/keys", Map.of("createdBy", creator, "limit", 1_000));
    try {
      return api.call("GET", path, null, JsonNode.class)
          .get("items")
          .valueStream()
          .map(key -> key.get("name").asString() + " (" + key.get("id").asString() + ")")
          .toList();
    } catch (ApiFailure e) { // this command's API key may lack the keys:read scope
      apiOptions.warn("cannot list the API keys it created: " + e.getMessage());
      return List.of();
    }
  }
}
