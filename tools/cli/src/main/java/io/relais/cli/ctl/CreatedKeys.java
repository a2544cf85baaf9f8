package io.relais.cli.ctl;

import io.relais.api.ApiClient;
import io.relais.api.ApiFailure;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/// What happens to the API keys that a removed key or account has created.
final class CreatedKeys {
  @Option(
      names = "--revoke-keys",
      description =
          "Also remove all API keys that this account or key created, directly or through other keys.")
  boolean revokes;

  /// @param creator like `key:ID`
  void remove(ApiOptions apiOptions, ApiClient api, String path, String id, String creator)
      throws IOException {
    List<String> created = list(apiOptions, api, creator); // first, because a key can remove itself
    api.call(
        "DELETE", ApiClient.path(path, revokes ? Map.of("revokeKeys", true) : Map.of(), id), null);
    apiOptions.say("removed");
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
    } catch (ApiFailure e) { // a key may lack keys:read
      apiOptions.warn("cannot list the API keys it created: " + e.getMessage());
      return List.of();
    }
  }
}
