package io.relais.manager;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/// What the manager knows about Scaleway, besides its module.
public final class Scaleway {
  private Scaleway() {}

  /// Looks where the provider will look, because its own error comes late and gives no advice.
  public static void requireCredentials() throws IOException {
    Map<String, String> given = System.getenv();
    String configuration =
        given.getOrDefault(
            "SCW_CONFIG_PATH",
            given.getOrDefault("XDG_CONFIG_HOME", given.get("HOME") + "/.config")
                + "/scw/config.yaml");
    if (given.getOrDefault("SCW_SECRET_KEY", "").isEmpty()
        && !Files.exists(Path.of(configuration))) {
      throw new IOException(
          """
          There are no credentials for Scaleway.
          Create an API key at https://console.scaleway.com/iam/api-keys
          Then run `scw init`, or set SCW_ACCESS_KEY, SCW_SECRET_KEY and SCW_DEFAULT_PROJECT_ID before you start the manager.""");
    }
  }
}
