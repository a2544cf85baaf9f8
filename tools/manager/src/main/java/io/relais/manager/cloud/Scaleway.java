package io.relais.manager.cloud;

import io.relais.manager.group.Group;
import io.relais.manager.group.PrivateFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;

/// Scaleway-specific logic that is not part of the Terraform module.
public final class Scaleway {
  /// The minimum minor version of Scaleway's Terraform provider. Versions 2.81 and 2.82 cannot
  /// destroy a private network interface, so its machine would remain and keep costing money.
  private static final int PROVIDER_MINOR_MIN = 83;

  private static final Pattern LOCKED =
      Pattern.compile("/scaleway/scaleway\" \\{\\s+version\\s+= \"2\\.(\\d{1,4})");

  private Scaleway() {}

  /// Checks for credentials in the same places as the Terraform provider, because the provider's
  /// own error comes late and gives no advice.
  public static void requireCredentials(Map<String, String> environment) throws IOException {
    String configuration =
        environment.getOrDefault(
            "SCW_CONFIG_PATH",
            environment.getOrDefault("XDG_CONFIG_HOME", environment.get("HOME") + "/.config")
                + "/scw/config.yaml");
    if (environment.getOrDefault("SCW_SECRET_KEY", "").isEmpty()
        && !Files.exists(Path.of(configuration))) {
      throw new IOException(
          """
          There are no credentials for Scaleway.
          Create an API key at https://console.scaleway.com/iam/api-keys
          Then run `scw init`, or set SCW_ACCESS_KEY, SCW_SECRET_KEY and SCW_DEFAULT_PROJECT_ID before you start the manager.""");
    }
  }

  /// Raises the required version of the Scaleway provider in a managed broker's copy of the
  /// Terraform module, if a manager older than version 1.0 created that copy. Preserves the user's
  /// edits.
  static void requireNewProvider(Path module) throws IOException {
    String text = Files.readString(module);
    String corrected =
        text.replaceFirst(
            "(\"scaleway/scaleway\"\\s+version = \"~> 2\\.)50\"", "$1" + PROVIDER_MINOR_MIN + "\"");
    if (!corrected.equals(text)) {
      PrivateFile.replace(module, corrected);
    }
  }

  /// Adds the firewall rule for the dashboard to a managed broker's copy of the Terraform module.
  /// The rule is missing if a manager older than version 1.3 created that copy.
  static void requireDashboardRule(Path module) throws IOException {
    String text = Files.readString(module);
    if (text.contains("var." + Group.DASHBOARD_FROM)) {
      return;
    }
    String rules = "inbound = concat(\n";
    if (!text.contains(rules)) {
      throw new IOException(
          "The firewall rules in %s were edited, so add a variable %s with a rule for port 18083 yourself"
              .formatted(module, Group.DASHBOARD_FROM));
    }
    PrivateFile.replace(
        module,
        text.replace(
                rules,
                rules
                    + "    [for network in var.dashboard_from : { port = 18083, network = network }],\n")
            + """

            variable "dashboard_from" {
              type    = list(string)
              default = []
            }
            """);
  }

  /// Whether the lock file pins an outdated provider. Terraform keeps the pinned version unless it
  /// is run with `-upgrade`.
  static boolean hasOldProvider(Path folder) throws IOException {
    Path lock = folder.resolve(".terraform.lock.hcl");
    return Files.exists(lock)
        && LOCKED
            .matcher(Files.readString(lock))
            .results()
            .anyMatch(found -> Integer.parseInt(found.group(1)) < PROVIDER_MINOR_MIN);
  }
}
