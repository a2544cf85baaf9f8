package io.relais.manager.cloud;

import io.relais.manager.group.Exposure;
import io.relais.manager.terraform.TerraformPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Reads the Scaleway machines and firewall rules from a Terraform plan. Unlike the broker's
/// definition file, the plan reflects the user's edits to the Terraform module. For another cloud
/// provider, the results are empty.
public record ScalewayPlan(TerraformPlan plan) {
  private static final String SERVER = "scaleway_instance_server";
  private static final Map<String, Integer> GLIBC_MINOR =
      Map.of(
          "debian_bullseye",
          31,
          "debian_bookworm",
          36,
          "ubuntu_focal",
          31,
          "ubuntu_jammy",
          35,
          "ubuntu_noble",
          39);

  record Machine(String type, String image) {
    String processor() {
      return type.matches("(?i)(COPARM|AMP|\\w+-A)\\d.*") ? "arm64" : "amd64";
    }

    /// Whether the image has glibc with at least this minor version. Returns true for an unknown
    /// image.
    boolean hasGlibc(int minor) {
      return GLIBC_MINOR.getOrDefault(image, minor) >= minor;
    }
  }

  List<Machine> newMachines() {
    return machines("create|replace");
  }

  /// Returns the processor architecture of the first machine, or null if it is unknown.
  public @Nullable String processor() {
    return machines(".*").stream().map(Machine::processor).findFirst().orElse(null);
  }

  private List<Machine> machines(String actions) {
    return plan.after(SERVER, actions)
        .map(
            server ->
                new Machine(server.path("type").asString(""), server.path("image").asString("")))
        .toList();
  }

  /// Returns the ports and networks that the firewall accepts, or an empty list if they are
  /// unknown.
  public List<Exposure.Opening> firewall() {
    List<Exposure.Opening> all = new ArrayList<>();
    for (JsonNode firewall : plan.after("scaleway_instance_security_group", ".*").toList()) {
      if (!firewall.path("inbound_default_policy").asString("").equals("drop")) {
        all.add(new Exposure.Opening("all", Exposure.EVERYBODY));
      }
      for (JsonNode rule : firewall.path("inbound_rule")) {
        if (rule.path("action").asString("").equals("accept")
            && !rule.path("protocol").asString("").equals("ICMP")) {
          all.add(
              new Exposure.Opening(
                  text(rule, "port_range", text(rule, "port", "all")),
                  text(rule, "ip_range", text(rule, "ip", Exposure.EVERYBODY))));
        }
      }
    }
    return all;
  }

  /// Returns the value of a field, or `otherwise` if the field is unset, which can appear as null,
  /// empty or 0.
  private static String text(JsonNode rule, String field, String otherwise) {
    String value = rule.path(field).asString("");
    return value.matches("0?") ? otherwise : value;
  }
}
