package io.relais.manager;

import io.relais.api.Json;
import io.relais.manager.group.Group;
import io.relais.manager.terraform.TerraformProgram;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// A fake Terraform with a module that creates one machine per name. A machine's ID is also its
/// address.
///
/// Owner: the thread that runs the command.
public final class FakeTerraform implements TerraformProgram.Launcher {
  private record Change(String name, List<String> actions) {}

  /// The IDs of the machines in Terraform's state, by name.
  public final Map<String, String> machines = new TreeMap<>();

  final Set<String> tainted = new HashSet<>();
  public boolean upgradesProviders;
  int quota = Group.INSTANCES_MAX;

  private final FakeSurroundings surroundings;
  private final List<Change> plan = new ArrayList<>();
  private String zone = ""; // changing the zone replaces all machines
  private String plannedZone = "";
  private int created;
  private JsonNode module = Json.MAPPER.createObjectNode();

  FakeTerraform(FakeSurroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Process start(Path folder, List<String> arguments, Path output) throws IOException {
    String text =
        switch (arguments.getFirst()) {
          case "init" -> {
            upgradesProviders = arguments.contains("-upgrade=true");
            yield "";
          }
          case "plan" -> plan(folder, arguments.contains("-destroy=true"));
          case "show" -> show();
          case "apply" -> apply(folder);
          case "output" -> output();
          default -> throw new AssertionError("no such command: " + arguments);
        };
    Files.writeString(output, text + "\n");
    return new Ended(text.contains("Error: ") ? 1 : 0);
  }

  private String plan(Path folder, boolean destroys) throws IOException {
    module =
        Json.MAPPER
            .readTree(Files.readString(folder.resolve("main.tf.json")))
            .at("/module/machines");
    List<String> desired =
        destroys ? List.of() : module.path("names").valueStream().map(JsonNode::asString).toList();
    plannedZone = module.path("zone").asString("");
    Set<String> all = new TreeSet<>(desired);
    all.addAll(machines.keySet());
    plan.clear();
    all.forEach(name -> plan.add(new Change(name, actions(name, desired.contains(name)))));
    return "";
  }

  private List<String> actions(String name, boolean isDesired) {
    if (!isDesired || !machines.containsKey(name)) {
      return List.of(isDesired ? "create" : "delete");
    }
    return tainted.contains(name) || !zone.equals(plannedZone)
        ? List.of("delete", "create")
        : List.of("no-op");
  }

  private String show() {
    var json = Json.MAPPER.createObjectNode();
    var changes = json.putArray("resource_changes");
    for (Change planned : plan) {
      var resource = changes.addObject().put("address", address(planned.name));
      var change = resource.putObject("change");
      planned.actions.forEach(change.putArray("actions")::add);
      if (isScaleway()) {
        resource.put("type", "scaleway_instance_server");
        change
            .putObject("after")
            .put("type", module.path("type").asString("PLAY2-PICO"))
            .put("image", "debian_bookworm");
      }
      if (machines.containsKey(planned.name)) {
        change.putObject("before").put("id", machines.get(planned.name));
      }
      if (tainted.contains(planned.name) && planned.actions.size() > 1) {
        resource.put("action_reason", "replace_because_tainted");
      }
    }
    if (isScaleway()) {
      describeFirewall(changes.addObject());
    }
    return json.toString();
  }

  private boolean isScaleway() {
    return module.path("source").asString("").equals("./scaleway");
  }

  private void describeFirewall(ObjectNode resource) {
    var change = resource.put("type", "scaleway_instance_security_group").putObject("change");
    change.putArray("actions").add("no-op");
    var rules =
        change.putObject("after").put("inbound_default_policy", "drop").putArray("inbound_rule");
    var rule = Json.MAPPER.createObjectNode().put("action", "accept").putNull("port_range");
    rules.add(
        rule.deepCopy()
            .put("port", 22)
            .put("ip_range", module.at("/ssh_from/0").asString("0.0.0.0/0")));
    module
        .optional("client_ports")
        .orElse(Json.MAPPER.readTree("[1883, 8883, 8083, 8084]"))
        .forEach(port -> rules.add(rule.deepCopy().put("ip_range", "0.0.0.0/0").set("port", port)));
    module
        .path("dashboard_from")
        .forEach(from -> rules.add(rule.deepCopy().put("port", 18083).set("ip_range", from)));
  }

  private static String address(String name) {
    return "module.machines.server[\"" + name + "\"]";
  }

  private String apply(Path folder) throws IOException {
    Files.writeString(folder.resolve("terraform.tfstate"), "{}");
    zone = plannedZone;
    var log = new StringJoiner("\n");
    for (Change change : plan) {
      if (change.actions.contains("delete")) {
        lose(change.name);
        log.add(address(change.name) + ": Destruction complete");
      }
    }
    for (Change change : plan) {
      if (change.actions.contains("create")) {
        if (machines.size() >= quota) {
          return log + "\nError: servers have reached their quota (%d/%d)".formatted(quota, quota);
        }
        machines.put(change.name, "machine-" + ++created);
        log.add(address(change.name) + ": Creation complete");
      }
    }
    return log.toString();
  }

  /// Deletes a machine outside Terraform, as a user would in the cloud provider's console.
  void lose(String name) {
    FakeHost host = surroundings.host(String.valueOf(machines.remove(name)));
    tainted.remove(name);
    host.wipe();
    host.isReachable = false;
  }

  private String output() {
    var json = Json.MAPPER.createObjectNode();
    machines.forEach(
        (name, id) ->
            json.putObject(name)
                .put("id", id)
                .put("host", "root@" + id)
                .put("address", id)
                .put("cluster_address", name + ".internal"));
    return json.toString();
  }

  private static final class Ended extends Process {
    private final int code;

    Ended(int code) {
      this.code = code;
    }

    @Override
    public OutputStream getOutputStream() {
      return OutputStream.nullOutputStream();
    }

    @Override
    public InputStream getInputStream() {
      return InputStream.nullInputStream();
    }

    @Override
    public InputStream getErrorStream() {
      return InputStream.nullInputStream();
    }

    @Override
    public int waitFor() {
      return code;
    }

    @Override
    public int exitValue() {
      return code;
    }

    @Override
    public void destroy() {}
  }
}
