package io.relais.manager.terraform;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// What Terraform would do, as `terraform show -json` describes it.
public record TerraformPlan(JsonNode json) {
  /// The prefix that all Terraform resource addresses in the plan share. It means nothing to the
  /// user, so it is removed from the output.
  public static final String MODULE = "module.machines.";

  /// What happens to a machine.
  public enum Fate {
    KEPT,
    /// The plan deletes or replaces the machine, or another resource that is indexed by the
    /// instance's name, such as its disk or IP address.
    DELETED,
    /// The user has requested a new machine with `terraform taint`.
    TAINTED,
    /// Terraform does not find the machine.
    MISSING
  }

  private Stream<JsonNode> resources() {
    return json.path("resource_changes").valueStream();
  }

  private static String action(JsonNode resource) {
    JsonNode actions = resource.at("/change/actions");
    return actions.size() > 1 ? "replace" : actions.path(0).asString("");
  }

  /// Returns the planned values of the resources of a type.
  ///
  /// @param actions a regular expression that the resource's planned action must match
  public Stream<JsonNode> after(String type, String actions) {
    return resources()
        .filter(
            resource ->
                resource.path("type").asString("").equals(type)
                    && action(resource).matches(actions))
        .map(resource -> resource.at("/change/after"))
        .filter(JsonNode::isObject);
  }

  public Fate fate(String name, String id) {
    List<JsonNode> machine =
        resources()
            .filter(resource -> resource.at("/change/before/id").asString("").equals(id))
            .toList();
    if (machine.isEmpty()) {
      return Fate.MISSING;
    }
    if (machine.stream().anyMatch(TerraformPlan::isTainted)) {
      return Fate.TAINTED;
    }
    return resources()
            .filter(
                resource ->
                    machine.contains(resource)
                        || resource.path("address").asString("").contains("[\"" + name + "\"]"))
            .anyMatch(
                resource -> action(resource).matches("delete|replace") && !isTainted(resource))
        ? Fate.DELETED
        : Fate.KEPT;
  }

  private static boolean isTainted(JsonNode resource) {
    return resource.path("action_reason").asString("").equals("replace_because_tainted");
  }

  /// Returns one line for each resource that changes.
  public List<String> changes() {
    return resources()
        .filter(resource -> !action(resource).matches("no-op|read"))
        .map(
            resource ->
                "  %-7s %s%s"
                    .formatted(
                        action(resource),
                        resource.path("address").asString("").replace(MODULE, ""),
                        details(resource)))
        .toList();
  }

  /// Returns the names of the attributes that change. For a new resource, returns its machine type
  /// instead, because that determines the price.
  private static String details(JsonNode resource) {
    JsonNode before = resource.at("/change/before");
    JsonNode after = resource.at("/change/after");
    Stream<String> words =
        before.isObject()
            ? after.propertyNames().stream()
                .filter(name -> !after.path(name).equals(before.path(name)))
            : Stream.of("type", "instance_type", "server_type", "machine_type")
                .map(name -> after.path(name).asString(""))
                .filter(type -> type.matches("[\\w.-]+"));
    String all = words.collect(Collectors.joining(", "));
    return all.isEmpty() ? "" : " (" + all + ")";
  }
}
